import type { BrokerOptions, RunningBroker } from '../../src/index.ts'
import { ApiKey, type ApiName } from '../../src/protocol/api-keys.ts'
import { buildBatch } from '../../src/protocol/records/index.ts'
import { startBroker } from './full-waits.ts'
import { RawClient, requestFrame } from './network/server-fixture.ts'
import type { Teardown } from './teardown.ts'
import { until } from './until.ts'
import { WireClient } from './wire-client.ts'

// biome-ignore lint/suspicious/noExplicitAny: tests pick fields of any message
export type Body = Record<string, any>

export const SILENCE_MS = 150

/** A broker, and raw connections to it that are closed with the test. */
export class Fixture {
  readonly #clients: WireClient[] = []

  static async start(t: Teardown, options: BrokerOptions = {}): Promise<Fixture> {
    const fixture = new Fixture(await startBroker(options))
    t.teardown(async () => {
      fixture.disconnect()
      await fixture.broker.close()
    })
    return fixture
  }
  readonly broker: RunningBroker

  private constructor(broker: RunningBroker) {
    this.broker = broker
  }

  /** Opens a new connection. */
  client(clientId = 'test'): FixtureClient {
    const client = WireClient.to(this.broker.bootstrapServers)
    this.#clients.push(client)
    return new FixtureClient(client, clientId)
  }

  /** Closes all connections. */
  disconnect(): void {
    for (const client of this.#clients) client.close()
  }

  /** Sends a request and returns the undecoded response frame. */
  async rawResponse(
    api: ApiName,
    version: number,
    body: object,
  ): Promise<{ readonly frame: Buffer }> {
    const { port } = new URL(`http://${this.broker.bootstrapServers}`)
    const client = await RawClient.connect(Number(port))
    client.send(requestFrame(ApiKey[api], version, 1, body))
    await client.waitForResponses(1)
    client.close()
    return { frame: client.frames[0]! }
  }

  async createTopic(name: string, numPartitions = 1): Promise<void> {
    const topic = { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }
    const { topics } = await this.client().request('CreateTopics', 7, {
      topics: [topic],
      timeoutMs: 10_000,
      validateOnly: false,
    })
    if (topics[0].errorCode !== 0) throw new Error(topics[0].errorMessage)
  }

  /** Registers a transactional id, and returns the producer's id and epoch. */
  async initTransactions(transactionalId: string): Promise<Body> {
    const client = this.client()
    await client.request('FindCoordinator', 4, { keyType: 1, coordinatorKeys: [transactionalId] })
    return until(async () => {
      const init = { transactionalId, transactionTimeoutMs: 60_000 }
      const response = await client.request('InitProducerId', 4, init)
      return response.errorCode === 0 ? response : undefined
    }, 'the transaction coordinator')
  }
}

export class FixtureClient {
  private readonly client: WireClient
  readonly clientId: string

  constructor(client: WireClient, clientId: string) {
    this.client = client
    this.clientId = clientId
  }

  /** Sends a request and returns the response body. Throws if there is no response. */
  async request(api: ApiName, version: number, body: object): Promise<Body> {
    const response = await this.send(api, version, body)
    if (response.kind === 'response') return response.body
    const reason = response.kind === 'closed' ? 'the connection closed' : 'timed out'
    throw new Error(`${api} has no response: ${reason}`)
  }

  /** Sends a request and returns its outcome: a response, a disconnect or a timeout. */
  send(api: ApiName, version: number, body: object, timeoutMs = 10_000) {
    return this.client.send(ApiKey[api], version, body, { clientId: this.clientId, timeoutMs })
  }

  close(): void {
    this.client.close()
  }

  produce(partitions: Readonly<Record<string, readonly number[]>>, acks = -1): Promise<Body> {
    return this.request('Produce', 12, produceBody(partitions, acks))
  }

  /** Fetches partition 0 from offset 0, without a fetch session. */
  async fetch(topic: string, options: { readonly maxWaitMs?: number } = {}): Promise<Body> {
    const { maxWaitMs = 0 } = options
    const { responses } = await this.request('Fetch', 12, {
      maxWaitMs,
      minBytes: 1,
      topics: [
        { topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }] },
      ],
      forgottenTopicsData: [],
    })
    return responses[0].partitions[0]
  }
}

export function produceBody(partitions: Readonly<Record<string, readonly number[]>>, acks = -1) {
  return {
    acks,
    timeoutMs: 10_000,
    topicData: Object.entries(partitions).map(([name, indexes]) => ({
      name,
      partitionData: indexes.map((index) => ({ index, records: oneRecord() })),
    })),
  }
}

function oneRecord(): Buffer {
  return buildBatch({
    timestamp: Date.now(),
    records: [{ key: Buffer.from('key'), value: Buffer.from('value') }],
  })
}

export const metadataBody = (topics: readonly string[] | null) => ({
  topics: topics?.map((name) => ({ name })) ?? null,
  allowAutoTopicCreation: false,
})
