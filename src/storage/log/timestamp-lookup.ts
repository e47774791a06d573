import { type Disk, DiskError } from '../../env/disk/disk.ts'
import type { Executor } from '../../env/threads/executor.ts'
import { runInSlices } from '../../env/time/scheduler.ts'
import {
  batchSize,
  lastOffset,
  maxRecordTime,
  maxTimestamp,
  NO_TIMESTAMP,
  partitionLeaderEpoch,
} from '../../protocol/records/batch.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import { searchBatch } from '../segment/record-search.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { TimestampAndOffset } from './log.ts'
import type { LogSegments } from './log-segments.ts'

interface LookupContext {
  readonly disk: Disk
  readonly executor: Executor
}

/**
 * Finds the first record at or after `logStart` whose timestamp is at least `timestamp` (Kafka's
 * `LogSegment.findOffsetByTimestamp`).
 */
export async function findByTimestamp(
  context: LookupContext,
  segments: LogSegments,
  timestamp: number,
  logStart: number,
): Promise<TimestampAndOffset | undefined> {
  for (const segment of [...segments.all]) {
    if (segment.largestTimestamp < timestamp) continue
    const indexed = segment.timeIndex.lookup(timestamp)
    const from = segment.offsetIndex.lookup(Math.max(indexed.offset, logStart)).position
    const found = await findFrom(context, segment, from, timestamp, logStart)
    if (found !== undefined) return found
  }
  return undefined
}

/** Finds the first record with the largest timestamp (KIP-734). */
export async function findMaxTimestamp(
  context: LookupContext,
  segments: LogSegments,
): Promise<TimestampAndOffset | undefined> {
  let youngest = segments.first
  for (const segment of segments.all) {
    if (segment.visibleMax.timestamp > youngest!.visibleMax.timestamp) youngest = segment
  }
  if (youngest === undefined) return undefined
  const { timestamp, offset } = youngest.visibleMax
  const found = await findFrom(context, youngest, youngest.positionOf(offset), timestamp, 0)
  if (found !== undefined || timestamp === NO_TIMESTAMP) return found
  // Compaction has emptied the batch with the largest timestamp.
  return findByTimestamp(context, segments, await scanMaxRecordTime(context, segments), 0)
}

/** Returns the largest timestamp of a remaining record. Reads only the segments that can contain it. */
async function scanMaxRecordTime({ disk }: LookupContext, segments: LogSegments): Promise<number> {
  const youngestFirst = segments.all.toSorted(
    (a, b) => b.visibleMax.timestamp - a.visibleMax.timestamp,
  )
  let max = NO_TIMESTAMP
  for (const segment of youngestFirst) {
    if (segment.visibleMax.timestamp <= max) break
    const scan = scanBatches(segment.file, 0, segment.visibleSize, (bytes, at) => {
      max = Math.max(max, maxRecordTime(bytes, at))
      return true
    })
    requireCompleteScan(segment, await runInSlices(disk, scan))
  }
  return max
}

/** @throws DiskError if a scan ended early because its segment was deleted */
function requireCompleteScan(segment: LogSegment, position: number): void {
  if (!segment.isDeleted || position >= segment.visibleSize) return
  throw new DiskError('ENOENT', `Segment ${segment.baseOffset} was deleted during the search`)
}

async function findFrom(
  { disk, executor }: LookupContext,
  segment: LogSegment,
  from: number,
  timestamp: number,
  fromOffset: number,
): Promise<TimestampAndOffset | undefined> {
  for (let position = from; ;) {
    let batch: Buffer | undefined
    const scan = scanBatches(segment.file, position, segment.visibleSize, (bytes, at) => {
      if (maxTimestamp(bytes, at) < timestamp || lastOffset(bytes, at) < fromOffset) return true
      batch = bytes.subarray(at, at + batchSize(bytes, at))
      return false
    })
    position = await runInSlices(disk, scan)
    if (batch === undefined) {
      requireCompleteScan(segment, position)
      return undefined
    }
    const { offset, timestamp: time } = await searchBatch(executor, {
      batch,
      timestamp,
      fromOffset,
    })
    if (offset !== undefined) {
      return { timestamp: time!, offset, leaderEpoch: partitionLeaderEpoch(batch, 0) }
    }
    position += batch.length
  }
}
