import type { Partition } from '../../../src/broker/partition.ts'
import type { BrokerServices } from '../../../src/broker/services.ts'
import type { Log } from '../../../src/storage/log/log.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import type { Machine } from './machine.ts'

/** Checks each follower in the event in which its leader proposes it for the ISR. */
export class IsrEntries {
  readonly #lastIsrs = new WeakMap<Partition, readonly number[]>()
  private readonly machines: readonly Machine[]

  constructor(machines: readonly Machine[]) {
    this.machines = machines
  }

  check(): void {
    for (const { broker } of this.machines) {
      for (const log of broker?.logs.logs() ?? []) {
        const partition = replicaOf(broker!, log)
        if (partition?.isLeader) this.#checkLeader(partition)
      }
    }
  }

  #checkLeader(leader: Partition): void {
    const { leadership } = leader
    const before = this.#lastIsrs.get(leader) ?? []
    const { maximalIsr } = leadership
    this.#lastIsrs.set(leader, maximalIsr)
    for (const id of maximalIsr) {
      if (!before.includes(id) && !leadership.isInSync(id)) this.#checkFollower(id, leader)
    }
  }

  #checkFollower(id: number, leader: Partition): void {
    const { broker } = this.machines[id - 1]!
    const log = broker?.logs.log(leader.topic, leader.partition)
    if (log?.topicId !== leader.topicId) return
    // The controller rejects the proposal of a deposed leader.
    if (replicaOf(broker!, log)?.leaderEpoch !== leader.leaderEpoch) return
    const lastOffset = log.logEndOffset - 1
    if (lastOffset < Math.max(log.logStartOffset, leader.log.logStartOffset)) return
    const epoch = log.epochForOffset(lastOffset)
    assertInvariant(
      'a replica that enters the ISR has no record that its leader lacks',
      lastOffset < leader.log.logEndOffset && leader.log.epochForOffset(lastOffset) === epoch,
      () => `${id} has offset ${lastOffset} of epoch ${epoch} in ${leader.name}`,
    )
  }
}

/** Returns undefined if the replica is offline. */
function replicaOf({ replicas }: BrokerServices, log: Log): Partition | undefined {
  // A partition sets `onChange` when it opens the log. The checker must not open one.
  if (log.offline || log.onChange === undefined) return undefined
  return replicas.partition(log.topic, log.partition)
}
