import { ErrorCode, errorName } from '../../../protocol/errors.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/schema/consumer-group-heartbeat.ts'
import { formatDuration, listText } from '../../../util/format.ts'
import type {
  GroupExchange,
  GroupExchangeOf,
} from '../../diagnostics/diagnosis/evidence/group-exchanges.ts'
import {
  type Arrow,
  arrowsOf,
  byName,
  intersection,
  namesOf,
  type Rebalance,
  type RebalancedMember,
} from '../../diagnostics/diagnosis/evidence/rebalance.ts'

/** Epoch 0 joins the group. Negative epochs leave it, permanently or as a static member. */
const JOINING = 0
const isLeaving = (epoch: number): boolean => epoch < 0
const FENCING_ERRORS: readonly number[] = [
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
]
/** A member that misses this many heartbeats is presumed gone. */
const MAX_MISSED_HEARTBEATS = 3
const DEFAULT_INTERVAL_MS = 5000

type Heartbeat = GroupExchangeOf<'ConsumerGroupHeartbeat'>
type TopicPartitions = ConsumerGroupHeartbeatRequest['topicPartitions']

/** A member's last known state. */
interface Member {
  epoch: number
  /** Undefined if the assignment predates the capture. */
  assigned: readonly string[] | undefined
  topics: string
  owned: string
  lastMs: number
  intervalMs: number
}

interface Step {
  readonly exchange: Heartbeat
  readonly memberId: string
  readonly requestText: string | undefined
  readonly responseText: string | undefined
  readonly cause: string | undefined
}

interface Round {
  generation: number | undefined
  readonly steps: Step[]
  readonly before: Assignments
  readonly causes: string[]
  /** The members that have started without partitions. */
  readonly joined: Set<string>
  after: Assignments
}

/** Assigned partitions by member ID. */
type Assignments = ReadonlyMap<string, readonly string[] | undefined>

/**
 * Reconstructs the rebalances of the consumer protocol (KIP-848), oldest first. Each starts with a new group
 * epoch. Members keep consuming while heartbeats revoke and assign partitions incrementally.
 *
 * @param evictedUntilMs the time up to which routine heartbeats are missing
 */
export function consumerRebalances(
  exchanges: readonly GroupExchange[],
  topics: ReadonlyMap<string, string>,
  evictedUntilMs = -Infinity,
): readonly Rebalance[] {
  const heartbeats = exchanges.filter((each) => each.api === 'ConsumerGroupHeartbeat')
  const names = namesOf(
    new Map(heartbeats.map((each) => [memberIdOf(each), each.clientId] as const)),
  )
  const finalMs = new Map(heartbeats.map((each) => [memberIdOf(each), each.atMs]))
  const group = new Group(names, topics, finalMs, evictedUntilMs)
  for (const each of heartbeats) group.replay(each)
  return group.rounds.map((round) => rebalanceOf(round, names))
}

const memberIdOf = ({ request, response }: Heartbeat): string =>
  request.memberId || response?.memberId || ''

/** Tracks a group's state by replaying its heartbeats. */
class Group {
  readonly rounds: Round[] = []
  readonly #members = new Map<string, Member>()
  #epoch = 0
  /** Assignments before the current heartbeat. */
  #before: Assignments = new Map()
  private readonly names: ReadonlyMap<string, string>
  private readonly topics: ReadonlyMap<string, string>
  /** The time of each member's last retained heartbeat. */
  private readonly finalMs: ReadonlyMap<string, number>
  private readonly evictedUntilMs: number

  constructor(
    names: ReadonlyMap<string, string>,
    topics: ReadonlyMap<string, string>,
    finalMs: ReadonlyMap<string, number>,
    evictedUntilMs: number,
  ) {
    this.names = names
    this.topics = topics
    this.finalMs = finalMs
    this.evictedUntilMs = evictedUntilMs
  }

