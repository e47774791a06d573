import assert from 'node:assert/strict'
import type { Disk } from '../../../src/env/disk/disk.ts'
import type { Random } from '../../../src/env/random.ts'
import type { Clock } from '../../../src/env/time/clock.ts'
import { ErrorCode, type KafkaError } from '../../../src/protocol/errors.ts'
import { setBaseOffset, setPartitionLeaderEpoch } from '../../../src/protocol/records/batch.ts'
import {
  buildEndTxnMarker,
  ControlRecordType,
} from '../../../src/protocol/records/control-records.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import { LeaderEpochCache } from '../../../src/storage/log/leader-epoch-cache.ts'
import {
  type AppendCallback,
  AppendOrigin,
  type CommittedSlice,
} from '../../../src/storage/log/log.ts'
import type { LogConfig } from '../../../src/storage/log/log-config.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import type { LogSegment } from '../../../src/storage/segment/segment.ts'
import { keyed } from '../../support/storage/cleaner/cleaner-fixture.ts'
import { verify } from '../../support/storage/storage-fixture.ts'
import type { Variation } from '../../support/variation.ts'
import { LogModel, type ModelBatch } from './log-model.ts'

export const RETENTION_MS = 200
const KEYS = 6
const PRODUCERS = 3

export interface World {
  readonly random: Random
  readonly variation: Variation
  readonly clock: Clock
  /** Records that something happened, for the trace and for coverage. */
  note(event: string, detail?: string): void
  /** Registers an operation that must complete. A rejection fails the simulation. */
  track(operation: Promise<unknown>): void
}

interface Truncation {
  /** The first offset that is removed. */
  readonly from: number
  /** The new log start offset of a full truncation. */
  readonly restartAt?: number
}

export const pick = <T>(random: Random, values: readonly T[]): T =>
  values[random.int(values.length)]!

/** One topic's log across restarts. Applies each operation to log and model, and compares them. */
export class CheckedLog {
  log!: PartitionLog
  /** The log end offset at each startup. */
  readonly openedAt = new Set<number>()
  readonly #model = new LogModel()
  #disk!: Disk
  #epoch = 0
  #highestEpoch = 0
  /** The truncation in progress. One that fails stays here until recovery. */
  #truncation: Truncation | undefined
  readonly #pastTruncations: Truncation[] = []
  /** As in Kafka, a crash can undo an advance of the log start, but the deleted epochs stay deleted. */
  #epochsKnownFrom = 0
  #checkedState = ''
  #isDeleted = false
  /** The segments at the previous check. */
  #segments: readonly LogSegment[] = []
  private readonly world: World
  readonly topic: string
  readonly topicId: string
  config: LogConfig

  constructor(world: World, topic: string, topicId: string, config: LogConfig) {
    this.world = world
    this.topic = topic
    this.topicId = topicId
    this.config = config
  }

  get isTruncating(): boolean {
    return this.#truncation !== undefined
  }

