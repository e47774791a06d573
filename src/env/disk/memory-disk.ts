import { setImmediate, wallClockMs } from '../time/machine-time.ts'
import {
  type Disk,
  type DiskCallback,
  type DiskEntry,
  DiskError,
  type DiskFile,
  type DiskLock,
  type DiskReadCallback,
  type DiskSpace,
  type DiskStat,
} from './disk.ts'

const MIN_CHUNK_BYTES = 1024
const CHUNK_BYTES = 256 * 1024

/** Tracks the allocated bytes against the disk's capacity. */
class Space {
  used = 0
  readonly capacity: number

  constructor(capacity: number) {
    this.capacity = capacity
  }

  take(bytes: number): void {
    if (this.used + bytes > this.capacity) {
      throw new DiskError('ENOSPC', `the in-memory disk of ${this.capacity} bytes is full`)
    }
    this.used += bytes
  }
}

/** A file's content in fixed-size chunks. The last chunk doubles in size until it is full-sized. */
class Content {
  length = 0
  modifiedMs = 0
  #chunks: Buffer[] = []
  private readonly space: Space

  constructor(space: Space) {
    this.space = space
  }

  write(source: Buffer, position: number): void {
    this.#reserve(position + source.length)
    let done = 0
    while (done < source.length) {
      const at = position + done
      const chunk = this.#chunks[Math.floor(at / CHUNK_BYTES)]!
      done += source.copy(chunk, at % CHUNK_BYTES, done)
    }
    this.length = Math.max(this.length, position + source.length)
  }

  read(target: Buffer, offset: number, length: number, position: number): number {
    const end = Math.min(this.length, position + length)
    let at = position
    while (at < end) {
      const chunk = this.#chunks[Math.floor(at / CHUNK_BYTES)]!
      const from = at % CHUNK_BYTES
      const upTo = Math.min(chunk.length, from + (end - at))
      at += chunk.copy(target, offset + at - position, from, upTo)
    }
    return Math.max(0, end - position)
  }

  truncate(length: number): void {
    if (length > this.length) {
      this.#reserve(length)
    } else {
      const keep = Math.ceil(length / CHUNK_BYTES)
      for (const chunk of this.#chunks.splice(keep)) this.space.used -= chunk.length
      // Truncated bytes must read as zeros if the file grows again.
      this.#chunks[keep - 1]?.fill(0, length - (keep - 1) * CHUNK_BYTES)
    }
    this.length = length
  }

  free(): void {
    for (const chunk of this.#chunks.splice(0)) this.space.used -= chunk.length
    this.length = 0
  }

  #reserve(length: number): void {
    for (;;) {
      const last = this.#chunks.at(-1)
      const whole = last === undefined ? 0 : this.#chunks.length - 1
      const reserved = whole * CHUNK_BYTES + (last?.length ?? 0)
      if (reserved >= length) return
      if (last === undefined || last.length === CHUNK_BYTES) {
        const missing = length - reserved
        let size = MIN_CHUNK_BYTES
        while (size < missing && size < CHUNK_BYTES) size *= 2
        this.space.take(size)
        this.#chunks.push(Buffer.alloc(size))
      } else {
        this.space.take(last.length)
        const grown = Buffer.alloc(last.length * 2)
        last.copy(grown)
        this.#chunks[this.#chunks.length - 1] = grown
      }
    }
  }
}

class MemoryFile implements DiskFile {
  readonly path: string
  private readonly content: Content
  private readonly now: () => number

  constructor(path: string, content: Content, now: () => number) {
    this.path = path
    this.content = content
    this.now = now
  }

  get length(): number {
    return this.content.length
  }

  write(buffers: readonly Buffer[], position: number, done: DiskCallback): void {
    try {
      let at = position
      for (const buffer of buffers) {
        this.content.write(buffer, at)
        at += buffer.length
      }
    } catch (error) {
      done(error as DiskError)
      return
    }
    this.content.modifiedMs = this.now()
    done(null)
  }

  sync(done: DiskCallback): void {
    done(null)
  }

  read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    _likelyCached: boolean,
    done: DiskReadCallback,
  ): void {
    done(null, this.content.read(buffer, offset, length, position))
  }

  readSync(buffer: Buffer, offset: number, length: number, position: number): number {
    return this.content.read(buffer, offset, length, position)
  }

  truncate(length: number): void {
    this.content.truncate(length)
    this.content.modifiedMs = this.now()
  }

  close(): void {}
}

/** An in-memory file system. Operations complete synchronously, and fail with ENOSPC if it is full. */
export class MemoryDisk implements Disk {
  readonly #files = new Map<string, Content>()
  /** The paths of each directory's entries, so that no operation visits the other directories. */
  readonly #directories = new Map([['/', new Set<string>()]])
  readonly #locked = new Set<string>()
  readonly #space: Space
  private readonly now: () => number

