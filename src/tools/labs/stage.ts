import { parseAddress } from '../../env/net/address-text.ts'
import { systemNetwork } from '../../env/net/node-network.ts'
import { type Random, systemRandom } from '../../env/random.ts'
import { type Clock, pause, systemClock } from '../../env/time/clock.ts'
import type { ApiName } from '../../protocol/api-keys.ts'
import { Admin } from '../admin/admin.ts'
import { configTexts } from '../admin/config-texts.ts'
import type { NumericQuery } from '../admin/inspect/topic-records.ts'
import { TopicRecords } from '../admin/inspect/topic-records.ts'
import { partitionViews } from '../admin/partitions.ts'
import type { RecordView } from '../admin/views.ts'
import { ClusterClient } from '../cluster-client/cluster-client.ts'
import { loadConsole } from '../console/load-console.ts'
import type { Journal } from '../diagnostics/journal-entry.ts'
import { EmbeddedCluster } from '../embedded/embedded-cluster.ts'
import { KAFKA_EXPIRATION } from '../embedded/options/expiration.ts'
import type { ClusterOptions } from '../embedded/options/start-options.ts'
import { Producer, type ProducerOptions, type SendResult } from './client/producer.ts'
import { type Override, Overrides } from './overrides.ts'

const POLL_MS = 10
const TIMEOUT_MS = 60_000
const CONFIG = {
  // A lab shows the behaviour of Apache Kafka.
  ...KAFKA_EXPIRATION,
  // Kafka's defaults, so that a busy machine or a slow network causes no failover.
  'broker.session.timeout.ms': '9000',
  'replica.lag.time.max.ms': '30000',
  // Leaders must not move while the learner reads.
  'auto.leader.rebalance.enable': 'false',
}

export type LabClusterOptions = Omit<ClusterOptions, 'port' | 'controlPort'>

/** A lab's environment: its cluster and the clients that connect to it over TCP. */
export class Stage {
  /** The clients' clock. Unlike a virtual `cluster.clock`, it also runs between steps. */
  readonly clock: Clock = systemClock
  readonly random: Random = systemRandom
  readonly #cleanups: (() => unknown)[] = []
  readonly #clients = new Map<string, ClusterClient>()
  #admin: Admin | undefined
  readonly cluster: EmbeddedCluster
  private readonly ownConfig: object
  private readonly collected: Overrides

  private constructor(cluster: EmbeddedCluster, ownConfig: object, collected: Overrides) {
    this.cluster = cluster
    this.ownConfig = ownConfig
    this.collected = collected
  }

  /** @param parent the lab's main stage, which also reports the overrides of this one */
  static async open(options?: LabClusterOptions, parent?: Stage): Promise<Stage> {
    const config = { ...CONFIG, ...options?.config }
    const stage = new Stage(
      await EmbeddedCluster.start({ brokers: 1, profile: 'test', ...options, config }, loadConsole),
      options?.config ?? {},
      parent?.collected ?? new Overrides(),
    )
    try {
      const operator = await stage.client('operator')
      stage.#admin = new Admin(() => operator)
      return stage
    } catch (error) {
      await stage.close()
      throw error
    }
  }

  get admin(): Admin {
    return this.#admin!
  }

  /** Returns the broker and topic settings so far that differ from Kafka's defaults. */
  readOverrides(): readonly Override[] {
    return this.collected.read(this.cluster, this.ownConfig)
  }

  /** Returns the client with this client id. Each client has its own connections. */
  async client(clientId: string): Promise<ClusterClient> {
    return this.#clients.get(clientId) ?? this.connect(clientId)
  }

  /** Creates a client with new connections, which {@link client} returns from now on. */
  async connect(
    clientId: string,
    bootstrap = this.cluster.bootstrapServers,
  ): Promise<ClusterClient> {
    const client = await ClusterClient.connect(
      bootstrap.split(',').map((address) => parseAddress(address)),
      { network: systemNetwork, clock: this.clock, random: this.random, clientId },
    )
    this.#clients.set(clientId, client)
    this.onClose(() => client.close())
    return client
  }

  async producer(
    clientId: string,
    options: Omit<ProducerOptions, 'clientId' | 'nowMs' | 'random'> & { readonly random?: Random },
  ): Promise<Producer> {
    return Producer.create(await this.client(clientId), {
      clientId,
      nowMs: () => this.cluster.clock.now(),
      random: this.random,
      ...options,
    })
  }

  /**
   * Creates a topic on chosen brokers.
   * @param replicas the node ids for each partition, leader first
   */
  async createTopic(
    name: string,
    replicas: readonly number[][] = [[0]],
    configs: Readonly<Record<string, string | number>> = {},
  ): Promise<void> {
    await this.admin.createTopics([
      { name, partitions: undefined, replicas, configs: configTexts(configs) },
    ])
    await this.waitForInSync(name)
    // The brokers may stop before the step ends.
    this.readOverrides()
  }

  waitForInSync(topic: string): Promise<void> {
    return this.cluster.waitForInSync(topic, { timeoutMs: TIMEOUT_MS })
  }

  /** Produces values without keys to partition 0. @returns the result of the last batch */
  async send(
    clientId: string,
    topic: string,
    values: readonly (string | Buffer)[],
    options?: Partial<ProducerOptions>,
  ): Promise<SendResult> {
    const producer = await this.producer(clientId, { topic, ...options })
    for (const value of values) producer.add(null, value, 0)
    return (await producer.flush()).at(-1)!
  }

  /** Like {@link read}, but returns only the values. */
  async values(clientId: string, topic: string, query?: NumericQuery): Promise<readonly string[]> {
    return (await this.read(clientId, topic, query)).map(({ value }) => value!)
  }

  /** Consumes a topic one partition at a time, in offset order. */
  async read(
    clientId: string,
    topic: string,
    query: NumericQuery = {},
  ): Promise<readonly RecordView[]> {
    const client = await this.client(clientId)
    const partitions = async () => (await partitionViews(client, [topic])).get(topic)!
    return new TopicRecords({ name: topic, partitions }, () => client, this.clock).all(query)
  }

  /** Polls `probe` until it returns a value other than undefined. @throws Error on timeout */
  async until<T>(what: string, probe: () => T | undefined | Promise<T | undefined>): Promise<T> {
    const deadlineMs = this.clock.monotonicMs() + TIMEOUT_MS
    for (;;) {
      const found = await probe()
      if (found !== undefined) return found
      if (this.clock.monotonicMs() > deadlineMs)
        throw new Error(`Timed out after ${TIMEOUT_MS} ms waiting for ${what}`)
      await pause(this.clock, POLL_MS)
    }
  }

  /** Starts an independent cluster, which stops with this one. */
  async openSecond(): Promise<Stage> {
    const second = await Stage.open()
    this.onClose(() => second.close())
    return second
  }

  onClose(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup)
  }

  async close(): Promise<void> {
    await Promise.all(this.#cleanups.splice(0).map((cleanup) => cleanup()))
    await this.cluster.close()
  }
}

export interface Traffic {
  readonly requests: number
  /** Total size of the requests. */
  readonly bytes: number
}

/** Starts counting the requests of one API. @returns a function that reports the traffic since this call */
export function trafficFrom(journal: Journal, api: ApiName): () => Traffic {
  const after = journal.lastNumber
  return () => {
    const entries = journal.entries({ api, after })
    return {
      requests: entries.length,
      bytes: entries.reduce((sum, { requestBytes }) => sum + requestBytes, 0),
    }
  }
}
