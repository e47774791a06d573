import { cleanableRange, isWorthCleaning } from '../../../storage/cleaner/log-to-clean.ts'
import type { LogConfig } from '../../../storage/log/log-config.ts'
import type { PartitionLog } from '../../../storage/log/partition-log.ts'
import { type DeletionReason, deletableSegments } from '../../../storage/log/retention.ts'
import type { LogSegment } from '../../../storage/segment/segment.ts'

/** The predicted cleanup of a segment, with its reason. */
export interface CleanupForecast {
  readonly fate: 'stays' | 'deleted' | 'compacted'
  readonly reason: string
  /** Expected Unix time in ms, if known. */
  readonly atMs?: number
}

const DELETIONS: Readonly<Record<DeletionReason, string>> = {
  'log start': 'the segment is below the log start offset',
  'retention.bytes': 'the log is larger than retention.bytes',
  'retention.ms': 'its newest record is older than retention.ms',
}

/** Predicts what retention and compaction will do to each segment, given the log's current state. */
export function forecastCleanup(log: PartitionLog, nowMs: number): readonly CleanupForecast[] {
  const { segments } = log.files
  const { config } = log
  const deletable = deletableSegments(segments, log, nowMs)
  const compaction = config.compact ? compactionOf(log, nowMs) : undefined
  return segments.all.map((segment, i) => {
    const reason = deletable[i]?.reason
    if (reason !== undefined) {
      return { fate: 'deleted', reason: `at the next retention check: ${DELETIONS[reason]}` }
    }
    if (compaction !== undefined) return compaction(segment)
    if (segment === segments.active) {
      return {
        fate: 'stays',
        reason: 'receives writes until it reaches segment.bytes or segment.ms',
      }
    }
    return deletionOf(segment, i, log, config)
  })
}

function deletionOf(
  segment: LogSegment,
  index: number,
  { files: { segments } }: PartitionLog,
  config: LogConfig,
): CleanupForecast {
  if (!config.delete) return { fate: 'stays', reason: 'cleanup.policy does not include delete' }
  const bytes = segments.all.slice(0, index + 1).reduce((sum, { size }) => sum + size, 0)
  const growth = config.retentionBytes - (segments.size - bytes)
  const bySize =
    config.retentionBytes < 0
      ? ''
      : `; or when the log has grown by ${growth} bytes (retention.bytes)`
  if (config.retentionMs < 0) {
    if (bySize === '') return { fate: 'stays', reason: 'retention is unlimited' }
    return { fate: 'deleted', reason: bySize.replace('; or ', '') }
  }
  const atMs = segment.largestTimestamp + config.retentionMs
  return {
    fate: 'deleted',
    atMs,
    reason: `when its newest record is older than retention.ms${bySize}`,
  }
}

function compactionOf(log: PartitionLog, nowMs: number): (segment: LogSegment) => CleanupForecast {
  const range = cleanableRange(log, nowMs)
  const { firstDirtyOffset, firstUncleanableOffset, cleanableRatio } = range
  const { config, files } = log
  const percent = (part: number) => `${Math.round(part * 100)}%`
  const isNow = isWorthCleaning(range, config)
  return (segment) => {
    if (segment === files.segments.active) {
      return {
        fate: 'stays',
        reason: 'receives writes, and is not compacted until a new segment is rolled',
      }
    }
    if (segment.baseOffset < firstDirtyOffset) {
      return {
        fate: 'stays',
        reason: 'already compacted; will be compacted again with later segments',
      }
    }
    if (segment.baseOffset >= firstUncleanableOffset) {
      return {
        fate: 'stays',
        reason:
          'not cleanable yet: newer than min.compaction.lag.ms, or contains an open transaction',
      }
    }
    const dirty = `the dirty ratio is ${percent(cleanableRatio)}`
    const needed = `min.cleanable.dirty.ratio is ${percent(config.minCleanableDirtyRatio)}`
    return {
      fate: 'compacted',
      reason: `${isNow ? 'in the next cleaner run' : 'not yet'}: ${dirty}, ${needed}`,
    }
  }
}
