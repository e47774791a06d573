import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { classicAssignment, subscription } from '../requests/consumer-requests.ts'
import type { Body } from '../requests/session.ts'
import {
  findGroupCoordinator,
  LOAD_TOPIC,
  PARTITIONS,
  RetryingClient,
  readCommittedOffset,
} from './workload.ts'

/** The session timeout of members. The broker must be configured to allow it. */
export const SESSION_TIMEOUT_MS = 3000
export const REBALANCE_TIMEOUT_MS = 10_000
export const LEAVE_EPOCH = -1
const MAX_HEARTBEATS = 1000
const HEARTBEAT_PAUSE_MS = 20
/** A subscription to {@link LOAD_TOPIC}, and its first partition. */
const SUBSCRIPTION = subscription([LOAD_TOPIC])
const ASSIGNMENT = classicAssignment([{ topic: LOAD_TOPIC, partitions: [0] }])

/** The errors after which a member must rejoin as a new member. */
export const FENCING_ERRORS: readonly number[] = [
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.STALE_MEMBER_EPOCH,
]
/** The errors after which a member rejoins with its id. */
const REBALANCE_ERRORS: readonly number[] = [
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
]

/** Two members of a group, and the offset that they commit. */
export interface Pair {
  readonly group: string
  /** Joins both members, waits until the group is stable, and commits the next offset as the first. */
  stabilizeAndCommit(port: number): Promise<void>
  /** The range of offsets that may be committed. */
  readonly acknowledged: number
  readonly sent: number
}

/** Returns the problems with a group's committed offset. */
export async function checkOffset(connection: RetryingClient, pair: Pair): Promise<string[]> {
  const offset = await readCommittedOffset(connection, pair.group, LOAD_TOPIC, 0)
  if (offset >= pair.acknowledged && offset <= pair.sent) return []
  return [`${pair.group} is at ${offset}, not ${pair.acknowledged} to ${pair.sent}`]
}

abstract class OffsetCommitter {
  acknowledged = -1
  sent = -1
  readonly group: string

  constructor(group: string) {
    this.group = group
  }

  /** Commits the next offset. Returns false if the member must rejoin. */
  protected async commit(
    connection: RetryingClient,
    memberId: string,
    epoch: number,
  ): Promise<boolean> {
    this.sent++
    const partition = {
      partitionIndex: 0,
      committedOffset: BigInt(this.sent),
      committedMetadata: memberId,
    }
    const errorOf = ({ topics }: Body) => topics[0].partitions[0].errorCode
    const response = await connection.request(
      ApiKey.OffsetCommit,
      9,
      {
        groupId: this.group,
        generationIdOrMemberEpoch: epoch,
        memberId,
        topics: [{ name: LOAD_TOPIC, partitions: [partition] }],
      },
      errorOf,
    )
    const errorCode = errorOf(response)
    if (errorCode === ErrorCode.NONE) {
      this.acknowledged = this.sent
      return true
    }
    if ([...FENCING_ERRORS, ...REBALANCE_ERRORS].includes(errorCode)) return false
    throw new Error(`commit of ${this.group}: ${errorCode}`)
  }
}

export interface ClassicMember {
  memberId: string
  generationId: number
  isLeader: boolean
  /** The last generation in which the member received its assignment. */
  syncedGeneration: number
}

/** Two members of a classic group. */
export class ClassicPair extends OffsetCommitter implements Pair {
  readonly members: readonly [ClassicMember, ClassicMember] = [newMember(), newMember()]

