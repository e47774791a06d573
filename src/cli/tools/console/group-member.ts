import { ClassicMembership, type MembershipSettings } from '../../../client/classic-membership.js'
import type { ClusterClient } from '../../../client/cluster-client.js'
import type { PartitionOffset } from '../../../client/group-offsets.js'
import { partitionsIn } from '../../../client/metadata.js'
import { systemClock } from '../../../env/time/clock.js'
import {
  decodeAssignment,
  decodeSubscription,
  encodeVersioned,
} from '../../../protocol/consumer-protocol.js'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.js'
import type { JoinGroupResponse } from '../../../protocol/schema/join-group.js'
import { groupByTopic, type TopicPartition } from '../../../protocol/topic-partition.js'

export interface GroupSettings extends MembershipSettings {
  readonly heartbeatIntervalMs: number
}

/** A member of a consumer group that uses the classic protocol and the range assignor. */
export class GroupMember {
  readonly #membership: ClassicMembership
  #mustJoin = true
  #hasLeft = false
  #heartbeatDueMs = 0
  #subscription = ''
  /** If this member is the leader, the topics that it assigned and their total partition count. */
  #assigned: { readonly topics: readonly string[]; readonly partitions: number } | undefined

  /** @param blocking connections for JoinGroup and SyncGroup, which would delay other requests */
  constructor(
    private readonly brokers: ClusterClient,
    blocking: ClusterClient,
    private readonly settings: GroupSettings,
  ) {
    this.#membership = new ClassicMembership(settings, brokers, blocking)
  }

  get mustJoin(): boolean {
    return this.#mustJoin
  }

  /** Requests a rebalance if the subscribed topics or the assigned partitions have changed. */
  async checkMetadata(topics: readonly string[]): Promise<void> {
    if (topics.join() !== this.#subscription) this.#mustJoin = true
    if (this.#assigned === undefined) return
    const { length } = partitionsIn(await this.brokers.topics(this.#assigned.topics))
    if (length !== this.#assigned.partitions) this.#mustJoin = true
  }

  /** Takes part in one rebalance. @returns the assignment, or undefined if the member must try again */
  async join(topics: readonly string[]): Promise<readonly TopicPartition[] | undefined> {
    if (this.#hasLeft) return undefined
    const metadata = encodeVersioned(ConsumerProtocolSubscription, { topics: [...topics] })
    this.#assigned = undefined
    const assignment = await this.#membership.join('range', metadata, (all) => this.#assign(all))
    this.#mustJoin = assignment === undefined
    if (assignment === undefined) return undefined
    this.#subscription = topics.join()
    if (assignment.length === 0) return []
    return decodeAssignment(assignment).assignedPartitions.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    )
  }

  /** Sends a heartbeat if one is due. */
  async heartbeat(): Promise<void> {
    if (this.#mustJoin || systemClock.monotonicMs() < this.#heartbeatDueMs) return
    if (await this.#membership.heartbeat()) this.#mustJoin = true
    this.#heartbeatDueMs = systemClock.monotonicMs() + this.settings.heartbeatIntervalMs
  }

  /** @throws KafkaError */
  commit(offsets: readonly PartitionOffset[]): Promise<void> {
    return this.#membership.commit(offsets)
  }

  leave(): Promise<void> {
    this.#hasLeft = true
    return this.#membership.leave()
  }

  /** Gives each subscriber of a topic a range of its partitions. */
  async #assign(joined: JoinGroupResponse['members']) {
    const members = joined
      .map(({ memberId, groupInstanceId, metadata }) => ({
        memberId,
        order: groupInstanceId ?? memberId,
        topics: new Set(decodeSubscription(metadata).topics),
        assignedPartitions: [] as { topic: string; partitions: number[] }[],
      }))
      .sort((a, b) => (a.order < b.order ? -1 : 1))
    const topics = [...new Set(members.flatMap((member) => [...member.topics]))]
    const all = partitionsIn(await this.brokers.topics(topics))
    this.#assigned = { topics, partitions: all.length }
    for (const [topic, unassigned] of groupByTopic(all)) {
      const subscribers = members.filter((member) => member.topics.has(topic))
      for (const [i, { assignedPartitions }] of subscribers.entries()) {
        const own = unassigned.splice(0, Math.ceil(unassigned.length / (subscribers.length - i)))
        assignedPartitions.push({ topic, partitions: own.map(({ partition }) => partition) })
      }
    }
    return members.map(({ memberId, assignedPartitions }) => ({
      memberId,
      assignment: encodeVersioned(ConsumerProtocolAssignment, { assignedPartitions }),
    }))
  }
}
