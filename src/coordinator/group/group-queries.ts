import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type { DescribeGroupsResponse } from '../../protocol/schema/describe-groups.ts'
import type { ListGroupsResponse } from '../../protocol/schema/list-groups.ts'
import { ClassicGroup, CONSUMER_PROTOCOL_TYPE } from './classic/classic-group.ts'
import type { ClassicMember } from './classic/classic-member.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import { type DescribedConsumerGroup, describedConsumerGroup } from './consumer/description.ts'
import type { GroupServices } from './group-services.ts'
import type { AnyGroup, GroupStore } from './group-store.ts'
import { type DescribedShareGroup, describedShareGroup } from './share/description.ts'
import { ShareGroup } from './share/share-group.ts'
import type { StateTopics } from './share/state-partitions.ts'
import { type DescribedStreamsGroup, describedStreamsGroup } from './streams/description.ts'

export type DescribedGroup = Input<typeof DescribeGroupsResponse>['groups'][number]
export type ListedGroup = Input<typeof ListGroupsResponse>['groups'][number]

/** The first DescribeGroups version that returns GROUP_ID_NOT_FOUND (KIP-1043). */
const VERSION_WITH_GROUP_ID_NOT_FOUND = 6
/** The state that DescribeGroups reports for a group that does not exist. */
const DEAD = 'Dead'
const NO_BYTES = Buffer.alloc(0)
/** The group types in ListGroups (KIP-848). */
const CLASSIC = 'classic'
const CONSUMER = 'consumer'
const SHARE = 'share'
const STREAMS = 'streams'

/** The ListGroups filters. An empty filter matches every group. */
export interface GroupFilter {
  /** In lower case. */
  readonly states: ReadonlySet<string>
  /** In lower case. */
  readonly types: ReadonlySet<string>
}

/** Lists and describes the groups of one partition. */
export class GroupQueries {
  private readonly groups: GroupStore
  private readonly services: GroupServices

  /** @param groups the committed groups */
  constructor(groups: GroupStore, services: GroupServices) {
    this.groups = groups
    this.services = services
  }

  describe(groupId: string, apiVersion: number): DescribedGroup {
    const group = this.groups.get(groupId)
    if (group === undefined) return this.#unknown(groupId, apiVersion)
    const isStable = group.state === 'Stable'
    const protocol = isStable ? (group.protocolName ?? '') : ''
    return {
      ...describeError(groupId, ErrorCode.NONE),
      groupState: group.state,
      protocolType: group.protocolType ?? '',
      protocolData: protocol,
      members: [...group.members()].map((member) => describedMember(member, isStable, protocol)),
    }
  }

  list(filter: GroupFilter): ListedGroup[] {
    return this.groups
      .listed()
      .map(listedGroup)
      .filter(
        ({ groupType, groupState }) =>
          passes(filter.types, groupType) && passes(filter.states, groupState),
      )
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND */
  describeConsumer(groupId: string): DescribedConsumerGroup {
    const { config, metadata } = this.services
    const group = this.groups.requireConsumer(groupId)
    return describedConsumerGroup(group, config.consumerGroupAssignors[0]!, metadata)
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND */
  describeShare(groupId: string): DescribedShareGroup {
    return describedShareGroup(this.groups.requireShare(groupId), this.services.metadata)
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND */
  describeStreams(groupId: string): DescribedStreamsGroup {
    const group = this.groups.requireStreams(groupId)
    const latest = this.services.groups.streams.get(groupId)
    return describedStreamsGroup(group, latest?.topology === group.topology ? latest : undefined)
  }

  /** Returns the partitions for which a share group has state. */
  initializedPartitions(groupId: string): StateTopics {
    return this.groups.share.get(groupId)?.statePartitions.initialized ?? new Map()
  }

  #unknown(groupId: string, apiVersion: number): DescribedGroup {
    const dead = { ...describeError(groupId, ErrorCode.NONE), groupState: DEAD }
    if (apiVersion < VERSION_WITH_GROUP_ID_NOT_FOUND) return dead
    const errorMessage = this.groups.has(groupId)
      ? `Group ${groupId} is not a classic group.`
      : `Group ${groupId} not found.`
    return { ...dead, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage }
  }
}

export function describeError(groupId: string, errorCode: ErrorCode): DescribedGroup {
  return {
    errorCode,
    errorMessage: null,
    groupId,
    groupState: '',
    protocolType: '',
    protocolData: '',
    members: [],
  }
}

/** Includes the member's metadata only in a stable group, where the protocol is settled. */
function describedMember(
  member: ClassicMember,
  isStable: boolean,
  protocolName: string,
): DescribedGroup['members'][number] {
  return {
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    memberMetadata: isStable ? member.metadata(protocolName) : NO_BYTES,
    memberAssignment: member.assignment,
  }
}

type ListedAs = Required<Pick<ListedGroup, 'groupState' | 'groupType'>> & ListedGroup

function listedGroup(group: AnyGroup): ListedAs {
  const { groupId, state: groupState } = group
  if (group instanceof ClassicGroup) {
    return { groupId, protocolType: group.protocolType ?? '', groupState, groupType: CLASSIC }
  }
  if (group instanceof ConsumerGroup) {
    return { groupId, protocolType: CONSUMER_PROTOCOL_TYPE, groupState, groupType: CONSUMER }
  }
  const type = group instanceof ShareGroup ? SHARE : STREAMS
  return { groupId, protocolType: type, groupState, groupType: type }
}

function passes(filter: ReadonlySet<string>, value: string): boolean {
  return filter.size === 0 || filter.has(NAMES_IN_FILTERS.get(value) ?? value.toLowerCase())
}

/** States whose filter name in Kafka is not just the lowercase name. */
const NAMES_IN_FILTERS: ReadonlyMap<string, string> = new Map([['NotReady', 'not_ready']])
