import { ApiKey } from '../../../src/protocol/api-keys.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import { classicAssignment, subscription } from '../requests/consumer-requests.js'
import type { Body } from '../requests/session.js'
import { Caller, findGroup, LOAD, PARTITIONS, readCommittedOffset } from './workload.js'

/** The session timeout of members. The broker must be configured to allow it. */
export const SESSION_TIMEOUT_MS = 3000
export const REBALANCE_TIMEOUT_MS = 10_000
export const LEAVE_EPOCH = -1
const MAX_HEARTBEATS = 1000
const HEARTBEAT_PAUSE_MS = 20
/** A subscription to {@link LOAD}, and its first partition. */
const SUBSCRIPTION = subscription([LOAD])
const ASSIGNMENT = classicAssignment([{ topic: LOAD, partitions: [0] }])

/** The errors after which a member must rejoin as a new member. */
export const LOST: readonly number[] = [
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.STALE_MEMBER_EPOCH,
]
/** The errors after which a member rejoins with its id. */
const REBALANCING: readonly number[] = [
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
]

/** Two members of a group, and the offset that they commit. */
export interface Pair {
  readonly group: string
  /** Joins both members, waits until the group is stable, and commits the next offset as the first. */
  settle(port: number): Promise<void>
  /** The range of offsets that may be committed. */
  readonly acknowledged: number
  readonly sent: number
}

/** Returns the problems with a group's committed offset. */
export async function checkOffset(caller: Caller, pair: Pair): Promise<string[]> {
  const offset = await readCommittedOffset(caller, pair.group, LOAD, 0)
  if (offset >= pair.acknowledged && offset <= pair.sent) return []
  return [`${pair.group} is at ${offset}, not ${pair.acknowledged} to ${pair.sent}`]
}

abstract class Committing {
  acknowledged = -1
  sent = -1

  constructor(readonly group: string) {}

