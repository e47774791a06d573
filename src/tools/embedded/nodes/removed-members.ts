import { type Clock, pause } from '../../../env/time/clock.ts'
import type { HandlerResponse, Peer } from '../../../network/handler.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { ConsumerGroupHeartbeatResponse } from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type { FetchRequest } from '../../../protocol/schema/fetch.ts'
import type { LeaveGroupRequest } from '../../../protocol/schema/leave-group.ts'
import { isPromise } from '../../../util/is-promise.ts'
import type { GroupDescription } from '../../admin/views.ts'
import { mayBelongTo } from '../../diagnostics/attribution.ts'
import type { FetchWatch } from '../../diagnostics/watch/fetch-watch.ts'
import { ControlledFetch, type FetchControls } from '../faults/fetch-controls.ts'
import {
  type Absence,
  type AbsenceState,
  type Absentee,
  hasDisconnected,
  hasExpired,
  isConnected,
  SESSION_TIMEOUT_MS,
  stateOf,
} from './absentee.ts'

/** Maximum number of remembered members. The oldest are evicted first. */
const MAX_MEMBERS = 10_000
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
  private readonly watch: FetchWatch
  private readonly fetches: FetchControls
  private readonly clock: Clock

  /**
   * @param watch must see each request first
   * @param clock the pacing clock
   */
  constructor(watch: FetchWatch, fetches: FetchControls, clock: Clock) {
    this.watch = watch
    this.fetches = fetches
    this.clock = clock
  }

  add({ groupId, type, members }: GroupDescription): void {
    for (const each of this.#absentees) {
      // It is one of the members again.
      if (each.groupId === groupId && each.newMemberId !== undefined) this.#absentees.delete(each)
    }
    for (const { memberId, clientId, subscription, assignment } of members) {
      if (type !== 'classic') addBounded(this.#unnotified, key(groupId, memberId))
      const connections = this.watch.coordinatorConnections({ groupId, memberId, clientId })
      // A member that was still rejoining after the previous reset is known already.
      const known = [...this.#absentees].find(
        (each) =>
          each.groupId === groupId &&
          each.removedAt < this.watch.now &&
          connections.some((connection) => each.connections.has(connection)),
      )
      if (known !== undefined) known.memberId = memberId
      if (known !== undefined || connections.length === 0) continue
      const isOpen = connections.some(({ closedAt }) => closedAt === undefined)
      const joins = connections.flatMap(({ latestJoin }) =>
        latestJoin?.groupId === groupId ? latestJoin.topics : [],
      )
      addBounded(this.#absentees, {
        groupId,
        memberId,
        clientId,
        hasPosition:
          type !== 'share' && this.watch.mayHavePosition({ groupId, memberId, clientId }),
        isAlone: members.length === 1,
        requestsOffsets: this.watch.startsFromCommitted(groupId, memberId),
        topics: new Set([
          ...(subscription.length > 0 ? subscription : joins),
          ...assignment.map(({ topic }) => topic),
        ]),
        connections: new Set(connections),
        failedPeers: type === 'classic' ? new Set<Peer>() : undefined,
        withheldPeers: new Set<Peer>(),
        removedAt: this.watch.now,
        newcomerAt: Number.POSITIVE_INFINITY,
        deadlineMs: this.clock.monotonicMs() + (isOpen ? SESSION_TIMEOUT_MS : REJOIN_TIMEOUT_MS),
      })
    }
    // A waiting fetch usually fails with its topic, which makes kafkajs rejoin immediately. It can also outlast
    // the reset, and would then read the new topic.
    for (const exchange of this.fetches.inFlight.values()) this.#withhold(exchange)
  }

  /** Returns the members that have neither rejoined nor clearly gone. */
  absences(): readonly Absence[] {
    this.#prune()
    return [...this.#absentees]
      .map((each) => ({ groupId: each.groupId, topics: each.topics, state: this.#stateOf(each) }))
      .filter(({ state }) => state !== 'gone')
  }

  /** Forgets the lost members that have no connection to a coordinator, once a wait has reported them. */
  forgetLost(): void {
    for (const each of this.#absentees) {
      if (!isConnected(each) && this.#stateOf(each) === 'lost') this.#absentees.delete(each)
    }
  }

  /** Returns a sentence for each group and client id for which records are being withheld. */
  describeWithholding(): readonly string[] {
    const sentences = this.#current()
      .filter(({ withheldPeers }) => [...withheldPeers].some((peer) => !peer.hasEnded))
      .map(
        ({ clientId, groupId }) =>
          `Records are being withheld from ${clientId ? `client id ${clientId}` : 'a client without an id'} until its member of group ${groupId} has rejoined after the reset. Close that consumer before the reset, or use keep-topics.`,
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
    if (apiKey === ApiKey.SyncGroup) return this.#join(exchange, proceed)
    if (apiKey === ApiKey.LeaveGroup) this.#leave(exchange)
    if (apiKey === ApiKey.OffsetCommit) this.#checkCommit(exchange)
    return proceed()
  }

  #stateOf(member: Absentee): AbsenceState {
    return stateOf(member, this.watch, this.clock.monotonicMs())
  }

  /** A member that seems gone is remembered for a time, because it may only be reconnecting. */
  #prune(): void {
    const nowMs = this.clock.monotonicMs()
    for (const each of this.#absentees) {
      const hasRejoined = each.newMemberId !== undefined && nowMs >= each.deadlineMs
      const isGone =
        hasExpired(each, nowMs) &&
        !isConnected(each) &&
        (!hasDisconnected(each) || this.#stateOf(each) === 'gone')
      if (hasRejoined || isGone) this.#absentees.delete(each)
    }
  }

  /** Returns the expected members. The others no longer delay any client, but can still commit or rejoin. */
  #current(): readonly Absentee[] {
    this.#prune()
    const nowMs = this.clock.monotonicMs()
    return [...this.#absentees].filter((each) => nowMs < each.deadlineMs && !hasDisconnected(each))
  }

  /** Returns the member that sent a request to the coordinator, and notes its connection. */
  #sender({ context: { peer }, request }: Exchange): Absentee | undefined {
    const { groupId, memberId } = request as MemberRequest
    const connection = this.watch.connection(peer)
    if (connection === undefined) return undefined
    const members = [...this.#absentees].filter((each) => each.groupId === groupId)
    const member =
      members.find((each) => each.memberId === memberId || each.newMemberId === memberId) ??
      members.find(({ connections }) => connections.has(connection))
    member?.connections.add(connection)
    return member
  }

  /** Returns the disconnected member whose place a joining client takes. It is that member, or its successor. */
  #reconnected({ context, request }: Exchange): Absentee | undefined {
    const { groupId } = request as MemberRequest
    const connection = this.watch.connection(context.peer)!
    const topics = connection.latestJoin?.topics ?? []
    const member = [...this.#absentees]
      .filter((each) => each.groupId === groupId && each.clientId === connection.clientId)
      .filter(
        (each) =>
          topics.length === 0 ||
          [...each.topics].every((topic) => topics.includes(topic)) ||
          !hasDisconnected(each),
      )
      .find(({ connections }) => [...connections].some(({ closedAt }) => closedAt !== undefined))
    if (member === undefined) return undefined
    if (this.#stateOf(member) === 'gone') member.hasPosition = false
    member.connections.add(connection)
    return member
  }

  #heartbeat(exchange: Exchange): void {
    const member = this.#sender(exchange)
    if (member === undefined || member.newMemberId !== undefined) return
    member.deadlineMs = Math.min(member.deadlineMs, this.clock.monotonicMs() + REJOIN_TIMEOUT_MS)
  }

  #joining(exchange: Exchange): void {
    const member = this.#sender(exchange) ?? this.#reconnected(exchange)
    if (member !== undefined) member.deadlineMs = this.clock.monotonicMs() + SESSION_TIMEOUT_MS
    for (const each of this.#withClientId(exchange)) each.failedPeers = undefined
  }

  /** Only a successful response makes the client a member again. */
  #join(exchange: Exchange, proceed: Proceed): Response {
    const member = this.#sender(exchange) ?? this.#reconnected(exchange)
    const complete = (response: HandlerResponse<unknown>): HandlerResponse<unknown> => {
      if (!(response as { readonly errorCode?: number }).errorCode) this.#joined(exchange, member)
      return response
    }
    const result = proceed()
    return isPromise(result) ? result.then(complete) : complete(result)
  }

  #joined(exchange: Exchange, member: Absentee | undefined): void {
    const { groupId, memberId } = exchange.request as MemberRequest
    const namesakes = this.#withClientId(exchange)
    if (member?.hasPosition || member?.memberId === memberId) addBounded(this.#returned, memberId)
    for (const each of this.#absentees) {
      if (each !== member && each.groupId === groupId) each.isAlone = false
    }
    if (member === undefined) {
      for (const each of namesakes) each.newcomerAt = Math.min(each.newcomerAt, this.watch.now)
    } else if (member.hasPosition) {
      member.newMemberId = memberId
      const timeoutMs =
        member.isAlone && member.requestsOffsets
          ? OFFSET_FETCH_TIMEOUT_MS
          : OPTIONAL_OFFSET_FETCH_TIMEOUT_MS
      member.deadlineMs = this.clock.monotonicMs() + timeoutMs
    } else this.#absentees.delete(member)
  }

  /** Completes a rejoin, after the obsolete fetches on the member's other connections have arrived. */
  #offsetFetch(peer: Peer, proceed: Proceed): Response {
    const members = this.#current().filter(
      (each) => each.newMemberId && each.connections.has(this.watch.connection(peer)!),
    )
    if (members.length === 0) return proceed()
    for (const member of members) member.deadlineMs = this.clock.monotonicMs() + REJOIN_TIMEOUT_MS
    return this.#awaitObsoleteFetches().then(() => {
      for (const member of members) {
        if (this.#absentees.delete(member))
          this.watch.completeRejoin(member.newMemberId!, member.connections)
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

  #leave({ context, request }: Exchange): void {
    const { memberId, members = [] } = request as Partial<LeaveGroupRequest>
    const ids = new Set([memberId, ...members.map((each) => each.memberId)].filter(Boolean))
    const connection = this.watch.connection(context.peer)
    // A member can leave with the id of an unfinished join.
    const join = connection?.latestJoin
    const endsJoin = (member: Absentee): boolean =>
      join?.groupId === member.groupId &&
      ids.has(join.memberId) &&
      member.connections.has(connection!)
    for (const each of this.#absentees) {
      if (ids.has(each.memberId) || ids.has(each.newMemberId) || endsJoin(each))
        this.#absentees.delete(each)
    }
  }

  /** aiokafka commits without a member id before it rejoins, which an empty group would accept. */
  #checkCommit(exchange: Exchange): void {
    const { groupId, memberId } = exchange.request as MemberRequest
    if (memberId !== '') return
    const isReconnecting = (member: Absentee): boolean =>
      member.groupId === groupId &&
      member.clientId === (exchange.context.clientId ?? '') &&
      [...member.connections].some(({ peer }) => peer.clientClosedMs !== undefined) &&
      this.#stateOf(member) !== 'gone'
    if (this.#sender(exchange) === undefined && ![...this.#absentees].some(isReconnecting)) return
    throw new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID)
  }

  /**
   * Apache Kafka cannot delete a group with members, so clients treat GROUP_ID_NOT_FOUND as fatal (librdkafka)
   * or as the end of their membership. They get UNKNOWN_MEMBER_ID instead, which makes them rejoin.
   */
  #epochHeartbeat(exchange: Exchange, proceed: Proceed): Response {
    const { groupId, memberId, memberEpoch } = exchange.request as MemberRequest
    if (memberEpoch > 0) this.#heartbeat(exchange)
    if (memberEpoch < 0) this.#leave(exchange)
    const result = memberEpoch === 0 ? this.#join(exchange, proceed) : proceed()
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
    const readers = this.watch.parallelReaders(connection)
    const hasOtherReader = readers.some(
      (each) => each !== connection && each.openedFor === member.groupId,
    )
    if (connection.isSurplus && member.isAlone && hasOtherReader) return false
    if (this.watch.isRejoinedReader(connection, member.removedAt)) return false
    if (connection.firstSeen <= member.removedAt) return true
    if (connection.firstSeen >= member.newcomerAt || hasOtherReader) return false
    // A new connection can be a member's only if one of them has no reader.
    const topics = connection.fetches.positions.map(({ topic }) => topic)
    const members = this.#withClientId(exchange).filter(
      (each) => connection.fetches.usesTopicIds || topics.some((topic) => consume([each], topic)),
    ).length
    return readers.filter(({ firstSeen }) => firstSeen <= member.removedAt).length < members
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
