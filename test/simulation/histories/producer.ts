import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import { until } from '../../support/until.ts'
import { type Client, ResponseError } from './client.ts'

/** `transactional-v2` uses KIP-890: it adds no partitions, and each transaction has a new epoch. */
export const PRODUCER_KINDS = ['plain', 'idempotent', 'transactional', 'transactional-v2'] as const
export type ProducerKind = (typeof PRODUCER_KINDS)[number]

const TRANSACTION_TIMEOUT_MS = 900_000
const PRODUCER_ID_EXPIRATION_MS = 86_400_000
const FENCED = new Set<number>([
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.INVALID_TXN_STATE,
])

export const isFenced = (error: unknown): boolean =>
  error instanceof ResponseError && FENCED.has(error.code)

/** Registers a producer. For a transactional id, that aborts its open transaction. */
export function initProducerId(client: Client, transactionalId: string | undefined) {
  const body = {
    transactionalId: transactionalId ?? null,
    transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
  }
  return transactionalId === undefined
    ? client.toAny('InitProducerId', 4, body)
    : client.toCoordinator('transaction', transactionalId, 'InitProducerId', 4, body)
}

/** A producer that sends one batch at a time. Like real clients, it continues its sequences in a recreated topic. */
export class Producer {
  hasTransaction = false
  /** Whether the broker may have fenced it, or aborted its transaction. */
  mayBeFenced = false
  /** Sends the last batch again. Undefined once the broker may have lost the state that detects the duplicate. */
  retry: (() => Promise<number>) | undefined
  #lastTimestamp = 0
  #identity = { producerId: -1, producerEpoch: -1 }
  readonly #sequences = new Map<string, number>()
  private readonly client: Client
  readonly name: string
  readonly kind: ProducerKind

  constructor(client: Client, name: string, kind: ProducerKind) {
    this.client = client
    this.name = name
    this.kind = kind
  }

  get transactionalId(): string | undefined {
    return this.kind.startsWith('transactional') ? this.name : undefined
  }

  async init(): Promise<void> {
    if (this.kind === 'plain') return
    this.#adopt(await initProducerId(this.client, this.transactionalId))
  }

  /** @returns the offset of the first record */
  async send(topic: string, partition: number, values: readonly string[], timestamp: number) {
    const { transactionalId, kind } = this
    if (kind === 'transactional') await this.#addPartition(topic, partition)
    const key = `${topic}-${partition}`
    const baseSequence = this.#sequences.get(key) ?? 0
    const records = buildBatch({
      timestamp,
      records: values.map((value) => ({ key: Buffer.from('key'), value: Buffer.from(value) })),
      transactional: transactionalId !== undefined,
      ...(kind !== 'plain' && { ...this.#identity, baseSequence }),
    })
    const produce = async (): Promise<number> => {
      const version = kind === 'transactional' ? 11 : 12
      const { responses } = await this.client.toLeader(topic, partition, 'Produce', version, {
        transactionalId: transactionalId ?? null,
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
      })
      return Number(responses[0].partitionResponses[0].baseOffset)
    }
    const offset = await produce()
    this.#sequences.set(key, baseSequence + values.length)
    this.hasTransaction = transactionalId !== undefined
    this.mayBeFenced = false
    this.#lastTimestamp = timestamp
    this.retry = kind === 'plain' ? undefined : produce
    return offset
  }

  /** As in Kafka, a start discards a producer's state if its last timestamp is older than `producer.id.expiration.ms`. */
  noteRestart(brokerNowMs: number): void {
    if (brokerNowMs - this.#lastTimestamp > PRODUCER_ID_EXPIRATION_MS) this.retry = undefined
  }

  /** Resolves when the markers are written. */
  async endTransaction(committed: boolean): Promise<void> {
    const { client, name } = this
    const isV2 = this.kind === 'transactional-v2'
    const body = { transactionalId: name, ...this.#identity, committed }
    const response = await client.toCoordinator('transaction', name, 'EndTxn', isV2 ? 5 : 4, body)
    if (isV2) this.#adopt(response)
    this.hasTransaction = false
    this.retry = undefined
    await until(async () => !(await client.unfinishedTransactions()).includes(name), 'the markers')
  }

  async #addPartition(name: string, partition: number): Promise<void> {
    await this.client.toCoordinator('transaction', this.name, 'AddPartitionsToTxn', 3, {
      v3AndBelowTransactionalId: this.name,
      v3AndBelowProducerId: this.#identity.producerId,
      v3AndBelowProducerEpoch: this.#identity.producerEpoch,
      v3AndBelowTopics: [{ name, partitions: [partition] }],
    })
  }

  #adopt({ producerId, producerEpoch }: Record<string, unknown>): void {
    this.#identity = { producerId: Number(producerId), producerEpoch: Number(producerEpoch) }
    this.#sequences.clear()
  }
}
