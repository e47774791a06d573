import type { ClusterClient } from '../../../client/cluster-client.js'
import { requireNone } from '../../../protocol/errors.js'
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../protocol/schema/offset-commit.js'
import { OffsetFetchRequest, OffsetFetchResponse } from '../../../protocol/schema/offset-fetch.js'
import { byTopic, type TopicPartition } from '../partitions.js'

/** The last version of both requests that identifies topics by name. */
const VERSION = 9

export interface PartitionOffset extends TopicPartition {
  readonly offset: number
  /** -1 if unknown. */
  readonly leaderEpoch: number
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
  brokers: ClusterClient,
  groupId: string,
  assigned?: readonly TopicPartition[],
): Promise<PartitionOffset[]> {
  const topics =
    assigned &&
    byTopic(assigned).map(([name, own]) => ({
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

/** @throws KafkaError */
export async function commitOffsets(
  brokers: ClusterClient,
  { groupId, memberId = '', generationId = -1, groupInstanceId = null }: Committer,
  offsets: readonly PartitionOffset[],
): Promise<void> {
  if (offsets.length === 0) return
  const topics = byTopic(offsets).map(([name, own]) => ({
    name,
    partitions: own.map(({ partition, offset, leaderEpoch }) => ({
      partitionIndex: partition,
      committedOffset: BigInt(offset),
      committedLeaderEpoch: leaderEpoch,
      committedMetadata: '',
    })),
  }))
  const request = {
    groupId,
    memberId,
    groupInstanceId,
    generationIdOrMemberEpoch: generationId,
    topics,
  }
  const response = await brokers
    .coordinator('group', groupId)
    .send(OffsetCommitRequest, OffsetCommitResponse, VERSION, request)
  for (const { errorCode } of response.topics.flatMap(({ partitions }) => partitions)) {
    requireNone(errorCode)
  }
}
