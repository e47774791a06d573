import type { GroupCoordinatorConfig } from '../../../../../src/coordinator/group/group-config.ts'
import type { StreamsHeartbeatResponse } from '../../../../../src/coordinator/group/streams/heartbeat.ts'
import type { StreamsTopology } from '../../../../../src/coordinator/group/streams/topology.ts'
import { groupRecords } from '../../../../../src/protocol/record-types.ts'
import type { StreamsGroupHeartbeatRequest } from '../../../../../src/protocol/schema/streams-group-heartbeat.ts'
import { ManualClock } from '../../../../support/storage/storage-fixture.ts'
import { MemoryCoordinatorLog } from '../../runtime/memory-coordinator-log.ts'
import { settle } from '../../tracked-request.ts'
import { TestTopics } from '../consumer/consumer-fixture.ts'
import { CONFIG, GROUP, TestGroups } from '../group-fixture.ts'

export const SESSION_TIMEOUT_MS = 45_000
export const REBALANCE_TIMEOUT_MS = 300_000

type TaskLists = StreamsGroupHeartbeatRequest['activeTasks']

/** Partitions by subtopology. */
export type Tasks = Readonly<Record<string, readonly number[]>>

/** Returns a topology with one subtopology that reads `topic`. A changelog makes it stateful. */
export function topologyOf(
  { changelog }: { changelog?: string } = {},
  epoch = 0,
  topic = 'topic',
): StreamsTopology {
  const internal = { partitions: 0, replicationFactor: 0, topicConfigs: [] }
  return {
    epoch,
    subtopologies: [
      {
        subtopologyId: '0',
        sourceTopics: [topic],
        sourceTopicRegex: [],
        stateChangelogTopics: changelog === undefined ? [] : [{ name: changelog, ...internal }],
        repartitionSinkTopics: [],
        repartitionSourceTopics: [],
        copartitionGroups: [],
      },
    ],
  }
}

/** The client side of a streams group member. */
export class TestStreamsMember {
  epoch = 0
  endpointEpoch = -1
  /** The last assignment from the coordinator. */
  assigned: { readonly active: Tasks; readonly standby: Tasks } = { active: {}, standby: {} }
  /** The assignment that the member reports as owned. */
  owned = this.assigned
  private readonly groups: TestStreamsGroups
  readonly memberId: string
  private readonly defaults: Partial<StreamsGroupHeartbeatRequest>

  constructor(
    groups: TestStreamsGroups,
    memberId: string,
    defaults: Partial<StreamsGroupHeartbeatRequest> = {},
  ) {
    this.groups = groups
    this.memberId = memberId
    this.defaults = defaults
  }

  /** Joins or rejoins with a full request. */
  join(more: Partial<StreamsGroupHeartbeatRequest> = {}): Promise<StreamsHeartbeatResponse> {
    this.owned = { active: {}, standby: {} }
    return this.#sendHeartbeat({
      memberEpoch: 0,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      topology: topologyOf(),
      processId: `process of ${this.memberId}`,
      clientTags: [],
      ...this.defaults,
      ...more,
    })
  }

  /** Sends a heartbeat with the owned assignment. */
  heartbeat(more: Partial<StreamsGroupHeartbeatRequest> = {}): Promise<StreamsHeartbeatResponse> {
    return this.#sendHeartbeat(more)
  }

  /** Adopts the last assignment and reports it in a heartbeat. */
  acknowledge(): Promise<StreamsHeartbeatResponse> {
    this.owned = this.assigned
    return this.heartbeat()
  }

  leave(more: Partial<StreamsGroupHeartbeatRequest> = {}): Promise<StreamsHeartbeatResponse> {
    return this.groups.heartbeat({ memberId: this.memberId, memberEpoch: -1, ...more })
  }

  async #sendHeartbeat(
    more: Partial<StreamsGroupHeartbeatRequest>,
  ): Promise<StreamsHeartbeatResponse> {
    const response = await this.groups.heartbeat({
      memberId: this.memberId,
      memberEpoch: this.epoch,
      endpointInformationEpoch: this.endpointEpoch,
      activeTasks: listsOf(this.owned.active),
      standbyTasks: listsOf(this.owned.standby),
      warmupTasks: [],
      ...more,
    })
    if (response.errorCode !== 0) return response
    this.epoch = response.memberEpoch
    this.endpointEpoch = response.endpointInformationEpoch
    const { activeTasks, standbyTasks } = response
    if (activeTasks && standbyTasks) {
      this.assigned = { active: tasksOf(activeTasks), standby: tasksOf(standbyTasks) }
    }
    return response
  }
}

