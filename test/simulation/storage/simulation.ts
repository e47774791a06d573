import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import type { Disk } from '../../../src/env/disk/disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { type Random, randomUuid, seededRandom } from '../../../src/env/random.ts'
import type { DiskPlatform } from '../../../src/env/simulated/simulated-disk.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../src/storage/cleaner/cleaner-config.ts'
import type { LogManager, LogManagerOptions } from '../../../src/storage/directories/log-manager.ts'
import { offsetOfFile } from '../../../src/storage/file-names.ts'
import type { LogConfig } from '../../../src/storage/log/log-config.ts'
import { SimulatedMachine } from '../../support/storage/simulated-machine.ts'
import { logConfig, namesIn } from '../../support/storage/storage-fixture.ts'
import { Variation } from '../../support/variation.ts'
import { CheckedLog, pick, RETENTION_MS, type World } from './checked-log.ts'
import { REGIONS, readRegionSlowly } from './region-reads.ts'

const TOPICS = ['a', 'b']
const RESTARTS = 6
const MAX_STEPS = 400
const MAINTENANCE_MS = 15
const NEVER = Number.MAX_SAFE_INTEGER
/** Virtual time after which background work counts as stuck. */
const SETTLE_TIMEOUT_MS = 20_000

function randomConfig(random: Random): LogConfig {
  const policy = pick(random, ['delete', 'compact', 'compact', 'both'])
  return logConfig({
    compact: policy !== 'delete',
    delete: policy !== 'compact',
    segmentBytes: pick(random, [400, 700, 3000]),
    segmentIndexBytes: pick(random, [36, 1024]),
    indexIntervalBytes: 100,
    retentionMs: pick(random, [-1, RETENTION_MS]),
    retentionBytes: pick(random, [-1, -1, 1500]),
    flushMessages: pick(random, [1, 5, NEVER, NEVER]),
    flushMs: pick(random, [10, NEVER, NEVER]),
    fileDeleteDelayMs: pick(random, [0, 40]),
    deleteRetentionMs: pick(random, [0, 50, 60_000]),
    minCleanableDirtyRatio: 0,
  })
}

/** A node whose logs are used, reconfigured and deleted while it is killed and loses power. */
class StorageSimulation implements World {
  readonly events = new Set<string>()
  readonly random: Random
  readonly variation: Variation
  readonly #machine: SimulatedMachine
  readonly #logs: CheckedLog[]
  readonly #inFlight = new Set<Promise<unknown>>()
  readonly #slowestMs: number
  #manager!: LogManager
  #disk!: Disk
  #isRunning = false
  #isDiskFailing = false
  #hasShutDown = false
  #failure: unknown
  private readonly platform: DiskPlatform
  private readonly hasRegions: boolean

  constructor(seed: number, platform: DiskPlatform, hasRegions: boolean) {
    this.platform = platform
    this.hasRegions = hasRegions
    this.random = seededRandom(seed)
    this.#machine = new SimulatedMachine(this.random, () => this.#check(), platform)
    this.variation = new Variation(seed)
    if (hasRegions) this.#machine.disk.regions = REGIONS
    this.#slowestMs = 1 + this.random.int(8)
    this.#logs = TOPICS.map((topic) => this.#newLog(topic))
  }

  get clock() {
    return this.#machine.clock
  }

  note(event: string, detail = ''): void {
    this.events.add(event)
    if (process.env.SIMULATION_TRACE)
      console.error(this.clock.now() - this.clock.startMs, event, detail)
  }

  track(operation: Promise<unknown>): void {
    this.#inFlight.add(operation)
    operation.then(
      () => this.#inFlight.delete(operation),
      (error) => this.#fail(error),
    )
  }

  async run(): Promise<void> {
    await this.#start()
    for (let i = 0; i < RESTARTS; i++) {
      await this.#steps(this.random.int(pick(this.random, [30, MAX_STEPS, MAX_STEPS])))
      const ending = this.random.int(8)
      if (ending === 0) await this.#failDisk()
      else if (ending === 1) await this.#shutDown()
      else if (ending === 2) await this.#settle()
      await this.#crash()
      while (this.random.int(4) === 0) await this.#crashDuringRecovery()
      await this.#start()
    }
    await this.#settle()
  }

