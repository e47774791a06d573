import { randomUuid } from '../../../env/random.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/schema/consumer-group-heartbeat.ts'
import { commitOffsets } from '../../cluster-client/group-offsets.ts'
import type { Offsets } from '../../cluster-client/list-offsets.ts'
import { type Partitions, split } from './assignors.ts'
import { type Member, MemberAssignment, type MemberOptions, toCommits } from './member.ts'

const HEARTBEAT_VERSION = 1
const JOINING = 0
const LEAVING = -1
const REBALANCE_TIMEOUT_MS = 60_000

/**
 * A consumer group member (KIP-848, `group.protocol=consumer`). It only sends heartbeats, and the coordinator
 * responds with its assignment.
 */
export class ConsumerMember implements Member {
  readonly heartbeatLoop: Promise<void>
  readonly #assigned: MemberAssignment
  readonly #memberId: string
  #epoch = JOINING
  #isStopped = false
  private readonly options: MemberOptions

  constructor(options: MemberOptions) {
    this.options = options
    this.#memberId = randomUuid(options.random)
    this.#assigned = new MemberAssignment(options.name, options.history)
    this.heartbeatLoop = this.#run()
  }

  get name(): string {
    return this.options.name
  }

  get partitions(): Partitions {
    return this.#assigned.partitions
  }

  get generation(): number | undefined {
    return this.#epoch === JOINING ? undefined : this.#epoch
  }

  async commit(offsets: Offsets): Promise<void> {
    const { brokers, groupId } = this.options
    const committer = { groupId, memberId: this.#memberId, generationId: this.#epoch }
    await commitOffsets(brokers, committer, toCommits(offsets))
  }

  stop(): Promise<void> {
    this.#isStopped = true
    this.options.pacer.wake()
    return this.heartbeatLoop
  }

  async leave(): Promise<void> {
    await this.stop()
    this.#assigned.change([])
    this.#epoch = LEAVING
    await this.#heartbeat([])
  }

  async #run(): Promise<void> {
    const found = await this.options.brokers.topics(this.options.topics)
    const names = new Map(found.map(({ topicId, name }) => [topicId, name!]))
    let hasChanged = true
    while (!this.#isStopped) {
      const owned = hasChanged ? [...names].map(([id, name]) => this.#ownedOf(id, name)) : null
      const response = await this.#heartbeat(
        owned?.filter((each) => each.partitions.length > 0) ?? null,
      )
      if (this.#isStopped) return
      this.#epoch = response.memberEpoch
      const { assignment } = response
      // The coordinator reassigns revoked partitions as soon as a heartbeat acknowledges the revocation.
      hasChanged = assignment !== null
      if (assignment === null) await this.options.pacer.idle(response.heartbeatIntervalMs)
      else this.#assigned.change(partitionsIn(assignment.topicPartitions, names))
    }
  }

  /** @param owned the owned partitions; null if unchanged */
  async #heartbeat(
    owned: readonly TopicPartitions[] | null,
  ): Promise<ConsumerGroupHeartbeatResponse> {
    const { brokers, groupId, topics } = this.options
    const isJoining = this.#epoch === JOINING
    const response = await brokers
      .coordinator('group', groupId)
      .send(ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, HEARTBEAT_VERSION, {
        groupId,
        memberId: this.#memberId,
        memberEpoch: this.#epoch,
        rebalanceTimeoutMs: isJoining ? REBALANCE_TIMEOUT_MS : -1,
        subscribedTopicNames: isJoining ? [...topics] : null,
        topicPartitions: owned as TopicPartitions[] | null,
      })
    if (response.errorCode === ErrorCode.NONE) return response
    throw new KafkaError(response.errorCode as ErrorCode, response.errorMessage ?? undefined)
  }

  #ownedOf(topicId: string, name: string): TopicPartitions {
    const own = this.partitions.map(split).filter(([topic]) => topic === name)
    return { topicId, partitions: own.map(([, partition]) => partition) }
  }
}

interface TopicPartitions {
  readonly topicId: string
  readonly partitions: number[]
}

const partitionsIn = (
  topics: readonly TopicPartitions[],
  names: ReadonlyMap<string, string>,
): Partitions =>
  topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => `${names.get(topicId)}-${partition}`),
  )
