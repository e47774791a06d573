import type { DiskFile } from '../../env/disk/disk.ts'
import type { Slices } from '../../env/time/scheduler.ts'
import {
  batchSize,
  HEADER_SIZE,
  isChecksumValid,
  LOG_OVERHEAD,
  lastOffset,
  MAGIC_V2,
  magic,
  partitionLeaderEpoch,
} from '../../protocol/records/batch.ts'
import type { LeaderEpochCache } from '../log/leader-epoch-cache.ts'
import type { LogConfig } from '../log/log-config.ts'
import type { ProducerState } from '../producer/producer-state.ts'
import { scanBatches } from './batch-scan.ts'
import type { LogSegment } from './segment.ts'

/** Minimum size in bytes of a v0 or v1 message, without its offset and size fields. */
const MIN_OLD_BATCH_BYTES = 14

export interface RecoveredState {
  readonly config: LogConfig
  /** The state before the segment. Recovery advances it to the segment's end. */
  readonly producers: ProducerState
  /** Updated from the batches. Undefined unless all later segments are recovered too. */
  readonly epochs: LeaderEpochCache | undefined
  /** The offset after the previous segment's last batch, where a new epoch in this segment starts. */
  readonly previousEndOffset: number
}

/**
 * Scans a segment, rebuilds its indexes, and truncates it at the first incomplete or corrupt batch (Kafka's
 * `LogSegment.recover`).
 *
 * @returns the offset after the last batch
 * @throws DiskError; Error for message formats v0 and v1
 */
export function* recoverSegment(
  segment: LogSegment,
  { config, producers, epochs, previousEndOffset }: RecoveredState,
): Slices<number> {
  const { file, size: length } = segment
  rejectOldFormat(file)
  segment.reset()
  let next = segment.baseOffset
  let previousEnd = previousEndOffset
  const end = yield* scanBatches(file, 0, length, (bytes, at) => {
    const last = lastOffset(bytes, at)
    if (magic(bytes, at) !== MAGIC_V2 || last < next) return false
    if (!segment.offsetIndex.canHold(last) || !isChecksumValid(bytes, at)) return false
    segment.append(bytes, at, config)
    const completed = producers.add(bytes, at)
    const aborted = completed && producers.completeTxn(completed)
    if (aborted !== undefined) segment.addAbortedTxn(aborted)
    epochs?.recover(partitionLeaderEpoch(bytes, at), previousEnd, last)
    next = last + 1
    previousEnd = next
    return true
  })
  segment.setSize(end)
  if (end < length) segment.truncateFile()
  return next
}

// Formats v0 and v1 have a different header. Truncating them as corrupt would destroy valid data.
function rejectOldFormat(file: DiskFile): void {
  const header = Buffer.alloc(HEADER_SIZE)
  if (file.readSync(header, 0, HEADER_SIZE, 0) < LOG_OVERHEAD + MIN_OLD_BATCH_BYTES) return
  const size = batchSize(header, 0)
  if (size < LOG_OVERHEAD + MIN_OLD_BATCH_BYTES || size > file.length) return
  const format = magic(header, 0)
  if (format !== 0 && format !== 1) return
  // A torn write can leave zeros in place of the magic byte and everything after it.
  if (header.subarray(LOG_OVERHEAD + 4).every((byte) => byte === 0)) return
  throw new Error(`${file.path} uses message format v${format}; only v2 is supported`)
}
