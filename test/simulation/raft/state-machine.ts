import { createHash } from 'node:crypto'
import {
  type CommittedBatch,
  type LeaderAndEpoch,
  NotLeaderError,
  type RaftListener,
  type Snapshot,
} from '../../../src/raft/client.ts'
import type { RaftDriver } from '../../../src/raft/driver.ts'

/** A summary of the records before an offset, on which all replicas must agree. */
export interface Prefix {
  readonly count: number
  /** The hash of all records so far. */
  readonly digest: string
}

export const EMPTY: Prefix = { count: 0, digest: '' }

export function extendPrefix(prefix: Prefix, records: readonly Buffer[]): Prefix {
  const hash = createHash('sha1').update(prefix.digest)
  for (const record of records) hash.update(`${record.length}:`).update(record)
  return { count: prefix.count + records.length, digest: hash.digest('base64') }
}

/** The position of a state machine and its replica. */
export interface ReplicaPosition {
  readonly nodeId: number
  /** The replica's current epoch. */
  readonly epoch: number
  /** A leader has none until it has committed a record of its own epoch. */
  readonly highWatermark: number | undefined
  /** The offset after the last record applied before this event. */
  readonly nextOffset: number
}

/** Receives the events of the state machines, to check invariants. */
export interface StateMachineObserver {
  onApplied(at: ReplicaPosition, batch: CommittedBatch, state: Prefix): void
  onSnapshotLoaded(at: ReplicaPosition, snapshot: Snapshot, state: Prefix): void
  /** Called when a state machine is notified that its replica is the leader. */
  onLeadership(at: ReplicaPosition, epoch: number): void
}

/** A state machine that stores only a digest of the applied records. */
export class StateMachine implements RaftListener {
  state = EMPTY
  /** The offset after the last applied record or snapshot. */
  nextOffset = 0
  lastEpoch = 0
  lastTimestamp = 0
  private readonly replica: RaftDriver
  private readonly observer: StateMachineObserver

  constructor(replica: RaftDriver, observer: StateMachineObserver) {
    this.replica = replica
    this.observer = observer
  }

  #position(): ReplicaPosition {
    const { nodeId, leaderAndEpoch, highWatermark } = this.replica
    return { nodeId, epoch: leaderAndEpoch.epoch, highWatermark, nextOffset: this.nextOffset }
  }

  handleCommit(batch: CommittedBatch): void {
    const before = this.#position()
    this.state = extendPrefix(this.state, batch.records)
    this.nextOffset = batch.baseOffset + batch.records.length
    this.lastEpoch = batch.epoch
    this.lastTimestamp = batch.appendTimestamp
    this.observer.onApplied(before, batch, this.state)
  }

  handleLoadSnapshot(snapshot: Snapshot): void {
    const before = this.#position()
    const records = [...snapshot.batches()].flat()
    this.state = records.length === 0 ? EMPTY : (JSON.parse(records[0]!.toString()) as Prefix)
    this.nextOffset = snapshot.id.offset
    this.lastEpoch = snapshot.id.epoch
    this.lastTimestamp = snapshot.lastContainedLogTimestamp
    this.observer.onSnapshotLoaded(before, snapshot, this.state)
  }

  /** A new leader appends immediately, as a controller does. */
  handleLeaderChange({ leaderId, epoch }: LeaderAndEpoch): void {
    if (leaderId !== this.replica.nodeId) return
    this.observer.onLeadership(this.#position(), epoch)
    try {
      this.replica.scheduleAppend(epoch, [Buffer.from(`${leaderId} leads epoch ${epoch}`)])
    } catch (error) {
      // The notification may be stale.
      if (!(error instanceof NotLeaderError)) throw error
    }
  }

  /** Returns the state as snapshot records, in several batches so that chunks can end anywhere. */
  records(padding: Buffer): Buffer[][] {
    return [[Buffer.from(JSON.stringify(this.state))], [padding]]
  }
}
