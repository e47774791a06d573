import type { BrokerServices } from '../../../src/broker/services.ts'
import type { Disk } from '../../../src/env/disk/disk.ts'
import type { Logger } from '../../../src/env/logger.ts'
import type { MemoryNetwork } from '../../../src/env/net/memory-network.ts'
import { NetworkError } from '../../../src/env/net/network.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { type DiskPlatform, SimulatedDisk } from '../../../src/env/simulated/simulated-disk.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import type { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import type { MetadataLoader } from '../../../src/metadata/loader.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { ControllerServer } from '../../../src/node/controller-server.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import type { TopicPartition } from '../../../src/protocol/topic-partition.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import type { Roles } from '../../support/cluster/node-config.ts'
import { ProcessClock, type Skew } from '../../support/process-clock.ts'
import type { Counters } from './counters.ts'
import { type DiskFault, failingDisk, INJECTED_ERROR } from './disks/failing-disk.ts'
import type { Observer } from './observer.ts'
import { slowDownReads } from './slow-reads.ts'
import { UNCLEAN_TOPIC } from './topics.ts'

export const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
/** The directory of the metadata log, and of all other logs on a node with one directory. */
export const DATA_DIRECTORY = '/data'
/** `log.dirs` of a broker with several directories. */
export const LOG_DIRECTORIES = ['/disk-a', '/disk-b']
/** The delay before a node that exited after an I/O error is restarted. */
const RESTART_MS = 1_000
/** An outage of the share coordinator is logged as an error, and a later heartbeat retries. */
const RETRIED_ERROR = /initialize share partitions.*(NETWORK_EXCEPTION|COORDINATOR)/
/** A broker can be elected before the controller learns of its failed directory. Kafka logs an error too. */
const OFFLINE_COORDINATOR = /Failed to load coordinator partition.* is offline/
const REFUSAL = /--set samsa\.lost\.log\.dirs=(\S+)/
const STRAY_LOG = /^error: .*"strayLog":"([^"]+)"/
const RENAMED_LOG = /^warn: .*"renamedTo":"([^"]+-stray)"/
const LATER_EPOCHS = /^error: .*have later leader epochs than the metadata/
const MISSING_LOGS = /^warn: (Partition directories|A log directory) of node/
const LEADERLESS = /^error: No leader can be elected/
const DAMAGE: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.UNKNOWN_SERVER_ERROR,
])

export const machineName = (nodeId: number): string => `node-${nodeId}`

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
  readonly observer: Observer | undefined
  readonly hasOperator: boolean
  readonly counters: Counters
  /** Returns whether any node has had an injected I/O error. */
  readonly hasDiskErrors: () => boolean
  /** Receives the node's log lines and lifecycle events. */
  readonly trace: (text: string) => void
}

/** One run of a node's process. */
export interface NodeProcess {
  readonly clock: ProcessClock
  /** The disk without injected errors. */
  readonly disk: Disk
  /** The directories in which this process has had an I/O error. */
  readonly failedDirectories: Set<string>
  /** Whether a file has been replaced since the election state was last checked. */
  hasReplacedFile: boolean
  /** Set once startup has completed. A controller-only node has a `ControllerServer`. */
  server: BrokerServer | ControllerServer | undefined
  /** Available before `server`, while the logs are recovered. */
  logs?: LogManager
  /** Available before `server`. A node can be the active controller while its broker is starting. */
  loader?: MetadataLoader
  isClosing: boolean
  hasLostPower?: boolean
}

/** A machine with a disk, which runs a node until it is killed or loses power. */
export class Machine {
  readonly id: number
  readonly name: string
  readonly disk: SimulatedDisk
  diskFault: DiskFault | undefined
  hasDiskErrors = false
  /** The replaced directories that the checker has not processed yet. */
  readonly replacedDisks: string[] = []
  /** The broker epoch in which the node last crashed while it was running. */
  crashedEpoch: number | undefined
  /** The first fatal or logged error that no injected I/O error explains. */
  failure: string | undefined
  /** The error with which the node refused its last start, because logs are missing. */
  refusal: string | undefined
  /** `samsa.lost.log.dirs` */
  acceptedLosses = ''
  /** The paths of the stray logs that the node has reported in errors. */
  readonly strayLogs: string[] = []
  /** The new paths of the logs that the node has marked stray. */
  readonly renamedLogs: string[] = []
  /** Whether an operator has restored metadata that is older than the node's partitions. */
  hasOldMetadata = false
  /** The errors about partitions that need an unclean election. */
  readonly leaderlessErrors: string[] = []
  /** Maximum additional delay of an uncached read, in ms. */
  slowestReadMs = 0
  #wallOffsetMs = 0
  #hasReplacedDisk = false
  #process: NodeProcess | undefined
  private readonly options: MachineOptions

