import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { partitionForKey } from '../../../coordinator/partition-for-key.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { Admin } from '../../admin/admin.ts'
import { type GroupContext, InspectedGroup } from '../../admin/inspect/inspected-group.ts'
import { outsideLogText } from '../../admin/inspect/outside-log.ts'
import { shareOffsets } from '../../admin/inspect/share-groups.ts'
import type {
  GroupDescription,
  GroupMemberView,
  GroupOffsetView,
  GroupReport,
  ShareRecordQuery,
  ShareRecordView,
} from '../../admin/views.ts'
import { leaderState, waitForNewLeaders } from '../../diagnostics/inspect/leader-state.ts'
import { ShareDeliveries } from '../../diagnostics/inspect/share-deliveries.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { ShareHistory } from '../../diagnostics/share-history.ts'
import type { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.ts'
import type { FetchWatch } from '../../diagnostics/watch/fetch-watch.ts'
import { memberStart } from '../../diagnostics/watch/member-start.ts'
import type { WatchedPartition } from '../../diagnostics/watch/watched-connection.ts'
import { IncompleteResultError } from '../checks/incomplete-result-error.ts'
import { SHARE_RECORD_QUERY, type UsageChecks } from '../checks/usage-checks.ts'
import type { RemovedMembers } from '../nodes/removed-members.ts'
import { checkSeed, type GroupSeed, type Seed } from '../seed/seed.ts'
import { SeedLoader } from '../seed/seed-loader.ts'
import type { TestedGroup, TestedShareGroup } from './running-broker.ts'
import type { TestRecords } from './test-records.ts'
import type { TestTopic } from './test-topic.ts'

export interface TestGroupsOptions {
  /** Called on each use, because a restart replaces the result. */
  readonly running: () => LocalBrokers
  /** Like `running`, but throws if a broker has failed. Use it for changes. */
  readonly usable: () => LocalBrokers
  /** The pacing clock. */
  readonly clock: Clock
  /** The logical time, used for record timestamps. */
  readonly nowMs: () => number
  readonly topic: (name: string) => TestTopic
  readonly checks: UsageChecks
  /** Returns the names of all non-internal topics. */
  readonly topics: () => readonly string[]
  readonly records: TestRecords
  readonly fetchWatch: FetchWatch
  readonly removedMembers: RemovedMembers
  readonly deliveryWatch: DeliveryWatch
  readonly shareHistory: ShareHistory
  /** Whether the caller retries until its own timeout, so that queries fail instead of waiting. */
  readonly isPolled?: boolean
}

/** Creates group handles for in-process brokers. */
export class TestGroups {
  readonly deliveries: ShareDeliveries
  readonly #context: GroupContext
  private readonly options: TestGroupsOptions

  constructor(options: TestGroupsOptions) {
    this.options = options
    const { running, clock, topic, topics, fetchWatch, shareHistory } = options
    this.deliveries = new ShareDeliveries(running, shareHistory, clock)
    this.#context = {
      brokers: running,
      clock,
      partitions: async (names) => {
        if (!options.isPolled) await waitForNewLeaders(running, clock, names)
        return new Map(names.map((name) => [name, topic(name).partitions()]))
      },
      topics,
      startOffset: (groupId, member, name, partition) => {
        if (options.removedMembers.isRejoining(member.memberId)) return undefined
        const watched = this.#watched(name, partition)
        return watched && memberStart(fetchWatch, { ...member, groupId }, watched)
      },
      shareProgress: (group, name) => this.deliveries.progress(group, name),
    }
  }

  /** The handles for waits. */
  get polled(): TestGroups {
    return new TestGroups({ ...this.options, isPolled: true })
  }

  group(groupId: string): TestGroup {
    return new TestGroup(groupId, this.#context, this.options)
  }

  shareGroup(groupId: string): TestShareGroup {
    return new TestShareGroup(groupId, this.#context, this.deliveries, this.options)
  }

  /** Whether a member has fetched from a partition since it joined. */
  isFetching(groupId: string, member: GroupMemberView, topic: string, partition: number): boolean {
    const watched = this.#watched(topic, partition)
    if (watched === undefined) return false
    if (this.options.removedMembers.isRejoining(member.memberId)) return false
    return (
      memberStart(this.options.fetchWatch, { ...member, groupId }, watched) !== undefined ||
      this.#isSharing(groupId, member, watched)
    )
  }

  /** Whether the member has a share session for the partition. Only then is the group's start offset fixed. */
  #isSharing(groupId: string, { memberId }: GroupMemberView, watched: WatchedPartition): boolean {
    const { topicId, partition } = watched
    return this.options.running().each.some(({ shares, shareSessions }) => {
      const session = shareSessions.get(groupId, memberId)
      const isMatch = (each: { topicId: string; partition: number }) =>
        each.topicId === topicId && each.partition === partition
      return session?.partitions.some(isMatch) && shares.get(groupId, watched) !== undefined
    })
  }

  #watched(topic: string, partition: number): WatchedPartition | undefined {
    const topicId = this.options.running().services.metadata.topicsByName.get(topic)?.id
    return topicId === undefined ? undefined : { topic, topicId, partition }
  }
}

/** A group handle that can also commit offsets. */
export class TestGroup extends InspectedGroup implements TestedGroup {
  protected readonly options: TestGroupsOptions

  constructor(groupId: string, context: GroupContext, options: TestGroupsOptions) {
    super(groupId, context)
    this.options = options
  }