  async stabilizeAndCommit(port: number): Promise<void> {
    const connections = [new RetryingClient(port), new RetryingClient(port)] as const
    try {
      await findGroupCoordinator(connections[0], this.group)
      const [first] = this.members
      do {
        for (const member of this.members) member.syncedGeneration = -1
        await Promise.all(
          this.members.map((member, i) => this.#joinAndSync(connections[i]!, member)),
        )
      } while (!(await this.commit(connections[0], first.memberId, first.generationId)))
    } finally {
      for (const connection of connections) connection.close()
    }
  }

  /** Joins and syncs until both members have done so in the same generation. */
  async #joinAndSync(connection: RetryingClient, member: ClassicMember): Promise<void> {
    await this.join(connection, member)
    for (;;) {
      if ((await this.sync(connection, member)) === ErrorCode.NONE) {
        member.syncedGeneration = member.generationId
        if (await this.#waitForSameGeneration(connection, member)) return
      }
      await this.join(connection, member)
    }
  }

  /** Returns true once both members are in the same generation, or false on a rebalance. */
  async #waitForSameGeneration(
    connection: RetryingClient,
    member: ClassicMember,
  ): Promise<boolean> {
    const [first, second] = this.members
    for (;;) {
      if (first.syncedGeneration === second.syncedGeneration) return true
      if ((await this.#heartbeat(connection, member)) !== ErrorCode.NONE) return false
      await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
    }
  }

  /** Rejoins both members of a stable group without syncing. */
  async rejoin(connections: readonly [RetryingClient, RetryingClient]): Promise<void> {
    const leader = this.members.findIndex(({ isLeader }) => isLeader)
    const rejoined = this.join(connections[leader]!, this.members[leader]!)
    const [connection, follower] = [connections[1 - leader]!, this.members[1 - leader]!]
    while ((await this.#heartbeat(connection, follower)) === ErrorCode.NONE) {
      await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
    }
    await Promise.all([rejoined, this.join(connection, follower)])
  }

  async #heartbeat(
    connection: RetryingClient,
    { memberId, generationId }: ClassicMember,
  ): Promise<number> {
    const { errorCode } = await connection.request(
      ApiKey.Heartbeat,
      4,
      { groupId: this.group, generationId, memberId },
      ({ errorCode }) => errorCode,
    )
    const expected: number[] = [ErrorCode.NONE, ...FENCING_ERRORS, ...REBALANCE_ERRORS]
    if (!expected.includes(errorCode)) throw new Error(`heartbeat: ${errorCode}`)
    return errorCode
  }

  /** Retries until the member has a generation. */
  async join(connection: RetryingClient, member: ClassicMember): Promise<void> {
    for (;;) {
      const response = await connection.request(
        ApiKey.JoinGroup,
        7,
        {
          groupId: this.group,
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
          rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
          memberId: member.memberId,
          protocolType: 'consumer',
          protocols: [{ name: 'range', metadata: SUBSCRIPTION }],
        },
        ({ errorCode }) => errorCode,
      )
      const { errorCode, memberId, generationId, leader } = response
      if (errorCode === ErrorCode.NONE) {
        Object.assign(member, { memberId, generationId, isLeader: leader === memberId })
        return
      }
      if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) member.memberId = memberId
      else if (FENCING_ERRORS.includes(errorCode)) member.memberId = ''
      else if (!REBALANCE_ERRORS.includes(errorCode)) throw new Error(`join: ${errorCode}`)
    }
  }

  /** Syncs and returns the error code. Throws for unexpected errors. */
  async sync(
    connection: RetryingClient,
    { memberId, generationId, isLeader }: ClassicMember,
  ): Promise<number> {
    const assignments = this.members.map((each) => ({
      memberId: each.memberId,
      assignment: ASSIGNMENT,
    }))
    const { errorCode } = await connection.request(
      ApiKey.SyncGroup,
      5,
      {
        groupId: this.group,
        generationId,
        memberId,
        protocolType: 'consumer',
        protocolName: 'range',
        assignments: isLeader ? assignments : [],
      },
      ({ errorCode }) => errorCode,
    )
    const expected = [ErrorCode.NONE, ...FENCING_ERRORS, ...REBALANCE_ERRORS]
    if (!expected.includes(errorCode)) throw new Error(`sync: ${errorCode}`)
    return errorCode
  }
}

const newMember = (): ClassicMember => ({
  memberId: '',
  generationId: -1,
  isLeader: false,
  syncedGeneration: -1,
})

/** The request method of {@link RetryingClient}. */
export interface Requester {
  request(
    apiKey: number,
    version: number,
    body: object,
    errorOf: (body: Body) => number,
  ): Promise<Body>
}

/** A member of a group with server-side assignment. */
export interface AssignedMember {
  readonly memberId: string
  readonly epoch: number
  /** The last assignment, as received. */
  readonly owned: unknown
  /** The assigned partitions of its topic. */
  readonly partitions: readonly number[]
  /** Sends a heartbeat with any changes. Returns whether the member is still in the group. */
  heartbeat(connection: Requester): Promise<boolean>
  leave(connection: Requester): Promise<void>
}

/** A member of a KIP-848 group, with a client-generated id. */
export class ConsumerMember implements AssignedMember {
  epoch = 0
  owned: Body[] = []
  /** Whether the member has an assignment that it has not acknowledged yet. */
  #hasNewAssignment = false
  readonly group: string
  readonly memberId: string
  private readonly topic

