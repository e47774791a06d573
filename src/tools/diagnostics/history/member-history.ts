import { ApiKey } from '../../../protocol/api-keys.ts'
import { decodeAssignment, decodeSubscribedTopics } from '../../../protocol/consumer-protocol.ts'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type { JoinGroupRequest, JoinGroupResponse } from '../../../protocol/schema/join-group.ts'
import type { LeaveGroupRequest } from '../../../protocol/schema/leave-group.ts'
import type { OffsetCommitRequest } from '../../../protocol/schema/offset-commit.ts'
import type { SyncGroupResponse } from '../../../protocol/schema/sync-group.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { bounded } from './bounds.ts'
import type { ConnectionHistory } from './connection-history.ts'
import { NEVER } from './read-history.ts'

const MAX_MEMBERS = 500
const MAX_DEPARTED = 200
const MAX_ASSIGNED_PARTITIONS = 500
const MAX_SUBSCRIBED_TOPICS = 100
/** The default assignor of kafkajs, which assigns only the topics of the group leader. */
const KAFKAJS_ASSIGNOR = 'RoundRobinAssigner'

interface Revocation {
  readonly partitions: readonly TopicPartition[]
  readonly memberEpoch: number
  readonly atMs: number
}

/** One membership in a consumer group, from its first join. Times are monotonic, in ms. */
export interface MemberHistory {
  readonly groupId: string
  readonly memberId: string
  readonly isStatic: boolean
  /** `max.poll.interval.ms` in Java and librdkafka. */
  readonly rebalanceTimeoutMs: number
  /** Infinite in the consumer protocol, in which the client does not specify it. */
  readonly sessionTimeoutMs: number
  readonly joinedMs: number
  /** The connection of its latest request. */
  connection: ConnectionHistory
  /** Its last assignment that was not empty. A topic is a name or an id. */
  assignment: readonly TopicPartition[]
  /** Whether its latest assignment has a partition. */
  hasPartitions?: boolean
  /** The time of its first assignment that was not empty. */
  firstAssignedMs?: number
  assignedMs: number
  /** The number of assignments that it has received. */
  assignments: number
  /** The member epoch and the size of its latest assignment, in the consumer protocol. */
  assignmentVersion?: string
  /** The partitions that it must release before it gets a new epoch, in the consumer protocol. */
  revocation?: Revocation | undefined
  /** The group leader at its latest join. */
  leaderId?: string
  /** Its topics. They are recorded only for the assignor of kafkajs. */
  subscription?: readonly string[] | undefined
  /** The group leader's {@link subscription} at its latest assignment. */
  leaderSubscription?: readonly string[] | undefined
  /** The last time that it committed other offsets than before. */
  progressMs: number
  /** The sum of the offsets in that commit. */
  offsetSum: number
  /** Undefined unless it has sent a request to leave. */
  leftMs?: number
  /** The client's reason (KIP-800). */
  leaveReason?: string
}

type Joining = Pick<
  MemberHistory,
  'groupId' | 'memberId' | 'isStatic' | 'rebalanceTimeoutMs' | 'sessionTimeoutMs'
>
type Assignment = readonly { readonly topic: string; readonly partitions: readonly number[] }[]

/** The recent members of the groups that one broker coordinates. */
export class MemberHistories {
  /** By member id. It includes members whose session has expired. */
  readonly #joined = new Map<string, MemberHistory>()
  readonly #departed = new Set<MemberHistory>()

  get all(): readonly MemberHistory[] {
    return [...this.#departed, ...this.#joined.values()]
  }

  clear(): void {
    this.#joined.clear()
    this.#departed.clear()
  }

  /** Records a successful request, which is the latest one of its connection. */
  add(connection: ConnectionHistory, request: unknown, response: unknown): void {
    switch (connection.lastApiKey) {
      case ApiKey.JoinGroup:
        this.#addJoin(connection, request as JoinGroupRequest, response as JoinGroupResponse)
        break
      case ApiKey.SyncGroup:
        this.#addSync(this.#senderOf(connection, request), response as SyncGroupResponse)
        break
      case ApiKey.Heartbeat:
        this.#senderOf(connection, request)
        break
      case ApiKey.LeaveGroup:
        this.#addLeave(connection, request as LeaveGroupRequest)
        break
      case ApiKey.ConsumerGroupHeartbeat:
        this.#addHeartbeat(
          connection,
          request as ConsumerGroupHeartbeatRequest,
          response as ConsumerGroupHeartbeatResponse,
        )
        break
      case ApiKey.OffsetCommit:
      case ApiKey.TxnOffsetCommit:
        this.#addCommit(connection, request as OffsetCommitRequest)
    }
  }

