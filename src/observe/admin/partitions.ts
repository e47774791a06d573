import type { ClusterClient } from '../../client/cluster-client.js'
import { requireKnown, type TopicMetadata } from '../../client/metadata.js'
import type { RequestClient } from '../../client/node-client.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.js'
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '../../protocol/schema/offset-for-leader-epoch.js'
import type { PartitionView } from '../views.js'

const LIST_OFFSETS_VERSION = 9
const OFFSET_FOR_LEADER_EPOCH_VERSION = 4
const CONSUMER = -1
const NO_LEADER = -1
/** Special ListOffsets timestamps. */
export const LATEST = -1n
export const EARLIEST = -2n
const ReadUncommitted = 0
const ReadCommitted = 1

interface LeaderPartition {
  readonly topic: string
  readonly partition: number
  readonly leader: number
  readonly leaderEpoch: number
}

/** Offsets by topic and partition. */
export type Offsets = ReadonlyMap<string, number>
export const offsetKey = (topic: string, partition: number): string => `${partition}/${topic}`

/**
 * Returns the offsets of each partition, by topic. Leaderless partitions are marked as unavailable.
 *
 * @throws KafkaError
 */
export function partitionViews(
  brokers: ClusterClient,
  names?: readonly string[],
): Promise<ReadonlyMap<string, readonly PartitionView[]>> {
  return brokers.withRetries(async () => {
    const topics = await brokers.topics(names)
    if (names !== undefined) topics.forEach(requireKnown)
    const partitionLeaders = withLeaders(topics)
    const [starts, highs, stables, ends] = await Promise.all([
      offsetsAt(brokers, partitionLeaders, EARLIEST, ReadUncommitted),
      offsetsAt(brokers, partitionLeaders, LATEST, ReadUncommitted),
      offsetsAt(brokers, partitionLeaders, LATEST, ReadCommitted),
      queryLeaders(brokers, partitionLeaders, logEnds),
    ])
    return new Map(
      topics.map(({ name, partitions }) => {
        const views = partitions.map((partition) => {
          const { partitionIndex, leaderId, leaderEpoch, replicaNodes, isrNodes } = partition
          const at = (offsets: Offsets) => offsets.get(offsetKey(name!, partitionIndex)) ?? 0
          return {
            partition: partitionIndex,
            leader: leaderId,
            leaderEpoch,
            replicas: replicaNodes,
            isr: isrNodes,
            isAvailable: leaderId !== NO_LEADER,
            logStartOffset: at(starts),
            highWatermark: at(highs),
            lastStableOffset: at(stables),
            logEndOffset: at(ends),
          }
        })
        return [name!, views.sort((a, b) => a.partition - b.partition)]
      }),
    )
  })
}

/**
 * Returns each partition's first offset at or after a timestamp, or its end offset if there is
 * none.
 *
 * @param timestampMs milliseconds since the Unix epoch, {@link EARLIEST} or {@link LATEST}
 * @throws KafkaError
 */
export function offsetsSince(
  brokers: ClusterClient,
  topics: readonly string[],
  timestampMs: bigint,
): Promise<Offsets> {
  return brokers.withRetries(async () => {
    const partitionLeaders = withLeaders(await brokers.topics(topics))
    const found = new Map(await offsetsAt(brokers, partitionLeaders, timestampMs, ReadUncommitted))
    const isNotFound = ([, offset]: readonly [string, number]) => offset < 0
    if (![...found].some(isNotFound)) return found
    const ends = await offsetsAt(brokers, partitionLeaders, LATEST, ReadUncommitted)
    for (const [key] of [...found].filter(isNotFound)) found.set(key, ends.get(key)!)
    return found
  })
}

const withLeaders = (topics: readonly TopicMetadata[]): readonly LeaderPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ leaderId }) => leaderId !== NO_LEADER)
      .map(({ partitionIndex: partition, leaderId: leader, leaderEpoch }) => {
        return { topic: name!, partition, leader, leaderEpoch }
      }),
  )

const offsetsAt = (
  brokers: ClusterClient,
  partitionLeaders: readonly LeaderPartition[],
  timestamp: bigint,
  isolationLevel: number,
): Promise<Offsets> =>
  queryLeaders(brokers, partitionLeaders, async (leader, topics) => {
    const response = await leader.send(
      ListOffsetsRequest,
      ListOffsetsResponse,
      LIST_OFFSETS_VERSION,
      {
        replicaId: CONSUMER,
        isolationLevel,
        topics: [...topics].map(([name, items]) => ({
          name,
          partitions: items.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
        })),
      },
    )
    return response.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ errorCode, partitionIndex, offset }) => {
        return { errorCode, key: offsetKey(name, partitionIndex), offset }
      }),
    )
  })

type ByTopic = ReadonlyMap<string, readonly LeaderPartition[]>
interface OffsetResult {
  readonly errorCode: number
  readonly key: string
  readonly offset: number
}

/** The end offset of the current leader epoch is the log end offset. */
async function logEnds(leader: RequestClient, topics: ByTopic): Promise<readonly OffsetResult[]> {
  const response = await leader.send(
    OffsetForLeaderEpochRequest,
    OffsetForLeaderEpochResponse,
    OFFSET_FOR_LEADER_EPOCH_VERSION,
    {
      replicaId: CONSUMER,
      topics: [...topics].map(([topic, items]) => ({
        topic,
        partitions: items.map(({ partition, leaderEpoch }) => ({ partition, leaderEpoch })),
      })),
    },
  )
  return response.topics.flatMap(({ topic, partitions }) =>
    partitions.map(({ errorCode, partition, endOffset }) => {
      return { errorCode, key: offsetKey(topic, partition), offset: endOffset }
    }),
  )
}

/**
 * Sends one request per leader, covering all of its partitions.
 *
 * @throws KafkaError
 */
async function queryLeaders(
  brokers: ClusterClient,
  partitionLeaders: readonly LeaderPartition[],
  query: (leader: RequestClient, topics: ByTopic) => Promise<readonly OffsetResult[]>,
): Promise<Offsets> {
  const leaders = new Map<number, Map<string, LeaderPartition[]>>()
  for (const each of partitionLeaders) {
    const topics = leaders.get(each.leader) ?? new Map<string, LeaderPartition[]>()
    leaders.set(each.leader, topics)
    const items = topics.get(each.topic)
    if (items === undefined) topics.set(each.topic, [each])
    else items.push(each)
  }
  const responses = await Promise.all(
    [...leaders].map(([id, topics]) => query(brokers.broker(id), topics)),
  )
  return new Map(
    responses.flat().map(({ errorCode, key, offset }) => {
      if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode as ErrorCode, key)
      return [key, offset]
    }),
  )
}
