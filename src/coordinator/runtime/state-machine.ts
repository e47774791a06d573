import type { Clock } from '../../env/time/clock.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import type { CoordinatorRecord } from './record.ts'

/** The result of an operation (Kafka's `CoordinatorResult`). */
export interface Outcome<Response> {
  /** Appended atomically in one batch. Empty for a read-only operation. */
  readonly records: readonly CoordinatorRecord[]
  /** Allows several batches if the records exceed the maximum size. Every prefix must be a valid change. */
  readonly isSplittable?: boolean
  /**
   * Sent once the high watermark has passed the records or, without records, everything that the
   * operation may have read. A promise delays it further, e.g. until other members join.
   */
  readonly response: Response | Promise<Response>
  /**
   * Sends the response without waiting for the records that this leader has appended, because it
   * depends on none of them. A failure of the records then reaches only {@link completed}.
   */
  readonly isImmediate?: boolean
  /**
   * Called once, with null when the records are committed, or with the client's error if they fail.
   * Use it to advance or roll back soft state.
   */
  readonly completed?: (error: KafkaError | null) => void
}

/** The outcome of an operation that has nothing to do. */
export const EMPTY_OUTCOME: Outcome<void> = { records: [], response: undefined }

/**
 * Reads the state and returns an outcome. It must not change durable state, which only {@link
 * StateMachine.replay} does after the append. Soft state changes that depend on the append belong
 * in {@link Outcome.completed}.
 *
 * @throws KafkaError the error for the response
 */
export type Operation<Response> = () => Outcome<Response>

/** The log offset and producer of a replayed record. */
export interface RecordOrigin {
  readonly offset: number
  /** The producer id of the record's transaction, or -1 if it is not transactional (KIP-98). */
  readonly producerId: number
}

/**
 * The state of one coordinator partition (Kafka's `CoordinatorShard`): groups, transactions or
 * share partitions.
 *
 * Durable state is built by replaying the log. Soft state (joining members, timers, pending
 * requests) is lost with leadership, and is marked as such where it is declared.
 */
export interface StateMachine {
  /** Applies a record to the durable state, during loading and after each append. */
  replay(record: CoordinatorRecord, origin: RecordOrigin): void
  /** Applies the marker that ends this producer's transaction (KIP-98). */
  replayEndTransaction?(producerId: number, committed: boolean): void
  /** Called after the whole log is replayed. Timers may be set from then on. */
  onLoaded(): void
  /** Called on loss of leadership or shutdown. Pending requests must fail with `error`. */
  onUnloaded(error: KafkaError): void
}

/** The services that the runtime provides to a state machine. */
export interface StateMachineContext {
  /** The partition's current leader epoch. */
  readonly leaderEpoch: number
  /** The partition's timers, which are cancelled when it is unloaded. */
  readonly timers: CoordinatorTimers
  /**
   * Runs an internal operation after the current one.
   *
   * @param key the group or transactional id, logged with `name` if the operation fails
   * @returns resolves when it is committed or has failed
   */
  schedule(key: string, name: string, operation: Operation<void>): Promise<void>
  /**
   * Runs `update` once all replayed records are committed, before the responses that wait for them.
   * Updates run in order. They maintain the copy of the state that reads use.
   */
  whenCommitted(update: () => void): void
}

/** Identifies a timer within its partition. */
export interface TimerId {
  /** The owner type, e.g. `classic` or `transaction`. */
  readonly kind: string
  /** The timer's purpose, e.g. `session` or `markers`. */
  readonly name: string
  /** The group id or transactional id. */
  readonly key: string
  /** Undefined for a timer of the whole group or transaction. */
  readonly memberId?: string | undefined
}

/** Timers, at most one for each id. */
export interface CoordinatorTimers {
  /**
   * Schedules `operation` after the delay, replacing any timer with the same id. If the timer is
   * cancelled while the operation is queued, the operation does not run.
   *
   * @param isIdle see {@link Clock.after}
   */
  set(
    id: TimerId,
    clock: Clock,
    delayMs: number,
    operation: Operation<void>,
    isIdle?: () => boolean,
  ): void
  /**
   * Restarts an existing timer with its current operation. This creates no long-lived garbage,
   * which matters because every heartbeat restarts a session timer.
   *
   * @returns false if the timer must be {@link set} instead
   */
  postpone(id: TimerId, clock: Clock, delayMs: number): boolean
  /** Fires a timer early. Its operation runs after the current one. */
  expire(id: TimerId): void
  cancel(id: TimerId): void
  has(id: TimerId): boolean
  progress(id: TimerId): TimerProgress | undefined
}

export interface TimerProgress {
  /** Time in ms since the timer was last started. */
  readonly elapsedMs: number
  readonly delayMs: number
}
