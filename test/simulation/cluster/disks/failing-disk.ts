import type { Disk } from '../../../../src/env/disk/disk.ts'
import { type DiskCallback, DiskError, type DiskFile } from '../../../../src/env/disk/disk.ts'

export const INJECTED_ERROR = 'injected I/O error'

/** The I/O errors of one directory. */
export interface DiskFault {
  readonly directory: string
  /** The start of the paths that fail (default: the directory). */
  readonly prefix?: string
  /** Whether opening, listing and reading files fail too. */
  readonly failsReads: boolean
  /** The number of operations that succeed before the first error. */
  delay: number
  /** The number of operations that fail, which may be infinite. */
  errors: number
}

let isSuspended = false

/** Runs a checker's own synchronous disk access, which must neither fail nor use up a fault. */
export function withoutFaults<T>(access: () => T): T {
  isSuspended = true
  try {
    return access()
  } finally {
    isSuspended = false
  }
}

/**
 * Wraps a disk so that operations can fail with EIO. Synchronous reads of open files always succeed,
 * because the checkers use them.
 */
export function failingDisk(disk: Disk, fails: (path: string, isRead: boolean) => boolean): Disk {
  const errorFor = (path: string, isRead = false): DiskError | null =>
    !isSuspended && fails(path, isRead) ? new DiskError('EIO', `${INJECTED_ERROR}: ${path}`) : null
  /** Returns the disk, unless the operation fails. */
  const access = (path: string, isRead = false): Disk => {
    const error = errorFor(path, isRead)
    if (error !== null) throw error
    return disk
  }
  const submit = (path: string, done: DiskCallback, operation: () => void): void => {
    const error = errorFor(path)
    if (error === null) operation()
    else disk.atTurnEnd(() => done(error))
  }
  const wrap = (file: DiskFile): DiskFile => {
    const [write, sync, read] = [file.write.bind(file), file.sync.bind(file), file.read.bind(file)]
    file.write = (buffers, position, done) => {
      const error = errorFor(file.path)
      if (error === null) return write(buffers, position, done)
      const bytes = Buffer.concat(buffers)
      write([bytes.subarray(0, bytes.length >> 1)], position, () => done(error))
    }
    file.sync = (done) => submit(file.path, done, () => sync(done))
    file.read = (buffer, offset, length, position, likelyCached, done) => {
      const error = errorFor(file.path, true)
      if (error === null) read(buffer, offset, length, position, likelyCached, done)
      else done(error, 0)
    }
    return file
  }
  return {
    open: (path, options) => wrap(access(path, !options?.create).open(path, options)),
    readFile: (path) => access(path, true).readFile(path),
    list: (path) => access(path, true).list(path),
    stat: (path) => disk.stat(path),
    space: (path) => disk.space(path),
    writeFile: (path, content) => access(path).writeFile(path, content),
    replaceFile: (path, content, done) =>
      submit(path, done, () => disk.replaceFile(path, content, done)),
    replaceFileSync: (path, content) => access(path).replaceFileSync(path, content),
    makeDirectory: (path) => access(path).makeDirectory(path),
    rename: (from, to, options) => access(from).rename(from, to, options),
    remove: (path) => access(path).remove(path),
    discard: (path, done) => submit(path, done, () => disk.discard(path, done)),
    syncDirectory: (path) => access(path).syncDirectory(path),
    flushDirectory: (path, done) => submit(path, done, () => disk.flushDirectory(path, done)),
    lock: (path) => disk.lock(path),
    atTurnEnd: (task) => disk.atTurnEnd(task),
  }
}
