import { isRetriable } from '../../../client/retry.ts'
import type { Timer } from '../../../env/time/clock.ts'
import {
  decodeAssignment,
  decodeSubscribedTopics,
  encodeVersioned,
} from '../../../protocol/consumer-protocol.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.ts'
import type { JoinGroupResponse } from '../../../protocol/schema/join-group.ts'
import {
  groupByTopic,
  partitionName,
  type TopicPartition,
} from '../../../protocol/topic-partition.ts'
import type { Coordinators, RouteOptions } from '../brokers.ts'
import { ClassicMembership, type MembershipSettings } from '../classic-membership.ts'
import type { ClusterClient } from '../cluster-client.ts'
import { fetchOffsets, type PartitionOffset } from '../group-offsets.ts'
import { partitionsIn, requireKnown } from '../metadata.ts'
import { type ConsumerFailures, isTemporary } from './consumer-failures.ts'
import type { PartitionPosition } from './partition-position.ts'
import type { Subscription } from './subscription.ts'

/** The time in ms by which a JoinGroup request may outlast the rebalance timeout, as in Java. */
const JOIN_MARGIN_MS = 5000
const REJOIN_ERRORS: readonly ErrorCode[] = [
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
]

/** Whether a commit has failed because the member must rejoin first. */
export const requiresRejoin = (error: unknown): boolean =>
  error instanceof KafkaError && REJOIN_ERRORS.includes(error.code)

export interface GroupSettings extends MembershipSettings {
  readonly heartbeatIntervalMs: number
  /** Undefined if offsets are not committed. */
  readonly commitIntervalMs: number | undefined
  /** Whether a member that could not commit rejoins at its own positions (default: only without commits). */
  readonly retainsProgress?: boolean
}

/**
 * A member of a consumer group that uses the classic protocol and the range assignor. Heartbeats and commits
 * run on timers and on their own connection, so neither a slow caller nor a quota on fetches delays them.
 */
export class GroupMember {
  /** An error of a heartbeat that the member cannot recover from. */
  failure: unknown
  readonly #coordinators: Coordinators
  readonly #membership: ClassicMembership
  readonly #timers = new Set<Timer>()
  #mustJoin = true
  /** The number of recreated topics when the group's offsets were fetched; undefined after a rebalance. */
  #offsetsFetchedAt: number | undefined
  #isJoining = false
  #hasLeft = false
  #rebalancing: Promise<void> | undefined
  #lastCommit: Promise<unknown> = Promise.resolve()
  #joinedTopics = ''
  /** If this member is the leader, the topics that it assigned and their total partition count. */
  #assigned: { readonly topics: readonly string[]; readonly partitions: number } | undefined
  private readonly brokers: ClusterClient
  private readonly subscription: Subscription
  private readonly failures: ConsumerFailures
  private readonly settings: GroupSettings

  constructor(
    brokers: ClusterClient,
    subscription: Subscription,
    failures: ConsumerFailures,
    settings: GroupSettings,
  ) {
    this.brokers = brokers
    this.subscription = subscription
    this.failures = failures
    this.settings = settings
    const { sessionTimeoutMs, rebalanceTimeoutMs, heartbeatIntervalMs, commitIntervalMs } = settings
    const via = (options: RouteOptions): Coordinators => ({
      coordinator: (kind, key) => brokers.coordinator(kind, key, options),
    })
    this.#coordinators = via({ channel: 'heartbeat', timeoutMs: sessionTimeoutMs })
    const blocking = via({ channel: 'join', timeoutMs: rebalanceTimeoutMs + JOIN_MARGIN_MS })
    this.#membership = new ClassicMembership(settings, this.#coordinators, blocking)
    this.#repeat(heartbeatIntervalMs, () => this.#heartbeat())
    if (commitIntervalMs !== undefined) this.#repeat(commitIntervalMs, () => this.#tryCommit())
  }

  /** Whether the assignment and its positions are valid. */
  get isStable(): boolean {
    const hasSameTopics = this.subscription.names?.join() === this.#joinedTopics
    const hasOffsets = this.#offsetsFetchedAt === this.subscription.recreations
    return hasSameTopics && hasOffsets && !this.#mustJoin
  }

