import { KafkaError } from '../../../../protocol/errors.ts'
import { type RecordSpan, recordsOf } from '../../../../protocol/records/index.ts'
import { PARTS, type Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import type { TopicSchemaUse } from '../../../record-io/schemas/used-subjects.ts'
import {
  encodedData,
  hasSizeOfLong,
  LONG_BYTES,
  plainSpanTest,
  prefixedId,
} from '../../../schema-registry/decoding/framing.ts'

/** The limit for the keys or the values of a topic. Binary data can resemble any number of ids, and each costs a request. */
const MAX_IDS = 1000

/** For each id or GUID, whether all its data has the size of a 64-bit integer. */
type PartUses = Record<Part, Map<number | string, boolean>>

const noUses = (): PartUses => ({ key: new Map(), value: new Map() })

/** Collects the schema ids and GUIDs that records use. A subject need not be named after its topic. */
export class UsedSchemas {
  /** Whether the values of a topic exceeded the limit. */
  isIncomplete = false
  readonly #byTopic = new Map<string, PartUses>()
  #current = noUses()
  readonly #isPlain = plainSpanTest()

  get uses(): TopicSchemaUse[] {
    return [...this.#byTopic].flatMap(([topic, uses]) =>
      PARTS.flatMap((part) =>
        Array.from(uses[part], ([schema, mayBeLong]) => ({ topic, part, schema, mayBeLong })),
      ),
    )
  }

  /** @param topic selects the context of the ids */
  add(batches: Buffer, at: number, topic: string): void {
    this.#current = this.#byTopic.getOrInsertComputed(topic, noUses)
    try {
      for (const record of recordsOf(batches, at, undefined, true, this.#skips)) {
        for (const part of PARTS) {
          const data = encodedData(record, part)
          if (data !== undefined) this.#use(part, data.schema, hasSizeOfLong(data))
        }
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
    this.#usePrefix('key', span.bytes, span.keyStart, span.keyLength)
    this.#usePrefix('value', span.bytes, span.valueStart, span.valueLength)
    return true
  }

  #usePrefix(part: Part, bytes: Buffer, start: number, size: number): void {
    const id = prefixedId(bytes, start, size) ?? 0
    if (id > 0) this.#use(part, id, size === LONG_BYTES)
  }

  #use(part: Part, schema: number | string, mayBeLong: boolean): void {
    const uses = this.#current[part]
    const known = uses.get(schema)
    if (known === false) return
    if (known !== undefined || uses.size < MAX_IDS) uses.set(schema, mayBeLong)
    else if (part === 'value' && !mayBeLong) this.isIncomplete = true
  }
}
