import type { Message } from 'kafkajs'
import type { RunningBroker } from '../../../src/index.ts'
import { clientOf, producerOf } from './kafkajs.ts'

export async function send(
  broker: RunningBroker,
  topic: string,
  messages: Message[],
): Promise<void> {
  const producer = producerOf(clientOf(broker.bootstrapServers))
  await producer.connect()
  await producer.send({ topic, messages })
  await producer.disconnect()
}

/** Returns the headers of Spring Kafka's DeadLetterPublishingRecoverer, for the offset 2^53 + 1. */
export const springHeaders = (topic: string, partition: number) => ({
  'kafka_dlt-original-topic': topic,
  'kafka_dlt-original-partition': Buffer.from([0, 0, 0, partition]),
  'kafka_dlt-original-offset': Buffer.from('0020000000000001', 'hex'),
})

/** Returns the parts of a topic's records that a resend must reproduce. */
export async function contentsOf(broker: RunningBroker, topic: string) {
  const records = await broker.topic(topic).records()
  return records.map(({ partition, keyBytes, valueBytes, headers }) => ({
    partition,
    keyBytes,
    valueBytes,
    headers,
  }))
}
