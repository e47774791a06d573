import { randomUuid } from '../../../src/env/random.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../src/protocol/schema/consumer-group-heartbeat.ts'
import { type Client, succeeded } from './client.ts'
import { Coordinator, KeyType } from './coordinator.ts'
import { type GroupMember, MEMBER_FENCED, type Membership } from './group-member.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
const REBALANCE_TIMEOUT_MS = 300_000

type Assignment = NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions']

/** A member of a consumer group (KIP-848). */
export class ConsumerMember implements GroupMember {
  readonly coordinator: Coordinator
  readonly #memberId: string
  readonly #assignor: string
  #epoch = JOIN_EPOCH
  #assigned: Assignment = []
  /** The partitions that the caller may be using. */
  #owned: Assignment = []
  /** Whether the coordinator may lack the subscription or the owned partitions. */
  #needsFullRequest = true
  private readonly client: Client
  private readonly groupId: string
  private readonly topic: string

  constructor(client: Client, groupId: string, topic: string) {
    this.client = client
    this.groupId = groupId
    this.topic = topic
    this.coordinator = new Coordinator(client, KeyType.GROUP, groupId)
    this.#memberId = `${client.name}-${randomUuid(client.random)}`
    this.#assignor = client.pick(['uniform', 'range'])
  }

  async join(): Promise<Membership | undefined> {
    if (this.#epoch === JOIN_EPOCH) await this.#heartbeat()
    if (this.#epoch === JOIN_EPOCH) return undefined
    this.#owned = this.#assigned
    this.#needsFullRequest = true
    const partitions = this.#partitions
    this.client.trace(`has [${partitions}] in epoch ${this.#epoch}`)
    return {
      groupId: this.groupId,
      memberId: this.#memberId,
      generationId: this.#epoch,
      partitions,
    }
  }

  async heartbeat({ generationId, partitions }: Membership): Promise<boolean> {
    await this.#heartbeat()
    return this.#epoch === generationId && `${this.#partitions}` === `${partitions}`
  }

  leave(): Promise<void> {
    this.#epoch = LEAVE_EPOCH
    return this.#heartbeat()
  }

  get #partitions(): number[] {
    return this.#assigned.flatMap(({ partitions }) => partitions)
  }

  async #heartbeat(): Promise<void> {
    const identity = { groupId: this.groupId, memberId: this.#memberId, memberEpoch: this.#epoch }
    const full = {
      ...identity,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      subscribedTopicNames: [this.topic],
      serverAssignor: this.#assignor,
      topicPartitions: this.#owned,
    }
    const response = await this.coordinator.request(
      ConsumerGroupHeartbeatRequest,
      ConsumerGroupHeartbeatResponse,
      this.#needsFullRequest ? full : identity,
      ({ errorCode }) => errorCode,
    )
    this.#needsFullRequest = response?.errorCode !== ErrorCode.NONE
    if (response === undefined) return
    if (MEMBER_FENCED.includes(response.errorCode)) {
      this.#epoch = JOIN_EPOCH
      this.#assigned = []
      this.#owned = []
    } else if (succeeded(response.errorCode, 'ConsumerGroupHeartbeat')) {
      this.#epoch = response.memberEpoch
      const before = `${this.#partitions}`
      this.#assigned = response.assignment?.topicPartitions ?? this.#assigned
      // Even the revocation of a partition that the caller never used needs a confirmation.
      this.#needsFullRequest = `${this.#partitions}` !== before
    }
  }
}
