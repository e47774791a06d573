import { OffsetSamples } from '../../../admin/inspect/lag-rates.ts'
import type { GroupDetail, ReadPartition } from './group-detail.ts'
import { totalLag } from './group-lag.ts'
import { lagRows } from './lag-rows.ts'

export const HISTORY_MS = 10 * 60_000
/** The lag is compared between three periods of this length. */
const PERIOD_MS = 30_000
export const GROWTH_MS = 3 * PERIOD_MS
const MIN_GROWTH = 10
/** The number of samples by partition, which cover about 90 s. */
const OFFSET_SAMPLES = 20
const MIN_TREND_MS = 10_000

export interface LagPoint {
  readonly atMs: number
  readonly lag: number
}

interface Sample extends LagPoint {
  /** The lag without the records that an open transaction holds back. */
  readonly backlog: number
  /** The sum of the last stable offsets. */
  readonly end: number
}

/** The recent progress of one group. All times are monotonic, in ms. */
export class LagHistory {
  /** The start of the current growth of the lag, if any. */
  growingSince: LagPoint | undefined
  /** The time of the latest sample, also if its lag was unknown. */
  sampledMs = Number.NEGATIVE_INFINITY
  readonly offsets = new OffsetSamples(OFFSET_SAMPLES, MIN_TREND_MS)
  #samples: readonly Sample[] = []
  /** Earlier samples do not count for a growth. */
  #startMs = 0
  #peak = 0
  #isEmpty = true

  get points(): readonly LagPoint[] {
    return this.#samples.map(({ atMs, lag }) => ({ atMs, lag }))
  }

  add({ members, partitions }: Pick<GroupDetail, 'members' | 'partitions'>, atMs: number): void {
    this.sampledMs = atMs
    this.offsets.add(lagRows(partitions), atMs)
    // A consumer that starts is not responsible for the earlier lag, nor one that stops for the later.
    if (this.#isEmpty !== (members.length === 0)) this.#restart(atMs)
    this.#isEmpty = members.length === 0
    // A group retains the offsets of topics that it no longer subscribes to.
    const topics = new Set(members.flatMap(({ subscription }) => subscription))
    const consumed = partitions.filter(
      ({ topic, owner }) => topics.size === 0 || topics.has(topic) || owner !== null,
    )
    // A partition without a commit must not hide a growth in the others.
    const lag = totalLag(partitions.filter(({ isStartUnknown }) => !isStartUnknown))
    if (lag === null) {
      this.growingSince = undefined
      return
    }
    const committed = consumed.filter((each) => each.committed !== null)
    const backlog = committed.reduce((sum, each) => sum + backlogOf(each), 0)
    const end = committed.reduce((sum, each) => sum + (each.lastStableOffset ?? 0), 0)
    const sample = { atMs, lag, backlog, end }
    this.#samples = [...this.#samples.filter((each) => atMs - each.atMs < HISTORY_MS), sample]
    this.#updateGrowth(sample)
  }

  #restart(atMs: number): void {
    this.growingSince = undefined
    this.#startMs = atMs
  }

  /** Each commit lowers the lag, so a growth ends only when the lag has halved. */
  #updateGrowth({ backlog, atMs }: Sample): void {
    if (this.growingSince === undefined) {
      this.growingSince = growthStart(
        this.#samples.filter((each) => each.atMs >= this.#startMs),
        atMs,
      )
      this.#peak = backlog
      return
    }
    this.#peak = Math.max(this.#peak, backlog)
    if (backlog < this.#peak / 2 || backlog <= this.growingSince.lag) {
      this.growingSince = undefined
      this.#startMs = atMs
    }
  }
}

function backlogOf({
  lag,
  committed,
  logStartOffset = 0,
  lastStableOffset = 0,
}: ReadPartition): number {
  const readable = lastStableOffset - Math.max(committed ?? 0, logStartOffset)
  return Math.max(0, Math.min(lag ?? readable, readable))
}

const positionOf = ({ end, backlog }: Sample): number => end - backlog

/** Compares the lowest lag of each period, because a healthy lag also rises between commits. */
function growthStart(samples: readonly Sample[], nowMs: number): LagPoint | undefined {
  if (nowMs - samples[0]!.atMs < GROWTH_MS) return undefined
  const periods = [2, 1, 0].map((age) =>
    samples.filter(({ atMs }) => Math.floor((nowMs - atMs) / PERIOD_MS) === age),
  )
  const [first, second, third] = periods.map(
    (period) => period.toSorted((a, b) => a.backlog - b.backlog)[0],
  )
  if (first === undefined || second === undefined || third === undefined) return undefined
  // A consumer that has paused, or that commits rarely, is not slow.
  if (positionOf(samples.at(-1)!) <= positionOf(second)) return undefined
  const isRising = first.backlog < second.backlog && second.backlog < third.backlog
  // A consumer that keeps up can trail by the records of one commit interval.
  const produced = samples.at(-1)!.end - periods[1]!.at(-1)!.end
  const isBehind = produced > 0 && third.backlog > produced / 3
  if (!isRising || !isBehind || third.backlog - first.backlog < MIN_GROWTH) return undefined
  return { atMs: first.atMs, lag: first.backlog }
}
