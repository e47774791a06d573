import type { Effect } from './core/effects.ts'
import type { EntryBatch } from './core/messages.ts'
import {
  applyControlBatch,
  type ControlState,
  entryBatches,
  HEADER_BYTES_MAX,
  readControlState,
} from './records.ts'
import { type Membership, type ReplicaKey, VoterSet } from './voter-set.ts'

const NO_BYTES = Buffer.alloc(0)

interface Entry {
  /** The base offset of the control batch. */
  readonly offset: number
  readonly state: ControlState
}

/**
 * The voter sets in the log and snapshots (KIP-853, Kafka's `KRaftControlRecordStateMachine`). The
 * latest one takes effect as soon as it is appended, even before the commit, so truncation reverts
 * to an earlier one.
 */
export class VoterHistory implements Membership {
  /** Sorted by offset. The first entry summarizes everything before it. */
  #entries: Entry[]
  #configured = new VoterSet([])
  /** The start of the snapshot being fetched, which contains its voter set. */
  #fetchedHeader: Buffer = NO_BYTES

  /** @param state the control state of the latest snapshot */
  constructor(state: ControlState) {
    this.#entries = [{ offset: -1, state }]
  }

  /** Creates the history of a static voter set. */
  static ofConfigured(voters: VoterSet): VoterHistory {
    const history = new VoterHistory(readControlState([]))
    history.configure(voters)
    return history
  }

  /** Sets the voters that apply while the log and snapshots have none. */
  configure(voters: VoterSet): void {
    this.#configured = voters
  }

  /** Whether the log or a snapshot contains a voter set. */
  get hasRecordedVoters(): boolean {
    return this.#entries.at(-1)!.state.voters !== undefined
  }

  get kraftVersion(): number {
    return this.#membership(this.#entries.at(-1)!).kraftVersion
  }

  get voters(): VoterSet {
    return this.#membership(this.#entries.at(-1)!).voters
  }

  /** Returns the membership as of the records before `offset`. */
  before(offset: number): Membership {
    return this.#membership(this.#entries.findLast((entry) => entry.offset < offset)!)
  }

  #membership({ state }: Entry): Membership {
    const { kraftVersion, voters } = state
    if (voters === undefined) return { kraftVersion, voters: this.#configured }
    return { kraftVersion: Math.max(1, kraftVersion), voters }
  }

  /** The offset of the last change, or -1 if it comes from the initial snapshot. */
  get lastChangeOffset(): number {
    return this.#entries.at(-1)!.offset
  }

  /**
   * Checks whether a replica may be elected. A removed voter may be, until its removal is known to
   * be committed. It may be the only replica with that record, and so have a longer log and refuse
   * to vote for any other (Raft dissertation, 4.2.2).
   *
   * @param committed the offset before which all records are known to be committed
   */
  isEligible(key: ReplicaKey, committed: number): boolean {
    if (this.voters.has(key)) return true
    const { offset } = this.#entries.at(-1)!
    return offset >= committed && this.before(offset).voters.has(key)
  }

  /** Applies an effect that is about to change the log. */
  apply(effect: Effect): void {
    switch (effect.type) {
      case 'append':
        this.#applyAppend(effect)
        return
      case 'truncate':
        this.truncateTo(effect.endOffset)
        return
      case 'storeSnapshotChunk': {
        const before = effect.position === 0 ? NO_BYTES : this.#fetchedHeader
        const missing = effect.bytes.subarray(0, HEADER_BYTES_MAX - before.length)
        if (missing.length > 0) this.#fetchedHeader = Buffer.concat([before, missing])
        return
      }
      case 'installSnapshot':
        this.#resetTo(readControlState(entryBatches(this.#fetchedHeader)))
        this.#fetchedHeader = NO_BYTES
    }
  }

  #applyAppend({ entries, baseOffset }: Effect & { type: 'append' }): void {
    if (entries.kind === 'fetched') for (const batch of entries.batches) this.append(batch)
    else if (entries.kind !== 'data' && entries.votersRecord !== undefined) {
      const state = {
        ...this.#entries.at(-1)!.state,
        kraftVersion: 1,
        voters: entries.votersRecord,
      }
      this.#entries.push({ offset: baseOffset, state })
    }
  }

  /** Applies the next batch of the log. */
  append(batch: EntryBatch): void {
    const last = this.#entries.at(-1)!.state
    const state = { ...last }
    applyControlBatch(state, batch)
    if (state.voters === last.voters && state.kraftVersion === last.kraftVersion) return
    this.#entries.push({ offset: batch.baseOffset, state })
  }

  truncateTo(endOffset: number): void {
    this.#entries = this.#entries.filter(({ offset }) => offset < endOffset)
  }

  /** Restarts the history after a snapshot is installed. */
  #resetTo(state: ControlState): void {
    this.#entries = [{ offset: -1, state }]
  }

  /** Drops the entries that were superseded before `offset`. */
  trimBefore(offset: number): void {
    const first = this.#entries.findLastIndex((entry) => entry.offset < offset)
    this.#entries = this.#entries.slice(Math.max(0, first))
  }
}
