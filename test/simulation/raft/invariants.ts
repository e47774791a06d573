import type { CommittedBatch, Snapshot } from '../../../src/raft/client.ts'
import type { EpochStart } from '../../../src/raft/core/epoch-history.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import { hasAllBefore, type ObservedReplica } from './observed.ts'
import {
  EMPTY,
  extendPrefix,
  type Prefix,
  type ReplicaPosition,
  type StateMachineObserver,
} from './state-machine.ts'
import { checkTimer } from './timer-invariant.ts'
import { VoterInvariants } from './voter-invariants.ts'

interface Committed {
  readonly baseOffset: number
  readonly endOffset: number
  readonly epoch: number
  /** The epoch in which it was committed, or a later one. */
  readonly committedIn: number
  /** The state of the state machine after the batch. */
  readonly state: Prefix
}

/** Checks the Raft invariants against everything observed so far. */
export class Invariants implements StateMachineObserver {
  readonly #leaders = new Map<number, number>()
  readonly #highWatermarks = new Map<string, number>()
  /** The current or most recent replica of each node. */
  readonly #disks = new Map<number, ObservedReplica>()
  /** The number of committed batches verified in each leader's log. */
  readonly #checked = new Map<string, number>()
  /** A fingerprint of each node's log epochs, to detect changes. */
  readonly #fingerprints = new Map<number, readonly unknown[]>()
  readonly #committed: Committed[] = []
  readonly #byEndOffset = new Map<number, Committed>()

  readonly #voters = new VoterInvariants()

  get committedRecords(): number {
    return this.#committed.at(-1)?.state.count ?? 0
  }

  get committedEndOffset(): number {
    return this.#committed.at(-1)?.endOffset ?? 0
  }

  get epochsLed(): number {
    return this.#leaders.size
  }

  /** Checks all replicas. Runs after every event. */
  check(replicas: readonly ObservedReplica[]): void {
    for (const replica of replicas) {
      this.#checkDurability(replica)
      this.#disks.set(replica.nodeId, replica)
    }
    for (const replica of replicas) {
      this.#checkSingleLeader(replica)
      this.#checkHighWatermark(replica)
      this.#checkLeaderCompleteness(replica)
      checkTimer(replica)
    }
    this.#checkLogMatching(replicas)
    this.#voters.check(replicas)
  }

  /** Drops the state of a node that has lost its disk. */
  removeNode(nodeId: number): void {
    this.#disks.delete(nodeId)
  }

