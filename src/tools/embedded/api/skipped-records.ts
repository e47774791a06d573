import { partitionName } from '../../../protocol/topic-partition.ts'
import { listed } from '../../../util/format.ts'
import { hasUnread } from '../../admin/inspect/lag.ts'
import { PartitionMap } from '../../admin/inspect/offsets.ts'
import type { GroupDescription, GroupReport } from '../../admin/views.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Deliveries, DeliveryWatch, Offsets } from '../../diagnostics/watch/delivery-watch.ts'
import type { WatchedPartition } from '../../diagnostics/watch/watched-connection.ts'
import type { WatchedGroup } from '../../diagnostics/watch/watched-group.ts'
import type { PartitionEnd, PartitionEnds, TestRecords } from './test-records.ts'

const MAX_LISTED = 10

/**
 * - `uncommitted`: not delivered, and no commit covers them.
 * - `committed`: not delivered, but a commit has passed over them.
 * - `obsolete`: the same, by a position in a deleted topic.
 * - `bypassed`: the same, but in the way in which a deliberate `seek()` skips records.
 * - `abandoned`: delivered to a consumer that lost its position before its first commit.
 * - `unproven`: no commit covers them, but a consumer with the group's client id has fetched them.
 * - `seeded`: not delivered, and written by a seed of the test.
 * - `history`: the same, by a seed that all tests share.
 */
export const SKIP_KINDS = [
  'uncommitted',
  'committed',
  'obsolete',
  'bypassed',
  'abandoned',
  'unproven',
  'seeded',
  'history',
] as const
export type SkipKind = (typeof SKIP_KINDS)[number]

/** The kinds that the start at the latest offset causes. */
const LATE_STARTS: readonly SkipKind[] = [
  'uncommitted',
  'committed',
  'abandoned',
  'unproven',
  'seeded',
]

/** Consecutive records of the current test that lie before a group's position. */
export interface SkippedRange extends Offsets, WatchedPartition {
  readonly kind: SkipKind
}

/** Finds the records that the current test wrote and a group has skipped. */
export class SkippedRecords {
  /** The offsets when the latest wait for processing resolved. */
  #passed: PartitionEnds = new Map()
  /** The same for each group that has had members since, from before its first one. */
  readonly #passedBefore = new WeakMap<WatchedGroup, PartitionEnds>()
  private readonly running: () => LocalBrokers
  private readonly records: TestRecords
  private readonly watch: DeliveryWatch

  constructor(running: () => LocalBrokers, records: TestRecords, watch: DeliveryWatch) {
    this.running = running
    this.records = records
    this.watch = watch
  }

  /** @param ends the offsets from before the report was built */
  async of(
    group: GroupDescription,
    { offsets, uncommitted }: GroupReport,
    ends: readonly PartitionEnd[],
  ): Promise<readonly SkippedRange[]> {
    const positions = new PartitionMap<number | 'end'>()
    for (const { topic, partition, offset } of offsets) positions.set(topic, partition, offset)
    for (const { topic, partition, lag } of uncommitted) {
      if (lag === 0) positions.set(topic, partition, 'end')
    }
    const assignedAt = (end: PartitionEnd) => this.records.endAtAssignment(group.groupId, end)
    // As with a seed, a group that has skipped all of its input has processed nothing.
    const hasLaterInput = ends.some((end) => end.logEndOffset > (assignedAt(end) ?? Infinity))
    const skipped: SkippedRange[] = []
    for (const end of ends) {
      const position = positions.get(end.topic, end.partition)
      if (position === undefined) continue
      const historyEnd = (hasLaterInput && assignedAt(end)) || 0
      for (const whole of this.#ranges(group, end, position)) {
        const from = LATE_STARTS.includes(whole.kind)
          ? Math.max(whole.from, historyEnd)
          : whole.from
        const range = { ...whole, from }
        if (await this.#hasRecords(range, end)) skipped.push(range)
      }
    }
    return skipped
  }

  async #hasRecords(
    range: Omit<SkippedRange, 'kind' | 'topicId'>,
    { logStartOffset }: PartitionEnd,
  ): Promise<boolean> {
    const from = Math.max(range.from, logStartOffset)
    if (from >= range.endOffset) return false
    return hasUnread(this.running(), { ...range, from, to: range.endOffset })
  }

