import type { Disk } from '../../env/disk/disk.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import {
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  LOG_START_FILE,
  RECOVERY_POINT_FILE,
  REMOVAL_MARKER_FILE,
} from '../file-names.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import { type CheckpointEntry, OffsetCheckpoint } from './offset-checkpoint.ts'

const ALL_KINDS = ['recoveryPoint', 'logStartOffset', 'highWatermark', 'cleanedTo'] as const

/** The property of a log that a checkpoint file stores. */
export type CheckpointKind = (typeof ALL_KINDS)[number]

/** The offset checkpoint files of a log directory, and their only writer. */
export class Checkpoints {
  readonly files: Readonly<Record<CheckpointKind, OffsetCheckpoint>>
  readonly #requested = new Set<CheckpointKind>()
  #inFlight: Promise<void> = Promise.resolve()
  #next: Promise<void> | undefined
  readonly #markerPath: string
  /** Number of listed logs that this process has removed. */
  #removals = 0
  private readonly disk: Disk
  private readonly directory: string
  private readonly logs: ReadonlySet<PartitionLog>

  constructor(disk: Disk, directory: string, logs: ReadonlySet<PartitionLog>) {
    this.disk = disk
    this.directory = directory
    this.logs = logs
    this.#markerPath = `${directory}/${REMOVAL_MARKER_FILE}`
    this.files = {
      recoveryPoint: new OffsetCheckpoint(disk, `${directory}/${RECOVERY_POINT_FILE}`),
      logStartOffset: new OffsetCheckpoint(disk, `${directory}/${LOG_START_FILE}`),
      highWatermark: new OffsetCheckpoint(disk, `${directory}/${HIGH_WATERMARK_FILE}`),
      cleanedTo: new OffsetCheckpoint(disk, `${directory}/${CLEANER_OFFSET_FILE}`),
    }
  }

  /** Returns whether a restart could find an offset above 0 for the partition in any file. */
  has({ topic, partition }: TopicPartition): boolean {
    return ALL_KINDS.some((kind) => this.files[kind].has(topic, partition))
  }

  /** Whether the high watermark checkpoint may list logs that the broker itself has removed. */
  get listsRemovedLogs(): boolean {
    return this.disk.stat(this.#markerPath) !== undefined
  }

  /**
   * Sets {@link listsRemovedLogs} durably until the next write. Call it before renaming a log's directory.
   * After a crash, the log would otherwise look like a lost log of a recreated topic.
   *
   * @throws DiskError
   */
  beforeRemoval({ topic, partition }: TopicPartition): void {
    if (!this.files.highWatermark.lists(topic, partition)) return
    this.#removals++
    if (this.listsRemovedLogs) return
    this.disk.writeFile(this.#markerPath, Buffer.alloc(0))
    this.disk.syncDirectory(this.directory)
  }

  /**
   * Resolves when the files hold offsets at least as recent as this call. Calls made during a write
   * share the next one.
   *
   * @throws DiskError
   */
  write(kinds: readonly CheckpointKind[] = ALL_KINDS): Promise<void> {
    for (const kind of kinds) this.#requested.add(kind)
    this.#next ??= this.#inFlight.then(() => this.#writeRequested())
    this.#inFlight = this.#next.catch(() => {})
    return this.#next
  }

  async #writeRequested(): Promise<void> {
    const kinds = [...this.#requested]
    this.#requested.clear()
    this.#next = undefined
    for (const kind of kinds) {
      const entries = this.#entries(kind)
      // Most directories have no compacted log and never need the cleaner's file.
      if (kind === 'cleanedTo' && entries.length === 0 && this.files[kind].isEmpty) continue
      const removals = this.#removals
      await this.files[kind].write(entries)
      const isCurrent = kind === 'highWatermark' && removals === this.#removals
      if (isCurrent && this.listsRemovedLogs) this.disk.remove(this.#markerPath)
    }
  }

  #entries(kind: CheckpointKind): CheckpointEntry[] {
    const entries: CheckpointEntry[] = []
    for (const { topic, partition, hasDirectory, [kind]: offset } of this.logs) {
      if (!hasDirectory || offset === undefined) continue
      // Unlike Kafka, list a start offset that equals the first segment's base offset: deleted
      // segments can reappear after a power loss.
      if (kind !== 'logStartOffset' || offset > 0) entries.push({ topic, partition, offset })
    }
    return entries
  }
}
