import type { SchemaCheck, SchemaValidator } from '../../../broker/schema-validator.js'
import type { PreparedBatch } from '../../../storage/validation/batch-preparation.js'
import type { ValidatorOptions } from './registry-validator.js'

/** Loads the validator when a topic first needs it. */
export class LazyValidator implements SchemaValidator {
  #validator: Promise<SchemaValidator> | undefined

  constructor(private readonly options: ValidatorOptions) {}

  async validate(
    topic: string,
    batch: PreparedBatch,
    checks: readonly SchemaCheck[],
  ): Promise<void> {
    this.#validator ??= import('./registry-validator.js').then(
      ({ RegistryValidator }) => new RegistryValidator(this.options),
    )
    await (await this.#validator).validate(topic, batch, checks)
  }

  async close(): Promise<void> {
    await (await this.#validator)?.close()
  }
}
