import { ErrorCode, errorText, KafkaError } from '../../protocol/errors.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../protocol/schema/heartbeat.ts'
import { JoinGroupRequest, JoinGroupResponse } from '../../protocol/schema/join-group.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../protocol/schema/leave-group.ts'
import { SyncGroupRequest, SyncGroupResponse } from '../../protocol/schema/sync-group.ts'
import type { Coordinators } from './brokers.ts'
import { commitOffsets, type OffsetCommit } from './group-offsets.ts'

const JOIN_VERSION = 9
const SYNC_VERSION = 5
const HEARTBEAT_VERSION = 4
const LEAVE_VERSION = 5
const { ILLEGAL_GENERATION, MEMBER_ID_REQUIRED, REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID } =
  ErrorCode

export interface MembershipSettings {
  readonly groupId: string
  readonly groupInstanceId: string | null
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  /** Whether a member that the group has removed fails instead of rejoining. */
  readonly failsWhenFenced?: boolean
}

/** Computes the encoded assignments. Runs only on the group leader. */
type Assign = (members: JoinGroupResponse['members']) => Promise<SyncGroupRequest['assignments']>

/** A consumer's side of the classic group protocol. Errors that rejoining cannot fix throw KafkaError. */
export class ClassicMembership {
  #memberId = ''
  #generationId = -1
  private readonly settings: MembershipSettings
  private readonly brokers: Coordinators
  private readonly blocking: Coordinators

  /** @param blocking connections for JoinGroup and SyncGroup, which would delay other requests */
  constructor(
    settings: MembershipSettings,
    brokers: Coordinators,
    blocking: Coordinators = brokers,
  ) {
    this.settings = settings
    this.brokers = brokers
    this.blocking = blocking
  }

  get isMember(): boolean {
    return this.#memberId !== ''
  }

  get generationId(): number {
    return this.#generationId
  }

  /** Takes part in one rebalance. @returns the assignment, or undefined if the member must rejoin */
  async join(protocolName: string, metadata: Buffer, assign: Assign): Promise<Buffer | undefined> {
    const coordinator = this.blocking.coordinator('group', this.settings.groupId)
    const protocolType = 'consumer'
    const joined = await coordinator.send(JoinGroupRequest, JoinGroupResponse, JOIN_VERSION, {
      ...this.settings,
      memberId: this.#memberId,
      protocolType,
      protocols: [{ name: protocolName, metadata }],
    })
    if (joined.memberId !== '') this.#memberId = joined.memberId
    if (!this.#succeeded(joined.errorCode)) return undefined
    this.#generationId = joined.generationId
    const assignments = joined.leader === joined.memberId ? await assign(joined.members) : []
    const body = { ...this.#identity, protocolType, protocolName, assignments }
    const synced = await coordinator.send(SyncGroupRequest, SyncGroupResponse, SYNC_VERSION, body)
    return this.#succeeded(synced.errorCode) ? synced.assignment : undefined
  }

  /** @returns whether the member must rejoin */
  async heartbeat(): Promise<boolean> {
    const { errorCode } = await this.brokers
      .coordinator('group', this.settings.groupId)
      .send(HeartbeatRequest, HeartbeatResponse, HEARTBEAT_VERSION, this.#identity)
    return !this.#succeeded(errorCode)
  }

  commit(offsets: readonly OffsetCommit[]): Promise<void> {
    return commitOffsets(this.brokers, this.#identity, offsets)
  }

  /** Leaves the group, unless the member is static. */
  async leave(): Promise<void> {
    const { groupId, groupInstanceId } = this.settings
    if (this.#memberId === '' || groupInstanceId !== null) return
    const request = { groupId, members: [{ memberId: this.#memberId }] }
    await this.brokers
      .coordinator('group', groupId)
      .send(LeaveGroupRequest, LeaveGroupResponse, LEAVE_VERSION, request)
  }

  get #identity() {
    const { groupId, groupInstanceId } = this.settings
    return { groupId, groupInstanceId, memberId: this.#memberId, generationId: this.#generationId }
  }

  #succeeded(errorCode: number): boolean {
    const { groupId, failsWhenFenced } = this.settings
    if (errorCode === ErrorCode.NONE) return true
    if (errorCode === REBALANCE_IN_PROGRESS || errorCode === MEMBER_ID_REQUIRED) return false
    if (errorCode === UNKNOWN_MEMBER_ID) this.#memberId = ''
    const isFenced = errorCode === UNKNOWN_MEMBER_ID || errorCode === ILLEGAL_GENERATION
    if (isFenced && !failsWhenFenced) return false
    throw new KafkaError(errorCode as ErrorCode, `Group ${groupId}: ${errorText(errorCode)}`)
  }
}
