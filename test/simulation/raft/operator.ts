import type { Random } from '../../../src/env/random.ts'
import type { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import type { VoterChange } from '../../../src/raft/core/voter-changes.ts'
import type { DiskLoss } from './disk-loss.ts'
import type { SimulatedNode } from './node.ts'

export interface OperatorOptions {
  readonly clock: VirtualClock
  readonly random: Random
  readonly nodes: readonly SimulatedNode[]
  readonly diskLoss: DiskLoss
  /** Receives each action, for the trace. */
  readonly logEvent: (description: string) => void
  readonly onError: (error: unknown) => void
}

/** The outcomes of the requested voter changes. */
export interface Changes {
  /** The number of committed changes of each kind. */
  add: number
  remove: number
  update: number
  upgrade: number
  /** Removals of the leader, and of voters whose disk was lost. */
  removeLeader: number
  removeLost: number
  /** Nodes that became voters again with a new disk. */
  replace: number
  rejected: number
  /** Changes whose outcome the leader never learned. */
  unknown: number
}

/** Changes the voter set (KIP-853), always keeping a majority of working voters. */
export class Operator {
  readonly changes: Changes = {
    add: 0,
    remove: 0,
    update: 0,
    upgrade: 0,
    removeLeader: 0,
    removeLost: 0,
    replace: 0,
    rejected: 0,
    unknown: 0,
  }
  readonly #random: Random
  readonly #meanMs: number
  /** Nodes that were removed because their disk was lost. */
  readonly #lost = new Set<number>()
  #ended = false
  private readonly options: OperatorOptions

  constructor(options: OperatorOptions) {
    this.options = options
    this.#random = options.random
    this.#meanMs = [200, 700, 2_000][this.#random.int(3)]!
  }

  get committed(): number {
    const { add, remove, update, upgrade } = this.changes
    return add + remove + update + upgrade
  }

  start(): void {
    this.options.clock.after(-Math.log(1 - this.#random.fraction()) * this.#meanMs, () => {
      if (this.#ended) return
      this.change()
      this.start()
    })
  }

  end(): void {
    this.#ended = true
  }

  /** Requests a change, or occasionally two, from any node that considers itself the leader. */
  change(): void {
    // A disk replacement relies on the current voter set.
    if (this.options.diskLoss.isInProgress) return
    const leaders = this.options.nodes.filter(({ driver }) => driver?.core.state.name === 'leader')
    if (leaders.length === 0) return
    const leader = this.#pick(leaders)
    const times = this.#random.int(4) === 0 ? 2 : 1
    for (let i = 0; i < times; i++) {
      if (leader.driver!.core.kraftVersion === 0) this.#upgrade(leader)
      else this.#requestChange(leader, this.#pick(this.#choices(leader))())
    }
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.int(items.length)]!
  }

  /** The leader needs each voter's directory id and endpoints before it can upgrade. */
  #upgrade(leader: SimulatedNode): void {
    for (const id of leader.driver!.voters.ids()) {
      this.#requestChange(leader, { type: 'update', voter: this.options.nodes[id - 1]!.voter })
    }
    this.#requestChange(leader, { type: 'upgrade' })
  }

  /** Returns the possible changes. More likely ones appear several times. */
  #choices(leader: SimulatedNode): (() => VoterChange)[] {
    const { nodes } = this.options
    const { voters } = leader.driver!
    const liveVoters = nodes.filter(({ key }) => voters.has(key))
    const others = nodes.filter(({ key }) => !voters.has(key))
    const lost = voters.voters().filter((voter) => !liveVoters.some(({ id }) => id === voter.id))
    const update = (): VoterChange => {
      const node = this.#pick(liveVoters)
      node.move()
      return { type: 'update', voter: node.voter }
    }
    const add = (): VoterChange => {
      const node = this.#pick(others)
      node.nominate()
      return { type: 'add', voter: node.voter }
    }
    const removeLost = (): VoterChange => ({ type: 'remove', key: this.#pick(lost) })
    const remove = (): VoterChange => ({ type: 'remove', key: this.#pick(liveVoters).key })
    const removeLeader = (): VoterChange => ({ type: 'remove', key: leader.key })
    const canSpareOne = 2 * (liveVoters.length - 1) > voters.size - 1
    return [
      update,
      ...(others.length > 0 ? [add, add, add] : []),
      ...(lost.length > 0 ? [removeLost, removeLost, removeLost] : []),
      ...(canSpareOne ? [remove, removeLeader] : []),
    ]
  }

  #requestChange(leader: SimulatedNode, change: VoterChange): void {
    const { logEvent, onError } = this.options
    const replica = 'voter' in change ? change.voter : 'key' in change ? change.key : undefined
    const description = `${change.type} ${replica ? `${replica.id}-${replica.directoryId}` : ''}`
    try {
      const { offset, committed } = leader.driver!.changeVoters(change)
      if (offset === undefined) return
      logEvent(`${leader.id} accepts at ${offset}: ${description}`)
      const count = this.#createCommitCounter(leader, change)
      committed.then(count, (error) => {
        if (error instanceof KafkaError) this.changes.unknown++
        else onError(error)
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      logEvent(`${leader.id} rejects ${description}: ${error.message}`)
      this.changes.rejected++
    }
  }

  #createCommitCounter(leader: SimulatedNode, change: VoterChange): () => void {
    const { nodes } = this.options
    const isRemoved = (node: SimulatedNode) =>
      change.type === 'remove' && node.key.directoryId === change.key.directoryId
    const isLeader = isRemoved(leader)
    const isLost = change.type === 'remove' && !nodes.some(isRemoved)
    return () => {
      this.changes[change.type]++
      if (isLeader) this.changes.removeLeader++
      if (isLost) {
        this.changes.removeLost++
        this.#lost.add(change.key.id)
      }
      if (change.type === 'add' && this.#lost.delete(change.voter.id)) this.changes.replace++
    }
  }
}
