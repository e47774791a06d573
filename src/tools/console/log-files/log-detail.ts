import {
  fileName,
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  offsetOfFile,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../../../storage/file-names.ts'
import { OffsetIndex } from '../../../storage/index/offset-index.ts'
import { TimeIndex } from '../../../storage/index/time-index.ts'
import { TransactionIndex } from '../../../storage/index/transaction-index.ts'
import type { PartitionLog } from '../../../storage/log/partition-log.ts'
import { type CleanupForecast, forecastCleanup } from './cleanup-forecast.ts'
import { type FileView, filesIn, type LogLocation } from './log-files.ts'

export interface SegmentView {
  readonly baseOffset: number
  readonly bytes: number
  readonly isActive: boolean
  /** Undefined if the log is not open. */
  readonly outlook?: CleanupForecast
}

export interface LogDetail {
  readonly path: string
  readonly segments: readonly SegmentView[]
  readonly files: readonly FileView[]
  /** Start offset of each leader epoch. */
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[]
  /** Undefined if the log is not open. */
  readonly offsets?: Readonly<
    Record<
      'logStartOffset' | 'recoveryPoint' | 'lastStableOffset' | 'highWatermark' | 'logEndOffset',
      number
    >
  >
}

export function logDetail({ disk, path, log }: LogLocation, nowMs: number): LogDetail {
  const files = filesIn(disk, path)
  if (log === undefined) {
    const logs = files.filter(({ name }) => name.endsWith(LOG_SUFFIX))
    const segments = logs.map(({ name, bytes }) => {
      return { baseOffset: offsetOfFile(name) ?? 0, bytes, isActive: false }
    })
    const epochs = disk.readFile(`${path}/${LEADER_EPOCH_FILE}`)?.toString('utf8') ?? ''
    return { path, segments, files, epochs: epochsIn(epochs) }
  }
  const outlooks = forecastCleanup(log, nowMs)
  const { logStartOffset, recoveryPoint, lastStableOffset, highWatermark, logEndOffset } = log
  const { segments, epochs } = log.files
  return {
    path,
    files,
    segments: segments.all.map((segment, i) => ({
      baseOffset: segment.baseOffset,
      bytes: segment.visibleSize,
      isActive: segment === segments.active,
      outlook: outlooks[i]!,
    })),
    epochs: epochs.entries,
    offsets: { logStartOffset, recoveryPoint, lastStableOffset, highWatermark, logEndOffset },
  }
}

/** Parses a leader epoch checkpoint: a version, a count, then one line per entry. */
const epochsIn = (text: string): LogDetail['epochs'] =>
  text
    .trim()
    .split('\n')
    .slice(2)
    .map((line) => line.split(' ').map(Number))
    .map(([epoch = -1, startOffset = -1]) => ({ epoch, startOffset }))

export interface SegmentIndexEntries {
  /** Maps the last offset of a batch to the batch's position. */
  readonly offsets: ReturnType<OffsetIndex['entries']>
  readonly times: ReturnType<TimeIndex['entries']>
  readonly transactions: ReturnType<TransactionIndex['entries']>
}

/** Reads the indexes from the open segment, or from its files if the log is not open. */
export function indexEntries(
  { disk, path, log }: LogLocation,
  baseOffset: number,
): SegmentIndexEntries {
  const segment = openSegment(log, baseOffset)
  if (segment !== undefined) {
    const { offsetIndex, timeIndex, txnIndex } = segment
    return {
      offsets: offsetIndex.entries(),
      times: timeIndex.entries(),
      transactions: txnIndex.entries(),
    }
  }
  const read = (suffix: string) => {
    return disk.readFile(`${path}/${fileName(baseOffset, suffix)}`) ?? Buffer.alloc(0)
  }
  return {
    offsets: OffsetIndex.load(baseOffset, read(INDEX_SUFFIX))?.entries() ?? [],
    times: TimeIndex.load(baseOffset, read(TIME_INDEX_SUFFIX))?.entries() ?? [],
    transactions: TransactionIndex.load(baseOffset, read(TXN_INDEX_SUFFIX))?.entries() ?? [],
  }
}

export const openSegment = (log: PartitionLog | undefined, baseOffset: number) =>
  log?.files.segments.all.find((each) => each.baseOffset === baseOffset)
