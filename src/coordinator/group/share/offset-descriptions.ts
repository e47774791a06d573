import { type Input, ZERO_UUID } from '../../../protocol/codec/index.ts'
import { ErrorCode, errorText } from '../../../protocol/errors.ts'
import type {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from '../../../protocol/schema/describe-share-group-offsets.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import {
  NO_DELIVERY_COUNT,
  NO_START_OFFSET,
  type SharePersister,
  type ShareStateSummary,
} from '../../share/persister.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import { partitionsIn, type StateTopic, type StateTopics } from './state-partitions.ts'

export type OffsetsToDescribe = DescribeShareGroupOffsetsRequest['groups'][number]
export type DescribedOffsets = Input<typeof DescribeShareGroupOffsetsResponse>['groups'][number]
type DescribedTopic = DescribedOffsets['topics'][number]
type DescribedPartition = DescribedTopic['partitions'][number]

/** A partition's end offset, or the error from looking it up. */
export interface LatestOffset {
  readonly errorCode: ErrorCode
  /** The offset of the next record. */
  readonly offset: number
}

/** Looks up end offsets from the partition leaders (Kafka's `PartitionMetadataClient`). */
export interface LatestOffsets {
  /** Returns one entry per partition, in request order. Never rejects. */
  of(partitions: readonly TopicPartition[]): Promise<readonly LatestOffset[]>
}

const NO_LAG = -1
const NO_LEADER_EPOCH = 0

/**
 * Describes the start offsets, from the share coordinator, and the lag of share groups. A partition
 * without state is reported with offset -1, not as an error.
 */
export class OffsetDescriptions {
  private readonly metadata: GroupMetadata
  private readonly persister: () => SharePersister
  private readonly latest: LatestOffsets

  constructor(metadata: GroupMetadata, persister: () => SharePersister, latest: LatestOffsets) {
    this.metadata = metadata
    this.persister = persister
    this.latest = latest
  }

  async ofTopics(
    groupId: string,
    topics: NonNullable<OffsetsToDescribe['topics']>,
  ): Promise<DescribedOffsets> {
    const known = new Map<string, StateTopic & { readonly partitions: Set<number> }>()
    const missing: DescribedTopic[] = []
    for (const { topicName, partitions } of topics) {
      const topic = this.metadata.topic(topicName)
      if (topic !== undefined) {
        if (!isValidQuery(groupId, partitions)) return invalidQueryError(groupId)
        const requested = known.getOrInsertComputed(topic.id, () => ({
          name: topicName,
          partitions: new Set(),
        }))
        for (const partition of partitions) requested.partitions.add(partition)
        continue
      }
      missing.push({
        topicName,
        topicId: ZERO_UUID,
        partitions: partitions.map((each) => described(each, NO_START_OFFSET, NO_LEADER_EPOCH)),
      })
    }
    const result = await this.of(groupId, known)
    return { ...result, topics: [...result.topics, ...missing] }
  }

  async of(groupId: string, requested: StateTopics): Promise<DescribedOffsets> {
    const topics = new Map(
      [...requested].filter(([id]) => this.metadata.topicById(id) !== undefined),
    )
    const partitions = partitionsIn(topics)
    const summaries =
      partitions.length === 0 ? [] : await this.persister().readSummary(groupId, partitions)
    const withProgress = summaries.filter(canComputeLag)
    const ends = await this.#endsOf(withProgress, topics)
    return {
      groupId,
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      topics: [...topics].map(([topicId, { name }]) => ({
        topicId,
        topicName: name,
        partitions: summaries
          .filter((summary) => summary.topicId === topicId)
          .map((summary) => describedPartition(summary, ends.get(summary))),
      })),
    }
  }

  async #endsOf(
    summaries: readonly ShareStateSummary[],
    topics: StateTopics,
  ): Promise<ReadonlyMap<ShareStateSummary, LatestOffset>> {
    if (summaries.length === 0) return new Map()
    const ends = await this.latest.of(
      summaries.map(({ topicId, partition }) => ({ topic: topics.get(topicId)!.name, partition })),
    )
    return new Map(summaries.map((summary, at) => [summary, ends[at]!]))
  }
}

/** Checks whether the persister accepts these arguments (Kafka's `DefaultStatePersister`). */
function isValidQuery(groupId: string, partitions: readonly number[]): boolean {
  return groupId !== '' && partitions.length > 0 && partitions.every((partition) => partition >= 0)
}

function invalidQueryError(groupId: string): DescribedOffsets {
  const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR
  return { groupId, topics: [], errorCode, errorMessage: errorText(errorCode) }
}

/** Checks whether the state has the values needed to compute the lag. */
function canComputeLag({
  errorCode,
  startOffset,
  deliveryCompleteCount,
}: ShareStateSummary): boolean {
  return (
    errorCode === ErrorCode.NONE &&
    startOffset !== NO_START_OFFSET &&
    deliveryCompleteCount !== NO_DELIVERY_COUNT
  )
}

function describedPartition(
  { partition, errorCode, ...summary }: ShareStateSummary,
  end: LatestOffset | undefined,
): DescribedPartition {
  if (errorCode !== ErrorCode.NONE) return described(partition, NO_START_OFFSET, NO_LEADER_EPOCH)
  const { startOffset, leaderEpoch, deliveryCompleteCount } = summary
  if (end === undefined) return described(partition, startOffset, leaderEpoch)
  if (end.errorCode !== ErrorCode.NONE) {
    return {
      partitionIndex: partition,
      startOffset: 0,
      leaderEpoch: NO_LEADER_EPOCH,
      errorCode: end.errorCode,
      errorMessage: errorText(end.errorCode),
    }
  }
  const lag = saturated(end.offset - startOffset - deliveryCompleteCount)
  return { ...described(partition, startOffset, leaderEpoch), lag }
}

/** Clamps the lag to a safe integer, since a start offset can be set to any value. */
function saturated(lag: number): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(lag, Number.MAX_SAFE_INTEGER))
}

function described(
  partition: number,
  startOffset: number,
  leaderEpoch: number,
): DescribedPartition {
  return {
    partitionIndex: partition,
    startOffset,
    leaderEpoch,
    lag: NO_LAG,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
  }
}
