import type { BrokerServices } from '../../../broker/services.ts'
import type { ShareProgress } from '../../../broker/share/in-flight-records.ts'
import { RecordState } from '../../../broker/share/run-list.ts'
import type { TopicIdPartition } from '../../../broker/share/share-partitions.ts'
import { type Clock, toWallTime } from '../../../env/time/clock.ts'
import { byTopicPartition, partitionName } from '../../../protocol/topic-partition.ts'
import { lagAt } from '../../admin/inspect/lag.ts'
import { shareOffsets } from '../../admin/inspect/share-groups.ts'
import { withHeapLimit } from '../../admin/inspect/topic-records.ts'
import type {
  GroupDescription,
  GroupOffsetView,
  GroupProgress,
  ShareRecordQuery,
  ShareRecordState,
  ShareRecordView,
} from '../../admin/views.ts'
import type { LocalBrokers } from '../local-broker.ts'
import type { CompleteRun, ShareHistory } from '../share-history.ts'
import { InspectedTopic } from './topics.ts'

const STATES: Readonly<Record<RecordState, ShareRecordState>> = {
  [RecordState.AVAILABLE]: 'available',
  [RecordState.ACQUIRED]: 'acquired',
  [RecordState.ACKNOWLEDGED]: 'acknowledged',
  [RecordState.ARCHIVING]: 'archived',
  [RecordState.ARCHIVED]: 'archived',
}

/** Matching ranges may be far apart, so reads are small enough to skip the gaps. */
const RECORDS_PER_READ = 1000

type Delivery = Pick<ShareRecordView, 'state' | 'deliveryCount' | 'memberId' | 'lockedUntilMs'>
/** Consecutive records with the same delivery state. */
type Deliveries = Delivery & { readonly firstOffset: number; readonly lastOffset: number }

const UNDELIVERED: Delivery = {
  state: 'available',
  deliveryCount: 0,
  memberId: null,
  lockedUntilMs: null,
}

/** A partition that a share group consumes or is about to consume. */
export interface SharedPartition extends TopicIdPartition {
  readonly progress: ShareProgress
  readonly hasStarted: boolean
  readonly resetOffset?: number | undefined
  readonly leader: BrokerServices
}

/**
 * Returns the partitions for which a share group has state or a subscription, sorted by topic and
 * partition. Leaderless partitions are omitted.
 */
export async function sharedPartitions(
  running: LocalBrokers,
  { groupId, members }: Pick<GroupDescription, 'groupId' | 'members'>,
): Promise<readonly SharedPartition[]> {
  const { topicsByName } = running.services.metadata
  const initialized = await shareOffsets(running, groupId)
  const isInitialized = new Set(initialized.map((each) => keyOf(each)))
  const names = new Set([
    ...initialized.map(({ topic }) => topic),
    ...members.flatMap(({ subscription }) => subscription),
  ])
  const places = [...names].flatMap((topic) => {
    const { id: topicId, partitions = new Map() } = topicsByName.get(topic) ?? {}
    return [...partitions].map(([partition, { leader }]) => {
      return { topic, topicId: topicId!, partition, leader }
    })
  })
  const found = places.map(async ({ leader: nodeId, ...id }) => {
    const leader = running.each.find((each) => each.nodeId === nodeId)
    if (leader === undefined) return []
    const seen = await leader.shares.inspect(groupId, id, isInitialized.has(keyOf(id)))
    return [{ ...id, ...seen, leader }]
  })
  const all = (await Promise.all(found)).flat()
  return all.sort(byTopicPartition)
}

/** Reports the delivery state of share group records on the brokers in this process. */
export class ShareDeliveries {
  private readonly running: () => LocalBrokers
  private readonly history: ShareHistory
  /** The pacing clock. */
  private readonly clock: Clock

  constructor(running: () => LocalBrokers, history: ShareHistory, clock: Clock) {
    this.running = running
    this.history = history
    this.clock = clock
  }

  partitions(group: GroupDescription): Promise<readonly SharedPartition[]> {
    return sharedPartitions(this.running(), group)
  }

  /** Returns the completed ranges that the history still holds. */
  completed(groupId: string, { progress, ...id }: SharedPartition): readonly CompleteRun[] {
    const { startOffset } = progress
    return this.history
      .of(groupId, id)
      .filter(({ firstOffset }) => firstOffset < startOffset)
      .map((run) => ({ ...run, lastOffset: Math.min(run.lastOffset, startOffset - 1) }))
  }

  /** Whether {@link completed} lacks ranges that the history has evicted. */
  hasEvicted(groupId: string, id: TopicIdPartition): boolean {
    return this.history.hasEvicted(groupId, id)
  }

