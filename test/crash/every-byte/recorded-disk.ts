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
} from '../../../src/env/disk/disk.ts'
import type { SimulatedFile } from '../../../src/env/simulated/simulated-file.ts'
import { parentOf } from '../../../src/env/simulated/simulated-namespace.ts'
import type { Clock } from '../../../src/env/time/clock.ts'
import type { DiskChange, DiskImage } from './disk-image.ts'

/** The duration of an asynchronous operation. */
const OPERATION_MS = 1

/**
 * A disk that reports every change, including the steps within one call. For example, replacing a
 * file creates, writes, syncs and renames a temporary file, then syncs the directory.
 */
export class RecordedDisk implements Disk {
  readonly #replacements = new Map<string, (() => void)[]>()
  #ended = false
  private readonly image: DiskImage
  private readonly clock: Clock
  private readonly onChange: (change: DiskChange) => void

  constructor(image: DiskImage, clock: Clock, onChange: (change: DiskChange) => void) {
    this.image = image
    this.clock = clock
    this.onChange = onChange
  }

  /** Simulates process exit: later changes fail and pending callbacks never run. */
  end(): void {
    this.#ended = true
  }

  change(change: DiskChange): void {
    if (this.#ended) throw new DiskError('EIO', 'the process has ended')
    this.image.apply(change)
    this.onChange(change)
  }

  later(task: () => void): void {
    this.clock.after(OPERATION_MS, () => {
      if (!this.#ended) task()
    })
  }

  now(): number {
    return this.clock.now()
  }

  open(path: string, options: { readonly create?: boolean } = {}): DiskFile {
    let number = this.image.numberOf(path)
    if (number === undefined) {
      if (options.create !== true) throw new DiskError('ENOENT', `no such file: ${path}`)
      number = this.#create(path)
    }
    return new RecordedFile(path, number, this.image.file(number), this)
  }

  readFile(path: string): Buffer | undefined {
    const file = this.image.names.file(path)
    return file && Buffer.from(file.view())
  }

  writeFile(path: string, content: Buffer): void {
    const number = this.image.numberOf(path)
    if (number === undefined) this.#write(this.#create(path), content)
    else {
      this.change({ kind: 'truncate', file: number, length: 0 })
      this.#write(number, content)
    }
  }

  replaceFile(path: string, content: Buffer, done: DiskCallback): void {
    const copy = Buffer.from(content)
    const waiting = this.#replacements.get(path)
    const begin = (): void => this.#replace(path, copy, done)
    if (waiting !== undefined) waiting.push(begin)
    else {
      this.#replacements.set(path, [])
      begin()
    }
  }

  #replace(path: string, content: Buffer, done: DiskCallback): void {
    const ended = (error: DiskError | null): void => {
      const next = this.#replacements.get(path)?.shift()
      if (next === undefined) this.#replacements.delete(path)
      done(error)
      next?.()
    }
    const attempt = (work: () => void): void => {
      try {
        work()
      } catch (error) {
        if (!(error instanceof DiskError)) throw error
        this.later(() => ended(error))
      }
    }
    attempt(() => {
      const file = this.#writeTemporary(path, content)
      const mark = this.image.file(file).syncMark()
      this.later(() =>
        attempt(() => {
          this.change({ kind: 'sync', file, mark })
          this.rename(`${path}.tmp`, path)
          this.later(() =>
            attempt(() => {
              this.syncDirectory(parentOf(path))
              ended(null)
            }),
          )
        }),
      )
    })
  }

  replaceFileSync(path: string, content: Buffer): void {
    const file = this.#writeTemporary(path, Buffer.from(content))
    this.change({ kind: 'sync', file, mark: this.image.file(file).syncMark() })
    this.rename(`${path}.tmp`, path)
    this.syncDirectory(parentOf(path))
  }

  #writeTemporary(path: string, content: Buffer): number {
    const temporary = `${path}.tmp`
    this.writeFile(temporary, content)
    return this.image.numberOf(temporary)!
  }

