import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { encode } from '../../../src/protocol/codec/index.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../src/protocol/schema/consumer-protocol.ts'
import type { Body, RequestOptions, Session } from './session.ts'

/** The member epochs that mean join and leave. */
export const JOIN = 0
export const LEAVE = -1
export const LEAVE_STATIC = -2

/** Disables the minimum interval between assignments. */
export const IMMEDIATE_ASSIGNMENT = { 'group.consumer.assignment.interval.ms': '0' }

interface TopicPartitions {
  readonly topicId: string
  readonly partitions: readonly number[]
}

/** Returns the full heartbeat of a joining member. */
export function heartbeatBody(groupId: string, memberId: string, more: object = {}): object {
  return {
    groupId,
    memberId,
    memberEpoch: JOIN,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: [],
    topicPartitions: [],
    ...more,
  }
}

/** A well-behaved member of a consumer group, which tracks its epoch and assignment. */
export class Member {
  memberEpoch = JOIN
  private readonly name: string
  /** The last assignment. */
  assigned: readonly TopicPartitions[] = []
  private readonly t: Session
  readonly groupId: string
  memberId: string
  /** The fields that the member sends when it joins. */
  private readonly joinFields: object
  private readonly version

  constructor(t: Session, groupId: string, memberId: string, joinFields: object = {}, version = 1) {
    this.t = t
    this.groupId = groupId
    this.memberId = memberId
    this.joinFields = joinFields
    this.version = version
    // Only a version 0 client gets its id from the broker, and that id differs between brokers.
    this.name = memberId || 'new member'
  }

  /** Sends a full heartbeat with epoch 0. */
  join(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    return this.#send(label, { ...this.joinFields, memberEpoch: JOIN, ...more }, options)
  }

  /** Sends a heartbeat with only the epoch and the fields in `more`. */
  heartbeat(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    const { memberEpoch } = this
    const body = {
      memberEpoch,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      topicPartitions: null,
      ...this.#instance,
      ...more,
    }
    return this.#send(label, body, options)
  }

  /** Acknowledges the current assignment. */
  acknowledge(label: string, options: RequestOptions = {}): Promise<Body> {
    return this.heartbeat(label, { topicPartitions: this.assigned }, options)
  }

  leave(label: string, memberEpoch = LEAVE): Promise<Body> {
    return this.heartbeat(label, { memberEpoch })
  }

  get #instance(): object {
    return 'instanceId' in this.joinFields ? { instanceId: this.joinFields.instanceId } : {}
  }

  async #send(label: string, more: object, options: RequestOptions): Promise<Body> {
    const body = heartbeatBody(this.groupId, this.memberId, more)
    const response = await this.t.request(
      `${this.name} ${label}`,
      ApiKey.ConsumerGroupHeartbeat,
      this.version,
      body,
      { unordered: true, ...options },
    )
    if (response.errorCode !== 0) return response
    this.memberId = response.memberId ?? this.memberId
    this.memberEpoch = response.memberEpoch
    this.assigned = response.assignment?.topicPartitions ?? this.assigned
    return response
  }
}

/** Acknowledges each member's assignment in turn, until the group is stable. */
export async function settle(label: string, ...members: readonly Member[]): Promise<void> {
  for (let round = 1; round <= members.length + 1; round++) {
    for (const member of members) await member.acknowledge(`${label}, round ${round}`)
  }
}

export function describeConsumers(
  t: Session,
  label: string,
  groupId: string,
  version = 1,
  options: RequestOptions = {},
): Promise<Body> {
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const requestOptions = { unordered: true, ...options }
  return t.request(label, ApiKey.ConsumerGroupDescribe, version, body, requestOptions)
}

export interface OwnedPartitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** Encodes the subscription of a classic consumer, prefixed with its version. */
export function subscription(
  topics: readonly string[],
  more: { readonly version?: number; readonly ownedPartitions?: readonly OwnedPartitions[] } = {},
): Buffer {
  const { version = 1, ownedPartitions = [] } = more
  const value = { topics, userData: null, ownedPartitions, generationId: -1, rackId: null }
  return versioned(version, encode(ConsumerProtocolSubscription, version, value as never))
}

/** Encodes the assignment of a classic consumer, prefixed with its version. */
export function classicAssignment(
  assignedPartitions: readonly OwnedPartitions[],
  userData: Buffer | null = null,
): Buffer {
  const value = { assignedPartitions, userData }
  return versioned(1, encode(ConsumerProtocolAssignment, 1, value as never))
}

function versioned(version: number, chunks: readonly Buffer[]): Buffer {
  const prefix = Buffer.alloc(2)
  prefix.writeInt16BE(version)
  return Buffer.concat([prefix, ...chunks])
}
