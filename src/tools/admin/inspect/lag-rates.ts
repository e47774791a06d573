// Measures how fast a group's offsets and the ends of its partitions advance.

import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'

/** A shorter time in ms between two commits gives no reliable rate. */
const MIN_SPAN_MS = 4000
/** The time in ms without a commit that is worth reporting. It is twice the default commit interval. */
export const QUIET_MS = 10_000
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
}

/** The progress in some partitions. Rates are in offsets per second. */
export interface Progress {
  readonly produced: number
  readonly producedPerSecond: number
  /** The number of samples in which a position has advanced. */
  readonly commits: number
  /** Null without two commits that are far enough apart. */
  readonly consumedPerSecond: number | null
}

export interface LagTrend {
  /**
   * - `unknown`: the time was too short, or a lagging member commits too rarely.
   * - `no-commits`: no lagging member has committed progress.
   * - `growing`: the lag of at least one member grows.
   */
  readonly kind: 'unknown' | 'no-commits' | 'growing' | 'steady' | 'shrinking'
  readonly watchedMs: number
  /** Offsets per second in the whole group. */
  readonly producedPerSecond: number | null
  readonly consumedPerSecond: number | null
  /** The time until the slowest member has no lag, if the lag is shrinking. */
  readonly remainingMs: number | null
}

/** The latest samples of one group. A change of its partitions or owners, or a rewind, discards them. */
export class OffsetSamples {
  #samples: readonly Sample[] = []
  #indexes = new Map<string, number>()
  #owners: readonly (string | null)[] = []
  private readonly maxSamples: number

  constructor(maxSamples: number) {
    this.maxSamples = maxSamples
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
    this.#samples = [...this.#samples, { atMs, positions, ends }].slice(-this.maxSamples)
  }

  /** Returns undefined without two samples of all these partitions. */
  progressOf(rows: readonly TopicPartition[]): Progress | undefined {
    const indexes = rows.map((row) => this.#indexes.get(partitionName(row)))
    if (this.watchedMs === 0 || indexes.includes(undefined)) return undefined
    const sum = (offsets: Float64Array): number => total(indexes, (i) => offsets[i!]!)
    const points = this.#samples.map(({ atMs, positions }) => ({ atMs, offset: sum(positions) }))
    // A position moves in steps, so only the time between two steps gives its rate.
    const steps = points.filter(({ offset }, i) => i > 0 && offset > points[i - 1]!.offset)
    const [first, last] = [steps[0], steps.at(-1)]
    const spanMs = first && last ? last.atMs - first.atMs : 0
    const produced = sum(this.#samples.at(-1)!.ends) - sum(this.#samples[0]!.ends)
    return {
      produced,
      producedPerSecond: (produced * 1000) / this.watchedMs,
      commits: steps.length,
      consumedPerSecond:
        spanMs < MIN_SPAN_MS ? null : ((last!.offset - first!.offset) * 1000) / spanMs,
    }
  }
}

export const total = <T>(items: readonly T[], amountOf: (item: T) => number): number =>
  items.reduce((sum, each) => sum + amountOf(each), 0)

interface MemberProgress extends Progress {
  readonly lag: number
}

/** Judges each member separately, because a fast one cannot help a slow one. */
export function trendOf(rows: readonly LagRow[], samples: OffsetSamples | undefined): LagTrend {
  const watchedMs = Math.round(samples?.watchedMs ?? 0)
  const all = samples?.progressOf(rows)
  const producedPerSecond = all?.producedPerSecond ?? null
  const unknown = { watchedMs, producedPerSecond, consumedPerSecond: null, remainingMs: null }
  if (samples === undefined || all === undefined) return { kind: 'unknown', ...unknown }
  const members = [...Map.groupBy(rows, ({ owner }) => owner).values()].map(
    (own): MemberProgress => ({ ...samples.progressOf(own)!, lag: total(own, ({ lag }) => lag) }),
  )
  const maxLag = Math.max(...members.map(({ lag }) => lag))
  const behind = members.filter(({ lag }) => lag >= maxLag * MIN_LAG_SHARE)
  const isQuiet = watchedMs >= QUIET_MS && behind.every(({ commits }) => commits === 0)
  if (isQuiet) return { kind: 'no-commits', ...unknown }
  if (behind.some(({ consumedPerSecond }) => consumedPerSecond === null))
    return { kind: 'unknown', ...unknown }
  // A member with little lag consumes what arrives.
  const consumedPerSecond = total(members, (each) =>
    behind.includes(each) ? each.consumedPerSecond! : each.producedPerSecond,
  )
  const rates = { ...unknown, consumedPerSecond }
  if (behind.some((each) => gainOf(each) < 0)) return { kind: 'growing', ...rates }
  if (behind.some((each) => gainOf(each) === 0)) return { kind: 'steady', ...rates }
  const remainingMs = Math.max(...behind.map((each) => (each.lag * 1000) / gainOf(each)))
  return { kind: 'shrinking', ...rates, remainingMs: Math.round(remainingMs) }
}

/** Returns the offsets per second by which a lag shrinks. */
function gainOf({ producedPerSecond, consumedPerSecond }: Progress): number {
  const gain = consumedPerSecond! - producedPerSecond
  return Math.abs(gain) <= TOLERANCE * producedPerSecond ? 0 : gain
}
