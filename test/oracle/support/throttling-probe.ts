import { connect } from 'node:net'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { encodeRequestFrame } from '../../../src/protocol/codec/headers.ts'
import { ProduceRequest } from '../../../src/protocol/schema/produce.ts'
import { batchOf, createTopic } from '../../support/requests/fixtures.ts'
import { type Body, Session } from '../../support/requests/session.ts'
import { WireClient } from '../../support/wire-client.ts'

/** Short quota windows, which keep the throttle times short. */
export const WINDOWS = {
  'quota.window.num': '3',
  'quota.window.size.seconds': '1',
  'controller.quota.window.num': '2',
  'controller.quota.window.size.seconds': '1',
}

/** Observations by label. Numbers are durations in ms, which vary between runs. Strings must match exactly. */
export type Observations = Readonly<Record<string, number | string>>

const BYTES_PER_SECOND = 100_000
/** Two such batches exceed the 200 kB that a client may use in two seconds. */
const BATCH_BYTES = 130_000
const TOPIC = 'quotas'
const CREATIONS_PER_SECOND = 10

/** Quotas by client id. */
const QUOTAS = {
  writer: { producer_byte_rate: BYTES_PER_SECOND },
  unacknowledged: { producer_byte_rate: BYTES_PER_SECOND },
  reader: { consumer_byte_rate: BYTES_PER_SECOND },
  busy: { request_percentage: 0.000_01 },
  strict: { controller_mutation_rate: CREATIONS_PER_SECOND },
  tolerant: { controller_mutation_rate: CREATIONS_PER_SECOND },
}

/** Exceeds each kind of quota, and measures how the broker throttles the client. */
export class ThrottlingProbe {
  readonly observations: Record<string, number | string> = {}
  readonly #clients = new Map<string, WireClient>()
  private readonly bootstrap: string

  constructor(bootstrap: string) {
    this.bootstrap = bootstrap
  }

  static async run(bootstrap: string): Promise<Observations> {
    const probe = new ThrottlingProbe(bootstrap)
    try {
      await probe.#prepare()
      await Promise.all([
        probe.#write(),
        probe.#writeWithoutAcks(),
        probe.#read(),
        probe.#exceedRequestQuota(),
      ])
      await Promise.all([probe.#mutateWithStrictQuota(), probe.#mutateWithPermissiveQuota()])
      await probe.#connect()
      return probe.observations
    } finally {
      for (const client of probe.#clients.values()) client.close()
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
    // Metadata is applied in order, so the quotas are in effect once this topic exists.
    await createTopic(session, TOPIC, 1)
    for (let batch = 0; batch < 30; batch++) {
      await session.requestUnrecorded(ApiKey.Produce, 9, produce(20_000, 1))
    }
    session.close()
  }

  /** Exceeds the connection rate of an IP address, and counts the connections that the broker closes. */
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
    // Apache Kafka closes throttled connections twice per second.
    await new Promise((resolve) => setTimeout(resolve, 1500))
    this.observations['refused connections'] = `${refused}`
    for (const socket of sockets) socket.destroy()
    session.close()
  }

  async #send(clientId: string, key: number, version: number, body: object): Promise<Body> {
    const client = this.#clients.get(clientId) ?? WireClient.to(this.bootstrap)
    this.#clients.set(clientId, client)
    const response = await client.send(key, version, body, { clientId })
    if (response.kind !== 'response') throw new Error(`${clientId}: ${response.kind}`)
    return response.body
  }

  /** Sends a request on a new connection, which is not muted by earlier throttling. */
  async #sendOnNewConnection(
    clientId: string,
    key: number,
    version: number,
    body: object,
  ): Promise<Body> {
    this.#clients.get(clientId)?.close()
    this.#clients.delete(clientId)
    return this.#send(clientId, key, version, body)
  }

  /** Measures how long the connection stays muted, in ms, by timing another request. */
  async #measureDelay(clientId: string): Promise<number> {
    const startedMs = performance.now()
    await this.#send(clientId, ApiKey.ApiVersions, 3, {})
    return performance.now() - startedMs
  }

