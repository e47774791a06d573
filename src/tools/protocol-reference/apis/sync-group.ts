import { CLIENT_THROTTLING, FIRST, FLEXIBLE, STATIC_MEMBERS, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'member → group coordinator',
  purpose:
    'Completes the rebalance of a classic group. The group leader submits all assignments, and each member receives its own.',
  versions: {
    0: FIRST,
    1: THROTTLE_TIME,
    2: CLIENT_THROTTLING,
    3: STATIC_MEMBERS,
    4: FLEXIBLE,
    5: 'Adds the protocol type and name. The coordinator rejects a request that does not match the group (KIP-559).',
  },
  errors: [
    'REBALANCE_IN_PROGRESS',
    'UNKNOWN_MEMBER_ID',
    'ILLEGAL_GENERATION',
    'INCONSISTENT_GROUP_PROTOCOL',
    'FENCED_INSTANCE_ID',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
    'INVALID_GROUP_ID',
  ],
  request: {
    assignments: 'The assignment of each member. Empty for every member except the leader.',
    assignment:
      "The assignment from the group leader. For consumers, this is a ConsumerProtocolAssignment, which lists the member's partitions.",
    'assignments.memberId': 'The id of the member that receives this assignment.',
  },
  response: {
    assignment:
      "The assignment from the group leader. For consumers, this is a ConsumerProtocolAssignment, which lists the member's partitions.",
  },
}
