import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaType } from '../../schema-registry/model.ts'
import type { SourceRecord } from '../read/record-source.ts'
import type { RowOptions } from '../read/row-options.ts'

export const MAX_KEYS = 100_000
export const MAX_RANDOM_SEED = 2 ** 32 - 1

export interface GeneratorSchema {
  readonly type: SchemaType
  readonly source: SchemaSource
  /** The name of a Protobuf message (default: the first message). */
  readonly message?: string | undefined
}

export interface TemplateOptions
  extends Pick<RowOptions, 'keyField' | 'timestampField' | 'timestampUnit'> {
  /** The text of a JSON template. */
  readonly template?: string | undefined
  /** Whether the template describes a whole record, instead of its value (default: false). */
  readonly isRecordTemplate?: boolean | undefined
}

/** A schema, a template or both are required. With a schema, the template sets some of the value's fields. */
export interface GeneratorOptions extends TemplateOptions {
  readonly schema?: GeneratorSchema | undefined
  /** The number of distinct values of the key field, up to {@link MAX_KEYS}. */
  readonly keys?: number | undefined
  /** An integer from 0 to {@link MAX_RANDOM_SEED}. */
  readonly randomSeed: number
  /** Whether optional fields are always present (default: false). */
  readonly fillsOptionalFields?: boolean
  /** Maximum time in ms for compiling, which does not yield (default: 20000). */
  readonly timeoutMs?: number
}

export interface RecordGenerator {
  /** The annotations that have no effect. */
  readonly warnings: readonly string[]
  /**
   * Starts at the first record. Each call of the result returns the next record, whose value is JSON text,
   * or plain text if it is a string without a schema. Its argument is the current time for that record.
   */
  start(topic: string): (nowMs: number) => SourceRecord
}
