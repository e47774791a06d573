import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import { logDirectoryName } from '../file-names.ts'
import type { LogDirectory } from '../log/log.ts'
import type { LogContext } from '../log/log-context.ts'
import { markStray } from '../log/stray-directory.ts'
import type { FoundLog } from './found-logs.ts'

/** A replica that the metadata assigns to this broker. */
export interface AssignedReplica {
  readonly topicId: string
  /** Undefined if the metadata names no specific directory. */
  readonly directoryId: string | undefined
}

/** Returns undefined if the metadata assigns no replica of the partition to this broker. */
export type ReplicaLookup = (id: TopicPartition) => AssignedReplica | undefined

/** Returns the logs that must not be opened, each with the reason. */
export function findStrays(
  found: readonly FoundLog[],
  directories: readonly LogDirectory[],
  replicaOf: ReplicaLookup,
): Map<FoundLog, string> {
  const strays = new Map<FoundLog, string>()
  const byPartition = new Map<string, FoundLog[]>()
  for (const log of found) {
    const replica = replicaOf(log)
    const name = logDirectoryName(log.topic, log.partition)
    if (replica === undefined) {
      strays.set(log, 'the metadata does not assign the partition to this broker')
    } else if (log.topicId !== undefined && log.topicId !== replica.topicId) {
      strays.set(log, `the topic now has the ID ${replica.topicId}`)
    } else byPartition.set(name, [...(byPartition.get(name) ?? []), log])
  }
  for (const logs of byPartition.values()) {
    const { directoryId } = replicaOf(logs[0]!)!
    for (const [log, reason] of obsoleteCopies(logs, directories, directoryId)) {
      strays.set(log, reason)
    }
  }
  return strays
}

/** Yields the logs of one partition that a replaced or returning disk has made obsolete. */
function* obsoleteCopies(
  logs: readonly FoundLog[],
  directories: readonly LogDirectory[],
  assignedId: string | undefined,
): Iterable<[FoundLog, string]> {
  const assigned = directories.find(({ directoryId }) => directoryId === assignedId)
  const currents = logs.filter(({ isFuture }) => !isFuture)
  const futures = logs.filter(({ isFuture }) => isFuture)
  const current = currents.find(({ directory }) => directory === assigned)
  for (const log of currents) {
    if (current && log !== current)
      yield [log, `the metadata assigns the replica to ${current.path}`]
  }
  const source = current ?? currents[0]
  const isDiskGone =
    assignedId !== undefined && !assigned && directories.every(({ offline }) => !offline)
  for (const log of futures) {
    if (source === undefined && isDiskGone) {
      yield [log, `it is an unfinished copy from the missing log directory ${assignedId}`]
    } else if (
      log.directory === source?.directory ||
      (futures.length > 1 && log.directory !== assigned)
    ) {
      yield [log, 'it is a copy from an abandoned move']
    }
  }
}

/**
 * Renames a directory's stray logs durably.
 *
 * @throws DiskError
 */
export async function setAside(
  directory: LogDirectory,
  strays: ReadonlyMap<FoundLog, string>,
  context: LogContext,
): Promise<void> {
  const { disk } = context
  const own = [...strays].filter(([log]) => log.directory === directory)
  for (const [log, reason] of own) {
    log.directory.checkpoints.beforeRemoval(log)
    // An operator could neither restore nor delete a stray log in memory.
    if (disk.isMemoryStore) disk.remove(log.path)
    else markStray(context, log, log.path, reason)
    await yieldToEventLoop(disk)
  }
  if (own.length > 0) disk.syncDirectory(directory.path)
}
