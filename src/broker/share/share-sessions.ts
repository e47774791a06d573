import type { Peer } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { explained, RejectionError } from '../../protocol/rejection.ts'
import { evictOldest } from '../../util/evict-oldest.ts'
import { INITIAL_EPOCH, nextEpoch } from '../fetch/fetch-session.ts'

/** A partition identified by topic id, because the topic's name may be unknown. */
export interface SessionPartitionId {
  readonly topicId: string
  readonly partition: number
}

interface SessionPartition extends SessionPartitionId {
  /** Whether the next response must include it, even without records. */
  mustRespond: boolean
}

/** Maximum number of ended sessions whose cause is retained. */
const MAX_ENDED = 100

const memberKey = (groupId: string, memberId: string): string => `${memberId}/${groupId}`

const keyOf = ({ topicId, partition }: SessionPartitionId): string => `${partition}/${topicId}`

/**
 * The partitions that a member fetches from this broker, so that its requests can omit them
 * (KIP-932).
 */
export class ShareSession {
  epoch = nextEpoch(INITIAL_EPOCH)
  readonly #partitions = new Map<string, SessionPartition>()
  readonly groupId: string
  readonly memberId: string

  constructor(groupId: string, memberId: string, partitions: readonly SessionPartitionId[]) {
    this.groupId = groupId
    this.memberId = memberId
    // The first response includes all of these anyway.
    for (const id of partitions) this.#partitions.set(keyOf(id), { ...id, mustRespond: false })
  }

  get partitions(): SessionPartitionId[] {
    return [...this.#partitions.values()]
  }

  update(requested: readonly SessionPartitionId[], forgotten: readonly SessionPartitionId[]): void {
    for (const id of requested) {
      this.#partitions.getOrInsertComputed(keyOf(id), () => ({ ...id, mustRespond: true }))
    }
    for (const id of forgotten) this.#partitions.delete(keyOf(id))
  }

  /**
   * Returns whether to include a partition in the response: it is new, has records, has an error,
   * or had one last time. Updates the session accordingly.
   */
  shouldInclude(id: SessionPartitionId, errorCode: ErrorCode, bytes: number): boolean {
    const key = keyOf(id)
    const partition = this.#partitions.get(key)
    if (partition === undefined) return bytes > 0 || errorCode !== ErrorCode.NONE
    const isIncluded = bytes > 0 || partition.mustRespond || errorCode !== ErrorCode.NONE
    partition.mustRespond = errorCode !== ErrorCode.NONE
    if (bytes > 0) {
      // A partition that returned records moves to the end of the fetch order.
      this.#partitions.delete(key)
      this.#partitions.set(key, partition)
    }
    return isIncluded
  }
}

/** A broker's share sessions (Kafka's `ShareSessionCache`). */
export class ShareSessions {
  readonly #groups = new Map<string, Map<string, ShareSession>>()
  readonly #byConnection = new WeakMap<object, Map<string, ShareSession>>()
  readonly #ends = new Map<string, string>()
  #size = 0
  private readonly limit: () => number

  /** @param limit `group.share.max.share.sessions` */
  constructor(limit: () => number) {
    this.limit = limit
  }

  get size(): number {
    return this.#size
  }

  /** Total over all sessions. */
  get partitionCount(): number {
    let count = 0
    for (const members of this.#groups.values()) {
      for (const session of members.values()) count += session.partitions.length
    }
    return count
  }

  /** Returns whether any member of the group has a session. */
  hasGroup(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  get(groupId: string, memberId: string): ShareSession | undefined {
    return this.#groups.get(groupId)?.get(memberId)
  }

  /** @throws KafkaError SHARE_SESSION_NOT_FOUND */
  require(groupId: string, memberId: string): ShareSession {
    const session = this.get(groupId, memberId)
    if (session !== undefined) return session
    throw new RejectionError(ErrorCode.SHARE_SESSION_NOT_FOUND, {
      kind: 'unknown-share-session',
      groupId,
      memberId,
      end: this.#ends.get(memberKey(groupId, memberId)),
    })
  }

  /**
   * Returns the session for an incremental request and advances its epoch.
   *
   * @throws KafkaError SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH
   */
  continue(groupId: string, memberId: string, epoch: number): ShareSession {
    const session = this.require(groupId, memberId)
    if (session.epoch !== epoch) {
      const reason = { kind: 'session-epoch', expected: session.epoch, received: epoch } as const
      throw new RejectionError(ErrorCode.INVALID_SHARE_SESSION_EPOCH, reason)
    }
    session.epoch = nextEpoch(epoch)
    return session
  }

  /**
   * Creates a session, replacing the member's previous one.
   *
   * @throws KafkaError SHARE_SESSION_LIMIT_REACHED
   */
  create(
    groupId: string,
    memberId: string,
    partitions: readonly SessionPartitionId[],
  ): ShareSession {
    const last = this.get(groupId, memberId)
    if (last !== undefined) this.remove(last, 'a request with the epoch 0 closed it')
    if (this.#size >= this.limit()) {
      const description = `the broker has reached group.share.max.share.sessions (${this.limit()})`
      throw explained(ErrorCode.SHARE_SESSION_LIMIT_REACHED, description)
    }
    const session = new ShareSession(groupId, memberId, partitions)
    const members = this.#groups.getOrInsertComputed(groupId, () => new Map())
    members.set(memberId, session)
    this.#size++
    return session
  }

  /**
   * @param cause completes "because"
   * @returns whether the session existed
   */
  remove(session: ShareSession, cause: string): boolean {
    const { groupId, memberId } = session
    const members = this.#groups.get(groupId)
    if (members?.get(memberId) !== session) return false
    members.delete(memberId)
    evictOldest(this.#ends.set(memberKey(groupId, memberId), cause), MAX_ENDED)
    if (members.size === 0) this.#groups.delete(groupId)
    this.#size--
    return true
  }

  /** Calls `onClose` with each member's latest session when the connection closes. */
  watch(
    peer: Pick<Peer, 'closeListeners'>,
    session: ShareSession,
    onClose: (session: ShareSession) => void,
  ): void {
    let sessions = this.#byConnection.get(peer)
    if (sessions === undefined) {
      const last = new Map<string, ShareSession>()
      this.#byConnection.set(peer, last)
      peer.closeListeners.add(() => last.forEach(onClose))
      sessions = last
    }
    sessions.set(memberKey(session.groupId, session.memberId), session)
  }
}