  replay(exchange: Heartbeat): void {
    this.#before = this.#assignments()
    if (this.#adoptExistingMember(exchange)) return
    const step = this.#step(exchange)
    const { memberEpoch = 0, errorCode = 0 } = exchange.response ?? {}
    const isNew = errorCode === ErrorCode.NONE && memberEpoch > this.#epoch
    if (isNew) this.#epoch = memberEpoch
    if (step === undefined && !isNew) return
    const isJoin = exchange.request.memberEpoch === JOINING
    const hasCause = step?.cause !== undefined
    // A heartbeat also fails while the coordinator moves, which changes no assignment.
    if (errorCode !== ErrorCode.NONE && !hasCause) return
    const begun = this.rounds.at(-1)
    const isOpen = begun !== undefined && begun.generation === undefined && begun.after.size > 0
    if (begun === undefined || (!isOpen && (isNew || hasCause))) {
      this.#begin(exchange, step)
    }
    const round = this.rounds.at(-1)!
    // A static member returns without a new epoch.
    if (isNew || (isJoin && memberEpoch > JOINING)) round.generation = memberEpoch
    const { memberId, cause } = step ?? { memberId: memberIdOf(exchange) }
    if (cause !== undefined && !round.causes.includes(cause)) round.causes.push(cause)
    round.causes.push(...this.#removeFormerOwners(memberId))
    if (isJoin) round.joined.add(memberId)
    round.steps.push(
      step ?? {
        exchange,
        memberId,
        requestText: 'sends a heartbeat',
        responseText: undefined,
        cause,
      },
    )
    round.after = this.#assignments()
  }

  /** A partition is assigned only after its owner has released it, or has been removed. @returns the causes */
  #removeFormerOwners(ownerId: string): readonly string[] {
    const owned = new Set(this.#members.get(ownerId)?.assigned)
    const causes: string[] = []
    for (const [memberId, member] of this.#members) {
      if (memberId === ownerId || !member.assigned?.some((each) => owned.has(each))) continue
      member.assigned = []
      if (this.finalMs.get(memberId)! > member.lastMs) continue
      this.#members.delete(memberId)
      causes.push(`${this.names.get(memberId)} was no longer a member.`)
    }
    return causes
  }

  /** Registers a member that joined before the capture started. Returns true if its heartbeat changes nothing. */
  #adoptExistingMember({ request, response, atMs }: Heartbeat): boolean {
    const { memberId, memberEpoch, topicPartitions } = request
    if (memberEpoch <= JOINING || this.#members.has(memberId)) return false
    this.#epoch = Math.max(this.#epoch, memberEpoch)
    const assigned = topicPartitions === null ? undefined : this.#partitions(topicPartitions)
    this.#members.set(memberId, { ...newMember(), epoch: memberEpoch, assigned, lastMs: atMs })
    return response?.memberEpoch === memberEpoch && response.assignment === null
  }

  /** Describes what a heartbeat changes; undefined for a routine heartbeat. */
  #step(exchange: Heartbeat): Step | undefined {
    const { request, response, atMs } = exchange
    const memberId = memberIdOf(exchange)
    const known = this.#members.get(memberId)
    const common = { exchange, memberId }
    const name = this.names.get(memberId)!
    if (isLeaving(request.memberEpoch)) {
      this.#members.delete(memberId)
      return {
        ...common,
        requestText: 'leaves',
        responseText: 'is removed from the group',
        cause: `${name} left.`,
      }
    }
    if (FENCING_ERRORS.includes(response?.errorCode ?? ErrorCode.NONE)) {
      return {
        ...common,
        requestText: 'sends a heartbeat',
        responseText: `receives error ${errorName(response!.errorCode)}`,
        cause: `The coordinator rejected the membership of ${name}.`,
      }
    }
    const member = known ?? newMember()
    const { requestText, cause } = this.#describeRequest(request, member, name)
    const responseText = response && this.#describeResponse(response, member)
    // A member whose join has failed has not been in the group.
    if (!response?.errorCode) member.lastMs = atMs
    this.#members.set(memberId, member)
    if (requestText === undefined && responseText === undefined) return undefined
    return { ...common, requestText: requestText ?? 'sends a heartbeat', responseText, cause }
  }

  #describeRequest(request: Heartbeat['request'], member: Member, name: string) {
    const { memberEpoch, subscribedTopicNames, subscribedTopicRegex, topicPartitions } = request
    const wanted = subscribedTopicNames?.toSorted().join(', ') || subscribedTopicRegex || ''
    // A member also repeats its subscription after an error, so the first captured one is no change.
    const isOther = wanted !== '' && member.topics !== '' && wanted !== member.topics
    if (wanted !== '') member.topics = wanted
    const owned = topicPartitions === null ? undefined : this.#partitions(topicPartitions)
    const isOtherOwned = owned !== undefined && String(owned) !== member.owned
    if (owned !== undefined) member.owned = String(owned)
    if (memberEpoch === JOINING) {
      const isBack = member.lastMs > 0
      member.epoch = JOINING
      member.assigned = []
      return {
        requestText: `joins, subscribing to ${wanted || member.topics}`,
        cause: isBack ? `${name} rejoined.` : `${name} joined.`,
      }
    }
    if (isOther) {
      return {
        requestText: `subscribes to ${wanted}`,
        cause: `${name} changed its subscription to ${wanted}.`,
      }
    }
    return { requestText: isOtherOwned ? `reports that it owns ${listText(owned)}` : undefined }
  }

