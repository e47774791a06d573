import type { AnyMessage, Message } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { fetchingReplica } from '../../protocol/fetch-replica.ts'
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../protocol/metadata-topic.ts'
import {
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
} from '../../protocol/schema/begin-quorum-epoch.ts'
import {
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
} from '../../protocol/schema/end-quorum-epoch.ts'
import { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.ts'
import {
  FetchSnapshotRequest,
  FetchSnapshotResponse,
} from '../../protocol/schema/fetch-snapshot.ts'
import { VoteRequest, VoteResponse } from '../../protocol/schema/vote.ts'
import type * as core from '../core/messages.ts'
import type { RaftRequest, RaftResponse } from '../core/messages.ts'
import { entryBatches } from '../records.ts'
import { NO_DIRECTORY_ID, type VoterEndpoint } from '../voter-set.ts'

/**
 * The mapping between a Raft message and its wire form. The wire form can address several
 * partitions and carries the cluster id, whereas a replica has a single log.
 */
export interface QuorumApiOptions<Q extends RaftRequest, A extends RaftResponse, V, I, RV, RI> {
  readonly request: Message<V, I>
  readonly response: Message<RV, RI>
  /** The first version whose response includes the leader's endpoint (KIP-853). */
  readonly leaderEndpointSince: number
  /** Restricts the schema to the versions that can express the request. */
  readonly messageFor?: (request: Q) => Message<V, I>
  /** @param endpoints this node's endpoints */
  readonly encodeRequest: (request: Q, endpoints: readonly VoterEndpoint[]) => I
  /** Returns undefined unless the request addresses only the metadata partition. */
  readonly decodeRequest: (body: V) => Q | undefined
  readonly encodeResponse: (response: A) => RI
  readonly decodeResponse: (body: RV) => A | undefined
}

export interface QuorumApi {
  readonly request: AnyMessage
  readonly response: AnyMessage
  readonly leaderEndpointSince: number
  readonly messageFor?: (request: RaftRequest) => AnyMessage
  readonly encodeRequest: (request: RaftRequest, endpoints: readonly VoterEndpoint[]) => object
  readonly decodeRequest: (body: object) => RaftRequest | undefined
  readonly encodeResponse: (response: RaftResponse) => object
  readonly decodeResponse: (body: object) => RaftResponse | undefined
}

function quorumApi<Q extends RaftRequest, A extends RaftResponse, V, I, RV, RI>(
  options: QuorumApiOptions<Q, A, V, I, RV, RI>,
): QuorumApi {
  // Callers look up the mapping by message type, so it only receives messages of that type.
  return options as unknown as QuorumApi
}

/** Returns a message's partition entry, or undefined unless it is the metadata partition alone. */
function metadataPartition<P extends { readonly partitionIndex: number }>(
  topics: readonly { readonly topicName: string; readonly partitions: readonly P[] }[],
): P | undefined {
  const topic = only(topics)
  const partition = only(topic?.partitions ?? [])
  return topic?.topicName === METADATA_TOPIC && partition?.partitionIndex === 0
    ? partition
    : undefined
}

export const only = <T>(items: readonly T[]): T | undefined =>
  items.length === 1 ? items[0] : undefined

/** Wraps a partition entry in the topic list of a wire message. */
const metadataTopics = <P extends object>(partition: P) => [
  { topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0, ...partition }] },
]

/** Requires version 2, so that an older voter cannot mistake a pre-vote for a vote. */
const PreVoteRequest = { ...VoteRequest, versions: { min: 2, max: VoteRequest.versions.max } }

export const vote = quorumApi({
  request: VoteRequest,
  response: VoteResponse,
  leaderEndpointSince: 1,
  messageFor: ({ preVote }: core.VoteRequest) => (preVote ? PreVoteRequest : VoteRequest),
  encodeRequest: (request: core.VoteRequest) => ({
    voterId: request.voterId,
    topics: metadataTopics({
      replicaEpoch: request.epoch,
      replicaId: request.candidateId,
      replicaDirectoryId: request.candidateDirectoryId,
      voterDirectoryId: request.voterDirectoryId,
      lastOffsetEpoch: request.lastEpoch,
      lastOffset: request.lastOffset,
      preVote: request.preVote,
    }),
  }),
  decodeRequest: ({ voterId, topics }): core.VoteRequest | undefined => {
    const partition = metadataPartition(topics)
    return (
      partition && {
        type: 'Vote',
        epoch: partition.replicaEpoch,
        candidateId: partition.replicaId,
        candidateDirectoryId: partition.replicaDirectoryId,
        voterId,
        voterDirectoryId: partition.voterDirectoryId,
        lastEpoch: partition.lastOffsetEpoch,
        lastOffset: partition.lastOffset,
        preVote: partition.preVote,
      }
    )
  },
  encodeResponse: ({ error, leaderId, epoch, granted }: core.VoteResponse) => ({
    errorCode: ErrorCode.NONE,
    topics: metadataTopics({
      errorCode: error,
      leaderId,
      leaderEpoch: epoch,
      voteGranted: granted,
    }),
  }),
  decodeResponse: ({ topics }): core.VoteResponse | undefined => {
    const partition = metadataPartition(topics)
    return (
      partition && {
        type: 'Vote',
        error: partition.errorCode as ErrorCode,
        leaderId: partition.leaderId,
        epoch: partition.leaderEpoch,
        granted: partition.voteGranted,
      }
    )
  },
})

