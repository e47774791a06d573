import type { Disk } from '../../../src/env/disk/disk.js'
import type { Logger } from '../../../src/env/logger.js'
import type { MemoryNetwork } from '../../../src/env/net/memory-network.js'
import { NetworkError } from '../../../src/env/net/network.js'
import { type Random, seededRandom } from '../../../src/env/random.js'
import { type DiskPlatform, SimulatedDisk } from '../../../src/env/simulated/simulated-disk.js'
import { inlineExecutor } from '../../../src/env/threads/executor.js'
import { ProcessClock, type Skew, type VirtualClock } from '../../../src/env/time/virtual-clock.js'
import { BrokerServer } from '../../../src/node/broker-server.js'
import { ControllerServer } from '../../../src/node/controller-server.js'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.js'
import type { LogManager } from '../../../src/storage/directories/log-manager.js'
import type { TopicPartition } from '../../../src/storage/log/log.js'
import { slowDownReads } from './slow-reads.js'

export const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
export const DATA_DIRECTORY = '/data'
const DAMAGE: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.UNKNOWN_SERVER_ERROR,
])

export const machineName = (nodeId: number): string => `node-${nodeId}`

/** `process.roles` */
export type Roles = 'broker,controller' | 'broker' | 'controller'

export interface MachineOptions {
  readonly id: number
  readonly clock: VirtualClock
  readonly network: MemoryNetwork
  readonly random: Random
  readonly skew: Skew
  readonly platform?: DiskPlatform | undefined
  readonly roles: Roles
  /** The complete configuration of the node. */
  readonly properties: ReadonlyMap<string, string>
  /** Receives the node's log lines and lifecycle events. */
  readonly tell: (text: string) => void
}

/** One run of a node's process. */
export interface NodeProcess {
  readonly clock: ProcessClock
  readonly disk: Disk
  /** Set once startup has completed. A controller-only node has a `ControllerServer`. */
  server: BrokerServer | ControllerServer | undefined
  /** Available before `server`, while the logs are recovered. */
  logs?: LogManager
  isClosing: boolean
  hasLostPower?: boolean
}

/** A machine with a disk, which runs a node until it is killed or loses power. */
export class Machine {
  readonly id: number
  readonly name: string
  readonly disk: SimulatedDisk
  /** The first fatal or logged error. No disk errors are injected, so each one is a bug. */
  failure: string | undefined
  /** Maximum additional delay of an uncached read, in ms. */
  slowestReadMs = 0
  #process: NodeProcess | undefined

  constructor(private readonly options: MachineOptions) {
    this.id = options.id
    this.name = machineName(options.id)
    this.disk = new SimulatedDisk(this.#newRandom(), options.platform)
  }

  #newRandom(): Random {
    return seededRandom(this.options.random.int(2 ** 32))
  }

  get process(): NodeProcess | undefined {
    return this.#process
  }

  /** Whether the node has started and is not shutting down. */
  get isUp(): boolean {
    return this.#process?.server !== undefined && !this.#process.isClosing
  }

  get hasBroker(): boolean {
    return this.options.roles.includes('broker')
  }

  start(): void {
    if (this.#process !== undefined) return
    const { clock: time, skew, network, properties, tell } = this.options
    const clock = new ProcessClock(time, skew)
    const disk = this.disk.mount(clock)
    slowDownReads(disk, clock, () => this.options.random.fraction() * this.slowestReadMs)
    const process: NodeProcess = { clock, disk, server: undefined, isClosing: false }
    this.#process = process
    tell('starts')
    const Server = this.hasBroker ? BrokerServer : ControllerServer
    Server.start({
      properties,
      directories: [DATA_DIRECTORY],
      disk,
      network: network.machine(this.name),
      clocks: { logical: clock, pacing: clock },
      random: this.#newRandom(),
      executor: inlineExecutor,
      logger: loggerOf(tell, (line) => this.#failed(process, line)),
      hostName: this.name,
      clusterId: CLUSTER_ID,
      onLogManager: (logs) => {
        process.logs = logs
      },
      onFault: (error) => this.#failed(process, error),
    }).then(
      (server) => {
        process.server = server
        tell('has started')
      },
      (error) => this.#failed(process, error),
    )
  }

  /** Starts a flush of one log, as `flush.ms` would. */
  flush({ topic, partition }: TopicPartition): void {
    if (this.isUp) this.#process?.logs?.log(topic, partition)?.flush(() => {})
  }

  /** Kills the process. Its writes survive. */
  kill(): void {
    if (this.#process === undefined) return
    this.options.tell('is killed')
    this.#end()
    this.disk.kill()
  }

  /** Cuts the power. Unsynced writes may be lost. */
  crash(): void {
    if (this.#process === undefined) return
    this.options.tell('loses power')
    this.#process.hasLostPower = true
    this.#end()
    this.disk.crash()
  }

  /** Shuts the process down cleanly. */
  async close(): Promise<void> {
    const process = this.#process
    if (process?.server === undefined || process.isClosing) return
    this.options.tell('is closed')
    process.isClosing = true
    await process.server.close()
    if (this.#process !== process) return
    this.options.tell('has closed')
    this.#end()
    this.disk.kill()
  }

  #end(): void {
    this.#process?.clock.kill()
    this.#process = undefined
    this.options.network.kill(this.name)
  }

  #failed(process: NodeProcess, error: unknown): void {
    if (this.#process !== process) return
    this.failure ??= error instanceof Error ? error.stack : `${error}`
  }
}

/** Returns whether the cause of a warning cannot result from an injected fault. */
function isUnexpected(error: unknown): boolean {
  if (error instanceof KafkaError) return DAMAGE.has(error.code)
  return error !== undefined && !(error instanceof NetworkError)
}

function loggerOf(tell: (text: string) => void, onError: (line: string) => void): Logger {
  const write =
    (level: string) =>
    (fields: Record<string, unknown>, message: string): void => {
      const { err, ...others } = fields
      const reason = err instanceof Error ? ` ${err}` : ''
      const line = `${level}: ${message} ${JSON.stringify(others)}${reason}`
      tell(line)
      if (level === 'error' || isUnexpected(err)) onError(line)
    }
  return { debug: () => {}, info: write('info'), warn: write('warn'), error: write('error') }
}
