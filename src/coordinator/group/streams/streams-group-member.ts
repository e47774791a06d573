import type {
  StreamsGroupCurrentMemberAssignmentValue,
  StreamsGroupMemberMetadataValue,
} from '../../../protocol/schema/streams-group-records.ts'
import {
  type EpochAssignment,
  MemberState,
  NO_PARTITIONS,
  sameAssignment,
} from '../modern/current-assignment.ts'
import { JOINING_MEMBER_EPOCH, type ModernMember } from '../modern/modern-member.ts'

/** The endpoint for querying a member's state (`application.server`). */
export type Endpoint = NonNullable<StreamsGroupMemberMetadataValue['userEndpoint']>

/**
 * A member's current tasks with their assignment epochs (Kafka's `TasksTupleWithEpochs`). Only the
 * epochs of active tasks are used and persisted.
 */
export interface CurrentTasks {
  readonly active: EpochAssignment
  readonly standby: EpochAssignment
  readonly warmup: EpochAssignment
}

export const NO_CURRENT_TASKS: CurrentTasks = {
  active: NO_PARTITIONS,
  standby: NO_PARTITIONS,
  warmup: NO_PARTITIONS,
}

const NO_TAGS: ReadonlyMap<string, string> = new Map()

/** A member of a streams group (Kafka's `StreamsGroupMember`). */
export interface StreamsGroupMember extends ModernMember {
  readonly state: MemberState
  readonly rebalanceTimeoutMs: number
  /** The epoch of the topology that the member declared. */
  readonly topologyEpoch: number
  /** Members with the same process id share their state on disk. */
  readonly processId: string
  readonly userEndpoint: Endpoint | null
  readonly clientTags: ReadonlyMap<string, string>
  readonly assignedTasks: CurrentTasks
  /** Tasks whose revocation the member has not yet acknowledged. */
  readonly tasksPendingRevocation: CurrentTasks
}

export function newMember(memberId: string): StreamsGroupMember {
  return {
    memberId,
    memberEpoch: JOINING_MEMBER_EPOCH,
    previousMemberEpoch: JOINING_MEMBER_EPOCH,
    state: MemberState.STABLE,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    userEndpoint: null,
    clientTags: NO_TAGS,
    assignedTasks: NO_CURRENT_TASKS,
    tasksPendingRevocation: NO_CURRENT_TASKS,
  }
}

/** Checks whether the member has reached its target assignment. */
export function isReconciledTo(
  { state, memberEpoch }: StreamsGroupMember,
  targetAssignmentEpoch: number,
): boolean {
  return state === MemberState.STABLE && memberEpoch === targetAssignmentEpoch
}

// Members are copied field by field, because `...member` takes 40 times as long.
export function withMetadata(
  member: StreamsGroupMember,
  value: StreamsGroupMemberMetadataValue,
): StreamsGroupMember {
  return {
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    previousMemberEpoch: member.previousMemberEpoch,
    state: member.state,
    instanceId: value.instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    topologyEpoch: value.topologyEpoch,
    processId: value.processId,
    userEndpoint: value.userEndpoint,
    clientTags: tagsOf(value.clientTags),
    assignedTasks: member.assignedTasks,
    tasksPendingRevocation: member.tasksPendingRevocation,
  }
}

/** The member fields that reconciliation changes. */
export type Progress = Pick<
  StreamsGroupMember,
  'memberEpoch' | 'previousMemberEpoch' | 'state' | 'assignedTasks' | 'tasksPendingRevocation'
>

export function withProgress(member: StreamsGroupMember, progress: Progress): StreamsGroupMember {
  return {
    memberId: member.memberId,
    memberEpoch: progress.memberEpoch,
    previousMemberEpoch: progress.previousMemberEpoch,
    state: progress.state,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint: member.userEndpoint,
    clientTags: member.clientTags,
    assignedTasks: progress.assignedTasks,
    tasksPendingRevocation: progress.tasksPendingRevocation,
  }
}

export function tagsOf(
  tags: readonly { readonly key: string; readonly value: string }[],
): ReadonlyMap<string, string> {
  return tags.length === 0 ? NO_TAGS : new Map(tags.map(({ key, value }) => [key, value]))
}

