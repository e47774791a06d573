import type { HandlerResponse, Peer, RequestContext } from '../network/handler.js'
import type { Exchange, Proceed, RequestInterceptor } from '../network/interceptor.js'
import { ApiKey } from '../protocol/api-keys.js'
import { ZERO_UUID } from '../protocol/codec/index.js'
import type { ConsumerGroupHeartbeatRequest } from '../protocol/schema/consumer-group-heartbeat.js'
import type { FetchRequest } from '../protocol/schema/fetch.js'
import type { StreamsGroupHeartbeatRequest } from '../protocol/schema/streams-group-heartbeat.js'
import type { SyncGroupRequest } from '../protocol/schema/sync-group.js'

type HeartbeatRequest = ConsumerGroupHeartbeatRequest | StreamsGroupHeartbeatRequest

/** Fetch session epochs (KIP-227). */
const SESSIONLESS = -1
const NEW_SESSION = 0
/** Member epoch of a join request (KIP-848). */
const JOINING = 0

/** Number of start offsets retained per partition, one per group join. */
const MAX_STARTS = 8

interface Start {
  readonly at: number
  readonly offset: number
}

/** The fetch and group activity of one connection. Times are request counts, not clock times. */
class Connection {
  readonly groups = new Set<string>()
  /** When each member was first seen. */
  readonly members = new Map<string, number>()
  /** When each partition was last listed in a Fetch request. */
  readonly listed = new Map<string, number>()
  /** Partitions that every incremental fetch of the session covers, listed or not. */
  readonly session = new Set<string>()
  /** The session started before this watcher did, so it may cover any partition. */
  #isSessionOlder = false
  #sessionAt = 0
  readonly #offsets = new Map<string, number>()
  /** The first fetch of each partition after each group join. */
  readonly #starts = new Map<string, Start[]>()

  constructor(readonly clientId: string | null) {}

  lastFetch(partition: string): number {
    const isInSession = this.#isSessionOlder || this.session.has(partition)
    const inSession = isInSession ? this.#sessionAt : 0
    return Math.max(inSession, this.listed.get(partition) ?? 0)
  }

  /** Returns the time and offset of the first fetch after `moment`. */
  startAfter(partition: string, moment: number): Start | undefined {
    return this.#starts.get(partition)?.find(({ at }) => at > moment)
  }

  /** @param lastJoin when a member last joined any group */
  fetch(request: FetchRequest, now: number, lastJoin: number): void {
    const { sessionEpoch, topics, forgottenTopicsData } = request
    if (sessionEpoch === NEW_SESSION) {
      this.session.clear()
      this.#isSessionOlder = false
    } else if (sessionEpoch !== SESSIONLESS && this.#sessionAt === 0) this.#isSessionOlder = true
    for (const { topic, topicId, partitions } of forgottenTopicsData) {
      for (const partition of partitions) this.session.delete(key(topic, topicId, partition))
    }
    for (const { topic, topicId, partitions } of topics) {
      for (const { partition, fetchOffset } of partitions) {
        const listed = key(topic, topicId, partition)
        this.listed.set(listed, now)
        this.#offsets.set(listed, fetchOffset)
        this.#noteStart(listed, now, lastJoin)
        if (sessionEpoch !== SESSIONLESS) this.session.add(listed)
      }
    }
    if (sessionEpoch === SESSIONLESS) return
    if (this.#sessionAt < lastJoin) {
      for (const partition of this.session) this.#noteStart(partition, now, lastJoin)
    }
    this.#sessionAt = now
  }

  #noteStart(partition: string, at: number, lastJoin: number): void {
    const starts = this.#starts.get(partition) ?? []
    if (starts.length > 0 && starts.at(-1)!.at > lastJoin) return
    this.#starts.set(partition, starts)
    starts.push({ at, offset: this.#offsets.get(partition) ?? 0 })
    if (starts.length > MAX_STARTS) starts.shift()
  }

  /** @returns whether the member is new */
  member(groupId: string, memberId: string, now: number): boolean {
    this.groups.add(groupId)
    if (this.members.has(memberId)) return false
    this.members.set(memberId, now)
    return true
  }
}

/** A partition, whose topic Fetch requests identify by name or by id. */
export interface WatchedPartition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
}

export interface WatchedMember {
  readonly memberId: string
  readonly clientId: string
}

/**
 * Tracks which group members have started to fetch their assigned partitions. Until then, a
 * consumer without a committed offset may still look up the log end offset and skip earlier
 * records.
 */
export class FetchWatch implements RequestInterceptor {
  #now = 0
  #lastJoin = 0
  readonly #connections = new Map<Peer, Connection>()

