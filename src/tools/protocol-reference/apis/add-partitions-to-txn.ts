import { CLIENT_THROTTLING, FLEXIBLE, PRODUCER_FENCED, TRANSACTION_ABORTABLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'producer or broker → transaction coordinator',
  purpose:
    'Adds partitions to a transaction, so that the coordinator knows where to write transaction markers. Brokers also use it to verify that a partition belongs to an ongoing transaction. Newer producers skip it, because Produce adds partitions implicitly (KIP-890).',
  versions: {
    0: 'Initial version (KIP-98).',
    1: CLIENT_THROTTLING,
    2: PRODUCER_FENCED,
    3: FLEXIBLE,
    4: 'Used only by brokers. Supports several transactions per request, and verification without adding (KIP-890).',
    5: TRANSACTION_ABORTABLE,
  },
  errors: [
    'CONCURRENT_TRANSACTIONS',
    'INVALID_TXN_STATE',
    'PRODUCER_FENCED',
    'INVALID_PRODUCER_EPOCH',
    'INVALID_PRODUCER_ID_MAPPING',
    'OPERATION_NOT_ATTEMPTED',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'TRANSACTION_ABORTABLE',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    transactions: 'The transactions to update or verify.',
    verifyOnly:
      'If true, only verifies that the partitions are in the transaction. If false, adds them.',
    'topics.partitions': 'The partition indexes.',
    v3AndBelowTransactionalId: 'The `transactional.id` of the producer.',
    v3AndBelowProducerId: 'The producer id from InitProducerId.',
    v3AndBelowProducerEpoch: 'The producer epoch from InitProducerId.',
    v3AndBelowTopics: 'The topics to add, with their partitions.',
    'v3AndBelowTopics.name': 'The topic name.',
    'v3AndBelowTopics.partitions': 'The partition indexes.',
  },
  response: {
    resultsByTransaction: 'One entry for each transaction.',
    topicResults: 'One entry for each topic.',
    'topicResults.name': 'The topic name.',
    resultsByTopicV3AndBelow: 'One entry for each topic.',
    'resultsByTopicV3AndBelow.name': 'The topic name.',
    resultsByPartition: 'One entry for each partition.',
    partitionErrorCode:
      '0 if the partition is in the transaction; otherwise an error code. If one partition fails, none is added, and the others return OPERATION_NOT_ATTEMPTED (55).',
  },
}
