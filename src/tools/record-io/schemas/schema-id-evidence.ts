import {
  type EncodedData,
  encodedData,
  hasSizeOfLong,
} from '../../schema-registry/decoding/framing.ts'
import { parseSubject } from '../../schema-registry/state/subject-name.ts'
import type { RecordContent } from '../write/packed-records.ts'
import type { ExportedSchema } from './exported-schemas.ts'

export const PARTS = ['key', 'value'] as const
export type Part = (typeof PARTS)[number]

/** Which of the keys or values that start like a schema id get the schema's new id. */
export const RENUMBERINGS = ['none', 'decodable', 'all'] as const
export type Renumbering = (typeof RENUMBERINGS)[number]
export type RenumberingChoice = { readonly [P in Part]?: Renumbering | undefined }

/** The payload size of 16 bytes of data, such as a UUID or a windowed 64-bit key. */
const PAYLOAD_OF_16_BYTES = 11

/** The keys or the values of one topic that start like one schema id. */
export interface PrefixGroup {
  readonly name: string
  readonly topic: string
  readonly part: Part
  readonly id: number
  readonly members: { readonly index: number; readonly at: string; readonly encoded: EncodedData }[]
}

/** Groups the keys and values that start like one of the ids. */
export function prefixGroups(
  records: readonly {
    readonly at: string
    readonly topic: string
    readonly record: RecordContent
  }[],
  ids: ReadonlySet<number>,
): PrefixGroup[] {
  const groups = new Map<string, PrefixGroup>()
  for (const [index, { at, topic, record }] of records.entries()) {
    for (const part of PARTS) {
      const encoded = encodedData(record, part)
      const id = encoded?.schema
      if (!encoded || encoded.isInHeader || typeof id !== 'number' || !ids.has(id)) continue
      const name = `${id} ${part} ${topic}`
      if (!groups.has(name)) groups.set(name, { name, topic, part, id, members: [] })
      groups.get(name)!.members.push({ index, at, encoded })
    }
  }
  return [...groups.values()]
}

/** The evidence on whether a {@link PrefixGroup} uses the schema, or is other data with the same first bytes. */
export class SchemaIdEvidence {
  readonly id: number
  readonly #part: Part
  /** Whether the schema is registered under the subject for this part of the topic. */
  readonly #hasSubject: boolean
  readonly #isValueSchemaInKey: boolean
  #hasOnlyNumberSizes = true
  #decodedAt: string | undefined
  #failure: { readonly at: string; readonly problem: string } | undefined

  /** @param schemas the export's entries for the id */
  constructor({ topic, part, id }: PrefixGroup, schemas: readonly ExportedSchema[]) {
    this.id = id
    this.#part = part
    this.#hasSubject = schemas.some(
      (each) => parseSubject(each.subject).name === `${each.topic ?? topic}-${part}`,
    )
    this.#isValueSchemaInKey =
      part === 'key' && schemas.every(({ subject }) => subject.endsWith('-value'))
  }

  /** @param problem the reason why the schema does not decode the data completely */
  add(at: string, encoded: EncodedData, problem: string | undefined): void {
    if (problem === undefined) this.#decodedAt ??= at
    else this.#failure ??= { at, problem }
    this.#hasOnlyNumberSizes &&=
      hasSizeOfLong(encoded) || encoded.data.length === PAYLOAD_OF_16_BYTES
  }

  /** @throws TypeError if the evidence is inconclusive */
  decide(): Renumbering {
    const [part, failure] = [this.#part, this.#failure]
    const mayBeCoincidence = this.#hasOnlyNumberSizes || this.#isValueSchemaInKey
    if (!this.#hasSubject && mayBeCoincidence && this.#decodedAt === undefined) return 'none'
    if (failure === undefined && (this.#hasSubject || !mayBeCoincidence)) return 'all'
    const doubt = failure
      ? `the schema does not decode it (${failure.problem})`
      : `the schema is not registered for the topic's ${part}s, so it may be other data, such as a 64-bit integer`
    throw new TypeError(
      `${failure?.at ?? this.#decodedAt}.${part} starts like schema id ${this.id}, which may change in this registry, but ${doubt}. No record was written. Run samsa import with --renumber-${part}s none to keep the bytes of all ${part}s, decodable to update the id in those that the schema decodes, or all`,
    )
  }

  /** Describes data that keeps its bytes. */
  get warnings(): string[] {
    if (this.#failure === undefined) return []
    return [
      `${this.#failure.at}.${this.#part} starts like schema id ${this.id}, but the schema does not decode it. Such ${this.#part}s keep their bytes`,
    ]
  }
}
