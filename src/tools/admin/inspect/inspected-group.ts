import type { Clock } from '../../../env/time/clock.ts'
import { byTopicPartition, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type {
  CommittedOffset,
  GroupDescription,
  GroupMemberView,
  GroupOffsetView,
  GroupProgress,
  GroupReport,
  GroupView,
  PartitionView,
} from '../views.ts'
import { groupRows, type StartOffsetLookup, topicsOfMember } from './group-rows.ts'
import { committedOffsets, describeGroup } from './groups.ts'
import { PartitionMap } from './offsets.ts'
import { outsideLogText } from './outside-log.ts'
import { shareOffsets } from './share-groups.ts'
import { waitForMarkers } from './transactions.ts'

export type PartitionsByTopic = ReadonlyMap<string, readonly PartitionView[]>

/** The cluster state needed to compute a group's lag. */
export interface GroupContext {
  readonly brokers: () => Brokers
  /** The pacing clock. */
  readonly clock: Clock
  /** Returns the offsets of several topics in one call. */
  readonly partitions: (topics: readonly string[]) => PartitionsByTopic | Promise<PartitionsByTopic>
  /** Returns the names of all non-internal topics. It is called only while a group's topics are unknown. */
  readonly topics: () => readonly string[] | Promise<readonly string[]>
  /** @param topic all of the share group's topics by default */
  readonly shareProgress: (group: GroupDescription, topic?: string) => Promise<GroupProgress>
  /** Returns the offset of a member's first fetch since it joined, if known. Only its broker can provide it. */
  readonly startOffset?: (
    groupId: string,
    member: GroupMemberView,
    topic: string,
    partition: number,
  ) => number | undefined
}

interface Measurement extends GroupProgress {
  /** The lag in the partitions without a committed offset, or null where it is unknown. */
  readonly others: readonly (TopicPartition & { readonly lag: number | null })[]
  readonly partitions: PartitionsByTopic
}

/** Combines a group's coordinator state with the offsets of the topics it consumes. */
export class InspectedGroup implements GroupView {
  readonly groupId: string
  private readonly context: GroupContext

  constructor(groupId: string, context: GroupContext) {
    this.groupId = groupId
    this.context = context
  }

  describe(): Promise<GroupDescription> {
    return describeGroup(this.context.brokers(), this.groupId)
  }

  async offsets(): Promise<readonly GroupOffsetView[]> {
    const committed = await this.#committed()
    if (committed.length === 0) {
      const group = await this.describe()
      if (group.type === 'share') return (await this.context.shareProgress(group)).offsets
    }
    const partitions = await this.#partitionsOf(committed.map(({ topic }) => topic))
    const { offsets } = await this.#progress(
      { type: 'unknown', members: [] },
      committed,
      partitions,
    )
    return offsets
  }

  async lag(topic?: string): Promise<number> {
    return (await this.#measure(await this.describe(), topic)).lag
  }

  /**
   * @param topic all of the group's topics by default
   * @param description fetched by default
   */
  async report(topic?: string, description?: GroupDescription): Promise<GroupReport> {
    const group = description ?? (await this.describe())
    const { offsets, unknown = [], others, partitions, lag } = await this.#measure(group, topic)
    const lags = new PartitionMap<number | null>()
    for (const each of [...offsets, ...others]) lags.set(each.topic, each.partition, each.lag)
    // Only the leader has the delivery state of a share partition.
    const isMeasured = ({ isAvailable, isLocalReplica }: PartitionView): boolean =>
      isAvailable && !(isLocalReplica && group.type === 'share')
    const usesLocalReplicas = [...partitions.values()]
      .flat()
      .some((view) => view.isLocalReplica && isMeasured(view))
    const unavailable = [...partitions].flatMap(([name, views]) =>
      views.flatMap((view) => (isMeasured(view) ? [] : { name, partition: view.partition })),
    )
    for (const { name, partition } of unavailable) lags.set(name, partition, null)
    const withLag = <P extends TopicPartition>(place: P) => {
      return { ...place, lag: lags.get(place.topic, place.partition) ?? null }
    }
    const all = [...offsets, ...unknown].sort(byTopicPartition)
    const committed = new Set(all.map(keyOf))
    const uncommitted = assignedPartitions(group, topic).filter(
      (each) => !committed.has(keyOf(each)),
    )
    const isKnown =
      unavailable.length + unknown.length === 0 && others.every((each) => each.lag !== null)
    return {
      offsets: all
        .map(withLag)
        .map((each) => (group.type === 'share' ? each : withBounds(each, partitions))),
      uncommitted: uncommitted.map(withLag),
      lag: isKnown ? lag : null,
      ...(usesLocalReplicas && { usesLocalReplicas }),
    }
  }

  async #measure(group: GroupDescription, topic: string | undefined): Promise<Measurement> {
    if (group.type === 'share') {
      const started = await shareOffsets(this.context.brokers(), this.groupId)
      const names = [...started, ...assignedPartitions(group)].map((each) => each.topic)
      const topics = [...new Set(names)].filter((name) => name === (topic ?? name))
      // The progress is valid only for partitions that were available before it was measured.
      const partitions = await this.context.partitions(topics)
      return { ...(await this.context.shareProgress(group, topic)), others: [], partitions }
    }
    const all = await this.#committed()
    const committed = all.filter((each) => topic === undefined || each.topic === topic)
    const partitions = await this.#partitionsOf(
      topic === undefined ? await this.#topicsOf(group, committed) : [topic],
    )
    return this.#progress(group, committed, partitions)
  }

  async #progress(
    description: Pick<GroupDescription, 'type' | 'members'>,
    committed: readonly CommittedOffset[],
    partitions: PartitionsByTopic,
  ): Promise<Measurement> {
    const places = [...partitions].flatMap(([topic, views]) =>
      views.map((view) => ({ topic, ...view })),
    )
    const group = { description, committed, places, startOffset: this.#startOffset }
    const rows = (await groupRows(this.context.brokers(), [group], 'complete'))[0]!
    const lags = new Map(rows.map(({ commit, lag }) => [commit, lag]))
    // The offsets of a deleted topic have no row.
    const offsets = committed.map((each) => ({ ...each, lag: lags.get(each) ?? 0 }))
    const others = rows
      .filter(({ commit }) => commit === undefined)
      .map(({ place: { topic, partition }, lag }) => ({ topic, partition, lag }))
    const lag = rows.reduce((sum, each) => sum + (each.lag ?? 0), 0)
    return { offsets, others, partitions, lag }
  }

  #committed() {
    return committedOffsets(this.context.brokers(), this.groupId)
  }

  /**
   * Returns the topics that the group subscribes to or has committed offsets for, or all topics
   * while the subscriptions are unknown.
   */
  async #topicsOf(
    { members, state }: GroupDescription,
    committed: readonly CommittedOffset[],
  ): Promise<Iterable<string>> {
    const wanted = members.map(topicsOfMember)
    const ofCommitted = committed.map(({ topic }) => topic)
    const isKnown = state === 'Stable' || wanted.every((topics) => topics.length > 0)
    if (isKnown && members.length + committed.length > 0) return [...wanted.flat(), ...ofCommitted]
    return [...(await this.context.topics()), ...ofCommitted]
  }

  get #startOffset(): StartOffsetLookup | undefined {
    const { startOffset } = this.context
    if (startOffset === undefined) return undefined
    return (owner, { topic, partition }) => startOffset(this.groupId, owner, topic, partition)
  }

  /** Returns partition offsets after pending transaction markers have been written. */
  async #partitionsOf(topics: Iterable<string>): Promise<PartitionsByTopic> {
    const { brokers, clock, partitions } = this.context
    const names = [...new Set(topics)]
    const found = await partitions(names)
    const isUnstable = (view: PartitionView) => view.lastStableOffset < view.highWatermark
    if (![...found.values()].flat().some(isUnstable)) return found
    await waitForMarkers(brokers, names, clock)
    return partitions(names)
  }
}

/** Adds the bounds of the log to an offset that is outside them. */
function withBounds<C extends CommittedOffset>(commit: C, partitions: PartitionsByTopic): C {
  const view = partitions.get(commit.topic)?.[commit.partition]
  // A follower can be behind the commit.
  if (!view?.isAvailable || view.isLocalReplica) return commit
  if (outsideLogText(commit.offset, view) === undefined) return commit
  const { logStartOffset, highWatermark } = view
  return { ...commit, outsideLog: { logStartOffset, highWatermark } }
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}/${partition}`

/** Returns the partitions that members own, sorted. Share group members can own the same partition. */
function assignedPartitions(
  { members }: GroupDescription,
  only?: string,
): readonly TopicPartition[] {
  const places = members
    .flatMap(({ assignment }) => assignment)
    .filter(({ topic }) => topic === (only ?? topic))
    .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
  return [...new Map(places.map((place) => [keyOf(place), place])).values()].sort(byTopicPartition)
}
