import { ErrorCode } from '../../../src/protocol/errors.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { JoinGroupRequest, JoinGroupResponse } from '../../../src/protocol/schema/join-group.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../../src/protocol/schema/leave-group.ts'
import { SyncGroupRequest, SyncGroupResponse } from '../../../src/protocol/schema/sync-group.ts'
import type { Client } from './client.ts'
import { Coordinator, KeyType } from './coordinator.ts'
import type { GroupMember, Membership } from './group-member.ts'

const PROTOCOL = { protocolType: 'consumer', protocolName: 'roundrobin' }

/** A member of a classic group whose leader assigns partitions round-robin. */
export class ClassicMember implements GroupMember {
  readonly coordinator: Coordinator
  #memberId = ''
  private readonly client: Client
  private readonly groupId: string
  /** The number of partitions to assign. */
  private readonly partitions: number

  constructor(client: Client, groupId: string, partitions: number) {
    this.client = client
    this.groupId = groupId
    this.partitions = partitions
    this.coordinator = new Coordinator(client, KeyType.GROUP, groupId)
  }

  /** Joins the group. Returns undefined if the caller must retry. */
  async join(): Promise<Membership | undefined> {
    const { groupId } = this
    const { timeoutMs } = this.client
    const joined = await this.coordinator.request(
      JoinGroupRequest,
      JoinGroupResponse,
      {
        groupId,
        memberId: this.#memberId,
        sessionTimeoutMs: 1.5 * timeoutMs,
        // The response must arrive before the request times out.
        rebalanceTimeoutMs: 0.75 * timeoutMs,
        protocolType: PROTOCOL.protocolType,
        protocols: [{ name: PROTOCOL.protocolName, metadata: Buffer.alloc(0) }],
      },
      ({ errorCode }) => errorCode,
    )
    if (joined === undefined) return undefined
    const { errorCode, memberId, generationId } = joined
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = ''
    else if (memberId !== '') this.#memberId = memberId
    if (errorCode !== ErrorCode.NONE) return undefined
    const isLeader = joined.leader === memberId
    const members = isLeader ? joined.members.map((member) => member.memberId).sort() : []
    const synced = await this.coordinator.request(
      SyncGroupRequest,
      SyncGroupResponse,
      { groupId, memberId, generationId, ...PROTOCOL, assignments: this.#assign(members) },
      (reply) => reply.errorCode,
    )
    if (synced?.errorCode !== ErrorCode.NONE) return undefined
    const partitions = [...synced.assignment]
    this.client.trace(`was assigned partitions ${partitions} in generation ${generationId}`)
    return { groupId, memberId, generationId, partitions }
  }

  /** Sends a heartbeat. Returns false if the generation has ended. */
  async heartbeat({ groupId, memberId, generationId }: Membership): Promise<boolean> {
    const reply = await this.coordinator.request(
      HeartbeatRequest,
      HeartbeatResponse,
      { groupId, memberId, generationId },
      ({ errorCode }) => errorCode,
    )
    return reply === undefined || reply.errorCode === ErrorCode.NONE
  }

  async leave(): Promise<void> {
    const memberId = this.#memberId
    await this.coordinator.request(
      LeaveGroupRequest,
      LeaveGroupResponse,
      { groupId: this.groupId, members: [{ memberId }] },
      ({ errorCode }) => errorCode,
    )
  }

  #assign(members: readonly string[]): { memberId: string; assignment: Buffer }[] {
    const all = Array.from({ length: this.partitions }, (_, index) => index)
    return members.map((memberId, memberIndex) => ({
      memberId,
      assignment: Buffer.from(all.filter((index) => index % members.length === memberIndex)),
    }))
  }
}
