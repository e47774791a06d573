import type { ClusterClient } from '../../client/cluster-client.js'
import type { TopicMetadata } from '../../client/metadata.js'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.js'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.js'

const LIST_OFFSETS_VERSION = 11
const CONSUMER = -1
const TIMEOUT_MS = 30_000

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** Formats `topic-partition`, which is also a unique key. */
export const partitionName = ({ topic, partition }: TopicPartition): string =>
  `${topic}-${partition}`

/** Groups items by a key, in the order of first appearance. */
export function groupBy<Item, Key>(
  items: Iterable<Item>,
  keyOf: (item: Item) => Key,
): [key: Key, items: Item[]][] {
  const groups = new Map<Key, Item[]>()
  for (const item of items) {
    const group = groups.get(keyOf(item))
    if (group === undefined) groups.set(keyOf(item), [item])
    else group.push(item)
  }
  return [...groups]
}

export const byTopic = <Item extends TopicPartition>(items: Iterable<Item>): [string, Item[]][] =>
  groupBy(items, ({ topic }) => topic)

export interface LedPartition extends TopicPartition {
  /** Negative if there is no leader. */
  readonly leader: number
}

/** Lists the partitions of topics, in order within each topic. */
export const partitionsIn = (topics: readonly TopicMetadata[]): LedPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions
      .map((each) => ({ topic: name!, partition: each.partitionIndex, leader: each.leaderId }))
      .sort((a, b) => a.partition - b.partition),
  )

/**
 * Looks up offsets by {@link partitionName}. Partitions without a leader or a matching record are omitted.
 *
 * @param timestamp milliseconds since the Unix epoch, or a special value of ListOffsets
 * @throws KafkaError
 */
export async function listOffsets(
  brokers: ClusterClient,
  partitions: readonly TopicPartition[],
  timestamp: bigint,
  isolationLevel = 0,
): Promise<ReadonlyMap<string, number>> {
  if (partitions.length === 0) return new Map()
  const wanted = new Set(partitions.map(partitionName))
  const query = async ([leader, items]: [number, LedPartition[]]) => {
    const topics = byTopic(items).map(([name, own]) => ({
      name,
      partitions: own.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
    }))
    const request = { replicaId: CONSUMER, isolationLevel, topics, timeoutMs: TIMEOUT_MS }
    const response = await brokers
      .broker(leader)
      .send(ListOffsetsRequest, ListOffsetsResponse, LIST_OFFSETS_VERSION, request)
    return response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, errorCode, offset }) => {
        const name = partitionName({ topic, partition })
        if (errorCode === ErrorCode.NONE) return [name, offset] as const
        throw new KafkaError(errorCode as ErrorCode, `${name}: ${errorName(errorCode)}`)
      }),
    )
  }
  return brokers.withRetries(async () => {
    const all = partitionsIn(await brokers.topics(byTopic(partitions).map(([name]) => name)))
    const led = all.filter((each) => each.leader >= 0 && wanted.has(partitionName(each)))
    const found = await Promise.all(groupBy(led, ({ leader }) => leader).map(query))
    return new Map(found.flat().filter(([, offset]) => offset >= 0))
  })
}
