import type { Logger } from '../../env/logger.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { LogConfig } from './log-config.ts'
import type { LogFiles } from './log-files.ts'
import type { LogSegments } from './log-segments.ts'

export interface RetentionBounds {
  readonly config: LogConfig
  readonly logStartOffset: number
  readonly highWatermark: number
  /** The offset after the last record, including appends in flight. */
  readonly nextOffset: number
}

/** The parts of a log that retention uses. */
export interface RetainedLog extends RetentionBounds {
  readonly directory: string
  readonly files: LogFiles
}

export type DeletionReason = 'log start' | 'retention.bytes' | 'retention.ms'

/** A segment to be deleted. */
export interface Deletion {
  readonly segment: LogSegment
  readonly reason: DeletionReason
  /** The log's size without this segment and the earlier ones. */
  readonly bytesLeft: number
  /** The log start offset before this deletion. */
  readonly logStartOffset: number
}

type Rule = (segment: LogSegment, next: LogSegment | undefined) => boolean

/**
 * Returns the leading segments that can be deleted: those before the log start offset and, with
 * `cleanup.policy=delete`, those that breach `retention.bytes` or `retention.ms`. Segments that extend past
 * the high watermark, and an empty active segment, are never deleted.
 */
export function deletableSegments(
  segments: LogSegments,
  bounds: RetentionBounds,
  nowMs: number,
): Deletion[] {
  const { config, logStartOffset } = bounds
  const rules: [DeletionReason, Rule][] = [
    ['log start', (_, next) => next !== undefined && next.baseOffset <= logStartOffset],
  ]
  if (config.delete && config.retentionBytes >= 0) {
    let excess = segments.size - config.retentionBytes
    rules.push([
      'retention.bytes',
      (segment) => {
        excess -= segment.size
        return excess >= 0
      },
    ])
  }
  rules.push(['retention.ms', (segment) => isExpired(segment, config, nowMs)])
  const reasons: DeletionReason[] = []
  for (const [reason, rule] of rules) {
    // Each rule continues after the segments that the earlier rules delete.
    const keptFrom = segments.at(reasons.length)?.baseOffset ?? Number.POSITIVE_INFINITY
    const count = countFirst(
      segments,
      bounds,
      (segment, next) => rule(segment, next) || segment.baseOffset < keptFrom,
    )
    while (reasons.length < count) reasons.push(reason)
  }
  let bytesLeft = segments.size
  return reasons.map((reason, i) => {
    const segment = segments.at(i)!
    bytesLeft -= segment.visibleSize
    return { segment, reason, bytesLeft, logStartOffset }
  })
}

/**
 * Returns whether the segment breaches `retention.ms`. The first call after startup reads its files.
 *
 * @throws DiskError
 */
export function isExpired(segment: LogSegment, config: LogConfig, nowMs: number): boolean {
  if (!config.delete || config.retentionMs < 0) return false
  return nowMs - segment.largestTimestamp > config.retentionMs
}

export function logDeletion(
  logger: Logger,
  { config, directory }: RetainedLog,
  { segment, reason, bytesLeft, logStartOffset }: Deletion,
): void {
  const fields = { directory, baseOffset: segment.baseOffset, bytes: segment.visibleSize }
  if (reason === 'log start') {
    logger.info({ ...fields, logStartOffset }, 'Deleting segment due to log start offset breach')
  } else if (reason === 'retention.bytes') {
    const { retentionBytes } = config
    logger.info(
      { ...fields, bytesLeft, retentionBytes },
      'Deleting segment due to retention.bytes breach',
    )
  } else {
    const { retentionMs } = config
    const youngest = new Date(segment.largestTimestamp).toISOString()
    logger.info(
      { ...fields, youngest, retentionMs },
      segment.max.timestamp >= 0
        ? 'Deleting segment due to retention.ms breach, based on its largest record timestamp'
        : 'Deleting segment due to retention.ms breach, based on its last modification time',
    )
  }
}

/**
 * Removes the first segments from the log. Their files are only renamed, because reads may be in flight.
 *
 * @throws DiskError
 */
export function removeFirstSegments(
  { segments, snapshots }: LogFiles,
  count: number,
): LogSegment[] {
  const removed = segments.removeFirst(count)
  for (const segment of removed) {
    segment.markDeleted()
    snapshots.discard(segment.baseOffset)
  }
  return removed
}

function countFirst(
  segments: LogSegments,
  { highWatermark, nextOffset }: RetentionBounds,
  rule: Rule,
): number {
  let count = 0
  for (const segment of segments.all) {
    const next = segments.at(count + 1)
    const isEmptyActive = next === undefined && segment.size === 0
    const endOffset = next?.baseOffset ?? nextOffset
    if (isEmptyActive || highWatermark < endOffset || !rule(segment, next)) break
    count++
  }
  return count
}
