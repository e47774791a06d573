import { requireNone } from '../../../src/protocol/errors.ts'
import {
  batchesOf,
  buildBatch,
  isControl,
  lastOffset,
  recordsOf,
} from '../../../src/protocol/records/index.ts'
import { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import { EARLIEST, LATEST, listOffsets } from '../../../src/tools/cluster-client/list-offsets.ts'
import { sendBatches } from '../../../src/tools/cluster-client/produce.ts'
import { TransactionalProducer } from '../../../src/tools/labs/client/transactional-producer.ts'
import { IdempotentProducer } from '../../../src/tools/record-io/write/idempotent-producer.ts'
import type { CommandCluster } from './cluster.ts'
import { EVENT_TIMES, type EventTimes } from './event-times.ts'

export interface LoggedRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly key: string | null
  /** Unique within a run. */
  readonly value: string
}

export type Outcome = 'plain' | 'committed' | 'aborted' | 'open'

export interface WrittenRecord extends LoggedRecord {
  readonly outcome: Outcome
  /** The number of recreations of the topic before the record was written. */
  readonly generation: number
}

export interface TopicShape {
  partitions: number
  readonly replicas: number
  readonly valueBytes: number
  readonly hasKeys: boolean
  /** The timestamps that the producer sets (default: recent). */
  readonly times?: EventTimes
  readonly configs?: Record<string, string>
}

/** Shortens a value to its unique start. */
export const idOf = (value: string): string => value.split(' ')[0]!

/** A topic, and every record that the operator has written to it. It uses none of the readers under test. */
export class ModelTopic {
  readonly written: WrittenRecord[] = []
  generation = 0
  #count = 0
  private readonly cluster: CommandCluster
  readonly name: string
  readonly shape: TopicShape

  constructor(cluster: CommandCluster, name: string, shape: TopicShape) {
    this.cluster = cluster
    this.name = name
    this.shape = shape
  }

  get indexes(): number[] {
    return Array.from({ length: this.shape.partitions }, (_, index) => index)
  }

  async create(): Promise<void> {
    const { cluster, name, shape } = this
    const defaults = {
      'min.insync.replicas': shape.replicas > 1 ? '2' : '1',
      'segment.ms': '1',
      'retention.ms': '-1',
      'message.timestamp.after.max.ms': `${Number.MAX_SAFE_INTEGER}`,
    }
    const configs = new Map(Object.entries({ ...defaults, ...shape.configs }))
    const topic = { name, partitions: shape.partitions, replicationFactor: shape.replicas, configs }
    await cluster.persist(async () => {
      if (!(await this.exists())) await cluster.admin.createTopics([topic])
    })
    await cluster.sleep(50)
  }

