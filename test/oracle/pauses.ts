import { connect } from 'node:net'
import { ApiKey } from '../../src/protocol/api-keys.js'
import { encodeRequestFrame } from '../../src/protocol/codec/headers.js'
import { ProduceRequest } from '../../src/protocol/schema/produce.js'
import { batchOf, createTopic } from '../support/requests/fixtures.js'
import { type Body, Session } from '../support/requests/session.js'
import { WireClient } from '../support/wire-client.js'

/** With a short window, so that pauses are short. */
export const WINDOWS = {
  'quota.window.num': '3',
  'quota.window.size.seconds': '1',
  'controller.quota.window.num': '2',
  'controller.quota.window.size.seconds': '1',
}

/** What a client hears and feels: numbers are milliseconds or bytes. */
export type Heard = Readonly<Record<string, number | string>>

const BYTES_PER_SECOND = 100_000
/** In two seconds a client may use 200 kB. */
const TOO_MUCH = 130_000
const TOPIC = 'quotas'
const CREATIONS_PER_SECOND = 10

/** Quotas by client id. */
const QUOTAS = {
  writer: { producer_byte_rate: BYTES_PER_SECOND },
  shouter: { producer_byte_rate: BYTES_PER_SECOND },
  reader: { consumer_byte_rate: BYTES_PER_SECOND },
  busy: { request_percentage: 0.000_01 },
  strict: { controller_mutation_rate: CREATIONS_PER_SECOND },
  tolerant: { controller_mutation_rate: CREATIONS_PER_SECOND },
}

/** Has clients use more than their quotas. */
export class Pauses {
  readonly heard: Record<string, number | string> = {}
  readonly #clients = new Map<string, WireClient>()

  constructor(private readonly bootstrap: string) {}

  static async of(bootstrap: string): Promise<Heard> {
    const pauses = new Pauses(bootstrap)
    try {
      await pauses.#prepare()
      await Promise.all([pauses.#write(), pauses.#shout(), pauses.#read(), pauses.#beBusy()])
      await Promise.all([pauses.#createStrictly(), pauses.#createTolerantly()])
      await pauses.#connect()
      return pauses.heard
    } finally {
      for (const client of pauses.#clients.values()) client.close()
    }
  }

  async #prepare(): Promise<void> {
    const [host, port] = this.bootstrap.split(':')
    const session = new Session(host!, Number(port), () => {})
    const entries = Object.entries(QUOTAS).map(([clientId, quotas]) => ({
      entity: [{ entityType: 'client-id', entityName: clientId }],
      ops: Object.entries(quotas).map(([key, value]) => ({ key, value, remove: false })),
    }))
    await session.requestUnrecorded(ApiKey.AlterClientQuotas, 1, { entries, validateOnly: false })
    // Brokers know the quotas when they know what came after them.
    await createTopic(session, TOPIC, 1)
    for (let batch = 0; batch < 30; batch++) {
      await session.requestUnrecorded(ApiKey.Produce, 9, produce(20_000, 1))
    }
    session.close()
  }

  /** Opens more connections than an address may, which are closed after a while. */
  async #connect(): Promise<void> {
    const [host, port] = this.bootstrap.split(':')
    const session = new Session(host!, Number(port), () => {})
    const ops = [{ key: 'connection_creation_rate', value: 5, remove: false }]
    const entries = [{ entity: [{ entityType: 'ip', entityName: host! }], ops }]
    await session.requestUnrecorded(ApiKey.AlterClientQuotas, 1, { entries, validateOnly: false })
    await createTopic(session, 'after-quotas', 1)
    const sockets = Array.from({ length: 15 }, () => connect(Number(port), host))
    let refused = 0
    for (const socket of sockets) {
      socket.on('error', () => {})
      socket.on('close', () => refused++)
    }
    // Apache Kafka looks twice a second whom to close.
    await new Promise((resolve) => setTimeout(resolve, 1500))
    this.heard['refused connections'] = `${refused}`
    for (const socket of sockets) socket.destroy()
    session.close()
  }

  async #ask(clientId: string, key: number, version: number, body: object): Promise<Body> {
    const client = this.#clients.get(clientId) ?? WireClient.to(this.bootstrap)
    this.#clients.set(clientId, client)
    const response = await client.send(key, version, body, { clientId })
    if (response.kind !== 'response') throw new Error(`${clientId}: ${response.kind}`)
    return response.body
  }

  /** On a connection of its own, which doesn't wait for the pauses of others. */
  async #askAnew(clientId: string, key: number, version: number, body: object): Promise<Body> {
    this.#clients.get(clientId)?.close()
    this.#clients.delete(clientId)
    return this.#ask(clientId, key, version, body)
  }

  /** How long the next answer takes, which comes when the pause is over. */
  async #next(clientId: string): Promise<number> {
    const startedMs = performance.now()
    await this.#ask(clientId, ApiKey.ApiVersions, 3, {})
    return performance.now() - startedMs
  }

