import t from 'tap'
import type { Disk } from '../../../src/env/disk.js'
import { type Logger, silentLogger } from '../../../src/env/logger.js'
import { type Random, seededRandom } from '../../../src/env/random.js'
import { KafkaError } from '../../../src/protocol/errors.js'
import { DEFAULT_CLEANER_CONFIG } from '../../../src/storage/cleaner/cleaner-config.js'
import { offsetOfFile } from '../../../src/storage/file-names.js'
import { AppendOrigin } from '../../../src/storage/log.js'
import type { LogConfig } from '../../../src/storage/log-config.js'
import type { LogManager } from '../../../src/storage/log-manager.js'
import type { PartitionLog } from '../../../src/storage/partition-log.js'
import { keyed } from './cleaner/cleaner-fixture.js'
import { type Known, KnownTopic, recordsOf } from './known-topic.js'
import { SimulatedMachine } from './simulated-machine.js'
import { logConfig, namesIn } from './storage-fixture.js'

const SEEDS = 20
const LIVES = 3
const STEPS = 150
const KEYS = 5
const RETENTION_MS = 200
const DELETE_DELAY_MS = 40
const UPKEEP_MS = 15
/** All that was begun has ended by then. */
const QUIET_MS = 1500

const common = {
  segmentBytes: 700,
  indexIntervalBytes: 100,
  fileDeleteDelayMs: DELETE_DELAY_MS,
  minCleanableDirtyRatio: 0,
  retentionMs: RETENTION_MS,
}
const POLICIES: Readonly<Record<string, LogConfig>> = {
  delete: logConfig(common),
  small: logConfig({ ...common, retentionMs: -1, retentionBytes: 1500, segmentIndexBytes: 24 }),
  compact: logConfig({ ...common, compact: true, delete: false }),
  both: logConfig({ ...common, compact: true }),
  changing: logConfig({ ...common, compact: true }),
}

/** A node whose upkeep runs all the time, while its logs are written, cut, read and deleted. */
class Story {
  readonly #machine: SimulatedMachine
  readonly #random: Random
  readonly #topics = Object.entries(POLICIES).map(([name, config]) => new KnownTopic(name, config))
  readonly #complaints: string[] = []
  #manager!: LogManager
  #disk!: Disk
  #values = 0
  #life = 0
  readonly #slowestMs: number
  #isDiskFailing = false
  #unanswered = 0

  constructor(seed: number) {
    this.#random = seededRandom(seed)
    this.#machine = new SimulatedMachine(this.#random)
    this.#slowestMs = 1 + this.#random.int(8)
    this.#machine.diskBehaviour = { slowestMs: this.#slowestMs, failure: 0 }
  }