  /** Returns whether a group has received and committed any record of the current test or, if specified, of a seed. */
  async hasProcessedAny(
    group: GroupDescription,
    { offsets }: GroupReport,
    ends: Iterable<PartitionEnd>,
    includesSeeds: boolean,
  ): Promise<boolean> {
    const committed = new PartitionMap<number>()
    for (const { topic, partition, offset } of offsets) committed.set(topic, partition, offset)
    for (const end of ends) {
      const { topic, partition } = end
      const from = Math.max(
        includesSeeds ? 0 : this.records.firstOffset(end),
        this.watch.deliveries(group, end).lowestOffset,
      )
      const endOffset = Math.min(committed.get(topic, partition) ?? 0, end.highWatermark)
      if (await this.#hasRecords({ topic, partition, from, endOffset }, end)) return true
    }
    return false
  }

  /** Notes that a wait for processing has resolved. */
  notePassed(ends: PartitionEnds): void {
    for (const [groupId, group] of this.watch.evidence.groups) {
      if (this.watch.hasHadMembers(groupId) && !this.#passedBefore.has(group))
        this.#passedBefore.set(group, this.#passed)
    }
    this.#passed = ends
  }

  /** Returns whether a wait resolved after the records were written, and before a group started. */
  wasPassed(groupId: string, range: SkippedRange): boolean {
    const group = this.watch.evidence.groups.get(groupId)
    const ends = (group && this.#passedBefore.get(group)) ?? this.#passed
    return range.endOffset <= this.records.firstOffset({ ...range, logStartOffset: 0 }, ends)
  }

  /** Returns whether the broker may have sent any of the records to a group. */
  wasSent(group: GroupDescription, { offsets }: GroupReport, range: SkippedRange): boolean {
    if (!this.watch.hasHadMembers(group.groupId)) {
      return offsets.some(
        (each) => partitionName(each) === partitionName(range) && each.offset > range.from,
      )
    }
    const { sent } = this.watch.deliveries(group, { ...range, logStartOffset: 0 })
    return sent.some((each) => isFilled(intersect(each, range)))
  }

  /** @param position the committed offset, or `end` for a consumer that started there and has none */
  #ranges(
    group: GroupDescription,
    end: PartitionEnd,
    position: number | 'end',
  ): readonly SkippedRange[] {
    const { topic, topicId, partition, highWatermark, logStartOffset } = end
    const seeded = this.records.seededGroups.has(group.groupId)
      ? undefined
      : this.records.seededRange(end)
    const from = this.records.firstOffset(end)
    const history = this.records.historyFor(group.groupId, end)
    if (from >= highWatermark && (seeded ?? history) === undefined) return []
    const deliveries = this.watch.deliveries(group, end)
    const ofKind = (kind: SkipKind, offsets: Offsets): SkippedRange => ({
      topic,
      topicId,
      partition,
      ...offsets,
      kind,
    })
    const hasCommit = position !== 'end' && group.type !== 'share'
    const passed = {
      from: Math.max(
        logStartOffset,
        hasCommit ? this.watch.evidence.deliberateOffset(group.groupId, end, position) : 0,
      ),
      endOffset: position === 'end' ? highWatermark : Math.min(position, highWatermark),
    }
    const missing = (range: Offsets): readonly Offsets[] =>
      subtract(intersect(range, passed), deliveries.sent)
    const ofSeed = (seeded ? missing(seeded) : []).map((gap) => {
      const kind = this.#kindOf(group, end, gap, deliveries)
      return ofKind(kind === 'bypassed' || kind === 'obsolete' ? kind : 'seeded', gap)
    })
    for (const gap of history ? missing(history) : []) {
      const kind = this.#kindOf(group, end, gap, deliveries)
      if (kind !== 'bypassed') ofSeed.push(ofKind('history', gap))
    }
    const written = { from, endOffset: highWatermark }
    if (position === 'end') {
      const isRead = deliveries.sent.some((each) => isFilled(intersect(each, written)))
      return [ofKind(isRead ? 'unproven' : 'uncommitted', written), ...ofSeed]
    }
    const gaps = missing(written)
    const abandoned = subtract(intersect(written, passed), [...gaps, ...deliveries.retained])
    return [
      ...gaps.map((gap) => ofKind(this.#kindOf(group, end, gap, deliveries), gap)),
      ...abandoned.map((each) => ofKind('abandoned', each)),
      ...ofSeed,
    ]
  }

  /** Classifies undelivered records that a commit has passed over. */
  #kindOf(
    { groupId, type, members }: GroupDescription,
    end: PartitionEnd,
    gap: Offsets,
    { lowestOffset }: Deliveries,
  ): SkipKind {
    // A share group gets its start offset without any acknowledgement.
    if (type === 'share') return lowestOffset >= end.highWatermark ? 'uncommitted' : 'committed'
    if (this.watch.isKeptPosition(groupId, end, gap.endOffset)) return 'obsolete'
    // Offsets that were set for other partitions do not excuse a group with members.
    const choosesOffsets = members.length === 0 && this.watch.hasChosenOffsets(groupId)
    return choosesOffsets || gap.from >= lowestOffset ? 'bypassed' : 'committed'
  }
}

const isFilled = ({ from, endOffset }: Offsets): boolean => from < endOffset

const intersect = (a: Offsets, b: Offsets): Offsets => ({
  from: Math.max(a.from, b.from),
  endOffset: Math.min(a.endOffset, b.endOffset),
})

/** Returns the parts of a range that none of the others cover, in order. */
function subtract(range: Offsets, others: readonly Offsets[]): readonly Offsets[] {
  const parts: Offsets[] = []
  let { from } = range
  for (const other of others.filter(isFilled).sort((a, b) => a.from - b.from)) {
    parts.push({ from, endOffset: Math.min(other.from, range.endOffset) })
    from = Math.max(from, other.endOffset)
  }
  return [...parts, { from, endOffset: range.endOffset }].filter(isFilled)
}

/** Describes ranges of one kind, in complete sentences. Returns undefined if there are none. */
export function describeSkipped(
  { groupId, type }: GroupDescription,
  ranges: readonly SkippedRange[],
  kind: SkipKind,
  { inputTopics }: TestRecords,
): string | undefined {
  const own = ranges.filter((each) => each.kind === kind)
  if (own.length === 0) return undefined
  const list = listed(own.map(formatRange), MAX_LISTED)
  // A client's records can be the application's output.
  const isInput = own.every(({ topic }) => inputTopics.has(topic))
  const records = isInput ? `${list}, which this test wrote` : list
  const setting = type === 'share' ? 'share.auto.offset.reset' : 'auto.offset.reset'
  const start = `Without a committed offset, ${setting} decides where a consumer starts.`
  const sentences = {
    seeded: `skipped ${list}, which this test seeded. ${start}`,
    history: `skipped the seeded ${list}. ${start}`,
    uncommitted: `skipped ${records}. ${start}`,
    committed: `skipped ${records}, and a later commit passed over them. ${start}`,
    obsolete: `skipped ${records}. Its consumer kept its position when the topic was recreated.`,
    bypassed: `skipped ${list} of this test: it committed a later offset without having fetched them.`,
    abandoned: `may have skipped ${list} of this test: it received them, but lost its position before a commit. ${start}`,
    unproven: `is positioned after ${records}, and has not committed them. A consumer with its client id has fetched them, so its handler may have failed. ${start}`,
  }[kind]
  return `Group ${groupId} ${sentences}`
}

const formatRange = ({ topic, partition, from, endOffset }: SkippedRange): string =>
  `${topic}-${partition}@${from}${endOffset > from + 1 ? `..${endOffset - 1}` : ''}`
