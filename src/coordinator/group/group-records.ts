import {
  GroupMetadataKey,
  type GroupMetadataValue,
  OffsetCommitKey,
  type OffsetCommitValue,
} from '../../protocol/schema/group-records.ts'
import type { CoordinatorRecord } from '../runtime/record.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import { groupTombstones } from './consumer/records.ts'
import type { AnyGroup } from './group-store.ts'
import { groupTombstones as shareGroupTombstones } from './share/records.ts'
import { ShareGroup } from './share/share-group.ts'
import { groupTombstones as streamsGroupTombstones } from './streams/records.ts'

/** The record versions that Kafka 4.4 writes. */
const GROUP_METADATA_VERSION = 3
const OFFSET_COMMIT_VERSION = 4
/** The only version with an expiry timestamp, which OffsetCommit v2-4 may request. */
const OFFSET_COMMIT_VERSION_WITH_EXPIRATION = 1

export const NO_EXPIRATION = -1

function groupMetadata(groupId: string, value: GroupMetadataValue | null): CoordinatorRecord {
  return {
    type: GroupMetadataKey.key,
    key: { group: groupId },
    version: GROUP_METADATA_VERSION,
    value,
  }
}

/**
 * Returns a record of the group's current state.
 *
 * @param assignments by member id; a missing member gets an empty assignment
 */
export function groupRecord(
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Buffer>,
): CoordinatorRecord {
  const { protocolName } = group
  return groupMetadata(group.groupId, {
    protocolType: group.protocolType ?? '',
    generation: group.generationId,
    protocol: protocolName ?? null,
    leader: group.leaderId ?? null,
    currentStateTimestamp: group.stateTimestampMs ?? -1,
    members: [...group.members()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: member.metadata(protocolName ?? ''),
      assignment: assignments.get(member.memberId) ?? Buffer.alloc(0),
    })),
  })
}

/** Returns the record of a group that has had no generation yet. */
export function newGroupRecord(group: ClassicGroup): CoordinatorRecord {
  return groupMetadata(group.groupId, {
    protocolType: '',
    generation: 0,
    protocol: null,
    leader: null,
    currentStateTimestamp: group.stateTimestampMs ?? -1,
    members: [],
  })
}

export function groupTombstone(groupId: string): CoordinatorRecord {
  return groupMetadata(groupId, null)
}

/** Returns the tombstones of an empty group, excluding its offsets. */
export function tombstonesOf(group: AnyGroup): CoordinatorRecord[] {
  if (group instanceof ClassicGroup) return [groupTombstone(group.groupId)]
  if (group instanceof ConsumerGroup) return groupTombstones(group)
  return group instanceof ShareGroup ? shareGroupTombstones(group) : streamsGroupTombstones(group)
}

export function offsetCommitRecord(
  groupId: string,
  topic: string,
  partition: number,
  value: OffsetCommitValue,
): CoordinatorRecord {
  return {
    type: OffsetCommitKey.key,
    key: { group: groupId, topic, partition },
    version:
      value.expireTimestamp === NO_EXPIRATION
        ? OFFSET_COMMIT_VERSION
        : OFFSET_COMMIT_VERSION_WITH_EXPIRATION,
    value,
  }
}

export function offsetTombstone(
  groupId: string,
  topic: string,
  partition: number,
): CoordinatorRecord {
  return {
    type: OffsetCommitKey.key,
    key: { group: groupId, topic, partition },
    version: OFFSET_COMMIT_VERSION,
    value: null,
  }
}
