import { connect, createServer, type Server, type Socket } from 'node:net'
import { type Admin, type Consumer, Kafka, type KafkaConfig, type Producer } from 'kafkajs'
import type { BrokerOptions, RunningBroker } from '../../../src/index.ts'
import { startBroker } from '../../support/full-waits.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/** A broker and kafkajs clients that are closed when the test ends. */
export class ClientFixture {
  readonly #cleanups: (() => Promise<unknown>)[] = []

  static async start(t: Teardown, options: BrokerOptions = {}): Promise<ClientFixture> {
    const fixture = new ClientFixture(await startBroker(options))
    t.teardown(async () => {
      // Faults that a test left active must not delay the clients' shutdown.
      await fixture.broker.faults.clear()
      await Promise.all(fixture.#cleanups.map((end) => end()))
      await fixture.broker.close()
    })
    return fixture
  }
  readonly broker: RunningBroker

  private constructor(broker: RunningBroker) {
    this.broker = broker
  }

  /** @param more overrides for `broker.clients.kafkajs()` */
  kafka(more: Partial<KafkaConfig> = {}): Kafka {
    return new Kafka({ ...this.broker.clients.kafkajs(), ...more })
  }

  async producer(kafka = this.kafka(), options = {}): Promise<Producer> {
    const producer = kafka.producer(options)
    this.#cleanups.push(() => producer.disconnect())
    await producer.connect()
    return producer
  }

  async admin(kafka = this.kafka()): Promise<Admin> {
    const admin = kafka.admin()
    this.#cleanups.push(() => admin.disconnect())
    await admin.connect()
    return admin
  }

  /** Starts a consumer. It may not have an assignment yet. */
  async consume(
    topic: string,
    { groupId = 'billing', fromBeginning = false, kafka = this.kafka() } = {},
  ): Promise<ValueCollector> {
    const consumer = kafka.consumer({
      groupId,
      maxWaitTimeInMs: 200,
      heartbeatInterval: 200,
      retry: { ...this.broker.clients.kafkajs().retry, retries: 100 },
    })
    this.#cleanups.push(() => consumer.disconnect())
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning })
    const collector = new ValueCollector(consumer)
    await collector.run()
    return collector
  }
}

/** Collects the values that a consumer receives. */
export class ValueCollector {
  received: string[] = []
  readonly consumer: Consumer

  constructor(consumer: Consumer) {
    this.consumer = consumer
  }

  async run(): Promise<void> {
    await this.consumer.run({
      eachMessage: async ({ message }) => {
        this.received.push(String(message.value))
      },
    })
  }

  async until(value: string): Promise<void> {
    await until(() => this.received.includes(value), `${value} to be consumed`)
  }
}

export const send = (producer: Producer, topic: string, ...values: string[]) =>
  producer.send({ topic, messages: values.map((value) => ({ value })) })

/** A TCP port that forwards to another, like a container's published port. */
export class ForwardedPort {
  readonly #sockets = new Set<Socket>()

  static async to(t: Teardown, targetPort: number): Promise<ForwardedPort> {
    const forwarded: ForwardedPort = new ForwardedPort(
      createServer((socket) => forwarded.#forward(socket, targetPort)),
    )
    await new Promise<void>((resolve) => forwarded.server.listen(0, '127.0.0.1', resolve))
    t.teardown(() => forwarded.close())
    return forwarded
  }
  private readonly server: Server

  private constructor(server: Server) {
    this.server = server
  }

  get address(): string {
    const address = this.server.address()
    if (address === null || typeof address === 'string')
      throw new Error('the server is not listening')
    return `127.0.0.1:${address.port}`
  }

  /** The number of open connections. */
  get connections(): number {
    return this.#sockets.size
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy()
    this.server.close()
  }

  #forward(client: Socket, port: number): void {
    const broker = connect(port, '127.0.0.1')
    this.#sockets.add(client)
    client.on('close', () => {
      this.#sockets.delete(client)
      broker.destroy()
    })
    broker.on('close', () => client.destroy())
    for (const socket of [client, broker]) socket.on('error', () => {})
    client.pipe(broker).pipe(client)
  }
}
