import { dirname } from 'node:path'
import { maxOpenFiles } from '../process/open-file-limit.ts'
import { setTimeout } from '../time/machine-time.ts'
import { DirectoryGuards } from './directory-guards.ts'
import { diskError } from './disk.ts'
import { retryWhileInUse, retryWhileInUseAsync } from './sharing-retry.ts'

/** Number of files that may be open before the process limit is looked up. */
const MIN_OPEN_FILES = 64
/** Number of files to close when the process runs out of descriptors. */
const EVICTION_BATCH = 16
/** Retries for when no file can be closed. */
const MAX_RETRIES = 500
const RETRY_MS = 10

/** Returns whether the process or the system has run out of file descriptors. */
function isOutOfDescriptors(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException
  return code === 'EMFILE' || code === 'ENFILE'
}

/** A file that can close its descriptor and reopen it on demand. */
export interface Evictable {
  readonly path: string
  /** Whether the file was used since the last eviction scan. */
  wasUsed: boolean
  /** Whether an operation is in flight, or the file can no longer be opened by its path. */
  readonly isPinned: boolean
  pin(): void
  /** Returns whether another process has deleted or replaced the open file. */
  isReplaced?(): boolean
  closeDescriptor(): void
  /** Closes the descriptor unless an operation is in flight. A pinned file stays closed. */
  release(): void
}

/**
 * Limits the number of open descriptors, because a broker may have more logs than the process limit allows.
 * Files are evicted by the second-chance algorithm. Pinned files stay open even above the limit.
 */
