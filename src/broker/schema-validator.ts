import { STRATEGY_PACKAGE, type SubjectNameStrategy } from '../metadata/config/schema-validation.ts'
import type { TopicConfig } from '../metadata/config/topic-config.ts'
import type { PreparedBatch } from '../storage/validation/batch-preparation.ts'

/** A requirement that the keys or values of a topic reference a registered schema. */
export interface SchemaCheck {
  readonly part: 'key' | 'value'
  readonly strategy: SubjectNameStrategy
}

/** Checks produced records against a schema registry, which is not part of the broker. */
export interface SchemaValidator {
  /**
   * @param batch one well-formed record batch
   * @throws RecordValidationError for invalid records; a retriable KafkaError if the schemas are unavailable
   */
  validate(topic: string, batch: PreparedBatch, checks: readonly SchemaCheck[]): Promise<void>
  close(): Promise<void>
}

export function schemaChecks(config: TopicConfig): SchemaCheck[] {
  const checks: SchemaCheck[] = []
  for (const part of ['key', 'value'] as const) {
    if (!config.get(`confluent.${part}.schema.validation`)) continue
    const className = config.get(`confluent.${part}.subject.name.strategy`)
    checks.push({ part, strategy: className.slice(STRATEGY_PACKAGE.length) as SubjectNameStrategy })
  }
  return checks
}