export function withCurrentTasks(
  member: StreamsGroupMember,
  value: StreamsGroupCurrentMemberAssignmentValue,
): StreamsGroupMember {
  const { memberEpoch, previousMemberEpoch } = value
  return withProgress(member, {
    memberEpoch,
    previousMemberEpoch,
    state: recordedState(value.state),
    assignedTasks: currentTasks(
      memberEpoch,
      value.activeTasks,
      value.standbyTasks,
      value.warmupTasks,
    ),
    tasksPendingRevocation: currentTasks(
      memberEpoch,
      value.activeTasksPendingRevocation,
      value.standbyTasksPendingRevocation,
      value.warmupTasksPendingRevocation,
    ),
  })
}

type RecordedTasks = StreamsGroupCurrentMemberAssignmentValue['activeTasks']

function currentTasks(
  memberEpoch: number,
  active: RecordedTasks,
  standby: RecordedTasks,
  warmup: RecordedTasks,
): CurrentTasks {
  if (active.length + standby.length + warmup.length === 0) return NO_CURRENT_TASKS
  return {
    active: recordedTasks(active, memberEpoch),
    standby: recordedTasks(standby, memberEpoch),
    warmup: recordedTasks(warmup, memberEpoch),
  }
}

function recordedTasks(recorded: RecordedTasks, memberEpoch: number): EpochAssignment {
  if (recorded.length === 0) return NO_PARTITIONS
  const tasks = new Map<string, ReadonlyMap<number, number>>()
  for (const { subtopologyId, partitions, assignmentEpochs } of recorded) {
    const isComplete = assignmentEpochs?.length === partitions.length
    const epochs = new Map<number, number>()
    for (let at = 0; at < partitions.length; at++) {
      epochs.set(partitions[at]!, isComplete ? assignmentEpochs[at]! : memberEpoch)
    }
    tasks.set(subtopologyId, epochs)
  }
  return tasks
}

/** Streams member states are numbered from 1 in records, not from 0. */
const STATES = [
  MemberState.STABLE,
  MemberState.UNREVOKED_PARTITIONS,
  MemberState.UNRELEASED_PARTITIONS,
]

function recordedState(value: number): MemberState {
  return STATES[value - 1] ?? MemberState.UNKNOWN
}

/** Returns the state's number in records. */
export function stateValue(state: MemberState): number {
  return state === MemberState.UNKNOWN ? state : STATES.indexOf(state) + 1
}

/** Compares the fields of the member metadata record. */
export function sameMetadata(a: StreamsGroupMember, b: StreamsGroupMember): boolean {
  if (a === b) return true
  return (
    a.instanceId === b.instanceId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    sameEndpoint(a, b) &&
    samePlacement(a, b)
  )
}

export function sameEndpoint(
  { userEndpoint: a }: StreamsGroupMember,
  { userEndpoint: b }: StreamsGroupMember,
): boolean {
  return a?.host === b?.host && a?.port === b?.port
}

/** Compares the fields on which the placement of tasks can depend. */
export function samePlacement(a: StreamsGroupMember, b: StreamsGroupMember): boolean {
  return (
    a.rackId === b.rackId &&
    a.topologyEpoch === b.topologyEpoch &&
    a.processId === b.processId &&
    a.clientTags.size === b.clientTags.size &&
    [...a.clientTags].every(([key, value]) => b.clientTags.get(key) === value)
  )
}

export function sameTasks(a: CurrentTasks, b: CurrentTasks): boolean {
  if (a === b) return true
  return (
    sameAssignment(a.active, b.active) &&
    sameAssignment(a.standby, b.standby) &&
    sameAssignment(a.warmup, b.warmup)
  )
}

/** Compares the fields of the current assignment record. */
export function sameProgress(a: StreamsGroupMember, b: StreamsGroupMember): boolean {
  if (a === b) return true
  return (
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    sameTasks(a.assignedTasks, b.assignedTasks) &&
    sameTasks(a.tasksPendingRevocation, b.tasksPendingRevocation)
  )
}
