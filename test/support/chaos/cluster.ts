import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { NetworkAddress } from '../../../src/env/net/network.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { type Clock, systemClock } from '../../../src/env/time/clock.ts'
import { launchApacheKafka } from '../apache-kafka/apache-kafka.ts'
import type { ClientEnvironment } from '../cluster/client.ts'
import { FAST_FAILOVER_CONFIG, type Roles } from '../cluster/node-config.ts'
import { freePort } from '../ports.ts'
import { MAIN } from '../samsa-command.ts'
import { Network, nodeName } from './network.ts'
import type { Timeline } from './timeline.ts'

const HOST = '127.0.0.1'
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'

interface Ports {
  readonly broker: number
  readonly controller: number
}

/** Node processes that communicate only through a network that can be partitioned. */
export class Cluster implements ClientEnvironment {
  readonly clock: Clock = {
    ...systemClock,
    after: (delayMs, callback) =>
      systemClock.after(delayMs, () => {
        if (!this.#isClosed) callback()
      }),
  }
  readonly random: Random
  readonly network = new Network()
  readonly nodes: readonly Node[]
  #isClosed = false
  readonly #brokerPorts = new Map<number, number>()
  private readonly options: {
    readonly seed: number
    /** The roles of each node, starting with node 1. */
    readonly roles: readonly Roles[]
    /** The directory for data and logs. */
    readonly directory: string
    readonly timeline: Timeline
    readonly isApacheKafka: boolean
    /** Additional settings for every node. */
    readonly properties?: Node['properties']
    /** Called when a node exits unexpectedly. */
    readonly onFailure: (error: Error) => void
  }

  constructor(options: {
    readonly seed: number
    /** The roles of each node, starting with node 1. */
    readonly roles: readonly Roles[]
    /** The directory for data and logs. */
    readonly directory: string
    readonly timeline: Timeline
    readonly isApacheKafka: boolean
    /** Additional settings for every node. */
    readonly properties?: Node['properties']
    /** Called when a node exits unexpectedly. */
    readonly onFailure: (error: Error) => void
  }) {
    this.options = options
    this.random = seededRandom(options.seed)
    const { directory, isApacheKafka } = options
    this.nodes = options.roles.map((_, index) => {
      const id = index + 1
      return new Node(id, join(directory, nodeName(id)), isApacheKafka, options.onFailure)
    })
  }

  get brokerIds(): readonly number[] {
    return this.nodes.map(({ id }) => id)
  }

  fork(): Random {
    return seededRandom(this.random.int(2 ** 32))
  }

  clientNetwork(): typeof systemNetwork {
    return systemNetwork
  }

  brokerAddress(nodeId: number): NetworkAddress {
    return { host: HOST, port: this.#brokerPorts.get(nodeId)! }
  }

  trace(text: string): void {
    this.options.timeline.add(text)
  }

  /** Writes the nodes' configurations, and starts them. */
  async start(): Promise<void> {
    const controllerPorts = new Map<number, number>()
    const listenPorts = new Map<number, Ports>()
    for (const { id } of this.nodes) {
      const ports = { broker: await freePort(), controller: await freePort() }
      listenPorts.set(id, ports)
      this.#brokerPorts.set(id, await this.network.open(nodeName(id), ports.broker))
      controllerPorts.set(id, await this.network.open(nodeName(id), ports.controller))
    }
    const { roles } = this.options
    const voters = [...controllerPorts]
      .filter(([id]) => roles[id - 1]!.includes('controller'))
      .map(([id, port]) => `${id}@${HOST}:${port}`)
    for (const node of this.nodes) {
      const { id } = node
      const { broker, controller } = listenPorts.get(id)!
      const listeners = (ports: Ports): string =>
        roles[id - 1] === 'broker'
          ? `PLAINTEXT://${HOST}:${ports.broker}`
          : `PLAINTEXT://${HOST}:${ports.broker},CONTROLLER://${HOST}:${ports.controller}`
      node.properties = {
        'process.roles': roles[id - 1]!,
        'node.id': id,
        'controller.quorum.voters': voters.join(),
        'controller.listener.names': 'CONTROLLER',
        listeners: listeners({ broker, controller }),
        'advertised.listeners': listeners({
          broker: this.#brokerPorts.get(id)!,
          controller: controllerPorts.get(id)!,
        }),
        ...FAST_FAILOVER_CONFIG,
        // On a busy machine, the other nodes can be slow to start.
        'initial.broker.registration.timeout.ms': 600_000,
        ...this.options.properties,
      }
    }
    await Promise.all(this.nodes.map((node) => node.start()))
  }

  /** Kills all nodes. The clients' timers never fire afterwards. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.nodes.map((node) => node.end('SIGKILL')))
    this.network.close()
  }
}

/** A node that is running, paused or down. */
export class Node {
  properties: Readonly<Record<string, string | number>> = {}
  #process: ChildProcess | undefined
  #isStopping = false
  readonly id: number
  private readonly directory: string
  private readonly isApacheKafka: boolean
  private readonly onFailure: (error: Error) => void

  constructor(
    id: number,
    directory: string,
    isApacheKafka: boolean,
    onFailure: (error: Error) => void,
  ) {
    this.id = id
    this.directory = directory
    this.isApacheKafka = isApacheKafka
    this.onFailure = onFailure
  }

  get dataDirectory(): string {
    return join(this.directory, 'data')
  }

  get isRunning(): boolean {
    return this.#process !== undefined
  }

  async start(): Promise<void> {
    if (this.isRunning) return
    const process = this.isApacheKafka ? await this.#startApacheKafka() : this.#startSamsa()
    this.#process = process
    this.#isStopping = false
    process.once('exit', (code, signal) => {
      this.#process = undefined
      if (this.#isStopping) return
      this.onFailure(new Error(`${nodeName(this.id)} exited unexpectedly: ${code ?? signal}`))
    })
  }

  /** @param signal SIGKILL, or SIGTERM for a clean shutdown */
  async end(signal: NodeJS.Signals): Promise<void> {
    const process = this.#process
    if (process === undefined) return
    this.#isStopping = true
    const exited = once(process, 'exit')
    process.kill(signal)
    await exited
  }

  pause(): void {
    this.#process?.kill('SIGSTOP')
  }

  resume(): void {
    this.#process?.kill('SIGCONT')
  }

  #startSamsa(): ChildProcess {
    const { directory } = this
    mkdirSync(directory, { recursive: true })
    const all = { ...this.properties, 'log.dirs': this.dataDirectory }
    const lines = Object.entries(all).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(join(directory, 'server.properties'), lines.join(''))
    const log = openSync(join(directory, 'server.log'), 'a')
    const args = ['start', '--config', 'server.properties', '--cluster-id', CLUSTER_ID]
    const options = { cwd: directory, stdio: ['ignore' as const, log, log] }
    const child = spawn(process.execPath, [MAIN, ...args], options)
    closeSync(log)
    return child
  }

  async #startApacheKafka(): Promise<ChildProcess> {
    const { directory, properties } = this
    // The ports are in its properties.
    const ports = { port: 0, controllerPort: 0 }
    return (await launchApacheKafka({ directory, properties, heap: '400m', ...ports })).process
  }
}
