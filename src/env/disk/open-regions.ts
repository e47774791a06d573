import { type DiskCallback, DiskError, diskError, type FileRegions } from './disk.ts'
import { OpenRegion, type ReadableFile, type RegionSource } from './open-region.ts'

export interface RegionOptions {
  /** The size below which a buffer costs less than a region. */
  readonly minBytes: number
  /** The size of a response up to which buffers cost less than copying regions in pieces (default: 0). */
  readonly maxBufferedBytes?: number
  /** Time in ms after which an unsent region is loaded into memory. It can take up to twice as long. */
  readonly holdMs: number
  /** Returns whether regions may keep this number of files open. */
  canHold(files: number): boolean
  after(delayMs: number, task: () => void): void
}

/** An open file, as its regions use it. It must keep its descriptor while {@link RegionsOfFile.isInUse}. */
export interface RegionFile extends ReadableFile {
  /** The same for all open instances of one file, whatever their paths. */
  readonly identity: unknown
  /** Returns whether its regions are sent without a copy. */
  hasSendfile?(): boolean
  /** Returns whether the range is probably in the page cache. */
  isCached(position: number, length: number): boolean
  /** Ensures that the descriptor is open. @throws DiskError */
  openDescriptor(): void
  /** Keeps a truncation to `length` from changing the bytes that `sendTo` has passed to a socket. */
  protectSentBytes?(length: number): Promise<void>
  /** Reports that the last region has been removed. */
  onUnused(): void
}

/**
 * The regions of one disk. It bounds the number of files that they keep open, and for how long: a region that a slow
 * client has not received in time is loaded into memory.
 */
export class OpenRegions {
  readonly #files = new Set<RegionsOfFile>()
  #isSweeping = false
  readonly options: RegionOptions

  constructor(options: RegionOptions) {
    this.options = options
  }

  /** Registers a file that gets a region. Returns false if too many have one. */
  add(file: RegionsOfFile): boolean {
    if (this.#files.has(file)) return true
    if (!this.options.canHold(this.#files.size + 1)) return false
    this.#files.add(file)
    if (!this.#isSweeping) this.#scheduleSweep()
    return true
  }

  remove(file: RegionsOfFile): void {
    this.#files.delete(file)
  }

  /** Fails the regions that a truncation to `length` affects. The caller may not be the instance that opened them. */
  truncated({ identity, path }: Pick<RegionFile, 'identity' | 'path'>, length: number): void {
    for (const { file, regions } of this.#files) {
      if (file.identity !== identity) continue
      for (const region of regions) {
        if (region.end > length) region.fail(new DiskError('ESTALE', `${path} was truncated`))
      }
    }
  }

  #scheduleSweep(): void {
    this.#isSweeping = this.#files.size > 0
    if (!this.#isSweeping) return
    const regions = [...this.#files].flatMap((file) => [...file.regions])
    this.options.after(this.options.holdMs, () => this.#load(regions))
  }

  /** Loads the regions that are still open, one per event-loop iteration. */
  #load(regions: OpenRegion[]): void {
    let region = regions.pop()
    while (region?.isOpen === false) region = regions.pop()
    if (region === undefined) this.#scheduleSweep()
    else region.load(() => this.options.after(0, () => this.#load(regions)))
  }
}

/** The regions of one open file. */
export class RegionsOfFile implements FileRegions, RegionSource {
  readonly regions = new Set<OpenRegion>()
  /** After a failure, readers use buffers, so that they get the error instead of a closed connection. */
  #hasFailed = false
  readonly file: RegionFile
  private readonly all: OpenRegions

  constructor(file: RegionFile, all: OpenRegions) {
    this.file = file
    this.all = all
  }

  get isInUse(): boolean {
    return this.regions.size > 0
  }

  isWorthwhile(length: number, precedingBytes: number): boolean {
    const { minBytes, maxBufferedBytes = 0 } = this.all.options
    if (length < minBytes) return false
    return precedingBytes + length > maxBufferedBytes || this.file.hasSendfile?.() === true
  }

  isCached(position: number, length: number): boolean {
    return this.file.isCached(position, length)
  }

  open(position: number, length: number): OpenRegion | undefined {
    if (this.#hasFailed) return undefined
    this.file.openDescriptor()
    if (!this.all.add(this)) return undefined
    const region = new OpenRegion(this, position, length)
    this.regions.add(region)
    return region
  }

  prepareTruncation(length: number, done: DiskCallback): void {
    this.all.truncated(this.file, length)
    const pending = this.file.protectSentBytes?.(length)
    if (pending === undefined) done(null)
    else
      pending.then(
        () => done(null),
        (error) => done(diskError(error)),
      )
  }

  readFailed(): void {
    this.#hasFailed = true
  }

  remove(region: OpenRegion): void {
    this.regions.delete(region)
    if (this.isInUse) return
    this.all.remove(this)
    this.file.onUnused()
  }

  /** Fails all regions, because the descriptor must be closed. */
  failAll(): void {
    for (const region of this.regions) {
      region.fail(new DiskError('EBADF', `${this.file.path} was closed to rename its directory`))
    }
  }
}