/** A coordinator of streams groups, with one in-memory partition and manual clocks. */
export class TestStreamsGroups {
  readonly groups: TestGroups
  private readonly config: Partial<GroupCoordinatorConfig['streams']>
  readonly topics

  constructor(
    config: Partial<GroupCoordinatorConfig['streams']> = {},
    topics = new TestTopics(),
    log = new MemoryCoordinatorLog(),
    elapsedMs = 0,
  ) {
    this.config = config
    this.topics = topics
    if (topics.version === 0) topics.put('topic', 4)
    const streams = { ...CONFIG.streams, ...config }
    this.groups = new TestGroups({ streams }, log, topics, undefined, elapsedMs)
  }

  get log(): MemoryCoordinatorLog {
    return this.groups.log
  }

  /** Closes the coordinator and loads a new one from the same log. */
  async restart(): Promise<TestStreamsGroups> {
    this.groups.coordinator.partitions.close()
    const elapsedMs = this.groups.logical.now() - new ManualClock().now()
    const next = new TestStreamsGroups(this.config, this.topics, this.log, elapsedMs)
    await settle()
    return next
  }

  member(
    memberId: string,
    defaults: Partial<StreamsGroupHeartbeatRequest> = {},
  ): TestStreamsMember {
    return new TestStreamsMember(this, memberId, defaults)
  }

  async heartbeat(more: Partial<StreamsGroupHeartbeatRequest>): Promise<StreamsHeartbeatResponse> {
    const { response } = await this.groups.coordinator.streams.heartbeat(this.groups.context, {
      groupId: GROUP,
      memberId: '',
      memberEpoch: 0,
      endpointInformationEpoch: -1,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: -1,
      topology: null,
      activeTasks: null,
      standbyTasks: null,
      warmupTasks: null,
      processId: null,
      userEndpoint: null,
      clientTags: null,
      taskOffsets: null,
      taskEndOffsets: null,
      shutdownApplication: false,
      ...more,
    })
    await settle()
    return response
  }

  async describe() {
    const [group] = await this.groups.coordinator.streams.describe([GROUP])
    return group!
  }

  async state(): Promise<string> {
    return (await this.describe()).groupState
  }

  /** Creates a topic or changes its partition count. */
  createTopic(name: string, partitionCount: number): void {
    const hasNewTopics = this.topics.topic(name) === undefined
    this.topics.put(name, partitionCount)
    const change = { changedTopics: new Set([name]), hasNewTopics }
    this.groups.coordinator.partitions.onMetadataUpdate(change)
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

  /** Returns the names of the records that `run` appends. Tombstones have the prefix `-`. */
  async recordsOf(run: () => Promise<unknown>): Promise<string[]> {
    const before = this.log.records.length
    await run()
    return this.log.records.slice(before).map(({ type, value }) => {
      const name = groupRecords.get(type)!.value.name.replace(/^StreamsGroup|Value$/g, '')
      return value === null ? `-${name}` : name
    })
  }
}

function listsOf(tasks: Tasks): NonNullable<TaskLists> {
  return Object.entries(tasks).map(([subtopologyId, partitions]) => ({
    subtopologyId,
    partitions: [...partitions],
  }))
}

function tasksOf(
  lists: readonly { subtopologyId: string; partitions: readonly number[] }[],
): Tasks {
  return Object.fromEntries(lists.map((each) => [each.subtopologyId, each.partitions]))
}
