import { ZERO_UUID } from '../../protocol/codec/field.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import { MetadataRequest, MetadataResponse } from '../../protocol/schema/metadata.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import type { Brokers } from './brokers.ts'

/** Version 12 returns topic ids. */
export const METADATA_VERSION = 12

/**
 * Fetches cluster metadata without creating topics.
 *
 * @param names all topics by default; an unknown topic has an error code
 */
export function fetchMetadata(
  { client }: Pick<Brokers, 'client'>,
  names?: readonly string[],
): Promise<MetadataResponse> {
  return client.send(MetadataRequest, MetadataResponse, METADATA_VERSION, {
    topics: names?.map((name) => ({ name })) ?? null,
    allowAutoTopicCreation: false,
  })
}

export type TopicMetadata = MetadataResponse['topics'][number]

/** Returns the reason why the metadata does not list a topic's partitions. */
export function topicError({ errorCode, name, partitions }: TopicMetadata): KafkaError | undefined {
  if (errorCode === ErrorCode.NONE) return undefined
  if (errorCode === ErrorCode.LEADER_NOT_AVAILABLE && partitions.length > 0) return undefined
  const isUnknown = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const message = isUnknown ? `there is no topic ${name}` : `topic ${name}: ${errorName(errorCode)}`
  return new KafkaError(errorCode as ErrorCode, message)
}

/** @throws KafkaError if the topic does not exist or is not accessible */
export function requireKnown(topic: TopicMetadata): void {
  const error = topicError(topic)
  if (error !== undefined) throw error
}

export const noLeaderError = (topic: string, partition: number): KafkaError =>
  new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${topic}-${partition} currently has no leader`)

/** A topic that was deleted while it was in use. */
export class TopicGoneError extends Error {}

/** @throws TopicGoneError */
export function requireTopicId(
  { errorCode, name, topicId }: TopicMetadata,
  expectedId: string,
): void {
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    throw new TopicGoneError(`there is no topic ${name} any more (UNKNOWN_TOPIC_OR_PARTITION)`)
  }
  if (errorCode === ErrorCode.NONE && isOtherTopicId(topicId, expectedId)) {
    throw new TopicGoneError(`topic ${name} was deleted and recreated (UNKNOWN_TOPIC_ID)`)
  }
}

/** Whether two topic ids are known and differ. Brokers before Kafka 2.8 have none. */
export const isOtherTopicId = (a: string, b: string): boolean =>
  a !== b && a !== ZERO_UUID && b !== ZERO_UUID

/** @throws KafkaError if the topic does not exist */
export function knownTopic(brokers: Brokers, topic: string): Promise<TopicMetadata> {
  const find = async (): Promise<TopicMetadata> => {
    const [found] = (await fetchMetadata(brokers, [topic])).topics
    requireKnown(found!)
    return found!
  }
  return brokers.withFailover?.(find) ?? find()
}

/**
 * Returns a topic's partition indexes in order.
 *
 * @throws KafkaError if the topic does not exist
 */
export async function partitionsOf(brokers: Brokers, topic: string): Promise<readonly number[]> {
  return (await knownTopic(brokers, topic)).partitions
    .map(({ partitionIndex }) => partitionIndex)
    .sort((a, b) => a - b)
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
