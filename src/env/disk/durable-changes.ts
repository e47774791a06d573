import fs from 'node:fs'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { wallClockMs } from '../time/machine-time.ts'
import { attempt, type DiskCallback, DiskError, diskError } from './disk.ts'
import type { OpenFiles } from './open-files.ts'
import { IS_WINDOWS, retryWhileInUseAsync } from './sharing-retry.ts'

/** Maximum number of changes in flight. Each holds a file descriptor. */
const MAX_IN_FLIGHT = 16
/** With up to this many changes in flight, files are created synchronously. Each can take 0.5 ms. */
const MAX_SYNC_OPENS = 4
/** Content up to this size is written synchronously, which is faster than using the thread pool. */
const MAX_SYNC_WRITE_BYTES = 64 * 1024

const sync = promisify<number, void>((descriptor, done) => fs.fsync(descriptor, done))
const openAsync = promisify(fs.open)
const writeAsync = promisify(fs.writeFile)
const renameAsync = promisify<string, string, void>((from, to, done) => fs.rename(from, to, done))

const lostError = (path: string): DiskError =>
  new DiskError('ENOENT', `the directory of ${path} was renamed or removed`)

/** Changes a file's metadata, so that its next sync writes the journal. */
function touch(descriptor: number): void {
  const seconds = wallClockMs() / 1000
  fs.futimesSync(descriptor, seconds, seconds)
}

interface Replacement {
  readonly content: Buffer
  readonly done: DiskCallback
  /** Whether the file's directory has been renamed or removed. */
  isLost: boolean
}

/**
 * Replaces files and syncs directories without blocking the event loop on the disk. Small operations that
 * only touch the page cache run synchronously.
 *
 * On Windows, a directory cannot be synced. NTFS records all metadata changes of a volume in one sequential
 * journal, so changing and syncing the lock file makes the earlier changes durable too.
 */
export class DurableChanges {
  /** Queued replacements. */
  readonly #files: (() => Promise<void>)[] = []
  /** Queued directory syncs. They run after the replacements, so that one sync covers several files. */
  readonly #directories: (() => Promise<void>)[] = []
  #inFlight = 0
  /** The current and the queued replacements of each path. */
  readonly #replacing = new Map<string, Replacement[]>()
  /** For each directory with a queued or running sync, the callbacks that wait for the next sync. */
  readonly #toSync = new Map<string, DiskCallback[]>()
  /** On Windows, the descriptor of each locked directory's lock file. */
  readonly #lockFiles = new Map<string, number>()
  private readonly openFiles: OpenFiles

  constructor(openFiles: OpenFiles) {
    this.openFiles = openFiles
  }

  /** @returns a function that must be called before the descriptor is closed */
  addLockFile(directory: string, descriptor: number): () => void {
    this.#lockFiles.set(directory, descriptor)
    return () => this.#lockFiles.delete(directory)
  }

  /** See `Disk.syncDirectory`. */
  syncDirectory(path: string): void {
    if (IS_WINDOWS) {
      const descriptor = this.#lockFiles.get(this.#lockedParentOf(path))
      if (descriptor === undefined) return
      attempt(() => touch(descriptor))
      attempt(() => fs.fsyncSync(descriptor))
      return
    }
    const descriptor = this.openFiles.attempt(() => fs.openSync(path, 'r'))
    attempt(() => {
      try {
        fs.fsyncSync(descriptor)
      } finally {
        fs.closeSync(descriptor)
      }
    })
  }

  /** See `Disk.replaceFile`. */
  replaceFile(path: string, content: Buffer, done: DiskCallback): void {
    const replacement = { content, done, isLost: false }
    const earlier = this.#replacing.get(path)
    if (earlier !== undefined) {
      earlier.push(replacement)
      return
    }
    this.#replacing.set(path, [replacement])
    this.#files.push(() => this.#replaceAll(path))
    this.#next()
  }

  /** Cancels the replacements in a renamed or removed directory. Another directory may take its name. */
  directoryLost(directory: string): void {
    for (const [path, replacements] of this.#replacing) {
      if (!path.startsWith(`${directory}/`)) continue
      for (const replacement of replacements) replacement.isLost = true
    }
  }

