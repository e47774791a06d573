import type { SchemaCheck, SchemaValidator } from '../../../broker/schema-validator.ts'
import type { PreparedBatch } from '../../../storage/validation/batch-preparation.ts'
import type { ValidatorOptions } from './registry-validator.ts'

/** Loads the validator when a topic first needs it. */
export class LazyValidator implements SchemaValidator {
  #validator: Promise<SchemaValidator> | undefined
  private readonly options: ValidatorOptions

  constructor(options: ValidatorOptions) {
    this.options = options
  }

  async validate(
    topic: string,
    batch: PreparedBatch,
    checks: readonly SchemaCheck[],
  ): Promise<void> {
    this.#validator ??= import('./registry-validator.ts').then(
      ({ RegistryValidator }) => new RegistryValidator(this.options),
    )
    await (await this.#validator).validate(topic, batch, checks)
  }

  async close(): Promise<void> {
    await (await this.#validator)?.close()
  }
}
