import { type Disk, DiskError } from '../../env/disk/disk.ts'
import { completed } from '../../util/completed.ts'
import {
  deletedDirectoryName,
  fileName,
  LOG_SUFFIX,
  PARTITION_METADATA_FILE,
  strayDirectoryName,
  uniqueId,
} from '../file-names.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { LogContext, LogLocation } from './log-context.ts'
import { encodePartitionMetadata, type LogFiles } from './log-files.ts'

const CHUNK_BYTES = 1024 * 1024
/** The space in bytes that a copy must leave for the metadata log and the checkpoints. */
const RESERVED_BYTES = 1024 * 1024

interface CopiedLog extends LogLocation {
  readonly topicId: string | undefined
  readonly files: LogFiles
}

/** @throws Error with a message for the user if a copy from `offset` on would fill the disk; DiskError */
export function requireSpaceForCopy(disk: Disk, log: CopiedLog, offset: number): void {
  let bytes = RESERVED_BYTES
  for (const segment of segmentsFrom(log, offset))
    bytes += segment.size - segment.positionOf(offset)
  const { usableBytes } = disk.space(log.logDirectory)
  if (bytes <= usableBytes) return
  throw new Error(
    `The leader lacks the records from offset ${offset} on. Copying them to a stray log needs ${bytes} bytes, ` +
      `but ${log.logDirectory} has ${usableBytes}. Free disk space to resume replication.`,
  )
}

/**
 * Copies a log's batches from `offset` on to a new, durable stray log. The log must not change meanwhile.
 *
 * @returns the path of the stray log
 * @throws DiskError, after removing the unfinished copy
 */
export async function writeStrayCopy(
  { disk, random }: LogContext,
  log: CopiedLog,
  offset: number,
): Promise<string> {
  const { logDirectory, topic, partition } = log
  const id = uniqueId(random)
  // With this name, the next start removes an interrupted copy.
  const unfinished = `${logDirectory}/${deletedDirectoryName(topic, partition, id)}`
  const stray = `${logDirectory}/${strayDirectoryName(topic, partition, id)}`
  try {
    await copyLog(disk, log, offset, unfinished)
    disk.rename(unfinished, stray)
    await completed((done) => disk.flushDirectory(logDirectory, done))
    return stray
  } catch (error) {
    // The removal can fail too, but the first error is the cause.
    for (const path of [unfinished, stray]) await new Promise((done) => disk.discard(path, done))
    if (!(error instanceof DiskError)) throw error
    const message = `Failed to copy the records from offset ${offset} on to the stray log ${stray}: ${error.message}`
    throw new DiskError(error.code, message, { cause: error })
  }
}

function segmentsFrom({ files: { segments } }: CopiedLog, offset: number): LogSegment[] {
  return segments.all.slice(Math.max(0, segments.indexOf(offset)))
}

async function copyLog(disk: Disk, log: CopiedLog, offset: number, target: string): Promise<void> {
  const { topicId } = log
  disk.makeDirectory(target)
  if (topicId !== undefined) {
    const path = `${target}/${PARTITION_METADATA_FILE}`
    await completed((done) => disk.replaceFile(path, encodePartitionMetadata(topicId), done))
  }
  for (const segment of segmentsFrom(log, offset)) {
    const path = `${target}/${fileName(segment.baseOffset, LOG_SUFFIX)}`
    await copySegment(disk, segment, segment.positionOf(offset), path)
  }
  await completed((done) => disk.flushDirectory(target, done))
}

async function copySegment(
  disk: Disk,
  segment: LogSegment,
  start: number,
  path: string,
): Promise<void> {
  const buffer = Buffer.alloc(Math.min(CHUNK_BYTES, segment.size - start))
  const copy = disk.open(path, { create: true })
  try {
    for (let position = start; position < segment.size; position += CHUNK_BYTES) {
      const chunk = buffer.subarray(0, segment.size - position)
      await completed((done) => segment.file.read(chunk, 0, chunk.length, position, false, done))
      await completed((done) => copy.write([chunk], position - start, done))
    }
    await completed((done) => copy.sync(done))
  } finally {
    copy.close()
  }
}
