import { PooledResponse } from '../../../network/handler.ts'
import type {
  Exchange,
  Proceed,
  RequestInterceptor,
  SentResponse,
} from '../../../network/interceptor.ts'
import { ApiKey, apiName } from '../../../protocol/api-keys.ts'
import type { ConsumerGroupHeartbeatResponse } from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../protocol/schema/offset-commit.ts'
import type { ShareFetchResponse } from '../../../protocol/schema/share-fetch.ts'
import { MEMBERSHIP_APIS } from '../attribution.ts'
import { CommitClassifier } from './commit-classifier.ts'
import type { DeliveryEvidence } from './delivery-evidence.ts'
import { type FetchWatch, type Reader, readersAmong } from './fetch-watch.ts'
import { partitionKey, type WatchedPartition } from './watched-connection.ts'
import type { ChosenOffsets } from './watched-group.ts'

export interface Offsets {
  readonly from: number
  /** Exclusive. */
  readonly endOffset: number
}

/** The offsets of one partition that a group may have received. It has certainly received no others. */
export interface Deliveries {
  readonly sent: readonly Offsets[]
  /** The same, without those that a consumer had not committed when it lost its position. */
  readonly retained: readonly Offsets[]
  /** The base offset of the lowest batch, or infinity. */
  readonly lowestOffset: number
}

const EVERYTHING = [{ from: 0, endOffset: Infinity }]

/**
 * Compares each group's commits with the offsets that the broker has sent. A connection counts for every group that
 * it may belong to.
 */
export class DeliveryWatch implements RequestInterceptor {
  /** Whether a member has sent a request. The start of a test clears it. */
  hasSeenMembers = false
  readonly #classifier: CommitClassifier
  private readonly watch: FetchWatch
  readonly evidence: DeliveryEvidence

  constructor(watch: FetchWatch, evidence: DeliveryEvidence) {
    this.watch = watch
    this.evidence = evidence
    this.#classifier = new CommitClassifier(watch, evidence)
  }

  /** Whether `auto.offset.reset` may have decided where a group started. */
  mayHaveResetOffsets(groupId: string): boolean {
    return this.evidence.groups.get(groupId)?.hasLackedOffset ?? false
  }

  /** Notes that a test has set a group's offsets. */
  positioned(groupId: string, offsets: ChosenOffsets = {}): void {
    this.evidence.group(groupId).position(offsets)
  }

  /** Whether a test, an admin client or a consumer after `assign()` has set any of a group's offsets. */
  hasChosenOffsets(groupId: string): boolean {
    return this.evidence.groups.get(groupId)?.isPositioned ?? false
  }

  /** Whether a group continued at an offset because it was its position in a deleted topic. */
  isKeptPosition(groupId: string, partition: WatchedPartition, offset: number): boolean {
    if (this.mayBeDeliberate(groupId, partition)) return false
    const { clientIds, assignedAt } = this.evidence.group(groupId)
    const { obsolete = 0 } = this.evidence.commitsOf(groupId, partition) ?? {}
    if (this.commitsWithoutMembers(groupId) && offset <= obsolete) return true
    return [...clientIds]
      .flatMap((clientId) => this.evidence.kept.of({ groupId, clientId }, partition))
      .some((each) => each.offset === offset && each.wasOpen && each.at >= assignedAt)
  }

  /** Whether an admin client may have set a group's latest offset, and no consumer has fetched from the new topic. */
  mayBeDeliberate(groupId: string, partition: WatchedPartition): boolean {
    const { undecided, latest } = this.evidence.commitsOf(groupId, partition) ?? {}
    if (undecided === undefined || undecided !== latest) return false
    return !this.readersOf(groupId, partition).some(({ position }) => position.isConfirmed)
  }

  /** Whether a group's offset is obsolete, and its consumer has to find a new position. */
  isRepositioning(
    groupId: string,
    partition: WatchedPartition & { readonly logEndOffset: number },
    committed: number | undefined,
  ): boolean {
    const commits = this.evidence.commitsOf(groupId, partition)
    if (!commits?.isObsolete || committed !== commits.obsolete) return false
    if (commits.obsolete > partition.logEndOffset) return true
    const readers = this.readersOf(groupId, partition)
    // Only a fetch from the new topic shows whether the consumer keeps its position.
    if (!readers.some(({ position }) => position.isConfirmed)) return true
    return readers.some(
      ({ position }) =>
        position.wasOutOfRange || position.runs.some(({ from }) => from < commits.obsolete),
    )
  }

  /** Whether a group's clients commit without joining, as after `assign()`. */
  commitsWithoutMembers(groupId: string): boolean {
    const group = this.evidence.groups.get(groupId)
    return group?.hasSimpleCommit === true && !group.hasMembers
  }

  /** Returns the topics of a group's connected consumers that have joined it, and have not left. */
  joinedTopics(groupId: string): ReadonlySet<string> {
    const joins = this.watch.connections
      .filter(({ isOpen, hasJoined, hasLeft }) => isOpen && hasJoined && !hasLeft)
      .flatMap(({ latestJoin }) => (latestJoin?.groupId === groupId ? latestJoin : []))
    return new Set(joins.flatMap(({ topics }) => topics))
  }

  /** Whether a member of a group has been seen. Otherwise, its deliveries are unknown. */
  hasHadMembers(groupId: string): boolean {
    return (this.evidence.groups.get(groupId)?.clientIds.size ?? 0) > 0
  }

