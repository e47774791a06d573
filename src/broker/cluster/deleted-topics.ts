import type { Peer } from '../../network/handler.ts'

/** Limit per connection. The oldest name is evicted first. */
const MAX_NAMES = 1000

/**
 * Tracks the topics deleted over each connection. A client that then requests metadata for such a
 * topic expects to see that it is gone, even if the request auto-creates it again.
 */
export class DeletedTopics {
  readonly #names = new WeakMap<Peer, Set<string>>()

  add(peer: Peer, name: string): void {
    const names = this.#names.getOrInsertComputed(peer, () => new Set())
    names.delete(name)
    names.add(name)
    for (const oldest of names) {
      if (names.size <= MAX_NAMES) break
      names.delete(oldest)
    }
  }

  /** @returns whether this connection deleted the topic since the last call */
  take(peer: Peer, name: string): boolean {
    return this.#names.get(peer)?.delete(name) ?? false
  }
}