  constructor(options: MachineOptions) {
    this.options = options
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

  get hasController(): boolean {
    return this.options.roles.includes('controller')
  }

  get logDirectories(): readonly string[] {
    return this.options.properties.get('log.dirs')!.split(',')
  }

  /** The services of a broker that has started. */
  get broker(): BrokerServices | undefined {
    const server = this.#process?.server
    return server instanceof BrokerServer ? server.services : undefined
  }

  start(): void {
    if (this.#process !== undefined) return
    const { clock: time, skew, network, properties, observer, trace } = this.options
    const clock = new ProcessClock(time, skew)
    clock.stepWallTime(this.#wallOffsetMs)
    const disk = this.disk.mount(clock)
    slowDownReads(disk, clock, () => this.options.random.fraction() * this.slowestReadMs)
    const process: NodeProcess = {
      clock,
      disk,
      server: undefined,
      isClosing: false,
      failedDirectories: new Set(),
      hasReplacedFile: true,
    }
    const replaceFile = disk.replaceFile.bind(disk)
    disk.replaceFile = (path, content, done) =>
      replaceFile(path, content, (error) => {
        process.hasReplacedFile = true
        done(error)
      })
    this.#process = process
    this.refusal = undefined
    trace('starts')
    const Server = this.hasBroker ? BrokerServer : ControllerServer
    Server.start({
      properties: new Map(properties).set('samsa.lost.log.dirs', this.acceptedLosses),
      directories: this.logDirectories,
      disk: failingDisk(disk, (path, isRead) => this.#failsIo(process, path, isRead)),
      interceptors: observer
        ? [observer.interceptor(() => (this.#process === process ? this.broker : undefined))]
        : [],
      network: network.machine(this.name),
      clocks: { logical: clock, pacing: clock },
      random: this.#newRandom(),
      executor: inlineExecutor,
      logger: loggerOf(
        trace,
        (line) => this.#failed(process, line),
        (error) => isUnexpected(error, process, this.options.hasDiskErrors()),
      ),
      hostName: this.name,
      clusterId: CLUSTER_ID,
      onLogManager: (logs) => {
        process.logs = logs
      },
      onMetadataLoader: (loader) => {
        process.loader = loader
      },
      onFault: (error) => this.#exit(process, error),
    }).then(
      (server) => {
        process.server = server
        trace('has started')
      },
      (error) => this.#exit(process, error),
    )
  }

  /** Steps the wall clock to an offset from its original time. The offset survives restarts. */
  setWallOffset(offsetMs: number): void {
    this.options.trace(`has its wall clock stepped by ${offsetMs - this.#wallOffsetMs} ms`)
    this.#process?.clock.stepWallTime(offsetMs - this.#wallOffsetMs)
    this.#wallOffsetMs = offsetMs
  }

  /** Replaces a directory with an empty one. The node must be down. */
  replaceDisk(directory: string): void {
    this.options.trace(`gets an empty ${directory}`)
    this.withDisk((disk) => {
      disk.remove(directory)
      disk.makeDirectory(directory)
      // Windows syncs only a locked directory.
      void disk.lock(directory)
      for (const path of ['/', directory]) disk.syncDirectory(path)
    })
    this.replacedDisks.push(directory)
    this.#hasReplacedDisk = true
    // A disk can be replaced before its first I/O error. Its replicas are offline while they have no leader.
    if (!this.options.hasOperator) this.hasDiskErrors = true
  }

  /** Accesses the files, whether or not the node is running. */
  withDisk<T>(access: (disk: Disk) => T): T {
    if (this.#process !== undefined) return access(this.#process.disk)
    const result = access(this.disk.mount(this.options.clock))
    this.disk.kill()
    return result
  }

  /** Applies the setting that the last refusal names to the following starts. */
  acceptLoss(): void {
    this.acceptedLosses = REFUSAL.exec(this.refusal!)![1]!
  }

  #failsIo(process: NodeProcess, path: string, isRead: boolean): boolean {
    const fault = this.diskFault
    if (fault === undefined || !path.startsWith(fault.prefix ?? fault.directory)) return false
    if ((isRead && !fault.failsReads) || fault.delay-- > 0 || fault.errors-- <= 0) return false
    this.options.trace(`fails to ${isRead ? 'read' : 'write'} ${path}`)
    if (process.server === undefined) this.options.counters['I/O errors during startup']++
    process.failedDirectories.add(fault.directory)
    this.hasDiskErrors = true
    return true
  }

  /** Handles a fatal error. Only missing logs or the loss of the metadata log directory justify one. */
  #exit(process: NodeProcess, error: Error): void {
    if (this.#process !== process) return
    if (this.options.hasOperator && REFUSAL.test(error.message)) {
      this.options.trace(`refuses to start: ${error.message}`)
      this.refusal = error.message
      this.kill()
      return
    }
    // Only this topic acknowledges records that have one copy. Its model checks the loss.
    if (this.#hasReplacedDisk && error.message.includes(`replica of ${UNCLEAN_TOPIC}-0. `)) {
      this.refusal = error.message
      this.acceptLoss()
      this.kill()
      this.options.clock.after(RESTART_MS, () => this.start())
      return
    }
    if (!process.failedDirectories.has(DATA_DIRECTORY)) {
      this.failure ??= error.stack
      return
    }
    const { clock, counters, trace } = this.options
    trace(`exits: ${error.message}`)
    counters['exits after I/O errors']++
    process.clock.after(0, async () => {
      if (process.server === undefined) this.kill()
      else await this.close()
      clock.after(RESTART_MS, () => this.start())
    })
  }

  /** Starts a flush of one log, as `flush.ms` would. */
  flush({ topic, partition }: TopicPartition): void {
    if (this.isUp) this.#process?.logs?.log(topic, partition)?.flush(() => {})
  }

  /** Kills the process. Its writes survive. */
  kill(): void {
    if (this.#process === undefined) return
    this.options.trace('is killed')
    this.#end()
    this.disk.kill()
  }

  /** Cuts the power. Unsynced writes may be lost. */
  crash(): void {
    if (this.#process === undefined) return
    this.options.trace('loses power')
    this.#process.hasLostPower = true
    this.#end()
    this.disk.crash()
  }

  /** Shuts the process down cleanly. */
  async close(): Promise<void> {
    const process = this.#process
    if (process?.server === undefined || process.isClosing) return
    this.options.trace('is closed')
    process.isClosing = true
    await process.server.close()
    if (this.#process !== process) return
    this.options.trace('has closed')
    this.#end()
    this.disk.kill()
  }

  #end(): void {
    const server = this.#process?.server
    if (this.isUp && server instanceof BrokerServer)
      this.crashedEpoch = server.lifecycle.brokerEpoch
    this.#process?.clock.kill()
    this.#process = undefined
    this.options.network.kill(this.name)
  }

  #failed(process: NodeProcess, line: string): void {
    const strayLog = STRAY_LOG.exec(line)?.[1]
    if (strayLog !== undefined) {
      this.strayLogs.push(strayLog)
      if (line.includes('samsa import') && !line.includes('duplicates')) this.failure ??= line
      return
    }
    const renamedLog = RENAMED_LOG.exec(line)?.[1]
    if (renamedLog !== undefined) {
      this.renamedLogs.push(renamedLog)
      return
    }
    if (this.hasOldMetadata && LATER_EPOCHS.test(line)) return
    const mayLackLogs = this.options.hasOperator || this.hasDiskErrors
    if (mayLackLogs && MISSING_LOGS.test(line)) return
    if (this.options.hasOperator && LEADERLESS.test(line)) {
      this.leaderlessErrors.push(line)
      return
    }
    if (process.failedDirectories.size > 0 && OFFLINE_COORDINATOR.test(line)) return
    if (this.#process === process && !line.includes(INJECTED_ERROR) && !RETRIED_ERROR.test(line))
      this.failure ??= line
  }
}

/** Returns whether the cause of a warning cannot result from an injected fault. */
function isUnexpected(error: unknown, { isClosing }: NodeProcess, hasDiskErrors: boolean): boolean {
  if (error instanceof KafkaError && error.code === ErrorCode.KAFKA_STORAGE_ERROR)
    return !hasDiskErrors
  // A clean stop logs no stack trace.
  if (isClosing) return error !== undefined
  if (error instanceof KafkaError) return DAMAGE.has(error.code)
  return error !== undefined && !(error instanceof NetworkError)
}

function loggerOf(
  trace: (text: string) => void,
  onError: (line: string) => void,
  isFailure: (error: unknown) => boolean,
): Logger {
  const write =
    (level: string) =>
    (fields: Record<string, unknown>, message: string): void => {
      const { err, ...others } = fields
      const reason = err instanceof Error ? ` ${err} ${err.cause ?? ''}` : ''
      const line = `${level}: ${message} ${JSON.stringify(others)}${reason}`
      trace(line)
      const isAlarm = level === 'error' || MISSING_LOGS.test(line) || RENAMED_LOG.test(line)
      if (isAlarm || isFailure(err)) onError(line)
    }
  return { debug: () => {}, info: write('info'), warn: write('warn'), error: write('error') }
}