  #write(file: number, content: Buffer): void {
    this.change({ kind: 'write', file, position: 0, bytes: Buffer.from(content) })
  }

  list(path: string): DiskEntry[] | undefined {
    return this.image.names.list(path)
  }

  stat(path: string): DiskStat | undefined {
    const { names } = this.image
    if (names.isDirectory(path)) return { isDirectory: true, size: 0, modifiedMs: 0 }
    const file = names.file(path)
    return file && { isDirectory: false, size: file.length, modifiedMs: file.modifiedMs }
  }

  space(): DiskSpace {
    return { totalBytes: Number.MAX_SAFE_INTEGER, usableBytes: Number.MAX_SAFE_INTEGER }
  }

  makeDirectory(path: string): void {
    if (this.image.names.isDirectory(path)) return
    if (path !== '/') this.makeDirectory(parentOf(path))
    this.change({ kind: 'makeDirectory', path })
  }

  rename(from: string, to: string): void {
    if (this.stat(from) === undefined) throw new DiskError('ENOENT', `no such file: ${from}`)
    this.change({ kind: 'rename', from, to })
  }

  discard(path: string, done: DiskCallback): void {
    this.remove(path)
    done(null)
  }

  remove(path: string): void {
    for (const { name } of this.list(path) ?? []) this.remove(`${path}/${name}`)
    if (this.stat(path) !== undefined) this.change({ kind: 'remove', path })
  }

  syncDirectory(path: string): void {
    this.change({ kind: 'syncDirectory', path })
  }

  flushDirectory(path: string, done: DiskCallback): void {
    this.later(() => {
      this.syncDirectory(path)
      done(null)
    })
  }

  lock(): Promise<DiskLock> {
    return Promise.resolve({ release: () => {} })
  }

  atTurnEnd(task: () => void): void {
    this.clock.after(0, () => {
      if (!this.#ended) task()
    })
  }

  #create(path: string): number {
    if (!this.image.names.isDirectory(parentOf(path))) {
      throw new DiskError('ENOENT', `no such directory: ${parentOf(path)}`)
    }
    const file = this.image.nextFile
    this.change({ kind: 'create', path, file })
    this.image.file(file).modifiedMs = this.now()
    return file
  }
}

class RecordedFile implements DiskFile {
  readonly path: string
  private readonly number: number
  private readonly file: SimulatedFile
  private readonly disk: RecordedDisk

  constructor(path: string, number: number, file: SimulatedFile, disk: RecordedDisk) {
    this.path = path
    this.number = number
    this.file = file
    this.disk = disk
  }

  get length(): number {
    return this.file.length
  }

  write(buffers: readonly Buffer[], position: number, done: DiskCallback): void {
    this.disk.change({
      kind: 'write',
      file: this.number,
      position,
      bytes: Buffer.concat(buffers),
    })
    this.file.modifiedMs = this.disk.now()
    this.disk.later(() => done(null))
  }

  sync(done: DiskCallback): void {
    const mark = this.file.syncMark()
    this.disk.later(() => {
      this.disk.change({ kind: 'sync', file: this.number, mark })
      done(null)
    })
  }

  read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    likelyCached: boolean,
    done: DiskReadCallback,
  ): void {
    const bytesRead = this.readSync(buffer, offset, length, position)
    if (likelyCached) done(null, bytesRead)
    else this.disk.later(() => done(null, bytesRead))
  }

  readSync(buffer: Buffer, offset: number, length: number, position: number): number {
    const end = Math.min(this.file.length, position + length)
    return position >= end ? 0 : this.file.view().copy(buffer, offset, position, end)
  }

  truncate(length: number): void {
    this.disk.change({ kind: 'truncate', file: this.number, length })
    this.file.modifiedMs = this.disk.now()
  }

  close(): void {}
}
