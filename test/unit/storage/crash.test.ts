import { t } from '#tap'
import type { Disk } from '../../../src/env/disk/disk.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { SimulatedDisk } from '../../../src/env/simulated/simulated-disk.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { openLogManager } from '../../../src/storage/directories/disk-log-manager.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import { AppendOrigin, type Log } from '../../../src/storage/log/log.ts'
import { ProcessClock } from '../../support/process-clock.ts'
import { ciOrSoak } from '../../support/soak.ts'
import {
  batchOf,
  logConfig,
  managerOptions,
  TOPIC_ID,
  valuesOf,
} from '../../support/storage/storage-fixture.ts'

const SEEDS = ciOrSoak(15, 40)
const RESTARTS = 4
const STEPS = 60
const PARTITIONS = 3
const config = logConfig({
  segmentBytes: 1500,
  indexIntervalBytes: 100,
  fileDeleteDelayMs: 10,
  retentionMs: -1,
})

/** The expected content of a partition, tracked across crashes. */
interface PartitionModel {
  /** The values that the log may hold, by offset. */
  readonly appended: string[]
  /** The number of synced records. */
  synced: number
}

/** Runs successive broker processes on a disk that loses unsynced data. */
class Machine {
  readonly clock = new VirtualClock(1_700_000_000_000)
  readonly #disk: SimulatedDisk
  #process: ProcessClock | undefined
  #sequence = 0
  readonly random: Random

  constructor(random: Random) {
    this.random = random
    this.#disk = new SimulatedDisk(random)
  }

  /** Advances virtual time until the promise settles. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    let ended = false
    const watched = promise.finally(() => {
      ended = true
    })
    watched.catch(() => {})
    while (!ended) {
      await new Promise((resolve) => setImmediate(resolve))
      if (!ended) this.clock.runNext()
    }
    return watched
  }

  async boot(): Promise<{ manager: LogManager; disk: Disk }> {
    const clock = new ProcessClock(this.clock)
    this.#process = clock
    const disk = this.#disk.mount(clock)
    const clocks = { logical: clock, pacing: clock }
    const options = managerOptions({ disk, clocks, random: this.random, defaultConfig: config })
    const manager = await this.finish(openLogManager(options))
    await this.finish(manager.start())
    return { manager, disk }
  }

  crash(): void {
    this.#process?.kill()
    this.#disk.crash()
  }

  nextValue(): string {
    return `${this.#sequence++}`.padEnd(20 + this.random.int(150), '.')
  }
}

/** Checks that the log is a prefix of the appended records and includes all synced ones. */
async function check(machine: Machine, log: Log | undefined, model: PartitionModel): Promise<void> {
  const values = log === undefined ? [] : await machine.finish(valuesOf(log, 0))
  const { appended, synced } = model
  if (values.length < synced)
    throw new Error(`${values.length} of ${synced} synced records survived`)
  for (const [i, value] of values.entries()) {
    if (value !== appended[i]) throw new Error(`offset ${i} holds ${value}, not ${appended[i]}`)
  }
  model.appended.length = values.length
  model.synced = Math.min(model.synced, values.length)
}

async function step(machine: Machine, log: Log, model: PartitionModel): Promise<void> {
  const { random } = machine
  const kind = random.int(10)
  if (kind < 7) {
    const value = machine.nextValue()
    model.appended.push(value)
    log.append(batchOf([value]), 1, AppendOrigin.CLIENT, () => {})
  } else if (kind === 7) {
    const end = log.logEndOffset
    log.flush((error) => {
      if (error === null) model.synced = Math.max(model.synced, end)
    })
  } else if (kind === 8) {
    log.updateHighWatermark(log.logEndOffset)
  } else {
    await new Promise((resolve) => setImmediate(resolve))
    for (let i = random.int(4); i > 0; i--) machine.clock.runNext()
  }
}

async function run(seed: number): Promise<void> {
  const machine = new Machine(seededRandom(seed))
  const model = Array.from(
    { length: PARTITIONS },
    (): PartitionModel => ({ appended: [], synced: 0 }),
  )
  for (let restart = 0; restart < RESTARTS; restart++) {
    const { manager } = await machine.boot()
    for (const [partition, expected] of model.entries()) {
      await check(machine, manager.log('pets', partition), expected)
    }
    const logs = model.map((_, partition) =>
      manager.getOrCreateLog({ topic: 'pets', partition }, { topicId: TOPIC_ID, config }),
    )
    for (let i = 0; i < STEPS; i++) {
      const partition = machine.random.int(PARTITIONS)
      await step(machine, logs[partition]!, model[partition]!)
    }
    if (machine.random.int(3) === 0) {
      await machine.finish(manager.close())
      for (const expected of model) expected.synced = expected.appended.length
    }
    machine.crash()
  }
}

t.test(
  'after any crash, a log holds a prefix of its records that includes all synced ones',
  async (t) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      try {
        await run(seed)
      } catch (error) {
        t.fail(`seed ${seed}: ${(error as Error).stack}`)
      }
    }
    t.pass(`${SEEDS} seeds`)
  },
)
