import { isRetriablePartitionError } from '../../../client/retry.ts'
import { pause as sleep } from '../../../env/time/clock.ts'
import { baseOffset, HEADER_SIZE } from '../../../protocol/records/index.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { counted } from '../../../util/format.ts'
import type { ClusterClient } from '../cluster-client.ts'
import {
  LATEST,
  type OffsetQuery,
  type Offsets,
  offsetIn,
  queryLeaders,
  timestampQuery,
} from '../list-offsets.ts'
import { type LedPartition, noLeaderError, partitionsIn, type TopicMetadata } from '../metadata.ts'
import { fetchPartition, type Isolation, isolationLevelOf } from './fetch.ts'
import { type OffsetRange, type OnDamage, offsetsText } from './fetched-records.ts'
import { keyName, type LatestRecords, type OffsetLists } from './latest-records.ts'
import { MovingEnd } from './moving-end.ts'
import { OmittedRecords } from './omitted-records.ts'
import {
  EMPTY_BACKOFF_MS,
  MAX_EMPTY_RESPONSES,
  PartitionScan,
  type Pause,
  type ScanOptions,
  TruncationError,
  type Visit,
} from './partition-scan.ts'
import { ReadAhead } from './read-ahead.ts'
import { type TimeRange, testedRange } from './time-range.ts'

export const deletionWarning = (range: OffsetRange): string =>
  `skipped ${offsetsText(range)}, which have been deleted`

/** A range whose bounds can stand for those of a log that changes during the read. */
export interface LogRange extends OffsetRange {
  /** Whether deleted records cause only a warning, because the user has named no start. */
  readonly startsAtEarliest?: boolean
  /** Whether the read continues beyond `to` if compaction has replaced records with later ones. */
  readonly endsAtLatest?: boolean
  /** Whether the user has fixed the end. Compaction then causes a warning. */
  readonly hasNamedEnd?: boolean
}

export const missingKeysWarning = (partitions: string): string =>
  `compaction has removed records from ${partitions}. A key is missing if its newer record is after the selected end`

export interface TopicReaderOptions {
  readonly topic: string
  /** Undefined selects every partition. */
  readonly partition: number | undefined
  /** Whether to select only the partitions that have a leader, instead of waiting for the others. */
  readonly omitsLeaderless?: boolean | undefined
  readonly isolation: Isolation
  /** The caller resolves the start of this range to offsets. */
  readonly times?: TimeRange
  readonly onDamage: OnDamage
  readonly warn: (message: string) => void
  /** Receives a message for each range of offsets that a read omits. It can throw (default: `warn`). */
  readonly onLoss?: ((message: string) => void) | undefined
}

/**
 * Reads ranges of a topic on any cluster. A read reaches the end of its range, reports the offsets that it
 * omits, or throws KafkaError.
 */
export class TopicReader {
  readonly topicId: string
  readonly partitionCount: number
  /** The selected partitions, in order. */
  readonly partitions: readonly number[]
  /** By partition, the leader epoch at the end of the read. No record before that end has a later one. */
  readonly endEpochs = new Map<number, number>()
  /** By partition. It is empty unless the reads test a range with a start time and an end time. */
  readonly omitted = new Map<number, OmittedRecords>()
  /** By partition, the leader epoch at the latest lookup of its end. */
  readonly #leaderEpochs = new Map<number, number>()
  #leaders: readonly LedPartition[] | undefined
  #readAhead: ReadAhead | undefined
  #selected: OffsetLists | undefined
  #latest: LatestRecords | undefined
  readonly brokers: ClusterClient
  readonly options: TopicReaderOptions

