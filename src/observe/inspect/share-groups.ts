import type { Brokers } from '../../client/brokers.js'
import type { RequestClient } from '../../client/node-client.js'
import { ErrorCode, requireNone } from '../../protocol/errors.js'
import {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from '../../protocol/schema/describe-share-group-offsets.js'
import {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from '../../protocol/schema/share-group-describe.js'
import { byTopicPartition } from '../../protocol/topic-partition.js'
import type { GroupDescription, GroupOffsetView, GroupProgress, GroupState } from '../views.js'
import { ifSupported } from './if-supported.js'

const DESCRIBE_VERSION = 1
/** The first version that reports lag. */
const OFFSETS_VERSION = 1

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
 * the group has not read the partition yet.
 */
export async function shareOffsets(
  brokers: Brokers,
  groupId: string,
): Promise<readonly GroupOffsetView[]> {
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
    partitions.map(({ partitionIndex: partition, startOffset: offset, lag }) => {
      return { topic, partition, offset, metadata: null, lag: Math.max(0, lag) }
    }),
  )
  return offsets.sort(byTopicPartition)
}

/** Returns the initialized {@link shareOffsets} and their total lag. */
export async function shareProgress(
  brokers: Brokers,
  groupId: string,
  topic?: string,
): Promise<GroupProgress> {
  const all = await shareOffsets(brokers, groupId)
  const offsets = all.filter((each) => each.offset >= 0 && each.topic === (topic ?? each.topic))
  return { offsets, lag: offsets.reduce((sum, { lag }) => sum + lag, 0) }
}
