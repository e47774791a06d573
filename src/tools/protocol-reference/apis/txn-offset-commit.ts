import { CLIENT_THROTTLING, FLEXIBLE, TRANSACTION_ABORTABLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'producer → group coordinator',
  purpose:
    'Commits the offsets of a group as part of a transaction. They take effect only if the transaction commits, which enables exactly-once processing.',
  versions: {
    0: 'Initial version (KIP-98).',
    1: CLIENT_THROTTLING,
    2: 'Adds the leader epoch of the last consumed record, so that log truncation can be detected (KIP-320).',
    3: `${FLEXIBLE} Adds the member id and generation, which fence a consumer that has lost its partitions (KIP-447).`,
    4: TRANSACTION_ABORTABLE,
    5: 'The first commit adds the group to the transaction, so AddOffsetsToTxn is no longer needed (KIP-890).',
    6: 'Identifies topics by id. Returns GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH instead of ILLEGAL_GENERATION where they apply (KIP-1319).',
  },
  errors: [
    'ILLEGAL_GENERATION',
    'UNKNOWN_MEMBER_ID',
    'FENCED_INSTANCE_ID',
    'STALE_MEMBER_EPOCH',
    'INVALID_PRODUCER_EPOCH',
    'PRODUCER_FENCED',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'OFFSET_METADATA_TOO_LARGE',
    'GROUP_ID_NOT_FOUND',
    'UNKNOWN_TOPIC_ID',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    'TRANSACTION_ABORTABLE',
    'CONCURRENT_TRANSACTIONS',
    'INVALID_TXN_STATE',
    'INVALID_PRODUCER_ID_MAPPING',
    'INVALID_GROUP_ID',
  ],
  request: {
    generationId:
      'The generation of the consumer, or its member epoch with the consumer protocol. -1 if the client is not a member.',
    memberId:
      "The consumer's member id, or empty if the client is not a member. The coordinator skips its membership check only if `generationId` is also -1.",
    topics: 'The offsets to commit, by topic.',
    committedOffset:
      'The next offset to consume: the offset of the last processed record plus one.',
  },
  response: {
    topics: 'One result for each topic.',
  },
}
