import {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from '../../../protocol/schema/add-offsets-to-txn.ts'
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../protocol/schema/add-partitions-to-txn.ts'
import {
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse,
} from '../../../protocol/schema/allocate-producer-ids.ts'
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from '../../../protocol/schema/describe-producers.ts'
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from '../../../protocol/schema/describe-transactions.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../protocol/schema/end-txn.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../protocol/schema/init-producer-id.ts'
import {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../../protocol/schema/list-transactions.ts'
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../../protocol/schema/txn-offset-commit.ts'
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../../protocol/schema/write-txn-markers.ts'
import { type Examples, example } from './example.ts'
import { CLASSIC_MEMBER, NOON, PAYMENTS, PRODUCER } from './scenario.ts'

const transaction = { transactionalId: PAYMENTS, ...PRODUCER }

export const transactionExamples: Examples = {
  InitProducerId: example(
    'billing-1',
    InitProducerIdRequest,
    { transactionalId: PAYMENTS, transactionTimeoutMs: 60_000 },
    InitProducerIdResponse,
    { errorCode: 0, ...PRODUCER },
  ),
  AddPartitionsToTxn: example(
    'broker-2',
    AddPartitionsToTxnRequest,
    {
      transactions: [
        { ...transaction, verifyOnly: true, topics: [{ name: 'payments', partitions: [0] }] },
      ],
    },
    AddPartitionsToTxnResponse,
    {
      errorCode: 0,
      resultsByTransaction: [
        {
          transactionalId: PAYMENTS,
          topicResults: [
            {
              name: 'payments',
              resultsByPartition: [{ partitionIndex: 0, partitionErrorCode: 0 }],
            },
          ],
        },
      ],
    },
  ),
  AddOffsetsToTxn: example(
    'billing-1',
    AddOffsetsToTxnRequest,
    { ...transaction, groupId: 'billing' },
    AddOffsetsToTxnResponse,
    { errorCode: 0 },
  ),
  TxnOffsetCommit: example(
    'billing-1',
    TxnOffsetCommitRequest,
    {
      ...transaction,
      groupId: 'billing',
      generationId: 1,
      memberId: CLASSIC_MEMBER,
      topics: [
        {
          name: 'orders',
          partitions: [
            {
              partitionIndex: 0,
              committedOffset: 42n,
              committedLeaderEpoch: 5,
              committedMetadata: '',
            },
          ],
        },
      ],
    },
    TxnOffsetCommitResponse,
    { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0 }] }] },
  ),
  EndTxn: example('billing-1', EndTxnRequest, { ...transaction, committed: true }, EndTxnResponse, {
    errorCode: 0,
    producerId: 4000,
    producerEpoch: 2,
  }),
  WriteTxnMarkers: example(
    'broker-2',
    WriteTxnMarkersRequest,
    {
      markers: [
        {
          ...PRODUCER,
          transactionResult: true,
          topics: [{ name: 'payments', partitionIndexes: [0] }],
          coordinatorEpoch: 3,
          transactionVersion: 2,
        },
      ],
    },
    WriteTxnMarkersResponse,
    {
      markers: [
        {
          producerId: 4000,
          topics: [{ name: 'payments', partitions: [{ partitionIndex: 0, errorCode: 0 }] }],
        },
      ],
    },
  ),
  AllocateProducerIds: example(
    'broker-2',
    AllocateProducerIdsRequest,
    { brokerId: 2, brokerEpoch: 118 },
    AllocateProducerIdsResponse,
    { errorCode: 0, producerIdStart: 4000, producerIdLen: 1000 },
  ),
  DescribeProducers: example(
    'admin-1',
    DescribeProducersRequest,
    { topics: [{ name: 'payments', partitionIndexes: [0] }] },
    DescribeProducersResponse,
    {
      topics: [
        {
          name: 'payments',
          partitions: [
            {
              partitionIndex: 0,
              errorCode: 0,
              activeProducers: [
                {
                  ...PRODUCER,
                  lastSequence: 4,
                  lastTimestamp: NOON,
                  coordinatorEpoch: 3,
                  currentTxnStartOffset: 17,
                },
              ],
            },
          ],
        },
      ],
    },
  ),
  DescribeTransactions: example(
    'admin-1',
    DescribeTransactionsRequest,
    { transactionalIds: [PAYMENTS] },
    DescribeTransactionsResponse,
    {
      transactionStates: [
        {
          errorCode: 0,
          ...transaction,
          transactionState: 'Ongoing',
          transactionTimeoutMs: 60_000,
          transactionStartTimeMs: NOON,
          topics: [{ topic: 'payments', partitions: [0] }],
        },
      ],
    },
  ),
  ListTransactions: example(
    'admin-1',
    ListTransactionsRequest,
    { stateFilters: ['Ongoing'], producerIdFilters: [] },
    ListTransactionsResponse,
    {
      errorCode: 0,
      unknownStateFilters: [],
      transactionStates: [
        { transactionalId: PAYMENTS, producerId: 4000, transactionState: 'Ongoing' },
      ],
    },
  ),
}