  #senderOf(connection: ConnectionHistory, request: unknown): MemberHistory | undefined {
    const member = this.#joined.get((request as { readonly memberId: string }).memberId)
    if (member === undefined || member.connection === connection) return member
    member.connection = connection
    connection.addMember(member.groupId, member.memberId)
    return member
  }

  #addJoin(
    connection: ConnectionHistory,
    request: JoinGroupRequest,
    { memberId, leader, protocolName }: JoinGroupResponse,
  ): void {
    const { groupId, groupInstanceId, rebalanceTimeoutMs, sessionTimeoutMs, protocolType } = request
    if (protocolType !== 'consumer') return
    this.#join(connection, {
      groupId,
      memberId,
      isStatic: !!groupInstanceId,
      rebalanceTimeoutMs,
      sessionTimeoutMs,
    })
    const member = this.#joined.get(bounded(memberId))!
    member.leaderId = bounded(leader)
    member.subscription = protocolName === KAFKAJS_ASSIGNOR ? subscriptionIn(request) : undefined
  }

  #addSync(member: MemberHistory | undefined, response: SyncGroupResponse): void {
    if (member === undefined) return
    member.leaderSubscription = this.#joined.get(member.leaderId ?? '')?.subscription
    assign(member, assignmentIn(response))
  }

  #addLeave(connection: ConnectionHistory, { memberId, members }: LeaveGroupRequest): void {
    this.#leave(connection, memberId)
    for (const each of members) this.#leave(connection, each.memberId, each.reason ?? '')
  }

  #addHeartbeat(
    connection: ConnectionHistory,
    request: ConsumerGroupHeartbeatRequest,
    response: ConsumerGroupHeartbeatResponse,
  ): void {
    const { groupId, memberEpoch, instanceId, rebalanceTimeoutMs } = request
    const memberId = response.memberId ?? request.memberId
    if (memberEpoch < 0) this.#leave(connection, memberId)
    if (memberEpoch === 0) {
      this.#join(connection, {
        groupId,
        memberId,
        isStatic: !!instanceId,
        rebalanceTimeoutMs,
        sessionTimeoutMs: Infinity,
      })
    }
    const member = this.#senderOf(connection, { memberId })
    const assignment = response.assignment?.topicPartitions.map(({ topicId, partitions }) => ({
      topic: topicId,
      partitions,
    }))
    if (member === undefined) return
    if (member.revocation?.memberEpoch !== response.memberEpoch) member.revocation = undefined
    if (assignment === undefined) return
    if (response.memberEpoch === memberEpoch)
      member.revocation ??= revocationOf(member, assignment, memberEpoch)
    // The coordinator repeats the assignment in response to each heartbeat that has all fields.
    const version = `${response.memberEpoch} ${assignment.flatMap((each) => each.partitions).length}`
    if (version !== member.assignmentVersion) assign(member, assignment)
    member.assignmentVersion = version
  }

  #addCommit(
    connection: ConnectionHistory,
    { groupId, memberId, topics }: OffsetCommitRequest,
  ): void {
    if (!connection.groupIds.has(groupId)) connection.addMember(groupId, memberId)
    const member = this.#joined.get(memberId)
    if (member === undefined) return
    let sum = 0
    for (const { partitions } of topics) {
      for (const { committedOffset } of partitions) sum += Number(committedOffset)
    }
    if (sum !== member.offsetSum) member.progressMs = connection.lastMs
    member.offsetSum = sum
  }

  #join(connection: ConnectionHistory, joining: Joining): void {
    const memberId = bounded(joining.memberId)
    connection.addMember(joining.groupId, memberId)
    if (this.#joined.has(memberId)) return
    this.#joined.set(memberId, {
      ...joining,
      groupId: bounded(joining.groupId),
      memberId,
      connection,
      joinedMs: connection.lastMs,
      assignment: [],
      assignedMs: connection.lastMs,
      assignments: 0,
      progressMs: NEVER,
      offsetSum: NEVER,
    })
    evictOldest(this.#joined, MAX_MEMBERS)
  }

  #leave({ lastMs, clientId }: ConnectionHistory, memberId: string, reason = ''): void {
    const member = this.#joined.get(memberId)
    this.#joined.delete(memberId)
    // An admin client can remove other members.
    if (member?.connection.clientId !== clientId) return
    member.leftMs = lastMs
    member.leaveReason = bounded(reason)
    evictOldest(this.#departed.add(member), MAX_DEPARTED)
  }
}

function assign(member: MemberHistory | undefined, assignment: Assignment): void {
  if (member === undefined) return
  member.assignedMs = member.connection.lastMs
  member.assignments++
  const all = assignment.flatMap(({ topic, partitions }) => {
    const name = bounded(topic)
    return partitions
      .slice(0, MAX_ASSIGNED_PARTITIONS)
      .map((partition) => ({ topic: name, partition }))
  })
  member.hasPartitions = all.length > 0
  if (all.length > 0) member.firstAssignedMs ??= member.assignedMs
  if (all.length > 0) member.assignment = all.slice(0, MAX_ASSIGNED_PARTITIONS)
}

function revocationOf(
  member: MemberHistory,
  next: Assignment,
  memberEpoch: number,
): Revocation | undefined {
  const retained = new Map(next.map(({ topic, partitions }) => [topic, new Set(partitions)]))
  const owned = member.hasPartitions ? member.assignment : []
  const partitions = owned.filter(({ topic, partition }) => !retained.get(topic)?.has(partition))
  return partitions.length > 0
    ? { partitions, memberEpoch, atMs: member.connection.lastMs }
    : undefined
}

function subscriptionIn({ protocols }: JoinGroupRequest): readonly string[] | undefined {
  const protocol = protocols.find(({ name }) => name === KAFKAJS_ASSIGNOR)
  if (protocol === undefined) return undefined
  try {
    const topics = decodeSubscribedTopics(protocol.metadata)
    return topics.length > MAX_SUBSCRIBED_TOPICS ? undefined : topics.map(bounded)
  } catch {
    // The coordinator accepts any bytes.
    return undefined
  }
}

function assignmentIn({ assignment }: SyncGroupResponse): Assignment {
  try {
    return decodeAssignment(assignment).assignedPartitions
  } catch {
    // The coordinator accepts any bytes, and other protocol types have their own formats.
    return []
  }
}
