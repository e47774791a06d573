import { partitionName } from '../../../../protocol/topic-partition.ts'
import { TruncationError } from '../../../cluster-client/consumer/partition-scan.ts'
import {
  type ConsumerSettings,
  TopicConsumer,
} from '../../../cluster-client/consumer/topic-consumer.ts'
import { EARLIEST } from '../../../cluster-client/list-offsets.ts'
import { TopicGoneError } from '../../../cluster-client/metadata.ts'
import type { LimitedOutput } from './limited-output.ts'
import type { OnRangeError } from './merged-read.ts'
import type { OpenTopics } from './topic-set.ts'

const METADATA_MAX_AGE_MS = 1000

/** Returns the settings of a consumer that reads the same topics in the same way. */
export const consumerSettings = ({ set, opened, options }: OpenTopics): ConsumerSettings => ({
  ...options,
  topics: set.isSeveral ? set : set.selectors[0]!,
  topicIds: new Map(opened.map(({ reader }) => [reader.options.topic, reader.topicId])),
  resetTo: () => EARLIEST,
  retriesForever: false,
  metadataMaxAgeMs: METADATA_MAX_AGE_MS,
})

/**
 * Prints the existing records, and then new ones until the output is full.
 *
 * @param printExisting prints the caller's choice of the records in the ranges
 * @throws KafkaError, OutputError
 */
export async function followTopics(
  topics: OpenTopics,
  output: LimitedOutput,
  printExisting: (onError: OnRangeError) => Promise<void>,
): Promise<void> {
  const { brokers, set, opened } = topics
  const all = opened.flatMap(({ ranges }) => ranges)
  const starts = new Map(
    all.map((each) => [partitionName(each), BigInt(Math.max(each.from, each.to))]),
  )
  await printExisting(async (reader, range, error) => {
    await set.attempt(range.topic, async () => {
      // The consumer reports the recreation, and starts again.
      if (error instanceof TopicGoneError && (await reader.awaitRecreation())) return
      if (!(error instanceof TruncationError)) throw error
      reader.options.warn(`${error.message}; continuing at offset ${error.resumeOffset}`)
      starts.set(partitionName(range), BigInt(error.resumeOffset))
      reader.endEpochs.delete(range.partition)
    })
  })
  const startEpochs = new Map<string, number>()
  for (const { reader } of opened) {
    for (const [partition, epoch] of reader.endEpochs) {
      startEpochs.set(partitionName({ topic: reader.options.topic, partition }), epoch)
    }
  }
  const consumer = new TopicConsumer(brokers, { ...consumerSettings(topics), starts, startEpochs })
  while (!output.isFull && !set.isExhausted) {
    for (const delivery of await consumer.poll()) {
      if (output.isFull) return
      await set.attempt(delivery.position.topic, () => output.printDelivery(delivery, () => true))
    }
  }
}
