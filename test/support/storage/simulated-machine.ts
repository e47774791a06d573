import type { Disk } from '../../../src/env/disk/disk.ts'
import type { Random } from '../../../src/env/random.ts'
import {
  type DiskBehaviour,
  type DiskPlatform,
  SimulatedDisk,
} from '../../../src/env/simulated/simulated-disk.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { openLogManager } from '../../../src/storage/directories/disk-log-manager.ts'
import type { LogManager, LogManagerOptions } from '../../../src/storage/directories/log-manager.ts'
import { ProcessClock } from '../process-clock.ts'
import { managerOptions, START_MS } from './storage-fixture.ts'

/** The number of timers after which a wait counts as stuck. */
const MAX_STEPS = 100_000

/** Runs successive broker processes in virtual time, on a disk that loses unsynced data. */
export class SimulatedMachine {
  readonly clock = new VirtualClock(START_MS)
  readonly disk: SimulatedDisk
  #process: ProcessClock | undefined
  readonly random: Random
  private readonly afterEvent

  /** @param afterEvent called after each timer, once its promise callbacks have run */
  constructor(random: Random, afterEvent = () => {}, platform: DiskPlatform = 'linux') {
    this.random = random
    this.afterEvent = afterEvent
    this.disk = new SimulatedDisk(random, platform)
  }

  set diskBehaviour(behaviour: DiskBehaviour) {
    this.disk.behaviour = behaviour
  }

  async boot(options: Partial<LogManagerOptions>) {
    const process = await this.open(options)
    await this.finish(process.manager.start())
    return process
  }

  /** Starts a process without loading its logs. */
  async open(
    options: Partial<LogManagerOptions>,
  ): Promise<{ readonly manager: LogManager; readonly disk: Disk }> {
    const clock = new ProcessClock(this.clock)
    this.#process = clock
    const disk = this.disk.mount(clock)
    const clocks = { logical: clock, pacing: clock }
    const { random } = this
    const manager = await this.finish(
      openLogManager(managerOptions({ disk, clocks, random, ...options })),
    )
    return { manager, disk }
  }

  /** Kills the process. The page cache survives. */
  kill(): void {
    this.#process?.kill()
    this.disk.kill()
  }

  /** Cuts the power. */
  crash(): void {
    this.#process?.kill()
    this.disk.crash()
  }

  /** Runs the next timer and its promise callbacks. */
  async next(): Promise<void> {
    this.clock.runNext()
    await new Promise((resolve) => setImmediate(resolve))
    this.afterEvent()
  }

  async wait(ms: number): Promise<void> {
    const end = this.clock.now() + ms
    this.clock.after(ms, () => {})
    while (this.clock.now() < end) await this.next()
  }

  /** Advances virtual time until the promise settles. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    let ended = false
    const end = (): void => {
      ended = true
    }
    promise.then(end, end)
    await new Promise((resolve) => setImmediate(resolve))
    for (let step = 0; !ended; step++) {
      if (step === MAX_STEPS) throw new Error('the wait did not finish in virtual time')
      await this.next()
    }
    return promise
  }
}
