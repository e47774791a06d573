import type { AuthorizationCase } from './case.ts'
import { NAMES } from './topic-cases.ts'

const IDS = ['mine', 'other']
/** An unknown producer id, so that an authorized request changes nothing. */
const producer = { transactionalId: 'mine', producerId: 987_654, producerEpoch: 3 }
const transactionTimeoutMs = 60_000
const topics = NAMES.map((name) => ({ name, partitions: [0] }))
const mine = [{ name: 'mine', partitions: [0] }]

const v3 = (added: object) => ({
  v3AndBelowTransactionalId: producer.transactionalId,
  v3AndBelowProducerId: producer.producerId,
  v3AndBelowProducerEpoch: producer.producerEpoch,
  v3AndBelowTopics: added,
})

export const transactionCases: readonly AuthorizationCase[] = [
  {
    label: 'without a transaction',
    api: 'InitProducerId',
    version: 5,
    body: { transactionalId: null, transactionTimeoutMs },
  },
  {
    label: 'an unknown producer',
    api: 'InitProducerId',
    version: 5,
    body: { ...producer, transactionTimeoutMs },
  },
  {
    label: 'topics',
    api: 'AddPartitionsToTxn',
    version: 3,
    unordered: true,
    needs: ['transaction_write', 'topic_write'],
    body: v3(topics),
  },
  {
    label: 'one topic',
    api: 'AddPartitionsToTxn',
    version: 3,
    needs: ['transaction_write', 'topic_write'],
    body: v3(mine),
  },
  {
    label: 'from a broker',
    api: 'AddPartitionsToTxn',
    version: 5,
    unordered: true,
    body: { transactions: [{ ...producer, verifyOnly: true, topics }] },
  },
  {
    label: 'an unknown producer',
    api: 'AddOffsetsToTxn',
    version: 4,
    needs: ['transaction_write', 'group_read'],
    body: { ...producer, groupId: 'mine' },
  },
  {
    label: 'an unknown producer',
    api: 'EndTxn',
    version: 5,
    body: { ...producer, committed: true },
  },
  {
    label: 'an unknown producer',
    api: 'TxnOffsetCommit',
    version: 5,
    unordered: true,
    needs: ['transaction_write', 'group_read', 'topic_read'],
    body: {
      ...producer,
      groupId: 'mine',
      topics: NAMES.map((name) => ({
        name,
        partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }],
      })),
    },
  },
  {
    label: 'an unknown producer',
    api: 'WriteTxnMarkers',
    version: 2,
    body: {
      markers: [
        {
          producerId: 987_654,
          producerEpoch: 3,
          transactionResult: false,
          coordinatorEpoch: 0,
          topics: [{ name: 'mine', partitionIndexes: [7] }],
        },
      ],
    },
  },
  {
    label: 'transactions',
    api: 'FindCoordinator',
    version: 6,
    body: { keyType: 1, coordinatorKeys: IDS },
  },
  {
    label: 'transactions',
    api: 'DescribeTransactions',
    version: 0,
    unordered: true,
    needs: ['transaction_describe', 'topic_describe'],
    body: { transactionalIds: [...IDS, 'mine-absent'] },
  },
  {
    label: 'transactions',
    api: 'ListTransactions',
    version: 2,
    unordered: true,
    body: {
      stateFilters: [],
      producerIdFilters: [],
      durationFilter: -1,
      transactionalIdPattern: null,
    },
  },
]
