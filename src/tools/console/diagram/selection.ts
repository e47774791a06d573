import { isInternalTopic } from '../../../broker/internal-topic.ts'
import { listed } from '../../../util/format.ts'
import { badRequest } from '../../http/http-error.ts'
import type { LocalCluster } from './local-cluster.ts'
import { RecentMap } from './recent-map.ts'
import type { TopicLayout } from './remote-cluster.ts'

const MAX_CHOSEN_TOPICS = 8
const MAX_BUSIEST_TOPICS = 3
const MAX_PARTITIONS = 24
/** Time in ms for which the busiest topics and partitions stay selected, so that the picture is steady. */
const HOLD_MS = 5000
const MAX_HELD = 32

export interface Selection {
  /** Partition indexes by topic name. */
  readonly partitions: ReadonlyMap<string, readonly number[]>
  readonly notes: readonly string[]
}

/** The chosen topics, each with its chosen partitions, if any. */
export type Choice = ReadonlyMap<string, readonly number[]>

/** Parses a list such as `orders:42, payments`. @throws HttpError */
export function parseChoice(text: string): Choice {
  const choice = new Map<string, number[]>()
  for (const entry of text.match(/[^\s,]+/g) ?? []) {
    const [, topic, index] = /^([^:]+)(?::(\d+))?$/.exec(entry) ?? []
    if (!topic) throw badRequest(`Invalid topic '${entry}': expected TOPIC or TOPIC:PARTITION`)
    choice.set(topic, (choice.get(topic) ?? []).concat(index ? Number(index) : []))
  }
  if (choice.size <= MAX_CHOSEN_TOPICS) return choice
  throw badRequest(
    `The diagram shows at most ${MAX_CHOSEN_TOPICS} topics, but ${choice.size} were chosen`,
  )
}

/** Divides the partitions that are drawn among topics. A small topic leaves the rest of its share to the others. */
function limitPerTopic(counts: readonly number[]): number {
  const total = (limit: number): number =>
    counts.reduce((sum, count) => sum + Math.min(count, limit), 0)
  let limit = MAX_PARTITIONS
  while (total(limit) > MAX_PARTITIONS) limit--
  return limit
}

/** Selects the few partitions that are drawn. */
export class PartitionSelector {
  #busiest: readonly string[] = []
  #rankedMs = -Infinity
  readonly #held = new RecentMap<string, { indexes: readonly number[]; atMs: number }>(MAX_HELD)
  private readonly local: LocalCluster | undefined
  private readonly activityOf: (topic: string, partition?: number) => number

  constructor(
    local: LocalCluster | undefined,
    activityOf: (topic: string, partition?: number) => number,
  ) {
    this.local = local
    this.activityOf = activityOf
  }

  /** @param choice empty selects the busiest topics */
  select(topics: ReadonlyMap<string, TopicLayout>, choice: Choice, nowMs: number): Selection {
    const chosen = [...choice.keys()]
    const notes: string[] = []
    let names: readonly string[] = chosen.filter((name) => topics.has(name))
    const missing = chosen.filter((name) => !topics.has(name))
    if (missing.length > 0) notes.push(`No such topic yet: ${listed(missing)}.`)
    if (chosen.length === 0) {
      const all = [...topics.keys()].filter((name) => !isInternalTopic(name))
      names = all.length > MAX_BUSIEST_TOPICS ? this.#rank(all, nowMs) : all.sort()
      if (all.length > names.length)
        notes.push(`Showing the ${names.length} busiest of ${all.length} topics.`)
    }
    const limit = limitPerTopic(names.map((name) => topics.get(name)!.partitions.size))
    const entries = names.map((name) => {
      const all = [...topics.get(name)!.partitions.keys()].sort((a, b) => a - b)
      const wanted = choice.get(name) ?? []
      const absent = wanted.filter((index) => !all.includes(index))
      if (absent.length > 0) notes.push(`${name} has no partition ${listed(absent.map(String))}.`)
      const known = all.filter((index) => wanted.includes(index))
      const shown = this.#preferActive(
        topics.get(name)!,
        known.length > 0 ? known : all,
        limit,
        nowMs,
      )
      if (shown.length < all.length)
        notes.push(`Showing ${shown.length} of the ${all.length} partitions of ${name}.`)
      return [name, shown] as const
    })
    return { partitions: new Map(entries), notes }
  }

  /** Ranks partitions like topics. Those that replace others come first, and the rest keep their order. */
  #preferActive(
    { name, id }: TopicLayout,
    all: readonly number[],
    limit: number,
    nowMs: number,
  ): readonly number[] {
    if (all.length <= limit) return all
    const services = this.local?.services ?? []
    const sizeOf = (index: number) =>
      Math.max(0, ...services.map(({ logs }) => logs.log(name, index)?.size ?? 0))
    const used = all.filter((index) => sizeOf(index) > 0 || this.activityOf(name, index) > 0)
    if (used.length <= limit) return used.length > 0 ? used : all.slice(0, limit)
    const key = `${id}/${limit}/${all}`
    const { indexes: held = used.slice(0, limit), atMs = -Infinity } = this.#held.get(key) ?? {}
    if (nowMs - atMs < HOLD_MS) return held
    const best = used
      .map((index) => {
        const score = this.activityOf(name, index) * (held.includes(index) ? 2 : 1)
        return { index, score, size: sizeOf(index) }
      })
      .sort((a, b) => b.score - a.score || b.size - a.size)
      .slice(0, limit)
      .map(({ index }) => index)
    const indexes = best.sort((a, b) => held.indexOf(a) - held.indexOf(b))
    this.#held.set(key, { indexes, atMs: nowMs })
    return indexes
  }

  /** Ranks by recent requests, then by size. */
  #rank(all: readonly string[], nowMs: number): readonly string[] {
    const held = this.#busiest
    if (nowMs - this.#rankedMs < HOLD_MS && held.every((name) => all.includes(name))) return held
    const sizes = new Map<string, number>()
    for (const { logs } of this.local?.services ?? []) {
      for (const { topic, size } of logs.logs()) sizes.set(topic, (sizes.get(topic) ?? 0) + size)
    }
    this.#rankedMs = nowMs
    this.#busiest = all
      // A topic must be twice as busy as a selected one to replace it.
      .map((name) => ({
        name,
        score: this.activityOf(name) * (held.includes(name) ? 2 : 1),
        size: sizes.get(name) ?? 0,
      }))
      .sort((a, b) => b.score - a.score || b.size - a.size || (a.name < b.name ? -1 : 1))
      .slice(0, MAX_BUSIEST_TOPICS)
      .map(({ name }) => name)
      .sort()
    return this.#busiest
  }
}
