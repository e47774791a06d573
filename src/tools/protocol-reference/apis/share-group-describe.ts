import { SHARE_GROUPS } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose: 'Describes share groups: their members and assignments.',
  versions: {
    1: SHARE_GROUPS,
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
    assignment: 'The partitions assigned to the member.',
    topicPartitions: 'The partitions, by topic.',
  },
}
