import {
  decodeRecord,
  type MetadataRecord,
  type RecordType,
  schemasByType,
} from '../../../metadata/record.ts'
import {
  baseOffset,
  batchesOf,
  controlRecordType,
  isControl,
  type LogRecord,
  nextOffset,
  partitionLeaderEpoch,
  recordsOf,
} from '../../../protocol/records/index.ts'
import { type Log, readIfRetained } from '../../../storage/log/log.ts'
import { sanitizeMessage } from '../../diagnostics/journal-message.ts'
import {
  describeControlRecord,
  type RecordContext,
  recordDescriptions,
} from './record-descriptions.ts'

/** A record of `__cluster_metadata`. */
export interface MetadataEntry {
  readonly offset: number
  /** Base offset of the record's batch, which is committed atomically. */
  readonly batch: number
  /** Epoch of the leader that wrote the record. */
  readonly epoch: number
  /** Milliseconds since the Unix epoch. */
  readonly atMs: number
  /** Kafka's name for the record type, such as `TopicRecord`. */
  readonly type: string
  /** One-sentence description without a final period. */
  readonly text: string
  /** Decoded fields with secrets redacted. */
  readonly fields: unknown
  /** Size of the record's value. */
  readonly bytes: number
}

export interface MetadataQuery {
  /** Returns the last records before this offset. */
  readonly before?: number | undefined
  /** Returns only records at or after this offset. */
  readonly from?: number | undefined
  /** Case-insensitive substring of the description or type. */
  readonly filter?: string | undefined
  /** Whether to include NoOpRecord. */
  readonly idle?: boolean | undefined
  readonly max?: number | undefined
}

export interface MetadataPage {
  /** Sorted by offset. */
  readonly records: readonly MetadataEntry[]
  readonly logStartOffset: number
  /** The high watermark. */
  readonly endOffset: number
  /** Pass as `before` to load older records; undefined if there are none. */
  readonly older: number | undefined
}

const READ_BYTES = 1024 * 1024
/** Records scanned per backward step, and in total per request. */
const STEP = 500
const MAX_SCANNED = 20_000
const DEFAULT_MAX = 200
/** Maximum number of cached topic names, including deleted topics. Evicted topics are shown by ID. */
const MAX_NAMES = 100_000
/** Position of the record type, which follows the frame version. */
const TYPE_AT = 1
const TOPIC_RECORD = 2

/** Reads and describes this node's replica of the metadata log. */
export class MetadataLog {
  /** Topic names by ID, collected up to `#namesUpTo`. */
  #names = new Map<string, string>()
  #namesUpTo = 0
  /** The log that the names came from. A broker restart replaces it. */
  #read: Log | undefined

  /** @param log undefined while the broker is not running */
  async page(log: Log | undefined, query: MetadataQuery = {}): Promise<MetadataPage> {
    if (log === undefined) return { records: [], logStartOffset: 0, endOffset: 0, older: undefined }
    const { logStartOffset, highWatermark: endOffset } = log
    await this.#collectTopicNames(log, endOffset)
    const { max = DEFAULT_MAX } = query
    const first = Math.max(logStartOffset, query.from ?? 0)
    let to = Math.min(endOffset, query.before ?? endOffset)
    const lowest = Math.max(first, to - MAX_SCANNED)
    let records: MetadataEntry[] = []
    while (to > lowest && records.length < max) {
      const from = Math.max(lowest, to - STEP)
      const found = await this.#readEntries(log, from, to)
      records = [...found.filter((each) => matches(each, query)), ...records]
      to = from
    }
    const shown = records.slice(-max)
    const isCut = shown.length < records.length
    const older = isCut ? shown[0]!.offset : to > first ? to : undefined
    return { records: shown, logStartOffset, endOffset, older }
  }

  async #collectTopicNames(log: Log, endOffset: number): Promise<void> {
    if (log !== this.#read) {
      this.#read = log
      this.#names = new Map()
      this.#namesUpTo = 0
    }
    const from = Math.max(this.#namesUpTo, log.logStartOffset)
    this.#namesUpTo = await forEachBatch(log, from, endOffset, (bytes, at) => {
      if (isControl(bytes, at)) return
      for (const { value } of recordsOf(bytes, at)) {
        if (value?.[TYPE_AT] !== TOPIC_RECORD) continue
        const record = decodeRecord(value)
        if (record.type === 'TopicRecord') this.#names.set(record.data.topicId, record.data.name)
        if (this.#names.size > MAX_NAMES) this.#names.delete(this.#names.keys().next().value!)
      }
    })
  }

  async #readEntries(log: Log, from: number, to: number): Promise<readonly MetadataEntry[]> {
    const found: MetadataEntry[] = []
    await forEachBatch(log, from, to, (bytes, at) => {
      const batch = { batch: baseOffset(bytes, at), epoch: partitionLeaderEpoch(bytes, at) }
      const records = [...recordsOf(bytes, at)]
      const described = isControl(bytes, at)
        ? records.map(describeControl)
        : this.#describeBatch(records)
      for (const [i, { offset, timestamp: atMs, value }] of records.entries()) {
        if (offset < from || offset >= to) continue
        found.push({ ...batch, ...described[i]!, offset, atMs, bytes: value?.length ?? 0 })
      }
    })
    return found
  }

  #describeBatch(records: readonly LogRecord[]) {
    const decoded = records.map(({ value }) => decodeRecord(value!))
    const known: RecordContext = {
      topicName: (topicId) => this.#names.get(topicId) ?? `with ID ${topicId}`,
      partitionsInBatch: (topicId) =>
        decoded.filter(({ type, data }) => type === 'PartitionRecord' && data.topicId === topicId)
          .length,
    }
    return decoded.map((record) => {
      const shown = withoutSecrets(record)
      return { type: shown.type, fields: shown.data, text: textOf(shown, known) }
    })
  }
}

const describeControl = ({ key, value }: LogRecord) =>
  describeControlRecord(controlRecordType(key), value!)

/** The cast is needed because TypeScript cannot correlate `type` with `data`. */
const textOf = ({ type, data }: MetadataRecord, known: RecordContext): string =>
  (recordDescriptions[type as RecordType] as (data: unknown, known: RecordContext) => string)(
    data,
    known,
  )

function withoutSecrets({ type, data }: MetadataRecord): MetadataRecord {
  return { type, data: sanitizeMessage(schemasByType[type], data) } as MetadataRecord
}

function matches(
  { type, text }: MetadataEntry,
  { filter = '', idle = false }: MetadataQuery,
): boolean {
  if (type === 'NoOpRecord' && !idle) return false
  const wanted = filter.toLowerCase()
  return text.toLowerCase().includes(wanted) || type.toLowerCase().includes(wanted)
}

/** @returns the offset after the last batch */
async function forEachBatch(
  log: Log,
  from: number,
  to: number,
  visit: (bytes: Buffer, at: number) => void,
): Promise<number> {
  let offset = from
  while (offset < to) {
    const slice = await readIfRetained(log, offset, () => log.read(offset, READ_BYTES, to, true))
    if (slice === undefined) {
      offset = log.logStartOffset
      continue
    }
    try {
      const before = offset
      for (const at of batchesOf(slice.records)) {
        visit(slice.records, at)
        offset = nextOffset(slice.records, at)
      }
      if (offset === before) return offset
    } finally {
      slice.release()
    }
  }
  return offset
}
