import type { GroupDescription } from '../../admin/views.js'
import { type Clock, pause } from '../../env/time/clock.js'
import type { HandlerResponse, Peer } from '../../network/handler.js'
import type { Exchange, Proceed, RequestInterceptor } from '../../network/interceptor.js'
import { mayBelongTo } from '../../observe/attribution.js'
import type { FetchWatch } from '../../observe/fetch-watch.js'
import { ApiKey } from '../../protocol/api-keys.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import type { ConsumerGroupHeartbeatResponse } from '../../protocol/schema/consumer-group-heartbeat.js'
import type { FetchRequest } from '../../protocol/schema/fetch.js'
import type { LeaveGroupRequest } from '../../protocol/schema/leave-group.js'
import { ControlledFetch, type FetchControls } from '../faults/fetch-controls.js'

/** Maximum number of remembered members. The oldest are evicted first. */
const MAX_MEMBERS = 10_000
/** Time in ms after which a member that sends no heartbeat counts as gone: Kafka's default session timeout. */
const SESSION_TIMEOUT_MS = 45_000
/** Time in ms that a member has to reconnect, or to start rejoining after its heartbeat has failed. */
const REJOIN_TIMEOUT_MS = 5000
/** Time in ms that a member has to request its offsets after it has joined, if it is expected to. */
const OFFSET_FETCH_TIMEOUT_MS = 5000
/** The same for a member that may get no partitions, or that stores its offsets elsewhere. */
const OPTIONAL_OFFSET_FETCH_TIMEOUT_MS = 1000
/** Maximum wait in ms of a withheld fetch. kafkajs sends heartbeats only between fetches. */
const WITHHELD_WAIT_MS = 50
const WAIT_STEP_MS = 10

/** The heartbeats of groups with server-side assignment, with which members also join and leave. */
const EPOCH_HEARTBEATS: ReadonlySet<number> = new Set([
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
])

type Response = HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>

interface MemberRequest {
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
}

/** A removed member that has not rejoined. Times without a unit are those of {@link FetchWatch}. */
interface Absentee {
  readonly groupId: string
  readonly memberId: string
  readonly clientId: string
  /** Whether it may send Fetch requests with obsolete offsets. */
  readonly hasPosition: boolean
  /** Whether it was its group's only member, and no other has joined. */
  isAlone: boolean
  /** Whether it requested its committed offsets before its first fetch. */
  readonly requestsOffsets: boolean
  /** Empty if they are unknown, as during a rebalance. */
  readonly topics: ReadonlySet<string>
  /** Its connections to the coordinator. */
  readonly peers: Set<Peer>
  /** The connections on which a fetch has been failed; undefined once a client with its id has begun to join. */
  failedPeers: Set<Peer> | undefined
  /** The connections from whose latest fetch its topics were withheld. */
  readonly withheldPeers: Set<Peer>
  readonly removedAt: number
  /** When a new member with its client id joined. Later connections are taken to be that member's. */
  newcomerAt: number
  deadlineMs: number
  /** Its id once it is in the group again. Fetches from its old position can still be in flight. */
  newMemberId?: string
}

/**
 * Fences the live members whose group a reset deleted, until they have rejoined. Their positions refer to
 * deleted topics, so they must neither read from them nor commit them.
 */
export class RemovedMembers implements RequestInterceptor {
  readonly #absentees = new Set<Absentee>()
  /** Members with server-side assignment that have sent no heartbeat since their removal. */
  readonly #unnotified = new Set<string>()
  /** The ids with which removed members have joined again. */
  readonly #returned = new Set<string>()

  /**
   * @param watch must see each request first
   * @param clock the pacing clock
   */
  constructor(
    private readonly watch: FetchWatch,
    private readonly fetches: FetchControls,
    private readonly clock: Clock,
  ) {}

