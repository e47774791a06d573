import { silentLogger } from '../../../src/env/logger.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { SimulatedDisk } from '../../../src/env/simulated/simulated-disk.ts'
import type { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { parseBootstrapServers } from '../../../src/raft/bootstrap-servers.ts'
import type { RaftConfig } from '../../../src/raft/core/replica.ts'
import type { RaftDriver } from '../../../src/raft/driver.ts'
import { type InitialVoter, writeVoters } from '../../../src/raft/format.ts'
import { METADATA_DIRECTORY, openQuorum } from '../../../src/raft/quorum.ts'
import type { RaftTransport } from '../../../src/raft/transport.ts'
import type { ReplicaKey, Voter } from '../../../src/raft/voter-set.ts'
import { openMetadataLog } from '../../support/metadata-log.ts'
import { ProcessClock, type Skew } from '../../support/process-clock.ts'
import type { SimulatedNetwork } from './network.ts'
import type { ObservedReplica } from './observed.ts'
import { StateMachine, type StateMachineObserver } from './state-machine.ts'

const LOG_DIRECTORY = '/data'

export interface NodeOptions {
  /** The node's key until it loses its disk. */
  readonly key: ReplicaKey
  /** Whether the node is an initial voter. */
  readonly isVoter: boolean
  readonly clock: VirtualClock
  readonly skew: Skew
  readonly network: SimulatedNetwork
  readonly observer: StateMachineObserver
  readonly random: Random
  readonly config: RaftConfig
  readonly segmentBytes: number
  /** The maximum bytes of log and snapshots to retain. */
  readonly retentionBytes: number
  /**
   * The voters of a static quorum, or the initial voters of a dynamic one. Empty if the node joins an
   * existing quorum.
   */
  readonly voters: readonly string[] | readonly InitialVoter[]
  /** `controller.quorum.bootstrap.servers` of a dynamic quorum, in order of node id from 1. */
  readonly bootstrapServers: readonly string[]
  readonly onError: (error: unknown) => void
  /** Called when the replica has stopped because its disk failed. */
  readonly onDiskFailure: (nodeId: number) => void
}

/** One run of a node's process. */
interface Process {
  readonly clock: ProcessClock
  readonly driver: RaftDriver
  readonly machine: StateMachine
  readonly observed: ObservedReplica
}

/** A machine with a disk, which runs one replica across crashes. */
export class SimulatedNode {
  readonly id: number
  #key: ReplicaKey
  #voters: NodeOptions['voters']
  #mayVote: boolean
  #port = 9093
  #disk: SimulatedDisk
  /** The clock skew of all its processes. */
  readonly #skew: { offsetMs: number; readonly rate: number }
  #incarnation = 0
  #process: Process | undefined
  #starting: ProcessClock | undefined
  private readonly options: NodeOptions

  constructor(options: NodeOptions) {
    this.options = options
    this.id = options.key.id
    this.#key = options.key
    this.#voters = options.voters
    this.#mayVote = options.isVoter
    this.#skew = { ...options.skew }
    this.#disk = this.#newDisk()
  }

  #newDisk(): SimulatedDisk {
    const { random, clock } = this.options
    const simulated = new SimulatedDisk(seededRandom(random.int(2 ** 32)))
    const disk = simulated.mount(clock)
    disk.makeDirectory(LOG_DIRECTORY)
    disk.syncDirectory('/')
    if (!isConfiguration(this.#voters) && this.#voters.length > 0) {
      writeVoters(disk, LOG_DIRECTORY, this.#voters, Math.floor(clock.now()))
      disk.syncDirectory(LOG_DIRECTORY)
    }
    return simulated
  }

  get disk(): SimulatedDisk {
    return this.#disk
  }

  get key(): ReplicaKey {
    return this.#key
  }

  /** Whether any log may list the node as a voter with its current disk. */
  get mayVote(): boolean {
    return this.#mayVote
  }

  /** Notes that the node is about to be added as a voter. */
  nominate(): void {
    this.#mayVote = true
  }

  /** The node's entry in a voter set. */
  get voter(): Voter {
    const endpoints = [{ name: 'CONTROLLER', host: `node-${this.id}`, port: this.#port }]
    return { ...this.#key, endpoints, kraftVersionMin: 0, kraftVersionMax: 1 }
  }

  /** Changes the node's endpoint. */
  move(): void {
    this.#port++
  }

  get driver(): RaftDriver | undefined {
    return this.#process?.driver
  }

  get machine(): StateMachine | undefined {
    return this.#process?.machine
  }

  /** The state that the invariants check, while a process runs. */
  get observed(): ObservedReplica | undefined {
    return this.#process?.observed
  }

  get incarnation(): number {
    return this.#incarnation
  }

  get isUp(): boolean {
    return this.#process !== undefined || this.#starting !== undefined
  }

  start(): void {
    if (this.isUp) return
    const { options } = this
    const clock = new ProcessClock(options.clock, this.#skew)
    const disk = this.#disk.mount(clock)
    const random = seededRandom(options.random.int(2 ** 32))
    const incarnation = ++this.#incarnation
    this.#starting = clock
    const open = async (): Promise<void> => {
      const driver = await openQuorum({
        disk,
        directory: `${LOG_DIRECTORY}/${METADATA_DIRECTORY}`,
        log: openMetadataLog({
          disk,
          clock,
          random,
          logDirectory: LOG_DIRECTORY,
          segmentBytes: options.segmentBytes,
        }),
        key: this.#key,
        endpoints: this.voter.endpoints,
        clocks: { logical: clock, pacing: clock },
        random,
        logger: silentLogger,
        ...(isConfiguration(this.#voters)
          ? { configuredVoters: this.#voters }
          : { bootstrapServers: parseBootstrapServers(options.bootstrapServers) }),
        config: options.config,
        retention: { bytes: options.retentionBytes, ms: 3_600_000 },
        transport: () => this.#transport(),
        onFault: (error) => this.#fault(incarnation, error),
      })
      if (this.#incarnation !== incarnation || this.#starting !== clock) return
      const machine = new StateMachine(driver, options.observer)
      this.#starting = undefined
      const { core } = driver
      const observed = {
        nodeId: this.id,
        key: this.#key,
        incarnation,
        clock,
        core,
        driver,
        machine,
      }
      this.#process = { clock, driver, machine, observed }
      driver.register(machine)
    }
    open().catch((error) => this.#fault(incarnation, error))
  }

  /** Returns a transport that also resolves the ids of bootstrap servers. */
  #transport(): RaftTransport {
    const transport = this.options.network.transportOf(this.id)
    const nodeOf = (id: number) => (id < 0 ? -1 - id : id)
    return {
      send: (to, request, done) => transport.send(nodeOf(to), request, done),
      addressOf: (id) => transport.addressOf(id),
      close: () => transport.close(),
    }
  }

  #fault(incarnation: number, error: unknown): void {
    if (incarnation !== this.#incarnation) return
    if (isDiskFailure(error)) {
      this.options.onDiskFailure(this.id)
      return
    }
    this.options.onError(error)
  }

  /** Simulates a power failure. */
  crash(): void {
    this.#starting?.kill()
    this.#starting = undefined
    this.#process?.driver.stop()
    this.#process?.clock.kill()
    this.#process = undefined
    this.#incarnation++
    this.#disk.crash()
  }

  /** Shuts the process down cleanly. */
  async close(): Promise<void> {
    const process = this.#process
    if (!process) return
    await process.driver.close().catch((error) => {
      if (!isDiskFailure(error)) throw error
    })
    // The node may have crashed and restarted in the meantime.
    if (this.#process === process) this.crash()
  }

  /**
   * Restarts the node with an empty disk. In a dynamic quorum it gets a new directory id, so it is no longer
   * a voter and must rejoin.
   */
  loseDisk(isDynamic: boolean): void {
    this.crash()
    this.options.network.dropInFlight(this.id)
    if (isDynamic) {
      this.#key = { ...this.#key, directoryId: this.options.random.bytes(16).toString('base64url') }
      this.#voters = []
      this.#mayVote = false
    }
    this.#disk = this.#newDisk()
    this.start()
  }

  /** Advances the node's clock as if the machine had been suspended for `ms`. */
  wakeAfter(ms: number): void {
    this.#skew.offsetMs += ms
    // A no-op event, which makes the replica read the clock.
    this.driver?.resign(-1)
  }

  /** Starts a snapshot if possible. Returns whether it did. */
  snapshot(): boolean {
    const process = this.#process
    if (!process || process.machine.nextOffset === 0) return false
    const { nextOffset, lastEpoch, lastTimestamp } = process.machine
    const id = { offset: nextOffset, epoch: lastEpoch }
    const writer = process.driver.createSnapshot(id, lastTimestamp)
    if (!writer) return false
    const padding = Buffer.alloc(this.options.random.int(4000), 'x')
    for (const batch of process.machine.records(padding)) writer.append(batch)
    const { incarnation } = this
    writer.freeze().catch((error) => this.#fault(incarnation, error))
    return true
  }

  /** Appends the records if this node is the leader. Returns whether it did. */
  append(records: readonly Buffer[]): boolean {
    const driver = this.#process?.driver
    if (driver?.core.state.name !== 'leader') return false
    driver.scheduleAppend(driver.leaderAndEpoch.epoch, records)
    return true
  }

  resign(): void {
    const driver = this.#process?.driver
    if (driver) driver.resign(driver.leaderAndEpoch.epoch)
  }
}

function isConfiguration(voters: NodeOptions['voters']): voters is readonly string[] {
  return typeof voters[0] === 'string'
}

function isDiskFailure(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  return /the simulated disk failed/.test(`${error.message} ${error.cause}`)
}
