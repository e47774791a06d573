import { buildBatch } from '../../../protocol/records/builder.ts'
import { ApiVersionsRequest, ApiVersionsResponse } from '../../../protocol/schema/api-versions.ts'
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../../protocol/schema/delete-records.ts'
import { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../../protocol/schema/list-offsets.ts'
import { MetadataRequest, MetadataResponse } from '../../../protocol/schema/metadata.ts'
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '../../../protocol/schema/offset-for-leader-epoch.ts'
import { ProduceRequest, ProduceResponse } from '../../../protocol/schema/produce.ts'
import { type Examples, example } from './example.ts'
import { CLUSTER, NOON, ORDERS } from './scenario.ts'

const records = [{ key: Buffer.from('ann'), value: Buffer.from('{"book":"Emma"}') }]
const sent = buildBatch({ records, timestamp: NOON })
const stored = buildBatch({ records, timestamp: NOON, baseOffset: 41, partitionLeaderEpoch: 5 })

export const recordExamples: Examples = {
  Produce: example(
    'shop-1',
    ProduceRequest,
    {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ topicId: ORDERS, partitionData: [{ index: 0, records: sent }] }],
    },
    ProduceResponse,
    {
      responses: [
        {
          topicId: ORDERS,
          partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 41, logStartOffset: 0 }],
        },
      ],
    },
  ),
  Fetch: example(
    'billing-1',
    FetchRequest,
    {
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 52_428_800,
      isolationLevel: 0,
      sessionId: 0,
      sessionEpoch: 0,
      topics: [
        {
          topicId: ORDERS,
          partitions: [
            { partition: 0, currentLeaderEpoch: 5, fetchOffset: 41, partitionMaxBytes: 1_048_576 },
          ],
        },
      ],
      forgottenTopicsData: [],
    },
    FetchResponse,
    {
      errorCode: 0,
      sessionId: 1_204_377,
      responses: [
        {
          topicId: ORDERS,
          partitions: [
            {
              partitionIndex: 0,
              errorCode: 0,
              highWatermark: 42,
              lastStableOffset: 42,
              logStartOffset: 0,
              abortedTransactions: null,
              records: stored,
            },
          ],
        },
      ],
    },
  ),
  ListOffsets: example(
    'billing-1',
    ListOffsetsRequest,
    {
      replicaId: -1,
      isolationLevel: 0,
      topics: [
        {
          name: 'orders',
          partitions: [{ partitionIndex: 0, currentLeaderEpoch: 5, timestamp: -2n }],
        },
      ],
      timeoutMs: 30_000,
    },
    ListOffsetsResponse,
    {
      topics: [
        {
          name: 'orders',
          partitions: [{ partitionIndex: 0, errorCode: 0, offset: 0, leaderEpoch: 0 }],
        },
      ],
    },
  ),
  Metadata: example('shop-1', MetadataRequest, { topics: [{ name: 'orders' }] }, MetadataResponse, {
    brokers: [
      { nodeId: 1, host: 'kafka-1', port: 9092 },
      { nodeId: 2, host: 'kafka-2', port: 9092 },
    ],
    clusterId: CLUSTER,
    controllerId: 1,
    topics: [
      {
        errorCode: 0,
        name: 'orders',
        topicId: ORDERS,
        partitions: [
          {
            errorCode: 0,
            partitionIndex: 0,
            leaderId: 2,
            leaderEpoch: 5,
            replicaNodes: [2, 1],
            isrNodes: [2, 1],
          },
        ],
      },
    ],
    errorCode: 0,
  }),
  ApiVersions: example(
    'shop-1',
    ApiVersionsRequest,
    { clientSoftwareName: 'apache-kafka-java', clientSoftwareVersion: '4.3.1' },
    ApiVersionsResponse,
    {
      errorCode: 0,
      apiKeys: [
        { apiKey: 0, minVersion: 0, maxVersion: 13 },
        { apiKey: 1, minVersion: 4, maxVersion: 18 },
      ],
      supportedFeatures: [{ name: 'group.version', minVersion: 0, maxVersion: 1 }],
      finalizedFeaturesEpoch: 120,
      finalizedFeatures: [{ name: 'group.version', maxVersionLevel: 1, minVersionLevel: 1 }],
    },
  ),
  DeleteRecords: example(
    'admin-1',
    DeleteRecordsRequest,
    {
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 40 }] }],
      timeoutMs: 30_000,
    },
    DeleteRecordsResponse,
    {
      topics: [
        { name: 'orders', partitions: [{ partitionIndex: 0, lowWatermark: 40, errorCode: 0 }] },
      ],
    },
  ),
  OffsetForLeaderEpoch: example(
    'broker-2',
    OffsetForLeaderEpochRequest,
    {
      replicaId: 2,
      topics: [
        { topic: 'orders', partitions: [{ partition: 0, currentLeaderEpoch: 5, leaderEpoch: 4 }] },
      ],
    },
    OffsetForLeaderEpochResponse,
    {
      topics: [
        {
          topic: 'orders',
          partitions: [{ errorCode: 0, partition: 0, leaderEpoch: 4, endOffset: 38 }],
        },
      ],
    },
  ),
}
