import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { TimerId } from '../../runtime/state-machine.ts'
import type { GroupServices } from '../group-services.ts'
import {
  mayAssign,
  newTargetRecords,
  runAssignor,
  sameTarget,
} from '../modern/target-assignment.ts'
import { targetAssignmentMetadataRecord, targetAssignmentRecord } from './records.ts'
import { type StreamsSettings, standbyReplicasOf } from './settings.ts'
import { stickyTaskAssignor } from './sticky-task-assignor.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsGroupMember } from './streams-group-member.ts'
import type { TaskGroup, TaskMember } from './task-assignor.ts'
import type { TaskOffsets } from './task-offsets.ts'
import { NO_TASKS, type Tasks } from './tasks.ts'
import type { ConfiguredTopology } from './topology.ts'

/** The inputs of an assignment. */
export interface AssignedEpoch {
  readonly groupEpoch: number
  readonly topology: ConfiguredTopology
  readonly configs: ReadonlyMap<string, string>
}

/** The member that sent a heartbeat, with the request applied. */
export interface MemberUpdate {
  readonly member: StreamsGroupMember
  readonly offsets: TaskOffsets
}

export interface TaskTarget {
  readonly epoch: number
  readonly tasks: Tasks
  readonly records: readonly CoordinatorRecord[]
  /** The reason that a newer assignment is delayed, or undefined if this one is current. */
  readonly delayedBy?: string
}

const RECORDS = { targetAssignmentRecord, targetAssignmentMetadataRecord }

/**
 * Keeps a streams group's target assignment up to date (Kafka's
 * `GroupMetadataManager.maybeUpdateStreamsTargetAssignment`).
 */
export class StreamsTargets {
  private readonly services: Pick<GroupServices, 'clocks' | 'context' | 'logger'>
  private readonly settings: StreamsSettings

  constructor(
    services: Pick<GroupServices, 'clocks' | 'context' | 'logger'>,
    settings: StreamsSettings,
  ) {
    this.services = services
    this.settings = settings
  }

  /** Starts the initial rebalance delay, since the first members usually start together. */
  delay({ groupId }: StreamsGroup, assign: () => readonly CoordinatorRecord[]): void {
    const { clocks, context } = this.services
    const delayMs = this.settings.initialRebalanceDelayMs(groupId)
    const timer = delayTimer(groupId)
    if (delayMs === 0 || context.timers.has(timer)) return
    context.timers.set(timer, clocks.pacing, delayMs, () => ({
      records: assign(),
      response: undefined,
    }))
  }

  /** @throws KafkaError UNKNOWN_SERVER_ERROR if the assignor fails */
  update(
    group: StreamsGroup,
    updated: MemberUpdate | undefined,
    assigned: AssignedEpoch,
  ): TaskTarget {
    const { groupId, assignmentEpoch: epoch } = group
    const { clocks, context } = this.services
    if (context.timers.has(delayTimer(groupId))) {
      const delayedBy = 'initial rebalance delay'
      return { epoch, tasks: NO_TASKS, records: [], delayedBy }
    }
    const former = { epoch, tasks: targetOf(group, updated), records: [] }
    if (epoch >= assigned.groupEpoch) return former
    const nowMs = clocks.logical.now()
    if (!mayAssign(group, this.settings.assignmentIntervalMs(groupId), nowMs)) {
      return { ...former, delayedBy: 'assignment interval' }
    }
    return this.#assign(group, updated, assigned, nowMs)
  }

  #assign(
    group: StreamsGroup,
    updated: MemberUpdate | undefined,
    { groupEpoch, topology, configs }: AssignedEpoch,
    nowMs: number,
  ): TaskTarget {
    const spec: TaskGroup = {
      members: specOf(group, updated),
      configs: { numStandbyReplicas: standbyReplicasOf(configs) },
    }
    const { subtopologies, problem } = topology
    const assign = () =>
      problem === null && subtopologies !== null
        ? stickyTaskAssignor.assign(spec, subtopologies)
        : new Map<string, Tasks>()
    const assigned = runAssignor(assign, group, groupEpoch, this.services.logger)
    const targetOf = (memberId: string) => assigned.get(memberId) ?? NO_TASKS
    const target = {
      epoch: groupEpoch,
      nowMs,
      memberIds: spec.members.keys(),
      targetOf,
      isSame: sameTasks,
    }
    return {
      epoch: groupEpoch,
      tasks: updated === undefined ? NO_TASKS : targetOf(updated.member.memberId),
      records: newTargetRecords(group, target, RECORDS),
    }
  }
}

function delayTimer(groupId: string): TimerId {
  return { kind: 'streams', name: 'initial rebalance', key: groupId }
}

/** A static member inherits the target of its previous incarnation. */
function targetOf(group: StreamsGroup, updated: MemberUpdate | undefined): Tasks {
  if (updated === undefined) return NO_TASKS
  const { member } = updated
  return group.targetOf((group.staticMember(member.instanceId) ?? member).memberId)
}

/** Returns the members after the update, in the iteration order of Kafka's map. */
function specOf(
  group: StreamsGroup,
  updated: MemberUpdate | undefined,
): ReadonlyMap<string, TaskMember> {
  const updatedId = updated?.member.memberId
  const formerId = group.staticMember(updated?.member.instanceId ?? null)?.memberId
  const spec = new Map<string, TaskMember>()
  for (const id of group.memberIdsToAssign(
    updatedId,
    formerId === updatedId ? undefined : formerId,
  )) {
    const { processId, assignedTasks } = id === updatedId ? updated!.member : group.member(id)!
    const { taskOffsets } = id === updatedId ? updated!.offsets : group.offsetsOf(id)
    spec.set(id, { processId, tasks: assignedTasks, taskOffsets })
  }
  return spec
}

function sameTasks(a: Tasks, b: Tasks): boolean {
  return (
    sameTarget(a.active, b.active) &&
    sameTarget(a.standby, b.standby) &&
    sameTarget(a.warmup, b.warmup)
  )
}