  async #start(): Promise<void> {
    this.#setDiskFailing(false)
    const { manager, disk } = await this.#machine.boot(this.#options())
    this.#manager = manager
    this.#disk = disk
    // A crash can undo the deletion of a topic whose successor is spelled differently.
    for (const { topic } of [...manager.logs()]) {
      if (!this.#logs.some((log) => log.topic === topic)) manager.deleteLog(topic, 0)
    }
    for (const log of this.#logs) log.open(manager, disk)
    this.#isRunning = true
  }

  #options(): Partial<LogManagerOptions> {
    const interval = () => pick(this.random, [MAINTENANCE_MS, 200, 60_000])
    const report = (fields: Record<string, unknown>, message: string): void => {
      // A shutdown does not sync the leader epochs of a small log, so a power loss can tear them.
      const isTorn = this.#hasShutDown && message.startsWith('Rebuilding malformed leader epoch')
      if ((isTorn || message.startsWith('Truncated log')) && !this.#isRunning) this.note(message)
      else if (!this.#isDiskFailing || !String(fields.reason).includes('simulated disk failed')) {
        this.#fail(fields.err ?? new Error(`${message}: ${JSON.stringify(fields)}`))
      }
    }
    return {
      logger: { ...silentLogger, warn: report, error: report },
      configOf: (topic) =>
        this.#logs.find((log) => log.topic.toLowerCase() === topic.toLowerCase())?.config,
      retentionCheckIntervalMs: MAINTENANCE_MS,
      recoveryPointCheckpointIntervalMs: interval(),
      logStartCheckpointIntervalMs: interval(),
      highWatermarkCheckpointIntervalMs: interval(),
      cleanerConfig: () => ({
        ...DEFAULT_CLEANER_CONFIG,
        backoffMs: MAINTENANCE_MS,
        ioBufferBytes: 4096,
      }),
    }
  }

  async #steps(count: number): Promise<void> {
    for (let i = 0; i < count && !this.#manager.directories[0]!.offline; i++) {
      await this.#step(pick(this.random, this.#logs))
      this.#check()
    }
  }