  /** See `Disk.flushDirectory`. */
  flushDirectory(directory: string, done: DiskCallback): void {
    const path = IS_WINDOWS ? this.#lockedParentOf(directory) : directory
    const sharing = this.#toSync.get(path)
    if (sharing !== undefined) {
      sharing.push(done)
      return
    }
    this.#toSync.set(path, [done])
    this.#directories.push(() => this.#syncDirectory(path))
    this.#next()
  }

  #next(): void {
    if (this.#inFlight === MAX_IN_FLIGHT) return
    const change = this.#files.shift() ?? this.#directories.shift()
    if (change === undefined) return
    this.#inFlight++
    void change().finally(() => {
      this.#inFlight--
      this.#next()
    })
  }

  /** Runs one sync at a time, so that callbacks are called in submission order. */
  async #syncDirectory(path: string): Promise<void> {
    const waiting = this.#toSync.get(path)!
    while (waiting.length > 0) {
      // Later changes need another sync.
      const callbacks = waiting.splice(0)
      const error = await (IS_WINDOWS
        ? this.#syncLockFile(path).then(() => null, diskError)
        : this.#withFile(path, 'r', sync))
      for (const callback of callbacks) callback(error)
    }
    this.#toSync.delete(path)
  }

  /** Returns the locked directory that contains `path`, or else `path`. */
  #lockedParentOf(path: string): string {
    if (this.#lockFiles.has(path)) return path
    return [...this.#lockFiles.keys()].findLast((locked) => path.startsWith(`${locked}/`)) ?? path
  }

  async #syncLockFile(directory: string): Promise<void> {
    const descriptor = this.#lockFiles.get(directory)
    if (descriptor === undefined) return
    touch(descriptor)
    await sync(descriptor)
  }

  async #replaceAll(path: string): Promise<void> {
    const replacements = this.#replacing.get(path)!
    for (let next = replacements[0]; next !== undefined; next = replacements[0]) {
      const error = await this.#replace(path, next)
      replacements.shift()
      if (error === null) this.flushDirectory(dirname(path), next.done)
      else next.done(error)
    }
    this.#replacing.delete(path)
  }

  async #replace(path: string, replacement: Replacement): Promise<DiskError | null> {
    const temporary = `${path}.tmp`
    if (replacement.isLost) return lostError(path)
    const error = await this.#write(temporary, replacement.content)
    if (replacement.isLost) {
      // The file may have been created in a new directory with the same name.
      await fs.promises.rm(temporary, { force: true }).catch(() => {})
      return lostError(path)
    }
    // Under heavy write load, a rename can take 100 ms.
    const rename = async (): Promise<void> => {
      this.openFiles.guards.require(path)
      if (!replacement.isLost) await renameAsync(temporary, path)
    }
    const failure = error ?? (await retryWhileInUseAsync(rename).then(() => null, diskError))
    return replacement.isLost ? lostError(path) : failure
  }

  #write(path: string, content: Buffer): Promise<DiskError | null> {
    return this.#withFile(path, 'w', async (file) => {
      // An empty file only needs its directory entry, which the directory sync covers.
      if (content.length === 0) return
      if (content.length > MAX_SYNC_WRITE_BYTES) await writeAsync(file, content)
      else fs.writeFileSync(file, content)
      await sync(file)
    })
  }

  async #withFile(
    path: string,
    flags: 'r' | 'w',
    use: (descriptor: number) => Promise<void>,
  ): Promise<DiskError | null> {
    try {
      this.openFiles.guards.require(path)
      const descriptor = await this.openFiles.attemptAsync(async () =>
        flags === 'w' && this.#inFlight > MAX_SYNC_OPENS
          ? openAsync(path, flags)
          : fs.openSync(path, flags),
      )
      await use(descriptor).finally(() => fs.closeSync(descriptor))
      return null
    } catch (error) {
      return diskError(error)
    }
  }
}
