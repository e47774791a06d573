import type { GroupDescription, GroupReport } from '../../admin/views.js'
import type { DeliveryWatch } from '../../observe/delivery-watch.js'
import { PartitionMap } from '../../observe/inspect/offsets.js'
import { hasUnread } from '../../observe/inspect/records.js'
import type { LocalBrokers } from '../../observe/local-broker.js'
import { listed } from '../../util/format.js'
import type { PartitionEnd, TestRecords } from '../snapshot/test-records.js'

const MAX_LISTED = 10

/** Consecutive records of the current test that lie before a group's position. */
export interface SkippedRange {
  readonly topic: string
  readonly partition: number
  readonly from: number
  /** Exclusive. */
  readonly endOffset: number
  /**
   * - `uncommitted`: not delivered, and no commit covers them.
   * - `committed`: not delivered, but a commit has passed over them.
   * - `unproven`: no commit covers them, but a consumer with the group's client id has fetched them.
   */
  readonly kind: 'uncommitted' | 'committed' | 'unproven'
}

/** Finds the records that the current test wrote and a group has skipped. */
export class SkippedRecords {
  constructor(
    private readonly running: () => LocalBrokers,
    private readonly records: TestRecords,
    private readonly deliveries: DeliveryWatch,
  ) {}

  /** @param ends the offsets from before the report was built */
  async of(
    group: GroupDescription,
    { offsets, uncommitted }: GroupReport,
    ends: Iterable<PartitionEnd>,
  ): Promise<readonly SkippedRange[]> {
    const positions = new PartitionMap<number | 'end'>()
    for (const { topic, partition, offset } of offsets) positions.set(topic, partition, offset)
    for (const { topic, partition, lag } of uncommitted) {
      if (lag === 0) positions.set(topic, partition, 'end')
    }
    const skipped: SkippedRange[] = []
    for (const end of ends) {
      const position = positions.get(end.topic, end.partition)
      const range = position === undefined ? undefined : this.#range(group, end, position)
      if (range === undefined || range.from >= range.endOffset) continue
      const leader = this.running().leader(end.topic, end.partition)
      const { logStartOffset } = end
      if (await hasUnread(leader, { ...range, logStartOffset })) skipped.push(range)
    }
    return skipped
  }

  /** Returns whether a group has received and committed any record of the current test. */
  async hasProcessedAny(
    groupId: string,
    { offsets }: GroupReport,
    ends: Iterable<PartitionEnd>,
  ): Promise<boolean> {
    const committed = new PartitionMap<number>()
    for (const { topic, partition, offset } of offsets) committed.set(topic, partition, offset)
    for (const end of ends) {
      const { topic, partition, logStartOffset } = end
      const from = Math.max(
        this.records.firstOffset(end),
        this.deliveries.lowestOffset(groupId, end),
      )
      const endOffset = Math.min(committed.get(topic, partition) ?? 0, end.highWatermark)
      if (from >= endOffset) continue
      const leader = this.running().leader(topic, partition)
      if (await hasUnread(leader, { topic, partition, from, endOffset, logStartOffset }))
        return true
    }
    return false
  }

  /** @param position the committed offset, or `end` for a consumer that started there and has none */
  #range(
    { groupId, type }: GroupDescription,
    end: PartitionEnd,
    position: number | 'end',
  ): SkippedRange | undefined {
    const { topic, partition, highWatermark } = end
    const start = { topic, partition, from: this.records.firstOffset(end) }
    const delivered = this.deliveries.lowestOffset(groupId, end)
    const isUnread = delivered >= highWatermark
    if (position === 'end') {
      return { ...start, endOffset: highWatermark, kind: isUnread ? 'uncommitted' : 'unproven' }
    }
    if (this.deliveries.isPositioned(groupId)) return undefined
    // A share group gets its start offset without any acknowledgement.
    const kind = type === 'share' && isUnread ? 'uncommitted' : 'committed'
    return { ...start, endOffset: Math.min(position, delivered, highWatermark), kind }
  }
}

/** Describes ranges of one kind, in complete sentences. Returns undefined if there are none. */
export function describeSkipped(
  { groupId, type }: GroupDescription,
  ranges: readonly SkippedRange[],
  kind: SkippedRange['kind'],
): string | undefined {
  const names = ranges.filter((each) => each.kind === kind).map(formatRange)
  if (names.length === 0) return undefined
  const records = `${listed(names, MAX_LISTED)}, which this test wrote`
  const setting = type === 'share' ? 'share.auto.offset.reset' : 'auto.offset.reset'
  const observation = {
    uncommitted: `skipped ${records}`,
    committed: `skipped ${records}, and a later commit passed over them`,
    unproven: `is positioned after ${records}, and has not committed them`,
  }[kind]
  return `Group ${groupId} ${observation}. Without a committed offset, ${setting} decides where a consumer starts.`
}

const formatRange = ({ topic, partition, from, endOffset }: SkippedRange): string =>
  `${topic}-${partition}@${from}${endOffset > from + 1 ? `..${endOffset - 1}` : ''}`
