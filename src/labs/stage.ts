import { ClusterClient } from '../client/cluster-client.js'
import { loadConsole } from '../console/load-console.js'
import { parseAddress } from '../env/net/address-text.js'
import { systemNetwork } from '../env/net/node-network.js'
import { systemRandom } from '../env/random.js'
import { pause, systemClock } from '../env/time/clock.js'
import { Admin } from '../observe/admin/admin.js'
import { partitionViews } from '../observe/admin/partitions.js'
import { TopicRecords } from '../observe/inspect/topic-records.js'
import type { Journal } from '../observe/journal-entry.js'
import type { RecordQuery, RecordView } from '../observe/views.js'
import type { ApiName } from '../protocol/api-keys.js'
import type { ClusterOptions } from '../runtime/cluster/running-cluster.js'
import { TestCluster } from '../runtime/cluster/test-cluster.js'
import { Producer, type ProducerOptions } from './client/producer.js'

const POLL_MS = 10
const TIMEOUT_MS = 20_000

export type LabClusterOptions = Omit<ClusterOptions, 'port' | 'controlPort' | 'directory'>

/** A lab's environment: its cluster and the clients that connect to it over TCP. */
export class Stage {
  readonly #clients = new Map<string, ClusterClient>()
  #admin: Admin | undefined

  private constructor(readonly cluster: TestCluster) {}

  static async open(options?: LabClusterOptions): Promise<Stage> {
    const stage = new Stage(await TestCluster.start({ brokers: 1, ...options }, loadConsole))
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

  /** Returns the client with this client id. Each client has its own connections. */
  async client(clientId: string): Promise<ClusterClient> {
    const known = this.#clients.get(clientId)
    if (known !== undefined) return known
    const client = await ClusterClient.connect(
      this.cluster.bootstrapServers.split(',').map((address) => parseAddress(address)),
      { network: systemNetwork, clock: systemClock, random: systemRandom, clientId },
    )
    this.#clients.set(clientId, client)
    return client
  }

  async producer(
    clientId: string,
    options: Omit<ProducerOptions, 'clientId' | 'nowMs'>,
  ): Promise<Producer> {
    return Producer.create(await this.client(clientId), {
      clientId,
      nowMs: () => this.cluster.clock.now(),
      ...options,
    })
  }

  /** Consumes a topic one partition at a time, in offset order. */
  async read(
    clientId: string,
    topic: string,
    query: RecordQuery = {},
  ): Promise<readonly RecordView[]> {
    const client = await this.client(clientId)
    const partitions = async () => (await partitionViews(client, [topic])).get(topic)!
    return new TopicRecords({ name: topic, partitions }, () => client, systemClock).all(query)
  }

  /** Polls `probe` until it returns a value other than undefined. @throws Error on timeout */
  async until<T>(what: string, probe: () => T | undefined | Promise<T | undefined>): Promise<T> {
    const deadlineMs = systemClock.monotonicMs() + TIMEOUT_MS
    for (;;) {
      const found = await probe()
      if (found !== undefined) return found
      if (systemClock.monotonicMs() > deadlineMs)
        throw new Error(`Timed out after ${TIMEOUT_MS} ms waiting for ${what}`)
      await pause(systemClock, POLL_MS)
    }
  }

  async close(): Promise<void> {
    for (const client of this.#clients.values()) client.close()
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
