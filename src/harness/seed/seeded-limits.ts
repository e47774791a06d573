// Removes the retention limits that the seed of another branch has left on a topic.

import { Admin } from '../../admin/admin.js'
import { ConfigResourceType } from '../../metadata/config/resource.js'
import type { LocalBrokers } from '../../observe/local-broker.js'
import { DeclaredState } from './declared-state.js'
import type { LoadedSeed } from './loaded-seed.js'
import { SeedRecord } from './seed-record.js'

const LIMITS: readonly string[] = ['retention.ms', 'retention.bytes']

const limitOf = (value: string): number => (Number(value) < 0 ? Infinity : Number(value))

/** Tests whether a topic config deletes records that the broker's default retains. */
export const isStricterLimit = (name: string, value: string, defaultValue: string): boolean =>
  LIMITS.includes(name) && limitOf(value) < limitOf(defaultValue)

/**
 * Resets each such config that an earlier seed has set, if the current seeds omit it.
 * @returns a message for each
 */
export async function liftSeededLimits(
  running: LocalBrokers,
  seeds: readonly LoadedSeed[],
): Promise<readonly string[]> {
  const { metadata, config } = running.services
  const defaults = config.topicConfig(new Map())
  const declared = new DeclaredState(seeds).topics
  const messages: string[] = []
  for (const [topic, { id, configs }] of new SeedRecord(running).history?.topics ?? []) {
    if (metadata.topicsByName.get(topic)?.id !== id) continue
    for (const [name, value] of configs) {
      const isLeftover =
        !declared.get(topic)?.configs.has(name) &&
        metadata.configs(ConfigResourceType.TOPIC, topic).get(name) === value
      if (!isLeftover || !isStricterLimit(name, value, `${defaults.text(name)}`)) continue
      await new Admin(() => running).setTopicConfigs(topic, new Map(), [name])
      messages.push(
        `Removed ${name}=${value} from topic ${topic}, because the seed no longer sets it. The default is ${defaults.text(name)}`,
      )
    }
  }
  return messages
}
