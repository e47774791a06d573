import type { RuleChapter } from '../types.ts'

export const transactions: RuleChapter = {
  title: 'Transactions',
  rules: [
    {
      title: 'Transaction versions',
      apis: ['ApiVersions', 'Produce', 'TxnOffsetCommit', 'EndTxn'],
      text: [
        'The transaction version of a cluster is the `maxVersionLevel` of `transaction.version` in the `finalizedFeatures` of ApiVersions (v3 or later). It is 0 if that feature is not listed. A new Kafka 4 cluster has version 2 (KIP-890).',
        [
          'In version 2, use Produce v12, TxnOffsetCommit v5 and EndTxn v5, or later ones. The brokers add partitions and groups to the transaction, and every transaction has its own producer epoch.',
          'In versions 0 and 1, use at most Produce v11, TxnOffsetCommit v4 and EndTxn v4 in transactions. The client adds partitions with AddPartitionsToTxn, in version 3 or earlier, and groups with AddOffsetsToTxn. The epoch stays the same.',
        ],
        'The advertised API versions do not depend on the feature, so they are not sufficient for this choice. In transaction version 0, a transactional Produce v12 or later gets UNSUPPORTED_VERSION.',
        'The older requests also work in version 2. Do not mix the two sets within a transaction.',
      ],
    },
    {
      title: 'Fencing a transactional producer',
      apis: ['InitProducerId', 'EndTxn', 'Produce'],
      text: [
        'InitProducerId with a known transactional id increases the epoch, and aborts an open transaction. Retry while it returns CONCURRENT_TRANSACTIONS. The previous instance is certain to be fenced only when the request has succeeded.',
        'The previous instance then gets PRODUCER_FENCED from the transaction coordinator. Produce, TxnOffsetCommit and old versions of the other requests return INVALID_PRODUCER_EPOCH instead. A producer id that does not belong to the transactional id gets INVALID_PRODUCER_ID_MAPPING.',
        'To recover from an error, a producer sends its current id and epoch in InitProducerId (KIP-360). That request can be retried, and fails if another instance has taken over. However, it first aborts the open transaction of that instance, so do not send it after PRODUCER_FENCED.',
      ],
    },
    {
      title: 'Starting a transaction',
      apis: ['AddPartitionsToTxn', 'Produce'],
      text: [
        'There is no request to begin a transaction: it starts with its first partition. Up to Produce v11, add each partition with AddPartitionsToTxn before writing to it. Otherwise the error is INVALID_TXN_STATE, or TRANSACTION_ABORTABLE in version 11. With transaction version 2, Produce v12 adds the partition by itself (KIP-890).',
        'AddPartitionsToTxn adds all partitions or none. If one fails, the others get OPERATION_NOT_ATTEMPTED.',
        'Each batch needs bit 4 of `attributes`. Its request needs `transactionalId`, or it gets TRANSACTIONAL_ID_AUTHORIZATION_FAILED.',
      ],
    },
    {
      title: 'Ending a transaction',
      apis: ['EndTxn', 'AddPartitionsToTxn'],
      text: [
        'The coordinator responds to EndTxn before the markers are written. Until they are, read_committed consumers do not see the records, and the next transaction gets CONCURRENT_TRANSACTIONS. Retry after a short pause.',
        [
          'Up to EndTxn v4, the epoch stays the same, and sequence numbers continue in the next transaction.',
          'EndTxn v5 increases the epoch. Use the producer id and epoch from its response, and restart all sequence numbers at 0.',
        ],
        'A repeated EndTxn with the same result succeeds, and one with the opposite result gets INVALID_TXN_STATE. So does a commit of a transaction without partitions, and such an abort before version 5. After a lost response, repeat the request with the same producer id and epoch. In version 5, the response then has the same new epoch.',
      ],
    },
    {
      title: 'Aborting and rewinding',
      apis: ['EndTxn', 'OffsetFetch', 'InitProducerId'],
      text: [
        'An abort discards the output records and the offsets of a transaction, but does not move the consumer. Discard the fetched records, and return to the committed offsets from OffsetFetch in every owned partition. Otherwise the next commit skips the input of the aborted transaction.',
        'Up to EndTxn v4, an abort does not reset the sequence numbers. If a batch has failed or its result is unknown, also get a new epoch from InitProducerId. Otherwise the leader can acknowledge the next batch as a duplicate, and discard it.',
      ],
    },
    {
      title: 'Delayed requests',
      apis: ['EndTxn', 'TxnOffsetCommit', 'InitProducerId'],
      text: [
        'A request without a response can still arrive after its retry, even during the next transaction. In transaction version 2, it has an old epoch, and is rejected. A partition learns the new epoch only from the marker, so Apache Kafka can still accept a batch directly after the response to EndTxn, and read_committed consumers then receive it. Wait for every Produce response before you send EndTxn.',
        'In versions 0 and 1, it becomes part of the next transaction, without an error for the producer. A delayed abort loses records, and a delayed commit or TxnOffsetCommit can duplicate them. Therefore, if any request of a transaction had no response, end that transaction as usual, and then send InitProducerId with the current id and epoch. Start the next transaction with the new epoch, and sequence numbers from 0. The Java client does not take this precaution.',
      ],
    },
    {
      title: 'Transaction timeouts',
      apis: ['InitProducerId', 'EndTxn'],
      text: [
        '`transactionTimeoutMs` must be positive and at most `transaction.max.timeout.ms`, or the error is INVALID_TRANSACTION_TIMEOUT.',
        'After that time, the coordinator aborts an open transaction and increases the epoch. The producer then appears fenced, although no other instance exists. Produce returns INVALID_PRODUCER_EPOCH. So does TxnOffsetCommit. A commit returns PRODUCER_FENCED, or INVALID_TXN_STATE in EndTxn v5.',
        [
          'In transaction version 2, an abort with EndTxn v5 and the old epoch succeeds, and returns the new epoch. Once the InitProducerId of another instance has succeeded, it gets PRODUCER_FENCED. While that request is still being retried, the abort can succeed too, and the next retry fences the producer. A client can therefore try to abort and rewind after these errors, although the Java client does so only for Produce.',
          'In versions 0 and 1, both the abort and InitProducerId with the old epoch get PRODUCER_FENCED. Only a new instance can continue.',
        ],
      ],
    },
    {
      title: 'Offsets in a transaction',
      apis: ['AddOffsetsToTxn', 'TxnOffsetCommit', 'OffsetFetch'],
      text: [
        'Send AddOffsetsToTxn to the transaction coordinator, and then TxnOffsetCommit to the group coordinator. With transaction version 2, TxnOffsetCommit v5 needs no AddOffsetsToTxn.',
        'The offsets take effect when the transaction commits. Until then, OffsetFetch returns the previous ones. With `requireStable`, it returns UNSTABLE_OFFSET_COMMIT instead, and the consumer retries (KIP-447).',
        'Name the partitions in that OffsetFetch. With null `topics`, it omits a partition whose only offset is pending.',
        'Include the member id of the consumer, and its generation or member epoch. A stale member then gets UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION or, since version 6, STALE_MEMBER_EPOCH, and must abort. The check is skipped only if the member id is empty, the generation is -1 and the instance id is null.',
      ],
    },
    {
      title: 'Rebalances during a transaction',
      apis: ['TxnOffsetCommit', 'ConsumerGroupHeartbeat', 'JoinGroup'],
      text: [
        'Commit or abort the open transaction before you release a partition: before you acknowledge a revocation in ConsumerGroupHeartbeat, send JoinGroup, or leave the group. Until then, the member still owns the partition, and can commit its offset. A client that sends no further transactional request can also leave with an open transaction.',
        'With the current member epoch or generation, the coordinator accepts offsets for any partition, even one that now belongs to another member. Therefore, never repeat a TxnOffsetCommit with a newer epoch, as you would an OffsetCommit after STALE_MEMBER_EPOCH. It succeeds, and commits records that the new owner has also processed.',
        'Look up the committed offset of every newly assigned partition, even if the member has owned it before.',
      ],
    },
  ],
}
