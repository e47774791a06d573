import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import { EndTxnRequest, type EndTxnResponse } from '../../../src/protocol/schema/end-txn.ts'
import {
  FindCoordinatorRequest,
  type FindCoordinatorResponse,
} from '../../../src/protocol/schema/find-coordinator.ts'
import {
  InitProducerIdRequest,
  type InitProducerIdResponse,
} from '../../../src/protocol/schema/init-producer-id.ts'
import { ProduceRequest, type ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { Connection } from './connection.ts'

const RECORDS = Array.from({ length: 10 }, () => ({ value: Buffer.alloc(100, 'samsa ') }))
/** `retry.backoff.ms` of Java's clients. */
const RETRY_MS = 100
const TRANSACTION_KEY = 1

export interface Commits {
  readonly commits: number
  readonly seconds: number
}

/** Behaves like the Java producer since Kafka 4.0 (KIP-890): the first batch starts the transaction. */
class TransactionalProducer {
  #producer = { producerId: -1, producerEpoch: -1 }
  private readonly connection: Connection
  private readonly transactionalId: string

  private constructor(connection: Connection, transactionalId: string) {
    this.connection = connection
    this.transactionalId = transactionalId
  }

  static async open(port: number, transactionalId: string): Promise<TransactionalProducer> {
    const producer = new TransactionalProducer(await Connection.open(port), transactionalId)
    await producer.#until(async () => {
      const request = { keyType: TRANSACTION_KEY, coordinatorKeys: [transactionalId] }
      const response = await producer.connection.call(FindCoordinatorRequest, 4, request)
      return (response as FindCoordinatorResponse).coordinators[0]!.errorCode
    })
    await producer.#until(async () => {
      const request = { transactionalId, transactionTimeoutMs: 60_000 }
      const response = await producer.connection.call(InitProducerIdRequest, 5, request)
      return producer.#adoptProducerId(response as InitProducerIdResponse)
    })
    return producer
  }

  /** Writes ten records in one batch, and commits them. */
  async commit(topic: string, partition: number): Promise<void> {
    const { transactionalId } = this
    const batch = { records: RECORDS, baseSequence: 0, transactional: true, ...this.#producer }
    const records = buildBatch({ ...batch, timestamp: Date.now() })
    await this.#until(async () => {
      const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }]
      const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData }
      const response = await this.connection.call(ProduceRequest, 12, request)
      return (response as ProduceResponse).responses[0]!.partitionResponses[0]!.errorCode
    })
    await this.#until(async () => {
      const request = { transactionalId, committed: true, ...this.#producer }
      return this.#adoptProducerId(
        (await this.connection.call(EndTxnRequest, 5, request)) as EndTxnResponse,
      )
    })
  }

  close(): void {
    this.connection.close()
  }

  #adoptProducerId(response: InitProducerIdResponse | EndTxnResponse): number {
    const { errorCode, producerId, producerEpoch } = response
    if (errorCode === ErrorCode.NONE) this.#producer = { producerId, producerEpoch }
    return errorCode
  }

  async #until(attempt: () => Promise<number>): Promise<void> {
    while (true) {
      const code = await attempt()
      if (code === ErrorCode.NONE) return
      if (!RETRIABLE.has(code))
        throw new Error(`${this.transactionalId} failed with error code ${code}`)
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
    }
  }
}

const RETRIABLE: ReadonlySet<number> = new Set([
  // Metadata can name a new partition's leader before that broker knows it is the leader.
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.CONCURRENT_TRANSACTIONS,
])

/** Runs producers that each commit ten-record transactions to their own partition in a loop. */
export async function transactionLoad(
  port: number,
  topic: string,
  producers: number,
  seconds: number,
): Promise<Commits> {
  const all = await Promise.all(
    Array.from({ length: producers }, (_, index) =>
      TransactionalProducer.open(port, `${topic}-${index}`),
    ),
  )
  let commits = 0
  const startedMs = performance.now()
  const endMs = startedMs + seconds * 1000
  await Promise.all(
    all.map(async (producer, index) => {
      while (performance.now() < endMs) {
        await producer.commit(topic, index)
        commits++
      }
    }),
  )
  const elapsed = (performance.now() - startedMs) / 1000
  for (const producer of all) producer.close()
  return { commits, seconds: elapsed }
}
