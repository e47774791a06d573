import { configTexts } from '../../admin/config-texts.ts'
import { type Expiry, keepingConfigs, refuseExpiries } from '../../record-io/write/expiry.ts'
import type { TopicSeed } from './seed.ts'

interface TopicOrigin {
  /** Whether the seeds create the topic. */
  readonly isNew: boolean
  /** The names of the configs that they set. */
  readonly seeded: ReadonlySet<string>
}

/** Keeps the next retention check from undoing a seed. */
export class SeedRetention {
  readonly #added = new Map<string, Record<string, string>>()

  /** @throws TypeError if an existing topic, or a limit that the seeds set, would delete the records */
  add(topic: string, expiries: readonly Expiry[], { isNew, seeded }: TopicOrigin): void {
    const refused = expiries.filter(({ config }) => !isNew || seeded.has(config))
    refuseExpiries(refused, (settings) => [
      `To keep the records, set ${settings.join(' and ')} in the seed's configs of that topic`,
    ])
    this.#added.set(topic, keepingConfigs(expiries))
  }

  /** Returns the configs of a topic's seed, and those that keep its records. */
  configsOf(topic: string, seed: TopicSeed | null): ReadonlyMap<string, string> {
    return configTexts({ ...seed?.configs, ...this.#added.get(topic) })
  }
}
