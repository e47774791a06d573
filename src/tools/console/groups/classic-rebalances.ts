import { ErrorCode } from '../../../protocol/errors.ts'
import { listText } from '../../../util/format.ts'
import { assignedIn, ownedIn, subscribedIn } from '../../capture/explain/consumer-protocol.ts'
import type { GroupExchange } from '../../diagnostics/diagnosis/evidence/group-exchanges.ts'
import {
  byName,
  inOrder,
  intersection,
  namesOf,
  type Rebalance,
  type RebalancedMember,
} from '../../diagnostics/diagnosis/evidence/rebalance.ts'
import { classicArrows, leavingMemberIds, leavingMembers, memberIdOf } from './classic-arrows.ts'

/** Standard assignors that support only the eager protocol, whatever a member reports as owned. */
const EAGER_ASSIGNORS: ReadonlySet<string | null> = new Set(['range', 'roundrobin', 'sticky'])

/** A member's JoinGroup data in one generation, as far as it was captured. */
interface Joined {
  readonly instanceId?: string | null
  readonly topics?: readonly string[] | undefined
  /** The partitions that it had not revoked when it joined. */
  readonly owned?: readonly string[] | undefined
}

/** A rebalance whose exchanges are being collected. */
interface Round {
  generation: number | undefined
  readonly captured: GroupExchange[]
  readonly joined: Map<string, Joined>
  readonly assigned: Map<string, readonly string[]>
}

/**
 * Reconstructs the rebalances of the classic protocol, oldest first. In each, all members rejoin and the
 * group leader assigns the partitions.
 */
export function classicRebalances(captured: readonly GroupExchange[]): readonly Rebalance[] {
  const rounds = roundsOf(captured.filter(({ api }) => api !== 'ConsumerGroupHeartbeat'))
  const names = namesOf(clientIdsOf(rounds.flatMap((round) => round.captured)))
  return rounds.map((round, i) => rebalanceOf(round, rounds[i - 1] ?? inferPrevious(round), names))
}

/** Infers the generation before the capture started: every member that is not new belonged to it. */
function inferPrevious({ captured, joined, generation }: Round): Round | undefined {
  if (generation === undefined || generation <= 1) return undefined
  const newMembers = new Set(
    captured.flatMap((each) =>
      each.api === 'JoinGroup' && each.request.memberId === '' ? [memberIdOf(each)] : [],
    ),
  )
  const left = captured.flatMap(leavingMemberIds)
  const before = [...joined].filter(([memberId]) => !newMembers.has(memberId))
  const gone = left.map((memberId) => [memberId, {}] as const)
  return {
    generation: generation - 1,
    captured: [],
    joined: new Map<string, Joined>([...before, ...gone]),
    assigned: new Map(),
  }
}

function roundsOf(captured: readonly GroupExchange[]): readonly Round[] {
  const rounds: Round[] = []
  /** Exchanges that lead up to a generation whose ID is not known yet. */
  let early: GroupExchange[] = []
  const roundOf = (generation: number, isJoin: boolean): Round => {
    // A SyncGroup can be late. A JoinGroup in an earlier generation belongs to a recreated group.
    const last = rounds.slice(isJoin ? -1 : -2).findLast((each) => each.generation === generation)
    if (last !== undefined) return last
    const round = { generation, captured: [], joined: new Map(), assigned: new Map() }
    rounds.push(round)
    return round
  }
  for (const each of captured) {
    const generation = generationOf(each)
    if (generation !== undefined) {
      const round = roundOf(generation, each.api === 'JoinGroup')
      round.captured.push(...early, each)
      early = []
      applyExchange(round, each)
    } else if (isPartOfRebalance(each, early.length > 0)) early.push(each)
  }
  if (early.length > 0) {
    rounds.push({ generation: undefined, captured: early, joined: new Map(), assigned: new Map() })
  }
  return rounds
}

/** Returns the generation that an exchange completes, or undefined if the exchange does not name one. */
function generationOf(captured: GroupExchange): number | undefined {
  if (captured.api === 'JoinGroup' && captured.response?.errorCode === ErrorCode.NONE) {
    return captured.response.generationId
  }
  return captured.api === 'SyncGroup' ? captured.request.generationId : undefined
}

/** Excludes routine heartbeats and commits. Other heartbeat errors count only during a rebalance. */
function isPartOfRebalance({ api, response }: GroupExchange, hasBegun: boolean): boolean {
  if (api === 'JoinGroup' || api === 'LeaveGroup') return true
  if (api === 'OffsetCommit') return hasBegun
  const errorCode = api === 'Heartbeat' ? (response?.errorCode ?? ErrorCode.NONE) : ErrorCode.NONE
  return errorCode === ErrorCode.REBALANCE_IN_PROGRESS || (hasBegun && errorCode !== ErrorCode.NONE)
}

function applyExchange({ joined, assigned }: Round, captured: GroupExchange): void {
  if (captured.api === 'JoinGroup') {
    const { memberId, members, protocolName } = captured.response!
    const { groupInstanceId, protocols } = captured.request
    const metadata = protocols.find(({ name }) => name === protocolName)?.metadata
    for (const each of [...members, { memberId, groupInstanceId, metadata }]) {
      joined.set(each.memberId, {
        instanceId: each.groupInstanceId,
        topics: each.metadata && subscribedIn(each.metadata)?.toSorted(),
        owned: EAGER_ASSIGNORS.has(protocolName) ? [] : each.metadata && ownedIn(each.metadata),
      })
    }
  } else if (captured.api === 'SyncGroup') {
    for (const { memberId, assignment } of captured.request.assignments) {
      const partitions = assignedIn(assignment)
      if (partitions !== undefined) assigned.set(memberId, partitions)
    }
    const { response } = captured
    if (response?.errorCode !== ErrorCode.NONE) return
    const partitions = assignedIn(response.assignment)
    if (partitions !== undefined) assigned.set(captured.request.memberId, partitions)
  }
}