  async progress(group: GroupDescription, topic?: string): Promise<GroupProgress> {
    const partitions = await this.partitions(group)
    const selected = partitions.filter((each) => topic === undefined || each.topic === topic)
    const views = await Promise.all(
      selected.map(async (each) => ({
        view: await this.#offset(each),
        hasStarted: each.hasStarted,
      })),
    )
    return {
      offsets: views.flatMap(({ view, hasStarted }) => (hasStarted ? [view] : [])),
      lag: views.reduce((sum, { view }) => sum + view.lag, 0),
    }
  }

  async #offset({ topic, partition, progress, leader }: SharedPartition): Promise<GroupOffsetView> {
    const { startOffset: offset, completeCount } = progress
    const { logStartOffset, highWatermark } = leader.replicas.partition(topic, partition).log
    const place = { topic, partition, leader: leader.nodeId, logStartOffset, highWatermark }
    const lag = await lagAt(this.running(), { place, offset })
    return { topic, partition, offset, metadata: null, lag: Math.max(0, lag - completeCount) }
  }

  /**
   * Returns records sorted by topic, partition and offset.
   * @param onIncomplete receives the name of each partition whose matching records may have been evicted
   */
  async records(
    group: GroupDescription,
    query: ShareRecordQuery,
    onIncomplete: (partition: string) => void,
  ): Promise<readonly ShareRecordView[]> {
    const { topic, partition } = query
    const selected = (await this.partitions(group)).filter(
      (each) =>
        (topic === undefined || each.topic === topic) &&
        (partition === undefined || each.partition === partition),
    )
    const needsHistory = query.state !== 'available' && query.state !== 'acquired'
    for (const each of selected) {
      if (needsHistory && this.hasEvicted(group.groupId, each)) onIncomplete(partitionName(each))
    }
    const found = selected.map((each) => this.#recordsOf(group.groupId, each, query))
    return (await Promise.all(found)).flat()
  }

  async #recordsOf(
    groupId: string,
    shared: SharedPartition,
    query: ShareRecordQuery,
  ): Promise<readonly ShareRecordView[]> {
    const runs = this.#deliveries(groupId, shared).filter((each) => matchesQuery(each, query))
    const { topic, partition, leader } = shared
    const { max = Number.POSITIVE_INFINITY } = query
    const isCommitted = leader.shares.settingsOf(groupId).isolation === 'lastStable'
    const isolation = isCommitted ? 'read_committed' : 'read_uncommitted'
    const log = new InspectedTopic(topic, this.running, this.clock)
    const found: ShareRecordView[] = []
    let next = 0
    for (let at = 0; at < runs.length && found.length < max;) {
      const from = Math.max(next, runs[at]!.firstOffset)
      const records = await log.records(
        withHeapLimit({ partition, from, isolation, max: RECORDS_PER_READ }),
      )
      if (records.length === 0) break
      for (const record of records) {
        while (at < runs.length && runs[at]!.lastOffset < record.offset) at++
        const run = runs[at]
        if (run === undefined || found.length >= max) break
        if (run.firstOffset > record.offset) continue
        const { firstOffset, lastOffset, ...delivery } = run
        found.push({ ...record, ...delivery })
      }
      next = records.at(-1)!.offset + 1
    }
    return found
  }

  /** Returns the completed, in-flight and undelivered ranges, in offset order. */
  #deliveries(groupId: string, shared: SharedPartition): Deliveries[] {
    const all: Deliveries[] = this.completed(groupId, shared).map((run) => {
      return { ...UNDELIVERED, ...run, state: STATES[run.state] }
    })
    let end = shared.progress.startOffset
    for (const run of shared.progress) {
      const { firstOffset, lastOffset, deliveryCount } = run
      // A record stays acquired until its state change is persisted.
      const state = run.isChanging ? 'acquired' : STATES[run.state]
      const isAcquired = state === 'acquired'
      all.push({
        firstOffset,
        lastOffset,
        state,
        deliveryCount,
        memberId: isAcquired ? run.memberId : null,
        lockedUntilMs: isAcquired
          ? toWallTime(shared.leader.clocks.logical, run.lockedUntilMs)
          : null,
      })
      end = lastOffset + 1
    }
    all.push({ ...UNDELIVERED, firstOffset: end, lastOffset: Number.POSITIVE_INFINITY })
    return all
  }
}

function matchesQuery({ state, deliveryCount }: Delivery, query: ShareRecordQuery): boolean {
  return (
    (query.state === undefined || query.state === state) &&
    deliveryCount >= (query.deliveryCount ?? 0)
  )
}

const keyOf = ({ topic, partition }: { topic: string; partition: number }): string =>
  `${partition}/${topic}`
