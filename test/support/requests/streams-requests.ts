import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body, RequestOptions, Session } from './session.ts'

/** The member epochs that mean join and leave. */
const JOIN = 0
const LEAVE = -1

/** Disables the initial rebalance delay and the minimum interval between assignments. */
export const STREAMS_IMMEDIATE_ASSIGNMENT = {
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
}

/** Returns a subtopology that is empty except for `more`. */
export function subtopology(subtopologyId: string, more: object): object {
  return {
    subtopologyId,
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
    ...more,
  }
}

/** Returns an internal topic, which the broker creates. */
export function internalTopic(name: string, configs: Record<string, string> = {}, partitions = 0) {
  const topicConfigs = Object.entries(configs).map(([key, value]) => ({ key, value }))
  return { name, partitions, replicationFactor: 1, topicConfigs }
}

export const copartitioned = (sourceTopics: number[], repartitionSourceTopics: number[]) => ({
  sourceTopics,
  sourceTopicRegex: [],
  repartitionSourceTopics,
})

/** Returns a stateless topology, with one task per partition. */
export const statelessTopology = (...sourceTopics: string[]) => ({
  epoch: 0,
  subtopologies: [subtopology('0', { sourceTopics })],
})

/** Returns a stateful topology, whose changelog topic is named after `name`. */
export const statefulTopology = (name: string, ...sourceTopics: string[]) => ({
  epoch: 0,
  subtopologies: [
    subtopology('0', {
      sourceTopics,
      stateChangelogTopics: [internalTopic(`${name}-changelog`, { 'cleanup.policy': 'compact' })],
    }),
  ],
})

/** Returns the full heartbeat of a joining instance. */
export function streamsBody(groupId: string, memberId: string, more: object = {}): object {
  return {
    groupId,
    memberId,
    memberEpoch: JOIN,
    endpointInformationEpoch: -1,
    rebalanceTimeoutMs: 30_000,
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: `process-of-${memberId}`,
    clientTags: [],
    ...more,
  }
}

/** A well-behaved member of a streams group, which tracks its epochs and tasks. */
export class StreamsMember {
  memberEpoch = JOIN
  endpointInformationEpoch = -1
  tasks: object = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
  private readonly t: Session
  readonly groupId: string
  readonly memberId: string
  /** The fields that the member sends when it joins, including its topology. */
  private readonly joinFields: object
  private readonly version

  constructor(t: Session, groupId: string, memberId: string, joinFields: object, version = 0) {
    this.t = t
    this.groupId = groupId
    this.memberId = memberId
    this.joinFields = joinFields
    this.version = version
  }

  join(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    return this.#send(label, { ...this.joinFields, memberEpoch: JOIN, ...more }, options)
  }

  /** Sends a heartbeat with only the epochs and the fields in `more`. */
  heartbeat(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    const { memberEpoch, endpointInformationEpoch } = this
    const noTasks = { activeTasks: null, standbyTasks: null, warmupTasks: null }
    const unchanged = { processId: null, clientTags: null, rebalanceTimeoutMs: -1, ...noTasks }
    const instance = 'instanceId' in this.joinFields && { instanceId: this.joinFields.instanceId }
    const body = { memberEpoch, endpointInformationEpoch, ...instance, ...unchanged, ...more }
    return this.#send(label, body, options)
  }

  /** Acknowledges the assigned tasks. */
  acknowledge(label: string, options: RequestOptions = {}): Promise<Body> {
    return this.heartbeat(label, this.tasks, options)
  }

  leave(label: string): Promise<Body> {
    return this.heartbeat(label, { memberEpoch: LEAVE })
  }

  async #send(label: string, more: object, options: RequestOptions): Promise<Body> {
    const body = streamsBody(this.groupId, this.memberId, more)
    const requestOptions = `${this.memberId} ${label}`
    const response = await this.t.request(
      requestOptions,
      ApiKey.StreamsGroupHeartbeat,
      this.version,
      body,
      {
        unordered: true,
        ...options,
      },
    )
    if (response.errorCode !== 0) return response
    this.memberEpoch = response.memberEpoch
    this.endpointInformationEpoch = response.endpointInformationEpoch
    if (response.activeTasks !== null) {
      const { activeTasks, standbyTasks, warmupTasks } = response
      this.tasks = { activeTasks, standbyTasks, warmupTasks }
    }
    return response
  }
}

/** Acknowledges each member's assignment in turn, until the group is stable. */
export async function settleStreams(label: string, ...members: StreamsMember[]): Promise<void> {
  for (let round = 1; round <= members.length + 1; round++) {
    for (const member of members) await member.acknowledge(`${label}, round ${round}`)
  }
}

export function describeStreams(
  t: Session,
  label: string,
  groupId: string,
  options: RequestOptions = {},
  version = 0,
): Promise<Body> {
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const requestOptions = { unordered: true, ...options }
  return t.request(label, ApiKey.StreamsGroupDescribe, version, body, requestOptions)
}

/** Repeats a heartbeat until its response has no status entries. */
export const withoutStatus: RequestOptions = { until: ({ status }) => status?.length === 0 }