  /** @param capacity maximum total size of the files in bytes */
  constructor(capacity: number, now: () => number = wallClockMs) {
    this.now = now
    this.#space = new Space(capacity)
  }

  get usedBytes(): number {
    return this.#space.used
  }

  open(path: string, options: { readonly create?: boolean } = {}): DiskFile {
    let content = this.#files.get(path)
    if (content === undefined) {
      if (options.create !== true) throw new DiskError('ENOENT', `no such file: ${path}`)
      this.#requireParent(path)
      content = new Content(this.#space)
      content.modifiedMs = this.now()
      this.#addFile(path, content)
    }
    return new MemoryFile(path, content, this.now)
  }

  readFile(path: string): Buffer | undefined {
    const content = this.#files.get(path)
    if (content === undefined) return undefined
    const bytes = Buffer.allocUnsafe(content.length)
    content.read(bytes, 0, bytes.length, 0)
    return bytes
  }

  writeFile(path: string, bytes: Buffer): void {
    this.#requireParent(path)
    const content = new Content(this.#space)
    content.write(bytes, 0)
    content.modifiedMs = this.now()
    this.#addFile(path, content)
  }

  replaceFile(path: string, content: Buffer, done: DiskCallback): void {
    try {
      this.writeFile(path, content)
    } catch (error) {
      done(error as DiskError)
      return
    }
    done(null)
  }

  replaceFileSync(path: string, content: Buffer): void {
    this.writeFile(path, content)
  }

  list(path: string): DiskEntry[] | undefined {
    const entries = this.#directories.get(path)
    if (entries === undefined) return undefined
    return [...entries].map((entry) => ({
      name: entry.slice(entry.lastIndexOf('/') + 1),
      isDirectory: this.#directories.has(entry),
    }))
  }

  stat(path: string): DiskStat | undefined {
    if (this.#directories.has(path)) return { isDirectory: true, size: 0, modifiedMs: 0 }
    const content = this.#files.get(path)
    if (content === undefined) return undefined
    return { isDirectory: false, size: content.length, modifiedMs: content.modifiedMs }
  }

  space(): DiskSpace {
    const { capacity, used } = this.#space
    return { totalBytes: capacity, usableBytes: capacity - used }
  }

  makeDirectory(path: string): void {
    if (this.#directories.has(path)) return
    this.makeDirectory(parentOf(path))
    this.#directories.set(path, new Set())
    this.#directories.get(parentOf(path))!.add(path)
  }

  rename(from: string, to: string): void {
    const content = this.#files.get(from)
    const entries = this.#directories.get(from)
    if (!content && !entries) throw new DiskError('ENOENT', `no such file: ${from}`)
    this.#requireParent(to)
    if (from === to) return
    if (content === undefined) this.makeDirectory(to)
    else this.#addFile(to, content)
    for (const entry of entries ?? []) this.rename(entry, to + entry.slice(from.length))
    this.#unlink(from)
  }

  discard(path: string, done: DiskCallback): void {
    this.remove(path)
    done(null)
  }

  remove(path: string): void {
    for (const entry of this.#directories.get(path) ?? []) this.remove(entry)
    this.#files.get(path)?.free()
    this.#unlink(path)
  }

  syncDirectory(): void {}

  flushDirectory(_path: string, done: DiskCallback): void {
    done(null)
  }

  lock(path: string): Promise<DiskLock> {
    if (this.#locked.has(path)) {
      return Promise.reject(new DiskError('ELOCKED', `${path} is in use by another broker`))
    }
    this.#locked.add(path)
    return Promise.resolve({ release: () => this.#locked.delete(path) })
  }

  atTurnEnd(task: () => void): void {
    setImmediate(task)
  }

  /** Replaces an existing file. */
  #addFile(path: string, content: Content): void {
    this.#files.get(path)?.free()
    this.#files.set(path, content)
    this.#directories.get(parentOf(path))!.add(path)
  }

  #unlink(path: string): void {
    this.#files.delete(path)
    this.#directories.delete(path)
    this.#directories.get(parentOf(path))?.delete(path)
  }

  #requireParent(path: string): void {
    if (!this.#directories.has(parentOf(path))) {
      throw new DiskError('ENOENT', `no such directory: ${parentOf(path)}`)
    }
  }
}

/**
 * The storage of a broker without a data directory. A failed write would stop the broker, so writes
 * always succeed; the log manager rejects producers when {@link space} reports no usable bytes.
 */
export class MemoryStore extends MemoryDisk {
  readonly isMemoryStore = true
  private readonly totalBytes: number

  constructor(totalBytes: number) {
    super(Number.POSITIVE_INFINITY)
    this.totalBytes = totalBytes
  }

  override space(): DiskSpace {
    const { totalBytes, usedBytes } = this
    return { totalBytes, usableBytes: Math.max(0, totalBytes - usedBytes) }
  }
}

function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')))
}
