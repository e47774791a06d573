import type { DiskFile } from '../../../env/disk/disk.ts'
import {
  baseOffset,
  batchSize,
  COMPRESSION_NAMES,
  compressionType,
  HEADER_SIZE,
  isChecksumValid,
  isControl,
  isTransactional,
  lastOffset,
  MAGIC_V2,
  magic,
  maxTimestamp,
  partitionLeaderEpoch,
  producerId,
  recordsCount,
} from '../../../protocol/records/index.ts'
import { fileName, LOG_SUFFIX, parseLogDirectoryName } from '../../../storage/file-names.ts'
import { annotateBatches } from '../../capture/annotate/batches.ts'
import { explainBytes, type Part } from '../../capture/explain/explain.ts'
import { withoutSecrets } from '../../capture/explain/secrets.ts'
import { indexEntries, openSegment, type SegmentIndexEntries } from './log-detail.ts'
import type { LogLocation } from './log-files.ts'

export interface BatchView {
  /** Byte position in the segment file. */
  readonly position: number
  readonly bytes: number
  readonly baseOffset: number
  readonly lastOffset: number
  readonly records: number
  readonly maxTimestampMs: number
  readonly leaderEpoch: number
  readonly compression: string
  /** -1 if the batch has no producer ID. */
  readonly producerId: number
  readonly isTransactional: boolean
  readonly isControl: boolean
}

export interface BatchPage {
  readonly batches: readonly BatchView[]
  /** Position of the next page; undefined at the end of the file. */
  readonly next?: number
  /** Set if the scan stopped at bytes that are not a valid batch. */
  readonly broken?: { readonly position: number; readonly reason: string }
}

const PAGE_BATCHES = 200
const MAX_SHOWN_BYTES = 1024 * 1024
const MAX_PARTS = 4000
/** Number of bytes shown for an invalid batch. */
const BROKEN_BYTES = 512

/**
 * Lists the batches of a segment.
 *
 * @param from byte position of the first batch
 */
export function batchPage(place: LogLocation, segment: number, from: number): BatchPage {
  return withFile(place, segment, (file, length) => {
    const batches: BatchView[] = []
    const header = Buffer.alloc(HEADER_SIZE)
    let position = from
    while (position < length) {
      if (batches.length === PAGE_BATCHES) return { batches, next: position }
      const read = file.readSync(header, 0, HEADER_SIZE, position)
      const reason = headerError(header.subarray(0, read), length - position)
      if (reason !== undefined) return { batches, broken: { position, reason } }
      const batch = batchView(header, position)
      batches.push(batch)
      position += batch.bytes
    }
    return { batches }
  })
}

/** Returns the indexed position from which to scan a segment for an offset. */
export function positionBefore(place: LogLocation, segment: number, offset: number): number {
  const { offsets } = indexEntries(place, segment)
  return offsets.findLast((entry) => entry.offset <= offset)?.position ?? 0
}

/** Returns why a batch header is invalid, or undefined if it is valid. */
function headerError(header: Buffer, left: number): string | undefined {
  if (header.length < HEADER_SIZE) {
    return `the batch header needs ${HEADER_SIZE} bytes, but only ${left} remain`
  }
  const size = batchSize(header, 0)
  if (magic(header, 0) !== MAGIC_V2) {
    return `expected magic 2, but found ${magic(header, 0)}`
  }
  if (size < HEADER_SIZE) return `the batch size of ${size} bytes is smaller than the header`
  if (size > left) return `the batch size is ${size} bytes, but only ${left} remain`
  return undefined
}

const batchView = (header: Buffer, position: number): BatchView => ({
  position,
  bytes: batchSize(header, 0),
  baseOffset: baseOffset(header, 0),
  lastOffset: lastOffset(header, 0),
  records: recordsCount(header, 0),
  maxTimestampMs: maxTimestamp(header, 0),
  leaderEpoch: partitionLeaderEpoch(header, 0),
  compression: COMPRESSION_NAMES[compressionType(header, 0)] ?? 'unknown',
  producerId: producerId(header, 0),
  isTransactional: isTransactional(header, 0),
  isControl: isControl(header, 0),
})

export interface BatchDetail {
  /** Base64 with secrets redacted. Large batches are truncated. */
  readonly bytes: string
  readonly length: number
  readonly parts: readonly Part[]
  /** Whether the header and CRC are valid. The CRC of a truncated batch is not checked. */
  readonly isSound: boolean
  /** Index entries that point to this batch. */
  readonly index: SegmentIndexEntries
}

export type ExplainedBatch = Pick<BatchDetail, 'bytes' | 'length' | 'parts'>

/** @param length the size of the whole batch, of which `bytes` may be only the start */
export function explainBatch(
  bytes: Buffer,
  length: number,
  topic: string | undefined,
): ExplainedBatch {
  const content = { kind: 'records', topic, mayBeTruncated: bytes.length < length } as const
  const options = { maxAnnotations: MAX_PARTS }
  const parts = explainBytes(bytes, (run) => annotateBatches(run, content), options)
  return { bytes: withoutSecrets(bytes, parts, topic).toString('base64'), length, parts }
}

/** Annotates the batch, or the invalid bytes, at a position in a segment. */
export function batchDetail(place: LogLocation, segment: number, position: number): BatchDetail {
  const index = indexEntries(place, segment)
  return withFile(place, segment, (file, fileLength) => {
    const header = Buffer.alloc(HEADER_SIZE)
    const read = file.readSync(header, 0, HEADER_SIZE, position)
    const left = fileLength - position
    const isBroken = headerError(header.subarray(0, read), left) !== undefined
    const length = isBroken ? Math.min(left, BROKEN_BYTES) : batchSize(header, 0)
    const bytes = Buffer.alloc(Math.min(length, MAX_SHOWN_BYTES))
    file.readSync(bytes, 0, bytes.length, position)
    const { topic } = parseLogDirectoryName(place.path.slice(place.path.lastIndexOf('/') + 1)) ?? {}
    const [first, last] = [baseOffset(header, 0), lastOffset(header, 0)]
    const isWithin = (offset: number) => !isBroken && offset >= first && offset <= last
    return {
      ...explainBatch(bytes, length, topic),
      isSound: !isBroken && (bytes.length < length || isChecksumValid(bytes, 0)),
      index: {
        offsets: index.offsets.filter((entry) => entry.position === position),
        times: index.times.filter(({ offset }) => isWithin(offset)),
        transactions: index.transactions.filter(
          (each) => isWithin(each.firstOffset) || isWithin(each.lastOffset),
        ),
      },
    }
  })
}

/** @param use receives the segment file and its readable length */
function withFile<T>(
  { disk, path, log }: LogLocation,
  segment: number,
  use: (file: DiskFile, length: number) => T,
): T {
  const file = disk.open(`${path}/${fileName(segment, LOG_SUFFIX)}`)
  try {
    return use(file, openSegment(log, segment)?.visibleSize ?? file.length)
  } finally {
    file.close()
  }
}
