import type { Problem } from '../../../util/key-path.js'
import { configTexts } from '../../admin/config-texts.js'
import { type Expiry, keepingConfigs, refuseExpiries } from '../../record-io/write/expiry.js'
import type { TopicSeed } from './seed.js'

interface TopicOrigin {
  /** Whether the seeds create the topic. */
  readonly isNew: boolean
  /** The names of the configs that they set. */
  readonly seeded: ReadonlySet<string>
}

/** Keeps the next retention check from undoing a seed, unless the seed itself sets the limit. */
export class SeedRetention {
  /** The records that expire by the seed's own configs. */
  readonly warnings: Problem[] = []
  readonly #added = new Map<string, Record<string, string>>()

  /** @throws TypeError if an existing topic would delete the records */
  add(topic: string, expiries: readonly Expiry[], { isNew, seeded }: TopicOrigin): void {
    this.warnings.push(...expiries.filter(({ config }) => seeded.has(config)))
    const unintended = expiries.filter(({ config }) => !seeded.has(config))
    if (isNew) this.#added.set(topic, keepingConfigs(unintended))
    else {
      refuseExpiries(unintended, (settings) => [
        `To keep the records, set ${settings.join(' and ')} in the seed's configs of that topic`,
      ])
    }
  }

  /** Returns the configs of a topic's seed, and those that keep its records. */
  configsOf(topic: string, seed: TopicSeed | null): ReadonlyMap<string, string> {
    return configTexts({ ...seed?.configs, ...this.#added.get(topic) })
  }
}
