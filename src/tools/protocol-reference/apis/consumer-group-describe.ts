import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose:
    'Describes groups that use the consumer protocol (KIP-848): their members, with current and target assignments.',
  versions: {
    0: 'Initial version (KIP-848).',
    1: 'Adds the member type, which identifies members that still use the classic protocol (KIP-1099).',
  },
  errors: [
    'GROUP_ID_NOT_FOUND',
    'INVALID_GROUP_ID',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {},
  response: {
    groupState:
      'The group state. `Assigning`: a new target assignment is being computed. `Reconciling`: members are converging to it. `Stable`: all members have reached it. `Empty`: no members.',
    subscribedTopicRegex:
      'The regular expression that the member subscribes to. Empty if there is none.',
    'members.assignment': 'The current assignment of the member.',
    'members.targetAssignment': 'The target assignment of the member.',
    topicPartitions: 'The partitions, by topic.',
    memberType: '0 for the classic protocol, 1 for the consumer protocol, -1 if unknown.',
  },
}
