import kafkajs from 'kafkajs'
import type { Test } from '#tap'
import { safeDisconnect } from './clients/kafkajs.ts'
import type { Teardown } from './teardown.ts'
import { until } from './until.ts'

export const TOPIC = 'steps'
export const PARTITIONS = [0, 1, 2]
/** The group whose committed offset records the completed steps. */
const COPIERS = 'copiers'
export const READERS = 'readers'
export const COPIER = 'copier'

const MAX_FAILURES = 20

/** The records that a consumer has read. */
interface Read {
  /** The values of each partition, in arrival order. */
  readonly values: string[][]
  readonly stop: () => Promise<void>
}

/** Consumes committed records as a member of a group. */
export async function read(kafka: kafkajs.Kafka, groupId: string, t: Teardown): Promise<Read> {
  const values = PARTITIONS.map((): string[] => [])
  // After losing its broker, kafkajs rejoins as a new member and waits for its old session to expire.
  const consumer = kafka.consumer({
    groupId,
    readUncommitted: false,
    sessionTimeout: 6000,
    maxWaitTimeInMs: 500,
  })
  const stop = safeDisconnect(consumer)
  t.teardown(stop)
  await consumer.connect()
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ partition, message }) => {
      values[partition]!.push(`${message.value}`)
    },
  })
  return { values, stop }
}

/** Writes step numbers, each in a transaction that also commits the step's offset. */
export class Copier {
  #producer: kafkajs.Producer | undefined
  private readonly kafka: kafkajs.Kafka

  constructor(kafka: kafkajs.Kafka) {
    this.kafka = kafka
  }

  /** Starts a new producer, which ends any open transaction, and returns the next step. */
  async start(): Promise<number> {
    await this.close()
    this.#producer = this.kafka.producer({ transactionalId: COPIER, maxInFlightRequests: 1 })
    await this.#producer.connect()
    await (await this.#producer.transaction()).abort()
    return this.#next()
  }

  async #next(): Promise<number> {
    // Use a new admin client: after all its known brokers have failed, kafkajs never finds a coordinator
    // again.
    const admin = this.kafka.admin()
    await admin.connect()
    try {
      const [committed] = await admin.fetchOffsets({ groupId: COPIERS, topics: [TOPIC] })
      return Math.max(0, ...committed!.partitions.map(({ offset }) => Number(offset)))
    } finally {
      await admin.disconnect()
    }
  }

  async copy(step: number): Promise<void> {
    const transaction = await this.#producer!.transaction()
    // Send sequentially: when one leader returns an error, kafkajs resends requests that others are still
    // processing.
    for (const partition of PARTITIONS) {
      await transaction.send({ topic: TOPIC, messages: [{ partition, value: `${step}` }] })
    }
    await transaction.sendOffsets({
      consumerGroupId: COPIERS,
      topics: [{ topic: TOPIC, partitions: [{ partition: 0, offset: `${step + 1}` }] }],
    })
    await transaction.commit()
  }

  close(): Promise<void> | undefined {
    return this.#producer?.disconnect()
  }
}

/** Returns a client that fails over to the other brokers. */
export const clientOf = (brokers: string[]): kafkajs.Kafka =>
  new kafkajs.Kafka({
    brokers,
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { initialRetryTime: 50, retries: 30, maxRetryTime: 500 },
  })

export interface Event {
  /** The step before which the event happens. */
  readonly step: number
  readonly action: () => Promise<void>
}

/**
 * Copies `steps` steps while `events` affect the cluster and a group consumes them. Checks that each step is
 * in each partition once, in order.
 */
export async function copySteps(
  t: Test,
  kafka: kafkajs.Kafka,
  steps: number,
  events: Event[],
): Promise<void> {
  const admin = kafka.admin()
  await admin.connect()
  t.teardown(() => admin.disconnect())
  const topic = { topic: TOPIC, numPartitions: PARTITIONS.length, replicationFactor: 3 }
  await admin.createTopics({ topics: [topic], waitForLeaders: true })
  const liveReader = await read(kafka, READERS, t)
  const copier = new Copier(kafka)
  t.teardown(() => copier.close())
  let failures = 0
  for (let step = await copier.start(); step < steps;) {
    while (events[0] !== undefined && step >= events[0].step) await events.shift()!.action()
    try {
      await copier.copy(step)
      step++
    } catch (error) {
      t.comment(`step ${step}: ${error}`)
      if (++failures > MAX_FAILURES) throw error
      step = await copier.start()
    }
  }

  const expected = Array.from({ length: steps }, (_, step) => `${step}`)
  const isComplete = (values: string[][]) => () =>
    values.every((each) => each.includes(`${steps - 1}`))
  await until(isComplete(liveReader.values), 'the group to consume all steps')
  for (const each of liveReader.values) t.strictSame([...new Set(each)], expected)
  const all = await read(kafka, 'checkers', t)
  await until(isComplete(all.values), 'all records')
  t.strictSame(
    all.values,
    PARTITIONS.map(() => expected),
  )
  // Stop the consumers while they can still reach a broker.
  await Promise.all([liveReader.stop(), all.stop()])
}