  async #write(): Promise<void> {
    const first = await this.#ask('writer', ApiKey.Produce, 9, produce(TOO_MUCH, 1))
    this.heard['first write, pause'] = first.throttleTimeMs
    const second = await this.#ask('writer', ApiKey.Produce, 9, produce(TOO_MUCH, 1))
    this.heard['second write, pause'] = second.throttleTimeMs
    this.heard['second write, felt'] = await this.#next('writer')
  }

  async #shout(): Promise<void> {
    const client = WireClient.to(this.bootstrap)
    this.#clients.set('shouter', client)
    const header = { correlationId: 0, clientId: 'shouter' }
    const request = encodeRequestFrame(ProduceRequest, 9, header, produce(2 * TOO_MUCH, 0))
    await client.write(Buffer.concat(request))
    this.heard['write without answer, felt'] = await this.#next('shouter')
  }

  async #read(): Promise<void> {
    for (const time of ['first', 'second', 'third']) {
      const read = await this.#ask('reader', ApiKey.Fetch, 12, FETCH)
      const records = read.responses[0]?.partitions[0].records as Buffer | undefined
      this.heard[`${time} read, bytes`] = records?.length ?? 'nothing'
      this.heard[`${time} read, pause`] = read.throttleTimeMs
    }
  }

  async #beBusy(): Promise<void> {
    const metadata = { topics: null, allowAutoTopicCreation: false }
    const response = await this.#ask('busy', ApiKey.Metadata, 12, metadata)
    this.heard['time, pause'] = response.throttleTimeMs
    this.heard['time, felt'] = await this.#next('busy')
  }

  /** Whoever knows the error is refused while there is a debt. */
  async #createStrictly(): Promise<void> {
    const sinceMs = performance.now()
    await this.#create('strict', 7, 60, 'creation', sinceMs)
    await this.#create('strict', 7, 1, 'refused creation', sinceMs)
    const more = { topics: [{ name: 'strict-60', count: 61, assignments: null }], timeoutMs: 5000 }
    const grown = await this.#askAnew('strict', ApiKey.CreatePartitions, 3, {
      ...more,
      validateOnly: false,
    })
    this.#note('refused partition', grown.results[0], grown, sinceMs)
    const deletion = { topics: [{ name: 'strict-60' }], timeoutMs: 5000 }
    const deleted = await this.#askAnew('strict', ApiKey.DeleteTopics, 6, deletion)
    this.#note('refused deletion', deleted.responses[0], deleted, sinceMs)
  }

  /** Others may go on, and pause for it. */
  async #createTolerantly(): Promise<void> {
    const sinceMs = performance.now()
    await this.#create('tolerant', 5, 40, 'tolerated creation', sinceMs)
    const timeoutMs = 5000
    const more = { topics: [{ name: 'tolerant-40', count: 50, assignments: null }], timeoutMs }
    const grown = await this.#askAnew('tolerant', ApiKey.CreatePartitions, 2, {
      ...more,
      validateOnly: false,
    })
    this.#note('tolerated partitions', grown.results[0], grown, sinceMs)
    const deletion = { topicNames: ['tolerant-40'], timeoutMs }
    const deleted = await this.#askAnew('tolerant', ApiKey.DeleteTopics, 4, deletion)
    this.#note('tolerated deletion', deleted.responses[0], deleted, sinceMs)
  }

  async #create(
    clientId: string,
    version: number,
    numPartitions: number,
    label: string,
    sinceMs: number,
  ): Promise<void> {
    const name = `${clientId}-${numPartitions}`
    const topic = { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }
    const body = { topics: [topic], timeoutMs: 5000, validateOnly: false }
    const response = await this.#askAnew(clientId, ApiKey.CreateTopics, version, body)
    this.#note(label, response.topics[0], response, sinceMs)
  }

  /** Debts go down with time, so that what counts is when they end. */
  #note(label: string, { errorCode, errorMessage }: Body, response: Body, sinceMs: number): void {
    const { throttleTimeMs: pauseMs } = response
    this.heard[label] = `${errorCode} ${errorMessage}`
    const endMs = pauseMs + performance.now() - sinceMs
    this.heard[`${label}, end of the pause`] = pauseMs === 0 ? 'none' : endMs
  }
}

function produce(bytes: number, acks: number) {
  const partitionData = [{ index: 0, records: batchOf(['x'.repeat(bytes)]) }]
  const topicData = [{ name: TOPIC, partitionData }]
  return { transactionalId: null, acks, timeoutMs: 10_000, topicData }
}

const FETCH = {
  maxWaitMs: 0,
  minBytes: 1,
  maxBytes: 10_000_000,
  isolationLevel: 0,
  topics: [
    {
      topic: TOPIC,
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000_000 }],
    },
  ],
  forgottenTopicsData: [],
  rackId: '',
}
