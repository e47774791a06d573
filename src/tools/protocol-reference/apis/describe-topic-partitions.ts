import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → any broker',
  purpose:
    'Describes topics with pagination, which suits very large partition counts. Unlike Metadata, it also returns the eligible leader replicas.',
  versions: {
    0: 'Initial version (KIP-966).',
  },
  errors: ['UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_TOPIC_EXCEPTION', 'TOPIC_AUTHORIZATION_FAILED'],
  request: {
    topics: 'The topics to describe. Empty for all.',
    responsePartitionLimit: 'The maximum number of partitions in the response.',
    cursor: 'The `nextCursor` of the previous response. Null for the first page.',
    'cursor.topicName': 'The topic to resume from.',
    'cursor.partitionIndex': 'The partition to resume from.',
  },
  response: {
    'topics.name': 'The topic name, or null if unavailable.',
    nextCursor: 'The start of the next page. Null on the last page.',
    'nextCursor.topicName': 'The first topic of the next page.',
    'nextCursor.partitionIndex': 'The first partition of the next page.',
    topicAuthorizedOperations:
      'The authorized topic operations, as a bit field indexed by ACL operation (bit 3 is READ). -2147483648 if omitted after an error.',
  },
}
