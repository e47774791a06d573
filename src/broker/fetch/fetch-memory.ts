const DEFAULT_MAX_BYTES = 128 * 1024 * 1024

/** Memory reserved for one fetch until its records have been sent. */
export class FetchReservation {
  #bytes: number
  #isReleased = false
  /** Maximum bytes that the fetch may read. */
  readonly maxBytes: number
  /** Whether that is less than it requested. */
  readonly isPartial: boolean
  private readonly change: (bytes: number) => void

  /** @param change adjusts the total of all reservations */
  constructor(maxBytes: number, isPartial: boolean, change: (bytes: number) => void) {
    this.maxBytes = maxBytes
    this.isPartial = isPartial
    this.change = change
    this.#bytes = maxBytes
    change(maxBytes)
  }

  /** Adjusts the reservation to the bytes actually read. */
  settle(bytes: number): void {
    if (this.#isReleased) return
    this.change(bytes - this.#bytes)
    this.#bytes = bytes
  }

  /** Idempotent. */
  release(): void {
    this.settle(0)
    this.#isReleased = true
  }
}

/**
 * Limits the memory of unsent fetch responses, so that slow clients cannot exhaust it. A fetch gets
 * the remaining capacity, but always at least one batch so that every client makes progress.
 */
export class FetchMemory {
  #bytes = 0
  private readonly maxBytes

  constructor(maxBytes = DEFAULT_MAX_BYTES) {
    this.maxBytes = maxBytes
  }

  /** Bytes being read or waiting to be sent. */
  get bytes(): number {
    return this.#bytes
  }

  /** Reserves up to `bytes`. */
  reserve(bytes: number): FetchReservation {
    const requested = Math.max(0, bytes)
    const granted = Math.min(requested, Math.max(0, this.maxBytes - this.#bytes))
    return new FetchReservation(granted, granted < requested, (change) => {
      this.#bytes += change
    })
  }
}
