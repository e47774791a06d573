import { type OffsetRange, RecordState } from '../../../../broker/share/run-list.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import type { GroupDescription } from '../../../admin/views.ts'
import type { ShareDeliveries, SharedPartition } from '../../inspect/share-deliveries.ts'

/** The records that one member of a share group has acquired. */
export interface AcquiredRecords {
  readonly memberId: string
  readonly records: number
  /** Time since the oldest lock was acquired or renewed. */
  readonly forMs: number
  /** Time until the first lock expires. */
  readonly leftMs: number
}

/** The delivery state of a share group, which only the partition leaders know. */
export interface ShareState {
  readonly holdings: readonly AcquiredRecords[]
  /** Number of records that can be acquired now. */
  readonly available: number
  /** Number of records that reached the delivery count limit. */
  readonly givenUp: number
  /** Whether the history has evicted records, so that `givenUp` is a lower bound. */
  readonly hasEvicted?: boolean
  readonly maxDeliveries: number
  /** Partitions in which the group started at the end, skipping existing records. */
  readonly passedOver: readonly TopicPartition[]
}

export async function shareStateOf(
  deliveries: ShareDeliveries,
  group: GroupDescription,
): Promise<ShareState> {
  const { groupId } = group
  const acquired: AcquiredRecords[] = []
  const passedOver: TopicPartition[] = []
  let available = 0
  let givenUp = 0
  let hasEvicted = false
  let maxDeliveries = 0
  for (const shared of await deliveries.partitions(group)) {
    const { topic, partition, leader, progress } = shared
    const { highWatermark, logStartOffset } = leader.replicas.partition(topic, partition).log
    const settings = leader.shares.settingsOf(groupId)
    const past = deliveries.completed(groupId, shared)
    maxDeliveries = settings.maxDeliveryCount
    hasEvicted ||= deliveries.hasEvicted(groupId, shared)
    acquired.push(...acquiredRuns(shared, settings.recordLockMs))
    available += countAvailable(shared, highWatermark)
    givenUp += countRecords(
      [...progress, ...past].filter(
        (run) => run.state === RecordState.ARCHIVED && run.deliveryCount >= maxDeliveries,
      ),
    )
    const isAtEnd = progress.startOffset === highWatermark && highWatermark > logStartOffset
    if (isAtEnd && shared.resetOffset === highWatermark) passedOver.push({ topic, partition })
  }
  const byMember = Map.groupBy(acquired, ({ memberId }) => memberId)
  const holdings = [...byMember.values()].map((runs) => runs.reduce(combine))
  return { holdings, available, givenUp, hasEvicted, maxDeliveries, passedOver }
}

const countRecords = (ranges: readonly OffsetRange[]): number =>
  ranges.reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0)

/** Counts the released records, and those that were never delivered. */
function countAvailable({ progress }: SharedPartition, highWatermark: number): number {
  const runs = [...progress]
  const last = runs.at(-1)
  const end = last === undefined ? progress.startOffset : last.lastOffset + 1
  const released = runs.filter(({ state }) => state === RecordState.AVAILABLE)
  return countRecords(released) + Math.max(0, highWatermark - end)
}

function acquiredRuns({ progress, leader }: SharedPartition, lockMs: number): AcquiredRecords[] {
  return [...progress]
    .filter(({ state }) => state === RecordState.ACQUIRED)
    .map(({ memberId, length, lockedUntilMs }) => {
      const leftMs = Math.max(0, lockedUntilMs - leader.clocks.logical.monotonicMs())
      return { memberId, records: length, forMs: Math.max(0, lockMs - leftMs), leftMs }
    })
}

const combine = (a: AcquiredRecords, b: AcquiredRecords): AcquiredRecords => ({
  memberId: a.memberId,
  records: a.records + b.records,
  forMs: Math.max(a.forMs, b.forMs),
  leftMs: Math.min(a.leftMs, b.leftMs),
})