  async #write(): Promise<void> {
    const first = await this.#send('writer', ApiKey.Produce, 9, produce(BATCH_BYTES, 1))
    this.observations['first produce, throttle time'] = first.throttleTimeMs || 'none'
    const second = await this.#send('writer', ApiKey.Produce, 9, produce(BATCH_BYTES, 1))
    this.observations['second produce, throttle time'] = second.throttleTimeMs || 'none'
    this.observations['second produce, measured delay'] = await this.#measureDelay('writer')
  }

  async #writeWithoutAcks(): Promise<void> {
    const client = WireClient.to(this.bootstrap)
    this.#clients.set('unacknowledged', client)
    const header = { correlationId: 0, clientId: 'unacknowledged' }
    const request = encodeRequestFrame(ProduceRequest, 9, header, produce(2 * BATCH_BYTES, 0))
    await client.write(Buffer.concat(request))
    this.observations['produce with acks=0, measured delay'] =
      await this.#measureDelay('unacknowledged')
  }

  async #read(): Promise<void> {
    for (const time of ['first', 'second', 'third']) {
      const read = await this.#send('reader', ApiKey.Fetch, 12, FETCH)
      const records = read.responses[0]?.partitions[0].records as Buffer | undefined
      this.observations[`${time} fetch, bytes`] = `${records?.length ?? 'nothing'}`
      this.observations[`${time} fetch, throttle time`] = read.throttleTimeMs || 'none'
    }
  }

  async #exceedRequestQuota(): Promise<void> {
    const metadata = { topics: null, allowAutoTopicCreation: false }
    const response = await this.#send('busy', ApiKey.Metadata, 12, metadata)
    this.observations['request quota, throttle time'] = response.throttleTimeMs || 'none'
    this.observations['request quota, measured delay'] = await this.#measureDelay('busy')
  }

  /** Versions that support THROTTLING_QUOTA_EXCEEDED are rejected while the quota is exceeded. */
  async #mutateWithStrictQuota(): Promise<void> {
    const sinceMs = performance.now()
    await this.#create('strict', 7, 60, 'creation', sinceMs)
    await this.#create('strict', 7, 1, 'rejected CreateTopics', sinceMs)
    const more = { topics: [{ name: 'strict-60', count: 61, assignments: null }], timeoutMs: 5000 }
    const grown = await this.#sendOnNewConnection('strict', ApiKey.CreatePartitions, 3, {
      ...more,
      validateOnly: false,
    })
    this.#recordMutation('rejected CreatePartitions', grown.results[0], grown, sinceMs)
    const deletion = { topics: [{ name: 'strict-60' }], timeoutMs: 5000 }
    const deleted = await this.#sendOnNewConnection('strict', ApiKey.DeleteTopics, 6, deletion)
    this.#recordMutation('rejected DeleteTopics', deleted.responses[0], deleted, sinceMs)
  }

  /** Older versions succeed, and are then throttled. */
  async #mutateWithPermissiveQuota(): Promise<void> {
    const sinceMs = performance.now()
    await this.#create('tolerant', 5, 40, 'throttled CreateTopics', sinceMs)
    const timeoutMs = 5000
    const more = { topics: [{ name: 'tolerant-40', count: 50, assignments: null }], timeoutMs }
    const grown = await this.#sendOnNewConnection('tolerant', ApiKey.CreatePartitions, 2, {
      ...more,
      validateOnly: false,
    })
    this.#recordMutation('throttled CreatePartitions', grown.results[0], grown, sinceMs)
    const deletion = { topicNames: ['tolerant-40'], timeoutMs }
    const deleted = await this.#sendOnNewConnection('tolerant', ApiKey.DeleteTopics, 4, deletion)
    this.#recordMutation('throttled DeleteTopics', deleted.responses[0], deleted, sinceMs)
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
    const response = await this.#sendOnNewConnection(clientId, ApiKey.CreateTopics, version, body)
    this.#recordMutation(label, response.topics[0], response, sinceMs)
  }

  /** Records the error, and when the throttling ends. The throttle time itself decreases as time passes. */
  #recordMutation(
    label: string,
    { errorCode, errorMessage }: Body,
    response: Body,
    sinceMs: number,
  ): void {
    const { throttleTimeMs: pauseMs } = response
    this.observations[label] = `${errorCode} ${errorMessage}`
    const endMs = pauseMs + performance.now() - sinceMs
    this.observations[`${label}, end of throttling`] = pauseMs === 0 ? 'none' : endMs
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
