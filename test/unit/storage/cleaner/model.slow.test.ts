import { t } from '#tap'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { type Random, seededRandom } from '../../../../src/env/random.ts'
import { CompressionType } from '../../../../src/protocol/records/batch.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../../src/storage/cleaner/cleaner-config.ts'
import type { LogManager } from '../../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { ciOrSoak } from '../../../support/soak.ts'
import {
  BACKOFF_MS,
  type ConsumedRecord,
  clean,
  copyOf,
  endTxn,
  keyed,
  readCommitted,
} from '../../../support/storage/cleaner/cleaner-fixture.ts'
import {
  append,
  logConfig,
  ManualClock,
  MEGABYTE,
  managerOptions,
  manualClocks,
  namesIn,
  startManager,
  TOPIC_ID,
} from '../../../support/storage/storage-fixture.ts'

const SEEDS = ciOrSoak(8, 25)
const STEPS = 250
const KEYS = 12
const PRODUCERS = [11, 12, 13]
const DELETE_RETENTION_MS = 5000
const config = logConfig({
  compact: true,
  delete: false,
  segmentBytes: 1500,
  indexIntervalBytes: 200,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: DELETE_RETENTION_MS,
  fileDeleteDelayMs: 10,
})
const id = { topic: 'pets', partition: 0 }

type BatchState = 'open' | 'committed' | 'aborted'

interface ModelRecord extends ConsumedRecord {
  readonly batch: ModelBatch
}

interface ModelBatch {
  readonly lastOffset: number
  state: BatchState
  /** The delete horizon, set by the first cleaning that retains a tombstone. */
  horizonMs: number | undefined
}

/** An independent model of compaction that follows KIP-98 and KIP-534. */
class Model {
  #records: ModelRecord[] = []

  add(records: readonly ConsumedRecord[], state: BatchState): ModelBatch {
    const lastOffset = records.at(-1)!.offset
    const batch: ModelBatch = { lastOffset, state, horizonMs: undefined }
    for (const record of records) this.#records.push({ ...record, batch })
    return batch
  }

  clean(cleanedTo: number, nowMs: number): void {
    const newest = new Map<string, number>()
    for (const { key, offset, batch } of this.#records) {
      if (offset < cleanedTo && batch.state === 'committed') newest.set(key, offset)
    }
    this.#records = this.#records.filter(({ offset, key, value, batch }) => {
      if (offset >= cleanedTo) return true
      if (batch.state === 'aborted' || offset < newest.get(key)!) return false
      return value !== null || batch.horizonMs === undefined || nowMs < batch.horizonMs
    })
    for (const { offset, value, batch } of this.#records) {
      if (offset < cleanedTo && value === null) batch.horizonMs ??= nowMs + DELETE_RETENTION_MS
    }
  }

  visible(lastStableOffset: number): ConsumedRecord[] {
    return this.#records
      .filter(({ offset, batch }) => offset < lastStableOffset && batch.state === 'committed')
      .map(({ offset, key, value }) => ({ offset, key, value }))
  }

  /** Returns the latest value of each key that is not deleted. */
  latest(lastStableOffset: number): [string, string][] {
    return latestOf(this.visible(lastStableOffset))
  }
}

function latestOf(consumed: readonly ConsumedRecord[]): [string, string][] {
  const values = new Map<string, string | null>()
  for (const { key, value } of consumed) values.set(key, value)
  return [...values].filter((each): each is [string, string] => each[1] !== null).sort()
}

/** Applies random operations to both a log and its model. */
class Fixture {
  readonly clock = new ManualClock()
  readonly model = new Model()
  readonly #sequences = new Map<number, number>()
  readonly #open = new Map<number, ModelBatch[]>()
  #count = 0
  /** The time to add to the clock at the next cleaning. */
  #pendingMs = 0
  readonly random: Random
  disk: MemoryDisk
  readonly dedupeBufferBytes: number

  private constructor(random: Random, disk: MemoryDisk, dedupeBufferBytes: number) {
    this.random = random
    this.disk = disk
    this.dedupeBufferBytes = dedupeBufferBytes
  }

  manager!: LogManager
  log!: Log

  static async create(seed: number, dedupeBufferBytes: number): Promise<Fixture> {
    const fixture = new Fixture(
      seededRandom(seed),
      new MemoryDisk(64 * MEGABYTE),
      dedupeBufferBytes,
    )
    await fixture.boot()
    return fixture
  }

  async boot(disk = this.disk): Promise<void> {
    this.disk = disk
    const options = managerOptions({
      disk,
      clocks: manualClocks(this.clock),
      defaultConfig: config,
      cleanerConfig: () => ({
        ...DEFAULT_CLEANER_CONFIG,
        backoffMs: BACKOFF_MS,
        ioBufferBytes: 1000,
        dedupeBufferBytes: this.dedupeBufferBytes,
      }),
    })
    this.manager = await startManager(options)
    this.log = this.manager.getOrCreateLog(id, { topicId: TOPIC_ID, config })
    this.log.updateHighWatermark(this.log.logEndOffset)
  }

