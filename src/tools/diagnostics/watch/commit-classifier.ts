import type { Peer } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import type { OffsetCommitRequest } from '../../../protocol/schema/offset-commit.ts'
import type {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../protocol/schema/offset-fetch.ts'
import type { MemberIdentity } from '../attribution.ts'
import type { DeliveryEvidence } from './delivery-evidence.ts'
import { type FetchWatch, type GroupClient, type Reader, readersAmong } from './fetch-watch.ts'
import type { WatchedPartition } from './watched-connection.ts'

/** A topic of an OffsetCommit request or an OffsetFetch response. */
interface TopicOffsets {
  readonly name: string
  readonly topicId?: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly committedOffset: bigint | number
    readonly errorCode?: number
  }[]
}

/** Distinguishes a consumer's progress from deliberate offsets, and from positions in deleted topics. */
export class CommitClassifier {
  /** The connections on which a consumer without a member id has committed. */
  readonly #committers = new WeakSet<Peer>()
  private readonly watch: FetchWatch
  private readonly evidence: DeliveryEvidence

  constructor(watch: FetchWatch, evidence: DeliveryEvidence) {
    this.watch = watch
    this.evidence = evidence
  }

  commit({ context, request }: Exchange): void {
    const { groupId, memberId, topics } = request as OffsetCommitRequest
    const isTransactional = context.apiKey === ApiKey.TxnOffsetCommit
    if (memberId !== '' && !isTransactional)
      this.evidence.addMember(groupId, memberId, context.clientId ?? '')
    const group = this.evidence.group(groupId)
    const isSimple = memberId === '' && !this.watch.connection(context.peer)?.hasJoined
    group.hasSimpleCommit ||= isSimple
    const clientId = isSimple ? this.#consumerId(context, groupId) : undefined
    for (const { partition, offset } of this.#offsetsIn(topics)) {
      const commits = group.commitsIn(partition)
      commits.requested = Math.max(offset, commits.requested)
      if (clientId !== undefined)
        this.#simpleCommit(context.peer, { groupId, clientId }, partition, offset)
      else if (this.#setsOffset(context.peer, { groupId, memberId }, partition, offset))
        commits.deliberate = Math.max(offset, commits.deliberate)
      else this.#checkObsolete({ groupId, clientId: context.clientId ?? '' }, partition, offset)
      commits.latest = offset
    }
  }

  /** The admin client of kafkajs joins a classic group, and commits without having requested offsets or fetched. */
  #setsOffset(
    peer: Peer,
    { groupId, memberId }: Omit<MemberIdentity, 'clientId'>,
    partition: WatchedPartition,
    offset: number,
  ): boolean {
    const connection = this.watch.connection(peer)
    const { at } = this.watch.joinOf(memberId)
    if (!connection?.hasJoined || !connection.latestJoin?.isClassic) return false
    if (connection.firstSeen > at || connection.offsetsRequestedAt >= at) return false
    const own = readersAmong(this.evidence.connections, partition).filter((each) =>
      this.watch.mayFetchFor(each.connection, { groupId, clientId: connection.clientId }),
    )
    const isKept = this.evidence.kept
      .of({ groupId, clientId: connection.clientId }, partition)
      .some(
        (each) => each.wasOpen && each.connection.openedFor === groupId && each.offset >= offset,
      )
    return !isKept && !own.some(({ position }) => position.runs.some((run) => run.at > at))
  }