  async run(): Promise<void> {
    for (this.#life = 0; this.#life < LIVES; this.#life++) {
      await this.#boot()
      for (let i = 0; i < STEPS; i++) {
        await this.#step()
        for (const topic of this.#topics) this.#check(topic)
        this.#complain()
      }
      if (this.#random.int(4) === 0) await this.#loseDisk()
      else await this.#endWell()
      this.#complain()
      this.#machine.crash()
    }
  }

  async #endWell(): Promise<void> {
    // No more expires, and what is under way has time to end.
    const unbounded = { retentionMs: -1, retentionBytes: -1 }
    for (const { log } of this.#topics) log.config = { ...log.config, ...unbounded }
    await this.#machine.wait(QUIET_MS)
    this.#checkFiles()
    for (const topic of this.#topics) await this.#checkWhole(topic)
    if (this.#random.int(2) === 0) return
    await this.#machine.finish(this.#manager.close())
    for (const topic of this.#topics) topic.safeTo = topic.log.logEndOffset
  }

  /** Whoever waits for something hears that it has failed, and the manager can be closed. */
  async #loseDisk(): Promise<void> {
    const behaviour = { slowestMs: this.#slowestMs, failure: 0 }
    this.#machine.diskBehaviour = { ...behaviour, failure: 0.2 }
    this.#isDiskFailing = true
    for (let i = 0; i < STEPS / 3; i++) await this.#step()
    await this.#machine.finish(this.#manager.close())
    // A log that was deleted isn't waited for.
    await this.#machine.wait(this.#slowestMs * 4)
    if (this.#unanswered > 0) throw new Error(`${this.#unanswered} appends were never answered`)
    this.#isDiskFailing = false
    this.#machine.diskBehaviour = behaviour
  }

  async #boot(): Promise<void> {
    const { manager, disk } = await this.#machine.boot({
      logger: this.#logger,
      configOf: (topic) => POLICIES[topic],
      retentionCheckIntervalMs: UPKEEP_MS,
      checkpointIntervalMs: UPKEEP_MS,
      cleanerConfig: () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: UPKEEP_MS }),
    })
    this.#manager = manager
    this.#disk = disk
    for (const topic of this.#topics) {
      topic.open(manager)
      const { logEndOffset } = topic.log
      topic.openedAt.add(logEndOffset)
      if (logEndOffset < topic.lowestSafeEnd) {
        throw new Error(`${topic.name} ends at ${logEndOffset}, but was safe to ${topic.safeTo}`)
      }
      topic.forgetFrom(logEndOffset)
    }
  }

  get #logger(): Logger {
    const complain = (fields: Record<string, unknown>, message: string): void => {
      this.#complaints.push(`${message}: ${JSON.stringify(fields)}`)
    }
    // What a crash has cut off is said, and right.
    const warn = (fields: Record<string, unknown>, message: string): void => {
      if (!message.startsWith('the log was cut')) complain(fields, message)
    }
    const error = (fields: Record<string, unknown>, message: string): void => {
      if (!this.#isDiskFailing) complain(fields, message)
    }
    return { ...silentLogger, warn, error }
  }

  #complain(): void {
    if (this.#complaints.length > 0) throw new Error(this.#complaints.join('\n'))
  }

  async #step(): Promise<void> {
    const topic = this.#topics[this.#random.int(this.#topics.length)]!
    const kind = this.#random.int(100)
    try {
      if (kind < 55) this.#append(topic)
      else if (kind < 85) for (let i = this.#random.int(12); i > 0; i--) await this.#machine.next()
      else if (kind < 87) topic.log.roll()
      else if (kind < 89) this.#flush(topic)
      else if (kind < 92) this.#deleteRecords(topic)
      else if (kind < 94) this.#search(topic)
      else if (kind < 96) this.#truncate(topic)
      else if (kind < 97) this.#truncateFully(topic)
      else if (kind < 98) topic.recreate(this.#manager)
      else if (kind < 99) this.#changePolicy()
      else await this.#machine.wait(RETENTION_MS / 2)
    } catch (error) {
      const isBeingCut = (error as Error).message.endsWith('not open for writing')
      if (!(error instanceof KafkaError) || !(isBeingCut || this.#isDiskFailing)) throw error
    }
  }

  #append({ log, records }: KnownTopic): void {
    const random = this.#random
    const now = this.#machine.clock.now()
    const timestamp = random.int(3) === 0 ? now - 10 * RETENTION_MS : now
    const added = Array.from({ length: 1 + random.int(3) }, (_, i): Known => {
      const value = `${this.#values++}`.padEnd(10 + random.int(90), '.')
      return {
        isFirstOfBatch: i === 0,
        key: `${random.int(KEYS)}`,
        value,
        timestamp,
        isStale: false,
      }
    })
    const batch = keyed(
      added.map(({ key, value }) => [key, value]),
      { timestamp },
    )
    log.append(batch, 1, AppendOrigin.CLIENT, (error, { firstOffset }) => {
      this.#unanswered--
      if (error !== null) return
      for (const [i, record] of added.entries()) {
        for (const older of records.values()) if (older.key === record.key) older.isStale = true
        records.set(firstOffset + i, record)
      }
      log.updateHighWatermark(log.logEndOffset)
    })
    this.#unanswered++
  }

  #changePolicy(): void {
    const { log } = this.#topics.find(({ name }) => name === 'changing')!
    const isCompacted = this.#random.int(2) === 0
    log.config = {
      ...log.config,
      compact: isCompacted,
      delete: !isCompacted || this.#random.int(2) === 0,
    }
  }

  #flush(topic: KnownTopic): void {
    const { log } = topic
    const end = log.logEndOffset
    const { cuts, cutsBegun } = topic
    log.flush((error) => {
      const isSame = log === topic.log && cuts === 0 && cutsBegun === topic.cutsBegun
      if (error === null && isSame) topic.safeTo = Math.max(topic.safeTo, end)
    })
  }

  #deleteRecords(topic: KnownTopic): void {
    const { log } = topic
    if (!log.config.delete) return
    const offset = log.logStartOffset + this.#random.int(log.highWatermark - log.logStartOffset + 1)
    log.advanceLogStartOffset(offset)
    topic.deletedTo = Math.max(topic.deletedTo, offset)
  }

