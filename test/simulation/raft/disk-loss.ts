import type { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { VoterSet } from '../../../src/raft/voter-set.ts'
import { type Listener, RELIABLE_NETWORK, type SimulatedNetwork } from './network.ts'
import type { SimulatedNode } from './node.ts'
import { hasAllBefore } from './observed.ts'

/** The time in ms for which the leader receives nothing from a voter that has lost its disk. */
const ISOLATION_MS = 300
const STEP_MS = 5
/** The maximum time in ms to wait for a stable leader. */
const STABLE_LEADER_TIMEOUT_MS = 10_000
const STABLE_LEADER_POLL_MS = 50

export interface DiskLossOptions {
  readonly clock: VirtualClock
  readonly network: SimulatedNetwork
  readonly nodes: readonly SimulatedNode[]
  readonly onLoss: (nodeId: number) => void
}

/**
 * Wipes disks. A voter's disk is wiped only if that is safe: a quorum cannot survive the loss of records that
 * only a bare majority has, or of a vote in an undecided election.
 */
export class DiskLoss {
  losses = 0
  #isInProgress = false
  private readonly options: DiskLossOptions

  constructor(options: DiskLossOptions) {
    this.options = options
  }

  /** Whether a voter's disk is being replaced. No other faults may be injected meanwhile. */
  get isInProgress(): boolean {
    return this.#isInProgress
  }

  wipeObserver(node: SimulatedNode): void {
    if (!node.mayVote) this.#wipe(node)
  }

  /**
   * @param pick chooses one of the nodes
   * @param append appends records on the leader
   */
  async wipeVoter(
    pick: (nodes: readonly SimulatedNode[]) => SimulatedNode,
    append: (leader: SimulatedNode) => void,
  ): Promise<void> {
    if (this.#isInProgress) return
    this.#isInProgress = true
    const leader = await this.#waitForStableLeader()
    if (leader !== undefined) {
      const others = this.options.nodes.filter((node) => node.mayVote && node !== leader)
      if (others.length > 0) await this.#wipeFollower(pick(others), leader, append)
    }
    this.#isInProgress = false
  }

  async #wipeFollower(
    node: SimulatedNode,
    leader: SimulatedNode,
    append: (leader: SimulatedNode) => void,
  ): Promise<void> {
    // All voters have committed its removal.
    if (!votersOf(leader).has(node.key)) this.#wipe(node)
    else if (!this.#isDynamic) await this.#wipeStaticVoter(node, leader, append)
    else if (this.#isRedundant(node, leader) && this.#canLeave(node, leader)) this.#wipe(node)
  }

  /** Waits for a leader that all voters follow and whose log is committed. Returns undefined on timeout. */
  async #waitForStableLeader(): Promise<SimulatedNode | undefined> {
    const { network, clock } = this.options
    network.conditions = RELIABLE_NETWORK
    network.blocked.clear()
    const deadlineMs = clock.now() + STABLE_LEADER_TIMEOUT_MS
    while (clock.now() < deadlineMs) {
      const leader = this.#undisputedLeader()
      if (leader !== undefined) {
        const { logEndOffset, leaderAndEpoch } = leader.driver!
        const isCommitted = () => (leader.driver?.highWatermark ?? -1) >= logEndOffset
        const isSettled = await this.#waitInEpoch(isCommitted, leader, leaderAndEpoch.epoch)
        if (isSettled && leader === this.#undisputedLeader()) return leader
      }
      await this.#pause(STABLE_LEADER_POLL_MS)
    }
    return undefined
  }

  /**
   * The leader first learns that only this voter has a record, then that the voter has lost everything, and
   * only then receives fetches from the other voters again.
   */
  async #wipeStaticVoter(
    node: SimulatedNode,
    leader: SimulatedNode,
    append: (leader: SimulatedNode) => void,
  ): Promise<void> {
    const { network, nodes } = this.options
    const { epoch } = leader.driver!.leaderAndEpoch
    const others = nodes.filter((other) => other !== node && other !== leader)
    const directions = others.flatMap(({ id }) => [`${id}>${leader.id}`, `${leader.id}>${id}`])
    for (const direction of directions) network.silenced.add(direction)
    append(leader)
    const endOffset = leader.driver!.logEndOffset
    const hasAcknowledged = () => acknowledgedBy(node, leader) >= endOffset
    if (
      (await this.#waitInEpoch(hasAcknowledged, leader, epoch)) &&
      this.#isRedundant(node, leader)
    ) {
      this.#wipe(node)
      await this.#allowOneFetch(node, leader, epoch)
    }
    for (const direction of directions) network.silenced.delete(direction)
    await this.#pause(ISOLATION_MS)
    network.silenced.delete(`${node.id}>${leader.id}`)
  }

  /** Waits until the leader has responded to one fetch of the node, and then drops its later ones. */
  async #allowOneFetch(node: SimulatedNode, leader: SimulatedNode, epoch: number): Promise<void> {
    const { silenced, listeners } = this.options.network
    let hasResponded = false
    const listener: Listener = {
      onResponseSent: (from, to, request, { error }) => {
        if (from !== leader.id || to !== node.id || error !== ErrorCode.NONE) return
        // A fetch from before the disk loss may still have been pending.
        if (request.type !== 'Fetch' || request.fetchOffset > 0) return
        hasResponded = true
        silenced.add(`${node.id}>${leader.id}`)
      },
    }
    listeners.push(listener)
    await this.#waitInEpoch(() => hasResponded, leader, epoch)
    listeners.splice(listeners.indexOf(listener), 1)
  }

  #wipe(node: SimulatedNode): void {
    this.losses++
    this.options.onLoss(node.id)
    node.loseDisk(this.#isDynamic)
  }

  /** Waits for a condition. Returns false if the epoch ends first. */
  async #waitInEpoch(
    condition: () => boolean,
    leader: SimulatedNode,
    epoch: number,
  ): Promise<boolean> {
    while (!condition()) {
      const state = leader.driver?.core.state
      if (state?.name !== 'leader' || state.epoch !== epoch) return false
      await this.#pause(STEP_MS)
    }
    return true
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.options.clock.after(ms, resolve))
  }

  /** Whether the voters are in the log. */
  get #isDynamic(): boolean {
    return this.options.nodes.some(({ driver }) => (driver?.core.kraftVersion ?? 0) > 0)
  }

  /** Returns the voters in the leader's log, except those whose disk is lost. */
  #votersOf(leader: SimulatedNode): readonly SimulatedNode[] {
    return this.options.nodes.filter(({ key }) => votersOf(leader).has(key))
  }

  /** Returns the leader that all voters are fetching from. */
  #undisputedLeader(): SimulatedNode | undefined {
    return this.options.nodes.find((leader) => {
      if (leader.driver?.core.state.name !== 'leader') return false
      return this.#votersOf(leader).every((node) => node === leader || isFetchingFrom(node, leader))
    })
  }

  /** Returns whether every majority includes another voter with all committed records. */
  #isRedundant(node: SimulatedNode, leader: SimulatedNode): boolean {
    const { highWatermark, core } = leader.driver!
    if (highWatermark === undefined || this.#undisputedLeader() !== leader) return false
    const epoch = core.log.epochAt(highWatermark - 1)
    const holders = this.#votersOf(leader).filter(
      (other) => other !== node && hasAllBefore(other.driver!.core.log, highWatermark, epoch),
    )
    return 2 * holders.length >= votersOf(leader).size
  }

  /**
   * Returns whether the quorum can lose this voter permanently. Its acknowledgements keep counting, because
   * it never fetches again.
   */
  #canLeave(node: SimulatedNode, leader: SimulatedNode): boolean {
    const isMajorityLeft = 2 * (this.#votersOf(leader).length - 1) > votersOf(leader).size
    return isMajorityLeft && node.driver!.logEndOffset <= leader.driver!.highWatermark!
  }
}

const votersOf = (leader: SimulatedNode): VoterSet => leader.driver!.voters

function isFetchingFrom(node: SimulatedNode, leader: SimulatedNode): boolean {
  const state = node.driver?.core.state
  if (state?.name !== 'follower' || !state.hasFetched) return false
  return state.leaderId === leader.id && state.epoch === leader.driver?.leaderAndEpoch.epoch
}

function acknowledgedBy(node: SimulatedNode, leader: SimulatedNode): number {
  const state = leader.driver?.core.state
  if (state?.name !== 'leader') return -1
  return [...state.replicas.values()].find(({ key }) => key.id === node.id)!.endOffset
}
