import {
  type LeaderAndEpoch,
  NO_LEADER,
  NotLeaderError,
  type OffsetAndEpoch,
  type RaftClient,
  type RaftListener,
  type SnapshotWriter,
} from '../../../src/raft/client.ts'

interface Entry {
  readonly baseOffset: number
  readonly epoch: number
  /** Undefined for a leader change message. */
  readonly records: readonly Buffer[] | undefined
}

/** A Raft client whose commits and elections the test controls. */
export class FakeRaft implements RaftClient {
  readonly nodeId = 1
  leaderAndEpoch: LeaderAndEpoch = { leaderId: NO_LEADER, epoch: 0 }
  highWatermark: number | undefined
  logEndOffset = 0
  latestSnapshotId: OffsetAndEpoch | undefined
  /** The appended batches, in order. */
  readonly appended: (readonly Buffer[])[] = []
  readonly snapshots: { id: OffsetAndEpoch; batches: (readonly Buffer[])[] }[] = []
  /** Whether appends are committed synchronously. */
  autoCommit = false
  #pending: Entry[] = []
  #listener: RaftListener | undefined

  register(listener: RaftListener): void {
    this.#listener = listener
  }

  unregister(): void {
    this.#listener = undefined
  }

  scheduleAppend(epoch: number, records: readonly Buffer[]): number {
    if (this.leaderAndEpoch.leaderId !== this.nodeId || epoch !== this.leaderAndEpoch.epoch) {
      throw new NotLeaderError(`node ${this.nodeId} doesn't lead in epoch ${epoch}`)
    }
    this.appended.push(records)
    this.#push(records)
    const lastOffset = this.logEndOffset - 1
    if (this.autoCommit) this.commit()
    return lastOffset
  }

  /** Commits pending entries and makes this node the leader of the next epoch. */
  elect(): void {
    this.commit()
    this.leaderAndEpoch = { leaderId: this.nodeId, epoch: this.leaderAndEpoch.epoch + 1 }
    this.#push(undefined)
    this.#listener?.handleLeaderChange(this.leaderAndEpoch)
  }

  /** Makes another node the leader and discards uncommitted entries. */
  loseLeadership(): void {
    this.stepDown()
    this.#listener?.handleLeaderChange(this.leaderAndEpoch)
  }

  /** Like {@link loseLeadership}, but does not notify the listener. */
  stepDown(): void {
    this.logEndOffset = this.#pending[0]?.baseOffset ?? this.logEndOffset
    this.#pending = []
    this.leaderAndEpoch = { leaderId: 2, epoch: this.leaderAndEpoch.epoch + 1 }
  }

  /** Commits records from another leader. */
  replicate(records: readonly Buffer[]): void {
    this.#push(records)
    this.commit()
  }

  commit(): void {
    const due = this.#pending
    this.#pending = []
    this.highWatermark = this.logEndOffset
    for (const { baseOffset, epoch, records } of due) {
      if (records) {
        this.#listener?.handleCommit({ baseOffset, epoch, appendTimestamp: 1000, records })
      }
    }
  }

  resign(): void {}

  createSnapshot(id: OffsetAndEpoch): SnapshotWriter {
    const batches: (readonly Buffer[])[] = []
    return {
      id,
      append: (records) => void batches.push(records),
      freeze: async () => {
        this.latestSnapshotId = id
        this.snapshots.push({ id, batches })
      },
      close: () => {},
    }
  }

  async close(): Promise<void> {}

  #push(records: readonly Buffer[] | undefined): void {
    const { epoch } = this.leaderAndEpoch
    this.#pending.push({ baseOffset: this.logEndOffset, epoch, records })
    this.logEndOffset += records?.length ?? 1
  }
}
