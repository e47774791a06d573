import type { Clock } from '../../../env/time/clock.ts'
import type { HandlerResponse, Peer, RequestContext } from '../../../network/handler.ts'
import type {
  Exchange,
  Proceed,
  RequestInterceptor,
  SentResponse,
} from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { DecodeError } from '../../../protocol/codec/index.ts'
import { decodeAssignment, decodeSubscribedTopics } from '../../../protocol/consumer-protocol.ts'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type { FindCoordinatorRequest } from '../../../protocol/schema/find-coordinator.ts'
import type { JoinGroupRequest } from '../../../protocol/schema/join-group.ts'
import type { LeaveGroupRequest } from '../../../protocol/schema/leave-group.ts'
import type { OffsetFetchRequest } from '../../../protocol/schema/offset-fetch.ts'
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/schema/streams-group-heartbeat.ts'
import type { SyncGroupRequest, SyncGroupResponse } from '../../../protocol/schema/sync-group.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import {
  attribute,
  type Candidate,
  type MemberIdentity,
  mayBelongTo,
  openingOf,
  type Senders,
} from '../attribution.ts'
import type { FetchPosition } from '../history/fetch-position.ts'
import type { FetchTracker } from '../history/fetch-tracker.ts'
import { ClientIds } from './client-ids.ts'
import {
  type Joining,
  type Moment,
  partitionKey,
  WatchedConnection,
  type WatchedPartition,
} from './watched-connection.ts'

type HeartbeatRequest = ConsumerGroupHeartbeatRequest | StreamsGroupHeartbeatRequest

/** Member epoch of a join request (KIP-848). */
const JOINING = 0
/** Number of remembered closed connections of members. */
const MAX_CLOSED = 100
const MAX_MEMBERS = 10_000
/** Maximum number of tracked partitions per connection. */
const MAX_PARTITIONS = 100_000
/** Time in ms after a join from which a fetch counts for a member, although another consumer may have sent it. */
export const UNDECIDED_MS = 2000

export interface Reader {
  readonly connection: WatchedConnection
  readonly position: FetchPosition
}

/** The client of a group, with or without a membership. */
export type GroupClient = Omit<MemberIdentity, 'memberId'>

/** A member's first join. Its earlier fetches do not count. */
export interface Join extends Moment {
  /** When the connection on which it joined was first used by a member. */
  readonly connectedAt: number
  /** Whether it has received partitions. `atMs` is then the time of the first ones. */
  readonly isAssigned?: boolean
}

/** The join of a member that is older than the watch. */
const UNSEEN_JOIN: Join = { at: -1, atMs: -Infinity, connectedAt: -1 }

export interface FetchWatchOptions {
  /** The pacing clock. */
  readonly clock: Clock
  readonly fetchesOf: (nodeId: number, peer: Peer) => FetchTracker
  readonly topicName: (id: string) => string | undefined
}

/** Relates the fetching connections to group members. A {@link FetchTracker} has each connection's positions. */
export class FetchWatch implements RequestInterceptor {
  /** For the trackers, which see each request before this interceptor counts it. */
  readonly tracking = { now: 1, lastJoin: 0, maxPartitions: MAX_PARTITIONS }
  readonly clientIds = new ClientIds()
  /** Called when a connection has closed. */
  onClose: ((connection: WatchedConnection) => void) | undefined
  readonly #connections = new Map<Peer, WatchedConnection>()
  /** The closed connections of members. */
  readonly #closed: WatchedConnection[] = []
  /** By member id. */
  readonly #joins = new Map<string, Join>()
  readonly options: FetchWatchOptions

  constructor(options: FetchWatchOptions) {
    this.options = options
  }

