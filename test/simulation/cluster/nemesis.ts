import type { Random } from '../../../src/env/random.ts'
import { NO_LEADER } from '../../../src/metadata/topic.ts'
import { isControl } from '../../../src/protocol/records/index.ts'
import type { SimulatedCluster } from './cluster.ts'
import type { Crash, CrashBudget } from './crash-budget.ts'
import { failBack } from './failback.ts'
import type { Invariants } from './invariants.ts'
import type { Machine } from './machine.ts'
import type { Observer } from './observer.ts'

/** The possible mean intervals in ms of each kind of fault. A run picks one; NEVER disables the fault. */
const NEVER = Number.POSITIVE_INFINITY
const MEAN_INTERVALS_MS = {
  'power failure': [1_000, 3_000],
  kill: [1_000, 3_000],
  restart: [2_000, 5_000, NEVER],
  'rolling restart': [5_000, NEVER],
  partition: [1_000, 3_000, NEVER],
  disconnection: [300, 2_000, NEVER],
  latency: [2_000],
  'slow disk': [1_500, NEVER],
  'slow reads': [1_000, 1_000, NEVER],
  failback: [500, 2_000, NEVER],
  'wall-clock step': [500, 2_000, NEVER],
}
export type FaultKind = keyof typeof MEAN_INTERVALS_MS
export const FAULT_KINDS = Object.keys(MEAN_INTERVALS_MS) as FaultKind[]

/** The faults that often leave the cluster without a controller, and therefore idle. */
const OUTAGES: ReadonlySet<FaultKind> = new Set([
  'power failure',
  'kill',
  'restart',
  'rolling restart',
  'partition',
  'latency',
])
/** A run has outages this many times less often. With fewer of them, its logs change more. */
const OUTAGE_FACTORS = [1, 4, 8]
/** Maximum time in ms from a truncation to the crash that it triggers. */
const AFTER_TRUNCATION_MS = 200

/** The delay before a fault that is not possible yet is retried. */
const RETRY_MS = 100
/** One in this many transaction markers is interrupted. */
const INTERRUPTED_MARKERS = 12
const DOWN_MS = 2_000
/** One in this many voters loses power, and restarts while others still request its vote. */
const VOTES_PER_CRASH = 3
const VOTER_DOWN_MS = 5
/** The time for which the chosen candidate is isolated from the other nodes. */
const CANDIDATE_ISOLATION_MS = 500
/** Limits of a wall clock's error. Brokers reject timestamps that are more than an hour ahead. */
const WALL_OFFSETS_MS = [5_000, 1_500_000]
const NORMAL_LATENCY_MS = 10
const HEALTHY_DISK = { slowestMs: 2, failure: 0 }
/** The delay of a TCP retransmission. */
const RETRANSMISSION_MS = 200

