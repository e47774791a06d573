import { heapLimitBytes } from '../../../env/process/heap.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { LogRecord } from '../../../protocol/records/index.ts'
import { contentBytes } from '../../../protocol/records/record.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import {
  PartitionScan,
  RECORD_OVERHEAD_BYTES,
} from '../../cluster-client/consumer/partition-scan.ts'
import { findTime } from '../../cluster-client/consumer/record-search.ts'
import { testedRange } from '../../cluster-client/consumer/time-range.ts'
import type { PartitionView, RecordQuery, RecordView } from '../views.ts'
import { recordView } from './record-view.ts'
import { waitForMarkers } from './transactions.ts'

/** The share of the heap for the records of one result. As text and Base64, they can take four times their size. */
const HEAP_SHARE = 1 / 8
/** A symbol, because it passes through the public API without being one of its options. */
const HEAP_LIMIT = Symbol.for('samsa.heapLimit')

/** Limits a query's result to a share of the heap, so that a request cannot abort the broker. */
export function withHeapLimit<Q extends RecordQuery>(query: Q): Q {
  return { ...query, [HEAP_LIMIT]: true }
}

/** A query whose times are in ms since the Unix epoch. */
export interface NumericQuery extends RecordQuery {
  readonly fromTime?: number | undefined
  readonly untilTime?: number | undefined
}

/** A topic whose partition offsets are available locally or by request. */
export interface TopicSource {
  readonly name: string
  /** @param only the result may omit the other partitions */
  partitions(only?: number): readonly PartitionView[] | Promise<readonly PartitionView[]>
}

/** Called for each record and its batch, by partition and offset. */
type Visit = (partition: number, batch: Buffer, at: number, record: LogRecord) => void

/** Reads the records of a topic as a consumer does. */
export class TopicRecords {
  private readonly topic: TopicSource
  private readonly brokers: () => Brokers
  /** The pacing clock. */
  private readonly clock: Clock

  constructor(topic: TopicSource, brokers: () => Brokers, clock: Clock) {
    this.topic = topic
    this.brokers = brokers
    this.clock = clock
  }

  /** Returns records sorted by partition and offset. */
  async all(query: NumericQuery = {}): Promise<readonly RecordView[]> {
    const { name } = this.topic
    const found: RecordView[] = []
    const maxBytes =
      HEAP_LIMIT in query ? Math.floor(HEAP_SHARE * heapLimitBytes()) : Number.POSITIVE_INFINITY
    let bytes = 0
    await this.#visit(query, (partition, batch, at, record) => {
      bytes += contentBytes(record) + RECORD_OVERHEAD_BYTES
      if (bytes > maxBytes) throw tooManyBytes(name, maxBytes)
      found.push(recordView(name, partition, batch, at, record))
    })
    return found
  }

  async count(query: NumericQuery = {}): Promise<number> {
    let count = 0
    await this.#visit(query, () => count++)
    return count
  }

  async #visit(query: NumericQuery, visit: Visit): Promise<void> {
    const all = await this.topic.partitions(query.partition)
    const views = all.filter(({ partition }) => partition === (query.partition ?? partition))
    const isUnstable = views.some((view) => view.lastStableOffset < view.highWatermark)
    if (query.isolation !== 'read_uncommitted' && isUnstable) {
      await waitForMarkers(this.brokers, [this.topic.name], this.clock)
    }
    for (const view of views) await this.#visitPartition(view, query, visit)
  }

  /**
   * Reads up to the high watermark. For `read_committed`, the broker stops at the last stable
   * offset.
   */
  async #visitPartition(view: PartitionView, query: NumericQuery, visit: Visit): Promise<void> {
    const { max = Number.POSITIVE_INFINITY, isolation, fromTime, untilTime } = query
    if (max <= 0) return
    const { partition, logStartOffset, highWatermark: to } = view
    const brokers = this.brokers()
    const bounds = { topic: this.topic.name, partition, from: logStartOffset, to }
    const first =
      fromTime === undefined ? undefined : await findTime(brokers, bounds, fromTime, { isolation })
    const range = { ...bounds, from: Math.max(query.from ?? 0, first?.offset ?? logStartOffset) }
    const times = testedRange({ fromMs: fromTime, untilMs: untilTime })
    let left = max
    await new PartitionScan(brokers, range, { isolation, times }).read((batch, at, record) => {
      visit(partition, batch, at, record)
      return --left > 0
    })
  }
}

const tooManyBytes = (topic: string, maxBytes: number): KafkaError =>
  new KafkaError(
    ErrorCode.MESSAGE_TOO_LARGE,
    `The records of topic ${topic} exceed the ${maxBytes} bytes that the heap allows: read them in parts with partition, from and max`,
  )
