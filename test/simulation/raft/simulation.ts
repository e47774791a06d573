import { type Random, seededRandom } from '../../../src/env/random.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { defaultRaftConfig, type RaftConfig } from '../../../src/raft/core/replica.ts'
import type { InitialVoter } from '../../../src/raft/format.ts'
import type { ReplicaKey } from '../../../src/raft/voter-set.ts'
import { BrokenInvariant } from '../../support/broken-invariant.ts'
import { DiskLoss } from './disk-loss.ts'
import { Invariants } from './invariants.ts'
import { MessageInvariants } from './message-invariants.ts'
import { Nemesis } from './nemesis.ts'
import { RELIABLE_NETWORK, SimulatedNetwork } from './network.ts'
import { SimulatedNode } from './node.ts'
import { type Changes, Operator } from './operator.ts'
import { Trace } from './trace.ts'

const START_MS = 1_700_000_000_000
/** The duration of the fault phase and the time limit for recovery, in virtual ms. */
const FAULT_PHASE_MS = 20_000
const RECOVERY_MS = 60_000
const RESTART_AFTER_MS = 1_000
const APPEND_RETRY_MS = 5_000
const CHANGE_RETRY_MS = 2_000
/** The maximum start delay of a node that is not an initial voter. */
const JOINS_AFTER_MS = 10_000
const EVENTS_MAX = 300_000

/** The statistics of a run. */
export interface Outcome {
  readonly seed: number
  readonly voters: number
  readonly observers: number
  readonly events: number
  readonly epochs: number
  readonly committedRecords: number
  readonly crashes: number
  readonly closes: number
  readonly snapshots: number
  readonly disksLost: number
  /** The voter changes, in runs that make any. */
  readonly changes?: Changes
}

/** Lets pending promise callbacks run. */
const flushPromises = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

const keyOf = (id: number): ReplicaKey => ({
  id,
  directoryId: Buffer.from(`directory-of-${String(id).padStart(3, '0')}`).toString('base64url'),
})

const initialVoters = (ids: readonly number[]): readonly InitialVoter[] =>
  ids.map((id) => ({
    key: keyOf(id),
    endpoints: [{ name: 'CONTROLLER', host: `node-${id}`, port: 9093 }],
  }))

/** Scales the timeouts by `scale`. Shorter timeouts cause more elections. */
const scaledConfig = (scale: number, fetchBytes: number): RaftConfig => ({
  ...defaultRaftConfig,
  electionTimeoutMs: defaultRaftConfig.electionTimeoutMs * scale,
  electionBackoffMaxMs: defaultRaftConfig.electionBackoffMaxMs * scale,
  fetchTimeoutMs: defaultRaftConfig.fetchTimeoutMs * scale,
  requestTimeoutMs: defaultRaftConfig.requestTimeoutMs * scale,
  fetchMaxWaitMs: defaultRaftConfig.fetchMaxWaitMs * scale,
  fetchMaxBytes: fetchBytes,
  fetchSnapshotMaxBytes: fetchBytes,
})

/** A quorum in virtual time. The seed determines every event. */
class Simulation {
  readonly #clock = new VirtualClock(START_MS)
  readonly #random: Random
  readonly #invariants = new Invariants()
  readonly #network: SimulatedNetwork
  readonly #nodes: SimulatedNode[]
  /** The number of initial voters. */
  readonly #voters: number
  readonly #nemesis: Nemesis
  readonly #diskLoss: DiskLoss
  /** Set in runs that change the voters. */
  readonly #operator: Operator | undefined
  readonly #trace: Trace | undefined
  #events = 0
  #error: unknown
  private readonly seed: number

