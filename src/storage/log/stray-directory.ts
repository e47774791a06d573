import type { Disk } from '../../env/disk/disk.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import { shellQuote } from '../../util/shell-quote.ts'
import { LOG_SUFFIX, parentOf, strayDirectoryName, uniqueId } from '../file-names.ts'
import type { LogContext } from './log-context.ts'

/** Returns whether a log's directory has a segment that is not empty. */
export function hasBatches(disk: Disk, path: string): boolean {
  return (disk.list(path) ?? []).some(({ name }) => {
    return name.endsWith(LOG_SUFFIX) && disk.stat(`${path}/${name}`)?.size !== 0
  })
}

/** Returns the total size of the segments in a log's directory. */
export function segmentBytesIn(disk: Disk, path: string): number {
  return (disk.list(path) ?? [])
    .filter(({ name }) => name.endsWith(LOG_SUFFIX))
    .reduce((bytes, { name }) => bytes + (disk.stat(`${path}/${name}`)?.size ?? 0), 0)
}

/** Describes how to remove or read a stray log. The broker cannot know whether its records are needed. */
export function describeStrayRemedies(path: string): string {
  return (
    'The broker neither serves nor deletes it. To remove it, delete its directory. ' +
    `To read it, run: samsa decode ${shellQuote(path)}`
  )
}

/**
 * Renames a log's directory with the suffix `-stray`, and leaves its files unchanged.
 *
 * @throws DiskError
 */
export function markStray(
  { disk, logger, random }: LogContext,
  { topic, partition }: TopicPartition,
  path: string,
  reason: string,
): void {
  const renamedTo = `${parentOf(path)}/${strayDirectoryName(topic, partition, uniqueId(random))}`
  const bytes = segmentBytesIn(disk, path)
  disk.rename(path, renamedTo)
  logger.warn(
    { directory: path, renamedTo, reason, bytes },
    `Log marked stray and renamed, because ${reason}. It has ${bytes} bytes. ${describeStrayRemedies(renamedTo)}`,
  )
}