  /** A producer commits for a consumer with another client id, and older ones omit even a member's id. */
  #consumerId({ apiKey, clientId }: Exchange['context'], groupId: string): string | undefined {
    if (apiKey === ApiKey.OffsetCommit) return clientId ?? ''
    return this.evidence.group(groupId).hasMembers
      ? undefined
      : this.watch.clientIds.simpleConsumerOf(groupId)
  }

  /** A consumer after `assign()` and an admin client send the same request, but only the consumer fetches. */
  #simpleCommit(
    peer: Peer,
    client: GroupClient,
    partition: WatchedPartition,
    offset: number,
  ): void {
    const group = this.evidence.group(client.groupId)
    const commits = group.commitsIn(partition)
    group.isPositioned = true
    const isRepeated =
      commits.simple > 0 && offset === commits.latest && offset > commits.deliberate
    commits.simple = Math.max(offset, commits.simple)
    // An admin client with a default client id must not get the readers of another group.
    const hasRequestedOffsets = this.watch.connection(peer)?.offsetsGroupId === client.groupId
    const isOwn = ({ connection }: Pick<Reader, 'connection'>): boolean =>
      hasRequestedOffsets || connection.peer === peer || this.watch.mayFetchFor(connection, client)
    const readers = this.#namesakes(client, partition).filter(isOwn)
    const kept = this.evidence.kept.of(client, partition).filter(isOwn)
    // An admin client can set an offset while a consumer of a deleted topic is still connected.
    const isOnlyCommitting = this.watch.connection(peer) === undefined
    const consumers = isOnlyCommitting
      ? readers.filter(({ position }) => position.isConfirmed)
      : [...readers, ...kept]
    if (consumers.some(({ connection }) => connection.isOpen)) this.#committers.add(peer)
    const hasReached = ({ position }: Reader): boolean =>
      position.runs.some(({ from, endOffset }) => from <= offset && offset <= endOffset)
    // A consumer that has reconnected can commit its position before it fetches again.
    const isPosition =
      isRepeated ||
      readers.some(hasReached) ||
      kept.some((each) => each.wasOpen && each.offset === offset)
    if (!this.#committers.has(peer) && !isPosition) {
      commits.isObsolete = false
      commits.deliberate = Math.max(offset, commits.deliberate)
      return
    }
    if (!this.#committers.has(peer) && !hasSentUpTo(readers, offset)) commits.undecided = offset
    group.addClient(client.clientId)
    this.#checkObsolete(client, partition, offset)
  }

  #checkObsolete(client: GroupClient, partition: WatchedPartition, offset: number): void {
    const commits = this.evidence.group(client.groupId).commitsIn(partition)
    const isSimple = commits.simple > 0
    const isKept = this.evidence.kept.of(client, partition).some((each) => {
      if (isSimple && each.offset === offset) return true
      // A consumer can commit any record that it had prefetched.
      if (!each.wasOpen || each.offset < offset) return false
      // After assign() and a fetch from the new topic, a lower offset can also follow a seek.
      return (
        !isSimple || (each.connection.isOpen && !each.connection.positionIn(partition)?.isConfirmed)
      )
    })
    commits.isObsolete =
      isKept &&
      offset !== commits.deliberate &&
      !hasSentUpTo(this.#namesakes(client, partition), offset)
    if (commits.isObsolete) commits.obsolete = offset
  }

  #namesakes(client: GroupClient, partition: WatchedPartition): readonly Reader[] {
    return readersAmong(this.evidence.connections, partition).filter(({ connection }) =>
      this.watch.mayFetchWithoutJoining(connection, client),
    )
  }

  /** A consumer that finds no committed offset applies `auto.offset.reset`, whatever its group has received. */
  offsetsFetched(
    { context, request }: Exchange,
    { groups, topics = [] }: Partial<OffsetFetchResponse>,
  ): void {
    const results = groups?.length
      ? groups
      : [{ groupId: (request as OffsetFetchRequest).groupId, topics }]
    for (const { groupId, topics: own = [] } of results) {
      for (const { partition, offset } of this.#offsetsIn(own)) {
        if (offset < 0) this.#abandon({ groupId, clientId: context.clientId ?? '' }, partition)
        else this.#resume(groupId, partition, offset)
      }
    }
  }

  /** Retains a deliberate offset, which the consumer's commits will replace. */
  #resume(groupId: string, partition: WatchedPartition, offset: number): void {
    const commits = this.evidence.group(groupId).commitsIn(partition)
    commits.deliberate =
      offset === commits.undecided
        ? offset
        : this.evidence.deliberateOffset(groupId, partition, offset)
    if (commits.deliberate === offset) commits.isObsolete = false
  }

  /** Spares the runs of a consumer that is still reading: applications and admin clients also request offsets. */
  #abandon(client: GroupClient, partition: WatchedPartition): void {
    const group = this.evidence.group(client.groupId)
    group.hasLackedOffset = true
    for (const { connection, position } of readersAmong(this.evidence.connections, partition)) {
      if (!this.watch.mayFetchFor(connection, client)) continue
      for (const run of position.runs) {
        if (!connection.isOpen || run.at <= group.assignedAt)
          group.abandoned.set(run, run.endOffset)
      }
    }
  }

  /** Omits errors and unknown topics. */
  #offsetsIn(topics: readonly TopicOffsets[]): { partition: WatchedPartition; offset: number }[] {
    return topics.flatMap(({ name, topicId = '', partitions }) => {
      const found = this.evidence.findTopic(name || topicId)
      if (found === undefined) return []
      return partitions
        .filter(({ errorCode }) => !errorCode)
        .map(({ partitionIndex, committedOffset }) => ({
          partition: { topic: found.name, topicId: found.id, partition: partitionIndex },
          offset: Number(committedOffset),
        }))
    })
  }
}

const hasSentUpTo = (readers: readonly Reader[], offset: number): boolean =>
  readers.some(({ position }) =>
    position.runs.some(({ from, endOffset }) => from < offset && offset <= endOffset),
  )
