import { CLIENT_THROTTLING, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose: 'Deletes topics and all their records. A broker forwards the request to the controller.',
  versions: {
    0: 'Initial version (KIP-4).',
    1: THROTTLE_TIME,
    2: CLIENT_THROTTLING,
    3: 'The broker can return TOPIC_DELETION_DISABLED (KIP-322).',
    4: FLEXIBLE,
    5: 'Adds error messages. The broker can return THROTTLING_QUOTA_EXCEEDED if partitions are deleted too quickly (KIP-599).',
    6: 'Topics can be deleted by id (KIP-516).',
  },
  errors: [
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'TOPIC_DELETION_DISABLED',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'THROTTLING_QUOTA_EXCEEDED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {
    topics: 'The topics to delete, each identified by name or by id.',
    'topics.name': 'The topic name, or null to identify the topic by id.',
    'topics.topicId': 'The topic id, or all zeros to identify the topic by name.',
    topicNames: 'The names of the topics to delete.',
  },
  response: {
    'responses.name': 'The topic name. Null if the request used an unknown topic id.',
  },
}
