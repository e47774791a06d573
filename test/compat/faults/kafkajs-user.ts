import {
  type Consumer,
  type ConsumerCrashEvent,
  Kafka,
  type LogEntry,
  logLevel,
  type Producer,
} from 'kafkajs'
import type { RunningBroker } from '../../../src/index.ts'
import { producerOf } from '../../support/clients/kafkajs.ts'
import { until } from '../../support/until.ts'

/** A kafkajs instrumentation event for a request. */
export interface RequestEvent {
  readonly apiKey: number
  readonly correlationId: number
  /** Round-trip time in ms. */
  readonly duration: number
}

/** A response or error as decoded by kafkajs. */
export interface DecodedResponse {
  readonly apiKey: number
  readonly error?: string
  readonly data?: Readonly<Record<string, unknown>>
}

interface NetworkEvent {
  readonly payload: RequestEvent
}

export const INPUT = 'input'
const DISCONNECT_MESSAGE = 'Kafka server has closed connection'
const RESPONSE = /^Response \w+\(key: (\d+),/

/** Returns the Kafka error name, or else the kafkajs error class. */
export function errorName(error: unknown): string {
  const { type, name, cause } = error as Error & { readonly type?: string }
  return type ?? (cause === undefined ? name : errorName(cause))
}

/** A kafkajs client that records its requests, responses and failures. */
export class KafkajsUser {
  readonly responses: DecodedResponse[] = []
  readonly requests: RequestEvent[] = []
  readonly timeouts: RequestEvent[] = []
  /** How often the broker has closed a connection. */
  disconnects = 0
  /** Errors that crashed the consumer. kafkajs restarts it after most. */
  readonly crashes: string[] = []
  readonly #kafka: Kafka
  private readonly broker: RunningBroker
  readonly name: string

  constructor(broker: RunningBroker, name: string, requestTimeout?: number) {
    this.broker = broker
    this.name = name
    this.#kafka = new Kafka({
      ...broker.clients.kafkajs(name),
      logLevel: logLevel.DEBUG,
      logCreator: () => (entry) => this.#onLog(entry),
      ...(requestTimeout === undefined ? {} : { requestTimeout }),
    })
  }

  /** Produces one message in a transaction, to the topic named after the client. */
  async transact(): Promise<void> {
    const producer = producerOf(this.#kafka, {
      transactionalId: this.name,
      idempotent: true,
      maxInFlightRequests: 1,
    })
    this.#listen(producer)
    try {
      await producer.connect()
      const transaction = await producer.transaction()
      await transaction.send({ topic: this.name, messages: [{ value: 'written' }] })
      await transaction.commit()
    } finally {
      await producer.disconnect()
    }
  }

  /** Consumes {@link INPUT} in a group and commits until `isDone`. Returns the consumed offsets. */
  async consume(isDone: () => boolean): Promise<readonly string[]> {
    const consumer = this.#kafka.consumer({
      groupId: this.name,
      heartbeatInterval: 5,
      rebalanceTimeout: 500,
      maxWaitTimeInMs: 50,
    })
    this.#listen(consumer)
    let end: string | undefined
    consumer.on(consumer.events.CRASH, ({ payload }: ConsumerCrashEvent) => {
      const what = errorName(payload.error)
      this.crashes.push(what)
      if (!payload.restart) end = what
    })
    const offsets: string[] = []
    const hasCommitted = async (): Promise<boolean> => {
      const last = offsets.at(-1)
      if (last === undefined) return false
      const next = String(Number(last) + 1)
      const [committed] = await this.broker.group(this.name).offsets()
      if (String(committed?.offset) === next) return true
      try {
        await consumer.commitOffsets([{ topic: INPUT, partition: 0, offset: next }])
      } catch (error) {
        // Retry the commit after the rebalance.
        if (errorName(error) !== 'REBALANCE_IN_PROGRESS') throw error
      }
      return false
    }
    const eachMessage = async ({ message }: { message: { offset: string } }) => {
      offsets.push(message.offset)
    }
    try {
      await consumer.connect()
      await consumer.subscribe({ topic: INPUT, fromBeginning: true })
      await consumer.run({ eachMessage, autoCommit: false })
      await until(
        async () => end !== undefined || ((await hasCommitted()) && isDone()),
        `${this.name} to consume and commit`,
      )
      if (end !== undefined) throw Object.assign(new Error(end), { type: end })
      return offsets
    } finally {
      await consumer.disconnect()
    }
  }

  #listen(client: Producer | Consumer): void {
    const { REQUEST, REQUEST_TIMEOUT } = client.events
    const on = client.on as (event: string, listener: (event: NetworkEvent) => void) => void
    on(REQUEST, ({ payload }) => this.requests.push(payload))
    on(REQUEST_TIMEOUT, ({ payload }) => this.timeouts.push(payload))
  }

  #onLog({ log }: LogEntry): void {
    const { message, error, data } = log
    if (message === DISCONNECT_MESSAGE) this.disconnects++
    const apiKey = RESPONSE.exec(message)?.[1]
    if (apiKey !== undefined) this.responses.push({ apiKey: Number(apiKey), error, data })
  }
}
