import type { StreamsGroupHeartbeatRequest } from '../../../protocol/schema/streams-group-heartbeat.ts'
import { invalidRequest } from '../modern/request-validation.ts'

/** The sum of a task's changelog offsets, which shows how much of its state a member has. */
export type TaskOffset = NonNullable<StreamsGroupHeartbeatRequest['taskOffsets']>[number]

/** The offsets that a member last reported, sorted by task (Kafka's `MemberTaskOffsets`). */
export interface TaskOffsets {
  readonly taskOffsets: readonly TaskOffset[]
  readonly taskEndOffsets: readonly TaskOffset[]
}

export const NO_TASK_OFFSETS: TaskOffsets = { taskOffsets: [], taskEndOffsets: [] }

/**
 * Applies the request's offsets. Omitted lists keep their values.
 *
 * @throws KafkaError INVALID_REQUEST for a duplicate task
 */
export function updatedOffsets(
  former: TaskOffsets,
  { taskOffsets, taskEndOffsets }: StreamsGroupHeartbeatRequest,
): TaskOffsets {
  return {
    taskOffsets: taskOffsets === null ? former.taskOffsets : sorted(taskOffsets),
    taskEndOffsets: taskEndOffsets === null ? former.taskEndOffsets : sorted(taskEndOffsets),
  }
}

function sorted(offsets: readonly TaskOffset[]): TaskOffset[] {
  const seen = new Set<string>()
  for (const { subtopologyId, partition } of offsets) {
    const task = `${partition} ${subtopologyId}`
    if (seen.has(task)) {
      throw invalidRequest(
        `Task offsets contain a duplicate entry for subtopology ${subtopologyId} and partition ${partition}.`,
      )
    }
    seen.add(task)
  }
  // The copies omit unknown tags, which are views of the request's buffer.
  return offsets
    .map(({ subtopologyId, partition, offset }) => ({ subtopologyId, partition, offset }))
    .sort((a, b) => {
      if (a.subtopologyId === b.subtopologyId) return a.partition - b.partition
      return a.subtopologyId < b.subtopologyId ? -1 : 1
    })
}
