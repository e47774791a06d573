import type { OffsetRange } from '../../../client/consumer/fetched-records.js'
import { TruncationError } from '../../../client/consumer/partition-scan.js'
import { type ConsumerSettings, TopicConsumer } from '../../../client/consumer/topic-consumer.js'
import type { TopicReader } from '../../../client/consumer/topic-reader.js'
import { EARLIEST } from '../../../client/list-offsets.js'
import { TopicGoneError } from '../../../client/metadata.js'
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
 * Prints the existing records in the order of a bounded read, and then new ones until the output is full.
 *
 * @param hasPrintedRanges whether the caller has printed its choice of the existing records
 * @throws KafkaError, OutputError
 */
export async function followTopic(
  reader: TopicReader,
  ranges: readonly OffsetRange[],
  output: LimitedOutput,
  hasPrintedRanges: boolean,
): Promise<void> {
  const starts = new Map(
    ranges.map((each) => [each.partition, BigInt(Math.max(each.from, each.to))]),
  )
  for (const range of hasPrintedRanges ? [] : ranges) {
    try {
      if (!output.isFull) await output.printRange(reader, range)
    } catch (error) {
      // The consumer reports the recreation, and starts again.
      if (error instanceof TopicGoneError && (await reader.awaitRecreation())) break
      if (!(error instanceof TruncationError)) throw error
      reader.options.warn(`${error.message}; continuing at offset ${error.resumeOffset}`)
      starts.set(range.partition, BigInt(error.resumeOffset))
      reader.endEpochs.delete(range.partition)
    }
  }
  const settings = { ...consumerSettings(reader), starts, startEpochs: reader.endEpochs }
  const consumer = new TopicConsumer(reader.brokers, settings)
  while (!output.isFull) {
    for (const delivery of await consumer.poll()) {
      if (!output.isFull) await output.printDelivery(delivery, () => true)
    }
  }
}
