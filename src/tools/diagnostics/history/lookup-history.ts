import { ApiKey } from '../../../protocol/api-keys.ts'
import { decodeSubscribedTopics } from '../../../protocol/consumer-protocol.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type { FindCoordinatorRequest } from '../../../protocol/schema/find-coordinator.ts'
import type { JoinGroupRequest } from '../../../protocol/schema/join-group.ts'
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../protocol/schema/list-offsets.ts'
import type { MetadataRequest } from '../../../protocol/schema/metadata.ts'
import type { OffsetCommitRequest } from '../../../protocol/schema/offset-commit.ts'
import type { OffsetFetchResponse } from '../../../protocol/schema/offset-fetch.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { EARLIEST, LATEST } from '../../cluster-client/list-offsets.ts'
import { bounded } from './bounds.ts'

/** Further topics, groups and offsets of a connection are not recorded. */
const MAX_TOPICS = 50
const MAX_GROUPS = 20
const MAX_OFFSETS = 1000
const GROUP_KEY_TYPE = 0

/** The first result of each kind of ListOffsets request for a partition. */
export interface ListedOffsets {
  readonly topic: string
  earliest?: number
  latest?: number
  byTimestamp?: number
}

/** A connection's requests for a group's offset in one partition. The topic is a name or an id. */
export interface GroupOffset extends TopicPartition {
  /** The result of the first OffsetFetch request; -1 if the group had no offset. */
  fetched?: number
  firstFetchedMs?: number
  lastFetchedMs?: number
  /** The offset of the last OffsetCommit request. */
  committed?: number
}

/** A connection's attempts to join a group, which need not have succeeded. */
export interface JoinAttempt {
  /** Such as `consumer`, `share`, `streams` or `connect`. */
  readonly protocolType: string
  readonly firstMs: number
  /** Undefined if unknown. */
  topics?: readonly string[] | undefined
  /** A regular expression that the broker evaluates (KIP-848). */
  pattern?: string
  /** Whether the client has sent the epoch of a member that had already joined. */
  isMember?: boolean
  /** A share consumer names its member on each of its connections. */
  shareMemberId?: string
}

export interface GroupLookups {
  join?: JoinAttempt
  readonly offsets: Map<string, GroupOffset>
}

/** The topics, groups and offsets that one connection has requested. Times are monotonic, in ms. */
export class LookupHistory {
  /** The names in its Metadata requests. */
  readonly topics = new Set<string>()
  hasListedAllTopics = false
  /** By partition name. */
  readonly listed = new Map<string, ListedOffsets>()
  /** By group id. It includes groups whose coordinator it has only looked up. */
  readonly groups = new Map<string, GroupLookups>()
  /** Whether offsets were omitted because of the limit. */
  isIncomplete = false
  #offsets = 0

  /** Records a request, whatever its outcome will be. */
  addRequest(apiKey: number, request: unknown, nowMs: number): void {
    switch (apiKey) {
      case ApiKey.Metadata:
        this.#addMetadata(request as MetadataRequest)
        break
      case ApiKey.FindCoordinator:
        this.#addCoordinators(request as FindCoordinatorRequest)
        break
      case ApiKey.JoinGroup:
        this.#addJoin(request as JoinGroupRequest, nowMs)
        break
      case ApiKey.ConsumerGroupHeartbeat:
        this.#addHeartbeat('consumer', request as ConsumerGroupHeartbeatRequest, nowMs)
        break
      case ApiKey.ShareFetch:
      case ApiKey.ShareGroupHeartbeat:
        this.#addHeartbeat('share', request as ConsumerGroupHeartbeatRequest, nowMs)
        break
      case ApiKey.StreamsGroupHeartbeat:
        this.#addHeartbeat('streams', request as ConsumerGroupHeartbeatRequest, nowMs)
    }
  }

  /** Records a response without errors. */
  addResponse(apiKey: number, request: unknown, response: unknown, nowMs: number): void {
    switch (apiKey) {
      case ApiKey.ListOffsets:
        this.#addListed(request as ListOffsetsRequest, response as ListOffsetsResponse)
        break
      case ApiKey.OffsetFetch:
        this.#addFetched(request as { groupId: string }, response as OffsetFetchResponse, nowMs)
        break
      case ApiKey.OffsetCommit:
        this.#addCommit(request as OffsetCommitRequest)
    }
  }

