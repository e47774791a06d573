import { DiskError, type RenameOptions } from './disk.ts'
import type { OpenFiles } from './open-files.ts'
import { isSharingViolation, type RetryHost, retryWhileInUse } from './sharing-retry.ts'

/** The file system operations that {@link FileSharing} builds on. */
export interface SharingHost extends RetryHost {
  /** Makes one attempt. */
  rename(from: string, to: string): void
  /** Deletes a closed file, ignoring errors. */
  discard(path: string): void
}

/**
 * Renames and deletes files that this process has open, on file systems with the rules of Windows. There, an
 * open file cannot be replaced, keeps its name after a deletion, and prevents a rename of its directory.
 * A blocking retry would not help, because only the event loop can close the file.
 */
export class FileSharing {
  #lastSuffix = 0
  private readonly openFiles: OpenFiles
  private readonly host: SharingHost

  constructor(openFiles: OpenFiles, host: SharingHost) {
    this.openFiles = openFiles
    this.host = host
  }

  /** See `Disk.rename`. */
  rename(from: string, to: string, { failIfInUse = false }: RenameOptions = {}): void {
    const { host, openFiles } = this
    try {
      host.rename(from, to)
    } catch (error) {
      if (!this.#isInUse(error)) throw error
      openFiles.releaseIn(from)
      if (openFiles.isOpen(to)) this.#deleteWhenClosed(to)
      if (failIfInUse) this.#renameOnce(from, to)
      else retryWhileInUse(() => host.rename(from, to), host)
    }
    openFiles.renamed(from, to)
  }

  /**
   * Prepares the deletion of a file or directory.
   *
   * @returns true if the caller has nothing left to do, because the file will be deleted when it is closed
   */
  deferDeletion(path: string): boolean {
    const { host, openFiles } = this
    openFiles.pinAt(path)
    if (!host.isWindows) return false
    openFiles.releaseIn(path)
    if (!openFiles.isOpen(path)) return false
    this.#deleteWhenClosed(path)
    return true
  }

  /** Frees the name of an open file. Startup deletes files with this suffix, also in Apache Kafka. */
  #deleteWhenClosed(path: string): void {
    const { host, openFiles } = this
    const aside = `${path}.${++this.#lastSuffix}.deleted`
    retryWhileInUse(() => host.rename(path, aside), host)
    openFiles.renamed(path, aside)
    openFiles.whenClosed(aside, () => host.discard(aside))
  }

  #renameOnce(from: string, to: string): void {
    try {
      this.host.rename(from, to)
    } catch (error) {
      if (!this.#isInUse(error)) throw error
      const message = `${from} is in use or cannot be renamed: ${(error as Error).message}`
      throw new DiskError('EBUSY', message, { cause: error })
    }
  }

  #isInUse(error: unknown): boolean {
    // WSL reports EACCES for a directory that contains an open file.
    const { code } = error as NodeJS.ErrnoException
    return code === 'EACCES' || isSharingViolation(error, this.host.isWindows)
  }
}
