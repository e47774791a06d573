import type { Logger } from '../env/logger.ts'
import type { NetworkAddress } from '../env/net/network.ts'
import type { Random } from '../env/random.ts'
import type { Clock, Clocks, Timer } from '../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { completed } from '../util/completed.ts'
import { isError } from '../util/realms.ts'
import type {
  LeaderAndEpoch,
  OffsetAndEpoch,
  RaftClient,
  RaftListener,
  SnapshotWriter,
} from './client.ts'
import { CommitWaits } from './commit-waits.ts'
import { CommittedLog } from './committed-log.ts'
import { RaftCore } from './core/core.ts'
import { RaftFault } from './core/follower.ts'
import type { RaftRequest } from './core/messages.ts'
import { defaultRaftConfig, type RaftConfig } from './core/replica.ts'
import type { VoterChange } from './core/voter-changes.ts'
import { EffectPerformer, EffectQueue } from './effect-performer.ts'
import { Listeners } from './listeners.ts'
import { requireOneBatch } from './records.ts'
import { Replies, type Reply } from './replies.ts'
import { defaultSnapshotRetention, type SnapshotRetention, Snapshots } from './snapshots.ts'
import type { RaftStorage } from './storage.ts'
import type { RaftTransport } from './transport.ts'
import type { VoterHistory } from './voter-history.ts'
import type { ReplicaKey, VoterEndpoint, VoterSet } from './voter-set.ts'

export interface RaftDriverOptions {
  readonly key: ReplicaKey
  /** This node's advertised controller endpoints. */
  readonly endpoints?: readonly VoterEndpoint[]
  readonly membership: VoterHistory
  /** The transport's placeholder ids of the bootstrap servers. */
  readonly bootstrapServers?: readonly number[]
  readonly storage: RaftStorage
  readonly transport: RaftTransport
  /** Elections and timeouts use the pacing clock; record timestamps use the logical clock. */
  readonly clocks: Clocks
  readonly random: Random
  readonly logger: Logger
  readonly config?: RaftConfig
  readonly retention?: SnapshotRetention
  /**
   * Called after a fatal error has stopped the replica: a disk failure, or a log that contradicts
   * the leader's.
   */
  readonly onFault: (error: Error) => void
}

/**
 * Runs one replica: feeds events to the core, and performs its effects in the order that `Effect`
 * specifies.
 */
export class RaftDriver implements RaftClient {
  readonly #options: RaftDriverOptions
  readonly #core: RaftCore
  readonly #snapshots: Snapshots
  readonly #log: CommittedLog
  readonly #wakeUp: WakeUp
  readonly #queue: EffectQueue
  readonly #listeners: Listeners
  readonly #replies: Replies
  readonly #commitWaits: CommitWaits
  #onDrained: (() => void) | undefined
  /** Set after a new snapshot, which may allow older snapshots and segments to be deleted. */
  #needsCleaning = false
  #stopped = false

