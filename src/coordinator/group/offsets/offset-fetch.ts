import { addReason, type Rejections } from '../../../network/rejections.ts'
import { ZERO_UUID } from '../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { ConsumerGroup } from '../consumer/consumer-group.ts'
import { consumerCommitRules } from '../consumer/consumer-group-member.ts'
import type { GroupStore } from '../group-store.ts'
import { validateOffsetFetch } from '../modern/offset-validation.ts'
import { StreamsGroup, streamsCommitRules } from '../streams/streams-group.ts'
import { type CommittedOffset, matchesTopicId, type OffsetState } from './offset-state.ts'
import {
  type FetchedPartition,
  type OffsetFetchGroup,
  type OffsetFetchGroupResult,
  partitionWithoutOffset,
} from './responses.ts'

/** The state of a partition, at its log end offset or at its high watermark. */
interface GroupsAndOffsets {
  readonly groups: GroupStore
  readonly offsetState: OffsetState
}

/** @throws KafkaError if the member id or epoch is invalid */
export function fetchOffsets(
  context: Rejections,
  { groups, offsetState }: GroupsAndOffsets,
  request: OffsetFetchGroup,
  requireStable: boolean,
): OffsetFetchGroupResult {
  const { groupId, memberId, memberEpoch } = request
  const group = groups.findWithOffsets(groupId)
  if (group instanceof ConsumerGroup) {
    validateOffsetFetch(group, memberId, memberEpoch, consumerCommitRules)
  } else if (group instanceof StreamsGroup) {
    validateOffsetFetch(group, memberId, memberEpoch, streamsCommitRules(group))
  }
  const fetched = (topic: string, partition: number, topicId = ZERO_UUID): FetchedPartition => {
    const producerId = requireStable
      ? offsetState.pendingProducer(groupId, topic, partition)
      : undefined
    if (producerId !== undefined) {
      const part = { topic, partition, key: groupId }
      addReason(
        context,
        ErrorCode.UNSTABLE_OFFSET_COMMIT,
        { kind: 'pending-offset', producerId },
        part,
      )
      return partitionWithoutOffset(partition, ErrorCode.UNSTABLE_OFFSET_COMMIT)
    }
    const committed = offsetState.committed.get(groupId, topic, partition)
    const exists = committed !== undefined && matchesTopicId(committed, topicId)
    return fetchedPartition(partition, exists ? committed : undefined)
  }
  const topics =
    request.topics === null
      ? [...offsetState.committed.topicsOf(groupId)].map(([name, partitions]) => ({
          name,
          partitions: [...partitions.keys()].map((partition) => fetched(name, partition)),
        }))
      : request.topics.map(({ name, topicId, partitionIndexes }) => ({
          name,
          topicId,
          partitions: partitionIndexes.map((partition) => fetched(name, partition, topicId)),
        }))
  return { groupId, topics, errorCode: ErrorCode.NONE }
}

function fetchedPartition(
  partitionIndex: number,
  committed: CommittedOffset | undefined,
): FetchedPartition {
  if (committed === undefined) return partitionWithoutOffset(partitionIndex, ErrorCode.NONE)
  return {
    partitionIndex,
    committedOffset: committed.offset,
    committedLeaderEpoch: committed.leaderEpoch,
    metadata: committed.metadata,
    errorCode: ErrorCode.NONE,
  }
}