function rebalanceOf(
  round: Round,
  previous: Round | undefined,
  names: ReadonlyMap<string, string>,
): Rebalance {
  const arrows = round.captured
    .flatMap((each) => classicArrows(each, names))
    .sort((a, b) => a.atMs - b.atMs || a.exchange - b.exchange)
  return {
    id: round.captured[0]!.exchange,
    generation: round.generation,
    startedMs: arrows[0]!.atMs,
    endedMs: arrows.at(-1)!.atMs,
    causes: causesOf(round, previous, names),
    members: membersOf(round, previous, names).toSorted(byName),
    arrows,
  }
}

function membersOf(
  { joined, assigned, captured, generation }: Round,
  previous: Round | undefined,
  names: ReadonlyMap<string, string>,
): readonly RebalancedMember[] {
  const before = previous?.joined ?? new Map<string, Joined>()
  const left = new Set(captured.flatMap(leavingMemberIds))
  const taking = captured.map(memberIdOf).filter((id) => !joined.has(id) && !before.has(id))
  return [...new Set([...before.keys(), ...joined.keys(), ...taking])].map((memberId) => {
    const isIn = joined.has(memberId) || (generation === undefined && !left.has(memberId))
    const { owned } = joined.get(memberId) ?? {}
    const after = isIn ? assigned.get(memberId) : []
    const assignedBefore = before.has(memberId) ? previous!.assigned.get(memberId) : []
    return {
      memberId,
      name: names.get(memberId) ?? memberId,
      fate: isIn ? (before.has(memberId) ? 'stayed' : 'came') : 'left',
      before: assignedBefore ?? (owned?.length ? owned : undefined),
      after,
      retained: intersection(owned, after),
    }
  })
}

type MemberName = (memberId: string) => string

function causesOf(
  round: Round,
  previous: Round | undefined,
  names: ReadonlyMap<string, string>,
): readonly string[] {
  const name: MemberName = (memberId) => names.get(memberId) ?? memberId
  if (round.generation === undefined) return leaveCauses(round, name)
  const causes = [...leaveCauses(round, name), ...joinCause(round, previous, name)]
  if (previous !== undefined) {
    causes.push(...subscriptionCauses(round, previous, name))
    causes.push(...removalCauses(round, previous, name))
    if (previous.generation === round.generation - 1)
      causes.push(...secondRoundCause(previous, name))
  }
  return causes.length > 0 ? causes : [rejoinCause(round.captured, name)]
}

function leaveCauses({ captured }: Round, name: MemberName): readonly string[] {
  return captured.flatMap((each) => {
    if (each.api !== 'LeaveGroup') return []
    return leavingMembers(each).map(
      ({ memberId, reason }) => `${name(memberId)} left${reason ? `: “${reason}”` : ''}.`,
    )
  })
}

function joinCause(
  { joined, generation }: Round,
  previous: Round | undefined,
  name: MemberName,
): readonly string[] {
  // Without the previous round, members are known to be new only in the first generation.
  if (previous === undefined && generation !== 1) return []
  const newMembers = [...joined.keys()].filter((memberId) => !previous?.joined.has(memberId))
  if (newMembers.length === 0) return []
  return [`${listText(newMembers.map(name).sort(inOrder))} joined.`]
}

function subscriptionCauses(
  { joined }: Round,
  previous: Round,
  name: MemberName,
): readonly string[] {
  return [...joined].flatMap(([memberId, { topics }]) => {
    const before = previous.joined.get(memberId)?.topics
    if (before === undefined || topics === undefined || String(before) === String(topics)) return []
    return `${name(memberId)} changed its subscription to ${listText(topics)}.`
  })
}

function removalCauses(
  { joined, captured }: Round,
  previous: Round,
  name: MemberName,
): readonly string[] {
  const left = new Set(captured.flatMap(leavingMemberIds))
  // A static member gets a new member ID when it restarts.
  const instances = new Set([...joined.values()].map(({ instanceId }) => instanceId))
  return [...previous.joined].flatMap(([memberId, { instanceId }]) => {
    if (joined.has(memberId) || left.has(memberId)) return []
    if (instanceId && instances.has(instanceId)) return []
    return `${name(memberId)} was removed without a captured LeaveGroup request.`
  })
}

/** A cooperative member must rejoin after an assignment that lacks some of its partitions. */
function secondRoundCause({ joined, assigned }: Round, name: MemberName): readonly string[] {
  const revocations = [...joined].flatMap(([memberId, { owned = [] }]) => {
    const retained = new Set(assigned.get(memberId) ?? owned)
    const revoked = owned.filter((each) => !retained.has(each))
    return revoked.length === 0 ? [] : `${name(memberId)} revoked ${listText(revoked)}`
  })
  if (revocations.length === 0) return []
  return [
    `Second round of a cooperative rebalance (KIP-429): ${listText(revocations.sort(inOrder))}.`,
  ]
}

function rejoinCause(captured: readonly GroupExchange[], name: MemberName): string {
  const first = captured.find((each) => each.api === 'JoinGroup')
  if (first === undefined) return 'The cause was not captured.'
  const { reason } = first.request
  const why = reason ? `: “${reason}”` : ', and its request gives no reason'
  return `${name(memberIdOf(first))} rejoined first${why}.`
}

function clientIdsOf(captured: readonly GroupExchange[]): ReadonlyMap<string, string> {
  const clientIds = new Map<string, string>()
  for (const each of captured) {
    const memberId = memberIdOf(each)
    clientIds.getOrInsert(memberId, each.clientId)
  }
  return clientIds
}
