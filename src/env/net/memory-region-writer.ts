import type { Chunk, DiskError, FileRegion } from '../disk/disk.ts'
import type { Clock } from '../time/clock.ts'

/** How the sockets of a simulated network send file regions. */
export interface RegionPace {
  readonly pieceBytes: number
  /** Returns the time in ms until the socket accepts the next piece. */
  delayMs(): number
  /** Reports that a region was sent, or has closed its connection. */
  onEnded?(error: DiskError | null): void
}

export interface RegionWriterEvents {
  /** Sends bytes, which the caller then owns. */
  send(bytes: Buffer): void
  onIdle(): void
  onRegionFailed(error: DiskError): void
}

/** The write queue of a simulated socket. It sends regions slowly, so that changes of their files overtake them. */
export class MemoryRegionWriter {
  queuedBytes = 0
  readonly #queue: { readonly chunk: Chunk; readonly done: (() => void) | undefined }[] = []
  private readonly clock: Clock
  private readonly pace: RegionPace
  private readonly events: RegionWriterEvents

  constructor(clock: Clock, pace: RegionPace, events: RegionWriterEvents) {
    this.clock = clock
    this.pace = pace
    this.events = events
  }

  get isIdle(): boolean {
    return this.#queue.length === 0
  }

  write(chunks: readonly Chunk[], done: (() => void) | undefined): void {
    const wasIdle = this.isIdle
    for (const chunk of chunks) {
      this.#queue.push({ chunk, done: undefined })
      this.queuedBytes += chunk.length
    }
    this.#queue.push({ chunk: Buffer.alloc(0), done })
    if (wasIdle) this.#sendNext()
  }

  /** Discards the queued writes. */
  clear(): void {
    this.queuedBytes = 0
    for (const { done } of this.#queue.splice(0)) done?.()
  }

  #sendNext(): void {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const { chunk, done } = next
      if (!Buffer.isBuffer(chunk)) {
        this.clock.after(this.pace.delayMs(), () => this.#sendPiece(chunk))
        return
      }
      this.#queue.shift()
      this.queuedBytes -= chunk.length
      if (chunk.length > 0) this.events.send(Buffer.from(chunk))
      done?.()
    }
    this.events.onIdle()
  }

  #sendPiece(region: FileRegion): void {
    if (this.isIdle) return
    const piece = Buffer.alloc(Math.min(this.pace.pieceBytes, region.remaining))
    region.read(piece, (error) => {
      if (this.isIdle) return
      if (error !== null || region.remaining === 0) this.pace.onEnded?.(error)
      if (error !== null) {
        this.events.onRegionFailed(error)
        return
      }
      this.queuedBytes -= piece.length
      this.events.send(piece)
      if (region.remaining === 0) this.#queue.shift()
      this.#sendNext()
    })
  }
}