  override async describe(): Promise<GroupDescription> {
    const { running, clock, isPolled } = this.options
    if (!isPolled) await waitForNewLeaders(running, clock, [OFFSETS_TOPIC], this.#offsetsPartition)
    this.#checkCoordinator()
    return super.describe()
  }

  override async offsets(): Promise<readonly GroupOffsetView[]> {
    const { offsets, lag } = await this.report()
    if (offsets.length === 0) await this.requireExisting()
    // A share group's offsets omit the partitions without a leader.
    const isPartial = lag === null && (await super.describe()).type === 'share'
    if (isPartial || offsets.some((each) => each.lag === null)) this.#rejectUnknownLag()
    return offsets.map(({ outsideLog, ...each }) => ({ ...each, lag: each.lag ?? 0 }))
  }

  override async lag(topic?: string): Promise<number> {
    const { lag, offsets } = await this.report(topic)
    if (offsets.length === 0) await this.requireExisting()
    for (const { topic, partition, offset, outsideLog: log } of offsets) {
      // An empty partition has nothing to read, whatever offset a consumer has kept since a reset.
      if (log === undefined || log.highWatermark === log.logStartOffset) continue
      if (offset < log.logStartOffset) continue
      const cause = `its committed offset ${offset} in ${topic}-${partition} is ${outsideLogText(offset, log)}`
      const message = `The lag of group ${this.groupId} is unknown: ${cause}`
      throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, message)
    }
    if (lag !== null) return lag
    return this.#rejectUnknownLag()
  }

  #rejectUnknownLag(): never {
    const message = `The lag of group ${this.groupId} is unknown: a partition has no leader`
    throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, message)
  }

  /** Undefined until the offsets topic exists. */
  get #offsetsPartition(): number | undefined {
    const topic = this.options.running().services.metadata.topicsByName.get(OFFSETS_TOPIC)
    return topic && partitionForKey(this.groupId, topic.partitions.size)
  }

  /** Reports an unavailable coordinator, without which the group appears not to exist. */
  #checkCoordinator(): void {
    if (this.#hasCoordinator) return
    const message = `The state of group ${this.groupId} is unknown: its coordinator's partition has no leader`
    throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, message)
  }

  get #hasCoordinator(): boolean {
    const partition = this.#offsetsPartition
    return (
      partition === undefined ||
      leaderState(this.options.running(), OFFSETS_TOPIC, partition) === 'ready'
    )
  }

  override async report(topic?: string): Promise<GroupReport> {
    this.options.checks.topic(topic)
    const report = await super.report(topic)
    return this.#hasCoordinator ? report : { ...report, lag: null }
  }

  /** Returns the committed offsets even if the group does not exist, for a caller that waits for the group. */
  pollOffsets(): Promise<readonly GroupOffsetView[]> {
    return super.offsets()
  }

  /** Accepts a group that has expired or been deleted, whose id is not misspelt. @throws KafkaError */
  async requireExisting(): Promise<void> {
    const { checks, deliveryWatch, records } = this.options
    const seen = deliveryWatch.evidence.groups.get(this.groupId)
    if (seen?.hasMembers || seen?.isPositioned || records.isPositioned(this.groupId)) return
    if (this.#hasCoordinator) await checks.group(this.groupId)
  }

  async commit(offsets: GroupSeed['offsets']): Promise<void> {
    const { type } = await this.describe()
    const groups = { [this.groupId]: { offsets } }
    await this.seed(type === 'share' ? { shareGroups: groups } : { groups })
  }

  /** @throws TypeError, KafkaError */
  protected async seed(seed: Seed): Promise<void> {
    const { nowMs, usable } = this.options
    const loader = new SeedLoader({ running: usable(), admin: new Admin(usable), nowMs })
    await loader.apply(checkSeed(seed))
    this.options.deliveryWatch.positioned(this.groupId, seed.groups?.[this.groupId]?.offsets)
  }
}

/** A share group handle that can also set start offsets. */
export class TestShareGroup extends TestGroup implements TestedShareGroup {
  private readonly deliveries: ShareDeliveries

  constructor(
    groupId: string,
    context: GroupContext,
    deliveries: ShareDeliveries,
    options: TestGroupsOptions,
  ) {
    super(groupId, context, options)
    this.deliveries = deliveries
  }

  async records(query: ShareRecordQuery = {}): Promise<readonly ShareRecordView[]> {
    const { checks } = this.options
    checks.options('records', query, SHARE_RECORD_QUERY)
    checks.topic(query.topic, query.partition)
    if ((await this.describe()).state === 'Dead') await checks.group(this.groupId)
    return this.pollRecords(query)
  }

  /** Like {@link records}, for a caller that waits for the group or the topic. */
  async pollRecords(query: ShareRecordQuery): Promise<readonly ShareRecordView[]> {
    const { topic, running, clock, isPolled } = this.options
    const group = await this.describe()
    if (group.state === 'Dead') return []
    const started = (await shareOffsets(running(), this.groupId)).map((each) => each.topic)
    for (const name of new Set(started)) {
      if (name !== (query.topic ?? name)) continue
      if (!isPolled) await waitForNewLeaders(running, clock, [name], query.partition)
      topic(name).requireLeaders(query.partition)
    }
    const records = await this.deliveries.records(group, query, (partition) => {
      const message = `The delivery history is full and has evicted acknowledged or archived records of share group ${this.groupId} in ${partition}`
      throw new IncompleteResultError(message)
    })
    if (query.decode === false) return records
    const decoded = [...new Set(records.map((each) => each.topic))].map((name) =>
      topic(name).decode(records.filter((each) => each.topic === name)),
    )
    return (await Promise.all(decoded)).flat()
  }

  setOffsets(offsets: GroupSeed['offsets']): Promise<void> {
    return this.seed({ shareGroups: { [this.groupId]: { offsets } } })
  }
}