  constructor(seed: number, write: ((line: string) => void) | undefined) {
    this.seed = seed
    this.#trace = write && new Trace(this.#clock, write)
    this.#random = seededRandom(seed)
    const random = this.#random
    const oneOf = (...choices: number[]): number => choices[random.int(choices.length)]!
    this.#network = new SimulatedNetwork(
      this.#clock,
      this.#fork(),
      (id) => this.#nodes[id - 1]!.driver,
      (error) => this.#fail(error),
    )
    const isChanging = random.int(2) === 0
    const voters = isChanging ? oneOf(1, 2, 3, 3, 4, 5) : oneOf(2, 3, 3, 4, 4, 5, 5, 5)
    this.#voters = voters
    this.#nodes = this.#createNodes(voters, isChanging ? oneOf(1, 2, 3) : oneOf(0, 0, 1, 2))
    const messageInvariants = new MessageInvariants(this.#clock)
    this.#network.listeners.push(messageInvariants, ...(this.#trace ? [this.#trace] : []))
    const world = { clock: this.#clock, network: this.#network, nodes: this.#nodes }
    this.#diskLoss = new DiskLoss({
      ...world,
      onLoss: (id) => {
        this.#trace?.logEvent(`${id} loses its disk`)
        messageInvariants.removeNode(id)
        this.#invariants.removeNode(id)
      },
    })
    this.#nemesis = new Nemesis({
      ...world,
      random: this.#fork(),
      diskLoss: this.#diskLoss,
      logEvent: (description) => this.#trace?.logEvent(description),
      onError: (error) => this.#fail(error),
    })
    this.#operator = isChanging
      ? new Operator({
          ...world,
          random: this.#fork(),
          diskLoss: this.#diskLoss,
          logEvent: (description) => this.#trace?.logEvent(description),
          onError: (error) => this.#fail(error),
        })
      : undefined
  }

  #createNodes(voters: number, observers: number): SimulatedNode[] {
    const random = this.#random
    const oneOf = (...choices: number[]): number => choices[random.int(choices.length)]!
    const ids = Array.from({ length: voters + observers }, (_, i) => i + 1)
    const voterIds = ids.slice(0, voters)
    const isDynamic = random.int(3) === 0
    const shared = {
      clock: this.#clock,
      network: this.#network,
      observer: this.#invariants,
      bootstrapServers: ids.map((id) => `node-${id}:9093`),
      segmentBytes: oneOf(2_000, 20_000, 1_000_000),
      retentionBytes: oneOf(1_000, 20_000, 1_000_000),
      config: scaledConfig(oneOf(1, 0.25), oneOf(300, 5_000, 1_000_000)),
      onError: (error: unknown) => this.#fail(error),
      onDiskFailure: (id: number) => this.#replaceProcess(this.#nodes[id - 1]!),
    }
    const configured = voterIds.map((id) => `${id}@node-${id}:9093`)
    return ids.map((id) => {
      const isVoter = id <= voters
      const formatted = isVoter ? initialVoters(voterIds) : []
      return new SimulatedNode({
        ...shared,
        key: keyOf(id),
        isVoter,
        voters: isDynamic ? formatted : configured,
        skew: { offsetMs: random.int(10_000), rate: 0.9 + random.fraction() * 0.2 },
        random: this.#fork(),
      })
    })
  }

  #fork(): Random {
    return seededRandom(this.#random.int(2 ** 32))
  }

  /** A broker exits when its metadata log fails, and a supervisor restarts it. */
  #replaceProcess(node: SimulatedNode): void {
    this.#clock.after(0, () => node.crash())
    this.#clock.after(RESTART_AFTER_MS, () => node.start())
  }

  #fail(error: unknown): void {
    this.#error ??= error
  }

  async run(): Promise<Outcome> {
    this.#nodes.forEach((node, i) => {
      if (i < this.#voters) node.start()
      else this.#clock.after(this.#random.int(JOINS_AFTER_MS), () => node.start())
    })
    this.#nemesis.start()
    this.#operator?.start()
    await this.#runUntil(() => this.#clock.now() >= START_MS + FAULT_PHASE_MS)
    this.#nemesis.end()
    this.#operator?.end()
    await this.#checkRecovery()
    if (this.#operator) await this.#checkVoterChange(this.#operator)
    return {
      seed: this.seed,
      voters: this.#voters,
      observers: this.#nodes.length - this.#voters,
      events: this.#events,
      epochs: this.#invariants.epochsLed,
      committedRecords: this.#invariants.committedRecords,
      crashes: this.#nemesis.crashes,
      closes: this.#nemesis.closes,
      snapshots: this.#nemesis.snapshots,
      disksLost: this.#diskLoss.losses,
      ...(this.#operator ? { changes: this.#operator.changes } : {}),
    }
  }

  /** Checks that after the faults end, new records are committed and all nodes converge. */
  async #checkRecovery(): Promise<void> {
    this.#network.conditions = RELIABLE_NETWORK
    this.#network.blocked.clear()
    const before = this.#invariants.committedRecords
    const deadline = this.#clock.now() + RECOVERY_MS
    let nextAppendMs = this.#clock.now()
    const hasRecovered = (): boolean => {
      const { committedRecords, committedEndOffset } = this.#invariants
      // Retry, because a deposed leader may accept the append and lose it.
      if (committedRecords === before && this.#clock.now() >= nextAppendMs) {
        nextAppendMs += APPEND_RETRY_MS
        for (const node of this.#nodes) node.append([Buffer.from('after the trouble')])
      }
      const everywhere = this.#nodes.every(
        ({ machine }) => machine?.nextOffset === committedEndOffset,
      )
      return committedRecords > before && everywhere
    }
    await this.#runUntil(() => this.#clock.now() >= deadline || hasRecovered())
    if (hasRecovered()) return
    throw new BrokenInvariant('the quorum recovers', this.#states())
  }

  /** Checks that one more voter change is committed and reaches all nodes. */
  async #checkVoterChange(operator: Operator): Promise<void> {
    const before = operator.committed
    const deadline = this.#clock.now() + RECOVERY_MS
    let nextMs = this.#clock.now()
    const isDone = (): boolean => {
      if (operator.committed === before && this.#clock.now() >= nextMs) {
        nextMs += CHANGE_RETRY_MS
        operator.change()
      }
      const ends = new Set(this.#nodes.map(({ driver }) => driver?.logEndOffset))
      return operator.committed > before && ends.size === 1
    }
    await this.#runUntil(() => this.#clock.now() >= deadline || isDone())
    if (!isDone()) throw new BrokenInvariant('the voters can change', this.#states())
  }

  #states(): string {
    const states = this.#nodes.map(({ id, driver, machine }) => {
      const state = driver?.core.state
      return `${id}: ${state?.name} in epoch ${state?.epoch}, voters ${driver?.voters.ids()}, log end ${driver?.logEndOffset}, high watermark ${driver?.highWatermark}, applied ${machine?.nextOffset}`
    })
    return states.join('; ')
  }

  async #runUntil(condition: () => boolean): Promise<void> {
    while (!condition()) {
      if (!this.#clock.runNext()) throw new Error('no events are left')
      await flushPromises()
      if (this.#error !== undefined) throw this.#error
      this.#trace?.logStateChanges(this.#nodes)
      this.#invariants.check(this.#nodes.flatMap(({ observed }) => observed ?? []))
      if (++this.#events > EVENTS_MAX) throw new Error(`more than ${EVENTS_MAX} events`)
    }
  }
}

/**
 * Runs the quorum simulation for a seed.
 * @param write receives the trace, one line at a time
 * @throws Error with the broken invariant and the command to reproduce it
 */
export async function simulate(seed: number, write?: (line: string) => void): Promise<Outcome> {
  try {
    return await new Simulation(seed, write).run()
  } catch (error) {
    const replay = `SIMULATION_SEED=${seed} SIMULATION_TRACE=trace.txt node scripts/test.ts simulation/`
    throw new Error(`seed ${seed}: ${error}\nto reproduce: ${replay}`, { cause: error })
  }
}
