import { setTimeout } from 'node:timers/promises'
import type { ApiName } from '../../../src/protocol/api-keys.ts'
import { ErrorCode, errorName } from '../../../src/protocol/errors.ts'
import {
  batchesOf,
  ControlRecordType,
  controlRecordType,
  isControl,
  isTransactional,
  nextOffset,
  producerId,
  recordsOf,
} from '../../../src/protocol/records/index.ts'
import { type Body, FixtureClient, metadataBody } from '../../support/broker-fixture.ts'
import { WireClient } from '../../support/wire-client.ts'
import { commitKey, type Observation, type ReadPartition, type ReadRecord } from './compare.ts'

const RETRY_TIMEOUT_MS = 20_000
const RETRIABLE = new Set<number>([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.OFFSET_NOT_AVAILABLE,
])
const READ_COMMITTED = 1
const EARLIEST = -2n
const KEY_TYPES = { group: 0, transaction: 1 }

/** An error code in a response. */
export class ResponseError extends Error {
  readonly code: number

  constructor(api: string, code: number) {
    super(`${api} failed with ${errorName(code as ErrorCode)}`)
    this.code = code
  }
}

/** Returns the first error code at any depth of a response, or 0. */
function errorCodeOf(value: unknown): number {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return 0
  for (const [key, field] of Object.entries(value)) {
    const code = /^(e|partitionE)rrorCode$/.test(key) ? field : errorCodeOf(field)
    if (code !== 0) return code
  }
  return 0
}

async function retrying<T>(attempt: () => Promise<T>): Promise<T> {
  const deadline = Date.now() + RETRY_TIMEOUT_MS
  for (let backoffMs = 1; ; backoffMs = Math.min(2 * backoffMs, 100)) {
    try {
      return await attempt()
    } catch (error) {
      const isRetriable = error instanceof ResponseError && RETRIABLE.has(error.code)
      if (!isRetriable || Date.now() > deadline) throw error
      await setTimeout(backoffMs)
    }
  }
}

/** Routes requests to leaders and coordinators, and retries transient errors. Other errors throw a {@link ResponseError}. */
export class Client {
  readonly #connections = new Map<string, WireClient>()
  #addresses: readonly string[] = []

  /** Closes all connections, and uses these brokers from now on. */
  connect(bootstrapServers: string): void {
    this.close()
    this.#addresses = bootstrapServers.split(',')
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close()
    this.#connections.clear()
  }

