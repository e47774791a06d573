import { nextTick } from '../../env/time/machine-time.ts'
import { partitionName, type TopicPartition } from '../../protocol/topic-partition.ts'

interface Waiting<Item, Result> {
  readonly item: Item
  readonly resolve: (result: Result) => void
  readonly reject: (error: unknown) => void
}

/** Has one request in flight. The partitions that are added meanwhile share the next one. */
export class RequestCombiner<Item extends TopicPartition, Result> {
  #waiting: Waiting<Item, Result>[] = []
  #isSending = false
  private readonly send: (items: readonly Item[]) => Promise<readonly Result[]>
  private readonly onIdle: (() => void) | undefined

  /** @param send returns a result for each item, in the same order */
  constructor(send: (items: readonly Item[]) => Promise<readonly Result[]>, onIdle?: () => void) {
    this.send = send
    this.onIdle = onIdle
  }

  /** @throws the error of the whole request */
  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ item, resolve, reject })
      if (!this.#isSending) void this.#sendAll()
    })
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true
    // The other calls of the caller's loop join the first request.
    await Promise.resolve()
    while (this.#waiting.length > 0) {
      const taken = this.#takeDistinct()
      try {
        const results = await this.send(taken.map(({ item }) => item))
        for (const [i, { resolve }] of taken.entries()) {
          resolve(results[i]!)
          // Node releases a decompressed batch only in the next tick, which must not wait for all callers.
          await new Promise<void>((done) => nextTick(done))
        }
      } catch (error) {
        // As on a failed connection, the waiting calls fail too. Otherwise, they could wait for a second timeout.
        for (const { reject } of [...taken, ...this.#waiting.splice(0)]) reject(error)
      }
    }
    this.#isSending = false
    this.onIdle?.()
  }

  /** A request must not name a partition twice. */
  #takeDistinct(): Waiting<Item, Result>[] {
    const taken = new Map<string, Waiting<Item, Result>>()
    for (const each of this.#waiting.splice(0)) {
      const name = partitionName(each.item)
      if (taken.has(name)) this.#waiting.push(each)
      else taken.set(name, each)
    }
    return [...taken.values()]
  }
}
