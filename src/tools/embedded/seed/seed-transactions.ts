import { isRetriable, retry } from '../../../client/retry.ts'
import { ErrorCode, errorName, KafkaError } from '../../../protocol/errors.ts'
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../protocol/schema/add-partitions-to-txn.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../protocol/schema/end-txn.ts'
import { Admin } from '../../admin/admin.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { PackedRecords, type PreparedRecord } from '../../record-io/write/packed-records.ts'
import { Partitioner } from '../../record-io/write/partitioning.ts'
import { writeAll } from '../../record-io/write/produce-records.ts'
import type { TargetTopic } from '../../record-io/write/topic-writer.ts'
import type { SeededTransaction } from './seed.ts'

/** The last versions with which a producer adds partitions itself and keeps its epoch (KIP-890). */
const ADD_PARTITIONS_VERSION = 3
const END_TXN_VERSION = 3
const RETRY_TIMEOUT_MS = 10_000
const RETRY_BACKOFF_MS = 5

/** The id of the seeded transactions that end. The open ones have it as a prefix. */
export const SEED_TRANSACTIONAL_ID = 'samsa-seed'

/** Consecutive records of a topic that have the same `transaction`. */
export interface RecordRun {
  readonly topic: TargetTopic
  readonly transaction: SeededTransaction | undefined
  readonly records: PreparedRecord[]
}

/** Splits a topic's records into runs, and fixes their partitions. */
export function runsOf(
  topic: TargetTopic,
  records: readonly PreparedRecord[],
  transactionOf: (index: number) => SeededTransaction | undefined,
): RecordRun[] {
  const runs: RecordRun[] = []
  const partitioner = new Partitioner(topic.partitions)
  const packed = PackedRecords.of(records)
  for (const [index, record] of records.entries()) {
    const transaction = transactionOf(index)
    if (index === 0 || runs.at(-1)!.transaction !== transaction) {
      runs.push({ topic, transaction, records: [] })
    }
    runs.at(-1)!.records.push({ ...record, partition: partitioner.partitionOf(packed, index) })
  }
  return runs
}

/** Writes seeded records in transactions, as a transactional producer would. */
export class TransactionWriter {
  readonly #admin: Admin
  private readonly running: LocalBrokers
  private readonly nowMs: () => number

  /** @param nowMs supplies missing timestamps */
  constructor(running: LocalBrokers, nowMs: () => number) {
    this.running = running
    this.nowMs = nowMs
    this.#admin = new Admin(() => running)
  }

  /** @throws KafkaError */
  async write({ topic, transaction, records }: RecordRun): Promise<void> {
    const { running, nowMs } = this
    if (transaction === undefined) {
      await writeAll(running, topic, PackedRecords.of(records), { nowMs })
      return
    }
    const transactionalId = transaction === 'open' ? openIdOf(topic.name) : SEED_TRANSACTIONAL_ID
    const { producerId, producerEpoch } = await this.#init(transactionalId)
    const coordinator = () => running.coordinator('transaction', transactionalId)
    const partitions = [...new Set(records.map(({ partition }) => partition!))]
    const added = await coordinator().send(
      AddPartitionsToTxnRequest,
      AddPartitionsToTxnResponse,
      ADD_PARTITIONS_VERSION,
      {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: topic.name, partitions }],
      },
    )
    const results = added.resultsByTopicV3AndBelow.flatMap((each) => each.resultsByPartition)
    for (const { partitionErrorCode } of results) requireNone(partitionErrorCode, topic.name)
    const producer = { producerId, producerEpoch, transactionalId }
    await writeAll(running, topic, PackedRecords.of(records), { nowMs, producer })
    if (transaction === 'open') return
    const end = {
      transactionalId,
      producerId,
      producerEpoch,
      committed: transaction === 'committed',
    }
    const ended = await coordinator().send(EndTxnRequest, EndTxnResponse, END_TXN_VERSION, end)
    requireNone(ended.errorCode, topic.name)
    // This succeeds only once the markers are written.
    await this.#init(transactionalId)
  }

  /** Aborts an open run, if it is still open. */
  async abort({ topic }: RecordRun): Promise<void> {
    await this.#init(openIdOf(topic.name))
  }

  #init(transactionalId: string): ReturnType<Admin['initProducerId']> {
    const { config, clocks } = this.running.services
    const timeoutMs = config.current.get('transaction.max.timeout.ms')
    return retry(() => this.#admin.initProducerId(transactionalId, timeoutMs), isRetriable, {
      clock: clocks.pacing,
      timeoutMs: RETRY_TIMEOUT_MS,
      backoffMs: RETRY_BACKOFF_MS,
    })
  }
}

const openIdOf = (topic: string): string => `${SEED_TRANSACTIONAL_ID}-${topic}`

function requireNone(errorCode: number, topic: string): void {
  if (errorCode === ErrorCode.NONE) return
  throw new KafkaError(errorCode as ErrorCode, `transaction in ${topic}: ${errorName(errorCode)}`)
}
