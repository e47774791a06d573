// Generates the options that select records, and computes their result from the model.

import type { CommandCluster } from './cluster.ts'
import type { ModelTopic, WrittenRecord } from './model-topic.ts'

export type OptionName = 'partition' | 'from' | 'until' | 'search' | 'uncommitted' | 'max' | 'last'

type Test = (record: WrittenRecord) => boolean

export interface Selection {
  readonly args: readonly string[]
  /** Whether the options select a record, apart from `--max` and `--last`. */
  readonly matches: Test
  /** The records that the options select now, in the order of the output. */
  readonly records: WrittenRecord[]
  /** Whether an open transaction holds back a record within the positions and times, whatever its content. */
  readonly isHeldBack: Test
  /** The records that would also match now, if the open transactions were committed. */
  readonly hidden: readonly WrittenRecord[]
  /** Whether the end time is before the start time. */
  readonly isReversed: boolean
  /** Set if `--from` is a time, and the records are not tested. */
  readonly position?: TimePosition | undefined
  /** Set with `--by-position`. Like {@link matches}, without the positions. */
  readonly matchesAnywhere?: Test | undefined
  /** The number of late records that a time range omits, in the whole of the selected partitions. */
  readonly omittedCount: number
}

export interface TimePosition {
  readonly timeMs: number
  /** By partition, the first record at or after the time. */
  readonly firsts: readonly (WrittenRecord | undefined)[]
  /** Like {@link Selection.matches}, without the position. */
  readonly matchesOthers: Test
}

interface Condition {
  readonly args: string[]
  readonly matches: Test
  /** The offset that `--from` names. */
  readonly startOffset?: number
}

export const OMISSION_WARNING = /warning: the time range omits (\d+) records? /
export const OPEN_END_NOTICE = /no committed record of (.*) is at or after \S+ yet/
const BEYOND_END = 5000

const inLogOrder = (a: WrittenRecord, b: WrittenRecord): number =>
  a.partition - b.partition || a.offset - b.offset

/** Whether a record is in or after an open transaction. */
const isUnstable = (topic: ModelTopic, record: WrittenRecord): boolean =>
  topic.written.some(
    (each) =>
      each.outcome === 'open' &&
      each.generation === record.generation &&
      each.partition === record.partition &&
      each.offset <= record.offset,
  )

/** Selects the records that a consumer receives. */
const isolation = (topic: ModelTopic, isUncommitted: boolean): Condition =>
  isUncommitted
    ? { args: ['--uncommitted'], matches: () => true }
    : { args: [], matches: (each) => each.outcome !== 'aborted' && !isUnstable(topic, each) }

const SEARCH: Condition = {
  args: ['--search=even'],
  matches: ({ value }) => value.includes('even'),
}

/** @param conditions the first is the isolation */
function heldBack(
  topic: ModelTopic,
  [{ matches: isVisible }, ...conditions]: readonly [Condition, ...Condition[]],
): Pick<Selection, 'isHeldBack' | 'hidden'> {
  const isInRange = allOf(conditions.filter((each) => each !== SEARCH))
  const isHeldBack: Test = (each) => !isVisible(each) && isUnstable(topic, each) && isInRange(each)
  return { isHeldBack, hidden: topic.written.filter(isHeldBack).filter(allOf(conditions)) }
}

/** Returns a time at or near a record's, or one between those of the records and the markers. */
export function randomTime({ variation, world }: CommandCluster, topic: ModelTopic): number {
  const { clock } = world
  if (variation.chance(0.15))
    return variation.pick([0, clock.startMs, Math.floor(clock.now()), 4e12])
  return variation.pick(topic.written).timestamp + variation.pick([0, 0, 1, -1])
}

export const timeArgument = ({ variation }: CommandCluster, timeMs: number): string =>
  timeMs >= 0 && variation.chance(0.5) ? `@${timeMs}` : new Date(timeMs).toISOString()

/** Returns each partition's first record at or after a time. */
export function firstRecordsAt(
  topic: ModelTopic,
  timeMs: number,
  includesAborted: boolean,
): (WrittenRecord | undefined)[] {
  const candidates = topic.written.filter(
    ({ timestamp, outcome }) => timestamp >= timeMs && (includesAborted || outcome !== 'aborted'),
  )
  return topic.indexes.map((index) => candidates.find(({ partition }) => partition === index))
}

/** Returns the records between the positions of two times that are older than the first. */
export function olderInRange(
  topic: ModelTopic,
  fromMs: number,
  untilMs: number,
  includesAborted: boolean,
): WrittenRecord[] {
  const starts = firstRecordsAt(topic, fromMs, includesAborted)
  const ends = firstRecordsAt(topic, untilMs, includesAborted)
  return topic.written.filter(({ partition, offset, timestamp, outcome }) => {
    const [from, to] = [starts[partition]?.offset ?? Infinity, ends[partition]?.offset ?? Infinity]
    const isVisible = includesAborted || outcome !== 'aborted'
    return isVisible && from <= offset && offset < to && timestamp < fromMs
  })
}

/** Returns a start at an offset, or a time. */
async function randomStart(
  cluster: CommandCluster,
  topic: ModelTopic,
): Promise<Condition | number> {
  const { variation } = cluster
  const { offset, timestamp } = cluster.pick(topic.written)
  const ends = await Promise.all(topic.indexes.map((each) => topic.endOffset(each)))
  const start = cluster.pick<Condition | number>([
    { args: [`--from=${offset}`], matches: (each) => each.offset >= offset, startOffset: offset },
    timestamp,
    { args: ['--from=-7'], matches: (each) => each.offset >= ends[each.partition]! - 7 },
  ])
  if (variation.chance(0.6)) return randomTime(cluster, topic)
  if (!variation.chance(0.4)) return start
  return variation.pick<Condition>([
    { args: [`--from=+${offset}`], matches: (each) => each.offset >= offset },
    { args: ['--from=latest'], matches: () => false },
    { args: [`--from=${BEYOND_END}`], matches: () => false, startOffset: BEYOND_END },
  ])
}

