import { ErrorCode } from '../../../src/protocol/errors.ts'
import { HeartbeatRequest } from '../../../src/protocol/schema/heartbeat.ts'
import { JoinGroupRequest } from '../../../src/protocol/schema/join-group.ts'
import { LeaveGroupRequest } from '../../../src/protocol/schema/leave-group.ts'
import { SyncGroupRequest } from '../../../src/protocol/schema/sync-group.ts'
import {
  classicAssignment,
  subscription,
} from '../../../test/support/requests/consumer-requests.ts'
import type { Body } from '../../../test/support/requests/session.ts'
import type { Connection } from './connection.ts'
import { type Group, type GroupMember, pause, REBALANCE_TIMEOUT_MS } from './group-member.ts'

const PROTOCOL_TYPE = 'consumer'
const PROTOCOL_NAME = 'range'
const SUBSCRIPTION_VERSION = 3
const SESSION_TIMEOUT_MS = 45_000

/** A member of a classic group, which assigns partitions if it is elected leader. */
export class ClassicMember implements GroupMember {
  readonly #group: Group
  readonly #connection: Connection
  readonly #metadata: Buffer
  readonly #assignment: Buffer
  #memberId = ''
  #generationId = -1
  /** The number of members in each group's current generation. */
  static readonly #sizes = new WeakMap<Group, number>()

  constructor(group: Group, connection: Connection) {
    this.#group = group
    this.#connection = connection
    const { topic } = group
    this.#metadata = subscription([topic], { version: SUBSCRIPTION_VERSION })
    this.#assignment = classicAssignment([{ topic, partitions: [0, 1] }])
  }

  /** Joins and syncs until the generation has all members of the group. */
  async settle(): Promise<void> {
    for (;;) {
      if (!(await this.#rejoin())) continue
      if (ClassicMember.#sizes.get(this.#group) === this.#group.size) return
      await this.#untilRebalancing()
    }
  }

  /** Waits for a rebalance and takes part in it. */
  async resettle(): Promise<void> {
    await this.#untilRebalancing()
    await this.settle()
  }

  async heartbeat(): Promise<void> {
    const errorCode = await this.#beat()
    if (errorCode !== ErrorCode.NONE) throw new Error(`heartbeat: ${errorCode}`)
  }

  async leave(): Promise<void> {
    const { errorCode } = await this.#connection.call(LeaveGroupRequest, 5, {
      groupId: this.#group.id,
      members: [{ memberId: this.#memberId }],
    })
    if (errorCode !== ErrorCode.NONE) throw new Error(`leave: ${errorCode}`)
    this.#memberId = ''
  }

  close(): void {
    this.#connection.close()
  }

  /** Makes one attempt to join and sync, and returns whether it got an assignment. */
  async #rejoin(): Promise<boolean> {
    const joined = await this.#join()
    if (joined.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.#memberId = joined.memberId
      return false
    }
    if (joined.errorCode !== ErrorCode.NONE) throw new Error(`join: ${joined.errorCode}`)
    this.#memberId = joined.memberId
    this.#generationId = joined.generationId
    const leads = joined.leader === joined.memberId
    if (leads) ClassicMember.#sizes.set(this.#group, joined.members.length)
    const { errorCode } = await this.#sync(leads ? joined.members : [])
    if (errorCode === ErrorCode.NONE) return true
    if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) return false
    throw new Error(`sync: ${errorCode}`)
  }

  #join(): Promise<Body> {
    return this.#connection.call(JoinGroupRequest, 9, {
      groupId: this.#group.id,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      memberId: this.#memberId,
      protocolType: PROTOCOL_TYPE,
      protocols: [{ name: PROTOCOL_NAME, metadata: this.#metadata }],
    })
  }

  #sync(members: readonly Body[]): Promise<Body> {
    return this.#connection.call(SyncGroupRequest, 5, {
      groupId: this.#group.id,
      generationId: this.#generationId,
      memberId: this.#memberId,
      protocolType: PROTOCOL_TYPE,
      protocolName: PROTOCOL_NAME,
      assignments: members.map(({ memberId }) => ({ memberId, assignment: this.#assignment })),
    })
  }

  async #untilRebalancing(): Promise<void> {
    for (;;) {
      const errorCode = await this.#beat()
      if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) return
      if (errorCode !== ErrorCode.NONE) throw new Error(`heartbeat: ${errorCode}`)
      await pause()
    }
  }

  async #beat(): Promise<number> {
    const { errorCode } = await this.#connection.call(HeartbeatRequest, 4, {
      groupId: this.#group.id,
      generationId: this.#generationId,
      memberId: this.#memberId,
    })
    return errorCode
  }
}