  #checkDurability({ nodeId, incarnation, core }: ObservedReplica): void {
    const before = this.#disks.get(nodeId)
    if (before === undefined || before.incarnation === incarnation) return
    const { durableEndOffset, startOffset } = before.core.log
    // A log that was about to restart after a snapshot may not have done so yet.
    const survives = core.log.endOffset >= durableEndOffset || durableEndOffset === startOffset
    assertInvariant('durable entries survive a crash', survives, () => {
      return `node ${nodeId} was durable up to ${durableEndOffset}, but now ends at ${core.log.endOffset}`
    })
  }

  #checkSingleLeader({ nodeId, core }: ObservedReplica): void {
    if (core.state.name !== 'leader') return
    const { epoch } = core.state
    const known = this.#leaders.get(epoch)
    assertInvariant('at most one leader per epoch', known === undefined || known === nodeId, () => {
      return `${known} and ${nodeId} both lead epoch ${epoch}`
    })
    this.#leaders.set(epoch, nodeId)
  }

  /** A new leader has no high watermark at first. Once it has one, it is not below the previous one. */
  #checkHighWatermark(replica: ObservedReplica): void {
    const { nodeId, incarnation, core } = replica
    const { highWatermark } = core
    if (highWatermark === undefined) return
    const key = `${nodeId}/${incarnation}`
    const before = this.#highWatermarks.get(key) ?? 0
    if (highWatermark === before) return
    assertInvariant('the high watermark never decreases', highWatermark >= before, () => {
      return `node ${nodeId} went from ${before} to ${highWatermark}`
    })
    assertInvariant(
      'only durable entries are committed',
      highWatermark <= core.log.durableEndOffset,
      () => {
        return `node ${nodeId}: high watermark ${highWatermark}, durable up to ${core.log.durableEndOffset}`
      },
    )
    this.#highWatermarks.set(key, highWatermark)
    if (core.state.name === 'leader') this.#checkMajority(highWatermark, replica)
  }

  #checkMajority(endOffset: number, leader: ObservedReplica): void {
    const epoch = leader.core.log.epochAt(endOffset - 1)
    // Raft §5.4.2: an entry of an earlier epoch may be overwritten even if a majority has it.
    const isOwn = epoch === leader.core.state.epoch
    assertInvariant('a leader commits up to an entry of its own epoch', isOwn, () => {
      return `leader ${leader.nodeId} of epoch ${leader.core.state.epoch} commits everything before ${endOffset}, of epoch ${epoch}`
    })
    const { voters } = leader.driver
    const holders = [...this.#disks.values()].filter(
      ({ key, core }) => voters.has(key) && hasAllBefore(core.log, endOffset, epoch),
    )
    assertInvariant(
      'a majority has every committed entry',
      2 * holders.length > voters.size,
      () => {
        const ids = holders.map(({ nodeId }) => nodeId)
        return `leader ${leader.nodeId} commits everything before ${endOffset}; of the voters ${voters.ids()} only ${ids} have it`
      },
    )
  }

  /** Raft §5.4: a leader has all entries committed in earlier epochs. */
  #checkLeaderCompleteness({ nodeId, incarnation, core }: ObservedReplica): void {
    if (core.state.name !== 'leader') return
    const key = `${nodeId}/${incarnation}/${core.state.epoch}`
    const { log } = core
    for (let i = this.#checked.get(key) ?? 0; i < this.#committed.length; i++) {
      const { baseOffset, endOffset, epoch, committedIn } = this.#committed[i]!
      if (committedIn >= core.state.epoch || baseOffset < log.startOffset) continue
      const has = endOffset <= log.endOffset && log.epochAt(endOffset - 1) === epoch
      assertInvariant('a leader has every committed entry', has, () => {
        return `leader ${nodeId} of epoch ${core.state.epoch} lacks ${baseOffset} to ${endOffset} of epoch ${epoch}`
      })
    }
    this.#checked.set(key, this.#committed.length)
  }

  /** Logs that have an entry of the same offset and epoch are the same up to it. */
  #checkLogMatching(replicas: readonly ObservedReplica[]): void {
    for (const replica of replicas) {
      if (!this.#hasChanged(replica)) continue
      for (const other of replicas) if (other !== replica) this.#compareLogs(replica, other)
    }
  }

  /** Returns whether the log's epochs may have changed since the last call. */
  #hasChanged({ nodeId, core }: ObservedReplica): boolean {
    const epochs = core.log.epochs()
    const fingerprint = [core, core.log.startOffset, epochs.length, epochs.at(-1)?.epoch]
    const known = this.#fingerprints.get(nodeId)
    if (known && fingerprint.every((part, i) => part === known[i])) return false
    this.#fingerprints.set(nodeId, fingerprint)
    return true
  }

  #compareLogs(a: ObservedReplica, b: ObservedReplica): void {
    const from = Math.max(a.core.log.startOffset, b.core.log.startOffset)
    const starts = new Map(a.core.log.epochs().map((start) => [start.epoch, start]))
    // One leader wrote all entries of an epoch, so they can differ only if their start offsets do.
    const differing = b.core.log.epochs().find((start: EpochStart) => {
      const other = starts.get(start.epoch)
      if (other === undefined) return false
      return Math.max(other.startOffset, from) !== Math.max(start.startOffset, from)
    })
    assertInvariant('log matching', differing === undefined, () => {
      return `nodes ${a.nodeId} and ${b.nodeId} start epoch ${differing?.epoch} at different offsets`
    })
  }

  onApplied(at: ReplicaPosition, batch: CommittedBatch, state: Prefix): void {
    const { nodeId, nextOffset } = at
    const endOffset = batch.baseOffset + batch.records.length
    assertInvariant('listeners apply the log in order', batch.baseOffset >= nextOffset, () => {
      return `node ${nodeId} applies offset ${batch.baseOffset} after ${nextOffset}`
    })
    const known = this.#byEndOffset.get(endOffset) ?? this.#commit(at, batch, endOffset)
    const same = known.baseOffset === batch.baseOffset && known.epoch === batch.epoch
    assertInvariant('nothing committed is lost or changed', same, () => {
      return `node ${nodeId} has epoch ${batch.epoch} at ${batch.baseOffset}, committed was epoch ${known.epoch} at ${known.baseOffset}`
    })
    assertInvariant('listeners see the same prefix', known.state.digest === state.digest, () => {
      return `node ${nodeId} differs from others before offset ${endOffset}`
    })
  }

  #commit({ nodeId, epoch }: ReplicaPosition, batch: CommittedBatch, endOffset: number): Committed {
    const last = this.#committed.at(-1)
    const { baseOffset } = batch
    assertInvariant(
      'nothing committed is lost or changed',
      baseOffset >= (last?.endOffset ?? 0),
      () => {
        return `node ${nodeId} applies a batch at ${baseOffset} to ${endOffset} that isn't the committed one`
      },
    )
    const state = extendPrefix(last?.state ?? EMPTY, batch.records)
    const committed = { baseOffset, endOffset, epoch: batch.epoch, committedIn: epoch, state }
    this.#committed.push(committed)
    this.#byEndOffset.set(endOffset, committed)
    return committed
  }

  onSnapshotLoaded(
    { nodeId, nextOffset }: ReplicaPosition,
    snapshot: Snapshot,
    state: Prefix,
  ): void {
    const { offset } = snapshot.id
    assertInvariant('listeners apply the log in order', offset >= nextOffset, () => {
      return `node ${nodeId} loads a snapshot at ${offset} after ${nextOffset}`
    })
    const last = this.#committed.findLast(({ endOffset }) => endOffset <= offset)
    const expected = last?.state ?? EMPTY
    assertInvariant('a snapshot matches the log', expected.digest === state.digest, () => {
      return `node ${nodeId} loads a snapshot at ${offset} with ${state.count} records instead of ${expected.count}`
    })
  }

  onLeadership({ nodeId, nextOffset, highWatermark }: ReplicaPosition, epoch: number): void {
    assertInvariant('a notified leader has a high watermark', highWatermark !== undefined, () => {
      return `node ${nodeId} is notified of its epoch ${epoch}, which has no committed entry`
    })
    const earlier = this.#committed.findLast(({ committedIn }) => committedIn < epoch)
    const { endOffset } = earlier ?? { endOffset: 0 }
    assertInvariant('a notified leader has applied earlier epochs', nextOffset >= endOffset, () => {
      return `node ${nodeId} is notified of its epoch ${epoch} at ${nextOffset}, but ${endOffset} was committed`
    })
  }
}
