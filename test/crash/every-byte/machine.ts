import { seededRandom } from '../../../src/env/random.ts'
import type { CrashModel } from '../../../src/env/simulated/crash-model.ts'
import type { Clocks } from '../../../src/env/time/clock.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../src/storage/cleaner/cleaner-config.ts'
import { openLogManager } from '../../../src/storage/directories/disk-log-manager.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../src/storage/log/log.ts'
import type { LogConfig } from '../../../src/storage/log/log-config.ts'
import { ProcessClock } from '../../support/process-clock.ts'
import { managerOptions, START_MS } from '../../support/storage/storage-fixture.ts'
import type { DiskChange, DiskImage } from './disk-image.ts'
import { RecordedDisk } from './recorded-disk.ts'

/** The interval of cleaning and checkpointing. */
export const MAINTENANCE_MS = 60_000
/** The number of steps after which a wait counts as stuck. */
const MAX_STEPS = 20_000

/** A machine that runs successive processes on one disk. */
export class Machine {
  readonly clock = new VirtualClock(START_MS)
  #process: ProcessClock | undefined
  #disk: RecordedDisk | undefined
  private readonly image: DiskImage
  private readonly onChange: (change: DiskChange) => void

  constructor(image: DiskImage, onChange: (change: DiskChange) => void = () => {}) {
    this.image = image
    this.onChange = onChange
  }

  /** Starts a new process. The previous one must have been stopped. */
  start(): { readonly disk: RecordedDisk; readonly clocks: Clocks } {
    this.#process = new ProcessClock(this.clock)
    this.#disk = new RecordedDisk(this.image, this.#process, this.onChange)
    return { disk: this.#disk, clocks: { logical: this.#process, pacing: this.#process } }
  }

  /** Starts a new process and opens its logs. */
  async boot(defaultConfig: LogConfig, directories = ['/data']): Promise<Booted> {
    const { disk, clocks } = this.start()
    const options = managerOptions({
      disk,
      clocks,
      directories,
      random: seededRandom(1),
      defaultConfig,
      recoveryPointCheckpointIntervalMs: MAINTENANCE_MS,
      logStartCheckpointIntervalMs: MAINTENANCE_MS,
      cleanerConfig: () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: MAINTENANCE_MS }),
    })
    const manager = await this.finish(openLogManager(options))
    await this.finish(manager.start())
    return { manager, disk, clocks }
  }

  crash(crashModel: CrashModel): void {
    this.#process?.kill()
    this.#disk?.end()
    this.image.crash(crashModel)
  }

  /** Advances virtual time until the condition holds. */
  async until(isDone: () => boolean): Promise<void> {
    for (let step = 0; !isDone(); step++) {
      if (step === MAX_STEPS) throw new Error('the wait did not finish in virtual time')
      await new Promise((resolve) => setImmediate(resolve))
      if (!isDone()) this.clock.runNext()
    }
  }

  async finish<T>(promise: Promise<T>): Promise<T> {
    let ended = false
    const end = (): void => {
      ended = true
    }
    promise.then(end, end)
    await this.until(() => ended)
    return promise
  }

  async wait(ms: number): Promise<void> {
    const end = this.clock.now() + ms
    this.clock.after(ms, () => {})
    await this.until(() => this.clock.now() >= end)
  }

  flush(log: Log): Promise<void> {
    return this.finish(
      new Promise((resolve, reject) => {
        log.flush((error) => (error === null ? resolve() : reject(error)))
      }),
    )
  }
}

export interface Booted {
  readonly manager: LogManager
  readonly disk: RecordedDisk
  readonly clocks: Clocks
}