export class OpenFiles {
  readonly guards = new DirectoryGuards((directory) => this.#hasReplacedFile(directory))
  /** In scan order. */
  readonly #files = new Set<Evictable>()
  readonly #byDirectory = new Map<string, Set<Evictable>>()
  /** Files with an operation in flight. */
  readonly #busy = new Set<Evictable>()
  /** The current paths of files that were renamed while open. */
  readonly #renamed = new Map<Evictable, string>()
  /** Tasks that run when the last descriptor of a path is closed. */
  readonly #closeTasks = new Map<string, () => void>()
  private readonly maxOpen: number | undefined

  /** @param maxOpen maximum number of open files (default: derived from the process limit) */
  constructor(maxOpen?: number) {
    this.maxOpen = maxOpen
  }

  /** Registers an opened descriptor. */
  add(file: Evictable): void {
    this.#shrink(1)
    this.#files.add(file)
    const directory = dirname(file.path)
    this.#byDirectory.getOrInsertComputed(directory, () => new Set()).add(file)
  }

  /** Unregisters a closed descriptor. */
  remove(file: Evictable): void {
    this.#files.delete(file)
    const directory = dirname(file.path)
    const siblings = this.#byDirectory.get(directory)
    siblings?.delete(file)
    if (siblings?.size === 0) this.#byDirectory.delete(directory)
    const path = this.#pathOf(file)
    this.#renamed.delete(file)
    const task = this.#closeTasks.get(path)
    if (task === undefined || this.isOpen(path)) return
    this.#closeTasks.delete(path)
    task()
  }

  /** Whether over half of the descriptor limit is busy. Further operations then run synchronously. */
  get areMostBusy(): boolean {
    return this.#isTooMany(2 * this.#busy.size)
  }

  /** Returns whether regions may pin this number of files: a quarter of the limit. */
  canHoldForRegions(count: number): boolean {
    return !this.#isTooMany(4 * count)
  }

  /** Marks the file as busy until {@link ended} is called. */
  began(file: Evictable): void {
    this.#busy.add(file)
  }

  ended(file: Evictable): void {
    this.#busy.delete(file)
    this.#shrink(0)
  }

  /** Pins a file, or the files of a directory, because a rename or deletion makes reopening impossible. */
  pinAt(path: string): void {
    for (const file of this.#byDirectory.get(path) ?? []) file.pin()
    for (const file of this.#filesAt(path)) file.pin()
  }

  /** Records the rename of a file or directory. */
  renamed(from: string, to: string): void {
    for (const path of [from, to]) this.pinAt(path)
    for (const file of this.#filesAt(from)) this.#renamed.set(file, to)
  }

  /** Returns whether a file is open. Follows renames within a directory. */
  isOpen(path: string): boolean {
    return this.#filesAt(path).length > 0
  }

  /** Runs `task` when an open file has been closed. */
  whenClosed(path: string, task: () => void): void {
    this.#closeTasks.set(path, task)
  }

  /** Closes the idle descriptors in a directory. */
  releaseIn(directory: string): void {
    for (const file of this.#byDirectory.get(directory) ?? []) file.release()
  }

  /**
   * Runs an operation that needs a descriptor. If none is available, for example because sockets use them,
   * closes idle files and retries. Also retries while another process holds the file.
   *
   * @throws DiskError
   */
  attempt<T>(operation: () => T): T {
    for (;;) {
      try {
        return retryWhileInUse(operation)
      } catch (error) {
        // If a file has replaced a guarded directory, a stat reports the same cause as a write.
        const { code, path } = error as NodeJS.ErrnoException
        if (code === 'ENOTDIR' && path !== undefined) this.guards.require(path)
        if (!this.#evictsAfter(error)) throw diskError(error)
      }
    }
  }

  /** Like {@link attempt}, for an operation that may change `path`. Fails if its directory was lost. */
  attemptAt<T>(path: string, operation: () => T): T {
    this.guards.require(path)
    return this.attempt(operation)
  }

  /**
   * Like {@link attempt}, for an asynchronous operation. If all files are busy, waits a limited time for a
   * file or socket to close.
   */
  async attemptAsync<T>(operation: () => Promise<T>): Promise<T> {
    for (let retries = 0; ;) {
      try {
        return await retryWhileInUseAsync(operation)
      } catch (error) {
        if (this.#evictsAfter(error)) continue
        if (!isOutOfDescriptors(error) || ++retries > MAX_RETRIES) throw diskError(error)
        await new Promise<void>((resolve) => setTimeout(resolve, RETRY_MS))
      }
    }
  }

  #hasReplacedFile(directory: string): boolean {
    return [...this.#files].some(
      (file) => file.path.startsWith(`${directory}/`) && file.isReplaced?.(),
    )
  }

  #pathOf(file: Evictable): string {
    return this.#renamed.get(file) ?? file.path
  }

  #filesAt(path: string): readonly Evictable[] {
    const siblings = this.#byDirectory.get(dirname(path)) ?? []
    return [...siblings].filter((file) => this.#pathOf(file) === path)
  }

  #evictsAfter(error: unknown): boolean {
    if (!isOutOfDescriptors(error)) return false
    const before = this.#files.size
    this.#shrinkTo(Math.max(0, before - EVICTION_BATCH))
    return this.#files.size < before
  }

  /** Evicts files so that `more` can be opened. */
  #shrink(more: number): void {
    if (this.#isTooMany(this.#files.size + more)) this.#shrinkTo(this.#bound() - more)
  }

  #bound(): number {
    return this.maxOpen ?? maxOpenFiles()
  }

  #isTooMany(count: number): boolean {
    return (count > MIN_OPEN_FILES || this.maxOpen !== undefined) && count > this.#bound()
  }

  // Visits each file at most twice. The first visit may only clear its `wasUsed` flag.
  #shrinkTo(count: number): void {
    for (let looks = 2 * this.#files.size; this.#files.size > count && looks > 0; looks--) {
      this.#visitOldest()
    }
  }

  #visitOldest(): void {
    const oldest = this.#files.values().next().value!
    this.#files.delete(oldest)
    if (oldest.isPinned || oldest.wasUsed) {
      oldest.wasUsed = false
      this.#files.add(oldest)
      return
    }
    oldest.closeDescriptor()
  }
}
