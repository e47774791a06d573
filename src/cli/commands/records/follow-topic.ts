import { type ConsumerSettings, TopicConsumer } from '../../../client/consumer/topic-consumer.js'
import type { TopicReader } from '../../../client/consumer/topic-reader.js'
import { EARLIEST } from '../../../client/list-offsets.js'
import type { LimitedOutput } from './limited-output.js'

const METADATA_MAX_AGE_MS = 1000

/** Returns the settings of a consumer that reads the same topic in the same way. */
export const consumerSettings = ({ options, topicId }: TopicReader): ConsumerSettings => ({
  ...options,
  topics: options.topic,
  topicId,
  resetTo: () => EARLIEST,
  retriesForever: false,
  metadataMaxAgeMs: METADATA_MAX_AGE_MS,
})

/**
 * Prints new records until the output is full.
 *
 * @param starts the first offsets, by partition
 * @throws KafkaError, OutputError
 */
export async function followTopic(
  reader: TopicReader,
  starts: ReadonlyMap<number, bigint>,
  output: LimitedOutput,
): Promise<void> {
  const consumer = new TopicConsumer(reader.brokers, { ...consumerSettings(reader), starts })
  while (!output.isFull) {
    for (const delivery of await consumer.poll()) {
      if (!output.isFull) await output.printDelivery(delivery, () => true)
    }
  }
}
