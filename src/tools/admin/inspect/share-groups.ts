import type { RequestClient } from '../../../client/node-client.ts'
import { ErrorCode, requireNone } from '../../../protocol/errors.ts'
import {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from '../../../protocol/schema/describe-share-group-offsets.ts'
import {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from '../../../protocol/schema/share-group-describe.ts'
import { byTopicPartition, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { requireNoneOrAbsent } from '../groups.ts'
import { ifSupported } from '../if-supported.ts'
import type { GroupDescription, GroupProgress, GroupReport, GroupState } from '../views.ts'
import { partitionIndexes, partitionOffsets } from './offsets.ts'

const DESCRIBE_VERSION = 1
/** The first version that reports lag. */
const OFFSETS_VERSION = 1
const NO_OFFSET = -1
const UNKNOWN_LAG = -1

/** Returns undefined unless the group is a share group. */
export async function describeShareGroup(
  client: RequestClient,
  groupId: string,
): Promise<GroupDescription | undefined> {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false }
  const response = await ifSupported(
    client.send(ShareGroupDescribeRequest, ShareGroupDescribeResponse, DESCRIBE_VERSION, request),
  )
  const group = response?.groups[0]
  requireNoneOrAbsent(group)
  if (group === undefined || group.errorCode !== ErrorCode.NONE) return undefined
  return {
    groupId,
    type: 'share',
    state: group.groupState as GroupState,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscription: member.subscribedTopicNames,
      assignment: member.assignment.topicPartitions.map(({ topicName, partitions }) => ({
        topic: topicName,
        partitions,
      })),
    })),
  }
}

/**
 * Returns a share group's start offsets, sorted by topic and partition. An offset of -1 means that
 * the group has not read the partition yet or, if the lag is null, that the offset is unknown.
 */
export async function shareOffsets(
  brokers: Brokers,
  groupId: string,
): Promise<GroupReport['offsets']> {
  const client = brokers.coordinator('group', groupId)
  const response = await ifSupported(
    client.send(
      DescribeShareGroupOffsetsRequest,
      DescribeShareGroupOffsetsResponse,
      OFFSETS_VERSION,
      { groups: [{ groupId, topics: null }] },
    ),
  )
  const group = response?.groups[0]
  if (group === undefined || group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return []
  requireNone(group.errorCode)
  const offsets = group.topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, startOffset: offset, lag, errorCode }) => {
      const found = { topic, partition, offset, metadata: null }
      // With an error, the start offset in the response is a placeholder.
      if (errorCode !== ErrorCode.NONE) return { ...found, offset: NO_OFFSET, lag: null }
      return { ...found, lag: offset >= 0 && lag === UNKNOWN_LAG ? null : Math.max(0, lag) }
    }),
  )
  return offsets.sort(byTopicPartition)
}

/** Returns the {@link shareOffsets} without the partitions that the group has not read yet. */
export async function startedShareOffsets(
  brokers: Brokers,
  groupId: string,
): Promise<GroupReport['offsets']> {
  return (await shareOffsets(brokers, groupId)).filter(
    ({ offset, lag }) => offset >= 0 || lag === null,
  )
}

/**
 * Returns the offsets before which a share group has completed every record. A stored start offset trails the
 * latest acknowledgements, so a partition without a lag gets its end offset.
 */
export async function completedShareOffsets(
  brokers: Brokers,
  groupId: string,
  started: readonly TopicPartition[],
): Promise<GroupReport['offsets']> {
  // The ends are read first, so that a lag of 0 covers them.
  const ends = await partitionOffsets(brokers, partitionIndexes(started))
  return (await startedShareOffsets(brokers, groupId)).map((each) => {
    const end = each.lag === 0 ? ends.get(each.topic, each.partition)?.highWatermark : undefined
    return { ...each, offset: Math.max(each.offset, end ?? each.offset) }
  })
}

/** Returns the {@link startedShareOffsets} and the total of their known lags. */
export async function shareProgress(
  brokers: Brokers,
  groupId: string,
  topic?: string,
): Promise<GroupProgress> {
  const all = await startedShareOffsets(brokers, groupId)
  const selected = all.filter((each) => each.topic === (topic ?? each.topic))
  const offsets = selected.flatMap(({ lag, ...each }) => (lag === null ? [] : { ...each, lag }))
  const unknown = selected.filter(({ lag }) => lag === null)
  return { offsets, unknown, lag: offsets.reduce((sum, { lag }) => sum + lag, 0) }
}
