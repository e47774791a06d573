import { ErrorCode, errorName, KafkaError } from '../protocol/errors.js'
import { MetadataRequest, MetadataResponse } from '../protocol/schema/metadata.js'
import type { TopicPartition } from '../protocol/topic-partition.js'
import type { Brokers } from './brokers.js'

/** Version 12 returns topic ids. */
const METADATA_VERSION = 12

/**
 * Fetches cluster metadata without creating topics.
 *
 * @param names all topics by default; an unknown topic has an error code
 */
export function fetchMetadata(
  { client }: Brokers,
  names?: readonly string[],
): Promise<MetadataResponse> {
  return client.send(MetadataRequest, MetadataResponse, METADATA_VERSION, {
    topics: names?.map((name) => ({ name })) ?? null,
    allowAutoTopicCreation: false,
  })
}

export type TopicMetadata = MetadataResponse['topics'][number]

/** @throws KafkaError if the topic does not exist or is not accessible */
export function requireKnown({ errorCode, name }: TopicMetadata): void {
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.LEADER_NOT_AVAILABLE) return
  const isUnknown = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const message = isUnknown ? `there is no topic ${name}` : `topic ${name}: ${errorName(errorCode)}`
  throw new KafkaError(errorCode as ErrorCode, message)
}

/**
 * Returns a topic's partition indexes in order.
 *
 * @throws KafkaError if the topic does not exist
 */
export async function partitionsOf(brokers: Brokers, topic: string): Promise<readonly number[]> {
  const [found] = (await fetchMetadata(brokers, [topic])).topics
  requireKnown(found!)
  return found!.partitions.map(({ partitionIndex }) => partitionIndex).sort((a, b) => a - b)
}

export interface LedPartition extends TopicPartition {
  /** Negative if there is no leader. */
  readonly leader: number
  readonly currentLeaderEpoch: number
}

/** Lists the partitions of topics, in order within each topic. */
export const partitionsIn = (topics: readonly TopicMetadata[]): LedPartition[] =>
  topics.flatMap(({ name, partitions }) =>
    partitions
      .map(({ partitionIndex: partition, leaderId: leader, leaderEpoch }) => {
        return { topic: name!, partition, leader, currentLeaderEpoch: leaderEpoch }
      })
      .sort((a, b) => a.partition - b.partition),
  )