  toAny(api: ApiName, version: number, body: object): Promise<Body> {
    return retrying(() => this.#send(this.#addresses[0]!, api, version, body))
  }

  toLeader(topic: string, partition: number, api: ApiName, version: number, body: object) {
    return retrying(async () => {
      const { brokers, topics } = await this.toAny('Metadata', 12, metadataBody([topic]))
      const { leaderId } = topics[0].partitions.find((p: Body) => p.partitionIndex === partition)
      return this.#send(addressOf(brokers, leaderId), api, version, body)
    })
  }

  toCoordinator(
    type: keyof typeof KEY_TYPES,
    key: string,
    api: ApiName,
    version: number,
    body: object,
  ): Promise<Body> {
    return retrying(async () => {
      const query = { keyType: KEY_TYPES[type], coordinatorKeys: [key] }
      const [{ host, port }] = (await this.toAny('FindCoordinator', 4, query)).coordinators
      return this.#send(`${host}:${port}`, api, version, body)
    })
  }

  async commit(groupId: string, name: string, partitionIndex: number, offset: number) {
    const topics = [{ name, partitions: [{ partitionIndex, committedOffset: BigInt(offset) }] }]
    await this.toCoordinator('group', groupId, 'OffsetCommit', 8, { groupId, topics })
  }

  /** Returns the ids of the transactions that are open or completing. */
  unfinishedTransactions(): Promise<string[]> {
    const stateFilters = ['Ongoing', 'PrepareCommit', 'PrepareAbort', 'PrepareEpochFence']
    return retrying(async () => {
      const ids: string[] = []
      for (const address of this.#addresses) {
        const query = { stateFilters, producerIdFilters: [] }
        const { transactionStates } = await this.#send(address, 'ListTransactions', 0, query)
        ids.push(...transactionStates.map(({ transactionalId }: Body) => transactionalId))
      }
      return ids
    })
  }

  /** Reads all topics and committed offsets. It creates no internal topic. */
  observe(): Promise<Observation> {
    return retrying(async () => {
      const metadata = await this.toAny('Metadata', 12, metadataBody(null))
      const topics = new Map<string, ReadPartition[]>()
      for (const { name, isInternal, partitions } of metadata.topics) {
        if (isInternal) continue
        const read: ReadPartition[] = []
        for (const { partitionIndex, leaderId, replicaNodes } of partitions) {
          const leader = addressOf(metadata.brokers, leaderId)
          const fetched = await this.#read(leader, name, partitionIndex)
          read[partitionIndex] = { replicas: replicaNodes.length, ...fetched }
        }
        topics.set(name, read)
      }
      return { topics, commits: await this.#commits() }
    })
  }

  async #read(leader: string, topic: string, partition: number) {
    const listed = await this.#send(leader, 'ListOffsets', 7, {
      replicaId: -1,
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: EARLIEST }] }],
      isolationLevel: READ_COMMITTED,
    })
    const records: ReadRecord[] = []
    // A response has the batches of one segment.
    for (let fetchOffset = Number(listed.topics[0].partitions[0].offset); ;) {
      const { responses } = await this.#send(leader, 'Fetch', 12, {
        maxWaitMs: 0,
        minBytes: 0,
        isolationLevel: READ_COMMITTED,
        topics: [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 1_000_000 }] }],
        forgottenTopicsData: [],
      })
      const fetched = responses[0].partitions[0]
      const { committed, next } = readCommitted(fetched, fetchOffset)
      records.push(...committed)
      const { lastStableOffset, highWatermark } = fetched
      if (next === fetchOffset || next >= lastStableOffset)
        return { records, highWatermark, hasOpenTransaction: lastStableOffset < highWatermark }
      fetchOffset = next
    }
  }

  async #commits(): Promise<Map<string, number>> {
    const commits = new Map<string, number>()
    for (const address of this.#addresses) {
      const { groups } = await this.#send(address, 'ListGroups', 3, {})
      for (const { groupId } of groups) {
        const { topics } = await this.#send(address, 'OffsetFetch', 7, { groupId, topics: null })
        for (const { name, partitions } of topics) {
          for (const { partitionIndex, committedOffset } of partitions)
            commits.set(commitKey(groupId, name, partitionIndex), Number(committedOffset))
        }
      }
    }
    return commits
  }

  async #send(address: string, api: ApiName, version: number, body: object): Promise<Body> {
    if (!this.#connections.has(address)) this.#connections.set(address, WireClient.to(address))
    const client = new FixtureClient(this.#connections.get(address)!, 'history')
    const response = await client.request(api, version, body)
    const code = errorCodeOf(response)
    if (code !== 0) throw new ResponseError(api, code)
    return response
  }
}

function addressOf(brokers: readonly Body[], leaderId: number): string {
  const broker = brokers.find(({ nodeId }) => nodeId === leaderId)
  if (broker === undefined) throw new ResponseError('Metadata', ErrorCode.LEADER_NOT_AVAILABLE)
  return `${broker.host}:${broker.port}`
}

/** Filters a fetched partition as the Java consumer does, and returns the next offset to fetch. */
function readCommitted({ records: bytes, abortedTransactions }: Body, from: number) {
  const pending = new Set<Body>(abortedTransactions ?? [])
  const aborted = new Set<number>()
  const committed: ReadRecord[] = []
  let next = from
  for (const at of batchesOf(bytes ?? Buffer.alloc(0))) {
    next = nextOffset(bytes, at)
    for (const transaction of pending) {
      if (transaction.firstOffset >= next) continue
      aborted.add(Number(transaction.producerId))
      pending.delete(transaction)
    }
    const records = [...recordsOf(bytes, at)]
    if (isControl(bytes, at)) {
      const isAbort = controlRecordType(records[0]!.key) === ControlRecordType.ABORT
      if (isAbort) aborted.delete(producerId(bytes, at))
    } else if (!isTransactional(bytes, at) || !aborted.has(producerId(bytes, at))) {
      for (const { offset, value } of records) {
        if (offset >= from) committed.push({ offset, value: String(value) })
      }
    }
  }
  return { committed, next }
}
