import type { Clock, Timer } from '../env/time/clock.ts'

/** Maximum time in ms that a client may stall within a request while others are waiting for memory. */
const MAX_STALL_MS = 10_000

/** A connection that is receiving a large request. */
export interface LargeRequestReader {
  /** The time of the last traffic. */
  readonly lastActiveMs: number
  /** Reports that memory is available and reading may continue. */
  admitted(): void
  /** Reports that the reader has stalled while others are waiting for memory. It should close. */
  stalled(): void
}

interface Waiting {
  readonly reader: LargeRequestReader
  readonly bytes: number
}

/**
 * Limits the memory of requests that arrive in several reads (Kafka's `MemoryPool`). An admitted reader reserves its
 * whole request, so partly read requests cannot deadlock. Other readers wait in FIFO order.
 */
export class LargeRequests {
  #reservedBytes = 0
  /** The admitted readers and the sizes of their requests. */
  readonly #reading = new Map<LargeRequestReader, number>()
  readonly #waiting: Waiting[] = []
  #stallTimer: Timer | undefined
  private readonly clock: Clock
  private readonly maxBytes: () => number

  /** @param maxBytes no reader is admitted once this much is reserved; the last admitted request may exceed it */
  constructor(clock: Clock, maxBytes: () => number) {
    this.clock = clock
    this.maxBytes = maxBytes
  }

  /** Reserves memory. Returns false if the reader must wait for {@link LargeRequestReader.admitted}. */
  enter(reader: LargeRequestReader, bytes: number): boolean {
    if (this.#waiting.length === 0 && this.#hasCapacity) {
      this.#admit({ reader, bytes })
      return true
    }
    this.#waiting.push({ reader, bytes })
    this.#watchStalled()
    return false
  }

  /** Reports that the request is complete. Its memory stays reserved until {@link free}. */
  complete(reader: LargeRequestReader): void {
    this.#reading.delete(reader)
  }

  /** Cancels a reader's wait or reservation. */
  leave(reader: LargeRequestReader): void {
    const index = this.#waiting.findIndex((each) => each.reader === reader)
    if (index >= 0) this.#waiting.splice(index, 1)
    const bytes = this.#reading.get(reader)
    if (bytes === undefined) return
    this.#reading.delete(reader)
    this.free(bytes)
  }

  /** Reserves memory for a request that has already been received. */
  take(bytes: number): void {
    this.#reservedBytes += bytes
  }

  free(bytes: number): void {
    this.#reservedBytes -= bytes
    while (this.#waiting.length > 0 && this.#hasCapacity) {
      const next = this.#waiting.shift()!
      this.#admit(next)
      next.reader.admitted()
    }
  }

  close(): void {
    this.#stallTimer?.cancel()
  }

  get #hasCapacity(): boolean {
    return this.#reservedBytes < this.maxBytes()
  }

  #admit({ reader, bytes }: Waiting): void {
    this.take(bytes)
    this.#reading.set(reader, bytes)
  }

  #watchStalled(): void {
    this.#stallTimer ??= this.clock.after(MAX_STALL_MS, () => {
      this.#stallTimer = undefined
      const deadline = this.clock.monotonicMs() - MAX_STALL_MS
      for (const reader of [...this.#reading.keys()]) {
        if (this.#waiting.length > 0 && reader.lastActiveMs <= deadline) reader.stalled()
      }
      if (this.#waiting.length > 0) this.#watchStalled()
    })
  }
}