  intercept(
    exchange: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const { context, request } = exchange
    this.tracking.now++
    switch (context.apiKey) {
      case ApiKey.Metadata:
        this.clientIds.requestedMetadata(context.clientId ?? '')
        break
      case ApiKey.FindCoordinator:
        this.#findCoordinator(context.clientId ?? '', request as FindCoordinatorRequest)
        break
      case ApiKey.Fetch:
        this.#fetch(this.#connection(exchange))
        break
      case ApiKey.JoinGroup:
        this.#connection(exchange).beginJoin(joiningIn(request as JoinGroupRequest))
        break
      case ApiKey.SyncGroup:
        this.#join(exchange)
        break
      case ApiKey.Heartbeat:
      case ApiKey.ShareGroupHeartbeat:
        this.#member(exchange)
        break
      case ApiKey.LeaveGroup:
        this.#leave(request as LeaveGroupRequest)
        break
      case ApiKey.OffsetFetch:
        this.#connection(exchange).offsetFetch(request as OffsetFetchRequest, this.now)
        break
      case ApiKey.ConsumerGroupHeartbeat:
      case ApiKey.StreamsGroupHeartbeat:
        this.#epochHeartbeat(exchange)
    }
    return proceed()
  }

  /** Notes the assignment in a response. */
  responded({ context, request }: Exchange, { response }: SentResponse): void {
    const assigned = assignmentIn(context.apiKey, response)
    if (assigned === undefined) return
    const members = this.#connections.get(context.peer)?.members
    const member = members?.get((request as HeartbeatRequest).groupId)
    if (member === undefined) return
    const join = this.#joins.get(member.memberId)
    if (join !== undefined && !join.isAssigned && assigned.length > 0) {
      this.#joins.set(member.memberId, { ...join, atMs: this.#moment.atMs, isAssigned: true })
    }
    // The assignment and the Fetch requests can identify a topic differently.
    const byName = (partition: string): string =>
      partition.replace(/^[^/]+/, (topic) => this.options.topicName(topic) ?? topic)
    const names = new Set(assigned.map(byName))
    const partitions = { has: (partition: string) => names.has(byName(partition)) }
    members!.set(member.groupId, { ...member, partitions })
  }

  /** Attributes a connection to the members that are connected to their coordinators. */
  sendersOf(peer: Peer): Senders | undefined {
    const connection = this.#connections.get(peer)
    if (connection === undefined) return undefined
    const all = this.#open(connection.clientId)
    const members = new Map<string, Candidate>()
    // franz-go joins on one connection, and sends heartbeats on another.
    for (const member of all.flatMap((each) => [...each.members.values()])) {
      if (member.partitions || !members.has(member.memberId)) members.set(member.memberId, member)
    }
    return attribute(connection, all, [...members.values()])
  }

