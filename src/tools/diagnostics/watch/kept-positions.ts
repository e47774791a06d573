import { evictOldest } from '../../../util/evict-oldest.ts'
import type { TopicIdentity } from '../history/fetch-tracker.ts'
import type { FetchWatch, GroupClient } from './fetch-watch.ts'
import type { WatchedConnection, WatchedPartition } from './watched-connection.ts'

/** Maximum number of remembered topics. The oldest are evicted. */
const MAX_TOPICS = 1000

interface KeptPosition {
  readonly connection: WatchedConnection
  readonly partition: number
  readonly offset: number
  /** When the topic was deleted. */
  readonly at: number
  /** Whether the connection was open then. */
  readonly wasOpen: boolean
}

/** The positions that connections had in deleted topics. Most consumers continue from them in a recreated topic. */
export class KeptPositions {
  /** By topic name. */
  readonly #positions = new Map<string, readonly KeptPosition[]>()
  private readonly watch: FetchWatch

  constructor(watch: FetchWatch) {
    this.watch = watch
  }

  record(topic: TopicIdentity, connections: readonly WatchedConnection[]): void {
    const at = this.watch.now
    // A client that names topics by id may not have noticed the previous deletion yet.
    const kept = (this.#positions.get(topic.name) ?? []).filter(
      ({ connection }) => connection.isOpen && connection.fetches.positionsIn(topic).length === 0,
    )
    for (const connection of connections) {
      for (const { partition, runs } of connection.fetches.positionsIn(topic)) {
        const offset = runs.at(-1)?.endOffset ?? 0
        if (offset > 0) kept.push({ connection, partition, offset, at, wasOpen: connection.isOpen })
      }
    }
    this.#positions.delete(topic.name)
    if (kept.length > 0) evictOldest(this.#positions.set(topic.name, kept), MAX_TOPICS)
  }

  /** Evicts the positions that their connections have left. */
  prune(): void {
    const isHeld = ({ connection: { isOpen, fetches }, offset }: KeptPosition): boolean =>
      isOpen &&
      fetches.positions.some(({ isFetched, runs }) => isFetched && runs.at(-1)?.from === offset)
    for (const [topic, kept] of this.#positions) this.#positions.set(topic, kept.filter(isHeld))
  }

  /** Returns the positions that a client may have kept in a partition. */
  of(client: GroupClient, { topic, partition }: WatchedPartition): readonly KeptPosition[] {
    return (this.#positions.get(topic) ?? []).filter(
      (each) =>
        each.partition === partition && this.watch.mayFetchWithoutJoining(each.connection, client),
    )
  }
}