  intercept(
    { context, request }: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const { apiKey, peer, clientId } = context
    const now = ++this.#now
    if (apiKey === ApiKey.Fetch) {
      this.#connection(peer, clientId).fetch(request as FetchRequest, now, this.#lastJoin)
    } else if (apiKey === ApiKey.SyncGroup) {
      const { groupId, memberId } = request as SyncGroupRequest
      if (this.#connection(peer, clientId).member(groupId, memberId, now)) this.#lastJoin = now
    } else if (apiKey === ApiKey.Heartbeat) {
      this.#connection(peer, clientId).groups.add((request as { groupId: string }).groupId)
    } else if (
      apiKey === ApiKey.ConsumerGroupHeartbeat ||
      apiKey === ApiKey.StreamsGroupHeartbeat
    ) {
      const { groupId, memberId, memberEpoch } = request as HeartbeatRequest
      const connection = this.#connection(peer, clientId)
      if (memberEpoch === JOINING) connection.members.delete(memberId)
      if (connection.member(groupId, memberId, now)) this.#lastJoin = now
    }
    return proceed()
  }

  /** Returns the groups that a connection is used for, or else those of all connections with its client id. */
  groupsOf({ peer, clientId }: Pick<RequestContext, 'peer' | 'clientId'>): string[] {
    const own = this.#connections.get(peer)?.groups
    if (own !== undefined && own.size > 0) return [...own]
    const related = [...this.#connections.values()].filter((each) => each.clientId === clientId)
    return [...new Set(related.flatMap(({ groups }) => [...groups]))]
  }

  /** Whether a member has fetched from a partition since it joined. */
  isFetching(groupId: string, member: WatchedMember, partition: WatchedPartition): boolean {
    const joined = this.#joinedAt(member)
    return this.#fetching(groupId, member).some((connection) =>
      keysOf(partition).some((each) => connection.lastFetch(each) > joined),
    )
  }

  /** Returns the offset of the member's first fetch since it joined, if there was one. */
  startOffset(
    groupId: string,
    member: WatchedMember,
    partition: WatchedPartition,
  ): number | undefined {
    const joined = this.#joinedAt(member)
    const starts = this.#fetching(groupId, member).flatMap((connection) =>
      keysOf(partition).flatMap((each) => connection.startAfter(each, joined) ?? []),
    )
    return starts.sort((a, b) => a.at - b.at)[0]?.offset
  }

  #joinedAt({ memberId }: WatchedMember): number {
    const moments = [...this.#connections.values()].map(({ members }) => members.get(memberId) ?? 0)
    return Math.max(0, ...moments)
  }

  /**
   * Returns the connections on which a member may fetch, matched by client id and by the groups
   * they are used for.
   */
  #fetching(groupId: string, member: WatchedMember): Connection[] {
    return [...this.#connections.values()].filter(
      ({ clientId, groups }) =>
        clientId === member.clientId && (groups.size === 0 || groups.has(groupId)),
    )
  }

  #connection(peer: Peer, clientId: string | null): Connection {
    let connection = this.#connections.get(peer)
    if (connection === undefined) {
      connection = new Connection(clientId)
      this.#connections.set(peer, connection)
      peer.closeListeners.add(() => this.#connections.delete(peer))
    }
    return connection
  }
}

const key = (topic: string, topicId: string, partition: number): string =>
  topicId === ZERO_UUID ? `${topic}/${partition}` : `${topicId}/${partition}`

const keysOf = ({ topic, topicId, partition }: WatchedPartition): string[] => [
  key(topic, ZERO_UUID, partition),
  key('', topicId, partition),
]