  #findCoordinator(clientId: string, { key, coordinatorKeys }: FindCoordinatorRequest): void {
    for (const groupId of key ? [key] : coordinatorKeys)
      this.clientIds.foundCoordinator(clientId, groupId)
  }

  #member(exchange: Exchange): WatchedConnection {
    const { groupId, memberId } = exchange.request as HeartbeatRequest
    const connection = this.#connection(exchange)
    connection.firstMemberAt ??= this.now
    if (memberId && !connection.memberIds.has(memberId)) this.#reconnected(memberId)
    connection.addMember(groupId, memberId)
    this.clientIds.joined(connection.clientId)
    return connection
  }

  /** A reader that opened while a member had no connection to its coordinator can be that member's. */
  #reconnected(memberId: string): void {
    const previous = this.#closed.findLast(({ memberIds }) => memberIds.has(memberId))
    if (previous === undefined) return
    for (const each of this.#open(previous.clientId)) {
      if (each.firstSeen >= previous.closedAt!) each.isSurplus = false
    }
  }

  #join(exchange: Exchange): void {
    const { memberId } = exchange.request as SyncGroupRequest
    const connection = this.#member(exchange)
    connection.hasJoined = true
    connection.isJoining = false
    if (!this.#joins.has(memberId)) this.#addJoin(memberId, connection)
  }

  #addJoin(memberId: string, connection: WatchedConnection): void {
    const connectedAt = connection.firstMemberAt!
    evictOldest(this.#joins.set(memberId, { ...this.#moment, connectedAt }), MAX_MEMBERS)
    this.tracking.lastJoin = this.now
  }

  #epochHeartbeat(exchange: Exchange): void {
    const { groupId, memberId, memberEpoch, subscribedTopicNames } =
      exchange.request as ConsumerGroupHeartbeatRequest
    const connection = this.#member(exchange)
    if (memberEpoch === JOINING) {
      connection.hasJoined = true
      connection.beginJoin({
        groupId,
        memberId,
        topics: subscribedTopicNames ?? [],
        isClassic: false,
      })
    }
    if (memberEpoch < JOINING) this.#leave({ memberId })
    // In version 0, a member joins without an id.
    const isNew = connection.hasJoined && !this.#joins.has(memberId)
    if (memberEpoch === JOINING || isNew) this.#addJoin(memberId, connection)
  }

  #leave({ memberId = '', members = [] }: Partial<LeaveGroupRequest>): void {
    const ids = [memberId, ...members.map((each) => each.memberId)].filter(Boolean)
    for (const connection of this.connections) {
      connection.hasLeft ||= ids.some((id) => connection.memberIds.has(id))
    }
  }

  #fetch(connection: WatchedConnection): void {
    if (connection.hasFetched || connection.fetches.positions.length === 0) return
    connection.hasFetched = true
    this.clientIds.fetched(connection.clientId)
    Object.assign(
      connection,
      openingOf(this.#open(connection.clientId), this.parallelReaders(connection)),
    )
    if (this.#isContested(connection)) connection.openedFor = undefined
  }

  /** Whether another group's consumer has looked up its first offsets since the join that would explain a reader. */
  #isContested(reader: WatchedConnection): boolean {
    const { openedFor, clientId, groupIds } = reader
    if (openedFor === undefined || groupIds.size > 0) return false
    const all = this.#open(clientId)
    const joinedAt = Math.max(
      ...all.filter((each) => each.groupIds.has(openedFor)).map((each) => each.firstMemberAt!),
    )
    return all.some(({ offsetsGroupId, assigned }) => {
      const [firstRequestAt = -1] = assigned.values()
      return offsetsGroupId !== openedFor && firstRequestAt > joinedAt && reader.serves(assigned)
    })
  }

  #open(clientId: string): readonly WatchedConnection[] {
    return this.connections.filter((each) => each.clientId === clientId && each.isOpen)
  }

  get #moment(): Moment {
    return { at: this.now, atMs: this.options.clock.monotonicMs() }
  }

  /** The open connections that have fetched or requested offsets, or that a member has used. */
  get connections(): readonly WatchedConnection[] {
    return [...this.#connections.values()]
  }

  /** Whether a member of a stable group has yet to request its first assignment. */
  isJoining({ groupId, memberId, clientId }: MemberIdentity): boolean {
    if (this.#joins.has(memberId)) return false
    return [...this.#closed, ...this.connections].some(
      (each) =>
        each.isJoining &&
        each.clientId === clientId &&
        each.latestJoin!.groupId === groupId &&
        [memberId, ''].includes(each.latestJoin!.memberId),
    )
  }

  joinOf(memberId: string): Join {
    return this.#joins.get(memberId) ?? UNSEEN_JOIN
  }

  /** Whether a connection has one of a client's ids, and is not known to be another group's. */
  mayFetchFor(connection: WatchedConnection, client: GroupClient): boolean {
    return mayBelongTo(connection, client) || this.clientIds.isSecondId(connection.clientId, client)
  }

  /** The same for a consumer that does not join, and that the order of connections therefore cannot identify. */
  mayFetchWithoutJoining(connection: WatchedConnection, client: GroupClient): boolean {
    return (
      (connection.clientId === client.clientId && connection.groupIds.size === 0) ||
      this.mayFetchFor(connection, client)
    )
  }

  /** Returns the groups that a connection is used for, or else those of all connections with its client id. */
  groupsOf({ peer, clientId }: Pick<RequestContext, 'peer' | 'clientId'>): string[] {
    const own = this.#connections.get(peer)?.groupIds
    if (own !== undefined && own.size > 0) return [...own]
    const related = this.connections.filter((each) => each.clientId === (clientId ?? ''))
    return [...new Set(related.flatMap(({ groupIds }) => [...groupIds]))]
  }

  /** The current time, as a request count. */
  get now(): number {
    return this.tracking.now - 1
  }

  /** Returns a member's connections to its coordinator, except those that it has closed. */
  connectionsOf(memberId: string): readonly WatchedConnection[] {
    const dropped = this.#closed.filter(({ peer }) => peer.clientClosedMs === undefined)
    return [...dropped, ...this.connections].filter(({ memberIds }) => memberIds.has(memberId))
  }

  /** Returns all of a member's recent connections to its coordinator, also during its first join. */
  coordinatorConnections({
    groupId,
    memberId,
    clientId,
  }: MemberIdentity): readonly WatchedConnection[] {
    const all = [...this.#closed, ...this.connections]
    const named = all.filter(
      (each) => each.memberIds.has(memberId) || each.latestJoin?.memberId === memberId,
    )
    if (named.length > 0) return named
    // Before version 4, a client joins without an id.
    return this.#open(clientId).filter(
      ({ latestJoin, memberIds }) =>
        latestJoin?.groupId === groupId && latestJoin.memberId === '' && memberIds.size === 0,
    )
  }

  /** Whether any open connection has been used by a member. */
  get hasMembers(): boolean {
    return this.connections.some(({ members }) => members.size > 0)
  }

  /** Returns the connections whose latest Fetch covers a partition. */
  readersOf(partition: WatchedPartition): readonly Reader[] {
    return readersAmong(this.connections, partition).filter(({ position }) => position.isFetched)
  }

  /** Whether a member has requested its offsets, or may have fetched. */
  mayHavePosition(member: MemberIdentity): boolean {
    return [...this.#closed, ...this.#connections.values()].some((each) => {
      if (each.memberIds.has(member.memberId) && each.assigned.size > 0) return true
      return each.hasFetched && this.mayFetchFor(each, member)
    })
  }

  /** Notes that a removed member has rejoined and requested its offsets. Its earlier fetches no longer count. */
  completeRejoin(memberId: string, earlier: ReadonlySet<WatchedConnection>): void {
    this.tracking.lastJoin = this.now
    this.#joins.set(memberId, { ...this.joinOf(memberId), at: this.now })
    for (const connection of this.connectionsOf(memberId)) {
      connection.rejoined = this.#moment
      // Its OffsetFetch was delayed until now, and must not appear to precede the join.
      connection.offsetsRequestedAt = this.now
      for (const each of earlier) connection.continueFrom(each)
    }
  }

  /**
   * Whether a connection fetches for a member that has rejoined since `moment`. Each such member accounts for one
   * connection that has moved back to a lower offset or, if positions are unchanged, for one that still fetches.
   */
  isRejoinedReader(reader: WatchedConnection, moment: number): boolean {
    const { broker, clientId } = reader
    const all = this.#open(clientId)
    const members = all.filter((each) => each.rejoined.at > moment && reader.mayServe(each))
    if (members.length === 0) return false
    const since = Math.min(...members.map(({ rejoined }) => rejoined.at))
    const candidates = all.filter(
      (each) => each.broker === broker && members.some((member) => each.mayServe(member)),
    )
    if (reader.fetches.rewoundAt > since) {
      return candidates.filter(({ fetches }) => fetches.rewoundAt > since).length <= members.length
    }
    // The members' own readers need time to start.
    const lastRejoinMs = Math.max(...members.map(({ rejoined }) => rejoined.atMs))
    if (this.options.clock.monotonicMs() - lastRejoinMs < UNDECIDED_MS) return false
    const isActive = (position: FetchPosition): boolean =>
      position.runs.some(({ at }) => at > since) &&
      members.some(({ assigned }) => assigned.has(partitionKey(position)))
    const active = candidates.filter(({ fetches }) => fetches.positions.some(isActive))
    return active.includes(reader) && active.length <= members.length
  }

  /** Returns undefined if it is none of the {@link connections}. */
  connection(peer: Peer): WatchedConnection | undefined {
    return this.#connections.get(peer)
  }

  /**
   * Returns the connections, including the given one, that would fetch its partitions with its client id. kafka-go
   * has a connection for each partition.
   */
  parallelReaders({
    broker,
    clientId,
    partitions,
  }: WatchedConnection): readonly WatchedConnection[] {
    return this.#open(clientId).filter((each) => each.broker === broker && each.serves(partitions))
  }

  /** Whether a member requested its committed offsets before its group's readers began to fetch. */
  startsFromCommitted(groupId: string, memberId: string): boolean {
    const all = this.connections
    const first = (times: ReadonlyMap<string, number>): number =>
      times.values().next().value ?? Infinity
    const own = all.filter(({ memberIds }) => memberIds.has(memberId))
    const readers = all.filter(({ openedFor }) => openedFor === groupId)
    const requestedAt = Math.min(...own.map(({ assigned }) => first(assigned)))
    return requestedAt < Math.min(...readers.map(({ fetches }) => fetches.positions[0]!.firstAt))
  }

  #connection({ nodeId, context: { peer, clientId } }: Exchange): WatchedConnection {
    let connection = this.#connections.get(peer)
    if (connection === undefined) {
      const fetches = this.options.fetchesOf(nodeId, peer)
      connection = new WatchedConnection(peer, nodeId, clientId ?? '', this.now, fetches)
      this.#connections.set(peer, connection)
      peer.closeListeners.add(() => this.#close(peer))
    }
    connection.lastAt = this.now
    return connection
  }

  #close(peer: Peer): void {
    const connection = this.#connections.get(peer)!
    this.#connections.delete(peer)
    connection.closedAt = this.now
    if (connection.hasFetched) this.clientIds.readerClosed(connection.clientId, this.now)
    this.onClose?.(connection)
    if (connection.memberIds.size === 0 && connection.latestJoin === undefined) return
    this.#closed.push(connection)
    if (this.#closed.length > MAX_CLOSED) this.#closed.shift()
  }
}

