import type { Random } from '../../../src/env/random.ts'
import type { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import type { RaftRequest, RaftResponse } from '../../../src/raft/core/messages.ts'
import type { DiskLoss } from './disk-loss.ts'
import type { SimulatedNetwork } from './network.ts'
import type { SimulatedNode } from './node.ts'

/** Longer than any fetch or election timeout. */
const SLEEP_MS = 3_000

/** The mean interval in ms between events of each kind. */
interface FaultIntervals {
  readonly append: number
  readonly crash: number
  readonly close: number
  readonly partition: number
  readonly snapshot: number
  readonly resign: number
  readonly conditions: number
  readonly disk: number
  readonly diskLoss: number
  readonly leaderIsolation: number
  /** The minimum interval between crashes that directly follow a vote. */
  readonly crashAfterVote: number
}

export interface NemesisOptions {
  readonly clock: VirtualClock
  readonly random: Random
  readonly network: SimulatedNetwork
  readonly nodes: readonly SimulatedNode[]
  readonly diskLoss: DiskLoss
  /** Receives each action, for the trace. */
  readonly logEvent: (description: string) => void
  readonly onError: (error: unknown) => void
}

/** Generates load on a quorum and injects the faults that it must survive. */
export class Nemesis {
  crashes = 0
  closes = 0
  snapshots = 0
  readonly #random: Random
  readonly #intervals: FaultIntervals
  readonly #uniform: boolean
  #ended = false
  #appends = 0
  #nextVoterCrashMs = 0
  private readonly options: NemesisOptions

  constructor(options: NemesisOptions) {
    this.options = options
    this.#random = options.random
    this.#uniform = this.#random.int(2) === 0
    const oneOf = (...choices: number[]): number => choices[this.#random.int(choices.length)]!
    const never = Number.POSITIVE_INFINITY
    this.#intervals = {
      append: oneOf(60, 200, 1_000),
      crash: oneOf(1_000, 4_000, 15_000, never),
      close: oneOf(3_000, 15_000, never),
      partition: oneOf(1_500, 5_000, never),
      snapshot: oneOf(500, 3_000, never),
      resign: oneOf(5_000, never),
      conditions: 3_000,
      disk: oneOf(3_000, never),
      diskLoss: oneOf(4_000, 12_000),
      leaderIsolation: oneOf(500, 1_000, 4_000),
      crashAfterVote: oneOf(300, 2_000),
    }
  }

  start(): void {
    const {
      append,
      crash,
      close,
      partition,
      snapshot,
      resign,
      conditions,
      disk,
      diskLoss,
      leaderIsolation,
    } = this.#intervals
    this.#every(append, () => this.#append())
    this.#scheduleFault(crash, () => this.#crash())
    this.#scheduleFault(close, () => this.#close())
    this.#scheduleFault(partition, () => this.#partition())
    this.#every(snapshot, () => this.#snapshot())
    this.#scheduleFault(resign, () => this.#pick().resign())
    this.#scheduleFault(conditions, () => this.#changeNetworkConditions())
    this.#scheduleFault(disk, () => this.#changeDisk())
    this.#scheduleFault(diskLoss, () => this.#loseDisk())
    this.#scheduleFault(leaderIsolation, () => this.#isolateLeader())
    this.options.network.listeners.push({
      onResponseSent: (from, _to, request, response) =>
        this.#crashAfterVote(from, request, response),
    })
  }

  /** Starts the nodes that are down and clears disk faults. Leaves the network unchanged. */
  end(): void {
    this.#ended = true
    for (const node of this.options.nodes) {
      node.disk.behaviour = { slowestMs: 2, failure: 0 }
      node.start()
    }
  }

  #every(meanMs: number, action: () => void): void {
    if (!Number.isFinite(meanMs)) return
    const next = (): void => {
      const delayMs = -Math.log(1 - this.#random.fraction()) * meanMs
      this.options.clock.after(delayMs, () => {
        if (this.#ended) return
        action()
        next()
      })
    }
    next()
  }

  /** Like `#every`, but pauses while a disk is being replaced. */
  #scheduleFault(meanMs: number, action: () => void): void {
    this.#every(meanMs, () => {
      if (!this.options.diskLoss.isInProgress) action()
    })
  }

  #pick(nodes: readonly SimulatedNode[] = this.options.nodes): SimulatedNode {
    return nodes[this.#random.int(nodes.length)]!
  }

  #records(): Buffer[] {
    // Records of equal length are the hardest to distinguish from the ones they replace after a crash.
    const count = this.#uniform ? 1 : 1 + this.#random.int(3)
    return Array.from({ length: count }, () => {
      const padding = this.#uniform ? 0 : this.#random.int(200)
      return Buffer.from(`${String(++this.#appends).padStart(9)} ${'.'.repeat(padding)}`)
    })
  }

  /** Appends on any node that considers itself the leader, as a client would. */
  #append(): void {
    const records = this.#records()
    const { nodes } = this.options
    const first = this.#random.int(nodes.length)
    nodes.some((_, i) => nodes[(first + i) % nodes.length]!.append(records))
  }

  #crash(): void {
    // Occasionally crash all nodes together.
    const all = this.#random.int(10) === 0
    for (const node of all ? this.options.nodes : [this.#pick()]) {
      this.#restart(node, this.#random.int(3_000))
    }
  }

  #close(): void {
    const { clock, onError } = this.options
    const node = this.#pick()
    const close = async (): Promise<void> => {
      await node.close()
      this.closes++
      clock.after(this.#random.int(1_000), () => node.start())
    }
    close().catch(onError)
  }

  #restart(node: SimulatedNode, afterMs: number): void {
    if (!node.isUp) return
    node.crash()
    this.crashes++
    this.options.clock.after(afterMs, () => node.start())
  }

  /** Crashes a voter and drops the vote that it just granted. It must not vote for another candidate. */
  #crashAfterVote(from: number, request: RaftRequest, response: RaftResponse): void {
    if (request.type !== 'Vote' || request.preVote || response.type !== 'Vote') return
    const { clock, network, nodes, diskLoss, logEvent } = this.options
    if (this.#ended || diskLoss.isInProgress || !response.granted) return
    if (clock.now() < this.#nextVoterCrashMs) return
    this.#nextVoterCrashMs = clock.now() + this.#intervals.crashAfterVote
    const voter = nodes.find(({ id }) => id === from)!
    clock.after(0, () => {
      logEvent(`${from} crashes after voting`)
      network.dropInFlight(from)
      this.#restart(voter, this.#random.int(50))
    })
  }

  #partition(): void {
    const { network, nodes } = this.options
    network.blocked.clear()
    const kind = this.#random.int(4)
    if (kind === 0) return
    const side = new Set(nodes.filter(() => this.#random.int(2) === 0))
    for (const a of nodes) {
      for (const b of nodes) {
        const apart = side.has(a) !== side.has(b)
        // The partition is two-way, one-way, or affects random links.
        const isBlocked =
          kind === 1 ? apart : kind === 2 ? side.has(a) && apart : this.#random.int(4) === 0
        if (a !== b && isBlocked) network.blocked.add(`${a.id}>${b.id}`)
      }
    }
    this.options.logEvent(`blocked links: ${[...network.blocked].join(', ')}`)
  }

  /** Returns the leader with the highest epoch. */
  #leader(): SimulatedNode | undefined {
    const leaders = this.options.nodes.filter(({ driver }) => driver?.core.state.name === 'leader')
    const epochOf = ({ driver }: SimulatedNode) => driver!.leaderAndEpoch.epoch
    return leaders.sort((a, b) => epochOf(b) - epochOf(a))[0]
  }

  /**
   * Isolates the leader as soon as it has committed, and reconnects the previous leader with its unreplicated
   * records. The other nodes all time out together, as after a suspend.
   */
  #isolateLeader(): void {
    const { network, nodes } = this.options
    const leader = this.#leader()
    if (leader?.driver?.highWatermark === undefined) return
    network.blocked.clear()
    this.options.logEvent(`${leader.id} is isolated, and the others time out`)
    for (const node of nodes) {
      if (node === leader) continue
      network.blocked.add(`${leader.id}>${node.id}`).add(`${node.id}>${leader.id}`)
      node.wakeAfter(SLEEP_MS)
    }
    // The leader's clients are on its side of the partition.
    for (let i = this.#random.int(8); i > 0; i--) leader.append(this.#records())
  }

  #snapshot(): void {
    if (this.#pick().snapshot()) this.snapshots++
  }

  #changeNetworkConditions(): void {
    const isLossy = this.#random.int(2) === 0
    this.options.network.conditions = {
      loss: isLossy ? this.#random.fraction() * 0.3 : 0,
      duplication: isLossy ? this.#random.fraction() * 0.2 : 0,
      slowestMs: [2, 50, 400, 2_500][this.#random.int(4)]!,
      lossDetection: this.#random.fraction(),
    }
    const { loss, slowestMs } = this.options.network.conditions
    this.options.logEvent(
      `messages take up to ${slowestMs} ms, ${Math.round(loss * 100)}% are lost`,
    )
  }

  #changeDisk(): void {
    this.#pick().disk.behaviour = {
      slowestMs: [2, 30, 500][this.#random.int(3)]!,
      failure: this.#random.int(4) === 0 ? 0.02 : 0,
    }
  }

  #loseDisk(): void {
    const { diskLoss, onError } = this.options
    diskLoss.wipeObserver(this.#pick())
    const append = (leader: SimulatedNode) => leader.append(this.#records())
    diskLoss.wipeVoter((voters) => this.#pick(voters), append).catch(onError)
  }
}