  #search({ log }: KnownTopic): void {
    const timestamp = this.#machine.clock.now() - this.#random.int(RETENTION_MS)
    const report = (error: Error): void => {
      if (!log.offline) this.#complaints.push(`search: ${error.stack}`)
    }
    log.offsetForTimestamp(timestamp).catch(report)
    log.offsetForMaxTimestamp().catch(report)
  }

  #truncate(topic: KnownTopic): void {
    const { log } = topic
    // What has been committed, and so compacted, is never cut off.
    const first = Math.max(log.logStartOffset, (log as PartitionLog).cleanedTo ?? 0)
    const batches = [...topic.records].filter(([offset, { isFirstOfBatch }]) => {
      return isFirstOfBatch && offset >= first
    })
    if (batches.length === 0) return
    const [offset] = batches[this.#random.int(batches.length)]!
    topic.beginCut(offset)
    log.truncateTo(offset, (error) => {
      if (log !== topic.log) return
      topic.cuts--
      if (error === null) topic.forgetFrom(offset)
    })
  }

  #truncateFully(topic: KnownTopic): void {
    const { log } = topic
    const offset = log.logEndOffset + this.#random.int(5)
    topic.beginCut(0)
    log.truncateFullyAndStartAt(offset, (error) => {
      if (log !== topic.log) return
      topic.cuts--
      if (error !== null) return
      topic.forgetFrom(0)
      topic.deletedTo = offset
    })
  }

  /** What holds at any moment. */
  #check(topic: KnownTopic): void {
    const { log, name } = topic
    const { logStartOffset, highWatermark, logEndOffset, nextOffset, recoveryPoint } = log
    const offsets = [logStartOffset, highWatermark, logEndOffset, nextOffset]
    const { all } = (log as PartitionLog).files.segments
    const isOrdered = offsets.every((offset, i) => i === 0 || offsets[i - 1]! <= offset)
    if (!isOrdered || recoveryPoint > logEndOffset) {
      throw new Error(`${name} has the offsets ${offsets}, recovery point ${recoveryPoint}`)
    }
    if ((all[0]?.baseOffset ?? logStartOffset) > logStartOffset) {
      throw new Error(`${name} starts at ${logStartOffset}, its segments at ${all[0]?.baseOffset}`)
    }
    this.#checkEarliest(topic)
  }

  /** Who begins at the earliest offset gets something, if there is anything. */
  #checkEarliest(topic: KnownTopic): void {
    const { log, name, records } = topic
    const { logStartOffset, highWatermark } = log
    if (logStartOffset === highWatermark || log.offline || topic.cuts > 0) return
    const fail = (why: unknown): void => {
      const isThere = log.logStartOffset === logStartOffset && records.has(logStartOffset)
      if (isThere && !log.offline && topic.cuts === 0) {
        this.#complaints.push(`${name} can't be read at its start ${logStartOffset}: ${why}`)
      }
    }
    const read = async (): Promise<void> => {
      const slice = await log.read(logStartOffset, 1, highWatermark, true)
      if (slice.records.length === 0 && !topic.config.compact) fail('there is nothing')
      slice.release()
    }
    read().catch(fail)
  }

  /** Nothing acknowledged is missing but what retention, compaction or a request has taken. */
  async #checkWhole({ log, name, records, deletedTo, config }: KnownTopic): Promise<void> {
    const found = await this.#machine.finish(recordsOf(log))
    const youngest = await this.#machine.finish(log.offsetForMaxTimestamp())
    const largest = Math.max(...[...found.values()].map(({ timestamp }) => timestamp))
    // The youngest of a segment may be before the log's start, in Kafka too.
    const isBeforeStart = youngest !== undefined && youngest.offset < log.logStartOffset
    const hasIt = found.size === 0 || found.get(youngest?.offset ?? -1)?.timestamp === largest
    if (!hasIt && !isBeforeStart) {
      throw new Error(`${name} has its youngest record, of ${largest}, not at ${youngest?.offset}`)
    }
    const now = this.#machine.clock.now()
    for (const [offset, record] of records) {
      const seen = found.get(offset)?.value
      if (seen !== undefined && seen !== record.value) {
        throw new Error(`${name} has ${seen} at ${offset}, not ${record.value}`)
      }
      if (seen !== undefined || offset < deletedTo) continue
      const isExpired = config.delete && now - record.timestamp > RETENTION_MS
      const mayBeGone =
        (config.compact && record.isStale) ||
        (config.retentionMs >= 0 && isExpired && offset < log.logStartOffset) ||
        (config.retentionBytes >= 0 && offset < log.logStartOffset)
      if (!mayBeGone) {
        throw new Error(
          `${name} has lost ${offset}; it is ${log.logStartOffset} to ${log.logEndOffset}`,
        )
      }
    }
  }

  /** What was on its way out is gone, and nothing is left half done. */
  #checkFiles(): void {
    for (const { name, isDirectory } of this.#disk.list('/data') ?? []) {
      const names = isDirectory ? namesIn(this.#disk, `/data/${name}`) : []
      const logs = new Set(names.filter((file) => file.endsWith('.log')).map(offsetOfFile))
      const topic = this.#topics.find((topic) => name === `${topic.name}-0`)
      const left = names.filter((file) => {
        if (/\.(deleted|cleaned|swap|tmp)$/.test(file)) return true
        const offset = offsetOfFile(file)
        // A clean stop leaves a snapshot of the end, wherever that is.
        return offset !== undefined && !logs.has(offset) && !topic?.openedAt.has(offset)
      })
      if (left.length > 0 || name.endsWith('-delete')) {
        throw new Error(`after ${QUIET_MS} ms there is still ${name} with ${left.join()}`)
      }
    }
  }
}

t.test('jobs and appends leave a log whole, in whatever order they come', async (t) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    try {
      await new Story(seed).run()
    } catch (error) {
      t.fail(`seed ${seed}: ${(error as Error).stack}`)
    }
  }
  t.pass(`${SEEDS} seeds`)
})
