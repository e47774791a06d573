import type { HeaderView, RecordQuery, RecordView } from '../../admin/views.js'
import { EARLIEST, timestampQuery } from '../../client/list-offsets.js'
import type { RequestClient } from '../../client/node-client.js'
import { WorkBudget } from '../../env/time/scheduler.js'
import { base64IfBinary } from '../../http/json.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import {
  batchesOf,
  isControl,
  isTransactional,
  type LogRecord,
  lastOffset,
  MAGIC_V2,
  magic,
  producerEpoch,
  producerId,
  shownRecords,
  TimestampType,
  timestampType,
} from '../../protocol/records/index.js'
import { contentBytes } from '../../protocol/records/record.js'
import { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.js'
import { AbortedTransactions } from './aborted-transactions.js'

/** The last version that identifies topics by name. */
const FETCH_VERSION = 12
/** The fetch size starts small, because the caller may need only a few records, and then grows. */
const FIRST_FETCH_BYTES = 64 * 1024
const MAX_FETCH_BYTES = 8 * 1024 * 1024
const FETCH_GROWTH = 8
/** One response can hold a million small records, which the caller should not have to buffer. */
const RECORDS_PER_PAUSE = 2000
/** The decompressed bytes after which reading yields to the event loop. */
const BYTES_PER_SLICE = 4 * 1024 * 1024
/** The approximate size of a record's objects, in addition to its content. */
export const RECORD_OVERHEAD_BYTES = 400
const CONSUMER = -1
const NO_SESSION = { sessionId: 0, sessionEpoch: -1 }

export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number]
/** Called for each record and its batch, in offset order. Return false to stop. */
export type Visit = (batch: Buffer, at: number, record: LogRecord) => boolean

/** Awaited between fetches and within large responses, for back-pressure. */
export type Pause = () => Promise<void>

/** The range to read from a partition. */
export interface PartitionRead extends Pick<RecordQuery, 'from' | 'isolation'> {
  readonly topic: string
  readonly partition: number
  readonly logStartOffset: number
  /** Exclusive. */
  readonly endOffset: number
}

/**
 * Reads a partition as a consumer does.
 *
 * @returns the next offset to read
 * @throws KafkaError
 */
export async function readRecords(
  leader: RequestClient,
  { topic, partition, from = 0, isolation, logStartOffset, endOffset }: PartitionRead,
  visit: Visit,
  pause?: Pause,
): Promise<number> {
  let offset = Math.max(from, logStartOffset)
  let maxBytes = FIRST_FETCH_BYTES
  let visited = 0
  const budget = new WorkBudget(BYTES_PER_SLICE)
  while (offset < endOffset) {
    const response = await fetchPartition(leader, topic, partition, offset, maxBytes, isolation)
    const fetched = new FetchedRecords(response, offset)
    for (const [batch, at, record] of fetched) {
      if (record.offset >= endOffset) return endOffset
      if (!visit(batch, at, record)) return record.offset + 1
      if (pause !== undefined && ++visited % RECORDS_PER_PAUSE === 0) await pause()
      const yielded = budget.spend(contentBytes(record) + RECORD_OVERHEAD_BYTES)
      if (yielded !== undefined) await yielded
    }
    if (fetched.nextOffset <= offset) return offset
    await pause?.()
    offset = fetched.nextOffset
    maxBytes = Math.min(maxBytes * FETCH_GROWTH, MAX_FETCH_BYTES)
  }
  return offset
}

/** Reads like {@link readRecords}, but skips the records that were deleted after the range was determined. */
export async function readRetainedRecords(
  leader: RequestClient,
  range: PartitionRead,
  visit: Visit,
): Promise<number> {
  try {
    return await readRecords(leader, range, visit)
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.OFFSET_OUT_OF_RANGE) throw error
    const [start] = await timestampQuery(EARLIEST)(leader, [range])
    if (start === undefined || start.offset <= range.logStartOffset) throw error
    return readRetainedRecords(leader, { ...range, logStartOffset: start.offset }, visit)
  }
}

/**
 * Fetches from one partition without waiting for new records.
 *
 * @param offset the first returned batch contains or follows this offset
 * @param maxBytes only the first batch may exceed this limit
 * @throws KafkaError
 */
export async function fetchPartition(
  leader: RequestClient,
  topic: string,
  partition: number,
  offset: number,
  maxBytes: number,
  isolation: RecordQuery['isolation'] = 'read_committed',
): Promise<FetchedPartition> {
  const partitions = [{ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }]
  const { responses } = await leader.send(FetchRequest, FetchResponse, FETCH_VERSION, {
    replicaId: CONSUMER,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes,
    isolationLevel: isolation === 'read_uncommitted' ? 0 : 1,
    ...NO_SESSION,
    topics: [{ topic, partitions }],
    forgottenTopicsData: [],
  })
  const response = responses[0]!.partitions[0]!
  if (response.errorCode === ErrorCode.NONE) return response
  throw new KafkaError(response.errorCode as ErrorCode)
}

/** Whether a partition has unread records, including those of open transactions. */
export async function hasUnread(
  leader: RequestClient,
  range: Omit<PartitionRead, 'isolation'>,
): Promise<boolean> {
  let isFound = false
  const find = (): boolean => {
    isFound = true
    return false
  }
  const from = await readRetainedRecords(leader, { ...range, isolation: 'read_committed' }, find)
  if (isFound) return true
  await readRetainedRecords(leader, { ...range, from, isolation: 'read_uncommitted' }, find)
  return isFound
}

/** Iterates over the records of a Fetch response, skipping control and aborted batches. */
export class FetchedRecords {
  /** The offset after the last batch visited. */
  nextOffset: number

  constructor(
    private readonly fetched: FetchedPartition,
    private readonly from: number,
  ) {
    this.nextOffset = from
  }

  *[Symbol.iterator](): Generator<readonly [batch: Buffer, at: number, record: LogRecord]> {
    const { records, abortedTransactions } = this.fetched
    if (records === null) return
    const aborted = new AbortedTransactions(abortedTransactions ?? [])
    for (const at of batchesOf(records)) {
      if (magic(records, at) !== MAGIC_V2) continue
      this.nextOffset = lastOffset(records, at) + 1
      if (aborted.has(records, at) || isControl(records, at)) continue
      for (const record of shownRecords(records, at)) {
        if (record.offset >= this.from) yield [records, at, record]
      }
    }
  }
}

export function recordView(
  topic: string,
  partition: number,
  batch: Buffer,
  at: number,
  record: LogRecord,
): RecordView {
  const { offset, timestamp, key, value, headers } = record
  const isAppendTime = timestampType(batch, at) === TimestampType.LOG_APPEND_TIME
  return {
    topic,
    partition,
    offset,
    timestampMs: timestamp,
    timestampType: isAppendTime ? 'LogAppendTime' : 'CreateTime',
    key: textOf(key),
    value: textOf(value),
    keyBytes: key && Buffer.from(key),
    valueBytes: value && Buffer.from(value),
    headers: headers.map((each) => headerView(each.key, each.value)),
    producerId: producerId(batch, at),
    producerEpoch: producerEpoch(batch, at),
    isTransactional: isTransactional(batch, at),
  }
}

function headerView(name: string, bytes: Buffer | null): HeaderView {
  const value = textOf(bytes)
  const valueBase64 = base64IfBinary(value, bytes)
  return { name, value, ...(valueBase64 === undefined ? {} : { valueBase64 }) }
}

const textOf = (bytes: Buffer | null): string | null => bytes?.toString('utf8') ?? null
