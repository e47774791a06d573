import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.ts'
import { INITIAL_EPOCH, nextEpoch } from '../fetch/fetch-session.ts'
import type { FetchPosition } from './followed-partition.ts'

/** A partition and the position to fetch it from. */
export interface FetchTarget extends FetchPosition {
  readonly topicId: string
  readonly partition: number
}

/** The session-related fields of a Fetch request. */
export type SessionRequest = Pick<
  Input<typeof FetchRequest>,
  'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'
>

/** Sends the leader only what changed since the last fetch (KIP-227, Kafka's `FetchSessionHandler`). */
export class FetcherSession {
  #id = 0
  #epoch = INITIAL_EPOCH
  /** Keyed by a string that the caller chooses. */
  readonly #targets = new Map<string, FetchTarget>()
  /** Keys whose position has not been sent to the leader yet. */
  readonly #changed = new Set<string>()
  readonly #forgotten = new Map<string, FetchTarget>()

  get isEmpty(): boolean {
    return this.#targets.size === 0
  }

  add(key: string, target: FetchTarget): void {
    if (isSame(this.#targets.get(key), target)) return
    this.#targets.set(key, target)
    this.#changed.add(key)
    this.#forgotten.delete(key)
  }

  remove(key: string): void {
    const target = this.#targets.get(key)
    if (target === undefined) return
    this.#targets.delete(key)
    this.#changed.delete(key)
    this.#forgotten.set(key, target)
  }

  /**
   * Returns the position that the leader's response refers to, or undefined if it has changed
   * since.
   */
  sentPosition(key: string): FetchTarget | undefined {
    return this.#changed.has(key) ? undefined : this.#targets.get(key)
  }

  /** @param maxBytes limit per partition */
  next(maxBytes: number): SessionRequest {
    const isNew = this.#epoch === INITIAL_EPOCH
    const changed = isNew
      ? this.#targets.values()
      : [...this.#changed].map((key) => this.#targets.get(key)!)
    const request = {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: toRequestTopics(changed, (each) => ({ ...each, partitionMaxBytes: maxBytes })),
      forgottenTopicsData: toRequestTopics(
        isNew ? [] : this.#forgotten.values(),
        (each) => each.partition,
      ),
    }
    this.#changed.clear()
    this.#forgotten.clear()
    return request
  }

  /** @returns whether the leader accepted the session */
  handleResponse({
    errorCode,
    sessionId,
  }: Pick<FetchResponse, 'errorCode' | 'sessionId'>): boolean {
    if (errorCode !== ErrorCode.NONE) {
      if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#id = 0
      this.reset()
      return false
    }
    this.#id = sessionId
    this.#epoch = sessionId === 0 ? INITIAL_EPOCH : nextEpoch(this.#epoch)
    return true
  }

  /**
   * Closes the session and starts a new one with the next fetch, because the leader's state is
   * unknown.
   */
  reset(): void {
    this.#epoch = INITIAL_EPOCH
  }
}

function isSame(previous: FetchTarget | undefined, target: FetchTarget): boolean {
  return (
    previous?.fetchOffset === target.fetchOffset &&
    previous.logStartOffset === target.logStartOffset &&
    previous.currentLeaderEpoch === target.currentLeaderEpoch &&
    previous.lastFetchedEpoch === target.lastFetchedEpoch
  )
}

function toRequestTopics<T>(
  target: Iterable<FetchTarget>,
  partitionOf: (target: FetchTarget) => T,
): { topicId: string; partitions: T[] }[] {
  const topics = Map.groupBy(target, ({ topicId }) => topicId)
  return [...topics].map(([topicId, own]) => ({ topicId, partitions: own.map(partitionOf) }))
}
