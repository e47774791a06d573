import type { BrokerServices } from '../../../broker/services.ts'
import { ClassicGroup } from '../../../coordinator/group/classic/classic-group.ts'
import type { ClassicMember } from '../../../coordinator/group/classic/classic-member.ts'
import { ConsumerGroup } from '../../../coordinator/group/consumer/consumer-group.ts'
import type { GroupStateMachine } from '../../../coordinator/group/group-state-machine.ts'
import type { AnyGroup } from '../../../coordinator/group/group-store.ts'
import { ShareGroup } from '../../../coordinator/group/share/share-group.ts'
import { DecodeError } from '../../../protocol/codec/index.ts'
import {
  decodeAssignment,
  decodeSubscribedTopics,
  decodeSubscription,
} from '../../../protocol/consumer-protocol.ts'
import {
  byTopicPartition,
  partitionName,
  type TopicPartition,
} from '../../../protocol/topic-partition.ts'
import { listed } from '../../../util/format.ts'
import type { DiagramGroup, DiagramMember } from './model.ts'

/** A group in the memory of its coordinator. */
export interface LocalGroup {
  readonly services: BrokerServices
  readonly machine: GroupStateMachine
  readonly group: AnyGroup
}

type Assignment = ReadonlyMap<string, { keys(): Iterable<number> }>

/** Whether a group reads one of the topics. A classic group's subscription is unsettled while it rebalances. */
export function readsAny({ group, machine }: LocalGroup, topics: readonly string[]): boolean {
  const subscribed =
    group instanceof ClassicGroup &&
    (group.state === 'PreparingRebalance' || !group.usesConsumerProtocol)
      ? new Set([...group.members()].flatMap((member) => topicsOf(group, member) ?? []))
      : undefined
  const committed = machine.offsetState.committed.topicsOf(group.groupId)
  return topics.some(
    (topic) =>
      committed.has(topic) ||
      (subscribed?.has(topic) ?? (group.size > 0 && group.isSubscribedTo(topic))),
  )
}

/** Describes a group, with its committed offsets in the given topics. */
export function describeLocalGroup(local: LocalGroup, topics: readonly string[]): DiagramGroup {
  const { groupId, state } = local.group
  const committed = local.machine.offsetState.committed.topicsOf(groupId)
  const progress = topics.flatMap((topic) =>
    [...(committed.get(topic) ?? [])].map(([partition, { offset }]) => ({
      topic,
      partition,
      committed: Number(offset),
    })),
  )
  const { type, members, ...rest } = membership(local, topics)
  return {
    groupId,
    state,
    coordinator: local.services.nodeId,
    progress,
    type,
    ...rest,
    members: members.map((each) => ({ ...each, silentMs: silenceOf(local, type, each.memberId) })),
  }
}

function silenceOf(
  { group, machine }: LocalGroup,
  type: string,
  memberId: string,
): number | undefined {
  // A member sends no heartbeats while it waits for a JoinGroup or SyncGroup response.
  const isWaiting =
    group instanceof ClassicGroup &&
    [...group.members()].some(
      (each) => each.memberId === memberId && (each.isAwaitingJoin || each.isAwaitingSync),
    )
  const session = isWaiting ? undefined : machine.sessionOf(type, group.groupId, memberId)
  return session && session.elapsedMs > session.delayMs / 2 ? session.elapsedMs : undefined
}

function membership(
  { group, services }: LocalGroup,
  topics: readonly string[],
): Pick<DiagramGroup, 'type' | 'generation' | 'members'> {
  if (group instanceof ClassicGroup) {
    const members = [...group.members()].map((member) => classicMember(group, member))
    return { type: 'classic', generation: group.generationId, members }
  }
  const generation = group.groupEpoch
  const byId = (assignment: Assignment) =>
    partitionsIn(assignment, (id) => [services.metadata.topicsById.get(id)?.name ?? id])
  if (group instanceof ShareGroup) {
    const members = [...group.members.values()].map((each) =>
      memberOf(each, byId(each.assignedPartitions)),
    )
    return { type: 'share', generation, members }
  }
  if (group instanceof ConsumerGroup) {
    const members = [...group.members.values()].map((each) => {
      const revoking = byId(each.partitionsPendingRevocation).map(partitionName)
      const settled = group.isWaitingOnUnreleased(each)
        ? 'awaits partitions'
        : `epoch ${each.memberEpoch}`
      return memberOf(
        each,
        byId(each.assignedPartitions),
        revoking.length > 0 ? `revoking ${listed(revoking)}` : settled,
      )
    })
    return { type: 'consumer', generation, members }
  }
  const sourcesOf = (id: string) => topics.filter((topic) => group.subtopologyOf(topic) === id)
  const members = [...group.members.values()].map((each) =>
    memberOf(each, partitionsIn(each.assignedTasks.active, sourcesOf)),
  )
  return { type: 'streams', generation, members }
}

const memberOf = (
  { memberId, clientId }: Pick<DiagramMember, 'memberId' | 'clientId'>,
  assignment: readonly TopicPartition[],
  status?: string,
): DiagramMember => ({
  memberId,
  clientId,
  assignment: assignment.toSorted(byTopicPartition),
  status,
})

const partitionsIn = (
  assignment: Assignment,
  topicsOf: (id: string) => readonly string[],
): TopicPartition[] =>
  [...assignment].flatMap(([id, partitions]) =>
    topicsOf(id).flatMap((topic) =>
      [...partitions.keys()].map((partition) => ({ topic, partition })),
    ),
  )

function classicMember(group: ClassicGroup, member: ClassicMember): DiagramMember {
  const isLeader = group.isLeader(member.memberId)
  const statuses: Readonly<Record<string, string | undefined>> = {
    PreparingRebalance: member.isAwaitingJoin ? 'joined, waiting' : 'must rejoin',
    CompletingRebalance: isLeader ? 'assigning' : 'awaits assignment',
    Stable: isLeader ? 'group leader' : undefined,
  }
  return memberOf(member, ownedBy(group, member), statuses[group.state])
}

/** A member that has rejoined owns only the partitions that it reported: none with an eager assignor. */
function ownedBy(group: ClassicGroup, member: ClassicMember): TopicPartition[] {
  const topics =
    member.isAwaitingJoin || group.state === 'CompletingRebalance'
      ? subscriptionOf(group, member)?.ownedPartitions
      : decoded(group, member.assignment, decodeAssignment)?.assignedPartitions
  return (topics ?? []).flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}

const topicsOf = (group: ClassicGroup, { protocols: [first] }: ClassicMember) =>
  first && decoded(group, first.metadata, decodeSubscribedTopics)

const subscriptionOf = (group: ClassicGroup, { protocols: [first] }: ClassicMember) =>
  first && decoded(group, first.metadata, decodeSubscription)

function decoded<T>(
  group: ClassicGroup,
  bytes: Buffer,
  decode: (bytes: Buffer) => T,
): T | undefined {
  try {
    return group.usesConsumerProtocol ? decode(bytes) : undefined
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
