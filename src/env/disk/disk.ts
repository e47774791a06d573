/** Called once when an operation completes. On the fast path, this happens synchronously. */
export type DiskCallback = (error: DiskError | null) => void

/** A {@link DiskCallback} with the number of bytes read, which is short only at the end of the file. */
export type DiskReadCallback = (error: DiskError | null, bytesRead: number) => void

/** A failed disk operation. */
export class DiskError extends Error {
  readonly code: string

  /**
   * @param code a system error code such as ENOSPC or EIO, or ELOCKED if another process has locked the
   *   directory
   */
  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.name = 'DiskError'
  }
}

/** The code of a {@link DiskError} for a directory that was removed or replaced while it was locked. */
export const DIRECTORY_REMOVED = 'EREMOVED'

/** Returns whether the error or one of its causes has the code {@link DIRECTORY_REMOVED}. */
export function isDirectoryRemoved(error: unknown): boolean {
  if (error instanceof DiskError) return error.code === DIRECTORY_REMOVED
  return error instanceof Error && isDirectoryRemoved(error.cause)
}

/**
 * A range of a file that is read once, in order, while it is being sent. It yields the bytes that the file had when
 * the region was opened, or fails. Renaming or deleting the file does not affect it.
 */
export interface FileRegion {
  readonly length: number
  /** The number of bytes that have not been read. */
  readonly remaining: number
  /** Fills the buffer with the next bytes, synchronously if they are probably cached. One read may be in flight. */
  read(buffer: Buffer, done: DiskCallback): void
  /** The number of next bytes that {@link sendTo} can send now. The last bytes must always be read. */
  readonly sendableBytes: number
  /**
   * Passes the next bytes, at most {@link sendableBytes}, to a socket's descriptor without copying them.
   *
   * @returns their number, which is smaller if the socket is full, and after an error
   */
  sendTo(socket: number, length: number): number
  /** Releases the file. Idempotent. */
  release(): void
}

/** Bytes to send: in memory, or still in a file. */
export type Chunk = Buffer | FileRegion

/** Opens ranges of a file that stay on the disk until they are sent. Positions and lengths are in bytes. */
export interface FileRegions {
  /**
   * Returns whether a region of this length costs less than a buffer.
   *
   * @param precedingBytes the size of the records before it in the same response
   */
  isWorthwhile(length: number, precedingBytes: number): boolean
  /** Returns whether the range is probably in the page cache. Only such a range is worth a region. */
  isCached(position: number, length: number): boolean
  /**
   * Opens a range whose writes have completed. The caller must release the region.
   *
   * @returns undefined if regions already keep too many files open, or one has failed to read this file
   * @throws DiskError
   */
  open(position: number, length: number): FileRegion | undefined
  /**
   * Keeps a truncation from changing the bytes of regions, including those that were already sent. It must complete
   * before the file is truncated to `length`. No write may be in flight, and no region may be opened beyond
   * `length` in the meantime. After an error, bytes that were already sent are not protected.
   */
  prepareTruncation(length: number, done: DiskCallback): void
}

/**
 * An open file. Positions and lengths are in bytes. Writes and syncs complete in submission order, so a
 * caller may submit several without waiting. Data is durable only after {@link DiskFile.sync}.
 */
export interface DiskFile {
  readonly path: string
  /** The file's length, including writes in flight. */
  readonly length: number
  /** Undefined if the disk has no regions. A wrapper must forward this. */
  readonly regions?: FileRegions | undefined
  /**
   * Writes the buffers consecutively from `position`. They must not change until `done` is called. A failed
   * write may have written any part of its bytes.
   */
  write(buffers: readonly Buffer[], position: number, done: DiskCallback): void
  /** Makes all earlier writes and the file's length durable. */
  sync(done: DiskCallback): void
  /**
   * Reads up to `length` bytes into `buffer` at `offset`. With `likelyCached`, the bytes are expected in the
   * page cache and are read synchronously.
   */
  read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    likelyCached: boolean,
    done: DiskReadCallback,
  ): void
  /** Reads synchronously, for recovery and small reads. Returns the number of bytes read. */
  readSync(buffer: Buffer, offset: number, length: number, position: number): number
  /**
   * Truncates the file, or extends it with zeros, synchronously. No write may be in flight.
   *
   * @throws DiskError
   */
  truncate(length: number): void
  /** Closes the file after the operations in flight have completed. Idempotent. */
  close(): void
}

export interface DiskEntry {
  readonly name: string
  readonly isDirectory: boolean
}

