import { type DiskCallback, DiskError, type DiskFile, type FileRegion } from './disk.ts'

/** The file from which a region gets its bytes. */
export interface ReadableFile extends Pick<DiskFile, 'path' | 'read'> {
  /** Returns how many bytes from `position` can be sent without a copy, in a region that ends at `end`. */
  sendableBytes?(position: number, end: number): number
  /** Sends such bytes, and returns how many the socket has accepted. */
  sendTo?(socket: number, position: number, length: number): number
}

/** The owner of a region. */
export interface RegionSource {
  readonly file: ReadableFile
  /** Reports that a region no longer needs the file. */
  remove(region: OpenRegion): void
  /** Reports that the file could not be read. */
  readFailed(): void
}

/** A region that keeps its file open until it has been read, loaded into memory or released. */
export class OpenRegion implements FileRegion {
  /** The file position after the last byte. */
  readonly end: number
  /** The file position of the next byte. */
  #position: number
  /** Undefined once the file is no longer needed. */
  #source: RegionSource | undefined
  /** The last bytes of the region, after {@link load}. */
  #loaded: Buffer | undefined
  #failure: DiskError | undefined
  #isReading = false
  readonly length: number

  constructor(source: RegionSource, position: number, length: number) {
    this.length = length
    this.#source = source
    this.#position = position
    this.end = position + length
  }

  get remaining(): number {
    return this.end - this.#position
  }

  /** Whether the region still keeps its file open. */
  get isOpen(): boolean {
    return this.#source !== undefined
  }

  get sendableBytes(): number {
    return this.#source?.file.sendableBytes?.(this.#position, this.end) ?? 0
  }

  sendTo(socket: number, length: number): number {
    const sent = this.#source!.file.sendTo!(socket, this.#position, length)
    this.#position += sent
    return sent
  }

  read(buffer: Buffer, done: DiskCallback): void {
    const position = this.#position
    this.#position += buffer.length
    if (this.#loaded !== undefined) {
      this.#loaded.copy(buffer, 0, this.#loaded.length - (this.end - position))
      done(null)
      return
    }
    this.#isReading = true
    this.#readFile(buffer, position, (error) => {
      this.#isReading = false
      if (this.remaining === 0 || this.#loaded !== undefined) this.#leaveFile()
      done(error)
    })
  }

  /** Reads the remaining bytes into memory, so that the file can be closed. The next read reports a failure. */
  load(done: () => void): void {
    const buffer = Buffer.allocUnsafeSlow(this.remaining)
    this.#readFile(buffer, this.#position, (error) => {
      if (error === null) this.#loaded = buffer
      // A read in flight must still notice a truncation.
      if (!this.#isReading) this.#leaveFile()
      done()
    })
  }

  /** Fails the read in flight and all later ones. */
  fail(error: DiskError): void {
    this.#failure ??= error
    this.#leaveFile()
  }

  release(): void {
    this.#loaded = undefined
    this.#leaveFile()
  }

  #readFile(buffer: Buffer, position: number, done: DiskCallback): void {
    const source = this.#source
    if (source === undefined) {
      done(this.#closedError())
      return
    }
    source.file.read(buffer, 0, buffer.length, position, false, (error, bytesRead) => {
      if (this.isOpen && (error !== null || bytesRead < buffer.length)) {
        source.readFailed()
        const end = position + bytesRead
        this.fail(
          error ?? new DiskError('EIO', `${source.file.path} has no data at position ${end}`),
        )
      }
      // The file may have been truncated and rewritten during the read.
      done(this.isOpen ? null : this.#closedError())
    })
  }

  #closedError(): DiskError {
    return this.#failure ?? new DiskError('EBADF', 'The file region has been released')
  }

  #leaveFile(): void {
    const source = this.#source
    this.#source = undefined
    source?.remove(this)
  }
}
