import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { committedBatch, entryBatches } from '../../../src/raft/records.ts'
import { clientOf } from '../../support/copier.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const TOPIC = 'numbers'
const PAUSE_MS = 50
const TIMEOUT_MS = 90_000

/** An idempotent producer that writes 0, 1, 2 … to a topic with one partition. */
export class NumberProducer {
  #next = 0
  #isStopped = false
  readonly #written: Promise<void>

  constructor(t: Teardown, port: number) {
    this.#written = this.#write(port)
    // `stop` reports a failure.
    this.#written.catch(() => {})
    t.teardown(() => {
      this.#isStopped = true
    })
  }

  /** Stops the producer, and returns the number of acknowledged records. */
  async stop(): Promise<number> {
    this.#isStopped = true
    await this.#written
    return this.#next
  }

  async #write(port: number): Promise<void> {
    const kafka = clientOf([`127.0.0.1:${port}`])
    const admin = kafka.admin()
    await admin.connect()
    const topic = { topic: TOPIC, numPartitions: 1, replicationFactor: 1 }
    await admin.createTopics({ topics: [topic], waitForLeaders: false })
    // kafkajs does not retry if the broker does not know the topic yet.
    const topicExists = () =>
      admin.fetchTopicMetadata({ topics: [TOPIC] }).then(Boolean, () => false)
    await until(topicExists, 'the topic', TIMEOUT_MS)
    await admin.disconnect()
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    while (!this.#isStopped) {
      await producer.send({ topic: TOPIC, messages: [{ value: `${this.#next}` }] })
      this.#next++
      await setTimeout(PAUSE_MS)
    }
    await producer.disconnect()
  }
}

/** Reads the numbers from a broker's log. */
export function numbersIn(dataDirectory: string): number[] {
  const log = readFileSync(join(dataDirectory, `${TOPIC}-0`, '00000000000000000000.log'))
  const values = entryBatches(log).flatMap((batch) => committedBatch(batch)?.records ?? [])
  return values.map(Number)
}
