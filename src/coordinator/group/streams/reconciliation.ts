import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  assigned,
  differences,
  type EpochAssignment,
  MemberState,
  NO_PARTITIONS,
} from '../modern/current-assignment.ts'
import {
  type CurrentTasks,
  NO_CURRENT_TASKS,
  type StreamsGroupMember,
  withProgress,
} from './streams-group-member.ts'
import type { TaskOwners } from './task-owners.ts'
import type { Tasks } from './tasks.ts'

export interface TaskReconciliation {
  readonly targetEpoch: number
  readonly target: Tasks
  readonly owners: TaskOwners
  /** The tasks that the member reports as owned, or null if it omits them. */
  readonly owned: Tasks | null
}

const KINDS = ['active', 'standby', 'warmup'] as const

/**
 * Moves a member as close to its target assignment as is currently possible (Kafka's
 * `CurrentAssignmentBuilder` for streams groups). The member first revokes tasks. Only then does it
 * advance to the target epoch and receive the target tasks that are free.
 *
 * @returns the same member object if nothing changes
 * @throws KafkaError FENCED_MEMBER_EPOCH
 */
export function reconcileTasks(
  member: StreamsGroupMember,
  input: TaskReconciliation,
): StreamsGroupMember {
  const { memberEpoch, state, tasksPendingRevocation } = member
  switch (state) {
    case MemberState.STABLE:
      return memberEpoch === input.targetEpoch ? member : nextTasks(member, memberEpoch, input)
    case MemberState.UNREVOKED_PARTITIONS:
      return ownsAny(input.owned, tasksPendingRevocation)
        ? member
        : nextTasks(member, memberEpoch + 1, input)
    case MemberState.UNRELEASED_PARTITIONS:
      return nextTasks(member, memberEpoch, input)
    case MemberState.UNKNOWN:
      // Only a newer version understands this state, so the member must rejoin with no tasks.
      if (input.owned === null || KINDS.some((kind) => input.owned![kind].size > 0)) {
        throw new KafkaError(
          ErrorCode.FENCED_MEMBER_EPOCH,
          'The streams group member is in a unknown state. ' +
            'The member must abandon all its tasks and rejoin.',
        )
      }
      return nextTasks(member, input.targetEpoch, input)
  }
}

/** A member that omits its owned tasks may still own them. */
function ownsAny(owned: Tasks | null, tasks: CurrentTasks): boolean {
  if (owned === null) return true
  for (const kind of KINDS) {
    for (const [subtopologyId, epochs] of tasks[kind]) {
      const partitions = owned[kind].get(subtopologyId)
      for (const partition of epochs.keys()) if (partitions?.has(partition)) return true
    }
  }
  return false
}

/** @param epoch the member epoch to use while tasks are being revoked */
function nextTasks(
  member: StreamsGroupMember,
  epoch: number,
  { targetEpoch, target, owners, owned }: TaskReconciliation,
): StreamsGroupMember {
  const { processId, memberEpoch: previousMemberEpoch, assignedTasks: current } = member
  const hasOtherCopy = (id: string, partition: number) =>
    owners.hasCopy(processId, id, partition) && !current.standby.get(id)?.has(partition)
  const isFree = {
    active: (id: string, partition: number) =>
      owners.activeOwner(id, partition) === undefined && !hasOtherCopy(id, partition),
    // Other processes may run the task as active or standby.
    standby: (id: string, partition: number) =>
      (owners.activeOwner(id, partition) !== processId ||
        current.active.get(id)?.has(partition) === true) &&
      !owners.hasCopy(processId, id, partition),
  }
  const active = differences(current.active, target.active, isFree.active)
  const standby = differences(current.standby, target.standby, isFree.standby)
  const warmup = differences(current.warmup, target.warmup, isFree.standby)
  // A task that changes its role stays with the member, which can then keep the task's state open.
  const toPromote = filtered(standby.toRevoke, (id, partition) =>
    target.active.get(id)?.has(partition),
  )
  const toRevoke = {
    active: active.toRevoke,
    standby: filtered(standby.toRevoke, (id, partition) => !toPromote.get(id)?.has(partition)),
    warmup: warmup.toRevoke,
  }
  const hasToRevoke = KINDS.some((kind) => toRevoke[kind].size > 0)
  if (hasToRevoke && ownsAny(owned, toRevoke)) {
    const free = assigned({ kept: NO_PARTITIONS, toAssign: standby.toAssign }, epoch)
    const demoted = filtered(free, (id, partition) => current.active.get(id)?.has(partition))
    return withProgress(member, {
      memberEpoch: epoch,
      previousMemberEpoch,
      state: MemberState.UNREVOKED_PARTITIONS,
      assignedTasks: {
        active: active.kept,
        standby: union(standby.kept, demoted, toPromote),
        warmup: warmup.kept,
      },
      tasksPendingRevocation: toRevoke,
    })
  }
  const hasUnreleased = [active, standby, warmup].some((each) => each.hasUnreleased)
  const withNew = (each: typeof active): EpochAssignment => assigned(each, targetEpoch)
  const nowActive = withNew(active)
  const waiting = filtered(toPromote, (id, partition) => !nowActive.get(id)?.has(partition))
  return withProgress(member, {
    memberEpoch: targetEpoch,
    previousMemberEpoch,
    state: hasUnreleased ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE,
    assignedTasks: {
      active: nowActive,
      standby: union(withNew(standby), waiting),
      warmup: withNew(warmup),
    },
    tasksPendingRevocation: NO_CURRENT_TASKS,
  })
}

function filtered(
  tasks: EpochAssignment,
  keeps: (subtopologyId: string, partition: number) => boolean | undefined,
): EpochAssignment {
  if (tasks.size === 0) return NO_PARTITIONS
  const kept = new Map<string, ReadonlyMap<number, number>>()
  for (const [id, epochs] of tasks) {
    const rest = [...epochs].filter(([partition]) => keeps(id, partition))
    if (rest.length > 0) kept.set(id, new Map(rest))
  }
  return kept
}

function union(...parts: readonly EpochAssignment[]): EpochAssignment {
  if (parts.every(({ size }) => size === 0)) return NO_PARTITIONS
  const all = new Map<string, ReadonlyMap<number, number>>()
  for (const part of parts) {
    for (const [id, epochs] of part) all.set(id, new Map([...(all.get(id) ?? []), ...epochs]))
  }
  return all
}
