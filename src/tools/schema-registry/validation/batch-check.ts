import type { SchemaCheck } from '../../../broker/schema-validator.ts'
import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { type RecordHeader, readHeaders } from '../../../protocol/records/record.ts'
import { RecordCursor, type RecordOutline } from '../../../protocol/records/record-scan.ts'
import { VarintReader } from '../../../protocol/records/varint.ts'
import { excerpt } from '../../../util/format.ts'
import { isPromise } from '../../../util/is-promise.ts'
import { type EncodedData, encodedData, HEADERS, prefixedId } from '../decoding/framing.ts'
import type { Formats } from '../formats.ts'
import type { SubjectSchema } from '../model.ts'
import type { SchemaState } from '../state/schema-state.ts'
import type { Lookup, RejectionCause, SubjectLookup } from './subject-lookup.ts'

/** The check stops after this number of invalid records. */
const MAX_ERRORS = 1000
/** Number of records that are checked before yielding to the event loop. */
const RECORDS_PER_SLICE = 2048
/** A decoder's message can quote the data. */
const MAX_PROBLEM_LENGTH = 700

const NO_SCHEMA_ID = 'has no schema id; write it with a schema registry serializer'

type Part = SchemaCheck['part']

export interface RejectedRecord {
  /** The record's index in its batch. */
  readonly index: number
  readonly reason: string
  readonly cause: RejectionCause | undefined
}

export interface BatchCheckOptions {
  readonly topic: string
  readonly checks: readonly SchemaCheck[]
  /** Whether payloads must also match their schemas. */
  readonly decodes: boolean
  readonly state: SchemaState
  readonly subjects: SubjectLookup
  readonly formats: Formats
}

/** One pass over the keys or the values of a batch. */
interface Scan {
  readonly cursor: RecordCursor
  readonly check: SchemaCheck
  readonly mayHaveIdHeader: boolean
  /** Ids whose prefix alone makes a record valid. */
  readonly validIds: (number | string)[]
}

interface Payload {
  readonly index: number
  readonly data: Buffer
}

/** Finds the records of one batch that fail a topic's schema checks. */
export class BatchCheck {
  /** The first error of each record, by its index. */
  readonly #errors = new Map<number, RejectedRecord>()
  readonly #payloads = new Map<SubjectSchema, Payload[]>()
  /** After a check has run out of time, the remaining payloads are skipped. */
  #isAborted = false
  private readonly options: BatchCheckOptions

  constructor(options: BatchCheckOptions) {
    this.options = options
  }

  /** @param content the batch's uncompressed records */
  async run(content: Buffer, count: number): Promise<RejectedRecord[]> {
    for (const check of this.options.checks) {
      await this.#checkPart(new RecordCursor(content, count, false), check)
    }
    if (this.#errors.size === 0) return []
    return [...this.#errors.values()].sort((a, b) => a.index - b.index)
  }

  async #checkPart(cursor: RecordCursor, check: SchemaCheck): Promise<void> {
    const { content, record } = cursor
    const { part } = check
    const scan: Scan = {
      cursor,
      check,
      mayHaveIdHeader: content.includes(HEADERS[part]),
      validIds: [],
    }
    while (this.#errors.size < MAX_ERRORS && nextUnchecked(cursor, part, scan.validIds)) {
      if (endsSlice(record)) await Promise.all([yieldToEventLoop(), this.#decodePayloads(part)])
      const pending = this.#checkRecord(scan)
      if (pending !== undefined) await pending
    }
    if (this.options.decodes) await this.#decodePayloads(part)
  }

  /** Checks the cursor's record. Returns a promise only if the lookup of its subject needs a worker. */
  #checkRecord(scan: Scan): Promise<void> | undefined {
    const { topic, state, subjects } = this.options
    const { content, record } = scan.cursor
    const { part } = scan.check
    const start = part === 'key' ? record.keyStart : record.valueStart
    const size = part === 'key' ? record.keySize : record.valueSize
    if (size < 0) return undefined

    const bytes = content.subarray(start, start + size)
    const headers = scan.mayHaveIdHeader ? headersOf(content, record) : []
    const data = encodedData({ key: bytes, value: bytes, headers }, part)
    if (data === undefined) {
      this.#reject(record.index, part, NO_SCHEMA_ID, { code: 'no-schema-id', part })
      return undefined
    }
    const found = subjects.find(state, topic, scan.check, data)
    if (isPromise(found)) return found.then((each) => this.#applyLookup(scan, data, each))
    this.#applyLookup(scan, data, found)
    return undefined
  }

  #applyLookup(scan: Scan, data: EncodedData, found: Lookup): void {
    const { cursor, check, mayHaveIdHeader, validIds } = scan
    if ('problem' in found)
      this.#reject(cursor.record.index, check.part, found.problem, found.cause)
    else if (this.options.decodes) this.#addPayload(found.schema, cursor.record.index, data)
    else if (!mayHaveIdHeader && hasOneSubject(found.schema, check)) validIds.push(data.schema)
  }

  #addPayload(schema: SubjectSchema, index: number, { data }: EncodedData): void {
    const payloads = this.#payloads.get(schema) ?? []
    payloads.push({ index, data })
    this.#payloads.set(schema, payloads)
  }

  async #decodePayloads(part: Part): Promise<void> {
    const { state, formats } = this.options
    for (const [schema, payloads] of this.#payloads) {
      if (this.#isAborted) break
      const source = state.source(schema.subject, schema)
      const data = payloads.map((each) => each.data)
      for (const { index, problem, isAborted = false } of await formats.check(
        schema.schemaType,
        source,
        data,
      )) {
        this.#isAborted ||= isAborted
        const verdict = isAborted ? 'could not be checked against' : 'does not match'
        const reason = `${verdict} schema ${schema.id}: ${problem}`
        this.#reject(payloads[index]!.index, part, reason)
      }
    }
    this.#payloads.clear()
  }

  #reject(index: number, part: Part, problem: string, cause?: RejectionCause): void {
    if (this.#errors.has(index) || this.#errors.size >= MAX_ERRORS) return
    const reason = `Schema validation failed: the ${part} ${excerpt(problem, MAX_PROBLEM_LENGTH)}`
    this.#errors.set(index, { index, reason, cause })
  }
}

const endsSlice = ({ index }: RecordOutline): boolean => (index + 1) % RECORDS_PER_SLICE === 0

/**
 * Advances to the next record that has none of the ids, or ends a slice. Most records are handled only here.
 *
 * @returns false at the end of the batch
 */
function nextUnchecked(cursor: RecordCursor, part: Part, ids: readonly unknown[]): boolean {
  const { content, record } = cursor
  const isKey = part === 'key'
  while (cursor.next()) {
    const id = isKey
      ? prefixedId(content, record.keyStart, record.keySize)
      : prefixedId(content, record.valueStart, record.valueSize)
    if (!ids.includes(id) || endsSlice(record)) return true
  }
  return false
}

/** Under the record name strategies, each message of a Protobuf schema has its own subject. */
function hasOneSubject({ schemaType }: SubjectSchema, { strategy }: SchemaCheck): boolean {
  return strategy === 'TopicNameStrategy' || schemaType !== 'PROTOBUF'
}

function headersOf(content: Buffer, record: RecordOutline): readonly RecordHeader[] {
  const reader = new VarintReader(content)
  reader.reset(content, record.valueStart + Math.max(0, record.valueSize), record.end)
  return readHeaders(reader, false)
}
