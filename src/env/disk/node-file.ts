import fs from 'node:fs'
import { monotonicMs } from '../time/machine-time.ts'
import {
  attempt,
  type DiskCallback,
  DiskError,
  type DiskFile,
  type DiskReadCallback,
  diskError,
} from './disk.ts'
import type { Evictable, OpenFiles } from './open-files.ts'
import { type OpenRegions, type RegionFile, RegionsOfFile } from './open-regions.ts'
import type { PageCache } from './page-cache.ts'
import { type Sendfile, sendfileEnd } from './sendfile.ts'

/**
 * Larger writes use the thread pool. Its overhead is small compared with the copy, and the event loop can
 * read and validate the next batch in the meantime.
 */
const MAX_SYNC_WRITE_BYTES = 512 * 1024
/** A write to the page cache that takes longer indicates that the kernel is throttling writers. */
const SLOW_WRITE_MS = 5
/** Initial and maximum time in ms for which writes use the thread pool after a slow write. */
const FIRST_SLOW_PERIOD_MS = 30
const MAX_SLOW_PERIOD_MS = 1000
const SLOW_PERIOD_GROWTH = 4
/** Bounds the time for which one call blocks the event loop if the pages are not cached after all. */
const MAX_SENDFILE_BYTES = 1024 * 1024
/** A synchronous read of this size restores the estimate of the page cache after a reset, which regions depend on. */
const MIN_NOTED_READ_BYTES = 128 * 1024

/**
 * Chooses between synchronous and asynchronous writes. A synchronous write to the page cache costs less than
 * half the CPU time of the thread pool, but blocks the event loop when the kernel throttles writers.
 *
 * A single slow write may only mean that the process was preempted. Writes therefore become synchronous again
 * soon, with an exponential backoff if they are still slow.
 */
export class WritePace {
  #slowUntil = Number.NEGATIVE_INFINITY
  #periodMs = FIRST_SLOW_PERIOD_MS

  mayWait(bytes: number, nowMs: number): boolean {
    return bytes > MAX_SYNC_WRITE_BYTES || nowMs < this.#slowUntil
  }

  /** Records the duration of a synchronous write. */
  note(startMs: number, endMs: number): void {
    if (endMs - startMs <= SLOW_WRITE_MS) return
    const isSlowAgain = startMs - this.#slowUntil < this.#periodMs
    this.#periodMs = isSlowAgain
      ? Math.min(SLOW_PERIOD_GROWTH * this.#periodMs, MAX_SLOW_PERIOD_MS)
      : FIRST_SLOW_PERIOD_MS
    this.#slowUntil = endMs + this.#periodMs
  }
}

/** A write, or a sync if `buffers` is undefined. */
interface Operation {
  readonly buffers: readonly Buffer[] | undefined
  readonly position: number
  readonly done: DiskCallback
}

/** A file on the real file system. Its descriptor may be closed while it is idle. */
export class NodeFile implements DiskFile, Evictable, RegionFile {
  length: number
  readonly identity: string
  readonly device: number
  wasUsed = true
  readonly #number: number
  #fd: number | undefined
  /** The first operation is in flight. */
  readonly #queue: Operation[] = []
  #reads = 0
  #isMoved = false
  #isClosing = false
  #regions: RegionsOfFile | undefined
  /** Regions have outlived {@link close}, so the file may have been deleted in the meantime. */
  #closesInBackground = false
  readonly path: string
  private readonly pace: WritePace
  private readonly openFiles: OpenFiles
  private readonly pageCache: PageCache
  private readonly openRegions: OpenRegions | undefined
  private readonly sendfile: Sendfile