const startOffsetOf = (start: Condition | number | undefined): number =>
  (typeof start === 'object' && start.startOffset) || 0

/** Orders records as `--last` does: by timestamp, but never against the order of a partition. */
function inMergedOrder(records: readonly WrittenRecord[]): WrittenRecord[] {
  const oldestFrom = (record: WrittenRecord): number => {
    const rest = records.filter(
      ({ partition, offset }) => partition === record.partition && offset >= record.offset,
    )
    return Math.min(...rest.map(({ timestamp }) => timestamp))
  }
  const times = new Map(records.map((each) => [each, oldestFrom(each)]))
  return records.toSorted((a, b) => times.get(a)! - times.get(b)! || inLogOrder(a, b))
}

export async function randomSelection(
  cluster: CommandCluster,
  topic: ModelTopic,
  allowed: readonly OptionName[],
  varied: readonly OptionName[] = [],
): Promise<Selection> {
  const { variation } = cluster
  const chosen = new Set([
    ...allowed.filter(() => cluster.chance(0.2)),
    ...varied.filter(() => variation.chance(0.4)),
  ])
  const { partition: picked, offset } = cluster.pick(topic.written)
  const conditions: [Condition, ...Condition[]] = [isolation(topic, chosen.has('uncommitted'))]
  if (chosen.has('partition')) {
    const partition = variation.pick([picked, ...topic.indexes])
    const matches: Test = (each) => each.partition === partition
    conditions.push({ args: [`--partition=${partition}`], matches })
  }
  const isReadable = allOf([...conditions])
  if (chosen.has('search')) conditions.push(SEARCH)
  const start = chosen.has('from') ? await randomStart(cluster, topic) : undefined
  const hasEndTime = chosen.has('until') && variation.chance(0.7)
  // A further random choice would change the runs of the recorded seeds.
  const isByPosition = hasEndTime && offset % 3 === 1
  const matchesAnywhere = isByPosition ? allOf([...conditions]) : undefined
  let isReversed = false
  let omittedCount = 0
  if (hasEndTime) {
    const times = [randomTime(cluster, topic), randomTime(cluster, topic)]
    // Most ranges are not empty.
    const untilMs = typeof start === 'number' ? Math.max(...times) : times[0]!
    isReversed = typeof start === 'number' && untilMs < start
    const includesAborted = chosen.has('uncommitted')
    const args = [`--until=${timeArgument(cluster, untilMs)}`]
    conditions.push(
      isByPosition
        ? endPosition(args, firstRecordsAt(topic, untilMs, includesAborted))
        : { args, matches: ({ timestamp }) => timestamp < untilMs },
    )
    if (typeof start === 'number' && !isByPosition) {
      const older = olderInRange(topic, start, untilMs, includesAborted)
      omittedCount = older.filter(isReadable).length
    }
  } else if (chosen.has('until')) {
    const until = variation.chance(0.1) ? BEYOND_END : offset
    isReversed = until < startOffsetOf(start)
    conditions.push({ args: [`--until=${until}`], matches: (each) => each.offset < until })
  }
  // A command that follows prints every new record.
  const known = new Set(topic.written)
  const addStart = ({ args, matches }: Condition): void =>
    void conditions.push({ args, matches: (each) => !known.has(each) || matches(each) })
  let position: TimePosition | undefined
  if (typeof start === 'number') {
    const args = [`--from=${timeArgument(cluster, start)}`]
    if (hasEndTime && !isByPosition)
      conditions.push({ args, matches: ({ timestamp }) => timestamp >= start })
    else {
      const firsts = firstRecordsAt(topic, start, chosen.has('uncommitted'))
      position = { timeMs: start, firsts, matchesOthers: allOf([...conditions]) }
      addStart({
        args,
        matches: (each) => each.offset >= (firsts[each.partition]?.offset ?? Infinity),
      })
    }
  } else if (start !== undefined) addStart(start)
  const args = conditions.flatMap((each) => each.args)
  const matches = allOf(conditions)
  const records = topic.written.filter(matches).sort(inLogOrder)
  const all = { args, matches, records, position, isReversed, matchesAnywhere, omittedCount }
  return withLimit({ ...all, ...heldBack(topic, conditions) }, chosen, 1 + cluster.random.int(40))
}

const endPosition = (args: string[], ends: readonly (WrittenRecord | undefined)[]): Condition => ({
  args: [...args, '--by-position'],
  matches: ({ partition, offset }) => offset < (ends[partition]?.offset ?? Infinity),
})

function withLimit(all: Selection, chosen: ReadonlySet<OptionName>, count: number): Selection {
  const { args, records } = all
  if (chosen.has('last')) {
    const newest = inMergedOrder(records).slice(-count)
    return { ...all, args: [...args, `--last=${count}`], records: newest }
  }
  if (!chosen.has('max')) return all
  return { ...all, args: [...args, `--max=${count}`], records: records.slice(0, count) }
}

const allOf =
  (conditions: readonly Condition[]): Test =>
  (record) =>
    conditions.every((each) => each.matches(record))
