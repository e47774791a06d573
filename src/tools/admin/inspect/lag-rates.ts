// Measures how a group's lag changes, and how fast its offsets and the ends of its partitions advance.

import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'

/** A shorter time in ms between two commits gives no reliable rate. */
const MIN_SPAN_MS = 4000
/** The time in ms without a commit that is worth reporting. It is twice the default commit interval. */
const QUIET_MS = 10_000
/** Rates that differ by less than this fraction count as equal. */
const TOLERANCE = 0.1
/** A member with less than this fraction of the largest member's lag does not decide the trend. */
const MIN_LAG_SHARE = 0.2

/** A group's position in a partition. */
export interface LagRow extends TopicPartition {
  /** The member id, or null. */
  readonly owner: string | null
  /** The committed offset, or else the offset at which the member started. It can precede the log start. */
  readonly position: number
  /** 0 if no record after the position is readable. */
  readonly lag: number
  /** Whether the real position can be lower, because the member has not committed and its start is unknown. */
  readonly isEstimate?: boolean
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
}

interface Sample {
  readonly atMs: number
  /** In the order of the rows. */
  readonly positions: Float64Array
  readonly ends: Float64Array
  readonly lags: Float64Array
}

/** The sums of one sample over some partitions. */
interface Point {
  readonly atMs: number
  readonly position: number
  readonly end: number
  readonly lag: number
  /** The offsets that were produced since the previous sample. */
  readonly arrived: number
}

/** The change of a lag between two commits. */
export interface LagChange {
  readonly from: number
  readonly to: number
  readonly periodMs: number
}

/** The recent progress in some partitions. Rates are in offsets per second. */
interface Progress {
  readonly hasCommits: boolean
  /** The time for which they have had a lag and no commit, or 0 while that is usual for them. */
  readonly quietMs: number
  readonly producedPerSecond: number
  /** These two are null without two commits that are far enough apart. */
  readonly consumedPerSecond: number | null
  readonly change: LagChange | null
}

export interface LagTrend {
  /**
   * - `unknown`: the time was too short, or a lagging member commits too rarely.
   * - `no-commits`: a lagging member has not committed progress recently.
   * - `growing`: the lag of at least one member has grown.
   */
  readonly kind: 'unknown' | 'no-commits' | 'growing' | 'steady' | 'shrinking'
  readonly watchedMs: number
  /** Offsets per second in the whole group. */
  readonly producedPerSecond: number | null
  readonly consumedPerSecond: number | null
  /** The time until the slowest member has no lag, if the lag is shrinking. */
  readonly remainingMs: number | null
  /** The lag of the slowest member, if it is growing, steady or shrinking. */
  readonly change: LagChange | null
  /** With `no-commits`, the time for which that member has had a lag and no commit. */
  readonly quietMs: number | null
  /** The number of members with partitions. Partitions without an owner count as one. */
  readonly consumers: number
}

/** The latest samples of one group. A change of its partitions or owners, or a rewind, discards them. */
export class OffsetSamples {
  #samples: readonly Sample[] = []
  #indexes = new Map<string, number>()
  #owners: readonly (string | null)[] = []
  private readonly maxSamples: number
  private readonly minPeriodMs: number

  /** @param minPeriodMs the shortest period for a trend, if the samples cover it (default: all samples) */
  constructor(maxSamples: number, minPeriodMs = Infinity) {
    this.maxSamples = maxSamples
    this.minPeriodMs = minPeriodMs
  }

  get watchedMs(): number {
    return this.#samples.length === 0 ? 0 : this.#samples.at(-1)!.atMs - this.#samples[0]!.atMs
  }

  /** @param atMs a monotonic time */
  add(rows: readonly LagRow[], atMs: number): void {
    const last = this.#samples.at(-1)
    const continues = (row: LagRow, i: number): boolean =>
      this.#indexes.get(partitionName(row)) === i &&
      this.#owners[i] === row.owner &&
      row.position >= last!.positions[i]!
    if (last?.positions.length !== rows.length || !rows.every(continues)) {
      this.#samples = []
      this.#indexes = new Map(rows.map((row, i) => [partitionName(row), i]))
      this.#owners = rows.map(({ owner }) => owner)
    }
    const positions = Float64Array.from(rows, ({ position }) => position)
    const ends = Float64Array.from(rows, ({ highWatermark }) => highWatermark)
    const lags = Float64Array.from(rows, ({ lag }) => lag)
    this.#samples = [...this.#samples, { atMs, positions, ends, lags }].slice(-this.maxSamples)
  }

  /** Returns undefined without two samples of all these partitions. */
  progressOf(rows: readonly TopicPartition[]): Progress | undefined {
    const indexes = rows.map((row) => this.#indexes.get(partitionName(row)))
    if (this.watchedMs === 0 || indexes.includes(undefined)) return undefined
    const sum = (offsets: Float64Array): number => total(indexes, (i) => offsets[i!]!)
    const points = this.#samples.map(({ atMs, positions, ends, lags }, i): Point => {
      const arrived = sum(ends) - sum(this.#samples[i - 1]?.ends ?? ends)
      return { atMs, position: sum(positions), end: sum(ends), lag: sum(lags), arrived }
    })
    return progressIn(points, this.minPeriodMs)
  }
}