const beginQuorumEpoch = quorumApi({
  request: BeginQuorumEpochRequest,
  response: BeginQuorumEpochResponse,
  leaderEndpointSince: 1,
  encodeRequest: (request: core.BeginQuorumEpochRequest, leaderEndpoints) => ({
    voterId: request.voterId,
    topics: metadataTopics({
      voterDirectoryId: request.voterDirectoryId,
      leaderId: request.leaderId,
      leaderEpoch: request.epoch,
    }),
    leaderEndpoints,
  }),
  decodeRequest: ({ voterId, topics }): core.BeginQuorumEpochRequest | undefined => {
    const partition = metadataPartition(topics)
    return (
      partition && {
        type: 'BeginQuorumEpoch',
        epoch: partition.leaderEpoch,
        leaderId: partition.leaderId,
        voterId,
        voterDirectoryId: partition.voterDirectoryId,
      }
    )
  },
  encodeResponse: ({ error, leaderId, epoch }: core.BeginQuorumEpochResponse) => ({
    errorCode: ErrorCode.NONE,
    topics: metadataTopics({ errorCode: error, leaderId, leaderEpoch: epoch }),
  }),
  decodeResponse: ({ topics }): core.BeginQuorumEpochResponse | undefined => {
    const partition = metadataPartition(topics)
    return (
      partition && {
        type: 'BeginQuorumEpoch',
        error: partition.errorCode as ErrorCode,
        leaderId: partition.leaderId,
        epoch: partition.leaderEpoch,
      }
    )
  },
})

const endQuorumEpoch = quorumApi({
  request: EndQuorumEpochRequest,
  response: EndQuorumEpochResponse,
  leaderEndpointSince: 1,
  encodeRequest: (request: core.EndQuorumEpochRequest, leaderEndpoints) => ({
    topics: metadataTopics({
      leaderId: request.leaderId,
      leaderEpoch: request.epoch,
      // Version 0 has only the ids. The codec omits the field that a version lacks.
      preferredSuccessors: request.preferredCandidates.map(({ id }) => id),
      preferredCandidates: request.preferredCandidates.map(({ id, directoryId }) => ({
        candidateId: id,
        candidateDirectoryId: directoryId,
      })),
    }),
    leaderEndpoints,
  }),
  decodeRequest: ({ topics }): core.EndQuorumEpochRequest | undefined => {
    const partition = metadataPartition(topics)
    if (partition === undefined) return undefined
    const { preferredCandidates, preferredSuccessors } = partition
    return {
      type: 'EndQuorumEpoch',
      epoch: partition.leaderEpoch,
      leaderId: partition.leaderId,
      preferredCandidates:
        preferredCandidates.length > 0
          ? preferredCandidates.map(({ candidateId, candidateDirectoryId }) => ({
              id: candidateId,
              directoryId: candidateDirectoryId,
            }))
          : preferredSuccessors.map((id) => ({ id, directoryId: NO_DIRECTORY_ID })),
    }
  },
  encodeResponse: ({ error, leaderId, epoch }: core.EndQuorumEpochResponse) => ({
    errorCode: ErrorCode.NONE,
    topics: metadataTopics({ errorCode: error, leaderId, leaderEpoch: epoch }),
  }),
  decodeResponse: ({ topics }): core.EndQuorumEpochResponse | undefined => {
    const partition = metadataPartition(topics)
    return (
      partition && {
        type: 'EndQuorumEpoch',
        error: partition.errorCode as ErrorCode,
        leaderId: partition.leaderId,
        epoch: partition.leaderEpoch,
      }
    )
  },
})

/** Versions up to 12 use the topic name and later ones the id. The codec picks the right one. */
const TOPIC = { topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID }

const isMetadata = ({ topic, topicId }: { topic: string; topicId: string }): boolean =>
  topic === METADATA_TOPIC || topicId === METADATA_TOPIC_ID

