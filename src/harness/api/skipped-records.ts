import type { GroupDescription, GroupReport } from '../../admin/views.js'
import type { DeliveryWatch } from '../../observe/delivery-watch.js'
import { hasUnread } from '../../observe/inspect/lag.js'
import { PartitionMap } from '../../observe/inspect/offsets.js'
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
   * - `seeded`: not delivered, and written by a seed of the test.
   */
  readonly kind: 'uncommitted' | 'committed' | 'unproven' | 'seeded'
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
      const written = position === undefined ? undefined : this.#range(group, end, position)
      if (written === undefined) continue
      for (const range of [written, this.#seededRange(group, end, written.endOffset)]) {
        if (range !== undefined && (await this.#hasRecords(range, end))) skipped.push(range)
      }
    }
    return skipped
  }

  async #hasRecords(
    range: Omit<SkippedRange, 'kind'>,
    { logStartOffset }: PartitionEnd,
  ): Promise<boolean> {
    if (range.from >= range.endOffset) return false
    const from = Math.max(range.from, logStartOffset)
    return hasUnread(this.running(), { ...range, from, to: range.endOffset })
  }

  #seededRange(
    { groupId }: GroupDescription,
    end: PartitionEnd,
    position: number,
  ): SkippedRange | undefined {
    const seeded = this.records.seededRange(end)
    if (seeded === undefined || this.records.seededGroups.has(groupId)) return undefined
    const { topic, partition, logStartOffset } = end
    const from = Math.max(seeded.from, logStartOffset)
    const endOffset = Math.min(
      seeded.endOffset,
      position,
      this.deliveries.lowestOffset(groupId, end),
    )
    return { topic, partition, from, endOffset, kind: 'seeded' }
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
      const { topic, partition } = end
      const from = Math.max(
        this.records.firstOffset(end),
        this.deliveries.lowestOffset(groupId, end),
      )
      const endOffset = Math.min(committed.get(topic, partition) ?? 0, end.highWatermark)
      if (await this.#hasRecords({ topic, partition, from, endOffset }, end)) return true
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
  const records = `${listed(names, MAX_LISTED)}, which this test ${kind === 'seeded' ? 'seeded' : 'wrote'}`
  const setting = type === 'share' ? 'share.auto.offset.reset' : 'auto.offset.reset'
  const observation = {
    seeded: `skipped ${records}`,
    uncommitted: `skipped ${records}`,
    committed: `skipped ${records}, and a later commit passed over them`,
    unproven: `is positioned after ${records}, and has not committed them`,
  }[kind]
  return `Group ${groupId} ${observation}. Without a committed offset, ${setting} decides where a consumer starts.`
}

const formatRange = ({ topic, partition, from, endOffset }: SkippedRange): string =>
  `${topic}-${partition}@${from}${endOffset > from + 1 ? `..${endOffset - 1}` : ''}`
