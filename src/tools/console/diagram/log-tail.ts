import { KafkaError } from '../../../protocol/errors.ts'
import {
  baseOffset,
  batchSize,
  ControlRecordType,
  controlRecordType,
  HEADER_SIZE,
  isControl,
  isTransactional,
  type LogRecord,
  lastOffset,
  MAGIC_V2,
  magic,
  partitionLeaderEpoch,
  producerId,
  recordsCount,
  recordsOf,
} from '../../../protocol/records/index.ts'
import type { Log } from '../../../storage/log/log.ts'
import { type DiagramRecord, TAIL_OFFSETS } from './model.ts'

/** Size of one read. A larger batch is described from its header. */
const READ_BYTES = 16 * 1024
const MAX_DECOMPRESSED_BYTES = 128 * 1024
const PREVIEW_BYTES = 40

/** The end of a log. */
export interface LogTail {
  readonly records: readonly DiagramRecord[]
  /** Copies of the records' batches, each truncated to {@link READ_BYTES}. */
  readonly batches: readonly Buffer[]
}

/**
 * Reads the last offsets of a log, but none before `minOffset`.
 * @returns undefined if the log is unreadable, or was truncated meanwhile
 */
export async function readTail(log: Log, minOffset = 0): Promise<LogTail | undefined> {
  const end = log.logEndOffset
  const start = Math.max(minOffset, log.logStartOffset, end - TAIL_OFFSETS)
  const epochBefore = start === 0 ? 0 : (log.epochForOffset(start - 1) ?? Infinity)
  const batches: Buffer[] = []
  for (let offset = start; offset < end;) {
    const read = await readBatches(log, offset, end, READ_BYTES)
    if (read === undefined) return undefined
    if (read.length === 0) break
    batches.push(...read)
    offset = Math.max(offset, lastOffset(read.at(-1)!, 0)) + 1
  }
  const records = describeBatches(batches, start).map((record, index, all) => ({
    ...record,
    startsEpoch: record.leaderEpoch > (all[index - 1]?.leaderEpoch ?? epochBefore),
  }))
  return { batches, records }
}

/** Copies the batches from `offset` on. Only the first can be incomplete. Returns undefined on failure. */
export async function readBatches(
  log: Log,
  offset: number,
  end: number,
  maxBytes: number,
): Promise<Buffer[] | undefined> {
  try {
    const slice = await log.read(offset, maxBytes, end, false)
    const bytes = Buffer.from(slice.records)
    slice.release()
    const batches: Buffer[] = []
    for (let at = 0; at + HEADER_SIZE <= bytes.length; at += batchSize(bytes, at)) {
      const size = batchSize(bytes, at)
      if (magic(bytes, at) !== MAGIC_V2 || size < HEADER_SIZE) return undefined
      if (at === 0 || at + size <= bytes.length) batches.push(bytes.subarray(at, at + size))
    }
    return batches
  } catch (error) {
    if (error instanceof KafkaError) return undefined
    throw error
  }
}

/** Works backwards, because a producer's next marker decides the outcome of its records. */
function describeBatches(batches: readonly Buffer[], start: number): DiagramRecord[] {
  const outcomes = new Map<number, DiagramRecord['kind']>()
  const described = batches.toReversed().map((batch): DiagramRecord[] => {
    const leaderEpoch = partitionLeaderEpoch(batch, 0)
    const producer = producerId(batch, 0)
    const kind = isTransactional(batch, 0) ? (outcomes.get(producer) ?? 'open') : 'data'
    const records = decodeRecords(batch)?.filter(({ offset }) => offset >= start)
    if (records === undefined) return describeHeader(batch, start, kind)
    return records.map(({ offset, key, value }) => {
      if (isControl(batch, 0)) {
        const isAbort = controlRecordType(key) === ControlRecordType.ABORT
        outcomes.set(producer, isAbort ? 'aborted' : 'data')
        return { offset, leaderEpoch, kind: isAbort ? 'abort' : 'commit' }
      }
      const isTombstone = kind === 'data' && value === null
      return {
        offset,
        leaderEpoch,
        kind: isTombstone ? 'tombstone' : kind,
        preview: previewOf(key, value),
      }
    })
  })
  return described.reverse().flat()
}

/** The header of a compacted batch does not show which of its offsets remain. */
function describeHeader(
  batch: Buffer,
  start: number,
  kind: DiagramRecord['kind'],
): DiagramRecord[] {
  const [base, end] = [baseOffset(batch, 0), lastOffset(batch, 0) + 1]
  const first = Math.max(start, base)
  return Array.from({ length: Math.min(end - first, TAIL_OFFSETS) }, (_, index) => ({
    offset: first + index,
    leaderEpoch: partitionLeaderEpoch(batch, 0),
    kind: recordsCount(batch, 0) === end - base ? kind : 'unknown',
  }))
}

function decodeRecords(batch: Buffer): LogRecord[] | undefined {
  if (batch.length < batchSize(batch, 0)) return undefined
  try {
    return [...recordsOf(batch, 0, MAX_DECOMPRESSED_BYTES)]
  } catch (error) {
    if (error instanceof KafkaError) return undefined
    throw error
  }
}

function previewOf(key: Buffer | null, value: Buffer | null): string | undefined {
  const textOf = (bytes: Buffer | null): string => {
    if (bytes === null) return 'null'
    const text = bytes.toString('utf8', 0, PREVIEW_BYTES)
    return bytes.length > PREVIEW_BYTES ? `${text.replace(/\ufffd$/, '')}…` : text
  }
  const text = key === null ? textOf(value) : `${textOf(key)} = ${textOf(value)}`
  return /[\p{Cc}\ufffd]/u.test(text) ? undefined : text
}