export const fetch = quorumApi({
  request: FetchRequest,
  response: FetchResponse,
  leaderEndpointSince: 17,
  encodeRequest: (request: core.FetchRequest) => ({
    replicaState: { replicaId: request.replicaId },
    maxWaitMs: request.maxWaitMs,
    minBytes: 0,
    maxBytes: request.maxBytes,
    topics: [
      {
        ...TOPIC,
        partitions: [
          {
            partition: 0,
            currentLeaderEpoch: request.epoch,
            fetchOffset: request.fetchOffset,
            lastFetchedEpoch: request.lastFetchedEpoch,
            partitionMaxBytes: 0,
            replicaDirectoryId: request.replicaDirectoryId,
            highWatermark: request.highWatermark,
          },
        ],
      },
    ],
    forgottenTopicsData: [],
  }),
  decodeRequest: (body): core.FetchRequest | undefined => {
    const topic = only(body.topics)
    const partition = only(topic?.partitions ?? [])
    if (!topic || !isMetadata(topic) || partition?.partition !== 0) return undefined
    return {
      type: 'Fetch',
      epoch: partition.currentLeaderEpoch,
      replicaId: fetchingReplica(body),
      replicaDirectoryId: partition.replicaDirectoryId,
      fetchOffset: partition.fetchOffset,
      lastFetchedEpoch: partition.lastFetchedEpoch,
      maxWaitMs: body.maxWaitMs,
      maxBytes: body.maxBytes,
      highWatermark: partition.highWatermark,
    }
  },
  encodeResponse: (response: core.FetchResponse) => {
    const { divergingEpoch, snapshotId } = response
    const partition = {
      partitionIndex: 0,
      errorCode: response.error,
      highWatermark: response.highWatermark,
      logStartOffset: response.logStartOffset,
      ...(divergingEpoch && {
        divergingEpoch: { epoch: divergingEpoch.epoch, endOffset: divergingEpoch.offset },
      }),
      currentLeader: { leaderId: response.leaderId, leaderEpoch: response.epoch },
      ...(snapshotId && {
        snapshotId: { endOffset: snapshotId.offset, epoch: snapshotId.epoch },
      }),
      abortedTransactions: null,
      records: Buffer.concat(response.batches.map(({ bytes }) => bytes)),
    }
    return { errorCode: ErrorCode.NONE, responses: [{ ...TOPIC, partitions: [partition] }] }
  },
  decodeResponse: ({ responses }): core.FetchResponse | undefined => {
    const topic = only(responses)
    const partition = only(topic?.partitions ?? [])
    if (!topic || !isMetadata(topic) || partition?.partitionIndex !== 0) return undefined
    const { divergingEpoch, snapshotId, currentLeader, records } = partition
    return {
      type: 'Fetch',
      error: partition.errorCode as ErrorCode,
      leaderId: currentLeader.leaderId,
      epoch: currentLeader.leaderEpoch,
      highWatermark: partition.highWatermark,
      logStartOffset: partition.logStartOffset,
      ...(divergingEpoch.epoch >= 0 && {
        divergingEpoch: { epoch: divergingEpoch.epoch, offset: divergingEpoch.endOffset },
      }),
      ...(snapshotId.epoch >= 0 && {
        snapshotId: { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
      }),
      batches: records === null ? [] : entryBatches(records),
    }
  },
})

const fetchSnapshot = quorumApi({
  request: FetchSnapshotRequest,
  response: FetchSnapshotResponse,
  leaderEndpointSince: 1,
  encodeRequest: (request: core.FetchSnapshotRequest) => {
    const partition = {
      partition: 0,
      currentLeaderEpoch: request.epoch,
      snapshotId: { endOffset: request.snapshotId.offset, epoch: request.snapshotId.epoch },
      position: request.position,
      replicaDirectoryId: request.replicaDirectoryId,
    }
    return {
      replicaId: request.replicaId,
      maxBytes: request.maxBytes,
      topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
    }
  },
  decodeRequest: ({ replicaId, maxBytes, topics }): core.FetchSnapshotRequest | undefined => {
    const topic = only(topics)
    const partition = only(topic?.partitions ?? [])
    if (topic?.name !== METADATA_TOPIC || partition?.partition !== 0) return undefined
    const { snapshotId } = partition
    return {
      type: 'FetchSnapshot',
      epoch: partition.currentLeaderEpoch,
      replicaId,
      replicaDirectoryId: partition.replicaDirectoryId,
      snapshotId: { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
      position: partition.position,
      maxBytes,
    }
  },
  encodeResponse: (response: core.FetchSnapshotResponse) => {
    const partition = {
      index: 0,
      errorCode: response.error,
      snapshotId: { endOffset: response.snapshotId.offset, epoch: response.snapshotId.epoch },
      currentLeader: { leaderId: response.leaderId, leaderEpoch: response.epoch },
      size: response.size,
      position: response.position,
      unalignedRecords: response.bytes,
    }
    return {
      errorCode: ErrorCode.NONE,
      topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
    }
  },
  decodeResponse: ({ topics }): core.FetchSnapshotResponse | undefined => {
    const topic = only(topics)
    const partition = only(topic?.partitions ?? [])
    if (topic?.name !== METADATA_TOPIC || partition?.index !== 0) return undefined
    const { snapshotId, currentLeader } = partition
    return {
      type: 'FetchSnapshot',
      error: partition.errorCode as ErrorCode,
      leaderId: currentLeader.leaderId,
      epoch: currentLeader.leaderEpoch,
      snapshotId: { offset: snapshotId.endOffset, epoch: snapshotId.epoch },
      size: partition.size,
      position: partition.position,
      bytes: partition.unalignedRecords,
    }
  },
})

/** The wire mapping of each Raft request type. */
export const quorumApis: Readonly<Record<RaftRequest['type'], QuorumApi>> = {
  Vote: vote,
  BeginQuorumEpoch: beginQuorumEpoch,
  EndQuorumEpoch: endQuorumEpoch,
  Fetch: fetch,
  FetchSnapshot: fetchSnapshot,
}
