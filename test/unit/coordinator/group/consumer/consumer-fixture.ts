import type { ConsumerHeartbeatResponse } from '../../../../../src/coordinator/group/consumer/heartbeat.ts'
import type { GroupCoordinatorConfig } from '../../../../../src/coordinator/group/group-config.ts'
import type {
  GroupMetadata,
  GroupTopic,
} from '../../../../../src/coordinator/group/group-metadata.ts'
import type { CoordinatorRecord } from '../../../../../src/coordinator/runtime/record.ts'
import { groupRecords } from '../../../../../src/protocol/record-types.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../../../src/protocol/schema/consumer-group-heartbeat.ts'
import { MemoryCoordinatorLog } from '../../runtime/memory-coordinator-log.ts'
import { settle, TrackedRequest } from '../../tracked-request.ts'
import { GROUP, TestGroups } from '../group-fixture.ts'

export const SESSION_TIMEOUT_MS = 45_000
export const REBALANCE_TIMEOUT_MS = 300_000

/** Partitions by topic name. */
export type Partitions = Readonly<Record<string, readonly number[]>>

/** A cluster's topics, which a test creates, grows and deletes. */
export class TestTopics implements GroupMetadata {
  version = 0
  /** The configs by group id. */
  readonly configs = new Map<string, ReadonlyMap<string, string>>()
  readonly #topics = new Map<string, GroupTopic>()

  topicNames(): Iterable<string> {
    return this.#topics.keys()
  }

  topic(name: string): GroupTopic | undefined {
    return this.#topics.get(name)
  }

  topicById(id: string): GroupTopic | undefined {
    return [...this.#topics.values()].find((topic) => topic.id === id)
  }

  groupConfigs(groupId: string): ReadonlyMap<string, string> {
    return this.configs.get(groupId) ?? new Map()
  }

  put(name: string, partitionCount: number, id = idOf(name)): void {
    this.version++
    this.#topics.set(name, { name, id, partitionCount, racksOf: () => [] })
  }

  delete(name: string): void {
    this.version++
    this.#topics.delete(name)
  }
}

/** Derives a stable UUID from a topic name. */
export function idOf(topic: string): string {
  return Buffer.from(topic.padEnd(16, '.').slice(0, 16)).toString('base64url')
}

/** The client side of a consumer group member. */
export class TestMember {
  epoch = 0
  /** The last assignment from the coordinator. */
  assigned: Partitions = {}
  /** The assignment that the member reports as owned. */
  owned: Partitions = {}
  private readonly groups: TestConsumerGroups
  readonly memberId: string
  private readonly defaults: Partial<ConsumerGroupHeartbeatRequest>

  constructor(
    groups: TestConsumerGroups,
    memberId: string,
    defaults: Partial<ConsumerGroupHeartbeatRequest> = {},
  ) {
    this.groups = groups
    this.memberId = memberId
    this.defaults = defaults
  }

  /** Joins or rejoins with a full request. */
  join(more: Partial<ConsumerGroupHeartbeatRequest> = {}): Promise<ConsumerHeartbeatResponse> {
    this.owned = {}
    return this.#sendHeartbeat({
      memberEpoch: 0,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      subscribedTopicNames: ['topic'],
      topicPartitions: [],
      ...this.defaults,
      ...more,
    })
  }

  /** Sends a heartbeat with the owned assignment. */
  heartbeat(more: Partial<ConsumerGroupHeartbeatRequest> = {}): Promise<ConsumerHeartbeatResponse> {
    const { instanceId = null } = this.defaults
    const topicPartitions = Object.entries(this.owned).map(([topic, partitions]) => ({
      topicId: idOf(topic),
      partitions: [...partitions],
    }))
    return this.#sendHeartbeat({ instanceId, topicPartitions, ...more })
  }

  /** Adopts the last assignment and reports it in a heartbeat. */
  acknowledge(): Promise<ConsumerHeartbeatResponse> {
    this.owned = this.assigned
    return this.heartbeat()
  }

  leave(memberEpoch = -1): Promise<ConsumerHeartbeatResponse> {
    return this.groups.heartbeat({
      memberId: this.memberId,
      memberEpoch,
      instanceId: this.defaults.instanceId ?? null,
    })
  }

  async #sendHeartbeat(
    more: Partial<ConsumerGroupHeartbeatRequest>,
  ): Promise<ConsumerHeartbeatResponse> {
    const { memberId, epoch: memberEpoch } = this
    const response = await this.groups.heartbeat({ memberId, memberEpoch, ...more })
    if (response.errorCode !== 0) return response
    this.epoch = response.memberEpoch
    if (response.assignment) this.assigned = this.groups.partitionsOf(response.assignment)
    return response
  }
}