  deliveries(
    { groupId, type }: { readonly groupId: string; readonly type: string | null },
    partition: WatchedPartition & { readonly logStartOffset: number },
  ): Deliveries {
    const group = this.evidence.groups.get(groupId)
    const isUntracked = this.evidence.connections.some(({ fetches }) => fetches.isIncomplete)
    if (group === undefined || group.clientIds.size === 0 || isUntracked) {
      return { sent: EVERYTHING, retained: EVERYTHING, lowestOffset: 0 }
    }
    const keys = [partition.topic, partition.topicId].map((topic) =>
      partitionKey({ ...partition, topic }),
    )
    if (type === 'share') {
      const from = group.isPositioned ? 0 : (group.acquired.get(keys[1]!) ?? Infinity)
      const sent = [{ from, endOffset: Infinity }]
      return { sent, retained: sent, lowestOffset: from }
    }
    const evicted = keys.map((key) => ({
      at: 0,
      from: 0,
      baseOffset: 0,
      endOffset: this.evidence.evictedEnds.get(key) ?? 0,
    }))
    const runs = this.readersOf(groupId, partition).flatMap(({ position }) =>
      group.runsOf(position),
    )
    const sent = [...evicted, ...runs].filter(
      ({ from, endOffset }) => endOffset > Math.max(from, partition.logStartOffset),
    )
    return {
      sent,
      retained: sent.map((run) => ({ ...run, from: group.abandoned.get(run) ?? run.from })),
      lowestOffset: Math.min(...sent.map(({ baseOffset }) => baseOffset)),
    }
  }

  /** Returns the open and closed connections on which a group may have fetched a partition. */
  readersOf(groupId: string, partition: WatchedPartition): readonly Reader[] {
    const group = this.evidence.groups.get(groupId)
    if (group === undefined) return []
    const clients = [...group.clientIds].map((clientId) => ({ groupId, clientId }))
    const since = this.evidence.connections.filter(
      ({ closedAt = Infinity }) => closedAt >= group.joinedAt,
    )
    const all = readersAmong(since, partition).filter(
      ({ position }) => group.runsOf(position).length > 0 || position.wasOutOfRange,
    )
    const recognized = all.filter(({ connection }) =>
      clients.some((client) =>
        group.hasMembers || !group.hasSimpleCommit
          ? this.watch.mayFetchFor(connection, client)
          : this.watch.mayFetchWithoutJoining(connection, client),
      ),
    )
    const { latest = 0 } = this.evidence.commitsOf(groupId, partition) ?? {}
    const explainsCommit = ({ position }: Reader): boolean =>
      position.runs.some(({ endOffset }) => endOffset >= latest)
    if (recognized.some(explainsCommit)) return recognized
    // The order of connections can mislead. Without a recognized connection, an unmatched one may be its own too.
    return all.filter((reader) => {
      const { clientId, groupIds, peer } = reader.connection
      if (recognized.includes(reader) || (group.clientIds.has(clientId) && groupIds.size === 0))
        return true
      if (group.software !== undefined && group.software !== peer.clientSoftwareName) return false
      const isLater = reader.position.firstAt > group.joinedAt
      return (
        recognized.length === 0 && isLater && this.watch.clientIds.isUnmatched(clientId, groupId)
      )
    })
  }

  /** Examines a commit before a wait can see its offsets. */
  intercept(exchange: Exchange, proceed: Proceed): ReturnType<Proceed> {
    const { apiKey } = exchange.context
    if (apiKey !== ApiKey.OffsetCommit && apiKey !== ApiKey.TxnOffsetCommit) return proceed()
    const { groupId, memberId } = exchange.request as OffsetCommitRequest
    const revert =
      memberId === '' ? this.evidence.group(groupId).saveDeliberateOffsets() : undefined
    this.#classifier.commit(exchange)
    if (revert === undefined) return proceed()
    return Promise.resolve(proceed()).then((response) => {
      const { topics = [] } = response as Partial<OffsetCommitResponse>
      if (topics.every(({ partitions }) => partitions.every(({ errorCode }) => errorCode))) revert()
      return response
    })
  }

  responded(exchange: Exchange, { response }: SentResponse): void {
    const { apiKey } = exchange.context
    const message = response instanceof PooledResponse ? response.message : response
    const { groupId } = exchange.request as { readonly groupId: string }
    if (apiKey === ApiKey.ShareFetch) this.#acquired(groupId, message)
    else if (apiKey === ApiKey.OffsetFetch) this.#classifier.offsetsFetched(exchange, message)
    else if (apiKey === ApiKey.AlterShareGroupOffsets) this.positioned(groupId)
    else if (MEMBERSHIP_APIS.has(apiName(apiKey)!)) this.#noteMember(exchange, message)
  }

  /** Ignores a member that is still joining, because it cannot have fetched. */
  #noteMember(
    { context, request }: Exchange,
    { assignment }: Partial<ConsumerGroupHeartbeatResponse>,
  ): void {
    const { groupId, memberId } = request as OffsetCommitRequest
    if (!this.watch.connection(context.peer)?.groupIds.has(groupId)) return
    this.hasSeenMembers = true
    const group = this.evidence.addMember(groupId, memberId, context.clientId ?? '')
    const { clientSoftwareName } = context.peer
    if (clientSoftwareName !== 'unknown') group.software = clientSoftwareName
    if (assignment) group.assignedAt = this.watch.now
  }

  #acquired(groupId: string, { responses = [] }: Partial<ShareFetchResponse>): void {
    const { acquired } = this.evidence.group(groupId)
    for (const { topicId: topic, partitions } of responses) {
      for (const { partitionIndex: partition, acquiredRecords } of partitions) {
        const key = partitionKey({ topic, partition })
        const first = acquiredRecords?.[0]
        if (first) acquired.set(key, Math.min(first.firstOffset, acquired.get(key) ?? Infinity))
      }
    }
  }
}