  #addMetadata({ topics }: MetadataRequest): void {
    if (topics === null) this.hasListedAllTopics = true
    for (const { name } of topics ?? []) {
      if (this.topics.size === MAX_TOPICS) return
      if (name) this.topics.add(bounded(name))
    }
  }

  #addCoordinators({ keyType, key, coordinatorKeys }: FindCoordinatorRequest): void {
    if (keyType !== GROUP_KEY_TYPE) return
    for (const groupId of key ? [key] : coordinatorKeys.slice(0, MAX_GROUPS)) this.#group(groupId)
  }

  #addJoin(request: JoinGroupRequest, nowMs: number): void {
    const join = this.#join(request.groupId, request.protocolType, nowMs)
    if (join?.protocolType === 'consumer') join.topics = subscriptionIn(request)
  }

  #addHeartbeat(protocolType: string, request: ConsumerGroupHeartbeatRequest, nowMs: number): void {
    const { groupId, subscribedTopicNames, subscribedTopicRegex, memberEpoch } = request
    // A member unsubscribes when it leaves.
    if (memberEpoch < 0 || !groupId) return
    const join = this.#join(groupId, protocolType, nowMs)
    if (join === undefined) return
    if (memberEpoch > 0) join.isMember = true
    if (protocolType === 'share') join.shareMemberId = bounded(request.memberId ?? '')
    if (subscribedTopicNames) join.topics = boundedTopics(subscribedTopicNames)
    if (subscribedTopicRegex) join.pattern = bounded(subscribedTopicRegex)
  }

  #addListed(request: ListOffsetsRequest, response: ListOffsetsResponse): void {
    const timestamps = new Map<string, bigint>()
    for (const { name: topic, partitions } of request.topics) {
      for (const { partitionIndex: partition, timestamp } of partitions) {
        if (timestamps.size === MAX_OFFSETS) break
        timestamps.set(partitionName({ topic, partition }), timestamp)
      }
    }
    for (const { name: topic, partitions } of response.topics) {
      for (const { partitionIndex: partition, offset } of partitions) {
        const name = partitionName({ topic, partition })
        const listed =
          this.listed.get(name) ?? this.#addOffset(this.listed, name, { topic: bounded(topic) })
        if (listed === undefined) return
        const timestamp = timestamps.get(name)
        if (timestamp === EARLIEST) listed.earliest ??= offset
        else if (timestamp === LATEST) listed.latest ??= offset
        else if (timestamp !== undefined) listed.byTimestamp ??= offset
      }
    }
  }

  #addFetched(request: { groupId: string }, response: OffsetFetchResponse, nowMs: number): void {
    const groups = response.groups?.length
      ? response.groups
      : [{ groupId: request.groupId, topics: response.topics }]
    for (const { groupId, topics = [] } of groups) {
      for (const topic of topics) {
        for (const { partitionIndex, committedOffset } of topic.partitions) {
          const offset = this.#groupOffset(groupId, topic, partitionIndex)
          if (offset === undefined) return
          offset.fetched ??= Number(committedOffset)
          offset.firstFetchedMs ??= nowMs
          offset.lastFetchedMs = nowMs
        }
      }
    }
  }

  #addCommit({ groupId, topics }: OffsetCommitRequest): void {
    for (const topic of topics) {
      for (const { partitionIndex, committedOffset } of topic.partitions) {
        const offset = this.#groupOffset(groupId, topic, partitionIndex)
        if (offset === undefined) return
        offset.committed = Number(committedOffset)
      }
    }
  }

  #group(groupId: string): GroupLookups | undefined {
    const id = bounded(groupId)
    if (!this.groups.has(id) && this.groups.size < MAX_GROUPS)
      this.groups.set(id, { offsets: new Map() })
    return this.groups.get(id)
  }

  #join(groupId: string, protocolType: string, nowMs: number): JoinAttempt | undefined {
    const group = this.#group(groupId)
    if (group !== undefined) group.join ??= { protocolType: bounded(protocolType), firstMs: nowMs }
    return group?.join
  }

  #groupOffset(
    groupId: string,
    { name, topicId = '' }: { readonly name: string; readonly topicId?: string },
    partition: number,
  ): GroupOffset | undefined {
    const offsets = this.#group(groupId)?.offsets
    if (offsets === undefined) {
      this.isIncomplete = true
      return undefined
    }
    const place = { topic: bounded(name || topicId), partition }
    const key = partitionName(place)
    return offsets.get(key) ?? this.#addOffset(offsets, key, place)
  }

  #addOffset<T>(all: Map<string, T>, key: string, entry: NoInfer<T>): T | undefined {
    if (this.#offsets === MAX_OFFSETS) {
      this.isIncomplete = true
      return undefined
    }
    this.#offsets++
    all.set(key, entry)
    return entry
  }
}

const boundedTopics = (names: readonly string[]): readonly string[] =>
  names.slice(0, MAX_TOPICS).map(bounded)

function subscriptionIn({ protocols: [first] }: JoinGroupRequest): readonly string[] | undefined {
  try {
    return first && boundedTopics(decodeSubscribedTopics(first.metadata))
  } catch {
    // The coordinator accepts any bytes.
    return undefined
  }
}