  constructor(options: RaftDriverOptions) {
    this.#options = options
    const { storage } = options
    this.#snapshots = new Snapshots(
      storage.snapshots,
      options.retention ?? defaultSnapshotRetention,
    )
    this.#log = new CommittedLog(storage.log)
    this.#replies = new Replies(storage.log, this.#snapshots, {
      epoch: () => this.leaderAndEpoch.epoch,
      fail: (error) => this.#fault(error),
    })
    this.#wakeUp = new WakeUp(options.clocks.pacing, () =>
      this.#event((nowMs) => this.#core.tick(nowMs)),
    )
    this.#commitWaits = new CommitWaits(options.clocks.pacing)
    const latestSnapshotId = this.#snapshots.latestId
    this.#listeners = new Listeners(
      {
        logStart: () => storage.log.startOffset,
        latestSnapshotId: () => this.#snapshots.latestId,
        openSnapshot: (id) => this.#snapshots.open(id),
        read: (offset, highWatermark) => this.#log.read(offset, highWatermark),
        fail: (error) => this.#fault(error),
      },
      latestSnapshotId?.offset ?? 0,
    )
    const performer = this.#performer()
    this.#queue = new EffectQueue((effect, proceed) => {
      const resume = (): void => {
        proceed()
        this.#settle()
      }
      // An offline log throws synchronously.
      return this.#orFault(() => performer.perform(effect, resume), true)
    })
    const base = storage.log.startOffset > 0 ? this.#baseOf(storage.log.startOffset) : undefined
    this.#core = new RaftCore(
      {
        key: options.key,
        ...(options.endpoints ? { endpoints: options.endpoints } : {}),
        membership: options.membership,
        bootstrapServers: options.bootstrapServers ?? [],
        quorumState: storage.quorumState.read(),
        log: {
          ...(base ? { base } : {}),
          ...(latestSnapshotId ? { latestSnapshotId } : {}),
          epochs: storage.log.epochs(),
          endOffset: storage.log.endOffset,
        },
        config: options.config ?? defaultRaftConfig,
        random: options.random,
      },
      this.#monotonicMs(),
    )
    this.#afterEvent()
  }

  #performer(): EffectPerformer {
    const { storage, transport, clocks, logger } = this.#options
    return new EffectPerformer({
      storage,
      transport,
      snapshots: this.#snapshots,
      log: this.#log,
      replies: this.#replies,
      listeners: this.#listeners,
      commitWaits: this.#commitWaits,
      clock: clocks.logical,
      logger,
      replica: {
        appendCompleted: (appendId) =>
          this.#event((nowMs) => this.#core.appendCompleted(appendId, nowMs)),
        onResponse: (to, correlationId, response) =>
          this.#event((nowMs) => {
            if (response) this.#core.handleResponse(to, correlationId, response, nowMs)
            else this.#core.requestFailed(to, correlationId, nowMs)
          }),
        orFault: (next) => (error) => {
          if (this.#stopped) return
          if (error) this.#fault(error)
          else next()
        },
      },
    })
  }

  /** Returns the snapshot that precedes the log. */
  #baseOf(startOffset: number): OffsetAndEpoch {
    const id = this.#options.storage.snapshots.list().find(({ offset }) => offset === startOffset)
    if (!id) throw new Error(`no snapshot found at the log start offset ${startOffset}`)
    return id
  }

  get nodeId(): number {
    return this.#options.key.id
  }

  get core(): RaftCore {
    return this.#core
  }

  get voters(): VoterSet {
    return this.#options.membership.voters
  }

  /** Returns the address of a quorum node, if known. */
  addressOf(nodeId: number): NetworkAddress | undefined {
    return this.#options.transport.addressOf(nodeId)
  }

  get leaderAndEpoch(): LeaderAndEpoch {
    return this.#core.leaderAndEpoch
  }

  get highWatermark(): number | undefined {
    return this.#core.highWatermark
  }

  get logEndOffset(): number {
    return this.#core.log.endOffset
  }

  get latestSnapshotId(): OffsetAndEpoch | undefined {
    return this.#snapshots.latestId
  }

  register(listener: RaftListener): void {
    // The core is ahead of the effect queue. A queued leader change will reach this listener too.
    if (this.#queue.has('leaderChange')) this.#listeners.add(listener, undefined)
    else {
      const { state } = this.#core
      const epochStartOffset = state.name === 'leader' ? state.epochStartOffset : undefined
      this.#listeners.add(listener, { leader: this.leaderAndEpoch, epochStartOffset })
    }
  }

  unregister(listener: RaftListener): void {
    this.#listeners.remove(listener)
  }

  scheduleAppend(epoch: number, records: readonly Buffer[]): number {
    requireOneBatch(records)
    const lastOffset = this.#core.append(epoch, records, this.#monotonicMs())
    this.#afterEvent()
    return lastOffset
  }

  /**
   * Validates a voter change, before the new voter is asked for its supported versions.
   *
   * @throws KafkaError with Kafka's code and message
   */
  checkVoterChange(change: VoterChange): void {
    this.#core.checkVoterChange(change, this.#monotonicMs())
  }

  /**
   * Changes the voter set. The change takes effect immediately and is final once committed.
   *
   * @returns the record's offset (undefined if none is needed) and a promise for the commit. The
   *   promise may be ignored. It rejects with a KafkaError if
   *   `controller.quorum.request.timeout.ms` elapses or the epoch ends first.
   * @throws KafkaError with Kafka's code and message if this replica rejects the change
   */
  changeVoters(change: VoterChange): {
    readonly offset: number | undefined
    readonly committed: Promise<void>
  } {
    if (this.#stopped) throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    const { requestTimeoutMs } = this.#options.config ?? defaultRaftConfig
    const offset = this.#core.changeVoters(change, this.#monotonicMs())
    const committed =
      offset === undefined ? Promise.resolve() : this.#commitWaits.until(offset, requestTimeoutMs)
    this.#afterEvent()
    return { offset, committed }
  }

  resign(epoch: number): void {
    this.#event((nowMs) => this.#core.resign(epoch, nowMs))
  }

  /**
   * Handles a request from another replica. `reply` is called once, possibly after a long poll.
   *
   * @returns false if this replica has stopped and will not reply
   */
  handleRequest(request: RaftRequest, reply: Reply): boolean {
    if (this.#stopped) return false
    const token = this.#replies.register(reply)
    this.#event((nowMs) => this.#core.handleRequest(token, request, nowMs))
    return true
  }

  createSnapshot(
    id: OffsetAndEpoch,
    lastContainedLogTimestamp: number,
  ): SnapshotWriter | undefined {
    const { log } = this.#core
    if ((log.latestSnapshotId?.offset ?? -1) >= id.offset) return undefined
    if (id.offset > this.#listeners.committed || id.offset < log.startOffset) {
      throw new RangeError(
        `snapshot offset ${id.offset} is outside the committed log range ${log.startOffset} to ${this.#listeners.committed}`,
      )
    }
    if (log.epochAt(id.offset - 1) !== id.epoch) {
      throw new RangeError(
        `snapshot epoch ${id.epoch} does not match the log's epoch before offset ${id.offset}`,
      )
    }
    const { membership, clocks } = this.#options
    const { kraftVersion, voters } = membership.before(id.offset)
    return this.#snapshots.create(
      id,
      lastContainedLogTimestamp,
      kraftVersion > 0 ? voters : undefined,
      () => clocks.logical.now(),
      () => this.#orFault(() => this.#snapshotFrozen(id), undefined),
    )
  }

  #snapshotFrozen(id: OffsetAndEpoch): void {
    if (this.#stopped) return
    this.#core.snapshotCreated(id)
    this.#needsCleaning = true
    this.#settle()
  }

  #clean(): void {
    this.#needsCleaning = false
    const { storage, clocks } = this.#options
    const now = clocks.logical.now()
    for (;;) {
      const start = this.#snapshots.nextLogStart(storage.log.size, now)
      if (!start || start.offset > this.#listeners.committed) return
      storage.log.advanceStart(start.offset)
      this.#core.logStartAdvanced(start)
      this.#snapshots.removeBefore(start.offset)
      this.#options.membership.trimBefore(start.offset)
    }
  }

  /** Waits up to `timeoutMs` for the handover of leadership, and then flushes and closes the log. */
  async close(
    timeoutMs = (this.#options.config ?? defaultRaftConfig).requestTimeoutMs,
  ): Promise<void> {
    if (this.#stopped) return
    await new Promise<void>((resolve) => {
      const { pacing } = this.#options.clocks
      const timeout = pacing.after(timeoutMs, () => {
        this.#onDrained = undefined
        resolve()
      })
      this.#onDrained = () => {
        timeout.cancel()
        resolve()
      }
      this.#event((nowMs) => this.#core.shutdown(nowMs))
    })
    this.stop()
    await completed((done) => this.#options.storage.log.close(done))
  }

  /** Stops immediately, like a crash, except that writes in flight complete. */
  stop(): void {
    this.#stopped = true
    this.#wakeUp.cancel()
    this.#queue.stop()
    this.#replies.clear()
    this.#commitWaits.failAll()
    this.#listeners.close()
    this.#options.transport.close()
  }

  #monotonicMs(): number {
    return this.#options.clocks.pacing.monotonicMs()
  }

  #event(event: (nowMs: number) => void): void {
    if (this.#stopped) return
    this.#orFault(() => event(this.#monotonicMs()), undefined)
    if (!this.#stopped) this.#afterEvent()
  }

  #afterEvent(): void {
    this.#queue.push(this.#core.takeEffects())
    if (this.#stopped) return
    this.#wakeUp.noLaterThan(this.#core.wakeAtMs)
    this.#settle()
  }

  /** Runs work that needs an idle effect queue: the log cannot be cleaned during a truncation. */
  #settle(): void {
    if (this.#stopped || !this.#queue.idle) return
    if (this.#needsCleaning) this.#orFault(() => this.#clean(), undefined)
    this.#notifyIfDrained()
  }

  /** Completes `close` once no append is in flight and the voters know of the resignation. */
  #notifyIfDrained(): void {
    if (!this.#onDrained || this.#core.log.appending) return
    const { state } = this.#core
    if (state.name === 'leader') return
    if (state.name === 'resigned' && state.unacknowledged.size > 0) return
    const notify = this.#onDrained
    this.#onDrained = undefined
    notify()
  }

  #orFault<T>(action: () => T, fallback: T): T {
    try {
      return action()
    } catch (error) {
      this.#fault(error)
      return fallback
    }
  }

  #fault(error: unknown): void {
    if (this.#stopped) return
    this.stop()
    const cause = isError(error) ? error : new Error(String(error))
    // A fault is caused by the data, so a stack trace would not explain it.
    const fields = cause instanceof RaftFault ? { reason: cause.message } : { err: cause }
    this.#options.logger.error(fields, 'fatal error in the metadata log')
    this.#options.onFault(cause)
  }
}

/** A timer whose deadline can be changed at any time. */
class WakeUp {
  #timer: Timer | undefined
  #dueMs = Number.POSITIVE_INFINITY
  private readonly clock: Clock
  private readonly callback: () => void

  constructor(clock: Clock, callback: () => void) {
    this.clock = clock
    this.callback = callback
  }

  /** Only ever moves the deadline earlier, because an early callback is harmless. */
  noLaterThan(timeMs: number): void {
    if (timeMs >= this.#dueMs) return
    this.#timer?.cancel()
    this.#dueMs = timeMs
    this.#timer = this.clock.after(Math.max(0, timeMs - this.clock.monotonicMs()), () => {
      this.#dueMs = Number.POSITIVE_INFINITY
      this.callback()
    })
  }

  cancel(): void {
    this.#timer?.cancel()
    this.#dueMs = Number.POSITIVE_INFINITY
  }
}