  async step(): Promise<void> {
    const { random } = this
    const kind = random.int(12)
    if (kind < 5) await this.#append(undefined)
    else if (kind < 9) await this.#append(PRODUCERS[random.int(PRODUCERS.length)]!)
    else if (kind < 11) await this.#end(PRODUCERS[random.int(PRODUCERS.length)]!)
    else this.#pendingMs += random.int(2000)
    this.log.updateHighWatermark(this.log.logEndOffset)
  }

  async #append(producerId: number | undefined): Promise<void> {
    const { random, log, clock } = this
    const records = Array.from({ length: 1 + random.int(4) }, () => {
      const value = random.int(4) === 0 ? null : `${this.#count++}`.padEnd(random.int(80), '.')
      return [`key ${random.int(KEYS)}`, value] as const
    })
    const compression = random.int(3) === 0 ? CompressionType.GZIP : CompressionType.NONE
    const options = { timestamp: clock.now(), compression }
    const baseSequence = this.#sequences.get(producerId ?? -1) ?? 0
    const producer = {
      producerId: producerId!,
      producerEpoch: 0,
      baseSequence,
      transactional: true,
    }
    const batch = keyed(records, producerId === undefined ? options : { ...options, ...producer })
    const { firstOffset } = await append(log, batch)
    const consumed = records.map(([key, value], i) => ({ offset: firstOffset + i, key, value }))
    const added = this.model.add(consumed, producerId === undefined ? 'committed' : 'open')
    if (producerId === undefined) return
    this.#sequences.set(producerId, baseSequence + records.length)
    this.#open.set(producerId, [...(this.#open.get(producerId) ?? []), added])
  }

  async #end(producerId: number): Promise<void> {
    const commits = this.random.int(2) === 0
    const timestamp = this.clock.now()
    await endTxn(this.log, commits ? 'COMMIT' : 'ABORT', producerId, { timestamp })
    for (const batch of this.#open.get(producerId) ?? []) {
      batch.state = commits ? 'committed' : 'aborted'
    }
    this.#open.delete(producerId)
  }

  async clean(): Promise<void> {
    const before = (this.log as PartitionLog).cleanedTo
    // Advance the clock only here, so that the model observes every cleaning.
    await clean(this.log, this.clock, BACKOFF_MS + this.#pendingMs)
    this.#pendingMs = 0
    const { cleanedTo } = this.log as PartitionLog
    if (cleanedTo !== undefined && cleanedTo !== before)
      this.model.clean(cleanedTo, this.clock.now())
  }

  read(): Promise<ConsumedRecord[]> {
    return readCommitted(this.log, 100 + this.random.int(3000))
  }

  producers(): unknown {
    return this.log
      .activeProducers()
      .map(({ producerId, producerEpoch, lastSequence }) => [
        producerId,
        producerEpoch,
        lastSequence,
      ])
      .sort()
  }
}

t.test('a compacted log matches the model, including offsets', async (t) => {
  let cleanings = 0
  for (let seed = 1; seed <= SEEDS; seed++) {
    const fixture = await Fixture.create(seed, MEGABYTE)
    for (let i = 1; i <= STEPS; i++) {
      await fixture.step()
      if (fixture.random.int(25) !== 0) continue
      await fixture.clean()
      cleanings++
      const expected = fixture.model.visible(fixture.log.lastStableOffset)
      const found = await fixture.read()
      if (JSON.stringify(found) !== JSON.stringify(expected)) {
        t.strictSame(found, expected, `seed ${seed}, step ${i}`)
        return
      }
      if (fixture.random.int(3) === 0) {
        await fixture.manager.close()
        await fixture.boot()
      }
    }
    await fixture.manager.close()
  }
  t.ok(cleanings > 4 * SEEDS)
})

t.test('a small offset map reaches the same result in several passes', async (t) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const fixture = await Fixture.create(seed, 5 * 24)
    for (let i = 1; i <= STEPS; i++) {
      await fixture.step()
      if (fixture.random.int(40) !== 0) continue
      await fixture.clean()
      const expected = fixture.model.latest(fixture.log.lastStableOffset)
      t.strictSame(latestOf(await fixture.read()), expected, `seed ${seed}, step ${i}`)
    }
    await fixture.manager.close()
  }
})

t.test('the producer state of a compacted log can be rebuilt from its batches', async (t) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const fixture = await Fixture.create(seed, MEGABYTE)
    for (let i = 1; i <= STEPS; i++) {
      await fixture.step()
      if (fixture.random.int(30) === 0) await fixture.clean()
    }
    const expected = fixture.producers()
    const visible = await fixture.read()
    const crashed = copyOf(fixture.disk)
    for (const name of namesIn(crashed, '/data/pets-0')) {
      if (name.endsWith('.snapshot')) crashed.remove(`/data/pets-0/${name}`)
    }
    await fixture.manager.close()
    await fixture.boot(crashed)
    t.strictSame(fixture.producers(), expected, `seed ${seed}`)
    t.strictSame(await fixture.read(), visible, `seed ${seed}`)
    await fixture.manager.close()
  }
})