function progressIn(points: readonly Point[], minPeriodMs: number): Progress {
  // A lag rises between two commits, so only its values at the commits are comparable.
  const commits = points.filter(({ position }, i) => i > 0 && position > points[i - 1]!.position)
  const common = { hasCommits: commits.length > 0, quietMs: quietTime(points, commits) }
  const last = commits.at(-1)
  const first = last && (commits.findLast((each) => differs(each, last, minPeriodMs)) ?? commits[0])
  if (!first || !last || last.atMs - first.atMs < MIN_SPAN_MS) {
    const producedPerSecond = rateOf('end', points[0]!, points.at(-1)!)
    return { ...common, producedPerSecond, consumedPerSecond: null, change: null }
  }
  return {
    ...common,
    producedPerSecond: rateOf('end', first, last),
    consumedPerSecond: rateOf('position', first, last),
    change: { from: first.lag, to: last.lag, periodMs: Math.round(last.atMs - first.atMs) },
  }
}

/** Whether two lags differ by more than the records that can have arrived between a commit and its sample. */
const differs = (first: Point, last: Point, minPeriodMs: number): boolean =>
  last.atMs - first.atMs >= minPeriodMs &&
  Math.abs(last.lag - first.lag) > Math.max(first.arrived, last.arrived)

const rateOf = (offset: 'end' | 'position', first: Point, last: Point): number =>
  ((last[offset] - first[offset]) * 1000) / (last.atMs - first.atMs)

function quietTime(points: readonly Point[], commits: readonly Point[]): number {
  const lagging = points[points.findLastIndex(({ lag }) => lag === 0) + 1]
  if (lagging === undefined) return 0
  const [last, previous] = [commits.at(-1), commits.at(-2)]
  const quietMs = points.at(-1)!.atMs - Math.max(lagging.atMs, last?.atMs ?? -Infinity)
  // A longer interval that began without a lag was only idle.
  const intervalMs = last && previous?.lag ? last.atMs - previous.atMs : 0
  return quietMs >= Math.max(QUIET_MS, 1.5 * intervalMs) ? Math.round(quietMs) : 0
}

export const total = <T>(items: readonly T[], amountOf: (item: T) => number): number =>
  items.reduce((sum, each) => sum + amountOf(each), 0)

interface MemberProgress extends Progress {
  readonly lag: number
}

const NO_TREND = { consumedPerSecond: null, remainingMs: null, change: null, quietMs: null }

/** Judges each member separately, because a fast one cannot help a slow one. */
export function trendOf(rows: readonly LagRow[], samples: OffsetSamples | undefined): LagTrend {
  const byOwner = [...Map.groupBy(rows, ({ owner }) => owner).values()]
  const watch = { watchedMs: Math.round(samples?.watchedMs ?? 0), consumers: byOwner.length }
  if (samples?.progressOf(rows) === undefined)
    return { kind: 'unknown', ...watch, producedPerSecond: null, ...NO_TREND }
  const members = byOwner.map(
    (own): MemberProgress => ({ ...samples.progressOf(own)!, lag: total(own, ({ lag }) => lag) }),
  )
  const producedPerSecond = total(members, (each) => each.producedPerSecond)
  const unknown = { ...watch, producedPerSecond, ...NO_TREND }
  const maxLag = Math.max(...members.map(({ lag }) => lag))
  const behind = members.filter(({ lag }) => lag >= maxLag * MIN_LAG_SHARE)
  const quietMs = Math.max(...behind.map((each) => each.quietMs))
  if (quietMs > 0) return { kind: 'no-commits', ...unknown, quietMs }
  if (behind.some(({ change }) => change === null)) return { kind: 'unknown', ...unknown }
  // A member with little lag consumes what arrives.
  const consumedPerSecond = total(members, (each) =>
    behind.includes(each) ? each.consumedPerSecond! : each.producedPerSecond,
  )
  const gainPerLag = (each: MemberProgress): number => gainOf(each) / Math.max(1, each.lag)
  const slowest = behind.reduce((a, b) => (gainPerLag(b) < gainPerLag(a) ? b : a))
  const measured = { ...unknown, consumedPerSecond, change: slowest.change }
  const gain = gainOf(slowest)
  if (gain <= 0) return { kind: gain < 0 ? 'growing' : 'steady', ...measured }
  return { kind: 'shrinking', ...measured, remainingMs: Math.round((slowest.lag * 1000) / gain) }
}

/** Returns the offsets per second by which a lag shrinks. */
function gainOf({ producedPerSecond, change }: Progress): number {
  const gain = ((change!.from - change!.to) * 1000) / change!.periodMs
  return Math.abs(gain) <= TOLERANCE * producedPerSecond ? 0 : gain
}
