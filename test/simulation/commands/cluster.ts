import { silentLogger } from '../../../src/env/logger.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { SimulatedDisk } from '../../../src/env/simulated/simulated-disk.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { pause } from '../../../src/env/time/clock.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../src/network/interceptor.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { ControllerServer } from '../../../src/node/controller-server.ts'
import { apiName } from '../../../src/protocol/api-keys.ts'
import { Admin } from '../../../src/tools/admin/admin.ts'
import { ClusterClient } from '../../../src/tools/cluster-client/cluster-client.ts'
import { FAST_FAILOVER_CONFIG } from '../../support/cluster/node-config.ts'
import { ProcessClock } from '../../support/process-clock.ts'
import { Variation } from '../../support/variation.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

export const BROKER_IDS = [1, 2, 3]
export const BOOTSTRAP = BROKER_IDS.map((id) => `node-${id}:9092`).join()
export const COMMAND_PRINCIPAL = 'User:command'
const CONTROLLER_ID = 9
const HOUR_MS = 3_600_000

const SETTINGS = {
  ...FAST_FAILOVER_CONFIG,
  'controller.quorum.voters': `${CONTROLLER_ID}@node-${CONTROLLER_ID}:9093`,
  'controller.listener.names': 'CONTROLLER',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'log.dirs': '/data',
  'log.initial.task.delay.ms': 100,
  'log.cleaner.backoff.ms': 1000,
  'log.retention.check.interval.ms': 1000,
  // An idle cluster has few events.
  'broker.heartbeat.interval.ms': 1000,
  'replica.fetch.wait.max.ms': 2000,
  'metadata.max.idle.interval.ms': 0,
}

/** Intercepts a request of a command. Returns undefined to leave it to the next hook. */
export type RequestHook = (
  api: string,
  exchange: Exchange,
  proceed: Proceed,
) => ReturnType<Proceed> | undefined

interface RunningNode {
  readonly clock: ProcessClock
  server?: BrokerServer | ControllerServer
}

/** A controller and three brokers in virtual time, with an operator's client. */
export class CommandCluster {
  readonly world = new VirtualWorld()
  readonly random: Random
  readonly hooks = new Set<RequestHook>()
  readonly admin = new Admin(() => this.operator)
  /** The steps of the run, for the report of a failure. */
  readonly trace: string[] = []
  variation = new Variation(undefined)
  operator!: ClusterClient
  /** Whether commands have only the permissions of {@link COMMAND_PRINCIPAL}. */
  restrictsCommands = false
  /** Further settings of the nodes that start from now on. */
  settings: Record<string, number> = {}
  readonly #disks = new Map<number, SimulatedDisk>()
  readonly #running = new Map<number, RunningNode>()

  private constructor(seed: number) {
    this.random = seededRandom(seed)
  }

  /** Starts a cluster, and advances its time until the scenario ends. */
  static async run<T>(seed: number, scenario: (cluster: CommandCluster) => Promise<T>): Promise<T> {
    const cluster = new CommandCluster(seed)
    const result = cluster.#start().then(() => scenario(cluster))
    let isSettled = false
    const settle = (): void => {
      isSettled = true
    }
    result.then(settle, settle)
    try {
      await cluster.world.runUntil(() => isSettled, HOUR_MS)
      return await result
    } catch (cause) {
      const report = [`seed ${seed}: ${(cause as Error).message}`, ...cluster.trace].join('\n  ')
      throw new Error(report, { cause })
    }
  }

  note(text: string): void {
    this.trace.push(`${Math.round(this.world.passedMs)} ms: ${text.slice(0, 500)}`)
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.random.int(choices.length)]!
  }

  chance(probability: number): boolean {
    return this.random.fraction() < probability
  }

  fork(): Random {
    return seededRandom(this.random.int(2 ** 32))
  }

  sleep(ms: number): Promise<void> {
    return pause(this.world.clock, ms)
  }

  /** Repeats a step of the operator until it succeeds. */
  persist<T>(step: () => Promise<T>): Promise<T> {
    return this.operator.withRetries(step, () => true, 300_000)
  }

  kill(id: number): void {
    this.#running.get(id)?.clock.kill()
    this.#running.delete(id)
    this.world.network.kill(`node-${id}`)
    this.#disks.get(id)!.kill()
  }

  /** Shuts a broker down cleanly. */
  async stop(id: number): Promise<void> {
    await this.#running.get(id)!.server!.close()
    this.kill(id)
  }

  async startNode(id: number): Promise<void> {
    const name = `node-${id}`
    const isController = id === CONTROLLER_ID
    const disk = this.#disks.get(id) ?? new SimulatedDisk(this.fork())
    const node: RunningNode = { clock: new ProcessClock(this.world.clock) }
    this.#disks.set(id, disk)
    this.#running.set(id, node)
    const properties = {
      ...SETTINGS,
      ...this.settings,
      'node.id': id,
      'process.roles': isController ? 'controller' : 'broker',
      listeners: isController ? `CONTROLLER://${name}:9093` : `PLAINTEXT://${name}:9092`,
    }
    node.server = await (isController ? ControllerServer : BrokerServer).start({
      properties: new Map(Object.entries(properties).map(([key, value]) => [key, String(value)])),
      directories: ['/data'],
      disk: disk.mount(node.clock),
      interceptors: isController ? [] : [this.#interceptor],
      network: this.world.network.machine(name),
      clocks: { logical: node.clock, pacing: node.clock },
      random: this.fork(),
      executor: inlineExecutor,
      logger: silentLogger,
      hostName: name,
      clusterId: 'c2Ftc2EtdGVzdC1jbHVzdA',
      onFault: (error) => this.note(`${name} fails: ${error.message}`),
    })
  }

  async #start(): Promise<void> {
    await Promise.all([CONTROLLER_ID, ...BROKER_IDS].map((id) => this.startNode(id)))
    await this.sleep(100)
    const { clock, network } = this.world
    this.operator = await ClusterClient.connect([{ host: 'node-1', port: 9092 }], {
      network: network.machine('operator'),
      clock,
      random: this.fork(),
      clientId: 'operator',
    })
  }

  readonly #interceptor: RequestInterceptor = {
    intercept: (exchange, proceed) => {
      const { context } = exchange
      if (context.clientId !== 'samsa') return proceed()
      if (this.restrictsCommands) Object.assign(context, { principal: COMMAND_PRINCIPAL })
      for (const hook of [...this.hooks]) {
        const response = hook(apiName(context.apiKey)!, exchange, proceed)
        if (response !== undefined) return response
      }
      return proceed()
    },
  }
}