  add({ groupId, type, members }: GroupDescription): void {
    for (const each of this.#absentees) {
      // It is one of the members again.
      if (each.groupId === groupId && each.newMemberId !== undefined) this.#absentees.delete(each)
    }
    for (const { memberId, clientId, subscription, assignment } of members) {
      if (type !== 'classic') addBounded(this.#unnotified, key(groupId, memberId))
      const connections = this.watch.connectionsOf(memberId)
      const peers = new Set(connections.map(({ peer }) => peer))
      const isConnected = [...peers].some((peer) => this.watch.connection(peer))
      addBounded(this.#absentees, {
        groupId,
        memberId,
        clientId,
        hasPosition:
          type !== 'share' && this.watch.mayHavePosition(groupId, { memberId, clientId }),
        isAlone: members.length === 1,
        requestsOffsets: this.watch.startsFromCommitted(groupId, memberId),
        topics: new Set([...subscription, ...assignment.map(({ topic }) => topic)]),
        peers,
        failedPeers: type === 'classic' ? new Set<Peer>() : undefined,
        withheldPeers: new Set<Peer>(),
        removedAt: this.watch.now,
        newcomerAt: Number.POSITIVE_INFINITY,
        deadlineMs:
          this.clock.monotonicMs() + (isConnected ? SESSION_TIMEOUT_MS : REJOIN_TIMEOUT_MS),
      })
    }
    // A waiting fetch usually fails with its topic, which makes kafkajs rejoin immediately. It can also outlast
    // the reset, and would then read the new topic.
    for (const exchange of this.fetches.inFlight.values()) this.#withhold(exchange)
  }

  /** Returns the ids of the groups that removed members have yet to rejoin. */
  rejoiningGroups(): Record<'expected' | 'overdue', readonly string[]> {
    return {
      expected: this.#current().map(({ groupId }) => groupId),
      overdue: this.#overdue().map(({ groupId }) => groupId),
    }
  }

  /** Returns a sentence for each group and client id for which records are being withheld. */
  describeWithholding(): readonly string[] {
    const sentences = this.#current()
      .filter(({ withheldPeers }) => [...withheldPeers].some((peer) => !peer.hasEnded))
      .map(
        ({ clientId, groupId }) =>
          `Records are being withheld from client id ${clientId} until its member of group ${groupId} has rejoined after the reset. Close that consumer before the reset, or use keep-topics.`,
      )
    return [...new Set(sentences)]
  }

  /** Whether a member has its new id, but may still be fetching from its old position. */
  isRejoining(memberId: string): boolean {
    return this.#current().some(({ newMemberId }) => newMemberId === memberId)
  }

  /** Whether a member had to join again because a reset removed it. */
  hasReturned(memberId: string): boolean {
    return this.#returned.has(memberId)
  }

  intercept(exchange: Exchange, proceed: Proceed): Response {
    if (this.#absentees.size + this.#unnotified.size === 0) return proceed()
    const { apiKey } = exchange.context
    if (apiKey === ApiKey.Fetch || apiKey === ApiKey.ShareFetch) {
      return this.#fetch(exchange, proceed)
    }
    if (EPOCH_HEARTBEATS.has(apiKey)) return this.#epochHeartbeat(exchange, proceed)
    if (apiKey === ApiKey.OffsetFetch) return this.#offsetFetch(exchange.context.peer, proceed)
    if (apiKey === ApiKey.Heartbeat) this.#heartbeat(exchange)
    if (apiKey === ApiKey.JoinGroup) this.#joining(exchange)
    if (apiKey === ApiKey.SyncGroup) this.#joined(exchange)
    if (apiKey === ApiKey.LeaveGroup) this.#leave(exchange.request as LeaveGroupRequest)
    if (apiKey === ApiKey.OffsetCommit) this.#checkCommit(exchange)
    return proceed()
  }

  /** Forgets the members that are gone, and returns those that are not overdue. */
  #current(): readonly Absentee[] {
    const nowMs = this.clock.monotonicMs()
    for (const each of this.#absentees) {
      // An overdue member no longer delays other clients, but can still commit or rejoin.
      const expiryMs = each.deadlineMs + (each.newMemberId === undefined ? SESSION_TIMEOUT_MS : 0)
      if (this.#hasDisconnected(each) || nowMs >= expiryMs) this.#absentees.delete(each)
    }
    return [...this.#absentees].filter(({ deadlineMs }) => nowMs < deadlineMs)
  }

  /** Returns the overdue members that are still connected. Their handler may be running. */
  #overdue(): readonly Absentee[] {
    const current = new Set(this.#current())
    return [...this.#absentees].filter(
      (each) => !current.has(each) && [...each.peers].some((peer) => this.watch.connection(peer)),
    )
  }

  /** A member that only the broker has disconnected will reconnect. */
  #hasDisconnected({ peers }: Absentee): boolean {
    if ([...peers].some((peer) => this.watch.connection(peer))) return false
    return peers.size === 0 || [...peers].some((peer) => peer.clientClosedMs !== undefined)
  }

  /** Returns the member that sent a request to the coordinator. */
  #sender({ context: { peer }, request }: Exchange): Absentee | undefined {
    const { groupId, memberId } = request as MemberRequest
    const members = [...this.#absentees].filter((each) => each.groupId === groupId)
    return (
      members.find((each) => each.memberId === memberId) ??
      members.find(({ peers }) => peers.has(peer))
    )
  }

  #heartbeat(exchange: Exchange): void {
    const member = this.#sender(exchange)
    if (member === undefined) return
    member.peers.add(exchange.context.peer)
    if (member.newMemberId !== undefined) return
    member.deadlineMs = Math.min(member.deadlineMs, this.clock.monotonicMs() + REJOIN_TIMEOUT_MS)
  }

