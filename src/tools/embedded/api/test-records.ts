import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { WatchedPartition } from '../../diagnostics/watch/watched-connection.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'

export interface PartitionEnd extends WatchedPartition {
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly logEndOffset: number
}

/** The offsets of partitions at one moment. The keys include the topic id. */
export type PartitionEnds = ReadonlyMap<string, PartitionEnd>

interface OffsetRange {
  readonly from: number
  /** Exclusive. */
  readonly endOffset: number
}

const keyOf = ({ topicId, partition }: WatchedPartition): string => `${topicId}/${partition}`

/** Distinguishes the records that a test wrote from those of seeds, snapshots and earlier tests. */
export class TestRecords {
  /** The offsets at the start of the latest test. */
  testStart: PartitionEnds = new Map()
  /** The offsets when the latest wait for an idle application resolved. */
  idleAt: PartitionEnds | undefined
  /** The topics that were written through the test API instead of a client. */
  readonly inputTopics = new Set<string>()
  #loaded: Map<string, PartitionEnd>
  /** The records that the current test has seeded; undefined outside of a test scope. */
  #seeded: Map<string, OffsetRange> | undefined
  /** The groups whose offsets those seeds have set. */
  readonly seededGroups = new Set<string>()
  /** The records of the other seeds, which all tests share. */
  readonly #history = new Map<string, OffsetRange>()
  /** The groups whose offsets any seed has set. */
  readonly #positionedGroups = new Set<string>()
  /** The offsets when the test's first wait for an assignment resolved, by group and topic. */
  readonly #assignedAt = new Map<string, Map<string, PartitionEnds>>()
  private readonly running: () => LocalBrokers
  private readonly topics: () => readonly string[]

  /** @param topics returns the names of all non-internal topics */
  constructor(running: () => LocalBrokers, topics: () => readonly string[]) {
    this.running = running
    this.topics = topics
    this.#loaded = this.ends()
  }

  ends(): Map<string, PartitionEnd> {
    const running = this.running()
    const ends = new Map<string, PartitionEnd>()
    for (const topic of this.topics()) {
      const { id: topicId, partitions } = running.services.metadata.topicsByName.get(topic)!
      for (const partition of partitions.keys()) {
        const log = running.log(topic, partition)
        const { logStartOffset = 0, highWatermark = 0, logEndOffset = 0 } = log ?? {}
        const end = { topic, topicId, partition, logStartOffset, highWatermark, logEndOffset }
        ends.set(keyOf(end), end)
      }
    }
    return ends
  }

  beginTest(ends: PartitionEnds): void {
    this.testStart = ends
    this.idleAt = undefined
    this.inputTopics.clear()
    this.seededGroups.clear()
    this.#assignedAt.clear()
    this.#seeded = new Map()
  }

  endTest(): void {
    this.#seeded = undefined
  }

  /** Notes that a reset or a restore has replaced all records, and has set the offsets of some groups. */
  restored(groupIds: readonly string[]): void {
    this.#seeded?.clear()
    this.idleAt = undefined
    this.inputTopics.clear()
    this.#loaded = this.ends()
    this.#assignedAt.clear()
    this.#history.clear()
    for (const [key, end] of this.#loaded)
      this.#history.set(key, { from: end.logStartOffset, endOffset: end.logEndOffset })
    this.#positionedGroups.clear()
    for (const groupId of groupIds) this.#positionedGroups.add(groupId)
  }

  /** Notes that a seed has written the records since `before`. */
  seeded(before: PartitionEnds): void {
    const ranges = this.#seeded ?? this.#history
    for (const end of this.writtenSince(before)) {
      const from = ranges.get(keyOf(end))?.from ?? this.firstOffset(end, before)
      ranges.set(keyOf(end), { from, endOffset: end.logEndOffset })
      this.#loaded.set(keyOf(end), end)
    }
  }

  /** Notes that a seed has set a group's offsets. */
  positioned(groupId: string): void {
    this.seededGroups.add(groupId)
    this.#positionedGroups.add(groupId)
  }

  /** Whether any seed has set a group's offsets. */
  isPositioned(groupId: string): boolean {
    return this.#positionedGroups.has(groupId)
  }

  /** Returns the records of earlier seeds in a partition, unless a seed has told the group where to start. */
  historyFor(groupId: string, partition: WatchedPartition): OffsetRange | undefined {
    return this.isPositioned(groupId) ? undefined : this.#history.get(keyOf(partition))
  }

  /** Notes that a wait for a group's assignment has resolved. A later one excuses no records that a restart has lost. */
  assigned(groupId: string, topics: readonly string[]): void {
    const ends = this.ends()
    const byTopic = this.#assignedAt.getOrInsert(groupId, new Map())
    for (const topic of topics) byTopic.getOrInsert(topic, ends)
  }

  /** Returns a partition's end offset when the wait for a group's assignment resolved; undefined without such a wait. */
  endAtAssignment(groupId: string, partition: WatchedPartition): number | undefined {
    const ends = this.#assignedAt.get(groupId)?.get(partition.topic)
    return ends && (ends.get(keyOf(partition))?.logEndOffset ?? 0)
  }

  /** Returns the records that the current test has seeded in a partition. */
  seededRange(partition: WatchedPartition): OffsetRange | undefined {
    return this.#seeded?.get(keyOf(partition))
  }

  /** Returns the partitions with records that were written or seeded during the current test. */
  ofTest(): readonly PartitionEnd[] {
    return [...this.ends().values()]
      .filter(({ topic }) => topic !== SCHEMAS_TOPIC)
      .filter((end) => end.logEndOffset > this.firstOffset(end) || this.seededRange(end))
  }

  /** Whether the test API wrote or seeded a partition. A client's records can be the application's output. */
  isInput(partition: WatchedPartition): boolean {
    return this.inputTopics.has(partition.topic) || this.seededRange(partition) !== undefined
  }

  /** Returns the offset of the first record that a test can have written since `start`. */
  firstOffset(
    end: WatchedPartition & Pick<PartitionEnd, 'logStartOffset'>,
    start = this.testStart,
  ): number {
    const earlier = [this.#loaded, start].map((each) => each.get(keyOf(end))?.logEndOffset ?? 0)
    return Math.max(end.logStartOffset, ...earlier)
  }

  /** Returns the topics that clients have written since the application was idle, unless the test has too. */
  lateTopics(): readonly string[] {
    const topics = this.idleAt ? this.writtenSince(this.idleAt).map(({ topic }) => topic) : []
    return topics.some((topic) => this.inputTopics.has(topic)) ? [] : [...new Set(topics)]
  }

  /** Returns the partitions to which a test has written since `start`. */
  writtenSince(start = this.testStart): readonly PartitionEnd[] {
    return [...this.ends().values()].filter(
      (end) => end.logEndOffset > this.firstOffset(end, start),
    )
  }
}
