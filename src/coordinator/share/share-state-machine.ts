import type { Clock } from '../../env/time/clock.ts'
import { ErrorCode, errorText } from '../../protocol/errors.ts'
import {
  ShareSnapshotKey,
  type ShareSnapshotValue,
  ShareUpdateKey,
  type ShareUpdateValue,
} from '../../protocol/schema/share-state-records.ts'
import { invariant } from '../../util/invariant.ts'
import type { CoordinatorRecord } from '../runtime/record.ts'
import {
  EMPTY_OUTCOME,
  type Outcome,
  type RecordOrigin,
  type StateMachine,
} from '../runtime/state-machine.ts'
import {
  NO_DELIVERY_COUNT,
  NO_EPOCH,
  NO_START_OFFSET,
  type ShareStateToInitialize,
  type ShareStateToRead,
  type ShareStateToWrite,
} from './persister.ts'
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts'
import type { SharePartitionKey } from './share-partition-key.ts'
import {
  initialState,
  type ShareState,
  ShareStore,
  type StoredShare,
  snapshotRecord,
  stateOfUpdate,
  tombstoneRecord,
  updatedState,
  updateRecord,
} from './share-state.ts'
import { combineBatches } from './state-batches.ts'

/** The error of a rejected operation. */
export interface Rejection {
  readonly errorCode: ErrorCode
  readonly errorMessage: string
}

export interface ShareStateMachineOptions {
  /** The logical clock. */
  readonly clock: Clock
  readonly config: ShareCoordinatorConfig
  /** Returns a topic's partition count, or undefined if the topic does not exist. */
  readonly partitionCountOf: (topicId: string) => number | undefined
}

type StateChange = Omit<ShareStateToWrite, 'topicId' | 'partition' | 'stateEpoch'>

const DONE = undefined

/**
 * The share partition state in one `__share_group_state` partition (Kafka's
 * `ShareCoordinatorShard`).
 */
export class ShareStateMachine implements StateMachine {
  readonly store = new ShareStore()
  private readonly options: ShareStateMachineOptions

  constructor(options: ShareStateMachineOptions) {
    this.options = options
  }

  replay(record: CoordinatorRecord, { offset }: RecordOrigin): void {
    const key = record.key as SharePartitionKey
    if (record.type === ShareUpdateKey.key) {
      if (record.value !== null) this.#replayUpdate(key, record.value as ShareUpdateValue, offset)
    } else if (record.type === ShareSnapshotKey.key) {
      if (record.value === null) this.store.delete(key, offset)
      else this.#replaySnapshot(key, record.value as ShareSnapshotValue, offset)
    }
  }

  onLoaded(): void {}

  onUnloaded(): void {}