/** A coordinator of consumer groups, with one in-memory partition and manual clocks. */
export class TestConsumerGroups {
  readonly groups: TestGroups
  /** The API version of the requests. */
  apiVersion = 1
  private readonly config: Partial<GroupCoordinatorConfig>
  readonly topics

  constructor(
    config: Partial<GroupCoordinatorConfig> = {},
    topics = new TestTopics(),
    log = new MemoryCoordinatorLog(),
  ) {
    this.config = config
    this.topics = topics
    if (topics.version === 0) topics.put('topic', 6)
    this.groups = new TestGroups(config, log, topics)
  }

  get log(): MemoryCoordinatorLog {
    return this.groups.log
  }

  /** Closes the coordinator and loads a new one from the same log. */
  async restart(): Promise<TestConsumerGroups> {
    this.groups.coordinator.partitions.close()
    const next = new TestConsumerGroups(this.config, this.topics, this.log)
    next.groups.logical.advance(this.groups.logical.now() - next.groups.logical.now())
    await settle()
    return next
  }

  member(memberId: string, defaults: Partial<ConsumerGroupHeartbeatRequest> = {}): TestMember {
    return new TestMember(this, memberId, defaults)
  }

  heartbeat(more: Partial<ConsumerGroupHeartbeatRequest>): Promise<ConsumerHeartbeatResponse> {
    const request: ConsumerGroupHeartbeatRequest = {
      groupId: GROUP,
      memberId: '',
      memberEpoch: 0,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: -1,
      subscribedTopicNames: null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: null,
      ...more,
    }
    const context = { ...this.groups.context, apiVersion: this.apiVersion }
    return this.groups.coordinator.consumerGroupHeartbeat(context, request, () => true)
  }

  request(more: Partial<ConsumerGroupHeartbeatRequest>): TrackedRequest<ConsumerHeartbeatResponse> {
    return new TrackedRequest(this.heartbeat(more))
  }

  async describe(groupId = GROUP) {
    const { context, coordinator } = this.groups
    const [group] = await coordinator.describeConsumerGroups(context, [groupId])
    return group!
  }

  async state(): Promise<string> {
    return (await this.describe()).groupState
  }

  /** Creates a topic or changes its partition count. */
  createTopic(name: string, partitionCount: number, id?: string): void {
    const hasNewTopics = this.topics.topic(name) === undefined
    this.topics.put(name, partitionCount, id)
    const { coordinator } = this.groups
    coordinator.partitions.onMetadataUpdate({ changedTopics: new Set([name]), hasNewTopics })
  }

  deleteTopic(name: string): void {
    this.topics.delete(name)
    const { coordinator } = this.groups
    coordinator.partitions.onMetadataUpdate({ changedTopics: new Set([name]), hasNewTopics: false })
  }

  /** Advances the logical clock, which drives session timeouts, and waits for the effects. */
  async advanceLogical(ms: number): Promise<void> {
    this.groups.logical.advance(ms)
    await settle()
  }

  /** Advances the pacing clock, which drives rebalance timeouts and retries. */
  async advancePacing(ms: number): Promise<void> {
    this.groups.pacing.advance(ms)
    await settle()
  }

  partitionsOf(assignment: NonNullable<ConsumerHeartbeatResponse['assignment']>): Partitions {
    return Object.fromEntries(
      assignment.topicPartitions.map(({ topicId, partitions }) => [
        this.topics.topicById(topicId)?.name ?? topicId,
        partitions,
      ]),
    )
  }

  /** Returns the names of the records that `run` appends. Tombstones have the prefix `-`. */
  async recordsOf(run: () => Promise<unknown>): Promise<string[]> {
    const before = this.log.records.length
    await run()
    return this.log.records.slice(before).map(nameOf)
  }
}

/** Returns the short name of a record's type, with the prefix `-` for a tombstone. */
export function nameOf({ type, value }: CoordinatorRecord): string {
  const name = groupRecords.get(type)!.value.name.replace(/^ConsumerGroup|Value$/g, '')
  return value === null ? `-${name}` : name
}
