import fs from 'node:fs'
import { clearInterval, setInterval } from '../time/machine-time.ts'
import { DIRECTORY_REMOVED, DiskError, diskError } from './disk.ts'
import { retryWhileInUse } from './sharing-retry.ts'

const CHECK_INTERVAL_MS = 1000

/**
 * Detects that a directory was removed, emptied or replaced, by the identity of one file in it. That file
 * stays open, so that no other file can get its inode number. An editor also replaces the file, but leaves the
 * subdirectories and the open files in place.
 */
class DirectoryGuard {
  readonly #path: string
  readonly #content: Buffer
  #descriptor: number
  #original: fs.BigIntStats
  #subdirectory: { readonly path: string; readonly identity: string | undefined } | undefined
  #wasRewritten = false
  #failure: DiskError | undefined
  readonly directory: string
  private readonly fileName: string
  private readonly hasReplacedFile: () => boolean

  constructor(directory: string, fileName: string, hasReplacedFile: () => boolean) {
    this.directory = directory
    this.fileName = fileName
    this.hasReplacedFile = hasReplacedFile
    this.#path = `${directory}/${fileName}`
    this.#original = fs.statSync(this.#path, { bigint: true })
    this.#content = fs.readFileSync(this.#path)
    this.#descriptor = fs.openSync(this.#path, 'r')
  }

  /** Returns the reason why the directory must no longer be used. A failure is permanent. */
  check(isPeriodic = false): DiskError | undefined {
    if (this.#failure !== undefined) return this.#failure
    try {
      if (!this.#isIntact(isPeriodic)) this.#failure = this.#removedError('a different file')
    } catch (error) {
      const failure = diskError(error)
      const isMissing = failure.code === 'ENOENT' || failure.code === 'ENOTDIR'
      this.#failure = isMissing ? this.#removedError('missing') : failure
    }
    return this.#failure
  }

  close(): void {
    try {
      fs.closeSync(this.#descriptor)
    } catch {
      // A failed disk can report an error here. The file was only read, and the descriptor is released.
    }
  }

  #isIntact(isPeriodic: boolean): boolean {
    if (!this.#isSameFile()) return this.#adoptRewrittenFile()
    if (isPeriodic || this.#subdirectory === undefined) this.#trackSubdirectory()
    // An archive that is being extracted can reach the logs after the guarded file.
    return !(isPeriodic && this.#wasRewritten && this.hasReplacedFile())
  }

  #isSameFile(): boolean {
    const found = retryWhileInUse(() => fs.statSync(this.#path, { bigint: true }))
    const isFound = ({ dev, ino }: fs.BigIntStats): boolean =>
      dev === found.dev && ino === found.ino
    // Some file systems, such as FAT, can renumber a file.
    return isFound(this.#original) || isFound(fs.fstatSync(this.#descriptor, { bigint: true }))
  }

  #trackSubdirectory(): void {
    try {
      if (this.#hasSameSubdirectory()) return
      const entries = fs.readdirSync(this.directory, { withFileTypes: true })
      // `rm -r *` leaves hidden directories, and cannot always remove `lost+found`.
      const entry = entries.find(
        (each) => each.isDirectory() && !/^(\.|lost\+found)/.test(each.name),
      )
      const path = entry && `${this.directory}/${entry.name}`
      this.#subdirectory = path ? { path, identity: identityOf(path) } : undefined
    } catch {
      // For example, no file descriptor is free. The next check tries again.
    }
  }

  #hasSameSubdirectory(): boolean {
    const known = this.#subdirectory
    return known?.identity !== undefined && identityOf(known.path) === known.identity
  }

  #adoptRewrittenFile(): boolean {
    if (!this.#hasSameSubdirectory() || !fs.readFileSync(this.#path).equals(this.#content))
      return false
    if (this.hasReplacedFile()) return false
    this.#wasRewritten = true
    const descriptor = fs.openSync(this.#path, 'r')
    this.close()
    this.#descriptor = descriptor
    this.#original = fs.statSync(this.#path, { bigint: true })
    return true
  }

  #removedError(state: string): DiskError {
    return new DiskError(
      DIRECTORY_REMOVED,
      `The data in ${this.directory} was removed or replaced while the node was running ` +
        `(${this.fileName} is ${state}). Stop the node before deleting or moving its data.`,
    )
  }
}

/** Includes the creation time, because inode numbers are reused. */
function identityOf(path: string): string | undefined {
  const stat = fs.statSync(path, { bigint: true, throwIfNoEntry: false })
  return stat && `${stat.dev}:${stat.ino}:${stat.birthtimeNs}`
}

/** Prevents changes to directories whose path may now belong to another process. See `DiskLock.guard`. */
export class DirectoryGuards {
  readonly #guards = new Set<DirectoryGuard>()
  private readonly hasReplacedFile: (directory: string) => boolean

  /** @param hasReplacedFile returns whether another process has replaced an open file under a directory */
  constructor(hasReplacedFile: (directory: string) => boolean) {
    this.hasReplacedFile = hasReplacedFile
  }

  /** @returns a function that removes the guard */
  add(directory: string, fileName: string, onLost: (error: DiskError) => void): () => void {
    const guard = new DirectoryGuard(directory, fileName, () => this.hasReplacedFile(directory))
    this.#guards.add(guard)
    const timer = setInterval(() => {
      const failure = guard.check(true)
      if (failure === undefined) return
      clearInterval(timer)
      onLost(failure)
    }, CHECK_INTERVAL_MS).unref()
    return () => {
      clearInterval(timer)
      if (this.#guards.delete(guard)) guard.close()
    }
  }

  /** @throws DiskError if the path is in a guarded directory that was lost */
  require(path: string): void {
    for (const guard of this.#guards) {
      const failure = `${path}/`.startsWith(`${guard.directory}/`) ? guard.check() : undefined
      if (failure !== undefined) throw failure
    }
  }
}
