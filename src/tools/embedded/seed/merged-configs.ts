// A start changes the configs of a topic that has had records once, after all seeds.

import { type LoadedSeed, locateIn } from './loaded-seed.ts'
import type { TopicSeed } from './seed.ts'

export interface MergedConfigs {
  readonly configs: NonNullable<TopicSeed['configs']>
  /** Adds the file of the last seed that sets a config which the message names. */
  readonly locate: (message: string) => string
}

/** Returns the configs of those topics that a seed configures. */
export function mergeConfigs(
  seeds: readonly LoadedSeed[],
  topics: ReadonlySet<string>,
): ReadonlyMap<string, MergedConfigs> {
  const merged = new Map<string, MergedConfigs>()
  for (const topic of topics) {
    const configsOf = (seed: LoadedSeed) => seed.topics?.[topic]?.configs ?? {}
    const namesOf = (seed: LoadedSeed) => Object.keys(configsOf(seed))
    const setting = seeds.filter((seed) => !seed.skipsExistingTopics && namesOf(seed).length > 0)
    if (setting.length === 0) continue
    const locate = (message: string): string => {
      const words = message.split(/[^\w.]+/)
      const named = setting.findLast((seed) => namesOf(seed).some((name) => words.includes(name)))
      return locateIn(named ?? setting.at(-1)!, { message })
    }
    merged.set(topic, { configs: Object.assign({}, ...setting.map(configsOf)), locate })
  }
  return merged
}

/** Returns a seed's topics without the configs that are merged. */
export function withoutMergedConfigs(
  { topics = {} }: LoadedSeed,
  merged: ReadonlyMap<string, MergedConfigs>,
): Record<string, TopicSeed | null> {
  return Object.fromEntries(
    Object.entries(topics).map(([name, seed]) => [
      name,
      merged.has(name) ? { ...seed, configs: {} } : seed,
    ]),
  )
}
