import type { ClusterClient } from '../../../client/cluster-client.js'
import { systemClock } from '../../../env/time/clock.js'
import {
  decodeAssignment,
  decodeSubscription,
  encodeVersioned,
} from '../../../protocol/consumer-protocol.js'
import { ErrorCode, errorText, KafkaError } from '../../../protocol/errors.js'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.js'
import { HeartbeatRequest, HeartbeatResponse } from '../../../protocol/schema/heartbeat.js'
import { JoinGroupRequest, JoinGroupResponse } from '../../../protocol/schema/join-group.js'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../../protocol/schema/leave-group.js'
import { SyncGroupRequest, SyncGroupResponse } from '../../../protocol/schema/sync-group.js'
import { commitOffsets, type PartitionOffset } from '../groups/offsets.js'
import { byTopic, partitionsIn, type TopicPartition } from '../partitions.js'

/** The first versions with static membership. */
const JOIN_VERSION = 5
const SYNC_VERSION = 3
const HEARTBEAT_VERSION = 3
const LEAVE_VERSION = 3
/** Errors after which the member joins again. */
const REJOIN_ERRORS: readonly number[] = [
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.MEMBER_ID_REQUIRED,
]

export interface GroupSettings {
  readonly groupId: string
  readonly groupInstanceId: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly heartbeatIntervalMs: number
}

/** A member of a consumer group that uses the classic protocol and the range assignor. */
export class GroupMember {
  #memberId = ''
  #generationId = -1
  #mustJoin = true
  #hasLeft = false
  #heartbeatDueMs = 0
  #subscription = ''
  /** If this member is the leader, the topics that it assigned and their total partition count. */
  #assigned: { readonly topics: readonly string[]; readonly partitions: number } | undefined

  /** @param blocking connections for JoinGroup and SyncGroup, which would delay other requests */
  constructor(
    private readonly brokers: ClusterClient,
    private readonly blocking: ClusterClient,
    private readonly settings: GroupSettings,
  ) {}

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
    const { groupId, sessionTimeoutMs, rebalanceTimeoutMs, groupInstanceId } = this.settings
    if (this.#hasLeft) return undefined
    const coordinator = this.blocking.coordinator('group', groupId)
    const metadata = encodeVersioned(ConsumerProtocolSubscription, { topics: [...topics] })
    const joined = await coordinator.send(JoinGroupRequest, JoinGroupResponse, JOIN_VERSION, {
      ...{ groupId, groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs },
      memberId: this.#memberId,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata }],
    })
    if (joined.memberId !== '') this.#memberId = joined.memberId
    if (!this.#succeeded(joined.errorCode)) return undefined
    this.#generationId = joined.generationId
    this.#assigned = undefined
    const assignments = joined.leader === joined.memberId ? await this.#assign(joined.members) : []
    const request = { ...this.#identity, assignments }
    const synced = await coordinator.send(
      SyncGroupRequest,
      SyncGroupResponse,
      SYNC_VERSION,
      request,
    )
    if (!this.#succeeded(synced.errorCode)) return undefined
    this.#mustJoin = false
    this.#subscription = topics.join()
    if (synced.assignment.length === 0) return []
    return decodeAssignment(synced.assignment).assignedPartitions.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    )
  }

  /** Sends a heartbeat if one is due. */
  async heartbeat(): Promise<void> {
    if (this.#mustJoin || systemClock.monotonicMs() < this.#heartbeatDueMs) return
    const { errorCode } = await this.brokers
      .coordinator('group', this.settings.groupId)
      .send(HeartbeatRequest, HeartbeatResponse, HEARTBEAT_VERSION, this.#identity)
    this.#heartbeatDueMs = systemClock.monotonicMs() + this.settings.heartbeatIntervalMs
    this.#succeeded(errorCode)
  }

  /** @throws KafkaError */
  commit(offsets: readonly PartitionOffset[]): Promise<void> {
    return commitOffsets(this.brokers, this.#identity, offsets)
  }

  /** Leaves the group, unless the member is static. */
  async leave(): Promise<void> {
    const { groupId, groupInstanceId } = this.settings
    this.#hasLeft = true
    if (this.#memberId === '' || groupInstanceId !== null) return
    const request = { groupId, members: [{ memberId: this.#memberId }] }
    await this.brokers
      .coordinator('group', groupId)
      .send(LeaveGroupRequest, LeaveGroupResponse, LEAVE_VERSION, request)
  }

  get #identity() {
    const { groupId, groupInstanceId } = this.settings
    return { groupId, groupInstanceId, memberId: this.#memberId, generationId: this.#generationId }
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
    for (const [topic, unassigned] of byTopic(all)) {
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

  /** Returns false if the member must join again. @throws KafkaError for other errors */
  #succeeded(errorCode: number): boolean {
    if (errorCode === ErrorCode.NONE) return true
    if (!REJOIN_ERRORS.includes(errorCode)) {
      const message = `Group ${this.settings.groupId}: ${errorText(errorCode)}`
      throw new KafkaError(errorCode as ErrorCode, message)
    }
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = ''
    this.#mustJoin = true
    return false
  }
}