  /** Opens the log as the replica manager does, and checks what recovery has left. */
  open(manager: LogManager, disk: Disk): void {
    const { topic, topicId, config } = this
    const foundId = manager.log(topic, 0)?.topicId
    if (foundId !== undefined && foundId !== topicId) manager.deleteLog(topic, 0)
    this.log = manager.getOrCreateLog({ topic, partition: 0 }, { topicId, config }) as PartitionLog
    this.#disk = disk
    const model = this.#model
    const { logStartOffset: start, logEndOffset: end } = this.log
    const { from = Infinity, restartAt = 0 } = this.#truncation ?? {}
    this.openedAt.add(end)
    this.#note('open', `${start} to ${end}`)
    assert.ok(start <= Math.max(model.startOffset, restartAt), `the log start rose to ${start}`)
    assert.ok(end <= Math.max(model.nextOffset, restartAt), `the log end rose to ${end}`)
    model.checkComplete(this.#scan().records, start, Math.min(model.writtenOffset, from))
    if (end < model.nextOffset) this.#note('unflushed records lost')
    this.#epochsKnownFrom = Math.min(end, Math.max(this.#epochsKnownFrom, model.startOffset))
    model.truncateTo(end)
    model.startOffset = start
    this.#truncation = undefined
    this.#followAnyLeader()
    this.check()
    this.checkContent()
  }

  onPowerLoss(): void {
    this.#model.writtenOffset = this.#model.durableOffset
  }

  onCleanShutdown(): void {
    this.#model.durableOffset = this.#model.writtenOffset
  }

  delete(manager: LogManager): void {
    this.#note('delete topic')
    this.#isDeleted = true
    manager.deleteLog(this.topic, 0)
  }

  configure(config: LogConfig): void {
    this.#note('configure', `compact ${config.compact}, delete ${config.delete}`)
    this.config = config
    this.log.config = config
  }

  produce(): void {
    const { random, clock } = this.world
    const timestamp = Math.floor(clock.now()) - (random.int(3) === 0 ? 10 * RETENTION_MS : 0)
    const records = Array.from({ length: 1 + random.int(3) }, () => {
      const value = `${random.int(1e9)}`.padEnd(10 + random.int(60), '.')
      return [`${random.int(KEYS)}`, random.int(12) === 0 ? null : value] as const
    })
    if (random.int(5) >= 2) {
      this.#append(keyed(records, { timestamp }), timestamp)
      return
    }
    const producerId = random.int(PRODUCERS)
    const known = this.log.activeProducers().find((each) => each.producerId === producerId)
    const baseSequence = (known?.lastSequence ?? -1) + 1
    const options = { timestamp, producerId, producerEpoch: 0, baseSequence, transactional: true }
    this.#append(keyed(records, options), timestamp, producerId)
  }

  endTransaction(): void {
    const { random, clock } = this.world
    const open = this.#model.transactions.filter(({ end }) => !end)
    if (open.length === 0) return
    const { producerId } = pick(random, open)
    const marker = pick(random, ['COMMIT', 'ABORT'] as const)
    const timestamp = Math.floor(clock.now())
    const fields = { producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp }
    const batch = buildEndTxnMarker({ type: ControlRecordType[marker], ...fields })
    this.#append(batch, timestamp, producerId, marker)
  }

  #append(batch: Buffer, timestamp: number, producerId?: number, marker?: ModelBatch['marker']) {
    const { log, config } = this
    const { random } = this.world
    const model = this.#model
    assert.equal(log.nextOffset, model.nextOffset, 'the next offset')
    const done: AppendCallback = this.#callback(() => {
      if (duplicate) return
      model.writtenOffset = lastOffset + 1
      if (config === this.config && config.flushMessages === 1) model.durableOffset = lastOffset + 1
    })
    const asFollower = random.int(4) === 0
    // A follower of a compacted leader receives gaps, whatever the cleanup policy is by now.
    setBaseOffset(batch, 0, log.nextOffset + pick(random, [0, 0, 3]))
    setPartitionLeaderEpoch(batch, 0, this.#epoch)
    const origin = marker ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT
    const { firstOffset, lastOffset, duplicate } = asFollower
      ? log.appendAsFollower(batch, done)
      : log.append(batch, this.#epoch, origin, done, { guard: verify(log, batch) })
    this.#note(
      marker ?? 'append',
      `${firstOffset}-${lastOffset} epoch ${this.#epoch} producer ${producerId}`,
    )
    // A producer whose state the log has dropped restarts at sequence 0, so it can repeat a sequence.
    if (duplicate) model.checkDuplicate(batch, producerId, firstOffset)
    else model.append(batch, timestamp, producerId, marker)
  }

  becomeLeader(): void {
    this.#epoch = ++this.#highestEpoch
    this.#note('become leader', `${this.#epoch}`)
    this.log.assignEpochStartOffset(this.#epoch, this.log.nextOffset)
  }

  /** The next leader's records may have an older epoch than the ones that were just removed. */
  #followAnyLeader(): void {
    const last = Math.max(this.#model.batches.at(-1)?.epoch ?? 0, this.log.latestEpoch ?? 0)
    this.#epoch = last + this.world.random.int(this.#highestEpoch - last + 1)
  }

  advanceHighWatermark(): void {
    const { log } = this
    const lags = this.world.random.int(3) === 0
    log.updateHighWatermark(lags ? this.#boundaryFrom(log.highWatermark) : log.logEndOffset)
    this.#note('high watermark', `${log.highWatermark}`)
  }

  flush(): void {
    const model = this.#model
    const end = this.#trackUntruncatedEnd(this.log.logEndOffset)
    this.#note('flush')
    this.log.flush(
      this.#callback(() => {
        model.durableOffset = Math.max(model.durableOffset, end())
      }),
    )
  }

  deleteRecords(): void {
    if (!this.config.delete) return
    const offset = this.#offsetUpTo(this.log.highWatermark)
    this.#note('delete records', `${offset}`)
    this.log.advanceLogStartOffset(offset)
    this.#model.startOffset = offset
  }

  /** Truncates as a follower does; below the high watermark as after an unclean election. */
  truncate(): void {
    const isUnclean = this.world.random.int(4) === 0
    const from = this.#boundaryFrom(
      isUnclean ? this.log.logStartOffset - 5 : this.log.highWatermark,
    )
    this.#note('truncate', `${from}`)
    this.log.truncateTo(from, this.#beginTruncation({ from }))
  }

  truncateFully(): void {
    const restartAt = this.log.nextOffset + this.world.random.int(5)
    this.#note('truncate fully', `${restartAt}`)
    this.log.truncateFullyAndStartAt(restartAt, this.#beginTruncation({ from: 0, restartAt }))
  }

  #beginTruncation(truncation: Truncation) {
    const model = this.#model
    const { from, restartAt } = truncation
    this.#truncation = truncation
    model.expectRebuild()
    return this.#callback(() => {
      this.#note('truncated')
      this.#epochsKnownFrom = Math.min(this.#epochsKnownFrom, from)
      model.truncateTo(from)
      if (restartAt !== undefined) {
        model.truncateTo(restartAt)
        model.startOffset = restartAt
      }
      this.#pastTruncations.push(truncation)
      this.#truncation = undefined
      this.#followAnyLeader()
      // Apache Kafka trusts this file when it opens the directory after a crash.
      const stored = new LeaderEpochCache(this.#disk, this.log.files.epochs.path)
      // A log without segments has no directory. The path may still belong to a deleted topic.
      if (this.log.segmentCount > 0) stored.load()
      assert.ok(
        stored.entries.every(({ startOffset }) => startOffset < from),
        'a truncated epoch is still checkpointed',
      )
      this.checkContent()
    })
  }

  async read(): Promise<void> {
    const { log } = this
    const { random } = this.world
    const model = this.#model
    const isCommitted = random.int(3) > 0
    const upTo = isCommitted ? log.lastStableOffset : log.logEndOffset
    const from = random.int(2) === 0 ? log.logStartOffset : this.#offsetUpTo(upTo)
    const maxBytes = pick(random, [1, 300, 10_000])
    const untruncatedEnd = this.#trackUntruncatedEnd(upTo)
    try {
      const slice = await log[isCommitted ? 'readCommitted' : 'read'](from, maxBytes, upTo, true)
      const { batches, records } = model.identify(slice.records)
      const last = batches.at(-1)?.lastOffset
      assert.ok((last ?? -1) < upTo, `a read up to ${upTo} returned offset ${last}`)
      const readable = Math.min(untruncatedEnd(), isCommitted ? log.lastStableOffset : Infinity)
      model.checkComplete(records, from, last === undefined ? readable : last + 1)
      if (isCommitted) {
        const { abortedTransactions } = slice as CommittedSlice
        model.checkIsolation(records, from, abortedTransactions)
        if (abortedTransactions.length > 0) this.#note('aborted records read')
      }
      slice.release()
    } catch (error) {
      const isDeleted =
        (error as KafkaError).code === ErrorCode.OFFSET_OUT_OF_RANGE && from < log.logStartOffset
      if (isDeleted) this.#note('read overtaken by retention')
      else if (error !== log.availability.failure) throw error
    }
  }

  /** Looks up a timestamp, and the largest timestamp. */
  async search(): Promise<void> {
    const { log } = this
    const timestamp = Math.floor(this.world.clock.now()) - this.world.random.int(RETENTION_MS)
    const untruncatedEnd = this.#trackUntruncatedEnd(log.logEndOffset)
    try {
      const [found, max] = await Promise.all([
        log.offsetForTimestamp(timestamp),
        log.offsetForMaxTimestamp(),
      ])
      assert.ok((found?.timestamp ?? Infinity) >= timestamp, 'a search returned an older record')
      for (const { offset, batch } of this.#model.required(log.logStartOffset, untruncatedEnd())) {
        const isSkipped = offset < (found?.offset ?? Infinity) && batch.timestamp >= timestamp
        assert.ok(!isSkipped, `a search skipped offset ${offset}`)
        assert.ok(
          batch.timestamp <= (max?.timestamp ?? -1),
          `offset ${offset} is newer than the maximum`,
        )
      }
    } catch (error) {
      if (error !== log.availability.failure) throw error
    }
  }

  /** Checks the offsets. Runs after every event. */
  check(): void {
    const { log, config } = this
    const model = this.#model
    const { logStartOffset: start, lastStableOffset: stable, highWatermark, logEndOffset } = log
    const offsets = [start, stable, highWatermark, logEndOffset, log.nextOffset]
    const state = `${offsets} ${log.recoveryPoint} ${config.compact} ${this.isTruncating}`
    if (state === this.#checkedState) return
    this.#checkedState = state
    assert.ok(
      offsets.every((offset, i) => offset >= (offsets[i - 1] ?? 0)),
      `unordered offsets: ${offsets}`,
    )
    assert.ok(
      log.recoveryPoint <= logEndOffset || log.offline,
      'the recovery point is after the log end',
    )
    if (!this.isTruncating) {
      model.durableOffset = Math.max(model.durableOffset, log.recoveryPoint)
      if (start !== model.startOffset) this.#checkRetention()
    }
    this.#segments = [...log.files.segments.all]
    const [lowest, highest] = model.lastStableRange(start, highWatermark)
    assert.ok(
      lowest <= stable && stable <= highest,
      `last stable offset ${stable} of ${this.topic} is not within ${lowest} to ${highest}`,
    )
    if (config.compact) model.allowCompaction(stable)
  }

  #checkRetention(): void {
    const { logStartOffset: start, files } = this.log
    const { retentionMs, retentionBytes } = this.config
    const model = this.#model
    this.#note('retention', `${start}`)
    const cutoffMs = this.world.clock.now() - retentionMs
    const segments = [
      ...this.#segments.filter(({ baseOffset }) => baseOffset < start),
      ...files.segments.all.filter(({ baseOffset }) => baseOffset >= start),
    ]
    // `retention.bytes` applies first. The deleted records after that point must have expired.
    const firstBySize = segments.findLast(
      (_, i) =>
        retentionBytes >= 0 &&
        segments.slice(i).reduce((sum, { size }) => sum + size, 0) >= retentionBytes,
    )
    const startBySize = Math.max(model.startOffset, firstBySize?.baseOffset ?? 0)
    const isExcess = start <= startBySize
    const isExpired =
      retentionMs >= 0 &&
      model.required(startBySize, start).every(({ batch }) => batch.timestamp < cutoffMs)
    const isAllowed = start > model.startOffset && this.config.delete && (isExpired || isExcess)
    assert.ok(isAllowed, `the log start moved from ${model.startOffset} to ${start}`)
    model.startOffset = start
  }

  /** Compares all segments and leader epochs with the model. No append may be in flight. */
  checkContent(): void {
    const { log } = this
    const model = this.#model
    const { batches, records } = this.#scan()
    assert.equal(log.logEndOffset, model.nextOffset, 'the log end offset')
    model.checkComplete(records, log.logStartOffset, log.logEndOffset)
    model.checkCompaction(records)
    for (const { lastOffset, epoch } of batches) {
      if (lastOffset < Math.max(log.logStartOffset, this.#epochsKnownFrom)) continue
      assert.equal(
        log.epochForOffset(lastOffset),
        epoch,
        `the leader epoch of offset ${lastOffset}`,
      )
    }
    if (model.records.some((each) => each.offset >= log.logStartOffset && !records.has(each))) {
      this.#note('records compacted')
    }
  }

  #scan() {
    const contents = this.log.files.segments.all.map(({ file, visibleSize }) => {
      const bytes = Buffer.alloc(visibleSize)
      assert.equal(file.readSync(bytes, 0, visibleSize, 0), visibleSize)
      return bytes
    })
    return this.#model.identify(Buffer.concat(contents))
  }

  /** Returns a callback that must be called, and with an error only if the log is offline. */
  #callback(onSuccess: () => void): (error: Error | null) => void {
    let callback!: (error: Error | null) => void
    const called = new Promise<void>((resolve, reject) => {
      callback = (error) => {
        try {
          if (error !== null && !this.log.offline) throw error
          if (error === null && !this.#isDeleted) onSuccess()
          resolve()
        } catch (failure) {
          reject(failure)
        }
      }
    })
    this.world.track(called)
    return callback
  }

  /** Returns a function that reports how much of the log before `end` no truncation has touched since. */
  #trackUntruncatedEnd(end: number): () => number {
    const count = this.#pastTruncations.length
    return () => {
      const since = [...this.#pastTruncations.slice(count), this.#truncation]
      return Math.min(end, ...since.map((each) => each?.from ?? Infinity))
    }
  }

  #boundaryFrom(lowest: number): number {
    const { logEndOffset } = this.log
    const starts = this.#model.batches.map(({ baseOffset }) => baseOffset)
    const inRange = starts.filter((offset) => offset >= lowest && offset < logEndOffset)
    return pick(this.world.random, [...inRange, logEndOffset])
  }

  #offsetUpTo(highest: number): number {
    const { logStartOffset } = this.log
    return logStartOffset + this.world.random.int(highest - logStartOffset + 1)
  }

  #note(event: string, detail = ''): void {
    this.world.note(event, `${this.topic} ${detail}`)
  }
}
