/** An entry waiting to be sent to another broker. */
export interface Queued {
  /** A request can contain at most one entry per key. */
  readonly key: string | number
}

/**
 * Batches entries per destination broker. One request per broker is in flight, and entries added
 * meanwhile go into the next.
 */
export class BrokerQueues<T extends Queued> {
  /** Queued entries of each broker that has a request in flight. */
  readonly #waiting = new Map<number, T[]>()
  private readonly send: (brokerId: number, batch: readonly T[]) => Promise<void>

  /** @param send sends one request; resolves on response or failure, and never rejects */
  constructor(send: (brokerId: number, batch: readonly T[]) => Promise<void>) {
    this.send = send
  }

  add(brokerId: number, entry: T): void {
    const waiting = this.#waiting.get(brokerId)
    if (waiting !== undefined) {
      waiting.push(entry)
      return
    }
    const queue = [entry]
    this.#waiting.set(brokerId, queue)
    // Defer the send so that entries added synchronously join the batch.
    void Promise.resolve().then(() => this.#drain(brokerId, queue))
  }

  async #drain(brokerId: number, queue: T[]): Promise<void> {
    while (queue.length > 0) await this.send(brokerId, takeBatch(queue))
    this.#waiting.delete(brokerId)
  }
}

/** Removes and returns the first entry of each key. */
function takeBatch<T extends Queued>(queue: T[]): T[] {
  const batch = new Map<string | number, T>()
  const left: T[] = []
  for (const entry of queue.splice(0)) {
    if (batch.has(entry.key)) left.push(entry)
    else batch.set(entry.key, entry)
  }
  queue.push(...left)
  return [...batch.values()]
}
