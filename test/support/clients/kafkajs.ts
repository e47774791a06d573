import { randomBytes } from 'node:crypto'
import {
  type Consumer,
  type EachMessagePayload,
  Kafka,
  type KafkaMessage,
  logLevel,
  Partitioners,
} from 'kafkajs'
import { until } from '../until.ts'

export function clientOf(bootstrap: string, retries = 5): Kafka {
  return new Kafka({
    clientId: 'compat',
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    retry: { retries, initialRetryTime: 50 },
  })
}

/** Returns a unique name, so that a test can be repeated on the same broker. */
export const unique = (prefix: string): string => `${prefix}-${randomBytes(5).toString('hex')}`

export const producerOf = (kafka: Kafka, options = {}) =>
  kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...options })

/** Creates a topic with a unique name. */
export async function topicOf(kafka: Kafka, numPartitions = 1): Promise<string> {
  const topic = unique('topic')
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic, numPartitions }] })
  await admin.disconnect()
  return topic
}

/**
 * Disconnects a consumer and cancels any later restart. kafkajs 2.2 restarts a consumer that crashes during or after
 * `disconnect()`. Without a broker, it then retries forever, and the process never exits.
 */
export function disconnectPermanently(consumer: Consumer): Promise<void> {
  // The restart is scheduled after this event.
  consumer.on(consumer.events.CRASH, () => queueMicrotask(() => consumer.stop()))
  return consumer.disconnect()
}

/**
 * Returns a function that disconnects the consumer just after a fetch has started. kafkajs 2.2 blocks the event
 * loop forever if it is stopped between a change of the broker list and its next fetch. Call this before `run()`.
 */
export function safeDisconnect(consumer: Consumer): () => Promise<void> {
  const { CRASH, FETCH_START, REBALANCING, STOP } = consumer.events
  const waiting: (() => void)[] = []
  let isFetching = false
  for (const event of [CRASH, FETCH_START, REBALANCING, STOP]) {
    consumer.on(event, () => {
      isFetching = event === FETCH_START
      for (const resolve of waiting.splice(0)) resolve()
    })
  }
  return async () => {
    if (isFetching) await new Promise<void>((resolve) => waiting.push(resolve))
    await disconnectPermanently(consumer)
  }
}

export interface Received {
  readonly partition: number
  readonly message: KafkaMessage
}

/** Reads `count` messages from the start of a topic, using a new group. */
export async function readAll(
  kafka: Kafka,
  topic: string,
  count: number,
  timeoutMs?: number,
): Promise<Received[]> {
  const consumer = kafka.consumer({ groupId: unique('reader'), maxWaitTimeInMs: 50 })
  const disconnect = safeDisconnect(consumer)
  const received: Received[] = []
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ partition, message }: EachMessagePayload) => {
      received.push({ partition, message })
    },
  })
  await until(() => received.length >= count, `${count} messages of ${topic}`, timeoutMs)
  await disconnect()
  return received
}

/** Returns the error that a promise rejects with. */
export async function errorOf(promise: Promise<unknown>): Promise<Record<string, unknown>> {
  try {
    await promise
  } catch (error) {
    return error as Record<string, unknown>
  }
  throw new Error('nothing was thrown')
}