  #describeResponse(
    response: NonNullable<Heartbeat['response']>,
    member: Member,
  ): string | undefined {
    const { errorCode, memberEpoch, assignment, heartbeatIntervalMs } = response
    if (errorCode !== ErrorCode.NONE) return `receives error ${errorName(errorCode)}`
    member.intervalMs = heartbeatIntervalMs || member.intervalMs
    const isLater = memberEpoch !== member.epoch
    member.epoch = memberEpoch
    const epoch = isLater ? `moves to epoch ${memberEpoch}` : undefined
    if (assignment === null) return epoch
    const partitions = this.#partitions(assignment.topicPartitions)
    const lost = (member.assigned ?? []).filter((each) => !partitions.includes(each))
    // The coordinator repeats the assignment after a member has reconnected.
    const isRepeated =
      !isLater && partitions.length === member.assigned?.length && lost.length === 0
    member.assigned = partitions
    if (isRepeated) return undefined
    const change =
      lost.length > 0 ? `must revoke ${listText(lost)}` : `is assigned ${listText(partitions)}`
    return epoch === undefined ? change : `${epoch}, and ${change}`
  }

  #begin(exchange: Heartbeat, step: Step | undefined): void {
    const round: Round = {
      generation: undefined,
      steps: [],
      causes: [],
      joined: new Set(),
      before: this.#before,
      after: new Map(),
    }
    round.causes.push(...this.#removeSilentMembers(exchange))
    if (step?.cause === undefined && round.causes.length === 0 && this.rounds.length > 0) {
      round.causes.push(
        'The coordinator started a new epoch. The captured requests do not show why.',
      )
    }
    this.rounds.push(round)
  }

  /** @returns the causes */
  #removeSilentMembers(exchange: Heartbeat): readonly string[] {
    const nowMs = exchange.atMs
    const gone = [...this.#members].filter(([memberId, { lastMs, intervalMs }]) => {
      if (memberId === memberIdOf(exchange)) return false
      const mayHaveContinued = lastMs <= this.evictedUntilMs && this.finalMs.get(memberId)! > lastMs
      return !mayHaveContinued && nowMs - lastMs > MAX_MISSED_HEARTBEATS * intervalMs
    })
    for (const [memberId] of gone) this.#members.delete(memberId)
    return gone.map(([memberId, { lastMs }]) => {
      const name = this.names.get(memberId)
      if (lastMs <= this.evictedUntilMs) return `The capture has no further heartbeat from ${name}.`
      return `No heartbeat from ${name} was captured for ${formatDuration(nowMs - lastMs)}.`
    })
  }

  #assignments(): Assignments {
    return new Map([...this.#members].map(([memberId, { assigned }]) => [memberId, assigned]))
  }

  #partitions(topicPartitions: NonNullable<TopicPartitions>): readonly string[] {
    return topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => `${this.topics.get(topicId) ?? topicId}-${partition}`),
    )
  }
}

const newMember = (): Member => ({
  epoch: JOINING,
  assigned: [],
  topics: '',
  owned: '',
  lastMs: 0,
  intervalMs: DEFAULT_INTERVAL_MS,
})

function rebalanceOf(round: Round, names: ReadonlyMap<string, string>): Rebalance {
  const arrows = round.steps
    .flatMap(({ exchange, memberId, requestText, responseText }): Arrow[] => {
      const isError = (exchange.response?.errorCode ?? 0) !== ErrorCode.NONE
      return arrowsOf(exchange, memberId, requestText, responseText, isError)
    })
    .sort((a, b) => a.atMs - b.atMs || a.exchange - b.exchange)
  const { before, after, generation, causes } = round
  return {
    id: round.steps[0]!.exchange.exchange,
    generation,
    startedMs: arrows[0]!.atMs,
    endedMs: arrows.at(-1)!.atMs,
    causes,
    members: [...new Set([...before.keys(), ...after.keys()])]
      .map(
        (memberId): RebalancedMember => ({
          memberId,
          name: names.get(memberId) ?? memberId,
          fate: after.has(memberId) ? (before.has(memberId) ? 'stayed' : 'came') : 'left',
          before: before.has(memberId) ? before.get(memberId) : [],
          after: after.has(memberId) ? after.get(memberId) : [],
          retained:
            before.has(memberId) && after.has(memberId) && !round.joined.has(memberId)
              ? intersection(before.get(memberId), after.get(memberId))
              : [],
        }),
      )
      .sort(byName),
    arrows,
  }
}