  #joining(exchange: Exchange): void {
    for (const each of this.#withClientId(exchange)) each.failedPeers = undefined
    const member = this.#sender(exchange)
    if (member === undefined) return
    member.peers.add(exchange.context.peer)
    member.deadlineMs = this.clock.monotonicMs() + SESSION_TIMEOUT_MS
  }

  #joined(exchange: Exchange): void {
    const { groupId, memberId, memberEpoch = 0 } = exchange.request as MemberRequest
    const namesakes = this.#withClientId(exchange)
    const hasReconnected = (member: Absentee): boolean =>
      member.groupId === groupId && [...member.peers].some((peer) => !this.watch.connection(peer))
    const member = this.#sender(exchange) ?? namesakes.find(hasReconnected)
    if (member !== undefined) addBounded(this.#returned, memberId)
    for (const each of this.#absentees) {
      if (each !== member && each.groupId === groupId) each.isAlone = false
    }
    if (member === undefined) {
      for (const each of namesakes) each.newcomerAt = Math.min(each.newcomerAt, this.watch.now)
    } else if (member.hasPosition && memberEpoch >= 0) {
      member.newMemberId = memberId
      member.peers.add(exchange.context.peer)
      const timeoutMs =
        member.isAlone && member.requestsOffsets
          ? OFFSET_FETCH_TIMEOUT_MS
          : OPTIONAL_OFFSET_FETCH_TIMEOUT_MS
      member.deadlineMs = this.clock.monotonicMs() + timeoutMs
    } else this.#absentees.delete(member)
  }

