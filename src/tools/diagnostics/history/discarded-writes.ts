import type { DuplicateBatch } from '../../../network/handler.ts'
import { recordsCount } from '../../../protocol/records/batch.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import type { ConnectionHistory } from './connection-history.ts'

/** Maximum number of discarded batches that a broker retains. The oldest are evicted. */
const MAX_WRITES = 1000
/** Maximum total size of the duplicates that wait for their comparison. Further ones are ignored. */
const MAX_PENDING_BYTES = 32 * 1024 * 1024

/** An acknowledged batch that was discarded as a duplicate, although the original has other records. */
export interface DiscardedWrite extends TopicPartition {
  readonly connection: ConnectionHistory
  readonly records: number
  /** Monotonic. */
  readonly atMs: number
}

/** Compares duplicates with their originals after the response, one at a time. */
export class DiscardedWrites {
  #all = new Map<string, DiscardedWrite>()
  #pendingBytes = 0
  #compared: Promise<void> = Promise.resolve()
  private readonly mayReadLogs: () => boolean

  constructor(mayReadLogs: () => boolean) {
    this.mayReadLogs = mayReadLogs
  }

  /** Waits for the pending comparisons. Oldest first. */
  async all(): Promise<readonly DiscardedWrite[]> {
    await this.#compared
    return [...this.#all.values()]
  }

  clear(): void {
    // The pending comparisons add to the previous map.
    this.#all = new Map()
  }

  add(connection: ConnectionHistory, duplicate: DuplicateBatch): void {
    const { topic, partition, baseOffset, compare } = duplicate
    if (this.#pendingBytes + duplicate.batch.length > MAX_PENDING_BYTES) return
    const batch = Buffer.from(duplicate.batch)
    const records = recordsCount(batch, 0)
    const write = { connection, topic, partition, records, atMs: connection.lastMs }
    const all = this.#all
    this.#pendingBytes += batch.length
    this.#compared = this.#compared.then(async () => {
      // The original may have been deleted, and the broker may have stopped.
      const digest = this.mayReadLogs() ? await compare(batch).catch(() => undefined) : undefined
      this.#pendingBytes -= batch.length
      if (digest === undefined) return
      // A client that has missed the response sends the batch again.
      const key = `${topic} ${partition} ${baseOffset} ${digest}`
      evictOldest(all.set(key, write), MAX_WRITES)
    })
  }
}
