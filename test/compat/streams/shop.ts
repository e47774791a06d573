import { parseAddress } from '../../../src/env/net/address-text.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { systemRandom } from '../../../src/env/random.ts'
import { systemClock } from '../../../src/env/time/clock.ts'
import { KafkaOperations } from '../../../src/tools/cli/context/kafka-operations.ts'
import { ClusterClient } from '../../../src/tools/cluster-client/cluster-client.ts'
import { produceTo, readTopic } from '../../support/client/kafka-fixture.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/** Partition counts differ, so the broker must copartition the joined topics. */
const TOPICS = { lines: 3, orders: 3, payments: 2, counts: 2, paid: 2 }
type TopicName = keyof typeof TOPICS
/** Task count of the subtopologies: lines, words, orders and the payment join. */
export const TASKS = 3 + 3 + 3 + 2
export const STATEFUL_TASKS = 3 + 2

const WORDS = 'to be or not that is the question whether it nobler in mind suffer'.split(' ')
/** Records per step. Each step has one customer and one payment. */
const LINES = 10
const ORDERS = 5
const PAUSE_MS = 200
const DONE_TIMEOUT_MS = 120_000

/** Continuously produces input for Shop.java and verifies its output. */
export class Shop {
  #steps = 0
  #isOpen = true
  #written: Promise<void> = Promise.resolve()
  readonly name: string
  readonly kafka: KafkaOperations

  private constructor(name: string, kafka: KafkaOperations) {
    this.name = name
    this.kafka = kafka
  }

  static async open(t: Teardown, bootstrap: string, name: string): Promise<Shop> {
    const [clock, random] = [systemClock, systemRandom]
    const options = { network: systemNetwork, clock, random, clientId: 'shop' }
    const brokers = await ClusterClient.connect([parseAddress(bootstrap)], options)
    t.teardown(() => brokers.close())
    const shop = new Shop(name, new KafkaOperations(brokers, clock))
    for (const [topic, partitions] of Object.entries(TOPICS)) {
      const spec = { name: `${name}-${topic}`, partitions, replicationFactor: 1, configs: {} }
      await shop.kafka.createTopic(spec)
    }
    shop.#written = shop.#write()
    // Avoid an unhandled rejection: the result is awaited later.
    shop.#written.catch(() => {})
    return shop
  }

  async #write(): Promise<void> {
    while (this.#isOpen) {
      const step = this.#steps
      await this.#produce('lines', upTo(LINES, step), (i) => [`${i}`, wordsOf(i).join(' ')])
      await this.#produce('orders', upTo(ORDERS, step), (i) => [`${i}`, orderOf(i)])
      await this.#produce('payments', [step], (i) => [`customer-${i}`, `payment-${i}`])
      this.#steps++
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
    }
  }

  async #produce(topic: TopicName, at: number[], record: (i: number) => [string, string]) {
    const records = at.map(record).map(([key, value]) => ({ key, value }))
    await produceTo(this.kafka, `${this.name}-${topic}`, records)
  }

  /** Whether a transaction of the application has written something that isn't committed. */
  async hasOpenTransaction(): Promise<boolean> {
    const { partitions } = await this.kafka.topic(`${this.name}-counts`)
    return partitions.some((each) => each.lastStableOffset! < each.highWatermark!)
  }

  /** Stops producing and waits for all expected output. */
  async close(): Promise<void> {
    this.#isOpen = false
    await this.#written
    const words = 3 * LINES * this.#steps
    const hasAll = async () =>
      (await this.#read('counts')).length >= words &&
      (await this.#read('paid')).length >= ORDERS * this.#steps
    await until(hasAll, `${words} words`, DONE_TIMEOUT_MS)
  }

  /** Lists words with missing, duplicate or reordered counts. */
  async wrongCounts(): Promise<string[]> {
    const written = upTo(LINES * this.#steps, 0).flatMap(wordsOf)
    const counts = new Map(WORDS.map((word): [string, number[]] => [word, []]))
    for (const { key, value } of await this.#read('counts')) counts.get(key!)!.push(Number(value))
    return [...counts].flatMap(([word, seen]) => {
      const expected = written.filter((each) => each === word).length
      const isRight = seen.length === expected && seen.every((count, at) => count === at + 1)
      return isRight ? [] : [`${word}, written ${expected} times: ${seen}`]
    })
  }

  /** Lists orders that were not joined with their payment exactly once. */
  async wrongOrders(): Promise<string[]> {
    const orders = upTo(ORDERS * this.#steps, 0)
    const times = new Map(orders.map((i) => [`${orderOf(i)} payment-${customerOf(i)}`, 0]))
    for (const { value } of await this.#read('paid')) {
      times.set(value!, (times.get(value!) ?? 0) + 1)
    }
    // Unexpected results are counted too.
    return [...times].filter(([, count]) => count !== 1).map((each) => each.join(': '))
  }

  async #read(topic: TopicName) {
    return readTopic(this.kafka, `${this.name}-${topic}`)
  }
}

/** Returns the `count` consecutive numbers of a step. */
const upTo = (count: number, step: number): number[] =>
  Array.from({ length: count }, (_, i) => step * count + i)
const customerOf = (order: number): number => Math.floor(order / ORDERS)
const orderOf = (order: number): string => `customer-${customerOf(order)} order-${order}`
const wordsOf = (line: number): string[] =>
  [0, 1, 2].map((at) => WORDS[((3 * line + at) * 7) % WORDS.length]!)
