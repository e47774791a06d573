import { PartitionAssignorError } from '../modern/assignor.ts'
import type { TaskOffset } from './task-offsets.ts'
import type { Partitions, Tasks } from './tasks.ts'

/** A member as an assignor sees it (Kafka's `MemberAssignmentState`). */
export interface TaskMember {
  /** Members with the same process id share their state on disk. */
  readonly processId: string
  /** The currently assigned tasks. */
  readonly tasks: Readonly<Record<'active' | 'standby', Partitions>>
  /** The state that the member reports having on disk. */
  readonly taskOffsets: readonly TaskOffset[]
}

/** A group as an assignor sees it (Kafka's `GroupSpec`). */
export interface TaskGroup {
  /** By member id, in Kafka's iteration order, which determines the assignment. */
  readonly members: ReadonlyMap<string, TaskMember>
  readonly configs: TaskAssignorConfigs
}

export interface TaskAssignorConfigs {
  /** Number of standby replicas per stateful task. */
  readonly numStandbyReplicas: number
}

/** The tasks of a subtopology (Kafka's `TopologyDescriber`). */
export interface TaskSubtopology {
  /** The tasks have partitions 0 to `taskCount - 1`. */
  readonly taskCount: number
  readonly isStateful: boolean
}

/** Assigns tasks to members (Kafka's `TaskAssignor`). */
export interface TaskAssignor {
  readonly name: string
  /**
   * @param subtopologies keyed and sorted by id
   * @returns the tasks by member id; a missing member gets none
   * @throws TaskAssignorError
   */
  assign(
    group: TaskGroup,
    subtopologies: ReadonlyMap<string, TaskSubtopology>,
  ): ReadonlyMap<string, Tasks>
}

/** An assignment failure (Kafka's `TaskAssignorException`). */
export class TaskAssignorError extends PartitionAssignorError {
  override name = 'TaskAssignorError'
}
