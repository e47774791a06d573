import type { Network, NetworkAddress } from '../../../src/env/net/network.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import type { DiskPlatform } from '../../../src/env/simulated/simulated-disk.ts'
import type { Clock } from '../../../src/env/time/clock.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import type { ClientEnvironment } from '../../support/cluster/client.ts'
import { FAST_FAILOVER_CONFIG, type Roles } from '../../support/cluster/node-config.ts'
import { Variation } from '../../support/variation.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'
import { newCounters } from './counters.ts'
import { IsrEntries } from './isr-entries.ts'
import { DATA_DIRECTORY, LOG_DIRECTORIES, Machine, machineName } from './machine.ts'
import type { Observer } from './observer.ts'

const CLIENT_PORT = 9092
const CONTROLLER_PORT = 9093
const EVENTS_MAX = 2_000_000

/** The largest relative deviation of a machine's clock rate. */
const MAX_DRIFT = 0.05

/** Returns whether a timeout on a machine's clock, in whole ms, can expire within `trueMs`. */
export const mayHaveElapsed = (timeoutMs: number, trueMs: number): boolean =>
  trueMs * (1 + MAX_DRIFT) + 1 >= timeoutMs

/** Shorter timeouts, so that a short run covers many failures, and longer waits while idle. */
const SIMULATION_CONFIG = {
  'controller.quorum.fetch.timeout.ms': 1_000,
  'controller.quorum.election.timeout.ms': 500,
  'broker.session.timeout.ms': 2_000,
  'replica.lag.time.max.ms': 2_000,
  'replica.socket.timeout.ms': 2_000,
  'replica.fetch.wait.max.ms': 1_000,
  // A lagging replica needs several fetches to catch up.
  'replica.fetch.max.bytes': 500,
  'group.min.session.timeout.ms': 1_000,
  'metadata.max.idle.interval.ms': 2_000,
}

/** Settings under which snapshots frequently replace the metadata log. */
export const SNAPSHOTS = {
  'metadata.log.max.record.bytes.between.snapshots': 2_000,
  'metadata.max.retention.bytes': 10_000,
  'metadata.log.segment.ms': 1_000,
}

export interface ClusterOptions {
  readonly seed: number
  /** The roles of each node, starting with node 1. */
  readonly roles: readonly Roles[]
  /** The file system of all machines (default: linux). */
  readonly platform?: DiskPlatform
  /** Additional settings for all nodes. */
  readonly settings?: Readonly<Record<string, number>>
  /** Whether each broker has two log directories and a separate metadata log directory. */
  readonly hasSeveralDisks?: boolean
  /** Whether disks and sockets support file regions. */
  readonly hasRegions?: boolean
  /** Whether an operator responds to refused starts. Otherwise, a refusal fails the run. */
  readonly hasOperator?: boolean
  readonly observer?: Observer
  /** Receives the trace, one line at a time. */
  readonly write?: ((line: string) => void) | undefined
  /** Called after every event. */
  readonly check?: () => void
}

/** The machines of a simulated cluster. The seed determines every event. */
export class SimulatedCluster implements ClientEnvironment {
  readonly requestTimeoutMs = 2_000
  readonly world = new VirtualWorld()
  readonly counters = newCounters()
  /** The names of the client machines. */
  readonly clients = new Set<string>()
  readonly random: Random
  readonly machines: readonly Machine[]
  events = 0
  private readonly options: ClusterOptions

  constructor(options: ClusterOptions) {
    this.options = options
    this.random = seededRandom(options.seed)
    this.machines = options.roles.map((roles, index) => {
      const id = index + 1
      return new Machine({
        id,
        roles,
        platform: options.platform,
        clock: this.world.clock,
        network: this.world.network,
        random: this.fork(),
        skew: {
          offsetMs: this.random.int(10_000),
          rate: 1 + (2 * this.random.fraction() - 1) * MAX_DRIFT,
        },
        properties: propertiesOf(id, options),
        observer: options.observer,
        hasOperator: options.hasOperator ?? false,
        counters: this.counters,
        hasDiskErrors: () => this.hasDiskErrors,
        trace: (text) => this.trace(`${machineName(id)} ${text}`),
      })
    })
    if (options.hasRegions) this.#enableRegions()
    const isrEntries = new IsrEntries(this.machines)
    this.world.onEvent = () => {
      if (++this.events > EVENTS_MAX) throw new Error(`more than ${EVENTS_MAX} events`)
      for (const { name, failure } of this.machines) {
        assertInvariant('no node fails', failure === undefined, () => `${name}: ${failure}`)
      }
      isrEntries.check()
      options.check?.()
    }
  }

  /** Sends a few regions so slowly that their files change, or that they are loaded into memory. */
  #enableRegions(): void {
    const variation = new Variation(this.options.seed)
    for (const { disk } of this.machines) disk.regions = { minBytes: 100, holdMs: 50, maxFiles: 4 }
    this.world.network.regionPace = {
      pieceBytes: 256,
      delayMs: () => (variation.chance(0.02) ? variation.int(150) : 0),
      onEnded: (error) => {
        if (error === null) this.counters['sent regions']++
        else this.trace(`a region fails: ${error.message}`)
      },
    }
  }

  get clock(): Clock {
    return this.world.clock
  }

  /** The ids of the nodes that have the broker role. */
  get brokerIds(): readonly number[] {
    return this.machines.filter(({ hasBroker }) => hasBroker).map(({ id }) => id)
  }

  get hasDiskErrors(): boolean {
    return this.machines.some(({ hasDiskErrors }) => hasDiskErrors)
  }

  fork(): Random {
    return seededRandom(this.random.int(2 ** 32))
  }

  trace(text: string): void {
    this.options.write?.(`${this.world.passedMs.toFixed(1)} ${text}`)
  }

  clientNetwork(name: string): Network {
    this.clients.add(name)
    return this.world.network.machine(name)
  }

  brokerAddress(nodeId: number): NetworkAddress {
    return { host: machineName(nodeId), port: CLIENT_PORT }
  }

  /** Starts every node. */
  async start(): Promise<void> {
    for (const machine of this.machines) machine.start()
    await this.world.runUntil(() => this.machines.every(({ isUp }) => isUp))
  }
}

function propertiesOf(
  id: number,
  { roles: all, settings, hasSeveralDisks }: ClusterOptions,
): ReadonlyMap<string, string> {
  const roles = all[id - 1]!
  const controllers = all.flatMap((each, index) => (each.includes('controller') ? index + 1 : []))
  const listeners = {
    broker: `PLAINTEXT://${machineName(id)}:${CLIENT_PORT}`,
    controller: `CONTROLLER://${machineName(id)}:${CONTROLLER_PORT}`,
  }
  const properties = {
    'process.roles': roles,
    'node.id': id,
    'controller.quorum.voters': controllers
      .map((each) => `${each}@${machineName(each)}:${CONTROLLER_PORT}`)
      .join(),
    'controller.listener.names': 'CONTROLLER',
    listeners: roles
      .split(',')
      .map((role) => listeners[role as keyof typeof listeners])
      .join(),
    'log.dirs': hasSeveralDisks && roles !== 'controller' ? LOG_DIRECTORIES : DATA_DIRECTORY,
    'metadata.log.dir': DATA_DIRECTORY,
    ...FAST_FAILOVER_CONFIG,
    ...SIMULATION_CONFIG,
    ...settings,
  }
  return new Map(Object.entries(properties).map(([name, value]) => [name, `${value}`]))
}
