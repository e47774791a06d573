import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { isPromise } from '../util/is-promise.ts'
import type { Effect, RequestToken } from './core/effects.ts'
import type { FetchSnapshotResponse, RaftResponse } from './core/messages.ts'
import { entryBatches } from './records.ts'
import type { Snapshots } from './snapshots.ts'
import type { RaftLog } from './storage.ts'

export type Reply = (response: RaftResponse) => void

/** Tracks pending inbound requests, and builds the replies that need log or snapshot data. */
export class Replies {
  readonly #waiting = new Map<RequestToken, Reply>()
  #lastToken = 0
  private readonly log: RaftLog
  private readonly snapshots: Snapshots
  private readonly replica: {
    epoch(): number
    /** Reports that the log cannot be read. */
    fail(error: unknown): void
  }

  constructor(
    log: RaftLog,
    snapshots: Snapshots,
    replica: {
      epoch(): number
      /** Reports that the log cannot be read. */
      fail(error: unknown): void
    },
  ) {
    this.log = log
    this.snapshots = snapshots
    this.replica = replica
  }

  /** @returns the token that identifies the request */
  register(reply: Reply): RequestToken {
    const token = ++this.#lastToken
    this.#waiting.set(token, reply)
    return token
  }

  send(token: RequestToken, response: RaftResponse): void {
    const reply = this.#waiting.get(token)
    this.#waiting.delete(token)
    reply?.(response)
  }

  sendEntries(effect: Effect & { type: 'replyWithEntries' }): void {
    const { token, response, fromOffset, upToOffset, maxBytes } = effect
    const respond = (bytes: Buffer): void => {
      // After an epoch change, the data may come from a log that was truncated and rewritten.
      const stale = this.replica.epoch() !== response.epoch
      this.send(token, { ...response, batches: stale ? [] : entryBatches(bytes) })
    }
    const { startOffset, endOffset } = this.log
    if (fromOffset < startOffset || fromOffset > endOffset) {
      // The records have been removed. The next fetch will report that.
      this.send(token, response)
      return
    }
    const failed = (error: unknown): void => {
      // A snapshot or a truncation can also remove the entries during the read.
      const isRemoved = error instanceof KafkaError && error.code === ErrorCode.OFFSET_OUT_OF_RANGE
      if (isRemoved) this.send(token, response)
      else this.replica.fail(error)
    }
    const bytes = this.log.read(fromOffset, maxBytes, upToOffset)
    if (isPromise(bytes)) bytes.then(respond, failed)
    else respond(bytes)
  }

  sendSnapshotChunk(effect: Effect & { type: 'replyWithSnapshot' }): void {
    this.send(effect.token, this.#snapshotChunk(effect.response, effect.maxBytes))
  }

  #snapshotChunk(response: FetchSnapshotResponse, maxBytes: number): FetchSnapshotResponse {
    const { snapshotId, position } = response
    const size = this.snapshots.size(snapshotId)
    if (size === undefined) return { ...response, error: ErrorCode.SNAPSHOT_NOT_FOUND }
    if (position < 0 || position >= size) {
      return { ...response, error: ErrorCode.POSITION_OUT_OF_RANGE }
    }
    return { ...response, size, bytes: this.snapshots.read(snapshotId, position, maxBytes) }
  }

  /** Drops all pending requests without replying. */
  clear(): void {
    this.#waiting.clear()
  }
}
