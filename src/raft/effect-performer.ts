import type { Logger } from '../env/logger.ts'
import type { Clock } from '../env/time/clock.ts'
import type { OffsetAndEpoch } from './client.ts'
import type { CommitWaits } from './commit-waits.ts'
import type { CommittedLog } from './committed-log.ts'
import type { Effect } from './core/effects.ts'
import type { RaftResponse } from './core/messages.ts'
import type { Listeners } from './listeners.ts'
import type { Replies } from './replies.ts'
import type { Snapshots } from './snapshots.ts'
import type { Done, RaftStorage } from './storage.ts'
import type { RaftTransport } from './transport.ts'

/** The dependencies needed to perform effects. */
export interface EffectPerformerOptions {
  readonly storage: RaftStorage
  readonly transport: RaftTransport
  readonly snapshots: Snapshots
  readonly log: CommittedLog
  readonly replies: Replies
  readonly listeners: Listeners
  readonly commitWaits: CommitWaits
  /** The logical clock, for record timestamps. */
  readonly clock: Clock
  readonly logger: Logger
  readonly replica: {
    appendCompleted(appendId: number): void
    /** @param response undefined if the request failed */
    onResponse(to: number, correlationId: number, response: RaftResponse | undefined): void
    /** Returns a disk callback that continues with `next`, or stops the replica on an error. */
    orFault(next: () => void): Done
  }
}

/** Performs the core's effects on the disk, the network and the listeners. */
export class EffectPerformer {
  private readonly options: EffectPerformerOptions

  constructor(options: EffectPerformerOptions) {
    this.options = options
  }

  /**
   * @param proceed called when later effects may run
   * @returns whether later effects must wait for `proceed`
   */
  perform(effect: Effect, proceed: () => void): boolean {
    const { storage, transport, snapshots, log, replies, clock, replica } = this.options
    switch (effect.type) {
      case 'persist':
        storage.quorumState.write(effect.state, replica.orFault(proceed))
        return true
      case 'truncate':
        storage.log.truncateTo(effect.endOffset, replica.orFault(proceed))
        return true
      case 'installSnapshot':
        this.#installSnapshot(effect.snapshotId, proceed)
        return true
      case 'storeSnapshotChunk':
        snapshots.storeChunk(effect.snapshotId, effect.position, effect.bytes)
        return false
      case 'append': {
        const completed = () => replica.appendCompleted(effect.appendId)
        log.append(effect, clock.now(), replica.orFault(completed))
        return false
      }
      case 'send':
        transport.send(effect.to, effect.request, (response) =>
          replica.onResponse(effect.to, effect.correlationId, response),
        )
        return false
      case 'reply':
        replies.send(effect.token, effect.response)
        return false
      case 'replyWithEntries':
        replies.sendEntries(effect)
        return false
      case 'replyWithSnapshot':
        replies.sendSnapshotChunk(effect)
        return false
      case 'commit':
        this.#commit(effect.highWatermark)
        return false
      case 'leaderChange':
        this.#leaderChanged(effect)
        return false
    }
  }

  #installSnapshot(id: OffsetAndEpoch, done: () => void): void {
    const { storage, snapshots, replica } = this.options
    const restarted = replica.orFault(() => {
      snapshots.removeBefore(id.offset)
      done()
    })
    snapshots.install(
      id,
      replica.orFault(() => storage.log.truncateFullyAndStartAt(id.offset, restarted)),
    )
  }

  #commit(highWatermark: number): void {
    const { storage, listeners, log, commitWaits } = this.options
    storage.log.updateHighWatermark(highWatermark)
    listeners.commit(highWatermark)
    log.evictBefore(highWatermark)
    commitWaits.commit(highWatermark)
  }

  #leaderChanged(effect: Effect & { type: 'leaderChange' }): void {
    const { log, logger, listeners, commitWaits } = this.options
    const { leaderId, epoch, epochStartOffset } = effect
    if (epochStartOffset === undefined) {
      log.clear()
      commitWaits.failAll()
    }
    logger.info({ leaderId, epoch }, 'metadata quorum leader changed')
    listeners.leaderChanged({ leader: { leaderId, epoch }, epochStartOffset })
  }
}

/**
 * Runs the core's effects in order. A blocking effect signals when the queue may continue. Effects
 * produced while others are running are queued behind them.
 */
export class EffectQueue {
  #queue: Effect[] = []
  #running = false
  #blocked = false
  #stopped = false
  private readonly perform: (effect: Effect, proceed: () => void) => boolean

  /**
   * @param perform performs one effect. If it returns true, the queue blocks until it calls
   *   `proceed`, which it may already have done.
   */
  constructor(perform: (effect: Effect, proceed: () => void) => boolean) {
    this.perform = perform
  }

  /** Whether no effect is queued or blocking. */
  get idle(): boolean {
    return this.#queue.length === 0 && !this.#blocked
  }

  /** Checks whether an effect of this type is queued. */
  has(type: Effect['type']): boolean {
    return this.#queue.some((effect) => effect.type === type)
  }

  push(effects: readonly Effect[]): void {
    if (this.#stopped) return
    for (const effect of effects) this.#queue.push(effect)
    this.#run()
  }

  /** Drops the remaining effects. */
  stop(): void {
    this.#stopped = true
    this.#queue = []
  }

  #run(): void {
    if (this.#running || this.#blocked) return
    this.#running = true
    try {
      for (let effect = this.#queue.shift(); effect; effect = this.#queue.shift()) {
        this.#blocked = true
        const proceed = (): void => {
          this.#blocked = false
          this.#run()
        }
        if (!this.perform(effect, proceed)) this.#blocked = false
        if (this.#blocked) return
      }
    } finally {
      this.#running = false
    }
  }
}
