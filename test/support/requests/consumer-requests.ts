import { ApiKey } from '../../../src/protocol/api-keys.js'
import { encode } from '../../../src/protocol/codec/index.js'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../src/protocol/schema/consumer-protocol.js'
import type { Body, RequestOptions, Session } from './session.js'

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

  constructor(
    private readonly t: Session,
    readonly groupId: string,
    public memberId: string,
    /** The fields that the member sends when it joins. */
    private readonly self: object = {},
    private readonly version = 1,
  ) {
    // Only a version 0 client gets its id from the broker, and that id differs between brokers.
    this.name = memberId || 'somebody'
  }

  /** Sends a full heartbeat with epoch 0. */
  join(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    return this.#ask(label, { ...this.self, memberEpoch: JOIN, ...more }, options)
  }

  /** Sends a heartbeat with only the epoch and the fields in `more`. */
  beat(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    const { memberEpoch } = this
    const body = {
      memberEpoch,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      topicPartitions: null,
      ...this.#instance,
      ...more,
    }
    return this.#ask(label, body, options)
  }

  /** Acknowledges the current assignment. */
  own(label: string, options: RequestOptions = {}): Promise<Body> {
    return this.beat(label, { topicPartitions: this.assigned }, options)
  }

  leave(label: string, memberEpoch = LEAVE): Promise<Body> {
    return this.beat(label, { memberEpoch })
  }

  get #instance(): object {
    return 'instanceId' in this.self ? { instanceId: this.self.instanceId } : {}
  }

  async #ask(label: string, more: object, options: RequestOptions): Promise<Body> {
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

/** Has the members acknowledge their assignments in turn, until the group is stable. */
export async function settle(label: string, ...members: readonly Member[]): Promise<void> {
  for (let round = 1; round <= members.length + 1; round++) {
    for (const member of members) await member.own(`${label}, round ${round}`)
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
  const asked = { unordered: true, ...options }
  return t.request(label, ApiKey.ConsumerGroupDescribe, version, body, asked)
}

export interface Owned {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** Encodes the subscription of a classic consumer, prefixed with its version. */
export function subscription(
  topics: readonly string[],
  more: { readonly version?: number; readonly ownedPartitions?: readonly Owned[] } = {},
): Buffer {
  const { version = 1, ownedPartitions = [] } = more
  const value = { topics, userData: null, ownedPartitions, generationId: -1, rackId: null }
  return versioned(version, encode(ConsumerProtocolSubscription, version, value as never))
}

/** Encodes the assignment of a classic consumer, prefixed with its version. */
export function classicAssignment(assignedPartitions: readonly Owned[]): Buffer {
  const value = { assignedPartitions, userData: null }
  return versioned(1, encode(ConsumerProtocolAssignment, 1, value as never))
}

function versioned(version: number, chunks: readonly Buffer[]): Buffer {
  const prefix = Buffer.alloc(2)
  prefix.writeInt16BE(version)
  return Buffer.concat([prefix, ...chunks])
}
