import type { TopicImage } from '../../../metadata/topic.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import type { FetchWatch } from './fetch-watch.ts'
import { KeptPositions } from './kept-positions.ts'
import {
  partitionKey,
  type WatchedConnection,
  type WatchedPartition,
} from './watched-connection.ts'
import { type Commits, WatchedGroup } from './watched-group.ts'

/** Maximum numbers of tracked groups, closed connections and deleted topics. The oldest are evicted. */
const MAX_GROUPS = 1000
const MAX_CLOSED = 1000
const MAX_DELETED = 10_000

/** The groups and the fetching connections since the last reset, including those that have closed. */
export class DeliveryEvidence {
  readonly groups = new Map<string, WatchedGroup>()
  /** The closed connections that have fetched since the last reset. */
  readonly #closed: WatchedConnection[] = []
  /** By partition, the offset below which evicted connections may have received records. */
  readonly evictedEnds = new Map<string, number>()
  /** The names of deleted topics, by id. */
  readonly #deleted = new Map<string, string>()
  readonly kept: KeptPositions
  private readonly watch: FetchWatch
  readonly findTopic: (topic: string) => TopicImage | undefined

  /** @param findTopic looks up a topic by its name or id */
  constructor(watch: FetchWatch, findTopic: (topic: string) => TopicImage | undefined) {
    this.watch = watch
    this.findTopic = findTopic
    this.kept = new KeptPositions(watch)
    watch.onClose = (connection) => this.#retain(connection)
  }

  /** Must be called before the records are deleted. */
  clear(deletedTopics: readonly string[]): void {
    if (deletedTopics.length === 0) this.kept.prune()
    for (const topic of deletedTopics.flatMap((name) => this.findTopic(name) ?? []))
      this.topicDeleted(topic)
    for (const { fetches } of this.watch.connections)
      fetches.evictDeleted((id) => this.findTopic(id) !== undefined)
    for (const [groupId, group] of this.groups) {
      const isConnected = this.watch.connections.some(({ groupIds }) => groupIds.has(groupId))
      if (isConnected) group.clear()
      else this.groups.delete(groupId)
    }
    this.#closed.length = 0
    this.evictedEnds.clear()
  }

  /** Forgets a topic's offsets, which would otherwise count for a new topic with its name. */
  topicDeleted(topic: TopicImage): void {
    // Every broker of a cluster reports the deletion.
    if (this.#deleted.has(topic.id)) return
    evictOldest(this.#deleted.set(topic.id, topic.name), MAX_DELETED)
    this.kept.record(topic, this.connections)
    for (const { fetches } of this.connections) fetches.topicDeleted(topic)
    for (const partition of topic.partitions.keys()) {
      const key = partitionKey({ topic: topic.name, partition })
      this.evictedEnds.delete(key)
      for (const { commits } of this.groups.values()) commits.delete(key)
    }
  }

  deletedTopicName(id: string): string | undefined {
    return this.#deleted.get(id)
  }

  get connections(): readonly WatchedConnection[] {
    return [...this.#closed, ...this.watch.connections]
  }

  group(groupId: string): WatchedGroup {
    if (!this.groups.has(groupId))
      evictOldest(this.groups.set(groupId, new WatchedGroup()), MAX_GROUPS)
    return this.groups.get(groupId)!
  }

  commitsOf(groupId: string, partition: WatchedPartition): Commits | undefined {
    return this.groups.get(groupId)?.commits.get(partitionKey(partition))
  }

  addMember(groupId: string, memberId: string, clientId: string): WatchedGroup {
    const group = this.group(groupId)
    const { at } = this.watch.joinOf(memberId)
    if (group.clientIds.size === 0) group.joinedAt = at
    else if (memberId) group.joinedAt = Math.min(at, group.joinedAt)
    group.hasMembers = true
    group.addClient(clientId)
    return group
  }

  /** Returns the offset up to which a test or an admin client has made a group skip records. */
  deliberateOffset(groupId: string, partition: WatchedPartition, committed: number): number {
    const { deliberate = 0, simple = 0, requested = 0 } = this.commitsOf(groupId, partition) ?? {}
    // The test API, seeds and the console set offsets without a client's request.
    if (committed > requested) return committed
    return this.groups.get(groupId)?.hasMembers ? Math.max(deliberate, simple) : deliberate
  }

  #retain(connection: WatchedConnection): void {
    if (!connection.hasFetched || this.#closed.push(connection) <= MAX_CLOSED) return
    for (const position of this.#closed.shift()!.fetches.positions) {
      if (this.findTopic(position.topic) === undefined) continue
      const key = partitionKey(position)
      const ends = position.runs.map(({ endOffset }) => endOffset)
      this.evictedEnds.set(key, Math.max(this.evictedEnds.get(key) ?? 0, ...ends))
    }
  }
}