  async #step(log: CheckedLog): Promise<void> {
    if (this.hasRegions && this.variation.chance(0.2)) this.track(readRegionSlowly(this, log.log))
    const kind = this.random.fraction() * 100
    if (kind < 25) await this.#runEvents(this.random.int(16))
    else if (kind < 26) await this.#machine.wait(RETENTION_MS / 2)
    else if (kind < 42) this.track(log.read())
    else if (kind < 44) this.track(log.search())
    else if (kind < 46) log.flush()
    else if (kind < 48) log.configure(randomConfig(this.random))
    else if (kind < 48.4) this.#recreate(log)
    else if (log.isTruncating) await this.#runEvents(2)
    else if (kind < 75) log.produce()
    else if (kind < 84) log.endTransaction()
    else if (kind < 93) log.advanceHighWatermark()
    else if (kind < 95.5) log.becomeLeader()
    else if (kind < 96.5) log.log.roll()
    else if (kind < 97.5) log.deleteRecords()
    else if (kind < 99.7) log.truncate()
    else log.truncateFully()
  }

  async #runEvents(count: number): Promise<void> {
    await setImmediate()
    for (let i = 0; i < count; i++) await this.#machine.next()
  }

  #newLog(topic: string): CheckedLog {
    return new CheckedLog(this, topic, randomUuid(this.random), randomConfig(this.random))
  }

  #recreate(old: CheckedLog): void {
    old.delete(this.#manager)
    const spellings = [old.topic.toLowerCase(), old.topic.toUpperCase()]
    const log = this.#newLog(this.platform === 'linux' ? old.topic : pick(this.random, spellings))
    this.#logs[this.#logs.indexOf(old)] = log
    log.open(this.#manager, this.#disk)
  }

  async #crash(): Promise<void> {
    await this.#runEvents(1)
    this.#isRunning = false
    this.#inFlight.clear()
    if (this.random.int(2) === 0) {
      this.note('kill')
      this.#machine.kill()
      return
    }
    this.note('power loss')
    this.#machine.crash()
    for (const log of this.#logs) log.onPowerLoss()
  }

  async #crashDuringRecovery(): Promise<void> {
    this.#setDiskFailing(false)
    this.note('crash during recovery')
    // If the start completes after all, nothing observes the logs, so they must not change.
    const configOf = () => logConfig({ retentionMs: -1 })
    const { manager } = await this.#machine.open({ ...this.#options(), configOf })
    this.track(manager.start())
    await this.#runEvents(this.random.int(15))
    await this.#crash()
  }

  async #shutDown(): Promise<void> {
    this.note('shut down')
    this.#hasShutDown = true
    await this.#machine.finish(this.#manager.close())
    await this.#waitUntilEmpty(() => this.#pendingOperations())
    if (!this.#manager.directories[0]!.offline) for (const log of this.#logs) log.onCleanShutdown()
  }

  async #failDisk(): Promise<void> {
    this.note('disk failure')
    this.#setDiskFailing(true)
    await this.#steps(MAX_STEPS / 4)
    await this.#shutDown()
  }

  #setDiskFailing(isFailing: boolean): void {
    this.#isDiskFailing = isFailing
    this.#machine.diskBehaviour = { slowestMs: this.#slowestMs, failure: isFailing ? 0.05 : 0 }
  }

  /** Checks that every operation completes and that no temporary file stays behind. */
  async #settle(): Promise<void> {
    await this.#waitUntilEmpty(() => [...this.#pendingOperations(), ...this.#leftoverFiles()])
    for (const log of this.#logs) log.checkContent()
  }

  #pendingOperations(): string[] {
    return this.#inFlight.size > 0 ? [`${this.#inFlight.size} operations`] : []
  }

  #leftoverFiles(): string[] {
    return namesIn(this.#disk, '/data').flatMap((directory) => {
      if (directory.endsWith('-delete')) return [directory]
      const names = namesIn(this.#disk, `/data/${directory}`)
      const segments = new Set(names.filter((name) => name.endsWith('.log')).map(offsetOfFile))
      const orphans = names.filter(
        (name) => /^\d{20}/.test(name) && !segments.has(offsetOfFile(name)),
      )
      // As in Kafka, startup keeps one snapshot at the log's end even if no segment starts there.
      const log = this.#logs.find(({ topic }) => directory === `${topic}-0`)
      const snapshot = orphans.find(
        (name) => name.endsWith('.snapshot') && log?.openedAt.has(offsetOfFile(name)!),
      )
      const temporary = names.filter((name) => /\.(deleted|cleaned|swap|tmp)$/.test(name))
      return [...temporary, ...orphans.filter((name) => name !== snapshot)]
    })
  }

  async #waitUntilEmpty(pending: () => string[]): Promise<void> {
    const deadlineMs = this.clock.now() + SETTLE_TIMEOUT_MS
    for (let left = pending(); left.length > 0; left = pending()) {
      assert.ok(this.clock.now() < deadlineMs, `still pending: ${left}`)
      await this.#machine.wait(MAINTENANCE_MS)
    }
  }

  #fail(error: unknown): void {
    this.#failure ??= error
  }

  #check(): void {
    if (this.#failure !== undefined) throw this.#failure
    if (this.#isRunning) for (const log of this.#logs) log.check()
  }
}

/**
 * Runs the seeds from `from` to `to`, and returns the failures and the kinds of event that occurred.
 * Set `SIMULATION_TRACE=1` to print every operation.
 *
 * @param hasRegions false repeats the runs of seeds that were recorded without regions
 */
export async function simulateStorage(
  from: number,
  to: number,
  platform: DiskPlatform = 'linux',
  hasRegions = true,
) {
  const failures: string[] = []
  const events = new Set<string>()
  for (let seed = from; seed <= to; seed++) {
    const simulation = new StorageSimulation(seed, platform, hasRegions)
    await simulation.run().catch((error: Error) => failures.push(`seed ${seed}: ${error.stack}`))
    for (const event of simulation.events) events.add(event)
  }
  return { failures, events }
}