/** Injects the faults that a cluster must survive. */
export class Nemesis {
  /** The number of faults of each kind. Disabled kinds have no entry. */
  readonly faults = new Map<FaultKind, number>()
  readonly #random: Random
  readonly #actions: Readonly<Record<FaultKind, () => boolean>> = {
    'power failure': () => this.#crash('power failure'),
    kill: () => this.#crash('kill'),
    restart: () => this.#restart(this.#pick(this.cluster.machines)),
    'rolling restart': () => this.#restartAll(),
    partition: () => this.#partition(),
    disconnection: () => this.#disconnect(),
    latency: () => this.#changeLatency(),
    'slow disk': () => this.#changeDisk(),
    'slow reads': () => this.#changeReads(),
    failback: () => this.#failBack(),
    'wall-clock step': () => this.#stepClock(),
  }
  #isRolling = false
  #failback: Promise<void> | undefined
  #hasEnded = false
  private readonly cluster: SimulatedCluster
  private readonly invariants: Invariants
  private readonly budget: CrashBudget

  constructor(cluster: SimulatedCluster, invariants: Invariants, budget: CrashBudget) {
    this.cluster = cluster
    this.invariants = invariants
    this.budget = budget
    this.#random = cluster.fork()
  }

  start(observer: Observer): void {
    observer.onAppended.push((batch, _history, nodeId) => {
      if (isControl(batch, 0)) this.#interruptMarker(this.cluster.machines[nodeId - 1]!)
    })
    this.invariants.onVote = (nodeId, candidateId) => {
      if (this.#random.int(VOTES_PER_CRASH) > 0) return
      const [voter, candidate] = [nodeId, candidateId].map((id) => this.cluster.machines[id - 1]!)
      this.cluster.world.clock.after(this.#random.fraction(), () =>
        this.#crashAfterVote(voter!, candidate!.name),
      )
    }
    this.invariants.onTruncation = (machine) => this.#crashSoon(machine)
    const factor = this.#pick(OUTAGE_FACTORS)
    for (const fault of FAULT_KINDS) {
      const meanMs = this.#pick(MEAN_INTERVALS_MS[fault]) * (OUTAGES.has(fault) ? factor : 1)
      if (meanMs === NEVER) continue
      this.faults.set(fault, 0)
      this.#after(this.#random.fraction() * meanMs, fault, meanMs)
    }
  }

  /** Delays all traffic, but by much less than any timeout. Used instead of {@link start}. */
  addLatency(): void {
    const meanMs = this.#pick([10, 40, 80])
    this.cluster.trace(`latency is about ${meanMs} ms`)
    this.cluster.world.network.latencyMs = () => meanMs * (0.5 + this.#random.fraction())
  }

  /** Clears all faults and starts the nodes that are down. */
  async end(): Promise<void> {
    this.#hasEnded = true
    const { machines, world } = this.cluster
    this.cluster.trace('all faults are cleared')
    world.network.latencyMs = () => NORMAL_LATENCY_MS
    world.network.heal()
    for (const machine of machines) {
      machine.disk.behaviour = HEALTHY_DISK
      machine.slowestReadMs = 0
      machine.start()
    }
    await this.#failback
  }

  #after(delayMs: number, fault: FaultKind, meanMs: number): void {
    this.cluster.world.clock.after(delayMs, () => {
      if (this.#hasEnded) return
      if (!this.#actions[fault]()) {
        this.#after(RETRY_MS, fault, meanMs)
        return
      }
      this.faults.set(fault, this.faults.get(fault)! + 1)
      this.#after(-Math.log(1 - this.#random.fraction()) * meanMs, fault, meanMs)
    })
  }

  #pick<T>(from: readonly T[]): T {
    return from[this.#random.int(from.length)]!
  }

  #startLater(machine: Machine): void {
    this.cluster.world.clock.after(this.#random.int(DOWN_MS), () => machine.start())
  }

  /** Crashes a machine if the crash budget allows it. Returns whether it did. */
  #crash(crash: Crash, among = this.cluster.machines): boolean {
    const candidates = among.filter(
      (machine) => machine.process !== undefined && this.budget.allows(machine, crash),
    )
    if (candidates.length === 0) return false
    const machine = this.#pick(candidates)
    this.budget.crash(machine, crash)
    this.#startLater(machine)
    return true
  }

  /** Crashes a broker, half of the time, before a later flush can hide what a truncation left on disk. */
  #crashSoon(machine: Machine): void {
    if (this.#random.int(2) === 0) return
    this.cluster.clock.after(this.#random.fraction() * AFTER_TRUNCATION_MS, () => {
      if (!this.#hasEnded) this.#crash(this.#pick<Crash>(['kill', 'power failure']), [machine])
    })
  }

  /** Sometimes breaks a leader's connections before a marker is replicated, which forces a retry. */
  #interruptMarker(leader: Machine): void {
    if (this.#hasEnded || this.#random.int(INTERRUPTED_MARKERS) > 0) return
    const { machines, world } = this.cluster
    this.cluster.trace(`the connections between ${leader.name} and all nodes break`)
    for (const { name } of machines) world.network.disconnect(leader.name, name)
  }

  #failBack(): boolean {
    const all = this.invariants.failbackCandidates
    const candidates = this.#pick([all, all.filter(({ topic }) => !topic.startsWith('__'))])
    if (candidates.length === 0) return false
    const partition = this.#pick(candidates)
    const image = this.invariants.imageOf(partition)!
    if (this.#failback !== undefined || image.isr.length < 2 || image.leader === NO_LEADER)
      return false
    const follower = this.#pick(image.isr.filter((id) => id !== image.leader))
    this.#failback = failBack(this.cluster, partition, image, follower).then(() => {
      this.#failback = undefined
    })
    return true
  }

  /** Crashes a voter to check that it remembers the vote that it just granted. */
  #crashAfterVote(voter: Machine, candidate: string): void {
    if (
      this.#hasEnded ||
      voter.process === undefined ||
      !this.budget.allows(voter, 'power failure')
    )
      return
    const { machines, world } = this.cluster
    this.budget.crash(voter, 'power failure')
    world.clock.after(VOTER_DOWN_MS, () => voter.start())
    for (const { name } of machines) {
      if (name !== candidate && name !== voter.name) world.network.cut(candidate, name)
    }
    world.clock.after(CANDIDATE_ISOLATION_MS, () =>
      world.network.heal((from) => from === candidate),
    )
  }

  #restart(machine: Machine): boolean {
    if (!machine.isUp) return false
    void machine.close().then(() => this.#startLater(machine))
    return true
  }

  /** Starts a rolling restart. */
  #restartAll(): boolean {
    if (this.#isRolling) return false
    this.#isRolling = true
    const waiting = [...this.cluster.machines]
    const next = (): void => {
      const [machine] = waiting
      if (machine === undefined || this.#hasEnded) {
        this.#isRolling = false
        return
      }
      if (this.cluster.machines.every(({ isUp }) => isUp) && this.#restart(machine)) waiting.shift()
      this.cluster.world.clock.after(RETRY_MS, next)
    }
    next()
    return true
  }

  #partition(): boolean {
    const { world, machines } = this.cluster
    world.network.heal()
    const kind = this.#random.int(5)
    if (kind === 0) {
      this.cluster.trace('the network is healed')
      return true
    }
    const names = [...machines.map(({ name }) => name), ...this.cluster.clients]
    const isolated = this.#pick(machines).name
    const side = new Set(kind < 3 ? [isolated] : names.filter(() => this.#random.int(2) === 0))
    const blockedLinks: string[] = []
    for (const from of names) {
      for (const to of names) {
        const isApart = side.has(from) !== side.has(to)
        // The partition is one-way, two-way, or affects random links.
        const isBlocked =
          kind === 1 ? side.has(from) && isApart : kind === 4 ? this.#random.int(4) === 0 : isApart
        if (from === to || !isBlocked) continue
        world.network.cut(from, to)
        blockedLinks.push(`${from} > ${to}`)
      }
    }
    this.cluster.trace(`blocked links: ${blockedLinks.join(', ')}`)
    return true
  }

  /** A retry on a new connection may duplicate or overtake an earlier request. */
  #disconnect(): boolean {
    const { machines, world } = this.cluster
    const one = this.#pick(machines).name
    const other = this.#pick([...machines.map(({ name }) => name), ...this.cluster.clients])
    this.cluster.trace(`the connections between ${one} and ${other} break`)
    world.network.disconnect(other, one)
    world.network.disconnect(one, other)
    return true
  }

  #changeLatency(): boolean {
    const slowestMs = this.#pick([NORMAL_LATENCY_MS, 50, 300])
    const loss = this.#pick([0, 0.01, 0.1])
    this.cluster.trace(`latency is up to ${slowestMs} ms, packet loss ${loss}`)
    this.cluster.world.network.latencyMs = () =>
      this.#random.fraction() * slowestMs + (this.#random.fraction() < loss ? RETRANSMISSION_MS : 0)
    return true
  }

  /** The clocks stay wrong after the faults have ended, and the cluster must recover regardless. */
  #stepClock(): boolean {
    const offsetMs = this.#pick([-1, 1]) * this.#random.int(this.#pick(WALL_OFFSETS_MS))
    this.#pick(this.cluster.machines).setWallOffset(offsetMs)
    return true
  }

  #changeReads(): boolean {
    const slowestMs = this.#pick([0, 200, 800])
    for (const machine of this.cluster.machines) machine.slowestReadMs = slowestMs
    this.cluster.trace(`uncached reads take up to ${slowestMs} ms`)
    return true
  }

  #changeDisk(): boolean {
    const machine = this.#pick(this.cluster.machines)
    const slowestMs = this.#pick([2, 30, 500])
    this.cluster.trace(`${machine.name}: its disk takes up to ${slowestMs} ms`)
    machine.disk.behaviour = { slowestMs, failure: 0 }
    return true
  }
}