/** Returns the partitions that a response assigns, or undefined if it has no consumer's assignment. */
function assignmentIn(apiKey: number, response: unknown): readonly string[] | undefined {
  if (apiKey === ApiKey.ConsumerGroupHeartbeat) {
    const { assignment } = response as Partial<ConsumerGroupHeartbeatResponse>
    return assignment?.topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => partitionKey({ topic: topicId, partition })),
    )
  }
  if (apiKey !== ApiKey.SyncGroup) return undefined
  const { assignment } = response as Partial<SyncGroupResponse>
  if (!assignment?.length) return undefined
  try {
    return decodeAssignment(assignment).assignedPartitions.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => partitionKey({ topic, partition })),
    )
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

function joiningIn({
  groupId,
  memberId,
  protocolType,
  protocols: [protocol],
}: JoinGroupRequest): Joining {
  const join = { groupId, memberId, topics: [], isClassic: true }
  try {
    const isConsumer = protocolType === 'consumer' && protocol !== undefined
    return isConsumer ? { ...join, topics: decodeSubscribedTopics(protocol.metadata) } : join
  } catch (error) {
    if (error instanceof DecodeError) return join
    throw error
  }
}

/** Returns the connections that have ever fetched a partition. */
export function readersAmong(
  connections: readonly WatchedConnection[],
  partition: WatchedPartition,
): Reader[] {
  const readers: Reader[] = []
  for (const connection of connections) {
    const position = connection.positionIn(partition)
    if (position !== undefined) readers.push({ connection, position })
  }
  return readers
}
