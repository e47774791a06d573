import assert, { AssertionError } from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import type { Random } from '../../../src/env/random.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  batchesOf,
  batchSize,
  isChecksumValid,
  type LogRecord,
  nextOffset,
} from '../../../src/protocol/records/index.ts'
import type { Cluster } from '../../support/chaos/cluster.ts'
import { type AbortedTransaction, dataOf } from '../../support/requests/partition-log.ts'
import type { Body } from '../../support/requests/session.ts'
import { request } from '../../support/samsa-command.ts'
import { type CommittedRead, type PartitionModel, Transaction } from './model.ts'

/** The replica id that allows ListOffsets on a follower. */
const DEBUGGING_REPLICA_ID = -2
const EARLIEST = -2n
const READ_COMMITTED = 1

/** Runs kafkajs transactions in a loop and aborts a third of them. */
export class TransactionalProducer {
  readonly counts = { committed: 0, aborted: 0, failed: 0 }
  readonly #random: Random
  #sequence = 0
  readonly transactionalId: string
  private readonly cluster: Cluster
  private readonly models: readonly PartitionModel[]

  constructor(transactionalId: string, cluster: Cluster, models: readonly PartitionModel[]) {
    this.transactionalId = transactionalId
    this.cluster = cluster
    this.models = models
    this.#random = cluster.fork()
  }

  async run(signal: AbortSignal): Promise<void> {
    const { cluster, transactionalId } = this
    const addresses = cluster.brokerIds.map((id) => cluster.brokerAddress(id))
    const retry = { initialRetryTime: 10, maxRetryTime: 300, retries: 15 }
    const kafka = new kafkajs.Kafka({
      // kafkajs tries another bootstrap broker only if connecting fails, but the proxy of a dead
      // node accepts the connection and then closes it.
      brokers: () => {
        const { host, port } = addresses[this.#random.int(addresses.length)]!
        return [`${host}:${port}`]
      },
      logLevel: kafkajs.logLevel.NOTHING,
      retry,
    })
    while (!signal.aborted) {
      // A new producer fences the previous one and ends its open transaction.
      const producer = kafka.producer({ transactionalId, maxInFlightRequests: 1, retry })
      try {
        await producer.connect()
        while (!signal.aborted) await this.#transact(producer)
      } catch (error) {
        if (error instanceof AssertionError) throw error
        this.counts.failed++
        cluster.trace(`${transactionalId} failed: ${error}`)
        await sleep(100)
      } finally {
        await producer.disconnect()
      }
    }
  }

  async #transact(producer: kafkajs.Producer): Promise<void> {
    const transaction = new Transaction(`${this.transactionalId}/${this.#sequence++}`)
    const sender = await producer.transaction()
    // Sequential, because kafkajs resends to every leader when one of them fails.
    for (const model of this.models) await this.#send(sender, transaction, model)
    const outcome = this.#random.int(3) === 0 ? 'aborted' : 'committed'
    transaction.isCommitRequested = outcome === 'committed'
    await (outcome === 'committed' ? sender.commit() : sender.abort())
    transaction.observe(outcome, `its producer ${outcome} it`)
    this.counts[outcome]++
    this.cluster.trace(`${transaction.name} ${outcome}`)
    await sleep(20)
  }

  async #send(
    sender: kafkajs.Transaction,
    transaction: Transaction,
    model: PartitionModel,
  ): Promise<void> {
    const random = this.#random
    const timestamp = Date.now()
    const messages = Array.from({ length: 1 + random.int(8) }, (_, index) => {
      const id = `${transaction.name}/${index}`
      // Compaction must preserve the unique keys.
      const key = random.int(10) === 0 ? id : `key-${random.int(20)}`
      return { key, value: id.padEnd(100, '.'), timestamp: `${timestamp}` }
    })
    const [response] = await sender.send({ topic: model.topic, messages })
    const baseOffset = Number(response!.baseOffset)
    for (const [index, { key, value }] of messages.entries()) {
      model.acknowledge(baseOffset + index, { transaction, key, value, timestamp })
    }
  }
}

/** Sends one request. Returns undefined if the node does not respond. */
export function tryRequest(
  port: number,
  apiKey: number,
  version: number,
  body: object,
): Promise<Body | undefined> {
  return request(port, apiKey, version, body).catch(() => undefined)
}

/**
 * Reads a leader or follower up to its last stable offset, and filters each response as the Java
 * consumer does. Returns undefined if a request fails.
 */
export async function readCommitted(
  port: number,
  topic: string,
): Promise<CommittedRead | undefined> {
  const offsets = await tryRequest(port, ApiKey.ListOffsets, 1, {
    replicaId: DEBUGGING_REPLICA_ID,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: EARLIEST }] }],
  })
  const earliest = offsets?.topics[0].partitions[0]
  if (earliest?.errorCode !== ErrorCode.NONE) return undefined
  const records: LogRecord[] = []
  for (let fetchOffset: number = earliest.offset; ;) {
    const response = await tryRequest(port, ApiKey.Fetch, 12, {
      maxWaitMs: 0,
      minBytes: 0,
      isolationLevel: READ_COMMITTED,
      topics: [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 100_000 }] }],
      forgottenTopicsData: [],
    })
    const fetched = response?.responses[0]?.partitions[0]
    if (fetched?.errorCode !== ErrorCode.NONE) return undefined
    const batches = splitBatches(fetched.records ?? Buffer.alloc(0))
    if (batches.length === 0)
      return { startOffset: earliest.offset, endOffset: fetchOffset, records }
    const aborted: AbortedTransaction[] = [...(fetched.abortedTransactions ?? [])]
    aborted.sort((a, b) => a.firstOffset - b.firstOffset)
    records.push(...dataOf({ batches, aborted }))
    fetchOffset = nextOffset(batches.at(-1)!, 0)
  }
}

/** Returns the complete batches in a buffer, after verifying their checksums. */
export function splitBatches(bytes: Buffer): Buffer[] {
  return [...batchesOf(bytes)].map((at) => {
    assert(isChecksumValid(bytes, at), 'Invalid batch checksum')
    return bytes.subarray(at, at + batchSize(bytes, at))
  })
}
