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
  diskError,
  type FileRegions,
  type RenameOptions,
} from '../../env/disk/disk.ts'

interface Change {
  readonly apply: () => void
  readonly done: DiskCallback | undefined
}

/**
 * The disk of a new log that must wait until the directory of a deleted log has been renamed. Until then, no
 * file appears to exist and changes are queued. Writes do not complete, so no append is acknowledged.
 */
export class DeferredDisk implements Disk {
  #isWaiting = true
  /** Undefined once all queued changes have been applied. */
  #queue: Change[] | undefined = []
  #failure: DiskError | undefined
  private readonly disk: Disk
  private readonly onError: (error: DiskError) => void

  /** @param onError called if a queued change without a callback fails */
  constructor(disk: Disk, onError: (error: DiskError) => void) {
    this.disk = disk
    this.onError = onError
  }

  /** Applies the queued changes in order. Later ones go directly to the disk. */
  resume(): void {
    this.#isWaiting = false
    // Callbacks may queue further changes, which this loop also visits.
    for (const { apply, done } of this.#queue!) {
      try {
        if (this.#failure === undefined) apply()
        else done?.(this.#failure)
      } catch (error) {
        if (!(error instanceof DiskError)) throw error
        this.#failure = diskError(error)
        this.onError(this.#failure)
        done?.(this.#failure)
      }
    }
    this.#queue = undefined
  }

  /** Fails the queued changes and all later ones. The log must be offline. */
  cancel(): void {
    this.#failure = new DiskError('ENOENT', 'the log was closed before its directory was created')
    this.resume()
    this.#isWaiting = true
  }

  /** Applies a change after those that are queued. */
  submit(apply: () => void, done?: DiskCallback): void {
    if (this.#queue !== undefined) this.#queue.push({ apply, done })
    else if (this.#failure === undefined) apply()
    else done?.(this.#failure)
  }

  open(path: string, options?: { readonly create?: boolean }): DiskFile {
    if (this.#queue !== undefined) {
      return new DeferredFile(path, this, () => this.disk.open(path, options))
    }
    if (this.#failure !== undefined) throw this.#failure
    return this.disk.open(path, options)
  }

  readFile(path: string): Buffer | undefined {
    return this.#isWaiting ? undefined : this.disk.readFile(path)
  }

  list(path: string): DiskEntry[] | undefined {
    return this.#isWaiting ? undefined : this.disk.list(path)
  }

  stat(path: string): DiskStat | undefined {
    return this.#isWaiting ? undefined : this.disk.stat(path)
  }

  writeFile(path: string, content: Buffer): void {
    this.submit(() => this.disk.writeFile(path, content))
  }

  replaceFile(path: string, content: Buffer, done: DiskCallback): void {
    this.submit(() => this.disk.replaceFile(path, content, done), done)
  }

  replaceFileSync(path: string, content: Buffer): void {
    this.submit(() => this.disk.replaceFileSync(path, content))
  }

  makeDirectory(path: string): void {
    this.submit(() => this.disk.makeDirectory(path))
  }

  rename(from: string, to: string, options?: RenameOptions): void {
    this.submit(() => this.disk.rename(from, to, options))
  }

  remove(path: string): void {
    this.submit(() => this.disk.remove(path))
  }

  discard(path: string, done: DiskCallback): void {
    this.submit(() => this.disk.discard(path, done), done)
  }

  syncDirectory(path: string): void {
    this.submit(() => this.disk.syncDirectory(path))
  }

  flushDirectory(path: string, done: DiskCallback): void {
    this.submit(() => this.disk.flushDirectory(path, done), done)
  }

  space(path: string): DiskSpace {
    return this.disk.space(path)
  }

  lock(path: string): Promise<DiskLock> {
    return this.disk.lock(path)
  }

  atTurnEnd(task: () => void): void {
    this.disk.atTurnEnd(task)
  }
}

/** A file that is empty until its disk resumes. */
class DeferredFile implements DiskFile {
  #file: DiskFile | undefined
  readonly path: string
  private readonly disk: DeferredDisk

  constructor(path: string, disk: DeferredDisk, open: () => DiskFile) {
    this.path = path
    this.disk = disk
    disk.submit(() => {
      this.#file = open()
    })
  }

  get length(): number {
    return this.#file?.length ?? 0
  }

  get regions(): FileRegions | undefined {
    return this.#file?.regions
  }

  write(buffers: readonly Buffer[], position: number, done: DiskCallback): void {
    this.disk.submit(() => this.#file!.write(buffers, position, done), done)
  }

  sync(done: DiskCallback): void {
    this.disk.submit(() => this.#file!.sync(done), done)
  }

  read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    likelyCached: boolean,
    done: DiskReadCallback,
  ): void {
    if (this.#file === undefined) done(null, 0)
    else this.#file.read(buffer, offset, length, position, likelyCached, done)
  }

  readSync(buffer: Buffer, offset: number, length: number, position: number): number {
    return this.#file?.readSync(buffer, offset, length, position) ?? 0
  }

  truncate(length: number): void {
    this.disk.submit(() => this.#file!.truncate(length))
  }

  close(): void {
    const close = (): void => this.#file?.close()
    // The file must also be closed after a failure.
    this.disk.submit(close, close)
  }
}
