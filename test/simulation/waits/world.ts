import assert from 'node:assert/strict'
import { inspect } from 'node:util'
import { silentLogger } from '../../../src/env/logger.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { SimulatedDisk } from '../../../src/env/simulated/simulated-disk.ts'
import { pause } from '../../../src/env/time/clock.ts'
import { loadConsole } from '../../../src/tools/console/load-console.ts'
import { POLL_MS } from '../../../src/tools/embedded/api/condition-waiter.ts'
import { EmbeddedBroker } from '../../../src/tools/embedded/embedded-broker.ts'
import { FaultyDisk } from '../../../src/tools/embedded/faults/faulty-disk.ts'
import { BrokerNode } from '../../../src/tools/embedded/nodes/broker-node.ts'
import { BrokerParts } from '../../../src/tools/embedded/nodes/broker-parts.ts'
import { BrokerSecurity } from '../../../src/tools/embedded/nodes/security/broker-security.ts'
import { profileProperties } from '../../../src/tools/embedded/options/profiles.ts'
import { ProcessClock } from '../../support/process-clock.ts'
import { Variation } from '../../support/variation.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

export const ADDRESS = { host: 'broker', port: 9092 }
export const PARTITIONS: Readonly<Record<string, number>> = { orders: 2, payments: 1 }
export const SESSION_MS = 6000
const HOUR_MS = 3_600_000
const REPORTED_STEPS = Number(process.env.SIMULATION_STEPS ?? 150)

const SETTINGS = {
  'node.id': '1',
  'process.roles': 'broker,controller',
  listeners: 'PLAINTEXT://broker:9092,CONTROLLER://broker:9093',
  'advertised.listeners': 'PLAINTEXT://broker:9092',
  'controller.quorum.voters': '1@broker:9093',
  'controller.listener.names': 'CONTROLLER',
  'log.dirs': '/data',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'group.consumer.session.timeout.ms': `${SESSION_MS}`,
  'group.consumer.min.session.timeout.ms': `${SESSION_MS}`,
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'metadata.max.idle.interval.ms': '0',
}

/** Polls would take most of the CPU time. A wait still checks its condition after every request. */
class SlowPollClock extends ProcessClock {
  override after(delayMs: number, callback: () => void) {
    return super.after(delayMs === POLL_MS ? 500 : delayMs, callback)
  }
}

/** A broker with the test API, in virtual time. */
export class World extends VirtualWorld {
  override readonly random: Random
  broker!: EmbeddedBroker
  variation = new Variation(undefined)
  /** The warnings of the test API. */
  readonly warnings: string[] = []
  /** The behaviours and outcomes that have occurred. */
  readonly seen = new Set<string>()
  /** The end of the latest stall or handler, or of the session of an exited member. */
  busyUntilMs = 0
  /** The first line of a failure's report after the error. */
  setting = ''
  readonly #errors: string[] = []
  readonly #trace: string[] = []

  private constructor(seed: number) {
    super()
    this.random = seededRandom(seed)
    this.network.latencyMs = () => 1 + this.random.int(3)
  }

  static async simulate(seed: number, scenario: (world: World) => Promise<void>): Promise<World> {
    const world = new World(seed)
    const result = world.#start().then(() => scenario(world))
    let isSettled = false
    const settle = () => {
      isSettled = true
    }
    result.then(settle, settle)
    try {
      await world.runUntil(() => isSettled || world.#errors.length > 0, HOUR_MS)
      assert.equal(world.#errors[0], undefined)
      await result
      return world
    } catch (cause) {
      const title = `seed ${seed}: ${(cause as Error).message}`
      const steps = world.#trace.slice(-REPORTED_STEPS)
      throw new Error([title, world.setting, ...steps].join('\n  '), { cause })
    }
  }

  busyFor(ms: number): void {
    this.busyUntilMs = Math.max(this.busyUntilMs, this.passedMs + ms)
  }

  note(text: string): void {
    this.#trace.push(`${Math.round(this.passedMs)} ms: ${text}`)
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[this.random.int(choices.length)]!
  }

  chance(probability: number): boolean {
    return this.random.fraction() < probability
  }

  sleep(ms: number): Promise<void> {
    return pause(this.clock, ms)
  }

  async #start(): Promise<void> {
    const { random } = this
    const clock = new SlowPollClock(this.clock)
    const warn = (fields: object, text: string) => {
      if ('usage' in fields) this.warnings.push(text)
    }
    const node = new BrokerNode({
      properties: new Map([...profileProperties('test'), ...Object.entries(SETTINGS)]),
      directories: ['/data'],
      opensControllerListeners: false,
      disk: new FaultyDisk(new SimulatedDisk(seededRandom(random.int(2 ** 32))).mount(clock)),
      clocks: {
        clocks: { logical: clock, pacing: clock },
        clock: { isVirtual: false, now: () => clock.now(), advance: async () => {} },
        rewindTo: async () => {},
      },
      random: seededRandom(random.int(2 ** 32)),
      logger: {
        ...silentLogger,
        error: (fields, text) => this.#errors.push(`${text}: ${inspect(fields)}`),
      },
      network: () => this.network.machine(ADDRESS.host),
      clusterId: () => undefined,
      followsLoopback: false,
      onFailure: (error) => this.#errors.push(error.message),
    })
    await node.start()
    const options = { logger: { ...silentLogger, warn } }
    this.broker = new EmbeddedBroker(
      options,
      new BrokerParts(node, options, new BrokerSecurity({})),
      loadConsole,
    )
    this.broker.parts.instruments.record()
  }
}