  async exists(): Promise<boolean> {
    return (await this.#partitionCount()) > 0
  }

  async recreate(): Promise<void> {
    await this.cluster.persist(async () => {
      if (await this.exists()) await this.cluster.admin.deleteTopics([this.name])
    })
    await this.cluster.sleep(50)
    this.generation++
    await this.create()
  }

  async addPartition(): Promise<void> {
    const count = this.shape.partitions + 1
    await this.cluster.persist(async () => {
      if ((await this.#partitionCount()) === count) return
      await this.cluster.admin.createPartitions(this.name, count)
    })
    this.shape.partitions = count
  }

  /** Generates a record. About half of the values contain the word `even`. */
  nextRecord(): Pick<LoggedRecord, 'key' | 'value'> {
    const number = this.#count++
    return {
      key: this.shape.hasKeys ? `k${this.cluster.random.int(20)}` : null,
      value: `r${number} ${number % 2 === 0 ? 'even' : 'odd'}`.padEnd(this.shape.valueBytes, '.'),
    }
  }

  /**
   * Writes one batch.
   *
   * @param timeOf replaces the timestamps of the topic's shape
   * @returns the producer of its transaction
   */
  async append(
    partition: number,
    count: number,
    outcome: Outcome = 'plain',
    timeOf?: () => number,
  ): Promise<TransactionalProducer | undefined> {
    const { cluster, name, generation } = this
    const { operator } = cluster
    const transactionalId = outcome === 'plain' ? undefined : `txn-${this.#count}`
    const begin = () => TransactionalProducer.create(operator, transactionalId!, 900_000)
    const transaction = transactionalId === undefined ? undefined : await cluster.persist(begin)
    const producer =
      transaction ?? (await cluster.persist(() => IdempotentProducer.create(cluster.admin)))
    const records = Array.from({ length: count }, () => ({
      ...this.nextRecord(),
      timestamp: timeOf?.() ?? EVENT_TIMES[this.shape.times ?? 'recent'](cluster, this.#count),
    }))
    const batch = buildBatch({
      ...producer.identify(name, partition, count),
      transactional: transaction !== undefined,
      records: records.map(({ key, value, timestamp }) => ({
        key: key === null ? null : Buffer.from(key),
        value: Buffer.from(value),
        timestamp,
      })),
    })
    const { baseOffset, logAppendTimeMs } = await cluster.persist(async () => {
      const options = { topic: name, transactionalId }
      const batches = [{ index: partition, records: batch }]
      const [response] = await sendBatches(operator.leader(name, partition), options, batches)
      requireNone(response!.errorCode)
      return response!
    })
    for (const [i, record] of records.entries()) {
      const timestamp = logAppendTimeMs < 0 ? record.timestamp : Number(logAppendTimeMs)
      const offset = baseOffset + i
      this.written.push({ ...record, timestamp, partition, offset, outcome, generation })
    }
    if (outcome === 'committed') await cluster.persist(() => transaction!.commit())
    if (outcome === 'aborted') await cluster.persist(begin)
    return transaction
  }

  /** Writes batches to random partitions. */
  async fill(batches: number, outcomes: readonly Outcome[] = ['plain']): Promise<void> {
    const { cluster } = this
    for (let i = 0; i < batches; i++) {
      const count = 1 + cluster.random.int(10)
      await this.append(cluster.pick(this.indexes), count, cluster.pick(outcomes))
    }
  }

  endOffset(partition: number): Promise<number> {
    return this.#offset(partition, LATEST)
  }

  /** Reads the records in the leaders' logs, including uncommitted ones. */
  async log(): Promise<LoggedRecord[]> {
    const count = await this.cluster.persist(() => this.#partitionCount())
    const records: LoggedRecord[] = []
    for (let partition = 0; partition < count; partition++) {
      records.push(...(await this.cluster.persist(() => this.#readLog(partition))))
    }
    return records
  }

  async #partitionCount(): Promise<number> {
    return (await this.cluster.operator.topics([this.name]))[0]!.partitions.length
  }

  #offset(partition: number, timestamp: bigint): Promise<number> {
    const { cluster, name: topic } = this
    return cluster.persist(async () => {
      const offsets = await listOffsets(cluster.operator, [{ topic, partition }], timestamp)
      const [offset] = offsets.values()
      if (offset === undefined) throw new Error(`${topic}-${partition} has no leader`)
      return offset
    })
  }

  async #readLog(partition: number): Promise<LoggedRecord[]> {
    const start = await this.#offset(partition, EARLIEST)
    const end = await this.endOffset(partition)
    const found: LoggedRecord[] = []
    for (let fetchOffset = start; fetchOffset < end;) {
      const partitions = [{ partition, fetchOffset, partitionMaxBytes: 2 ** 24 }]
      const topics = [{ topic: this.name, partitions }]
      const request = { maxWaitMs: 100, minBytes: 1, topics, forgottenTopicsData: [] }
      const { responses } = await this.cluster.operator
        .leader(this.name, partition)
        .send(FetchRequest, FetchResponse, 12, request)
      const { errorCode, records } = responses[0]!.partitions[0]!
      requireNone(errorCode)
      for (const at of batchesOf(records!)) {
        fetchOffset = lastOffset(records!, at) + 1
        if (isControl(records!, at)) continue
        for (const { offset, timestamp, key, value } of recordsOf(records!, at)) {
          found.push({ partition, offset, timestamp, key: key && `${key}`, value: `${value}` })
        }
      }
    }
    return found.filter(({ offset }) => offset >= start)
  }
}

export function randomShape(cluster: CommandCluster): TopicShape {
  return {
    partitions: cluster.pick([1, 2, 3, 5]),
    replicas: cluster.pick([1, 3, 3]),
    valueBytes: cluster.pick([20, 300, 3000]),
    hasKeys: cluster.chance(0.6),
  }
}
