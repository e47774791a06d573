import { randomUUID } from 'node:crypto'
import type { Message } from '../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { Body } from '../../../test/support/requests/session.ts'
import type { Connection } from './connection.ts'
import { type Group, type GroupMember, pause } from './group-member.ts'
import { RepeatedRequest } from './repeated-request.ts'
import { requestFrame } from './requests.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1

/** The heartbeat format of one group type. */
export interface HeartbeatProtocol {
  readonly message: Message<never, never>
  readonly version: number
  /** Fields of every heartbeat. */
  readonly always?: object
  /** Fields of the heartbeat that joins the group. */
  joining(group: Group, memberId: string): object
  /** Returns the assignment in a response as heartbeat request fields, or undefined if it is unchanged. */
  assignmentIn(response: Body): Body | undefined
  /** Returns the number of partitions in an assignment. */
  count(owned: Body): number
}

/** A member of a group with server-side assignment, which it reconciles through heartbeats. */
export class HeartbeatMember implements GroupMember {
  readonly #memberId = randomUUID()
  readonly #joining: Buffer
  /** A heartbeat without changes. */
  readonly #unchanged: RepeatedRequest
  #epoch = JOIN_EPOCH
  /** The request fields that report the owned partitions. */
  #owned: Body | undefined
  /** Whether the member has received an assignment that it has not acknowledged yet. */
  #needsAck = false
  private readonly protocol: HeartbeatProtocol
  private readonly group: Group
  private readonly connection: Connection

  constructor(protocol: HeartbeatProtocol, group: Group, connection: Connection) {
    this.protocol = protocol
    this.group = group
    this.connection = connection
    this.#joining = this.#frame(JOIN_EPOCH, protocol.joining(group, this.#memberId))
    this.#unchanged = new RepeatedRequest((epoch) => this.#frame(epoch, {}))
  }

  /** Joins, and heartbeats until it owns its share of the partitions. */
  async settle(): Promise<void> {
    this.#take(await this.#call(this.#joining))
    await this.resettle()
  }

  /** Heartbeats until it owns its share and has acknowledged it. */
  async resettle(): Promise<void> {
    const { partitions, size } = this.group
    for (;;) {
      // Acknowledge a new assignment immediately.
      const isAck = this.#needsAck
      this.#take(
        await (isAck ? this.#call(this.#frame(this.#epoch, this.#owned!)) : this.#sendUnchanged()),
      )
      if (this.#needsAck) continue
      if (this.#owned !== undefined && this.protocol.count(this.#owned) === partitions / size) {
        return
      }
      if (!isAck) await pause()
    }
  }

  async heartbeat(): Promise<void> {
    await this.#sendUnchanged()
  }

  async leave(): Promise<void> {
    this.#epoch = LEAVE_EPOCH
    await this.#sendUnchanged()
    this.#epoch = JOIN_EPOCH
    this.#owned = undefined
  }

  close(): void {
    this.connection.close()
  }

  #take(response: Body): void {
    const assignment = this.protocol.assignmentIn(response)
    this.#needsAck = assignment !== undefined
    this.#owned = assignment ?? this.#owned
  }

  #sendUnchanged(): Promise<Body> {
    return this.#call(this.#unchanged.at(this.#epoch))
  }

  #frame(memberEpoch: number, more: object): Buffer {
    const { message, version, always } = this.protocol
    const member = { groupId: this.group.id, memberId: this.#memberId, memberEpoch }
    return requestFrame(message, version, { ...member, ...always, ...more } as never)
  }

  async #call(frame: Buffer): Promise<Body> {
    const { message, version } = this.protocol
    const response = await this.connection.callFrame(message, version, frame)
    if (response.errorCode !== ErrorCode.NONE) {
      throw new Error(`heartbeat: ${response.errorCode} ${response.errorMessage}`)
    }
    this.#epoch = response.memberEpoch
    return response
  }
}

/** Sums the partitions of per-topic or per-subtopology lists. */
export const countPartitions = (lists: readonly Body[]): number =>
  lists.reduce((sum, { partitions }) => sum + partitions.length, 0)
