// Merges the configs that several startup seeds set for one topic. A value that a later seed replaces is never
// in effect. A higher retention limit is applied first, because the broker's default could delete records while
// the seeds load. A lower one is applied last, so that a failed start does not leave it.

import { type LoadedSeed, locateIn } from './loaded-seed.js'
import { isRetentionLimit } from './retention-change.js'
import type { TopicSeed } from './seed.js'

export interface MergedConfigs {
  readonly configs: NonNullable<TopicSeed['configs']>
  /** Adds the file of the last seed that sets a config which the message names. */
  readonly locate: (message: string) => string
}

/** Returns the configs of those topics that more than one seed configures. */
export function mergeConfigs(
  seeds: readonly LoadedSeed[],
  topics: ReadonlySet<string>,
): ReadonlyMap<string, MergedConfigs> {
  const merged = new Map<string, MergedConfigs>()
  for (const topic of topics) {
    const configsOf = (seed: LoadedSeed) => seed.topics?.[topic]?.configs ?? {}
    const namesOf = (seed: LoadedSeed) => Object.keys(configsOf(seed))
    const setting = seeds.filter((seed) => !seed.skipsExistingTopics && namesOf(seed).length > 0)
    if (setting.length < 2) continue
    const locate = (message: string): string => {
      const words = message.split(/[^\w.]+/)
      const named = setting.findLast((seed) => namesOf(seed).some((name) => words.includes(name)))
      return locateIn(named ?? setting.at(-1)!, { message })
    }
    merged.set(topic, { configs: Object.assign({}, ...setting.map(configsOf)), locate })
  }
  return merged
}

/** Returns a seed's topics. Of merged configs, they keep only the final values, and no retention limits. */
export function withOwnConfigs(
  { topics = {} }: LoadedSeed,
  merged: ReadonlyMap<string, MergedConfigs>,
): Record<string, TopicSeed | null> {
  return Object.fromEntries(
    Object.entries(topics).map(([topic, seed]) => {
      const final = merged.get(topic)?.configs
      if (final === undefined) return [topic, seed]
      const own = Object.entries(seed?.configs ?? {}).filter(
        ([name, value]) => !isRetentionLimit(name) && `${value}` === `${final[name]}`,
      )
      return [topic, { ...seed, configs: Object.fromEntries(own) }]
    }),
  )
}