export interface DiskStat {
  readonly isDirectory: boolean
  /** Set if the path is a symbolic link. The other fields describe its target. */
  readonly isLink?: true
  /** Size in bytes, or 0 for a directory. */
  readonly size: number
  /** Milliseconds since the Unix epoch. */
  readonly modifiedMs: number
}

/** The capacity of a file system. */
export interface DiskSpace {
  readonly totalBytes: number
  readonly usableBytes: number
}

/** A directory lock, held until it is released or the process exits. */
export interface DiskLock {
  release(): void
  /**
   * Ties the lock to a file that stays in the directory. Once that file is removed or replaced, opening or
   * changing a path in the directory fails, and `onLost` is called within a second. Not implemented by disks
   * that other processes cannot change.
   *
   * @throws DiskError
   */
  guard?(fileName: string, onLost: (error: DiskError) => void): void
}

export interface RenameOptions {
  /**
   * Fail immediately with EBUSY, and change nothing, if an open file prevents the rename. A directory with
   * operations in flight needs this, because they cannot complete while the call waits.
   */
  readonly failIfInUse?: boolean
}

/**
 * A file system with absolute, `/`-separated paths. Methods without a callback are synchronous, and are meant
 * for startup, segment rolls and small files. All methods throw {@link DiskError}, except that those that
 * return undefined for a missing path do not throw for it.
 *
 * If another process prevents an operation by holding a file open, the operation is retried for a limited time.
 */
export interface Disk {
  /** True for a `MemoryStore`, whose size limit the caller must enforce. */
  readonly isMemoryStore?: boolean
  /** Opens a file for reading and writing. With `create`, creates it if it does not exist. */
  open(path: string, options?: { readonly create?: boolean }): DiskFile
  /** Returns the file's content, or undefined if it does not exist. */
  readFile(path: string): Buffer | undefined
  /** Creates or overwrites a file. The write is neither atomic nor synced. */
  writeFile(path: string, content: Buffer): void
  /**
   * Replaces a file atomically and durably: writes and syncs `path` + `.tmp`, renames it, and syncs the
   * directory. Replacements of one path run in submission order. Fails if the directory is renamed or removed
   * in the meantime, even if another directory has taken its name.
   */
  replaceFile(path: string, content: Buffer, done: DiskCallback): void
  /**
   * Replaces a file synchronously, during startup or shutdown. No other replacement of the path may be in
   * flight.
   */
  replaceFileSync(path: string, content: Buffer): void
  /**
   * Makes a file or directory accessible only to its owner, if it exists. With `create`, replaces it with
   * an empty file that others never had access to. Not implemented by disks without permissions.
   */
  makePrivate?(path: string, options?: { readonly create?: boolean }): void
  /** Returns the directory's entries in no particular order, or undefined if it does not exist. */
  list(path: string): DiskEntry[] | undefined
  /** Returns undefined if the path does not exist. */
  stat(path: string): DiskStat | undefined
  /** Returns the capacity of the file system that contains `path`. */
  space(path: string): DiskSpace
  /** Creates a directory and its missing parents. */
  makeDirectory(path: string): void
  /**
   * Renames a file or directory, replacing `to` if it exists. On Windows, the replacement is not atomic if
   * `to` is open, and the open files of a renamed directory become unusable.
   */
  rename(from: string, to: string, options?: RenameOptions): void
  /** Deletes a file or directory recursively, if it exists. */
  remove(path: string): void
  /** Deletes an unused file or directory asynchronously. Deleting a large file would block the event loop. */
  discard(path: string, done: DiskCallback): void
  /**
   * Makes creations, renames and deletions in the directory durable. On Windows, the directory must be locked
   * or inside a locked one.
   */
  syncDirectory(path: string): void
  /** Syncs a directory asynchronously. Concurrent callers may share one sync. */
  flushDirectory(path: string, done: DiskCallback): void
  /**
   * Locks a directory exclusively.
   *
   * @throws DiskError with the code ELOCKED and a message that names the holder
   */
  lock(path: string): Promise<DiskLock>
  /** Calls `task` after the current event-loop iteration has dispatched its I/O events. */
  atTurnEnd(task: () => void): void
}

/** Converts a `node:fs` error to a {@link DiskError}. */
export function diskError(cause: unknown): DiskError {
  if (cause instanceof DiskError) return cause
  const error = cause as NodeJS.ErrnoException
  return new DiskError(error.code ?? 'EIO', error.message, { cause })
}

/** Runs the operation and converts its error to a {@link DiskError}. */
export function attempt<T>(operation: () => T): T {
  try {
    return operation()
  } catch (error) {
    throw diskError(error)
  }
}
