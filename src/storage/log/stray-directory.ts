import type { Disk } from '../../env/disk/disk.js'
import type { TopicPartition } from '../../protocol/topic-partition.js'
import { LOG_SUFFIX, parentOf, strayDirectoryName, uniqueId } from '../file-names.js'
import type { LogContext } from './log-context.js'

/** Returns whether a log's directory has a segment that is not empty. */
export function hasBatches(disk: Disk, path: string): boolean {
  return (disk.list(path) ?? []).some(({ name }) => {
    return name.endsWith(LOG_SUFFIX) && disk.stat(`${path}/${name}`)?.size !== 0
  })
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
  disk.rename(path, renamedTo)
  logger.warn({ directory: path, renamedTo, reason }, 'Log marked stray and renamed')
}