  private constructor(
    brokers: ClusterClient,
    options: TopicReaderOptions,
    metadata: TopicMetadata,
  ) {
    this.brokers = brokers
    this.options = options
    this.topicId = metadata.topicId
    this.partitionCount = metadata.partitions.length
    this.#leaders = partitionsIn([metadata]).filter(
      ({ partition, leader }) => leader >= 0 && partition === (options.partition ?? partition),
    )
    this.partitions = this.#leaders.map(({ partition }) => partition)
    const { fromMs, untilMs } = options.times ?? {}
    if (fromMs === undefined || untilMs === undefined) return
    for (const partition of this.partitions)
      this.omitted.set(partition, new OmittedRecords(untilMs))
  }

  static async open(brokers: ClusterClient, options: TopicReaderOptions): Promise<TopicReader> {
    const { topic, partition, omitsLeaderless } = options
    const metadata = await (omitsLeaderless
      ? brokers.withFailover(() => brokers.requireTopic(topic))
      : brokers.topicWithLeaders(topic, partition))
    return new TopicReader(brokers, options, metadata)
  }

  /** Runs a {@link timestampQuery} on every selected partition. */
  offsetsAt(timestamp: bigint, isolation: Isolation = 'read_uncommitted'): Promise<Offsets> {
    const isFirstEnd = timestamp === LATEST && this.endEpochs.size === 0
    const query: OffsetQuery = async (leader, partitions) => {
      const results = await timestampQuery(timestamp, isolationLevelOf(isolation))(
        leader,
        partitions,
      )
      for (const { partition, leaderEpoch = -1 } of timestamp === LATEST ? results : []) {
        this.#leaderEpochs.set(partition, leaderEpoch)
        if (isFirstEnd) this.endEpochs.set(partition, leaderEpoch)
      }
      return results
    }
    return this.brokers.withFailover(async () => {
      const leaders = this.#leaders ?? (await this.#findLeaders())
      this.#leaders = undefined
      const offsets = await queryLeaders(this.brokers, leaders, query)
      this.#leaders = leaders
      return offsets
    }, isRetriablePartitionError)
  }

  /** @throws TopicGoneError if the topic was deleted or recreated, which ListOffsets does not reveal */
  async requireSameTopic(): Promise<void> {
    this.#leaders = await this.brokers.withFailover(() => this.#findLeaders())
  }

  /** Waits for a deleted topic to exist again. @returns whether it has another id then */
  async awaitRecreation(): Promise<boolean> {
    const find = () => this.brokers.requireLeaders(this.options.topic)
    const { topicId } = await this.brokers.withFailover(find, isRetriablePartitionError)
    return topicId !== this.topicId
  }

  /** Announces the next ranges of {@link read}, in order, so that their first records are fetched together. */
  expect(ranges: readonly OffsetRange[]): void {
    this.#readAhead = new ReadAhead(this.brokers, this.topicId, this.options.isolation, ranges)
  }

  /**
   * Limits the further reads to the records at these offsets, which an earlier read has found.
   *
   * @param latest has their keys, so that a range that ends at the latest offset can replace compacted records
   */
  restrictTo(offsets: OffsetLists, latest?: LatestRecords): void {
    this.#selected = offsets
    this.#latest = latest
  }

  /**
   * @param range must end at or before an end offset that {@link offsetsAt} has returned
   * @returns false if the visitor has stopped the read
   */
  async read(
    range: LogRange,
    visit: Visit,
    pause?: Pause,
    options?: Pick<ScanOptions, 'maxFetchBytes' | 'skips'>,
  ): Promise<boolean> {
    if (this.#selected === undefined) return this.#readAll(range, visit, pause, options)
    return this.readOffsets(range, this.#selected.get(range.partition) ?? [], visit, pause, options)
  }

  /** Like {@link read}, for the records at some ascending offsets, which an earlier read has found. */
  async readOffsets(
    range: LogRange,
    offsets: readonly number[] | Float64Array,
    visit: Visit,
    pause?: Pause,
    options?: Pick<ScanOptions, 'maxFetchBytes' | 'skips'>,
  ): Promise<boolean> {
    let next = offsets.findLastIndex((offset) => offset < range.from) + 1
    const missing = new Set<number>()
    const advanceTo = (offset: number): void => {
      for (; next < offsets.length && offsets[next]! < offset; next++) missing.add(offsets[next]!)
    }
    const visitSelected: Visit = (batch, at, record) => {
      advanceTo(record.offset)
      if (offsets[next] !== record.offset) return true
      next++
      return visit(batch, at, record)
    }
    // A skipped record would count as missing.
    const isComplete = await this.#readAll(
      { ...range, endsAtLatest: false, hasNamedEnd: false },
      visitSelected,
      pause,
      {
        ...options,
        skips: undefined,
        // The read that has found the offsets has counted the omitted records.
        onOmitted: undefined,
      },
    )
    if (isComplete) advanceTo(range.to)
    if (missing.size === 0) return isComplete
    if (isComplete && range.endsAtLatest && this.#latest !== undefined)
      return this.#readNewer(range, this.#latest.keysAt(range.partition, missing), visit, pause)
    this.reportLoss(
      `${partitionName(range)} has lost ${counted(missing.size, 'selected record')} during the read, as through compaction. Repeat the command`,
    )
    return isComplete
  }

  /** Visits the first record after a range for each of these keys. A deleted key has none, or a tombstone. */
  async #readNewer(
    range: LogRange,
    keys: Set<string>,
    visit: Visit,
    pause?: Pause,
  ): Promise<boolean> {
    const { topic, partition } = range
    const to = offsetIn(await this.offsetsAt(LATEST, this.options.isolation), topic, partition)
    this.endEpochs.set(partition, -1)
    const visitNewer: Visit = (batch, at, record) => {
      const isWanted = record.key !== null && keys.delete(keyName(record.key))
      return isWanted && record.value !== null ? visit(batch, at, record) : true
    }
    return this.#readAll({ ...range, from: range.to, to }, visitNewer, pause)
  }

  #readAll(
    range: LogRange,
    visit: Visit,
    pause?: Pause,
    options?: Pick<ScanOptions, 'maxFetchBytes' | 'skips' | 'onOmitted'>,
  ): Promise<boolean> {
    return this.scan(range, (scan) => scan.read(visit, pause), options)
  }

  /**
   * Runs a scan to the end of a range, as {@link read} does.
   *
   * @param advance reads from the scan, and is called again after an empty response. It returns false to stop
   */
  async scan(
    range: LogRange,
    advance: (scan: PartitionScan) => Promise<boolean>,
    options?: ScanOptions & { readonly onMissingKeys?: () => void },
  ): Promise<boolean> {
    const { isolation, onDamage, warn } = this.options
    const { endsAtLatest = false, hasNamedEnd = false } = range
    const movingEnd = endsAtLatest || hasNamedEnd ? new MovingEnd(range.to, hasNamedEnd) : undefined
    const onDeleted = (deleted: OffsetRange): void => {
      if (range.startsAtEarliest) warn(deletionWarning(deleted))
      else this.reportLoss(deletionWarning(deleted))
    }
    const scan = new PartitionScan(this.brokers, range, {
      onOmitted: this.omitted.get(range.partition)?.listenerAt(range.from),
      onDeleted,
      ...options,
      prefetched: (await this.#readAhead?.take(range)) ?? [],
      topicId: this.topicId,
      isolation,
      times: testedRange(this.options.times),
      movingEnd,
      onDamage,
    })
    const isComplete = await this.#runScan(scan, advance)
    if (movingEnd?.hasGap) {
      if (options?.onMissingKeys) options.onMissingKeys()
      else warn(missingKeysWarning(partitionName(range)))
    }
    if (isComplete && movingEnd?.isOvertaken) {
      this.reportLoss(
        `${partitionName(range)} is rewritten and compacted faster than it is read, so keys can be missing. Read it faster, or raise its min.compaction.lag.ms`,
      )
    }
    return isComplete
  }

  async #runScan(
    scan: PartitionScan,
    advance: (scan: PartitionScan) => Promise<boolean>,
  ): Promise<boolean> {
    // A new leader, or one that reads from tiered storage, can respond without records for a while.
    let emptyResponses = 0
    while (emptyResponses < MAX_EMPTY_RESPONSES) {
      const { offset } = scan
      const isComplete = await advance(scan)
      await this.#checkEpoch(scan)
      if (!isComplete) return false
      if (scan.offset >= scan.end || (await this.#isRestCompacted(scan))) return true
      emptyResponses = scan.offset > offset ? 1 : emptyResponses + 1
      await sleep(this.brokers.clock, EMPTY_BACKOFF_MS)
    }
    this.reportLoss(
      `skipped ${offsetsText({ ...scan.range, from: scan.offset, to: scan.end })}, for which the leader returns no records. Unless compaction has removed them, repeat the command`,
    )
    return true
  }

  /** Reports selected records that a read omits. */
  reportLoss(message: string): void {
    const { warn, onLoss = warn } = this.options
    onLoss(message)
  }

  /** Reports a log that was truncated ahead of the scan, and has grown again. */
  async #checkEpoch({ range, end, lastEpoch }: PartitionScan): Promise<void> {
    // The records after the first end can have any later epoch.
    if (end > range.to) this.endEpochs.set(range.partition, -1)
    const endEpoch = this.endEpochs.get(range.partition) ?? -1
    if (endEpoch < 0 || lastEpoch <= endEpoch) return
    this.endEpochs.set(range.partition, lastEpoch)
    this.#leaders = undefined
    await this.offsetsAt(LATEST)
    // After a restore of older metadata, a log has epochs that its leader has not reached. No election has caused those.
    if (this.#leaderEpochs.get(range.partition)! < lastEpoch) return
    this.reportLoss(
      `${partitionName(range)} was truncated during the read, as after an unclean leader election, so newer records have replaced some of the selected ones`,
    )
  }

  /** Whether the next batch starts after the range. @throws KafkaError if the log has become shorter */
  async #isRestCompacted({ range, offset, end: to }: PartitionScan): Promise<boolean> {
    const { topic, partition } = range
    // A new leader rejects ListOffsets until it has reached the former high watermark (KIP-207).
    const end = offsetIn(await this.offsetsAt(LATEST), topic, partition)
    if (end < to) throw new TruncationError(range, end, Math.min(end, offset))
    const leader = this.brokers.leader(topic, partition)
    const limits = { isolation: 'read_uncommitted', maxBytes: 1 } as const
    const position = { topic, topicId: this.topicId, partition, offset }
    // The next fetch of the scan handles any error.
    const fetched = await fetchPartition(leader, position, limits).catch(() => undefined)
    if (!fetched?.records || fetched.records.length < HEADER_SIZE) return false
    return baseOffset(fetched.records, 0) >= to
  }

  async #findLeaders(): Promise<LedPartition[]> {
    const { topic } = this.options
    const metadata = await this.brokers.requireTopic(topic, this.topicId)
    const selected = new Set(this.partitions)
    const found = partitionsIn([metadata]).filter((each) => selected.has(each.partition))
    const leaderless = found.find(({ leader }) => leader < 0)
    if (leaderless !== undefined) throw noLeaderError(topic, leaderless.partition)
    return found
  }
}
