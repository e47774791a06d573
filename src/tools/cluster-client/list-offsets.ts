import type { RequestClient } from '../../client/node-client.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.ts'
import { groupByTopic, partitionName, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { Brokers, PartitionQuery, RouteOptions } from './brokers.ts'
import type { ClusterClient } from './cluster-client.ts'
import { type LedPartition, noLeaderError, partitionsIn } from './metadata.ts'
import { inOrderOf, queryPartition } from './partition-query.ts'
import { namedError } from './response-errors.ts'

const LIST_OFFSETS_VERSION = 11
const CONSUMER = -1
/** The replica id of a tool, which also sees the records that are not replicated yet. */
const DEBUGGER = -2
const TIMEOUT_MS = 30_000
export const READ_UNCOMMITTED = 0
export const READ_COMMITTED = 1
/** Special ListOffsets timestamps. */
export const LATEST = -1n
export const EARLIEST = -2n
export const MAX_TIMESTAMP = -3n

/** Offsets by {@link partitionName}. */
export type Offsets = ReadonlyMap<string, number>

export interface OffsetResult extends TopicPartition {
  readonly errorCode: number
  readonly offset: number
  /** The timestamp of the record that was found, or -1. */
  readonly timestamp?: bigint
  /** The leader epoch at that offset, or -1. */
  readonly leaderEpoch?: number
}

/** Requests one offset per partition from a broker. */
export type OffsetQuery<Partition = TopicPartition> = (
  broker: RequestClient,
  partitions: readonly Partition[],
) => Promise<readonly OffsetResult[]>

/**
 * Creates a query for the first offset at or after a timestamp, which is -1 if there is none.
 *
 * @param timestamp milliseconds since the Unix epoch, or a special value such as {@link LATEST}
 */
export function timestampQuery(
  timestamp: bigint,
  isolationLevel = READ_UNCOMMITTED,
  replicaId = CONSUMER,
): OffsetQuery {
  return async (broker, wanted) => {
    const topics = groupByTopic(wanted).map(([name, own]) => ({
      name,
      partitions: own.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
    }))
    const request = { replicaId, isolationLevel, topics, timeoutMs: TIMEOUT_MS }
    const response = await broker.send(
      ListOffsetsRequest,
      ListOffsetsResponse,
      LIST_OFFSETS_VERSION,
      request,
    )
    return response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((each) => ({ topic, partition: each.partitionIndex, ...each })),
    )
  }
}

/** Runs a {@link timestampQuery} for one partition. Concurrent calls share their requests. @throws KafkaError */
export function listOffset(
  brokers: Pick<Brokers, 'leader' | 'queryLeader'>,
  partition: TopicPartition,
  timestamp: bigint,
  options?: RouteOptions,
): Promise<OffsetResult> {
  const query: PartitionQuery<TopicPartition, OffsetResult> = {
    key: `ListOffsets ${timestamp}`,
    send: async (leader, all) => inOrderOf(all, await timestampQuery(timestamp)(leader, all)),
  }
  return queryPartition(brokers, query, partition, options)
}

/** Like {@link listOffset}, for the end of the leader's log, which can exceed the high watermark. @throws KafkaError */
export function listLogEnd(
  brokers: Pick<Brokers, 'leader' | 'queryLeader'>,
  partition: TopicPartition,
): Promise<OffsetResult> {
  const send = timestampQuery(LATEST, READ_UNCOMMITTED, DEBUGGER)
  const query: PartitionQuery<TopicPartition, OffsetResult> = {
    key: 'ListOffsets of the log end',
    send: async (leader, all) => inOrderOf(all, await send(leader, all)),
  }
  return queryPartition(brokers, query, partition)
}

/** Sends one request per leader, and omits leaderless partitions. @throws KafkaError */
export async function queryLeaders(
  brokers: ClusterClient,
  partitions: readonly LedPartition[],
  query: OffsetQuery<LedPartition>,
): Promise<Offsets> {
  const leaders = [...Map.groupBy(partitions, ({ leader }) => leader)].filter(([id]) => id >= 0)
  const results = await Promise.all(leaders.map(([id, own]) => query(brokers.broker(id), own)))
  return offsetsByName(results.flat())
}

/** @throws KafkaError for the first result with an error code */
export function offsetsByName(results: readonly OffsetResult[]): Offsets {
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (failed !== undefined) throw namedError(partitionName(failed), failed.errorCode)
  return new Map(results.map((each) => [partitionName(each), each.offset]))
}

/** @throws KafkaError if the partition's offset is unknown */
export function offsetIn(offsets: Offsets, topic: string, partition: number): number {
  const offset = offsets.get(partitionName({ topic, partition }))
  if (offset === undefined) throw noLeaderError(topic, partition)
  return offset
}

/**
 * Runs a {@link timestampQuery} with retries. Omits partitions without a leader or a matching record.
 *
 * @throws KafkaError
 */
export async function listOffsets(
  brokers: ClusterClient,
  partitions: readonly TopicPartition[],
  timestamp: bigint,
  isolationLevel?: number,
): Promise<Offsets> {
  if (partitions.length === 0) return new Map()
  const names = new Set(partitions.map(partitionName))
  return brokers.withRetries(async () => {
    const topics = await brokers.topics(groupByTopic(partitions).map(([name]) => name))
    const wanted = partitionsIn(topics).filter((each) => names.has(partitionName(each)))
    const found = await queryLeaders(brokers, wanted, timestampQuery(timestamp, isolationLevel))
    return new Map([...found].filter(([, offset]) => offset >= 0))
  })
}
