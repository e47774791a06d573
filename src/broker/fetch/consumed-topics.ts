import { LATEST_VERSION, type RequestClient } from '../../client/node-client.ts'
import {
  ClassicGroup,
  CONSUMER_PROTOCOL_TYPE,
  subscribedTopics,
} from '../../coordinator/group/classic/classic-group.ts'
import type { GroupPartitions } from '../../coordinator/group/group-partitions.ts'
import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from '../../protocol/schema/consumer-group-describe.ts'
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from '../../protocol/schema/describe-groups.ts'
import { ListGroupsRequest, ListGroupsResponse } from '../../protocol/schema/list-groups.ts'
import {
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
} from '../../protocol/schema/streams-group-describe.ts'
import type { OtherBrokers } from '../cluster/other-brokers.ts'

/** Topics by group id. */
type Subscriptions = Map<string, readonly string[]>

export interface ConsumedTopicsOptions {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly groups: Pick<GroupPartitions, 'loaded'>
  readonly brokers: OtherBrokers
}

/**
 * Finds out whether a group member consumes a topic, on this broker and on the other coordinators.
 * Share groups do not count, because their members send no Fetch.
 */
export class ConsumedTopics {
  readonly #others = new Map<number, OtherCoordinator>()
  private readonly options: ConsumedTopicsOptions

  constructor(options: ConsumedTopicsOptions) {
    this.options = options
  }

  /** Calls `onConsumed` immediately or later, once for each coordinator whose members consume one of the topics. */
  check(topics: readonly string[], onConsumed: () => void): void {
    if (this.#isConsumedHere(topics)) {
      onConsumed()
      return
    }
    const { nodeId, metadata, brokers } = this.options
    const partitions = metadata.topicsByName.get(OFFSETS_TOPIC)?.partitions.values() ?? []
    for (const id of new Set([...partitions].map(({ leader }) => leader))) {
      const client = id === nodeId ? undefined : brokers.to(id)
      if (client === undefined) continue
      const other = this.#others.getOrInsertComputed(id, () => new OtherCoordinator())
      void other.consumes(client, topics).then((isConsumed) => {
        if (isConsumed) onConsumed()
      })
    }
  }

  #isConsumedHere(topics: readonly string[]): boolean {
    for (const { machine } of this.options.groups.loaded()) {
      for (const group of machine.groups.all()) {
        if (group instanceof ClassicGroup && (group.size === 0 || !group.knowsSubscription))
          continue
        if (topics.some((topic) => group.isSubscribedTo(topic))) return true
      }
    }
    return false
  }
}

/** The subscriptions of the groups that another broker coordinates. At most one query is in flight. */
class OtherCoordinator {
  #subscriptions: Subscriptions = new Map()
  #query: Promise<void> | undefined

  /** Resolves with false if the broker fails to respond. */
  async consumes(client: RequestClient, topics: readonly string[]): Promise<boolean> {
    // A query that is already in flight can miss a member that has just joined.
    await this.#query
    this.#query ??= this.#update(client)
    await this.#query
    return this.#subscriptions.values().some((each) => each.some((name) => topics.includes(name)))
  }

  async #update(client: RequestClient): Promise<void> {
    this.#subscriptions = await querySubscriptions(client, this.#subscriptions).catch(
      () => new Map(),
    )
    this.#query = undefined
  }
}

/** @param previous the last result, because a classic group reports no subscriptions while it rebalances */
async function querySubscriptions(
  client: RequestClient,
  previous: Subscriptions,
): Promise<Subscriptions> {
  const filters = { statesFilter: [], typesFilter: [] }
  const listed = await client.send(ListGroupsRequest, ListGroupsResponse, LATEST_VERSION, filters)
  const active = listed.groups.filter(({ groupState }) => groupState !== 'Empty')
  const subscriptions: Subscriptions = new Map()
  for (const [type, groups] of Map.groupBy(active, ({ groupType }) => groupType)) {
    const ids = groups.map(({ groupId }) => groupId)
    for (const [id, topics] of (await DESCRIBERS.get(type)?.(client, ids)) ?? []) {
      subscriptions.set(id, topics ?? previous.get(id) ?? [])
    }
  }
  return subscriptions
}

/** Returns each group's id and its topics, which are undefined if they are unknown. */
type Describer = (
  client: RequestClient,
  groupIds: string[],
) => Promise<[string, readonly string[] | undefined][]>

const describeClassic: Describer = async (client, groupIds) => {
  const request = { groups: groupIds, includeAuthorizedOperations: false }
  const { groups } = await client.send(
    DescribeGroupsRequest,
    DescribeGroupsResponse,
    LATEST_VERSION,
    request,
  )
  return groups
    .filter(({ protocolType }) => protocolType === CONSUMER_PROTOCOL_TYPE)
    .map(({ groupId, members }) => {
      const topics = subscribedTopics(members.map(({ memberMetadata }) => memberMetadata))
      return [groupId, topics && [...topics]]
    })
}

const describeConsumer: Describer = async (client, groupIds) => {
  const request = { groupIds, includeAuthorizedOperations: false }
  const { groups } = await client.send(
    ConsumerGroupDescribeRequest,
    ConsumerGroupDescribeResponse,
    LATEST_VERSION,
    request,
  )
  return groups.map(({ groupId, members }) => [
    groupId,
    members.flatMap(({ subscribedTopicNames, assignment }) => [
      ...subscribedTopicNames,
      // The topics of a regular expression.
      ...assignment.topicPartitions.map(({ topicName }) => topicName),
    ]),
  ])
}

const describeStreams: Describer = async (client, groupIds) => {
  const request = { groupIds, includeAuthorizedOperations: false }
  const { groups } = await client.send(
    StreamsGroupDescribeRequest,
    StreamsGroupDescribeResponse,
    LATEST_VERSION,
    request,
  )
  return groups.map(({ groupId, topology }) => [
    groupId,
    topology?.subtopologies?.flatMap(({ sourceTopics, repartitionSourceTopics }) => [
      ...sourceTopics,
      ...repartitionSourceTopics.map(({ name }) => name),
    ]),
  ])
}

/** By the group type that ListGroups reports. */
const DESCRIBERS: ReadonlyMap<string, Describer> = new Map([
  ['classic', describeClassic],
  ['consumer', describeConsumer],
  ['streams', describeStreams],
])
