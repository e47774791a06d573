import {
  decodeAssignment,
  decodeSubscription,
  encodeVersioned,
} from '../../../src/protocol/consumer-protocol.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../src/protocol/schema/consumer-group-heartbeat.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../src/protocol/schema/consumer-protocol.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { JoinGroupRequest, JoinGroupResponse } from '../../../src/protocol/schema/join-group.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../../src/protocol/schema/leave-group.ts'
import { SyncGroupRequest, SyncGroupResponse } from '../../../src/protocol/schema/sync-group.ts'
import type { TopicPartition } from '../../../src/protocol/topic-partition.ts'
import type { ClientProcess } from './client-process.ts'
import { PARTITIONS, SESSION_MS } from './world.ts'

export const partitionsOf = (topics: readonly string[]): TopicPartition[] =>
  topics.flatMap((topic) =>
    Array.from({ length: PARTITIONS[topic]! }, (_, partition) => ({ topic, partition })),
  )

export interface Owner {
  readonly groupId: string
  readonly topics: readonly string[]
  readonly process: ClientProcess
  /** Keeps the positions of the partitions that remain, and may commit the others. */
  assign(partitions: readonly TopicPartition[]): Promise<void>
  joined(): void
  topicName(id: string): Promise<string | undefined>
}

/** A consumer after `assign()`. The subclasses get their partitions from a group. */
export class Membership {
  memberId = ''
  generationId = -1
  protected readonly owner: Owner

  constructor(owner: Owner) {
    this.owner = owner
  }

  /** Sends a heartbeat or joins. @returns whether the next step is due immediately */
  async step(): Promise<boolean> {
    await this.owner.assign(partitionsOf(this.owner.topics))
    return false
  }

  async leave(): Promise<void> {}

  get identity() {
    return { groupId: this.owner.groupId, memberId: this.memberId, generationId: this.generationId }
  }
}

/** The classic protocol with eager rebalances. */
class ClassicMembership extends Membership {
  #isJoined = false

  override async step(): Promise<boolean> {
    const { process } = this.owner
    if (this.#isJoined) {
      this.#check(await process.send(HeartbeatRequest, HeartbeatResponse, 4, this.identity))
    } else await this.#join()
    return !this.#isJoined
  }

  override async leave(): Promise<void> {
    if (this.memberId === '') return
    const request = { groupId: this.owner.groupId, members: [{ memberId: this.memberId }] }
    await this.owner.process.send(LeaveGroupRequest, LeaveGroupResponse, 5, request)
  }

  async #join(): Promise<void> {
    const { process, topics } = this.owner
    await this.owner.assign([])
    const metadata = encodeVersioned(ConsumerProtocolSubscription, { topics })
    const joined = await process.send(JoinGroupRequest, JoinGroupResponse, 5, {
      ...this.identity,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: SESSION_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'roundrobin', metadata }],
    })
    this.memberId = joined.memberId
    if (!this.#check(joined)) return
    this.generationId = joined.generationId
    const request = { ...this.identity, assignments: assignments(joined.members) }
    const synced = await process.send(SyncGroupRequest, SyncGroupResponse, 3, request)
    if (!this.#check(synced)) return
    this.#isJoined = true
    this.owner.joined()
    const { assignedPartitions } = decodeAssignment(synced.assignment)
    await this.owner.assign(
      assignedPartitions.map(({ topic, partitions }) => ({ topic, partition: partitions[0]! })),
    )
  }

  #check({ errorCode }: { readonly errorCode: number }): boolean {
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      this.memberId = ''
      this.generationId = -1
    }
    if (errorCode) this.#isJoined = false
    return !errorCode
  }
}

function assignments(members: JoinGroupResponse['members']) {
  const ownerOf = ({ topic, partition }: TopicPartition) => {
    const subscribers = members.filter((each) =>
      decodeSubscription(each.metadata).topics.includes(topic),
    )
    return subscribers[partition % subscribers.length]
  }
  return members.map((member) => {
    const assignedPartitions = partitionsOf(Object.keys(PARTITIONS))
      .filter((each) => ownerOf(each) === member)
      .map(({ topic, partition }) => ({ topic, partitions: [partition] }))
    const assignment = encodeVersioned(ConsumerProtocolAssignment, { assignedPartitions })
    return { memberId: member.memberId, assignment }
  })
}

/** The consumer protocol of KIP-848. A member keeps its id when it rejoins. */
class ConsumerMembership extends Membership {
  override memberId = this.owner.process.name
  override generationId = 0
  #owned: ConsumerGroupHeartbeatRequest['topicPartitions'] = []

  override async step(): Promise<boolean> {
    const { errorCode, memberEpoch, assignment } = await this.#heartbeat(this.generationId)
    if (errorCode) {
      await this.owner.assign([])
      this.generationId = 0
      this.#owned = []
      return true
    }
    if (this.generationId === 0) this.owner.joined()
    this.generationId = memberEpoch
    if (!assignment) return false
    const isChanged = JSON.stringify(assignment.topicPartitions) !== JSON.stringify(this.#owned)
    const assigned: TopicPartition[] = []
    for (const { topicId, partitions } of assignment.topicPartitions) {
      const topic = await this.owner.topicName(topicId)
      if (topic) assigned.push(...partitions.map((partition) => ({ topic, partition })))
    }
    await this.owner.assign(assigned)
    this.#owned = assignment.topicPartitions
    return isChanged
  }

  override async leave(): Promise<void> {
    await this.#heartbeat(-1)
  }

  #heartbeat(memberEpoch: number) {
    const { process, topics } = this.owner
    return process.send(ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, 1, {
      ...this.identity,
      memberEpoch,
      topicPartitions: this.#owned,
      ...(memberEpoch === 0 && { rebalanceTimeoutMs: SESSION_MS, subscribedTopicNames: topics }),
    })
  }
}

export const MEMBERSHIPS = {
  classic: ClassicMembership,
  'KIP-848': ConsumerMembership,
  assign: Membership,
}
