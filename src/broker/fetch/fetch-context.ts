import type { MetadataImage } from '../../metadata/image.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { fieldReason, otherReason, type RejectionReason } from '../../protocol/rejection.ts'
import type { FetchRequest } from '../../protocol/schema/fetch.ts'
import type { FetchedPartition, FetchPartition } from './fetch-partition.ts'
import {
  type FetchSession,
  FINAL_EPOCH,
  INITIAL_EPOCH,
  nextEpoch,
  partitionKey,
  SessionPartition,
} from './fetch-session.ts'
import { type FetchSessionCache, NO_SESSION_ID } from './fetch-session-cache.ts'
import type { ReadConditions } from './idle-partitions.ts'
import type { ReadPosition } from './read-position.ts'

/** First version that identifies topics by id (KIP-516). */
const VERSION_WITH_TOPIC_IDS = 13

/** The content of a fetch response, without leader hints. */
export interface FetchOutcome {
  readonly errorCode: ErrorCode
  readonly reason?: RejectionReason
  readonly sessionId: number
  readonly partitions: readonly FetchedPartition[]
}

/** The session handling for one Fetch request, which may have no session (Kafka's `FetchContext`). */
export interface FetchContext {
  /** The partitions to read, in order. Idle partitions are omitted. */
  readonly partitions: Iterable<FetchPartition>
  /** Defined if the request also covers idle partitions. */
  readonly skipped?: SkippedPartitions | undefined
  /** Returns the partitions that {@link finish} would include, without updating the session. */
  preview(fetched: readonly FetchedPartition[]): readonly FetchedPartition[]
  /** Selects the partitions for the response and updates the session. */
  finish(fetched: readonly FetchedPartition[], positions: readonly ReadPosition[]): FetchOutcome
  /** Returns an empty response, leaving all partitions to be fetched again. */
  finishEmpty(): FetchOutcome
}

/** The idle partitions of one request, which it reads only if they change while it is in progress. */
export class SkippedPartitions {
  readonly #changed: ReadPosition[] = []
  #listener: ((position: ReadPosition) => void) | undefined

  readonly activate = (position: ReadPosition): void => {
    this.#changed.push(position)
    this.#listener?.(position)
  }

  /** Returns the partitions that have changed so far, and passes later ones to `listener`. */
  watch(listener: (position: ReadPosition) => void): readonly ReadPosition[] {
    this.#listener = listener
    return this.#changed
  }

  /** Merges the partitions that have changed into `others`, in the session's read order. */
  mergedWith(others: readonly FetchPartition[]): FetchPartition[] {
    const all = [...others, ...this.#changed.map(({ request }) => request)] as SessionPartition[]
    return all.sort((one, other) => one.order - other.order)
  }
}

const EMPTY_OUTCOME: FetchOutcome = {
  errorCode: ErrorCode.NONE,
  sessionId: NO_SESSION_ID,
  partitions: [],
}

class SessionlessFetch implements FetchContext {
  readonly partitions: Iterable<FetchPartition>

  constructor(partitions: Iterable<FetchPartition>) {
    this.partitions = partitions
  }

  preview(fetched: readonly FetchedPartition[]): readonly FetchedPartition[] {
    return fetched
  }

  finishEmpty(): FetchOutcome {
    return EMPTY_OUTCOME
  }

  finish(fetched: readonly FetchedPartition[]): FetchOutcome {
    return { errorCode: ErrorCode.NONE, sessionId: NO_SESSION_ID, partitions: fetched }
  }
}

/** A request for a new session, which is created together with the response. */
class FullFetch extends SessionlessFetch {
  private readonly cache: FetchSessionCache
  private readonly usesTopicIds: boolean
  private readonly isFollower: boolean

  constructor(
    cache: FetchSessionCache,
    partitions: Iterable<FetchPartition>,
    usesTopicIds: boolean,
    isFollower: boolean,
  ) {
    super(partitions)
    this.cache = cache
    this.usesTopicIds = usesTopicIds
    this.isFollower = isFollower
  }

  override finish(fetched: readonly FetchedPartition[]): FetchOutcome {
    const partitions = fetched.map(({ request, response }) => {
      return new SessionPartition(keyOf(request), request, response)
    })
    const session = this.cache.create(this.usesTopicIds, partitions, this.isFollower)
    const sessionId = session?.id ?? NO_SESSION_ID
    return { errorCode: ErrorCode.NONE, sessionId, partitions: fetched }
  }
}

class IncrementalFetch implements FetchContext {
  readonly skipped: SkippedPartitions | undefined
  readonly #expectedEpoch: number
  private readonly session: FetchSession
  readonly partitions: Iterable<FetchPartition>

  constructor(session: FetchSession, partitions: Iterable<FetchPartition>) {
    this.session = session
    this.partitions = partitions
    this.#expectedEpoch = session.epoch
    this.skipped = session.idle.size > 0 ? new SkippedPartitions() : undefined
    session.idle.onActivated = this.skipped?.activate
  }

  preview(fetched: readonly FetchedPartition[]): readonly FetchedPartition[] {
    return fetched.filter(({ request, response }) =>
      (request as SessionPartition).mustRespond(response),
    )
  }

