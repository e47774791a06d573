import assert from 'node:assert/strict'
import type { DiskError } from '../../../src/env/disk/disk.ts'
import { pause } from '../../../src/env/time/clock.ts'
import type { RegionSlice } from '../../../src/storage/log/log.ts'
import { abortedTxnsOfSlice } from '../../../src/storage/log/log-segments.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import { summarizeRecords } from '../../../src/tools/diagnostics/history/sent-records.ts'
import { completed } from '../../../src/util/completed.ts'
import type { World } from './checked-log.ts'

/** Small enough for most reads to be regions, and for slow ones to be loaded into memory. */
export const REGIONS = { minBytes: 70, holdMs: 60, maxFiles: 3 }

/** Returns what a read into a buffer returns now. */
function expectedBytes(log: PartitionLog, from: number, maxBytes: number, upTo: number): Buffer {
  const { segments } = log.files
  const segment = segments.at(segments.indexOf(from))!
  const start = segment.positionOf(from)
  const bytes = Buffer.alloc(Math.min(maxBytes, segment.positionOf(upTo) - start))
  segment.file.readSync(bytes, 0, bytes.length, start)
  return bytes
}

function checkCounts(
  { records, abortedTransactions }: RegionSlice,
  bytes: Buffer,
  from: number,
): void {
  const summary = (records: unknown) =>
    summarizeRecords({ records, abortedTransactions } as never, from)
  assert.deepEqual(summary(records), summary(bytes), 'the counts of a region')
}

/**
 * Reads a region as a slow client does. It must yield the bytes that the log had at the start, and may fail only
 * after a truncation or a disk failure.
 */
export async function readRegionSlowly(world: World, log: PartitionLog): Promise<void> {
  const { variation, clock } = world
  const isCommitted = variation.chance(0.3)
  const upTo = isCommitted ? log.lastStableOffset : log.logEndOffset
  const from = Math.max(log.logStartOffset, upTo - 1 - variation.int(12))
  const maxBytes = variation.pick([100 + variation.int(300), 10_000])
  const request = { offset: from, maxBytes, upToOffset: upTo, isCommitted, precedingBytes: 0 }
  const slice = log.offline ? undefined : log.readRegion(request)
  if (slice === undefined) return
  const expected = expectedBytes(log, from, maxBytes, upTo)
  const { region } = slice.records
  const { segments } = log.files
  const segment = segments.at(segments.indexOf(from))!
  const { truncations } = log
  assert.equal(region.length, expected.length, 'the length of a region')
  checkCounts(slice, expected, from)
  if (isCommitted) {
    const aborted = abortedTxnsOfSlice(segments, from, expected.length, log.logEndOffset)
    assert.deepEqual(slice.abortedTransactions, aborted)
  }
  const slowestMs = variation.pick([1, 40, 150])
  try {
    while (region.remaining > 0) {
      await pause(clock, variation.int(slowestMs))
      const at = region.length - region.remaining
      const piece = Buffer.alloc(Math.min(region.remaining, 1 + variation.int(200)))
      await completed((done) => region.read(piece, done))
      assert.ok(piece.equals(expected.subarray(at, at + piece.length)), 'a region has changed')
    }
    world.note(segments.has(segment) ? 'region read' : 'region of a removed segment read')
  } catch (error) {
    const { code, message } = error as DiskError
    if (code === 'ESTALE' && log.truncations > truncations) world.note('region truncated')
    else if (!message.includes('simulated disk failed')) throw error
  } finally {
    slice.release()
  }
}
