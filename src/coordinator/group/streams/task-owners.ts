import type { EpochAssignment } from '../modern/current-assignment.ts'
import type { StreamsGroupMember } from './streams-group-member.ts'

/** Values by subtopology id and partition. */
type ByTask<Value> = Map<string, Map<number, Value>>

/**
 * Tracks the processes that own, or may still own, each task. A task is active in only one process,
 * and a process holds its state at most once.
 */
export class TaskOwners {
  readonly #active: ByTask<string> = new Map()
  readonly #standby: ByTask<Set<string>> = new Map()
  readonly #warmup: ByTask<Set<string>> = new Map()

  /** Returns the process in which the task is active. */
  activeOwner(subtopologyId: string, partition: number): string | undefined {
    return this.#active.get(subtopologyId)?.get(partition)
  }

  /** Checks whether the process has the task as a standby or warm-up task. */
  hasCopy(processId: string, subtopologyId: string, partition: number): boolean {
    return (
      this.#standby.get(subtopologyId)?.get(partition)?.has(processId) === true ||
      this.#warmup.get(subtopologyId)?.get(partition)?.has(processId) === true
    )
  }

  add({ processId, assignedTasks, tasksPendingRevocation }: StreamsGroupMember): void {
    for (const { active, standby, warmup } of [assignedTasks, tasksPendingRevocation]) {
      for (const [subtopologyId, partitions] of active) {
        const owners = ofSubtopology(this.#active, subtopologyId)
        for (const partition of partitions.keys()) owners.set(partition, processId)
      }
      addCopies(this.#standby, standby, processId)
      addCopies(this.#warmup, warmup, processId)
    }
  }

  /** Releases a member's tasks, except those that another process has taken over. */
  remove({ processId, assignedTasks, tasksPendingRevocation }: StreamsGroupMember): void {
    for (const { active, standby, warmup } of [assignedTasks, tasksPendingRevocation]) {
      for (const [subtopologyId, partitions] of active) {
        const owners = ofSubtopology(this.#active, subtopologyId)
        for (const partition of partitions.keys()) {
          if (owners.get(partition) === processId) owners.delete(partition)
        }
      }
      removeCopies(this.#standby, standby, processId)
      removeCopies(this.#warmup, warmup, processId)
    }
  }
}

/** Gets or creates a subtopology's map. The group's topology bounds their number. */
function ofSubtopology<Value>(all: ByTask<Value>, subtopologyId: string): Map<number, Value> {
  return all.getOrInsertComputed(subtopologyId, () => new Map())
}

function addCopies(all: ByTask<Set<string>>, tasks: EpochAssignment, processId: string): void {
  for (const [subtopologyId, partitions] of tasks) {
    const copies = ofSubtopology(all, subtopologyId)
    for (const partition of partitions.keys()) {
      copies.getOrInsertComputed(partition, () => new Set()).add(processId)
    }
  }
}

function removeCopies(all: ByTask<Set<string>>, tasks: EpochAssignment, processId: string): void {
  for (const [subtopologyId, partitions] of tasks) {
    const copies = ofSubtopology(all, subtopologyId)
    for (const partition of partitions.keys()) {
      const owners = copies.get(partition)
      owners?.delete(processId)
      if (owners?.size === 0) copies.delete(partition)
    }
  }
}
