import type { Disk, DiskLock } from '../../env/disk/disk.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import { logDirectoryName, META_PROPERTIES_FILE } from '../file-names.ts'
import type { LogDirectory } from '../log/log.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import { Checkpoints } from './checkpoints.ts'
import { CleanShutdownFile } from './clean-shutdown.ts'
import type { UnformattedDirectory } from './unformatted-directory.ts'

/** The ID of a directory whose own ID cannot be read (Kafka's `DirectoryId.LOST`). */
export const LOST_DIRECTORY_ID = 'AAAAAAAAAAAAAAAAAAAAAg'

/** A {@link LogDirectory} that this process has locked, and its logs. */
export class DataDirectory implements LogDirectory {
  offline = false
  /** Whether all logs found at startup have been opened. */
  isLoaded = false
  /** The partition logs, including those that have no files yet. */
  readonly #logs = new Set<PartitionLog>()
  /** The same logs by {@link lowercaseName}. Empty on a case-sensitive file system. */
  readonly #logsByLowercaseName = new Map<string, PartitionLog[]>()
  /** Logs that do not belong to a partition, such as the metadata log. */
  readonly otherLogs = new Set<PartitionLog>()
  /** Called if the directory is removed or replaced while it is locked. */
  onLost: (error: Error) => void = () => {}
  readonly cleanShutdown: CleanShutdownFile
  readonly checkpoints: Checkpoints
  readonly path: string
  readonly directoryId: string
  readonly hadCleanShutdown: boolean
  private readonly lock: DiskLock | undefined
  readonly isCaseInsensitive: boolean
  /** The earlier state of a directory that this process has formatted. */
  readonly unformatted: UnformattedDirectory | undefined

  constructor(
    disk: Disk,
    path: string,
    directoryId: string,
    hadCleanShutdown: boolean,
    lock: DiskLock | undefined,
    isCaseInsensitive: boolean = false,
    unformatted: UnformattedDirectory | undefined = undefined,
  ) {
    this.path = path
    this.directoryId = directoryId
    this.hadCleanShutdown = hadCleanShutdown
    this.lock = lock
    this.isCaseInsensitive = isCaseInsensitive
    this.unformatted = unformatted
    this.cleanShutdown = new CleanShutdownFile(disk, path)
    this.checkpoints = new Checkpoints(disk, path, this.logs)
    lock?.guard?.(META_PROPERTIES_FILE, (error) => this.onLost(error))
  }

  get logs(): ReadonlySet<PartitionLog> {
    return this.#logs
  }

  add(log: PartitionLog): void {
    this.#logs.add(log)
    if (!this.isCaseInsensitive) return
    const name = lowercaseName(log)
    this.#logsByLowercaseName.set(name, [...(this.#logsByLowercaseName.get(name) ?? []), log])
  }

  remove(log: PartitionLog): void {
    this.#logs.delete(log)
    const name = lowercaseName(log)
    const others = this.#logsByLowercaseName.get(name)?.filter((other) => other !== log) ?? []
    if (others.length > 0) this.#logsByLowercaseName.set(name, others)
    else this.#logsByLowercaseName.delete(name)
  }

  /** Finds a current or future log of another topic that would share the partition's directory. */
  findCollision(id: TopicPartition): PartitionLog | undefined {
    if (!this.isCaseInsensitive) return undefined
    const name = lowercaseName(id)
    const candidates = [...(this.#logsByLowercaseName.get(name) ?? []), ...this.otherLogs]
    return candidates.find((log) => log.topic !== id.topic && lowercaseName(log) === name)
  }

  release(): void {
    this.lock?.release()
  }
}

function lowercaseName({ topic, partition }: TopicPartition): string {
  return logDirectoryName(topic, partition).toLowerCase()
}
