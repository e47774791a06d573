import { ZERO_UUID } from '../../protocol/codec/field.ts'
import { requireNone } from '../../protocol/errors.ts'
import { OffsetCommitRequest, OffsetCommitResponse } from '../../protocol/schema/offset-commit.ts'
import { OffsetFetchRequest, OffsetFetchResponse } from '../../protocol/schema/offset-fetch.ts'
import { groupByTopic, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { Coordinators } from './brokers.ts'

/** The last version of both requests that identifies topics by name. */
const VERSION = 9
const COMMIT_VERSION_WITH_IDS = 10

export interface PartitionOffset extends TopicPartition {
  readonly offset: number
  /** -1 if unknown. */
  readonly leaderEpoch: number
}

export interface OffsetCommit extends TopicPartition {
  /** Since Kafka 4.2, this keeps the offset from being committed for a recreated topic. */
  readonly topicId?: string | undefined
  readonly offset: number | bigint
  readonly leaderEpoch?: number | null
  readonly metadata?: string | null
}

interface Committer {
  readonly groupId: string
  /** These are absent for a group without members. */
  readonly memberId?: string
  readonly generationId?: number
  readonly groupInstanceId?: string | null
}

/**
 * Returns a group's committed offsets.
 *
 * @param assigned a consumer's partitions, for which pending transactional commits fail the request;
 *   by default, all partitions
 * @throws KafkaError
 */
export async function fetchOffsets(
  brokers: Coordinators,
  groupId: string,
  assigned?: readonly TopicPartition[],
): Promise<PartitionOffset[]> {
  const topics =
    assigned &&
    groupByTopic(assigned).map(([name, own]) => ({
      name,
      partitionIndexes: own.map((each) => each.partition),
    }))
  const request = {
    groups: [{ groupId, topics: topics ?? null }],
    requireStable: topics !== undefined,
  }
  const { groups } = await brokers
    .coordinator('group', groupId)
    .send(OffsetFetchRequest, OffsetFetchResponse, VERSION, request)
  requireNone(groups[0]!.errorCode)
  return groups[0]!.topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ errorCode, partitionIndex: partition, ...committed }) => {
      requireNone(errorCode)
      const offset = Number(committed.committedOffset)
      return offset < 0
        ? []
        : { topic, partition, offset, leaderEpoch: committed.committedLeaderEpoch }
    }),
  )
}

/** @param check receives the result for each partition; by default, it throws KafkaError for an error */
export async function commitOffsets(
  brokers: Coordinators,
  { groupId, memberId = '', generationId = -1, groupInstanceId = null }: Committer,
  offsets: readonly OffsetCommit[],
  check: (errorCode: number, partition: string) => void = (errorCode) => requireNone(errorCode),
): Promise<void> {
  if (offsets.length === 0) return
  const topics = groupByTopic(offsets).map(([name, own]) => ({
    name,
    topicId: own[0]!.topicId ?? ZERO_UUID,
    partitions: own.map(({ partition, offset, leaderEpoch, metadata }) => ({
      partitionIndex: partition,
      committedOffset: BigInt(offset),
      committedLeaderEpoch: leaderEpoch ?? -1,
      committedMetadata: metadata ?? '',
    })),
  }))
  const request = {
    groupId,
    memberId,
    groupInstanceId,
    generationIdOrMemberEpoch: generationId,
    topics,
  }
  const hasIds = topics.every(({ topicId }) => topicId !== ZERO_UUID)
  const response = await brokers
    .coordinator('group', groupId)
    .send(
      OffsetCommitRequest,
      OffsetCommitResponse,
      hasIds ? COMMIT_VERSION_WITH_IDS : VERSION,
      request,
    )
  for (const { name, partitions } of response.topics) {
    for (const each of partitions) check(each.errorCode, `${name}-${each.partitionIndex}`)
  }
}
