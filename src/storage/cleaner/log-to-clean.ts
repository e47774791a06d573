import type { LogConfig } from '../log/log-config.ts'
import type { LogSegments } from '../log/log-segments.ts'
import type { LogSegment } from '../segment/segment.ts'

/** The state of a log that determines what can be cleaned. */
export interface CleanableLog {
  readonly config: LogConfig
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly lastStableOffset: number
  readonly files: { readonly segments: LogSegments }
  /** The cleaner's checkpoint, or undefined before the first cleaning. */
  readonly cleanedTo: number | undefined
}

/** The section of a log that can be cleaned now. */
export interface CleanableRange {
  /** The first offset that has not been cleaned. */
  readonly firstDirtyOffset: number
  /** Base offset of the first segment that must not be cleaned. */
  readonly firstUncleanableOffset: number
  /** Size of the dirty segments in bytes. */
  readonly cleanableBytes: number
  /** The dirty fraction of the bytes before `firstUncleanableOffset`, or 0 if there are none. */
  readonly cleanableRatio: number
  /** Whether a dirty segment is older than `max.compaction.lag.ms`. */
  readonly mustCompactNow: boolean
}

/**
 * Returns the cleanable section (Kafka's `LogCleanerManager.cleanableOffsets`). It ends before the active
 * segment, the last stable offset, and any segment newer than `min.compaction.lag.ms`.
 */
export function cleanableRange(log: CleanableLog, nowMs: number): CleanableRange {
  const { segments } = log.files
  const firstDirtyOffset = firstDirty(log)
  const firstUncleanableOffset = firstUncleanable(log, firstDirtyOffset, nowMs)
  const cleanableBytes = bytesOf(
    segmentsBetween(segments, firstDirtyOffset, firstUncleanableOffset),
  )
  const cleanBytes = bytesOf(segments.all.filter(({ baseOffset }) => baseOffset < firstDirtyOffset))
  const totalBytes = cleanBytes + cleanableBytes
  return {
    firstDirtyOffset,
    firstUncleanableOffset,
    cleanableBytes,
    cleanableRatio: totalBytes === 0 ? 0 : cleanableBytes / totalBytes,
    mustCompactNow: isOverdue(log, firstDirtyOffset, nowMs),
  }
}

/** Returns whether the log is dirty enough, or overdue. */
export function isWorthCleaning(range: CleanableRange, config: LogConfig): boolean {
  if (range.cleanableBytes === 0) return false
  return range.mustCompactNow || range.cleanableRatio > config.minCleanableDirtyRatio
}

/** Returns the segments that overlap `[from, to)`. */
export function segmentsBetween(segments: LogSegments, from: number, to: number): LogSegment[] {
  if (from >= to) return []
  const first = Math.max(0, segments.indexOf(from))
  return segments.all.slice(first).filter(({ baseOffset }) => baseOffset < to)
}

/** Ignores a checkpoint outside the log: retention advances the start, and a crash can lower the end. */
function firstDirty({ cleanedTo, logStartOffset, logEndOffset }: CleanableLog): number {
  if (cleanedTo === undefined || cleanedTo < logStartOffset || cleanedTo > logEndOffset) {
    return logStartOffset
  }
  return cleanedTo
}

function firstUncleanable(log: CleanableLog, firstDirtyOffset: number, nowMs: number): number {
  const { lastStableOffset, config, files } = log
  const { all } = files.segments
  const { minCompactionLagMs } = config
  const index = all.findIndex((segment, i) => {
    const next = all[i + 1]
    // A segment that was just rolled must be durable before it is cleaned.
    if (next === undefined || !segment.isSealed || next.baseOffset > lastStableOffset) return true
    if (next.baseOffset <= firstDirtyOffset || minCompactionLagMs <= 0) return false
    return segment.largestTimestamp > nowMs - minCompactionLagMs
  })
  return all[index]?.baseOffset ?? firstDirtyOffset
}

function isOverdue({ config, files }: CleanableLog, firstDirtyOffset: number, nowMs: number) {
  const cleanUntilMs = nowMs - Math.max(0, config.maxCompactionLagMs)
  if (cleanUntilMs <= 0) return false
  const { segments } = files
  const activeOffset = segments.active?.baseOffset ?? 0
  return segmentsBetween(segments, firstDirtyOffset, activeOffset).some(({ firstTimestamp }) => {
    return firstTimestamp > 0 && firstTimestamp < cleanUntilMs
  })
}

function bytesOf(segments: readonly LogSegment[]): number {
  return segments.reduce((bytes, { size }) => bytes + size, 0)
}
