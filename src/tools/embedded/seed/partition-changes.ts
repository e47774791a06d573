import { samsaCommand, shellOption } from '../../../util/shell-quote.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import type { ShareGroupSeed } from './seed.ts'

/** A startup seed that fits the partition counts of the existing topics. */
export interface FittedSeed {
  readonly seed: LoadedSeed
  /** Topics that lack partitions. Their records and groups wait for a start at which they have them. */
  readonly deferred: readonly string[]
  readonly warnings: readonly string[]
}

/**
 * Keeps the partition counts of existing topics, because a change moves keys or deletes records.
 *
 * @param counts the partition count of each existing topic
 * @param address the broker's address, for the suggested commands
 */
export function keepPartitionCounts(
  seed: LoadedSeed,
  counts: ReadonlyMap<string, number>,
  address: () => string,
): FittedSeed {
  const topics = new Map(Object.entries(seed.topics ?? {}))
  const deferred: string[] = []
  const warnings: string[] = []
  for (const [name, topic] of topics) {
    const [existing, wanted] = [counts.get(name), topic?.partitions]
    if (existing === undefined || wanted === undefined || wanted === existing) continue
    topics.set(name, { ...topic, partitions: existing })
    if (wanted > existing) deferred.push(name)
    const bootstrap = shellOption('--bootstrap', address())
    const advice =
      wanted > existing
        ? `To add partitions, run: ${samsaCommand('topics alter', [name], [`--partitions ${wanted}`, bootstrap])}`
        : `To delete the topic and its records, so that the next start recreates it, run: ${samsaCommand('topics delete', [name], [bootstrap])}`
    warnings.push(
      `Topic ${name} keeps its partition count of ${existing}, although the seed specifies ${wanted}. ${advice}`,
    )
  }
  const withoutDeferred = <T extends ShareGroupSeed>(groups: Readonly<Record<string, T>> = {}) =>
    Object.fromEntries(
      Object.entries(groups).filter(
        ([, { offsets }]) => !Object.keys(offsets ?? {}).some((name) => deferred.includes(name)),
      ),
    )
  const fitted = {
    ...seed,
    topics: Object.fromEntries(topics),
    groups: withoutDeferred(seed.groups),
    shareGroups: withoutDeferred(seed.shareGroups),
  }
  return { seed: fitted, deferred, warnings }
}