  /** Requests a rebalance if the partitions that this member has assigned have changed. */
  async checkAssignment(): Promise<void> {
    const assigned = this.#assigned
    if (assigned === undefined) return
    const { length } = await this.#partitionsOf(assigned.topics)
    if (this.#assigned === assigned && length !== assigned.partitions) this.#mustJoin = true
  }

  /** Takes part in one rebalance, after which the member may still be unstable. @throws KafkaError */
  rebalance(): Promise<void> {
    this.#rebalancing ??= this.#rebalance().finally(() => {
      this.#rebalancing = undefined
    })
    return this.#rebalancing
  }

  /** Commits the positions that have moved. @throws KafkaError */
  commit(): Promise<void> {
    // A commit that is being retried must not overwrite a later one.
    const committing = this.#lastCommit.then(() => this.#commit())
    this.#lastCommit = committing.catch(() => {})
    return committing
  }

  leave(): Promise<void> {
    this.#hasLeft = true
    for (const timer of this.#timers) timer.cancel()
    return this.#membership.leave()
  }

  #repeat(intervalMs: number, task: () => Promise<void>): void {
    if (this.#hasLeft) return
    const timer = this.brokers.clock.after(intervalMs, async () => {
      this.#timers.delete(timer)
      if (this.#membership.isMember && !this.#isJoining) await task()
      this.#repeat(intervalMs, task)
    })
    this.#timers.add(timer)
  }

  async #heartbeat(): Promise<void> {
    try {
      if (await this.#membership.heartbeat()) this.#mustJoin = true
    } catch (error) {
      // The session may have expired while the coordinator was unavailable.
      if (isTemporary(error)) this.#mustJoin = true
      else this.failure = error
    }
  }

  /** Commits, and leaves the positions for the next commit if that fails. */
  async #tryCommit(): Promise<void> {
    try {
      await this.commit()
    } catch (error) {
      if (requiresRejoin(error) || isTemporary(error) || this.#hasLeft) return
      this.failures.warnOnce(`Offset commit failed: ${(error as Error).message}`)
    }
  }

  async #commit(): Promise<void> {
    if (this.settings.commitIntervalMs === undefined) return
    const positions = this.subscription.uncommitted
    const offsets = positions.map(({ topic, partition, offset, leaderEpoch }) => {
      const topicId = this.subscription.topicId(topic)
      return { topic, topicId, partition, offset: offset!, leaderEpoch }
    })
    for (const position of positions) position.sentCommits.add(position.offset!)
    try {
      await this.#membership.commit(offsets)
    } catch (error) {
      this.#mustJoin ||= requiresRejoin(error)
      throw error
    }
    for (const [i, position] of positions.entries()) position.setCommitted(offsets[i]!.offset)
  }

  async #rebalance(): Promise<void> {
    const { subscription } = this
    const topics = subscription.names!
    if (this.#mustJoin || topics.join() !== this.#joinedTopics) {
      await this.#tryCommit()
      this.#offsetsFetchedAt = undefined
      if (this.#hasLeft) return
      await this.#join(topics)
      if (this.#mustJoin) return
    }
    const { positions, recreations } = subscription
    const { commitIntervalMs, retainsProgress = commitIntervalMs === undefined } = this.settings
    const committed = await fetchOffsets(this.#coordinators, this.settings.groupId, positions)
    const offsets = new Map(committed.map((each) => [partitionName(each), each]))
    for (const position of positions) {
      const own = offsets.get(partitionName(position))
      const isRetained = own === undefined || (retainsProgress && position.isAheadOf(own.offset))
      if (!isRetained) this.#resume(position, own)
      position.setCommitted(own?.offset)
    }
    this.#offsetsFetchedAt = recreations
  }

  #resume(position: PartitionPosition, { offset, leaderEpoch }: PartitionOffset): void {
    if (position.isUncommitted && offset < position.offset!) {
      this.failures.warnOnce(
        `${partitionName(position)} continues at the group's offset ${offset} instead of ${position.offset}, which was not committed`,
      )
    }
    position.moveTo(offset, leaderEpoch)
  }

  async #join(topics: readonly string[]): Promise<void> {
    const metadata = encodeVersioned(ConsumerProtocolSubscription, { topics: [...topics] })
    this.#assigned = undefined
    this.#mustJoin = true
    this.#isJoining = true
    try {
      const assignment = await this.#membership.join('range', metadata, (all) => this.#assign(all))
      if (assignment === undefined) return
      this.#mustJoin = false
      this.#joinedTopics = topics.join()
      this.#accept(assignment)
    } finally {
      this.#isJoining = false
    }
  }

  #accept(assignment: Buffer): void {
    const topics = assignment.length === 0 ? [] : decodeAssignment(assignment).assignedPartitions
    const uncommitted = new Set(this.subscription.uncommitted)
    const revoked = this.subscription.assign(
      topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    )
    const lost = revoked.filter((each) => uncommitted.has(each))
    if (this.settings.commitIntervalMs === undefined || lost.length === 0) return
    const places = lost.map((each) => `${partitionName(each)} at offset ${each.offset}`)
    this.failures.warnOnce(
      `partitions were revoked before a commit, so the group may receive records again: ${places.join(', ')}`,
    )
  }

  /** Lists the partitions of the topics that exist. */
  #partitionsOf(topics: readonly string[]): Promise<TopicPartition[]> {
    return this.brokers.withRetries(async () => {
      const found = await this.brokers.topics(topics)
      for (const each of found) {
        if (isRetriable(new KafkaError(each.errorCode as ErrorCode))) requireKnown(each)
      }
      return partitionsIn(found)
    })
  }

  /** Gives each subscriber of a topic a range of its partitions. */
  async #assign(joined: JoinGroupResponse['members']) {
    const members = joined
      .map(({ memberId, groupInstanceId, metadata }) => ({
        memberId,
        order: groupInstanceId ?? memberId,
        topics: new Set(decodeSubscribedTopics(metadata)),
        assignedPartitions: [] as { topic: string; partitions: number[] }[],
      }))
      .sort((a, b) => (a.order < b.order ? -1 : 1))
    const topics = [...new Set(members.flatMap((member) => [...member.topics]))]
    const all = await this.#partitionsOf(topics)
    this.#assigned = { topics, partitions: all.length }
    for (const [topic, unassigned] of groupByTopic(all)) {
      const subscribers = members.filter((member) => member.topics.has(topic))
      for (const [i, { assignedPartitions }] of subscribers.entries()) {
        const own = unassigned.splice(0, Math.ceil(unassigned.length / (subscribers.length - i)))
        assignedPartitions.push({ topic, partitions: own.map(({ partition }) => partition) })
      }
    }
    return members.map(({ memberId, assignedPartitions }) => ({
      memberId,
      assignment: encodeVersioned(ConsumerProtocolAssignment, { assignedPartitions }),
    }))
  }
}
