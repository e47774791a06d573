import { NO_TOPIC_ID } from '../../support/requests/fixtures.js'
import type { Question } from './question.js'

/** No cluster has it, so that nothing changes where a request is allowed. */
const clusterId = 'anothers-cluster-00000'
/** No node has it. */
const stranger = 99
const METADATA_LOG = '__cluster_metadata'
const zero = 'AAAAAAAAAAAAAAAAAAAAAA'

const topicsOf = (partition: object): object[] => [
  { topicName: METADATA_LOG, partitions: [{ partitionIndex: 0, ...partition }] },
]

/** Replicas of the metadata log. */
const quorumQuestions: readonly Question[] = [
  {
    ...{ label: 'another cluster’s', api: 'Vote', version: 2 },
    body: {
      ...{ clusterId, voterId: 1 },
      topics: topicsOf({
        ...{ replicaEpoch: 1, replicaId: stranger, replicaDirectoryId: zero },
        ...{ voterDirectoryId: zero, lastOffsetEpoch: 0, lastOffset: 0, preVote: true },
      }),
    },
  },
  {
    ...{ label: 'another cluster’s', api: 'BeginQuorumEpoch', version: 1 },
    body: {
      ...{ clusterId, voterId: 1, leaderEndpoints: [] },
      topics: topicsOf({ voterDirectoryId: zero, leaderId: stranger, leaderEpoch: 1 }),
    },
  },
  {
    ...{ label: 'another cluster’s', api: 'EndQuorumEpoch', version: 1 },
    body: {
      ...{ clusterId, leaderEndpoints: [] },
      topics: topicsOf({ leaderId: stranger, leaderEpoch: 1, preferredCandidates: [] }),
    },
  },
  {
    ...{ label: 'another cluster’s', api: 'Fetch', version: 17 },
    body: {
      ...{ clusterId, replicaState: { replicaId: stranger, replicaEpoch: -1 } },
      ...{ maxWaitMs: 0, minBytes: 0, forgottenTopicsData: [] },
      topics: [
        {
          topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
          partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 0 }],
        },
      ],
    },
  },
  {
    ...{ label: 'another cluster’s', api: 'FetchSnapshot', version: 1 },
    body: {
      ...{ clusterId, replicaId: stranger },
      topics: [
        {
          name: METADATA_LOG,
          partitions: [
            {
              ...{ partition: 0, currentLeaderEpoch: 1, position: 0 },
              snapshotId: { endOffset: 1, epoch: 1 },
            },
          ],
        },
      ],
    },
  },
  {
    ...{ label: 'another cluster’s', api: 'UpdateRaftVoter', version: 0 },
    body: {
      ...{ clusterId, currentLeaderEpoch: 1, voterId: stranger, voterDirectoryId: zero },
      ...{ listeners: [], kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 } },
    },
  },
]

/** What only nodes of the cluster ask a controller. */
export const nodeQuestions: readonly Question[] = [
  ...quorumQuestions,
  {
    ...{ label: 'a stranger', api: 'BrokerRegistration', version: 4 },
    body: {
      ...{ brokerId: stranger, clusterId, incarnationId: NO_TOPIC_ID, listeners: [] },
      ...{ features: [], rack: null, logDirs: [] },
    },
  },
  {
    ...{ label: 'a stranger', api: 'BrokerHeartbeat', version: 2 },
    body: {
      ...{ brokerId: stranger, currentMetadataOffset: 1, wantFence: false, wantShutDown: false },
      offlineLogDirs: [],
    },
  },
  {
    ...{ label: 'a stranger', api: 'AlterPartition', version: 3 },
    body: { brokerId: stranger, brokerEpoch: 1, topics: [] },
  },
  {
    ...{ label: 'a stranger', api: 'AllocateProducerIds', version: 0 },
    body: { brokerId: stranger, brokerEpoch: 1 },
  },
  {
    ...{ label: 'a stranger', api: 'AssignReplicasToDirs', version: 0 },
    body: { brokerId: stranger, brokerEpoch: 1, directories: [] },
  },
  {
    ...{ label: 'what cannot be read', api: 'Envelope', version: 0 },
    needs: [],
    body: {
      requestData: Buffer.alloc(0),
      requestPrincipal: Buffer.alloc(0),
      clientHostAddress: Buffer.from([127, 0, 0, 1]),
    },
  },
]