  constructor(group: string, memberId: string, topic = LOAD_TOPIC) {
    this.group = group
    this.memberId = memberId
    this.topic = topic
  }

  get partitions(): number[] {
    return this.owned.flatMap(({ partitions }) => partitions)
  }

  async heartbeat(connection: Requester): Promise<boolean> {
    const joins = this.epoch === 0
    const response = await this.#sendHeartbeat(connection, {
      ...(joins && {
        rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
        subscribedTopicNames: [this.topic],
        serverAssignor: 'uniform',
      }),
      ...(joins || this.#hasNewAssignment ? { topicPartitions: this.owned } : {}),
    })
    const { errorCode, errorMessage, memberEpoch, assignment } = response
    if (FENCING_ERRORS.includes(errorCode)) {
      this.epoch = 0
      this.owned = []
      this.#hasNewAssignment = false
      return false
    }
    if (errorCode !== ErrorCode.NONE) throw new Error(`${this.group}: ${errorCode} ${errorMessage}`)
    this.epoch = memberEpoch
    this.#hasNewAssignment = assignment !== null
    if (assignment !== null) this.owned = assignment.topicPartitions
    return true
  }

  async leave(connection: Requester): Promise<void> {
    this.epoch = LEAVE_EPOCH
    const { errorCode } = await this.#sendHeartbeat(connection, {})
    const expected: number[] = [ErrorCode.NONE, ...FENCING_ERRORS]
    if (!expected.includes(errorCode)) throw new Error(`${this.group}: ${errorCode}`)
    this.epoch = 0
    this.owned = []
    this.#hasNewAssignment = false
  }

  #sendHeartbeat(connection: Requester, more: object): Promise<Body> {
    const { group: groupId, memberId, epoch: memberEpoch } = this
    const request = { groupId, memberId, memberEpoch, ...more }
    return connection.request(
      ApiKey.ConsumerGroupHeartbeat,
      1,
      request,
      ({ errorCode }) => errorCode,
    )
  }
}

export const consumerPair = (group: string): AssignedPair =>
  new AssignedPair(group, [
    new ConsumerMember(group, `${group} 1`),
    new ConsumerMember(group, `${group} 2`),
  ])

/** Two members of a group with server-side assignment. */
export class AssignedPair extends OffsetCommitter implements Pair {
  readonly members: readonly [AssignedMember, AssignedMember]

  constructor(group: string, members: readonly [AssignedMember, AssignedMember]) {
    super(group)
    this.members = members
  }

  async stabilizeAndCommit(port: number): Promise<void> {
    const connection = new RetryingClient(port)
    try {
      await findGroupCoordinator(connection, this.group)
      for (let left = MAX_HEARTBEATS; left > 0; left--) {
        for (const member of this.members) await member.heartbeat(connection)
        const [{ memberId, epoch }] = this.members
        if (this.#isFullyAssigned() && (await this.commit(connection, memberId, epoch))) return
        await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
      }
      throw new Error(`${this.group} isn't stable after ${MAX_HEARTBEATS} heartbeats`)
    } finally {
      connection.close()
    }
  }

  /** Returns whether each partition has exactly one owner, and each member has some. */
  #isFullyAssigned(): boolean {
    const owned = this.members.flatMap(({ partitions }) => partitions).sort((a, b) => a - b)
    const isShared = this.members.every(({ partitions }) => partitions.length > 0)
    return isShared && owned.join() === Array.from({ length: PARTITIONS }, (_, i) => i).join()
  }
}
