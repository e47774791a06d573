import { hasCode } from '../../../client/retry.ts'
import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { decode } from '../../../protocol/codec/index.ts'
import { decodeSubscribedTopics } from '../../../protocol/consumer-protocol.ts'
import { ErrorCode, KafkaError, requireNone } from '../../../protocol/errors.ts'
import { ConsumerProtocolAssignment } from '../../../protocol/schema/consumer-protocol.ts'
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from '../../../protocol/schema/describe-groups.ts'
import type { ListGroupsRequest } from '../../../protocol/schema/list-groups.ts'
import { OffsetFetchRequest, OffsetFetchResponse } from '../../../protocol/schema/offset-fetch.ts'
import { byTopicPartition } from '../../../protocol/topic-partition.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import {
  type DescribedClassicGroup,
  type DescribedConsumerGroup,
  describeConsumerGroup,
  type ListedGroup,
  listGroups,
} from '../groups.ts'
import type { CommittedOffset, GroupDescription, GroupMemberView, GroupState } from '../views.ts'
import { type Listing, listFromCoordinators, requireResponses } from './coordinators.ts'
import { describeShareGroup } from './share-groups.ts'
import { describeStreamsGroup } from './streams-groups.ts'

/** The last version that identifies topics by name. */
const OFFSETS_VERSION = 9
const CONSUMER_PROTOCOL = 'consumer'

/** Returns a group's committed offsets, sorted by topic and partition. */
export async function committedOffsets(
  brokers: Brokers,
  groupId: string,
): Promise<readonly CommittedOffset[]> {
  const client = brokers.coordinator('group', groupId)
  const { groups } = await client.send(OffsetFetchRequest, OffsetFetchResponse, OFFSETS_VERSION, {
    groups: [{ groupId, topics: null }],
  })
  const { topics, errorCode } = groups[0]!
  // Without the offsets topic, there are no committed offsets.
  if (isAbsent(errorCode)) return []
  requireNone(errorCode)
  const offsets = topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, committedOffset, metadata, errorCode }) => {
      requireNone(errorCode)
      return { topic, partition, offset: Number(committedOffset), metadata }
    }),
  )
  return offsets.sort(byTopicPartition)
}

/** Like {@link describeVisibleGroup}, but a group whose topics the user may not describe appears as Dead. */
export function describeGroup(brokers: Brokers, groupId: string): Promise<GroupDescription> {
  return describeVisibleGroup(brokers, groupId).catch((error: unknown) => {
    if (!hasCode(error, ErrorCode.TOPIC_AUTHORIZATION_FAILED)) throw error
    return { groupId, type: 'unknown', state: 'Dead', members: [] }
  })
}

/** Describes a group of any type. A missing group is Dead. @throws KafkaError */
export async function describeVisibleGroup(
  brokers: Brokers,
  groupId: string,
): Promise<GroupDescription> {
  const client = brokers.coordinator('group', groupId)
  const found = await describeConsumerGroup(client, groupId)
  if ('consumer' in found) return consumerView(groupId, found.consumer)
  const classic = classicView(groupId, found.classic)
  if (classic.state !== 'Dead') return classic
  const share = await describeShareGroup(client, groupId)
  return share ?? (await describeStreamsGroup(brokers, groupId)) ?? classic
}

function consumerView(groupId: string, group: DescribedConsumerGroup): GroupDescription {
  const { groupState, members } = group
  return {
    groupId,
    type: 'consumer',
    state: groupState as GroupState,
    members: members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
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

function classicView(groupId: string, group: DescribedClassicGroup): GroupDescription {
  const { errorCode, groupState, protocolType, members } = group
  if (errorCode !== ErrorCode.NONE && !isAbsent(errorCode)) {
    throw new KafkaError(errorCode as ErrorCode)
  }
  const isDead = groupState === '' || groupState === 'Dead'
  return {
    groupId,
    type: isDead ? 'unknown' : 'classic',
    state: isDead ? 'Dead' : (groupState as GroupState),
    members: members.map((member) => classicMember(member, protocolType === CONSUMER_PROTOCOL)),
  }
}

/** Lists the groups of all coordinators, in the order of the responses. */
export function groupListing(
  brokers: Brokers,
  filters?: Partial<ListGroupsRequest>,
): Promise<Listing<ListedGroup>> {
  return listFromCoordinators(brokers, {
    topic: OFFSETS_TOPIC,
    list: (client) => listGroups(client, filters),
    describe: async (client, groups) => {
      const response = await client.send(DescribeGroupsRequest, DescribeGroupsResponse, 5, {
        groups,
        includeAuthorizedOperations: false,
      })
      return response.groups.map(({ errorCode }) => errorCode)
    },
    keyOf: ({ groupId }) => groupId,
  })
}

/** Lists the ids of all groups, sorted. */
export async function groupIdListing(brokers: Brokers): Promise<Listing<string>> {
  const { items, gaps } = await groupListing(brokers)
  return { items: items.map(({ groupId }) => groupId).sort(), gaps }
}

/** Returns the sorted ids of the groups whose coordinator is running. @throws KafkaError if one fails */
export async function groupIds(brokers: Brokers): Promise<readonly string[]> {
  return requireResponses(await groupIdListing(brokers))
}

type ClassicMember = DescribedClassicGroup['members'][number]

function classicMember(member: ClassicMember, isConsumer: boolean): GroupMemberView {
  const { memberMetadata, memberAssignment } = member
  return {
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscription: isConsumer ? subscriptionIn(memberMetadata) : [],
    assignment: isConsumer ? assignmentIn(memberAssignment) : [],
  }
}

/** Length of the version prefix. Every version starts with the fields of version 0. */
const VERSION_BYTES = 2

function subscriptionIn(bytes: Buffer): string[] {
  if (bytes.length < VERSION_BYTES) return []
  return decodeSubscribedTopics(bytes)
}

function assignmentIn(bytes: Buffer): GroupMemberView['assignment'] {
  if (bytes.length < VERSION_BYTES) return []
  const { assignedPartitions } = decode(ConsumerProtocolAssignment, 0, bytes, VERSION_BYTES).value
  return assignedPartitions.map(({ topic, partitions }) => ({ topic, partitions }))
}

/** A broker in this process responds with NOT_COORDINATOR until the offsets topic exists. */
const isAbsent = (code: number): boolean =>
  code === ErrorCode.GROUP_ID_NOT_FOUND || code === ErrorCode.NOT_COORDINATOR
