import type { Disk, DiskLock } from '../env/disk.js'
import { Checkpoints } from './checkpoints.js'
import { CleanShutdownFile } from './clean-shutdown.js'
import type { LogDirectory } from './log-manager.js'
import type { PartitionLog } from './partition-log.js'

/** The id of a directory whose own can't be read (Kafka's `DirectoryId.LOST`). */
export const LOST_DIRECTORY_ID = 'AAAAAAAAAAAAAAAAAAAAAg'

/** A {@link LogDirectory} that is held by this process, and what is in it. */
export class DataDirectory implements LogDirectory {
  offline = false
  /** All logs that it held at start are open. */
  isLoaded = false
  /** Of partitions; those without files too. */
  readonly logs = new Set<PartitionLog>()
  /** Opened for others than the partitions. */
  readonly otherLogs = new Set<PartitionLog>()
  readonly cleanShutdown: CleanShutdownFile
  readonly checkpoints: Checkpoints

  constructor(
    disk: Disk,
    readonly path: string,
    readonly directoryId: string,
    /** The files are as a clean stop left them. */
    readonly hadCleanShutdown: boolean,
    private readonly lock: DiskLock | undefined,
  ) {
    this.cleanShutdown = new CleanShutdownFile(disk, path)
    this.checkpoints = new Checkpoints(disk, path, this.logs)
  }

  release(): void {
    this.lock?.release()
  }
}
