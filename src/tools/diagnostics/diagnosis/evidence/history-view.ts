import { isInternalTopic } from '../../../../broker/internal-topic.ts'
import { partitionName, type TopicPartition } from '../../../../protocol/topic-partition.ts'
import { isBrokerClientId } from '../../../capture/inter-broker.ts'
import { mayBelongTo } from '../../attribution.ts'
import { COMMAND_CLIENT_ID } from '../../history/access-history.ts'
import type { ClientHistory } from '../../history/client-history.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import type { DiscardedWrite } from '../../history/discarded-writes.ts'
import type { Failure } from '../../history/failures.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import { NEVER, type ReadHistory } from '../../history/read-history.ts'
import type { RejectedWrite } from '../../history/rejected-writes.ts'

export { COMMAND_CLIENT_ID }

/** A connection that has fetched a partition. */
export interface Reader {
  readonly connection: ConnectionHistory
  readonly read: ReadHistory
}

/** The client histories of all brokers in this process, indexed for the checks. */
export class HistoryView {
  /** False for brokers in other processes. It then has no clients, or only those of a proxy. */
  readonly isRecorded: boolean
  readonly connections: readonly ConnectionHistory[]
  /** Newest first. */
  readonly failures: readonly Failure[]
  /** Newest first. */
  readonly rejectedWrites: readonly RejectedWrite[]
  /** By group id, in the order of their latest assignments. */
  readonly members: ReadonlyMap<string, readonly MemberHistory[]>
  readonly #readers: ReadonlyMap<string, readonly Reader[]>
  private readonly histories: readonly ClientHistory[]
  readonly topicName: (topic: string) => string
  private readonly sinceMs
  readonly isFormerId: (topic: string) => boolean

  /**
   * @param topicName converts a topic id to its name, and returns any other text unchanged
   * @param sinceMs excludes failures and departures before this monotonic time
   * @param isFormerId tests for the id of a topic that no longer exists, although its name may
   */
  constructor(
    histories: readonly ClientHistory[],
    topicName: (topic: string) => string,
    sinceMs = Number.NEGATIVE_INFINITY,
    isFormerId: (topic: string) => boolean = () => false,
  ) {
    this.histories = histories
    this.topicName = topicName
    this.sinceMs = sinceMs
    this.isFormerId = isFormerId
    this.isRecorded = histories.some(({ seesAllClients }) => seesAllClients)
    this.connections = histories
      .flatMap(({ connections }) => connections)
      .filter((each) => isClient(each) && (each.closedMs ?? Infinity) >= sinceMs)
    this.failures = histories
      .flatMap(({ failures }) => failures.all)
      .filter((each) => isClient(each.connection) && !isLookup(each) && each.lastMs >= sinceMs)
      .sort((a, b) => b.lastMs - a.lastMs)
    this.rejectedWrites = this.#recent(histories.flatMap((each) => each.rejectedWrites.all))
    const members = [...new Set(histories.map((each) => each.members))]
      .flatMap(({ all }) => all)
      .filter((member) => endOf(member) >= sinceMs)
      .sort((a, b) => a.assignedMs - b.assignedMs)
    this.members = Map.groupBy(members, ({ groupId }) => groupId)
    const readers = this.connections.flatMap((connection) =>
      connection.reads
        .filter(({ topic }) => !isFormerId(topic))
        .map((read) => ({ connection, read })),
    )
    this.#readers = Map.groupBy(readers, ({ read }) => this.nameOf(read))
  }

  /** Newest first. */
  async discardedWrites(): Promise<readonly DiscardedWrite[]> {
    const all = await Promise.all(this.histories.map((each) => each.discardedWrites.all()))
    return this.#recent(all.flat())
  }

  #recent<T extends { readonly atMs: number }>(events: readonly T[]): readonly T[] {
    return events.filter(({ atMs }) => atMs >= this.sinceMs).sort((a, b) => b.atMs - a.atMs)
  }

  /** Returns a name such as `orders-0`, also for a topic id. */
  nameOf({ topic, partition }: TopicPartition): string {
    return partitionName({ topic: this.topicName(topic), partition })
  }

  /** Returns the time before which connections with a client id may be missing. */
  evictedMs(clientId: string): number {
    return Math.max(...this.histories.flatMap(({ evictedMs }) => evictedMs.get(clientId) ?? []))
  }

  /** Returns false if the time of the partition's creation is unknown. */
  isCreatedAfter(place: TopicPartition, atMs: number): boolean {
    const times = this.histories.flatMap(
      ({ createdMs }) => createdMs.get(partitionName(place)) ?? [],
    )
    return times.length > 0 && Math.min(...times) > atMs
  }

  wasDeleted(name: string): boolean {
    return this.histories.some(({ deletedTopics }) => [...deletedTopics.values()].includes(name))
  }

  /** Whether a broker has recorded the deletion of a topic id. Otherwise, the name of a former id is inferred. */
  isDeletedId(id: string): boolean {
    return this.histories.some(({ deletedTopics }) => deletedTopics.has(id))
  }

  wasDeletedByClient(name: string): boolean {
    return this.histories.some(({ deletedByClients }) => deletedByClients.has(name))
  }

  readersOf(place: TopicPartition): readonly Reader[] {
    return this.#readers.get(this.nameOf(place)) ?? []
  }

  /** Returns the connections on which a member may have fetched a partition during its membership. */
  readersFor(member: MemberHistory, place: TopicPartition): readonly Reader[] {
    const identity = { groupId: member.groupId, clientId: member.connection.clientId }
    return this.readersOf(place).filter(
      ({ connection }) =>
        mayBelongTo(connection, identity) &&
        connection.openedMs <= endOf(member) &&
        (connection.closedMs ?? Infinity) >= member.joinedMs,
    )
  }

  member(groupId: string, memberId: string | null): MemberHistory | undefined {
    return this.members.get(groupId)?.findLast((each) => each.memberId === memberId)
  }

  /** Returns the lowest offset at which a member may have started, if it has fetched. */
  startOffset(groupId: string, memberId: string | null, place: TopicPartition): number | undefined {
    const member = this.member(groupId, memberId)
    const offsets = (member ? this.readersFor(member, place) : [])
      .map(({ read }) => read.startOffset)
      .filter((offset) => offset !== NEVER)
    return offsets.length === 0 ? undefined : Math.min(...offsets)
  }
}

const isClient = ({ clientId, isNode }: ConnectionHistory): boolean =>
  !isNode && !isBrokerClientId(clientId)

/** Whether the samsa command has only checked for a group, or for an internal topic that may be hidden. */
function isLookup({ connection, api, error, topic = '' }: Failure): boolean {
  if (connection.clientId !== COMMAND_CLIENT_ID) return false
  return error === 'GROUP_ID_NOT_FOUND' || (api === 'Metadata' && isInternalTopic(topic))
}

/** Returns the time at which a member left or disconnected, or infinity. */
export const endOf = ({ leftMs, connection }: MemberHistory): number =>
  leftMs ?? connection.closedMs ?? Infinity

export const isOpen = ({ closedMs }: ConnectionHistory): boolean => closedMs === undefined

/** Whether a client id is empty or the default of a library, so that unrelated clients share it. */
export const isDefaultClientId = (clientId: string): boolean =>
  /^(|kafkajs|rdkafka|sarama|kgo|(aiokafka-|kafka-python-)?producer-\d+)$/.test(clientId)

/** Returns the client id, or the address if there is none. */
export const clientName = ({ clientId, address }: ConnectionHistory): string =>
  clientId || `at ${address}`
