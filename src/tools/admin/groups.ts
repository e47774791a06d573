import type { RequestClient } from '../../client/node-client.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from '../../protocol/schema/consumer-group-describe.ts'
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from '../../protocol/schema/describe-groups.ts'
import { ListGroupsRequest, ListGroupsResponse } from '../../protocol/schema/list-groups.ts'
import { ifSupported } from './if-supported.ts'
import type { GroupDescription } from './views.ts'

const LIST_VERSION = 5
const CONSUMER_DESCRIBE_VERSION = 1
const DESCRIBE_VERSION = 6

export type ListedGroup = ListGroupsResponse['groups'][number]
export type DescribedConsumerGroup = ConsumerGroupDescribeResponse['groups'][number]
export type DescribedClassicGroup = DescribeGroupsResponse['groups'][number]

/** Lists the groups that one broker coordinates. @throws KafkaError */
export async function listGroups(
  broker: RequestClient,
  filters: Partial<ListGroupsRequest> = {},
): Promise<readonly ListedGroup[]> {
  const request = { statesFilter: [], typesFilter: [], ...filters }
  const response = await broker.send(ListGroupsRequest, ListGroupsResponse, LIST_VERSION, request)
  requireNone(response.errorCode)
  return response.groups
}

/** The errors of a description that mean that no group of this type exists here. */
const ABSENT: readonly number[] = [
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.INVALID_GROUP_ID,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.UNSUPPORTED_VERSION,
]

/** @throws KafkaError if a description has failed although the group may exist */
export function requireNoneOrAbsent(group: { readonly errorCode: number } | undefined): void {
  if (group !== undefined && !ABSENT.includes(group.errorCode)) requireNone(group.errorCode)
}

/**
 * Describes a group with the consumer protocol (KIP-848), or else with the classic one. A missing group is a
 * classic one with the state Dead or the error GROUP_ID_NOT_FOUND, depending on the broker's version.
 */
export async function describeConsumerGroup(
  coordinator: RequestClient,
  groupId: string,
): Promise<{ consumer: DescribedConsumerGroup } | { classic: DescribedClassicGroup }> {
  const response = await ifSupported(
    coordinator.send(
      ConsumerGroupDescribeRequest,
      ConsumerGroupDescribeResponse,
      CONSUMER_DESCRIBE_VERSION,
      { groupIds: [groupId], includeAuthorizedOperations: false },
    ),
  )
  const consumer = response?.groups[0]
  if (consumer?.errorCode === ErrorCode.NONE) return { consumer }
  const { groups } = await coordinator.send(
    DescribeGroupsRequest,
    DescribeGroupsResponse,
    DESCRIBE_VERSION,
    { groups: [groupId] },
  )
  const classic = groups[0]!
  // The first error matters only if the group is not a classic one.
  if (classic.groupState === '' || classic.groupState === 'Dead') requireNoneOrAbsent(consumer)
  return { classic }
}

/** A group can be deleted or reset only while it has no members. @throws KafkaError */
export function requireEmpty({ groupId, members }: GroupDescription): void {
  if (members.length === 0) return
  const ids = members.map(({ clientId }) => clientId).join(', ')
  const message = `Group ${groupId} has active members. Stop them first: ${ids}`
  throw new KafkaError(ErrorCode.NON_EMPTY_GROUP, message)
}
