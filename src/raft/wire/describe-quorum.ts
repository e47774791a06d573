import type { Clock } from '../../env/time/clock.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, errorText } from '../../protocol/errors.ts'
import { METADATA_TOPIC } from '../../protocol/metadata-topic.ts'
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../protocol/schema/describe-quorum.ts'
import type { ReplicaProgress } from '../core/state.ts'
import type { RaftDriver } from '../driver.ts'
import type { ReplicaKey } from '../voter-set.ts'

type Partition = DescribeQuorumResponse['topics'][number]['partitions'][number]
type ReplicaState = Partition['currentVoters'][number]

const METADATA_PARTITION = `${METADATA_TOPIC}-0`

/** The first version with replica directory ids and voter endpoints (KIP-853). */
const VERSION_WITH_DIRECTORIES = 2

/**
 * Creates the DescribeQuorum handler (KIP-595).
 *
 * @param query returns the response in the latest version
 */
export const describeQuorum = (
  query: (
    request: DescribeQuorumRequest,
    context: RequestContext,
  ) => DescribeQuorumResponse | Promise<DescribeQuorumResponse>,
): Handler =>
  handler(DescribeQuorumRequest, DescribeQuorumResponse, {
    handle: async (context, request) => {
      const response = await query(request, context)
      return context.apiVersion >= VERSION_WITH_DIRECTORIES
        ? response
        : withoutDirectories(response)
    },
    refuse: (_, { code }) => ({
      errorCode: code,
      errorMessage: errorText(code),
      topics: [],
      nodes: [],
    }),
  })

function withoutDirectories(response: DescribeQuorumResponse): DescribeQuorumResponse {
  const without = (replicas: readonly ReplicaState[]): ReplicaState[] =>
    replicas.map((replica) => ({ ...replica, replicaDirectoryId: ZERO_UUID }))
  return {
    ...response,
    nodes: [],
    topics: response.topics.map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((partition) => ({
        ...partition,
        currentVoters: without(partition.currentVoters),
        observers: without(partition.observers),
      })),
    })),
  }
}

/** Describes the replicas' progress. Only the leader knows it; others return an error. */
export function quorumDescription(
  raft: RaftDriver,
  { topics }: DescribeQuorumRequest,
  clock: Clock,
): DescribeQuorumResponse {
  const requested = topics.flatMap(({ topicName, partitions }) =>
    partitions.map(({ partitionIndex }) => `${topicName}-${partitionIndex}`),
  )
  const isKnown = topics.length === 1 && requested.join() === METADATA_PARTITION
  const described = isKnown ? describe(raft, clock) : UNKNOWN
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({ ...described, partitionIndex })),
    })),
    nodes:
      described.errorCode === ErrorCode.NONE
        ? raft.voters
            .voters()
            .map(({ id, endpoints }) => ({ nodeId: id, listeners: [...endpoints] }))
        : [],
  }
}

const partitionError = (errorCode: ErrorCode): Partition => ({
  partitionIndex: 0,
  errorCode,
  errorMessage: errorText(errorCode),
  leaderId: 0,
  leaderEpoch: 0,
  highWatermark: 0,
  currentVoters: [],
  observers: [],
})

const UNKNOWN = partitionError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)

function describe({ core, voters, nodeId }: RaftDriver, clock: Clock): Partition {
  const { state, log, highWatermark } = core
  if (state.name !== 'leader') return partitionError(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  const nowMs = clock.now()
  const wallOffsetMs = nowMs - clock.monotonicMs()
  const timestampOf = (timeMs = Number.NEGATIVE_INFINITY): number =>
    Math.max(-1, timeMs + wallOffsetMs)
  const describeReplica = (key: ReplicaKey, progress?: ReplicaProgress): ReplicaState => {
    const isLeader = key.id === nodeId
    const { endOffset = -1, lastFetchMs, lastCaughtUpMs } = progress ?? {}
    return {
      replicaId: key.id,
      replicaDirectoryId: key.directoryId,
      logEndOffset: isLeader ? log.durableEndOffset : endOffset,
      lastFetchTimestamp: isLeader ? nowMs : timestampOf(lastFetchMs),
      lastCaughtUpTimestamp: isLeader ? nowMs : timestampOf(lastCaughtUpMs),
    }
  }
  const replicas = [...state.replicas.values()]
  const describeVoter = (voter: ReplicaKey): ReplicaState => {
    const progress = replicas.find(({ key }) => key.id === voter.id && voters.has(key))
    return describeReplica(voter, progress)
  }
  return {
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    leaderId: nodeId,
    leaderEpoch: state.epoch,
    highWatermark: highWatermark ?? -1,
    currentVoters: voters.voters().map(describeVoter),
    observers: replicas
      .filter(({ key }) => !voters.has(key))
      .map((progress) => describeReplica(progress.key, progress)),
  }
}
