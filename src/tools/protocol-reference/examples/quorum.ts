import {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
} from '../../../protocol/schema/add-raft-voter.ts'
import {
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
} from '../../../protocol/schema/begin-quorum-epoch.ts'
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../../protocol/schema/describe-quorum.ts'
import {
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
} from '../../../protocol/schema/end-quorum-epoch.ts'
import {
  FetchSnapshotRequest,
  FetchSnapshotResponse,
} from '../../../protocol/schema/fetch-snapshot.ts'
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '../../../protocol/schema/remove-raft-voter.ts'
import {
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
} from '../../../protocol/schema/update-raft-voter.ts'
import { VoteRequest, VoteResponse } from '../../../protocol/schema/vote.ts'
import { type Examples, example } from './example.ts'
import {
  CLUSTER,
  controllerListenerOf,
  DIRECTORY_1,
  DIRECTORY_2,
  DIRECTORY_3,
  NOON,
} from './scenario.ts'

const log = '__cluster_metadata'
/** Node 3 leads in epoch 9. */
const led = { leaderId: 3, leaderEpoch: 9 }
const agreed = { topicName: log, partitions: [{ partitionIndex: 0, errorCode: 0, ...led }] }
const fine = { errorCode: 0, errorMessage: null }
const snapshotId = { endOffset: 5000, epoch: 8 }

export const quorumExamples: Examples = {
  Vote: example(
    'controller-3',
    VoteRequest,
    {
      clusterId: CLUSTER,
      voterId: 1,
      topics: [
        {
          topicName: log,
          partitions: [
            {
              partitionIndex: 0,
              replicaEpoch: 9,
              replicaId: 3,
              replicaDirectoryId: DIRECTORY_3,
              voterDirectoryId: DIRECTORY_1,
              lastOffsetEpoch: 8,
              lastOffset: 5120,
              preVote: false,
            },
          ],
        },
      ],
    },
    VoteResponse,
    {
      errorCode: 0,
      topics: [
        {
          topicName: log,
          partitions: [
            { partitionIndex: 0, errorCode: 0, leaderId: -1, leaderEpoch: 9, voteGranted: true },
          ],
        },
      ],
    },
  ),
  BeginQuorumEpoch: example(
    'controller-3',
    BeginQuorumEpochRequest,
    {
      clusterId: CLUSTER,
      voterId: 1,
      topics: [
        {
          topicName: log,
          partitions: [{ partitionIndex: 0, voterDirectoryId: DIRECTORY_1, ...led }],
        },
      ],
      leaderEndpoints: [controllerListenerOf(3)],
    },
    BeginQuorumEpochResponse,
    { errorCode: 0, topics: [agreed] },
  ),
  EndQuorumEpoch: example(
    'controller-3',
    EndQuorumEpochRequest,
    {
      clusterId: CLUSTER,
      topics: [
        {
          topicName: log,
          partitions: [
            {
              partitionIndex: 0,
              ...led,
              preferredCandidates: [
                { candidateId: 1, candidateDirectoryId: DIRECTORY_1 },
                { candidateId: 2, candidateDirectoryId: DIRECTORY_2 },
              ],
            },
          ],
        },
      ],
      leaderEndpoints: [controllerListenerOf(3)],
    },
    EndQuorumEpochResponse,
    { errorCode: 0, topics: [agreed] },
  ),
  DescribeQuorum: example(
    'admin-1',
    DescribeQuorumRequest,
    { topics: [{ topicName: log, partitions: [{ partitionIndex: 0 }] }] },
    DescribeQuorumResponse,
    {
      errorCode: 0,
      topics: [
        {
          topicName: log,
          partitions: [
            {
              partitionIndex: 0,
              errorCode: 0,
              ...led,
              highWatermark: 5121,
              currentVoters: [
                {
                  replicaId: 3,
                  replicaDirectoryId: DIRECTORY_3,
                  logEndOffset: 5121,
                  lastFetchTimestamp: -1,
                  lastCaughtUpTimestamp: NOON,
                },
              ],
              observers: [],
            },
          ],
        },
      ],
      nodes: [{ nodeId: 3, listeners: [controllerListenerOf(3)] }],
    },
  ),
  FetchSnapshot: example(
    'broker-2',
    FetchSnapshotRequest,
    {
      clusterId: CLUSTER,
      replicaId: 2,
      topics: [
        {
          name: log,
          partitions: [
            {
              partition: 0,
              currentLeaderEpoch: 9,
              snapshotId,
              position: 0,
              replicaDirectoryId: DIRECTORY_2,
            },
          ],
        },
      ],
    },
    FetchSnapshotResponse,
    {
      errorCode: 0,
      topics: [
        {
          name: log,
          partitions: [
            {
              index: 0,
              // SNAPSHOT_NOT_FOUND: there is a newer one.
              errorCode: 98,
              snapshotId,
              currentLeader: led,
              size: 0,
              position: 0,
              unalignedRecords: Buffer.alloc(0),
            },
          ],
        },
      ],
    },
  ),
  AddRaftVoter: example(
    'admin-1',
    AddRaftVoterRequest,
    {
      clusterId: CLUSTER,
      timeoutMs: 30_000,
      voterId: 2,
      voterDirectoryId: DIRECTORY_2,
      listeners: [controllerListenerOf(2)],
    },
    AddRaftVoterResponse,
    fine,
  ),
  RemoveRaftVoter: example(
    'admin-1',
    RemoveRaftVoterRequest,
    { clusterId: CLUSTER, voterId: 2, voterDirectoryId: DIRECTORY_2 },
    RemoveRaftVoterResponse,
    fine,
  ),
  UpdateRaftVoter: example(
    'controller-3',
    UpdateRaftVoterRequest,
    {
      clusterId: CLUSTER,
      currentLeaderEpoch: 9,
      voterId: 1,
      voterDirectoryId: DIRECTORY_1,
      listeners: [controllerListenerOf(1)],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    },
    UpdateRaftVoterResponse,
    { errorCode: 0, currentLeader: { ...led, host: 'kafka-3', port: 9093 } },
  ),
}
