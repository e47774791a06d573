import { CLIENT_THROTTLING, FIRST, FLEXIBLE, STATIC_MEMBERS, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'member → group coordinator',
  purpose:
    'Joins a classic group, or rejoins it during a rebalance. The coordinator responds when all members have joined or the rebalance timeout expires. It selects one member as the group leader, which assigns the partitions (SyncGroup).',
  versions: {
    0: FIRST,
    1: 'Adds a rebalance timeout that is separate from the session timeout (KIP-62).',
    2: THROTTLE_TIME,
    3: CLIENT_THROTTLING,
    4: 'A new member first receives its id with MEMBER_ID_REQUIRED and then rejoins, so that a lost response leaves no orphaned member (KIP-394).',
    5: STATIC_MEMBERS,
    6: FLEXIBLE,
    7: 'Adds the protocol type to the response, and makes the protocol name nullable (KIP-559).',
    8: 'Adds the reason for joining, which the broker logs (KIP-800).',
    9: 'The coordinator can instruct a restarted static leader to skip the assignment (KIP-814).',
  },
  errors: [
    'MEMBER_ID_REQUIRED',
    'UNKNOWN_MEMBER_ID',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'INCONSISTENT_GROUP_PROTOCOL',
    'INVALID_SESSION_TIMEOUT',
    'INVALID_GROUP_ID',
    'GROUP_AUTHORIZATION_FAILED',
    'FENCED_INSTANCE_ID',
    'GROUP_MAX_SIZE_REACHED',
    'REBALANCE_IN_PROGRESS',
  ],
  request: {
    sessionTimeoutMs:
      'The time in milliseconds without a heartbeat after which the member is removed from the group (`session.timeout.ms`).',
    rebalanceTimeoutMs:
      'The maximum time in milliseconds that the coordinator waits for members to rejoin during a rebalance (`max.poll.interval.ms`).',
    memberId: 'The member id assigned by the coordinator. Empty for a new member.',
    protocols:
      'The protocols (assignors) that the member supports, in order of preference. The group selects one that all members support.',
    'protocols.name': 'The protocol name, such as `range`.',
    'protocols.metadata':
      'The protocol metadata for the group leader. For consumers, this is a ConsumerProtocolSubscription, which lists the subscribed topics.',
    reason: 'The reason for joining, which the broker logs.',
  },
  response: {
    leader:
      'The member id of the group leader, which assigns the partitions. It can be the receiving member.',
    skipAssignment:
      'If true, the leader must skip the assignment, and the previous one remains in effect.',
    memberId: 'The id assigned to the receiving member, which it must use in later requests.',
    members: 'All members and their metadata. Empty for every member except the leader.',
    'members.metadata': 'The metadata of the member for the selected protocol.',
    'members.memberId': 'The id of this member of the group.',
  },
}