  finish(fetched: readonly FetchedPartition[], positions: readonly ReadPosition[]): FetchOutcome {
    return this.#outcome(() => {
      const { idle } = this.session
      for (const each of positions) idle.afterRead(each.request as SessionPartition, each)
      return this.session.select(fetched)
    })
  }

  finishEmpty(): FetchOutcome {
    return this.#outcome(() => [])
  }

  #outcome(select: () => readonly FetchedPartition[]): FetchOutcome {
    const { id: sessionId, epoch } = this.session
    if (epoch === this.#expectedEpoch) {
      this.session.idle.onActivated = undefined
      return { errorCode: ErrorCode.NONE, sessionId, partitions: select() }
    }
    const reason = otherReason('a later request of the session arrived while this one waited')
    return { errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH, reason, sessionId, partitions: [] }
  }
}

class FailedFetch implements FetchContext {
  readonly partitions = []
  private readonly errorCode: ErrorCode
  private readonly reason: RejectionReason

  constructor(errorCode: ErrorCode, reason: RejectionReason) {
    this.errorCode = errorCode
    this.reason = reason
  }

  preview(): readonly FetchedPartition[] {
    return []
  }

  finishEmpty(): FetchOutcome {
    return EMPTY_OUTCOME
  }

  finish(): FetchOutcome {
    return {
      errorCode: this.errorCode,
      reason: this.reason,
      sessionId: NO_SESSION_ID,
      partitions: [],
    }
  }
}

/**
 * Looks up or starts the request's session (Kafka's `FetchManager.newContext`).
 *
 * @param conditions returns undefined if the request must read even the idle partitions
 */
export function fetchContext(
  cache: FetchSessionCache,
  metadata: MetadataImage,
  request: FetchRequest,
  version: number,
  isFollower: boolean,
  conditions: () => ReadConditions | undefined,
): FetchContext {
  const { sessionId, sessionEpoch } = request
  const usesTopicIds = version >= VERSION_WITH_TOPIC_IDS
  if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
    cache.remove(sessionId, 'a request with the epoch 0 or -1 closed it')
    const requested = requestedPartitions(request, metadata, usesTopicIds)
    return sessionEpoch === FINAL_EPOCH
      ? new SessionlessFetch(requested.values())
      : new FullFetch(cache, requested.values(), usesTopicIds, isFollower)
  }
  const session = cache.get(sessionId)
  if (session === undefined) {
    const reason: RejectionReason =
      sessionId === NO_SESSION_ID
        ? fieldReason('sessionId', 'that of the first response, with an epoch above 0', sessionId)
        : { kind: 'unknown-fetch-session', sessionId, end: cache.endOf(sessionId) }
    return new FailedFetch(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, reason)
  }
  if (session.epoch !== sessionEpoch) {
    const reason = {
      kind: 'session-epoch',
      expected: session.epoch,
      received: sessionEpoch,
    } as const
    return new FailedFetch(ErrorCode.INVALID_FETCH_SESSION_EPOCH, reason)
  }
  if (session.usesTopicIds !== usesTopicIds) {
    const expected = `${usesTopicIds ? 'below' : 'at least'} ${VERSION_WITH_TOPIC_IDS}, as at the start of the session`
    return new FailedFetch(
      ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
      fieldReason('the version', expected, version),
    )
  }
  const requested = requestedPartitions(request, metadata, usesTopicIds)
  session.idle.begin(conditions())
  return continueSession(cache, session, requested, forgottenKeys(request, usesTopicIds), metadata)
}

function continueSession(
  cache: FetchSessionCache,
  session: FetchSession,
  requested: ReadonlyMap<string, FetchPartition>,
  forgotten: Iterable<string>,
  metadata: MetadataImage,
): FetchContext {
  const fits = cache.use(session, () => session.update(requested, forgotten))
  if (!fits) {
    const reason = otherReason('the session has too many partitions for the session cache')
    return new FailedFetch(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, reason)
  }
  if (session.size === 0) {
    cache.remove(session.id, 'a request removed its last partition')
    return new SessionlessFetch(requested.values())
  }
  session.epoch = nextEpoch(session.epoch)
  const active = session.idle.active()
  for (const partition of active) {
    partition.topic ??= metadata.topicsById.get(partition.topicId)?.name
  }
  return new IncrementalFetch(session, active)
}

function keyOf({ topic, topicId, partition }: FetchPartition): string {
  return partitionKey(topicId === ZERO_UUID ? (topic ?? '') : topicId, partition)
}

/** Deduplicates the requested partitions. The last occurrence wins. */
function requestedPartitions(
  { topics }: FetchRequest,
  metadata: MetadataImage,
  usesTopicIds: boolean,
): Map<string, FetchPartition> {
  const requested = new Map<string, FetchPartition>()
  for (const { topic: givenName, topicId, partitions } of topics) {
    const topic = usesTopicIds ? metadata.topicsById.get(topicId)?.name : givenName
    const nameOrId = usesTopicIds ? topicId : givenName
    for (const each of partitions) {
      requested.set(partitionKey(nameOrId, each.partition), {
        topic,
        topicId,
        partition: each.partition,
        fetchOffset: each.fetchOffset,
        logStartOffset: each.logStartOffset,
        maxBytes: each.partitionMaxBytes,
        currentLeaderEpoch: each.currentLeaderEpoch,
        lastFetchedEpoch: each.lastFetchedEpoch,
      })
    }
  }
  return requested
}

function* forgottenKeys(request: FetchRequest, usesTopicIds: boolean): Iterable<string> {
  for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
    for (const partition of partitions) {
      yield partitionKey(usesTopicIds ? topicId : topic, partition)
    }
  }
}