  /** Completes a rejoin, after the obsolete fetches on the member's other connections have arrived. */
  #offsetFetch(peer: Peer, proceed: Proceed): Response {
    const members = this.#current().filter((each) => each.newMemberId && each.peers.has(peer))
    if (members.length === 0) return proceed()
    for (const member of members) member.deadlineMs = this.clock.monotonicMs() + REJOIN_TIMEOUT_MS
    return this.#awaitObsoleteFetches().then(() => {
      for (const member of members) {
        if (this.#absentees.delete(member)) this.watch.completeRejoin(member.newMemberId!)
      }
      return proceed()
    })
  }

  /** Waits in steps: after a stall of the event loop, one timer would fire before the sockets are read. */
  async #awaitObsoleteFetches(): Promise<void> {
    for (let ms = 0; ms < WITHHELD_WAIT_MS; ms += WAIT_STEP_MS) {
      await pause(this.clock, WAIT_STEP_MS)
    }
  }

  #withClientId({ context }: Exchange): readonly Absentee[] {
    return this.#current().filter(({ clientId }) => clientId === (context.clientId ?? ''))
  }

  #leave({ memberId, members }: LeaveGroupRequest): void {
    const ids = new Set([memberId, ...members.map((each) => each.memberId)])
    for (const each of this.#absentees) if (ids.has(each.memberId)) this.#absentees.delete(each)
  }

  /** aiokafka commits without a member id before it rejoins, which an empty group would accept. */
  #checkCommit(exchange: Exchange): void {
    const { memberId } = exchange.request as MemberRequest
    if (memberId !== '' || this.#sender(exchange) === undefined) return
    throw new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID)
  }

  /**
   * Apache Kafka cannot delete a group with members, so clients treat GROUP_ID_NOT_FOUND as fatal (librdkafka)
   * or as the end of their membership. They get UNKNOWN_MEMBER_ID instead, which makes them rejoin.
   */
  #epochHeartbeat(exchange: Exchange, proceed: Proceed): Response {
    const { groupId, memberId, memberEpoch } = exchange.request as MemberRequest
    // The other epochs join or leave the group.
    if (memberEpoch > 0) this.#heartbeat(exchange)
    else this.#joined(exchange)
    const result = proceed()
    if (!this.#unnotified.delete(key(groupId, memberId))) return result
    return Promise.resolve(result).then((settled) => {
      const response = settled as Partial<ConsumerGroupHeartbeatResponse>
      if (response.errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) return settled
      return {
        ...response,
        errorCode: ErrorCode.UNKNOWN_MEMBER_ID,
        errorMessage: `Member ${memberId} is not a member of group ${groupId}.`,
      }
    })
  }

  #fetch(exchange: Exchange, proceed: Proceed): Response {
    const senders = this.#withhold(exchange)
    if (senders.length === 0) return proceed()
    const { context } = exchange
    // The first fetch fails like one that was waiting during the reset.
    if (senders.every(({ failedPeers }) => failedPeers?.has(context.peer) === false)) {
      for (const { failedPeers } of senders) failedPeers?.add(context.peer)
      context.refusePartition ??= (topic) =>
        topic && consume(senders, topic) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : undefined
    }
    const request = exchange.request as FetchRequest
    return proceed({ ...request, maxWaitMs: Math.min(request.maxWaitMs, WITHHELD_WAIT_MS) })
  }

  /** Returns the removed members that may have sent a fetch, and withholds their topics from it. */
  #withhold(exchange: Exchange): readonly Absentee[] {
    const { fetchControl, peer } = exchange.context
    if (!(fetchControl instanceof ControlledFetch)) return []
    const senders: Absentee[] = []
    for (const member of this.#withClientId(exchange)) {
      if (!this.#maySend(member, exchange)) {
        member.withheldPeers.delete(peer)
        continue
      }
      senders.push(member)
      fetchControl.withheld.push((topic) => {
        const isWithheld = consume([member], topic)
        if (isWithheld) member.withheldPeers.add(peer)
        return isWithheld
      })
    }
    return senders
  }

  /** A Fetch request names no member, so this can also select another consumer with the same client id. */
  #maySend(member: Absentee, exchange: Exchange): boolean {
    const { context, request } = exchange
    if (context.apiKey === ApiKey.ShareFetch) {
      return member.memberId === (request as MemberRequest).memberId
    }
    const connection = this.watch.connection(context.peer)
    if (!member.hasPosition || !connection || !mayBelongTo(connection, member)) return false
    const hasOtherReader = this.watch.hasOtherReader(connection, member.groupId)
    if (connection.isSurplus && member.isAlone && hasOtherReader) return false
    if (this.watch.isRejoinedReader(connection, member.removedAt)) return false
    if (connection.firstSeen <= member.removedAt) return true
    if (connection.firstSeen >= member.newcomerAt || hasOtherReader) return false
    // A new connection can be a member's only if one of them has no reader.
    const members = this.#withClientId(exchange).length
    return this.watch.readerCount(connection, member.removedAt) < members
  }
}

const consume = (members: readonly Absentee[], topic: string): boolean =>
  members.some(({ topics }) => topics.size === 0 || topics.has(topic))

function addBounded<T>(set: Set<T>, item: T): void {
  set.add(item)
  if (set.size > MAX_MEMBERS) set.delete(set.values().next().value!)
}

/** Group ids can contain any character, so no separator is safe. */
const key = (groupId: string, memberId: string): string => JSON.stringify([groupId, memberId])