  /** Commits the next offset. Returns false if the member must rejoin. */
  protected async commit(caller: Caller, memberId: string, epoch: number): Promise<boolean> {
    this.sent++
    const partition = {
      partitionIndex: 0,
      committedOffset: BigInt(this.sent),
      committedMetadata: memberId,
    }
    const errorOf = ({ topics }: Body) => topics[0].partitions[0].errorCode
    const response = await caller.request(
      ApiKey.OffsetCommit,
      9,
      {
        groupId: this.group,
        generationIdOrMemberEpoch: epoch,
        memberId,
        topics: [{ name: LOAD, partitions: [partition] }],
      },
      errorOf,
    )
    const errorCode = errorOf(response)
    if (errorCode === ErrorCode.NONE) {
      this.acknowledged = this.sent
      return true
    }
    if ([...LOST, ...REBALANCING].includes(errorCode)) return false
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
export class ClassicPair extends Committing implements Pair {
  readonly members: readonly [ClassicMember, ClassicMember] = [newMember(), newMember()]

  async settle(port: number): Promise<void> {
    const callers = [new Caller(port), new Caller(port)] as const
    try {
      await findGroup(callers[0], this.group)
      const [first] = this.members
      do {
        for (const member of this.members) member.syncedGeneration = -1
        await Promise.all(this.members.map((member, i) => this.#takePart(callers[i]!, member)))
      } while (!(await this.commit(callers[0], first.memberId, first.generationId)))
    } finally {
      for (const caller of callers) caller.close()
    }
  }

  /** Joins and syncs until both members have done so in the same generation. */
  async #takePart(caller: Caller, member: ClassicMember): Promise<void> {
    await this.join(caller, member)
    for (;;) {
      if ((await this.sync(caller, member)) === ErrorCode.NONE) {
        member.syncedGeneration = member.generationId
        if (await this.#isWholeOrRebalancing(caller, member)) return
      }
      await this.join(caller, member)
    }
  }

  /** Returns true once both members are in the same generation, or false on a rebalance. */
  async #isWholeOrRebalancing(caller: Caller, member: ClassicMember): Promise<boolean> {
    const [first, second] = this.members
    for (;;) {
      if (first.syncedGeneration === second.syncedGeneration) return true
      if ((await this.#heartbeat(caller, member)) !== ErrorCode.NONE) return false
      await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
    }
  }

  /** Rejoins both members of a stable group without syncing. */
  async rejoin(callers: readonly [Caller, Caller]): Promise<void> {
    const leader = this.members.findIndex(({ isLeader }) => isLeader)
    const rejoined = this.join(callers[leader]!, this.members[leader]!)
    const [caller, follower] = [callers[1 - leader]!, this.members[1 - leader]!]
    while ((await this.#heartbeat(caller, follower)) === ErrorCode.NONE) {
      await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
    }
    await Promise.all([rejoined, this.join(caller, follower)])
  }

  async #heartbeat(caller: Caller, { memberId, generationId }: ClassicMember): Promise<number> {
    const { errorCode } = await caller.request(
      ApiKey.Heartbeat,
      4,
      { groupId: this.group, generationId, memberId },
      ({ errorCode }) => errorCode,
    )
    const expected: number[] = [ErrorCode.NONE, ...LOST, ...REBALANCING]
    if (!expected.includes(errorCode)) throw new Error(`heartbeat: ${errorCode}`)
    return errorCode
  }

  /** Retries until the member has a generation. */
  async join(caller: Caller, member: ClassicMember): Promise<void> {
    for (;;) {
      const response = await caller.request(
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
      else if (LOST.includes(errorCode)) member.memberId = ''
      else if (!REBALANCING.includes(errorCode)) throw new Error(`join: ${errorCode}`)
    }
  }

  /** Syncs and returns the error code. Throws for unexpected errors. */
  async sync(caller: Caller, { memberId, generationId, isLeader }: ClassicMember): Promise<number> {
    const assignments = this.members.map((each) => ({
      memberId: each.memberId,
      assignment: ASSIGNMENT,
    }))
    const { errorCode } = await caller.request(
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
    const expected = [ErrorCode.NONE, ...LOST, ...REBALANCING]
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

/** The request method of {@link Caller}. */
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
  heartbeat(caller: Requester): Promise<boolean>
  leave(caller: Requester): Promise<void>
}

/** A member of a KIP-848 group, with a client-generated id. */
export class ConsumerMember implements AssignedMember {
  epoch = 0
  owned: Body[] = []
  /** Whether the member has an assignment that it has not acknowledged yet. */
  #isTold = false

  constructor(
    readonly group: string,
    readonly memberId: string,
    private readonly topic = LOAD,
  ) {}

  get partitions(): number[] {
    return this.owned.flatMap(({ partitions }) => partitions)
  }

  async heartbeat(caller: Requester): Promise<boolean> {
    const joins = this.epoch === 0
    const response = await this.#beat(caller, {
      ...(joins && {
        rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
        subscribedTopicNames: [this.topic],
        serverAssignor: 'uniform',
      }),
      ...(joins || this.#isTold ? { topicPartitions: this.owned } : {}),
    })
    const { errorCode, errorMessage, memberEpoch, assignment } = response
    if (LOST.includes(errorCode)) {
      this.epoch = 0
      this.owned = []
      this.#isTold = false
      return false
    }
    if (errorCode !== ErrorCode.NONE) throw new Error(`${this.group}: ${errorCode} ${errorMessage}`)
    this.epoch = memberEpoch
    this.#isTold = assignment !== null
    if (assignment !== null) this.owned = assignment.topicPartitions
    return true
  }

  async leave(caller: Requester): Promise<void> {
    this.epoch = LEAVE_EPOCH
    const { errorCode } = await this.#beat(caller, {})
    const expected: number[] = [ErrorCode.NONE, ...LOST]
    if (!expected.includes(errorCode)) throw new Error(`${this.group}: ${errorCode}`)
    this.epoch = 0
    this.owned = []
    this.#isTold = false
  }

  #beat(caller: Requester, more: object): Promise<Body> {
    const { group: groupId, memberId, epoch: memberEpoch } = this
    const request = { groupId, memberId, memberEpoch, ...more }
    return caller.request(ApiKey.ConsumerGroupHeartbeat, 1, request, ({ errorCode }) => errorCode)
  }
}

export const consumerPair = (group: string): AssignedPair =>
  new AssignedPair(group, [
    new ConsumerMember(group, `${group} 1`),
    new ConsumerMember(group, `${group} 2`),
  ])

/** Two members of a group with server-side assignment. */
export class AssignedPair extends Committing implements Pair {
  constructor(
    group: string,
    readonly members: readonly [AssignedMember, AssignedMember],
  ) {
    super(group)
  }

  async settle(port: number): Promise<void> {
    const caller = new Caller(port)
    try {
      await findGroup(caller, this.group)
      for (let left = MAX_HEARTBEATS; left > 0; left--) {
        for (const member of this.members) await member.heartbeat(caller)
        const [{ memberId, epoch }] = this.members
        if (this.#isWhole() && (await this.commit(caller, memberId, epoch))) return
        await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
      }
      throw new Error(`${this.group} isn't stable after ${MAX_HEARTBEATS} heartbeats`)
    } finally {
      caller.close()
    }
  }

  /** Returns whether each partition has exactly one owner, and each member has some. */
  #isWhole(): boolean {
    const owned = this.members.flatMap(({ partitions }) => partitions).sort((a, b) => a - b)
    const isShared = this.members.every(({ partitions }) => partitions.length > 0)
    return isShared && owned.join() === Array.from({ length: PARTITIONS }, (_, i) => i).join()
  }
}
