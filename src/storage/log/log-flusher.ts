import type { Disk, DiskCallback, DiskError } from '../../env/disk/disk.ts'
import { parentOf } from '../file-names.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { LeaderEpochCache } from './leader-epoch-cache.ts'
import type { LoadedLog } from './log-files.ts'
import type { LogSegments } from './log-segments.ts'

/** Runs the steps concurrently, then calls `done` with the first error, if any. */
function inParallel(steps: readonly ((done: DiskCallback) => void)[], done: DiskCallback): void {
  let left = steps.length
  let first: DiskError | null = null
  if (left === 0) done(null)
  for (const step of steps) {
    step((error) => {
      first ??= error
      if (--left === 0) done(first)
    })
  }
}

/** A file to be replaced. */
export interface FileContent {
  readonly path: string
  readonly content: Buffer
}

/** Tracks whether a directory has unsynced entries. */
class DirectoryEntries {
  #changes = 0
  #syncedChanges = 0
  private readonly disk: Disk

  constructor(disk: Disk) {
    this.disk = disk
  }

  get areSynced(): boolean {
    return this.#syncedChanges === this.#changes
  }

  changed(): void {
    this.#changes++
  }

  sync(path: string, done: DiskCallback): void {
    if (this.areSynced) {
      done(null)
      return
    }
    const changes = this.#changes
    this.disk.flushDirectory(path, (error) => {
      if (error === null) this.#syncedChanges = Math.max(this.#syncedChanges, changes)
      done(error)
    })
  }
}

/** Flushes a log's files and tracks its recovery point. */
export class LogFlusher {
  /** All records before this offset are durable. */
  recoveryPoint: number
  /** The entries of the log's directory. */
  readonly #entries: DirectoryEntries
  /** The entries of its parent directory. */
  readonly #parentEntries: DirectoryEntries
  #inFlight = 0
  readonly #whenIdle: (() => void)[] = []

  readonly #segments: LogSegments
  readonly #epochs: LeaderEpochCache
  private readonly disk: Disk

  constructor(disk: Disk, { segments, epochs, recoveryPoint, isRecovered }: LoadedLog) {
    this.disk = disk
    this.#segments = segments
    this.#epochs = epochs
    this.recoveryPoint = recoveryPoint
    this.#entries = new DirectoryEntries(disk)
    this.#parentEntries = new DirectoryEntries(disk)
    if (isRecovered) {
      this.#entries.changed()
      this.#parentEntries.changed()
    }
  }

  directoryChanged(): void {
    this.#entries.changed()
  }

  /** Applies a truncation to `offset`. */
  endAt(offset: number): void {
    this.recoveryPoint = Math.min(this.recoveryPoint, offset)
    this.#entries.changed()
  }

  directoryCreated(): void {
    this.#parentEntries.changed()
  }

  /** Syncs the batches before `endOffset`, writes `files`, and then advances the recovery point. */
  flush(
    directory: string,
    endOffset: number,
    files: readonly FileContent[],
    done: DiskCallback,
  ): void {
    if (endOffset <= this.recoveryPoint && this.#entries.areSynced && files.length === 0) {
      done(null)
      return
    }
    const dirty = this.#segments.all.filter(({ baseOffset, syncedSize, visibleSize }) => {
      return syncedSize < (baseOffset < endOffset ? visibleSize : 0)
    })
    this.#syncUpTo(endOffset, directory, dirty, files, done)
  }

  /** Like {@link flush}, but includes the segment's last write, which is not visible yet. */
  flushWith(segment: LogSegment, directory: string, endOffset: number, done: DiskCallback): void {
    const dirty = this.#segments.all.filter((other) => {
      return other === segment || other.syncedSize < other.visibleSize
    })
    this.#syncUpTo(endOffset, directory, dirty, [], done)
  }

  get isIdle(): boolean {
    return this.#inFlight === 0
  }

  /** Calls `task` when no flush is in flight. */
  whenIdle(task: () => void): void {
    if (this.#inFlight === 0) task()
    else this.#whenIdle.push(task)
  }

  #syncUpTo(
    endOffset: number,
    directory: string,
    dirty: readonly LogSegment[],
    files: readonly FileContent[],
    done: DiskCallback,
  ): void {
    this.#inFlight++
    this.#sync(directory, dirty, files, (error) => {
      if (error === null) this.recoveryPoint = Math.max(this.recoveryPoint, endOffset)
      this.#inFlight--
      done(error)
      if (this.#inFlight === 0) for (const task of this.#whenIdle.splice(0)) task()
    })
  }

  #sync(
    directory: string,
    segments: readonly LogSegment[],
    files: readonly FileContent[],
    done: DiskCallback,
  ): void {
    inParallel(
      [
        (stepDone) => this.#parentEntries.sync(parentOf(directory), stepDone),
        (stepDone) => this.#entries.sync(directory, stepDone),
        (stepDone) => this.#epochs.flush(stepDone),
        ...files.map(
          ({ path, content }) =>
            (stepDone: DiskCallback) =>
              this.disk.replaceFile(path, content, stepDone),
        ),
        ...segments.map((segment) => (stepDone: DiskCallback) => segment.sync(stepDone)),
      ],
      done,
    )
  }
}
