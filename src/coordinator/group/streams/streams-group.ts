import type { StreamsGroupHeartbeatResponse } from '../../../protocol/schema/streams-group-heartbeat.ts'
import { ModernGroup } from '../modern/modern-group.ts'
import type { CommitRules } from '../modern/offset-validation.ts'
import { isReconciledTo, newMember, type StreamsGroupMember } from './streams-group-member.ts'
import { NO_TASK_OFFSETS, type TaskOffsets } from './task-offsets.ts'
import { TaskOwners } from './task-owners.ts'
import { NO_TASKS, type Tasks } from './tasks.ts'
import {
  type ConfiguredTopology,
  requiredTopics,
  type StreamsTopology,
  topicsReadBy,
} from './topology.ts'

/** A member's endpoint and the partitions that can be queried there. */
export type EndpointPartitions = NonNullable<
  StreamsGroupHeartbeatResponse['partitionsByUserEndpoint']
>[number]

/** Kafka's `StreamsGroupState`. */
export type StreamsGroupState = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable'

/** A group of Kafka Streams applications (KIP-1071; Kafka's `StreamsGroup`). */
export class StreamsGroup extends ModernGroup<StreamsGroupMember, Tasks> {
  /** The topology epoch at the last group epoch bump, or -1 if its topics were not ready. */
  validatedTopologyEpoch = -1
  /** Only Kafka's topology description plug-in uses these epochs. They are preserved for it. */
  descriptionEpochs = { storedDescriptionTopologyEpoch: -1, failedDescriptionTopologyEpoch: -1 }
  /** The assignor configs with which the target assignment was computed. */
  assignmentConfigs: ReadonlyMap<string, string> = new Map()
  /** The current task owners, including members that have not yet released a task. */
  readonly owners = new TaskOwners()
  #topology: StreamsTopology | undefined
  /** Subtopology ids by source topic. */
  #subtopologies: ReadonlyMap<string, string> = new Map()
  #requiredTopics: ReadonlySet<string> = new Set()

  #configured: ConfiguredTopology | undefined
  /** Soft state: cached endpoint information of the members. */
  endpoints = new WeakMap<StreamsGroupMember, EndpointPartitions>()
  /** Soft state: incremented when the tasks of a member with an endpoint change. */
  endpointEpoch = 0
  /** Soft state: the reported task offsets by member id. */
  readonly taskOffsets = new Map<string, TaskOffsets>()
  /** Soft state: the member that requested a shutdown of the whole application. */
  shutdownRequestedBy: string | undefined

  get state(): StreamsGroupState {
    if (this.isEmpty) return 'Empty'
    if (this.#topology?.epoch !== this.validatedTopologyEpoch) return 'NotReady'
    if (this.groupEpoch > this.assignmentEpoch) return 'Assigning'
    for (const member of this.members.values()) {
      if (!isReconciledTo(member, this.assignmentEpoch)) return 'Reconciling'
    }
    return 'Stable'
  }

  get topology(): StreamsTopology | undefined {
    return this.#topology
  }

  set topology(topology: StreamsTopology | undefined) {
    const subtopologies = topology?.subtopologies ?? []
    this.#topology = topology
    this.#requiredTopics = new Set(requiredTopics(subtopologies))
    this.#subtopologies = new Map(
      subtopologies.flatMap((each) =>
        topicsReadBy(each).map((topic) => [topic, each.subtopologyId] as const),
      ),
    )
  }

  /** Soft state: the topology as configured for the topics behind `metadataHash`. */
  get configured(): ConfiguredTopology | undefined {
    return this.#configured
  }

  set configured(configured: ConfiguredTopology) {
    this.#configured = configured
    this.endpoints = new WeakMap()
  }

  memberOrNew(memberId: string): StreamsGroupMember {
    return this.member(memberId) ?? newMember(memberId)
  }

  targetOf(memberId: string): Tasks {
    return this.targetAssignment.get(memberId) ?? NO_TASKS
  }

  offsetsOf(memberId: string): TaskOffsets {
    return this.taskOffsets.get(memberId) ?? NO_TASK_OFFSETS
  }

  /** Returns the id of the subtopology that reads the topic. */
  subtopologyOf(topic: string): string | undefined {
    return this.#subtopologies.get(topic)
  }

  /** An empty group has no subscriptions. */
  isSubscribedTo(topic: string): boolean {
    return !this.isEmpty && this.#subtopologies.has(topic)
  }

  needsAny(topics: ReadonlySet<string>): boolean {
    for (const topic of topics) if (this.#requiredTopics.has(topic)) return true
    return false
  }

  override removeMember(memberId: string): void {
    super.removeMember(memberId)
    this.taskOffsets.delete(memberId)
    if (this.isEmpty) this.shutdownRequestedBy = undefined
  }

  protected override count(member: StreamsGroupMember, by: 1 | -1): void {
    if (by === 1) this.owners.add(member)
    else this.owners.remove(member)
  }
}

/** The offset commit rules of streams groups: members commit for their active tasks' inputs. */
export const streamsCommitRules = (group: StreamsGroup): CommitRules<StreamsGroupMember> => ({
  hasEpochs: () => true,
  assignedAt: ({ assignedTasks, tasksPendingRevocation }, topic, _, partition) => {
    const subtopologyId = group.subtopologyOf(topic)
    if (subtopologyId === undefined) return undefined
    return (
      assignedTasks.active.get(subtopologyId)?.get(partition) ??
      tasksPendingRevocation.active.get(subtopologyId)?.get(partition)
    )
  },
})
