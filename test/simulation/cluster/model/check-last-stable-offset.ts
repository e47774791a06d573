import { baseOffset, isControl, producerId } from '../../../../src/protocol/records/index.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { outcomeOf, readBatches } from './batch.ts'
import type { PartitionHistory } from './partition-history.ts'

/**
 * Checks that the last stable offset is the start of the first transaction without a marker below the
 * high watermark. As in Kafka, it may be higher in three cases only:
 *
 * - The replica does not have the batches that it passes, due to retention or compaction.
 * - The marker was in the log when producer state was rebuilt. Snapshots omit completed transactions.
 * - The marker was below the high watermark before a new leader lowered that on this follower.
 *
 * @param settledEnd the last two cases apply to the markers below this offset
 */
export function checkLastStableOffset(
  history: PartitionHistory,
  log: PartitionLog,
  settledEnd: number,
  source: string,
): void {
  const { lastStableOffset: actual, highWatermark, logStartOffset } = log
  const expected = Math.max(history.lastStableOffset(highWatermark), logStartOffset)
  if (actual === expected) return
  const markers = readBatches(log, highWatermark, settledEnd).filter((batch) => isControl(batch, 0))
  const isDecided = (batch: Buffer): boolean => {
    const transaction = history.entries[baseOffset(batch, 0)]?.transaction
    if (transaction === undefined || transaction.markerOffset < highWatermark) return true
    const marker = markers.find((each) => producerId(each, 0) === producerId(batch, 0))
    if (marker === undefined) return false
    // The coordinator commits its decision before it writes a marker, so the outcome must not change.
    history.reportOutcome(transaction.firstOffset, outcomeOf(marker), `the marker in ${source}`)
    return true
  }
  assertInvariant(
    'the last stable offset is correct',
    actual > expected &&
      actual <= highWatermark &&
      readBatches(log, expected, actual).every(isDecided),
    () => `${source} reports ${actual} instead of ${expected} at high watermark ${highWatermark}`,
  )
}