  constructor(
    path: string,
    create: boolean,
    pace: WritePace,
    openFiles: OpenFiles,
    pageCache: PageCache,
    openRegions: OpenRegions | undefined,
    sendfile: Sendfile,
  ) {
    this.path = path
    this.pace = pace
    this.openFiles = openFiles
    this.pageCache = pageCache
    this.openRegions = openRegions
    this.sendfile = sendfile
    this.#number = pageCache.addFile()
    const flags = fs.constants.O_RDWR | (create ? fs.constants.O_CREAT : 0)
    this.#fd = openFiles.attemptAt(path, () => fs.openSync(path, flags))
    const { size, dev, ino } = attempt(() => fs.fstatSync(this.#fd!))
    this.length = size
    this.device = dev
    this.identity = `${dev}:${ino}`
    openFiles.add(this)
  }

  get isPinned(): boolean {
    return this.#isMoved || this.#queue.length > 0 || this.#reads > 0 || this.#hasRegions
  }

  get regions(): RegionsOfFile | undefined {
    this.#regions ??= this.openRegions && new RegionsOfFile(this, this.openRegions)
    return this.#regions
  }

  get #hasRegions(): boolean {
    return this.#regions?.isInUse === true
  }

  isCached(position: number, length: number): boolean {
    return this.pageCache.contains(this.#number, position, length)
  }

  hasSendfile(): boolean {
    return this.sendfile.libcFor(this) !== undefined
  }

  sendableBytes(position: number, end: number): number {
    const length = Math.min(sendfileEnd(end) - position, MAX_SENDFILE_BYTES)
    if (length <= 0 || !this.hasSendfile()) return 0
    return this.isCached(position, length) ? length : 0
  }

  sendTo(socket: number, position: number, length: number): number {
    const libc = this.sendfile.libcFor(this)!
    const startMs = monotonicMs()
    this.pageCache.beforeRead(startMs)
    const sent = libc.sendfile(socket, this.#descriptor(), position, length)
    this.pageCache.note(startMs, monotonicMs())
    return Math.max(0, sent)
  }

  // The bytes may have been sent by an earlier process, so this does not depend on the use of this file.
  async protectSentBytes(length: number): Promise<void> {
    if (length === 0) return
    const fd = this.#descriptor()
    this.#reads++
    try {
      await this.sendfile.protect(this, fd, length)
    } finally {
      this.#reads--
      this.#closeIfIdle()
    }
  }

  openDescriptor(): void {
    this.#descriptor()
  }

  onUnused(): void {
    this.#closeIfIdle()
  }

  pin(): void {
    this.#isMoved = true
  }

  isReplaced(): boolean {
    if (this.#fd === undefined || this.#isMoved) return false
    const atPath = fs.statSync(this.path, { bigint: true, throwIfNoEntry: false })
    return atPath?.ino !== fs.fstatSync(this.#fd, { bigint: true }).ino
  }

  closeDescriptor(): void {
    if (this.#fd === undefined) return
    const fd = this.#fd
    this.#fd = undefined
    try {
      // Closing the last descriptor of a deleted file frees its blocks, which can take seconds.
      if (this.#closesInBackground) fs.close(fd, () => {})
      else fs.closeSync(fd)
    } finally {
      this.openFiles.remove(this)
    }
  }

  release(): void {
    this.#closesInBackground = false
    this.#regions?.failAll()
    if (this.#queue.length > 0 || this.#reads > 0) return
    if (this.#isMoved) this.#isClosing = true
    this.closeDescriptor()
  }

  write(buffers: readonly Buffer[], position: number, done: DiskCallback): void {
    const bytes = byteLength(buffers)
    if (position + bytes > this.length) this.length = position + bytes
    this.pageCache.used(this.#number, position, bytes)
    const startMs = monotonicMs()
    const mayWait = this.pace.mayWait(bytes, startMs) && !this.openFiles.areMostBusy
    if (this.#queue.length === 0 && !mayWait) {
      const error = this.#writeNow(buffers, bytes, position)
      if (error === null) this.pace.note(startMs, monotonicMs())
      done(error)
      return
    }
    this.#enqueue({ buffers, position, done })
  }

  sync(done: DiskCallback): void {
    if (this.#queue.length === 0 && this.openFiles.areMostBusy) {
      done(this.#syncNow())
      return
    }
    this.#enqueue({ buffers: undefined, position: 0, done })
  }

  read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    likelyCached: boolean,
    done: DiskReadCallback,
  ): void {
    const isCached = likelyCached || this.pageCache.holds(this.#number, position, length)
    if (isCached || this.openFiles.areMostBusy) {
      this.#readNow(buffer, offset, length, position, done)
      return
    }
    let fd: number
    try {
      fd = this.#descriptor()
    } catch (error) {
      done(diskError(error), 0)
      return
    }
    this.#reads++
    this.openFiles.began(this)
    this.#readOn(fd, buffer, offset, length, position, 0, done)
  }

  readSync(buffer: Buffer, offset: number, length: number, position: number): number {
    let total = 0
    try {
      while (total < length) {
        const count = fs.readSync(
          this.#descriptor(),
          buffer,
          offset + total,
          length - total,
          position + total,
        )
        if (count === 0) break
        total += count
      }
    } catch (error) {
      throw diskError(error)
    }
    return total
  }

  truncate(length: number): void {
    this.openRegions?.truncated(this, length)
    attempt(() => fs.ftruncateSync(this.#descriptor(), length))
    this.length = length
  }

  close(): void {
    this.#isClosing = true
    this.#closesInBackground = this.#hasRegions
    this.#closeIfIdle()
  }

  #readNow(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    done: DiskReadCallback,
  ): void {
    const startedAt = monotonicMs()
    this.pageCache.beforeRead(startedAt)
    let bytesRead: number
    try {
      bytesRead = this.readSync(buffer, offset, length, position)
    } catch (error) {
      done(error as DiskError, 0)
      return
    }
    this.pageCache.note(startedAt, monotonicMs())
    if (bytesRead >= MIN_NOTED_READ_BYTES) this.#noteRead(position, bytesRead)
    done(null, bytesRead)
  }

  #writeNow(buffers: readonly Buffer[], bytes: number, position: number): DiskError | null {
    try {
      const fd = this.#descriptor()
      let written =
        buffers.length === 1
          ? fs.writeSync(fd, buffers[0]!, 0, bytes, position)
          : fs.writevSync(fd, buffers, position)
      while (written < bytes) {
        written += fs.writevSync(fd, skip(buffers, written), position + written)
      }
    } catch (error) {
      return diskError(error)
    }
    return null
  }

  #syncNow(): DiskError | null {
    try {
      fs.fdatasyncSync(this.#descriptor())
      return null
    } catch (error) {
      return diskError(error)
    }
  }

  #enqueue(operation: Operation): void {
    this.#queue.push(operation)
    this.openFiles.began(this)
    if (this.#queue.length === 1) this.#next()
  }

  #next(): void {
    const operation = this.#queue[0]
    if (operation === undefined) {
      this.#closeIfIdle()
      return
    }
    let fd: number
    try {
      fd = this.#descriptor()
    } catch (error) {
      this.#ended(error as Error)
      return
    }
    if (operation.buffers === undefined) fs.fdatasync(fd, (error) => this.#ended(error))
    else this.#writeOn(fd, operation.buffers, operation.position)
  }

  // `writev` may write only part of the data. The next call then reports the error.
  #writeOn(fd: number, buffers: readonly Buffer[], position: number): void {
    fs.writev(fd, buffers, position, (error, written) => {
      if (error !== null || written === byteLength(buffers)) this.#ended(error)
      else this.#writeOn(fd, skip(buffers, written), position + written)
    })
  }

  #ended(error: Error | null): void {
    // Dequeue after the callback, so that operations that it submits queue behind the others.
    this.#queue[0]!.done(error === null ? null : diskError(error))
    this.#queue.shift()
    this.#next()
  }

  #readOn(
    fd: number,
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    already: number,
    done: DiskReadCallback,
  ): void {
    fs.read(fd, buffer, offset, length, position, (error, count) => {
      const total = already + count
      if (error === null && count > 0 && count < length) {
        this.#readOn(fd, buffer, offset + count, length - count, position + count, total, done)
        return
      }
      this.#reads--
      if (error === null) this.#noteRead(position + count - total, total)
      done(error === null ? null : diskError(error), error === null ? total : 0)
      this.#closeIfIdle()
    })
  }

  #noteRead(position: number, length: number): void {
    if (position + length < this.length) this.pageCache.usedPartly(this.#number, position, length)
    else this.pageCache.used(this.#number, position, length)
  }

  #closeIfIdle(): void {
    if (this.#queue.length > 0 || this.#reads > 0) return
    if (this.#isClosing && !this.#hasRegions) this.closeDescriptor()
    this.openFiles.ended(this)
  }

  /** @throws DiskError if the file cannot be reopened */
  #descriptor(): number {
    this.wasUsed = true
    if (this.#fd !== undefined) return this.#fd
    if (this.#isClosing) throw new DiskError('EBADF', `${this.path} is closed`)
    this.#fd = this.openFiles.attemptAt(this.path, () =>
      fs.openSync(this.path, fs.constants.O_RDWR),
    )
    this.openFiles.add(this)
    return this.#fd
  }
}

function byteLength(buffers: readonly Buffer[]): number {
  let total = 0
  for (let i = 0; i < buffers.length; i++) total += buffers[i]!.length
  return total
}

/** Returns the buffers without their first `count` bytes. */
function skip(buffers: readonly Buffer[], count: number): Buffer[] {
  let left = count
  let first = 0
  while (left >= buffers[first]!.length) left -= buffers[first++]!.length
  return [buffers[first]!.subarray(left), ...buffers.slice(first + 1)]
}
