import { KafkaError } from '../../../../protocol/errors.ts'
import { type RecordSpan, recordsOf } from '../../../../protocol/records/index.ts'
import { schemaUses } from '../../../record-io/schemas/exported-schemas.ts'
import { plainSpanTest, prefixedId } from '../../../schema-registry/decoding/framing.ts'

/** Binary data can resemble any number of schema ids, and each costs a request. */
const MAX_IDS = 1000

/** Collects the schema ids and GUIDs that records use. A subject need not be named after its topic. */
export class UsedSchemas {
  readonly key = new Set<number | string>()
  readonly value = new Set<number | string>()
  readonly #isPlain = plainSpanTest()

  add(batches: Buffer, at: number): void {
    try {
      for (const record of recordsOf(batches, at, undefined, true, this.#skips)) {
        for (const { part, schema } of schemaUses(record)) this.#use(part, schema)
      }
    } catch (error) {
      // A batch that no consumer can decode may be the incident.
      if (!(error instanceof KafkaError)) throw error
    }
  }

  /** Decodes only the records that can have a schema header. */
  readonly #skips = (span: RecordSpan): boolean => {
    if (this.#isPlain(span)) return true
    if (span.hasHeaders) return false
    this.#use('key', prefixedId(span.bytes, span.keyStart, span.keyLength))
    this.#use('value', prefixedId(span.bytes, span.valueStart, span.valueLength))
    return true
  }

  #use(part: 'key' | 'value', schema: number | string | undefined): void {
    const isValid = typeof schema === 'string' || (schema ?? 0) > 0
    if (isValid && this[part].size < MAX_IDS) this[part].add(schema!)
  }
}
