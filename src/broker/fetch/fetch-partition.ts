import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type { RecordRegion } from '../../protocol/records/record-region.ts'
import type { FetchResponse } from '../../protocol/schema/fetch.ts'
import { UNKNOWN_LEADER } from '../current-leader.ts'

/** One partition of a Fetch request. */
export interface FetchPartition {
  /** Undefined if the topic id is unknown. */
  readonly topic: string | undefined
  /** The zero id in versions that identify topics by name. */
  readonly topicId: string
  readonly partition: number
  readonly fetchOffset: number
  /** The follower's log start offset, or -1 for a consumer. */
  readonly logStartOffset: number
  readonly maxBytes: number
  /** Negative if the client does not know it. */
  readonly currentLeaderEpoch: number
  /** Epoch of the client's last record, or negative if not sent (KIP-595). */
  readonly lastFetchedEpoch: number
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }
export type FetchResponseData = Input<typeof FetchResponse>
export type FetchTopicResponse = FetchResponseData['responses'][number]
export type FetchPartitionResponse = Mutable<Required<FetchTopicResponse['partitions'][number]>> & {
  records: Buffer | RecordRegion
}

/** A partition's request and response. */
export interface FetchedPartition {
  readonly request: FetchPartition
  readonly response: FetchPartitionResponse
}

const NO_OFFSET = -1
const NO_RECORDS = Buffer.alloc(0)
const NO_DIVERGING_EPOCH = { epoch: -1, endOffset: -1 }
const NO_SNAPSHOT = { endOffset: -1, epoch: -1 }
const NO_REPLICA = -1
const NO_TAGS: readonly never[] = []

/** Returns an error response for a partition, with all offsets unknown. */
export function failedPartition(
  partitionIndex: number,
  errorCode: ErrorCode,
): FetchPartitionResponse {
  return {
    partitionIndex,
    errorCode,
    highWatermark: NO_OFFSET,
    lastStableOffset: NO_OFFSET,
    logStartOffset: NO_OFFSET,
    divergingEpoch: NO_DIVERGING_EPOCH,
    currentLeader: UNKNOWN_LEADER,
    snapshotId: NO_SNAPSHOT,
    abortedTransactions: null,
    preferredReadReplica: NO_REPLICA,
    records: NO_RECORDS,
    unknownTags: NO_TAGS,
  }
}

/** Returns a successful partition response to be filled in. */
export function emptyPartition(partitionIndex: number): FetchPartitionResponse {
  return failedPartition(partitionIndex, ErrorCode.NONE)
}

/** Returns whether the client must truncate first (KIP-595) or fetch from another replica (KIP-392). */
export function isRedirected(response: FetchPartitionResponse): boolean {
  const { divergingEpoch, preferredReadReplica } = response
  return divergingEpoch !== NO_DIVERGING_EPOCH || preferredReadReplica !== NO_REPLICA
}

/** Groups consecutive partitions of the same topic, as Kafka does. */
export function toTopicResponses(fetched: readonly FetchedPartition[]): FetchTopicResponse[] {
  const topics: { topic: string; topicId: string; partitions: FetchPartitionResponse[] }[] = []
  for (const { request, response } of fetched) {
    const { topic = '', topicId } = request
    const last = topics.at(-1)
    if (last !== undefined && last.topicId === topicId && last.topic === topic) {
      last.partitions.push(response)
    } else {
      topics.push({ topic, topicId, partitions: [response] })
    }
  }
  return topics
}