  #replaySnapshot(key: SharePartitionKey, state: ShareState, snapshotOffset: number): void {
    const {
      updates = 0,
      highestStateEpoch = -1,
      highestLeaderEpoch = -1,
    } = this.store.get(key) ?? {}
    this.store.set({
      key,
      state,
      highestStateEpoch: Math.max(highestStateEpoch, state.stateEpoch),
      highestLeaderEpoch: Math.max(highestLeaderEpoch, state.leaderEpoch),
      updates: this.#needsSnapshot(updates) ? 0 : updates,
      snapshotOffset,
    })
  }

  #replayUpdate(key: SharePartitionKey, update: ShareUpdateValue, offset: number): void {
    const known = this.store.get(key)
    invariant(offset > (known?.snapshotOffset ?? -1), 'a share state update follows its snapshot')
    this.store.set({
      key,
      state: known === undefined ? stateOfUpdate(update) : updatedState(known.state, update),
      highestStateEpoch: known?.highestStateEpoch ?? NO_EPOCH,
      highestLeaderEpoch: Math.max(known?.highestLeaderEpoch ?? NO_EPOCH, update.leaderEpoch),
      updates: (known?.updates ?? 0) + 1,
      snapshotOffset: known?.snapshotOffset ?? offset,
    })
  }

  #needsSnapshot(updates: number): boolean {
    return updates >= this.options.config.snapshotUpdateRecordsPerSnapshot
  }

  initialize(
    key: SharePartitionKey,
    request: ShareStateToInitialize,
  ): Outcome<Rejection | undefined> {
    const known = this.store.get(key)
    const rejection =
      invalid(key, request) ??
      (known === undefined ? undefined : fencedStateEpoch(known, request)) ??
      this.#unknown(key)
    if (rejection !== undefined) return respond(rejection)
    const snapshotEpoch = known === undefined ? 0 : known.state.snapshotEpoch + 1
    const state = initialState(request, snapshotEpoch, this.options.clock.now())
    return { records: [snapshotRecord(key, state)], response: DONE }
  }

  /** Reads the state. A new leader epoch is persisted, which fences earlier leaders. */
  read(key: SharePartitionKey, request: ShareStateToRead): Outcome<Rejection | ShareState> {
    const known = this.store.get(key)
    const malformed = invalid(key, request)
    if (malformed || known === undefined) return respond(malformed ?? uninitialized('Read'))
    const rejection = fencedLeaderEpoch(known, request) ?? this.#unknown(key)
    if (rejection !== undefined) return respond(rejection)
    const { state } = known
    const { leaderEpoch } = request
    if (leaderEpoch === known.highestLeaderEpoch) return respond(state)
    return {
      records: [this.#changeRecord(known, { ...state, leaderEpoch, stateBatches: [] })],
      response: state,
    }
  }

  write(key: SharePartitionKey, request: ShareStateToWrite): Outcome<Rejection | undefined> {
    const known = this.store.get(key)
    const malformed = invalid(key, request)
    if (malformed || known === undefined) return respond(malformed ?? uninitialized('Write'))
    const rejection =
      fencedLeaderEpoch(known, request) ?? fencedStateEpoch(known, request) ?? this.#unknown(key)
    if (rejection !== undefined) return respond(rejection)
    // Only a read can change the leader epoch.
    const { leaderEpoch } = known.state
    return { records: [this.#changeRecord(known, { ...request, leaderEpoch })], response: DONE }
  }

  /** Returns an update record, or a full snapshot if enough updates have accumulated. */
  #changeRecord({ key, state, updates }: StoredShare, change: StateChange): CoordinatorRecord {
    const { leaderEpoch } = change
    // Writes can arrive out of order, and a late one must not undo progress.
    const startOffset = Math.max(change.startOffset, state.startOffset)
    const counts = [change, state].filter((each) => each.startOffset === startOffset)
    const deliveryCompleteCount = Math.max(...counts.map((each) => each.deliveryCompleteCount))
    const { snapshotEpoch } = state
    const stateBatches = [...change.stateBatches]
    const update = {
      snapshotEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches,
    }
    if (!this.#needsSnapshot(updates)) {
      return updateRecord(key, {
        ...update,
        stateBatches: combineBatches([], stateBatches, startOffset),
      })
    }
    const nowMs = this.options.clock.now()
    return snapshotRecord(key, {
      ...updatedState(state, update),
      snapshotEpoch: snapshotEpoch + 1,
      createTimestamp: nowMs,
      writeTimestamp: nowMs,
    })
  }

  delete(key: SharePartitionKey): Outcome<Rejection | undefined> {
    const rejection = invalid(key) ?? this.#unknown(key)
    return rejection === undefined ? this.remove(key) : respond(rejection)
  }

  /** Deletes the state without checking that the topic partition exists. */
  remove(key: SharePartitionKey): Outcome<undefined> {
    const records = this.store.get(key) === undefined ? [] : [tombstoneRecord(key)]
    return { records, response: DONE }
  }

  readSummary(key: SharePartitionKey): Outcome<Rejection | ShareState> {
    const rejection = invalid(key) ?? this.#unknown(key)
    return respond(rejection ?? this.store.get(key)?.state ?? UNINITIALIZED_STATE)
  }

  /**
   * Returns the partitions whose last snapshot is too old, or none if all are idle since their last
   * cold snapshot.
   */
  coldPartitions(): SharePartitionKey[] {
    const shares = [...this.store.all()]
    if (shares.every(({ state }) => state.createTimestamp !== state.writeTimestamp)) return []
    return shares.filter((each) => this.#isCold(each)).map(({ key }) => key)
  }

  /** Snapshots a cold partition, so that its earlier records can be deleted. */
  snapshotIfCold(key: SharePartitionKey): Outcome<void> {
    const known = this.store.get(key)
    if (known === undefined || !this.#isCold(known)) return EMPTY_OUTCOME
    const snapshotEpoch = known.state.snapshotEpoch + 1
    const writeTimestamp = this.options.clock.now()
    const state = { ...known.state, snapshotEpoch, writeTimestamp }
    return { records: [snapshotRecord(key, state)], response: undefined }
  }

  #isCold({ state }: StoredShare): boolean {
    const { clock, config } = this.options
    return clock.now() - state.writeTimestamp >= config.coldPartitionSnapshotIntervalMs
  }

  #unknown({ topicId, partition }: SharePartitionKey): Rejection | undefined {
    const isKnown = partition < (this.options.partitionCountOf(topicId) ?? 0)
    return isKnown ? undefined : rejectWith(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  }
}

/** The state reported for an uninitialized share partition. */
const UNINITIALIZED_STATE: ShareState = {
  snapshotEpoch: 0,
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: NO_START_OFFSET,
  deliveryCompleteCount: NO_DELIVERY_COUNT,
  createTimestamp: 0,
  writeTimestamp: 0,
  stateBatches: [],
}

function respond<R>(response: R): Outcome<R> {
  return { records: [], response }
}

function rejectWith(errorCode: ErrorCode, errorMessage = errorText(errorCode)): Rejection {
  return { errorCode, errorMessage }
}

function invalid(
  { partition }: SharePartitionKey,
  {
    leaderEpoch = 0,
    stateEpoch = 0,
  }: { readonly leaderEpoch?: number; readonly stateEpoch?: number } = {},
): Rejection | undefined {
  const fields = {
    'partition id': partition,
    'leader epoch': leaderEpoch,
    'state epoch': stateEpoch,
  }
  const [name] = Object.entries(fields).find(([, value]) => value < 0) ?? []
  if (name === undefined) return undefined
  return rejectWith(ErrorCode.INVALID_REQUEST, `The ${name} cannot be a negative number.`)
}

function uninitialized(operation: 'Read' | 'Write'): Rejection {
  const message = `${operation} operation on uninitialized share partition not allowed.`
  return rejectWith(ErrorCode.INVALID_REQUEST, message)
}

function fencedLeaderEpoch(
  { highestLeaderEpoch }: StoredShare,
  { leaderEpoch }: { readonly leaderEpoch: number },
): Rejection | undefined {
  if (leaderEpoch >= highestLeaderEpoch) return undefined
  return rejectWith(ErrorCode.FENCED_LEADER_EPOCH)
}

function fencedStateEpoch(
  { highestStateEpoch }: StoredShare,
  { stateEpoch }: { readonly stateEpoch: number },
): Rejection | undefined {
  if (stateEpoch >= highestStateEpoch) return undefined
  return rejectWith(ErrorCode.FENCED_STATE_EPOCH)
}
