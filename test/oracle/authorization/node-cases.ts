import { NO_TOPIC_ID } from '../../support/requests/fixtures.ts'
import type { AuthorizationCase } from './case.ts'

/** A wrong cluster id, so that an authorized request changes nothing. */
const clusterId = 'anothers-cluster-00000'
const unknownNodeId = 99
const METADATA_LOG = '__cluster_metadata'
const zero = 'AAAAAAAAAAAAAAAAAAAAAA'

const topicsOf = (partition: object): object[] => [
  { topicName: METADATA_LOG, partitions: [{ partitionIndex: 0, ...partition }] },
]

/** Raft requests. */
const quorumCases: readonly AuthorizationCase[] = [
  {
    label: 'a wrong cluster id',
    api: 'Vote',
    version: 2,
    body: {
      clusterId,
      voterId: 1,
      topics: topicsOf({
        replicaEpoch: 1,
        replicaId: unknownNodeId,
        replicaDirectoryId: zero,
        voterDirectoryId: zero,
        lastOffsetEpoch: 0,
        lastOffset: 0,
        preVote: true,
      }),
    },
  },
  {
    label: 'a wrong cluster id',
    api: 'BeginQuorumEpoch',
    version: 1,
    body: {
      clusterId,
      voterId: 1,
      leaderEndpoints: [],
      topics: topicsOf({ voterDirectoryId: zero, leaderId: unknownNodeId, leaderEpoch: 1 }),
    },
  },
  {
    label: 'a wrong cluster id',
    api: 'EndQuorumEpoch',
    version: 1,
    body: {
      clusterId,
      leaderEndpoints: [],
      topics: topicsOf({ leaderId: unknownNodeId, leaderEpoch: 1, preferredCandidates: [] }),
    },
  },
  {
    label: 'a wrong cluster id',
    api: 'Fetch',
    version: 17,
    body: {
      clusterId,
      replicaState: { replicaId: unknownNodeId, replicaEpoch: -1 },
      maxWaitMs: 0,
      minBytes: 0,
      forgottenTopicsData: [],
      topics: [
        {
          topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
          partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 0 }],
        },
      ],
    },
  },
  {
    label: 'a wrong cluster id',
    api: 'FetchSnapshot',
    version: 1,
    body: {
      clusterId,
      replicaId: unknownNodeId,
      topics: [
        {
          name: METADATA_LOG,
          partitions: [
            {
              partition: 0,
              currentLeaderEpoch: 1,
              position: 0,
              snapshotId: { endOffset: 1, epoch: 1 },
            },
          ],
        },
      ],
    },
  },
  {
    label: 'a wrong cluster id',
    api: 'UpdateRaftVoter',
    version: 0,
    body: {
      clusterId,
      currentLeaderEpoch: 1,
      voterId: unknownNodeId,
      voterDirectoryId: zero,
      listeners: [],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    },
  },
]

/** Controller requests that only other nodes send. */
export const nodeCases: readonly AuthorizationCase[] = [
  ...quorumCases,
  {
    label: 'a wrong cluster id',
    api: 'BrokerRegistration',
    version: 4,
    body: {
      brokerId: unknownNodeId,
      clusterId,
      incarnationId: NO_TOPIC_ID,
      listeners: [],
      features: [],
      rack: null,
      logDirs: [],
    },
  },
  {
    label: 'an unknown node',
    api: 'BrokerHeartbeat',
    version: 2,
    body: {
      brokerId: unknownNodeId,
      currentMetadataOffset: 1,
      wantFence: false,
      wantShutDown: false,
      offlineLogDirs: [],
    },
  },
  {
    label: 'no partitions',
    api: 'AlterPartition',
    version: 3,
    body: { brokerId: unknownNodeId, brokerEpoch: 1, topics: [] },
  },
  {
    label: 'an unknown node',
    api: 'AllocateProducerIds',
    version: 0,
    body: { brokerId: unknownNodeId, brokerEpoch: 1 },
  },
  {
    label: 'an unknown node',
    api: 'AssignReplicasToDirs',
    version: 0,
    body: { brokerId: unknownNodeId, brokerEpoch: 1, directories: [] },
  },
  {
    label: 'an unparsable request',
    api: 'Envelope',
    version: 0,
    needs: [],
    body: {
      requestData: Buffer.alloc(0),
      requestPrincipal: Buffer.alloc(0),
      clientHostAddress: Buffer.from([127, 0, 0, 1]),
    },
  },
]
