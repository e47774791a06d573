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
 * Resets each such config that an earlier project file has set, if the current seeds omit it.
 * @param otherSeeds those of the command line, which follow the project's
 * @returns a message for each
 */
export async function liftSeededLimits(
  running: LocalBrokers,
  projectSeeds: readonly LoadedSeed[],
  otherSeeds: readonly LoadedSeed[],
): Promise<readonly string[]> {
  const { metadata, config } = running.services
  const defaults = config.topicConfig(new Map())
  const own = new DeclaredState(projectSeeds).topics
  const other = new DeclaredState(otherSeeds).topics
  const record = new SeedRecord(running)
  const messages: string[] = []
  for (const [topic, seeded] of record.history?.topics ?? []) {
    if (metadata.topicsByName.get(topic)?.id !== seeded.id) continue
    const names = new Set([
      ...(seeded.projectConfigs ?? []),
      ...(own.get(topic)?.configs.keys() ?? []),
    ])
    seeded.projectConfigs = [...names].filter((name) => !other.get(topic)?.configs.has(name))
    for (const [name, value] of seeded.configs) {
      const isLeftover =
        seeded.projectConfigs.includes(name) &&
        !own.get(topic)?.configs.has(name) &&
        metadata.configs(ConfigResourceType.TOPIC, topic).get(name) === value
      if (!isLeftover || !isStricterLimit(name, value, `${defaults.text(name)}`)) continue
      await new Admin(() => running).setTopicConfigs(topic, new Map(), [name])
      messages.push(
        `Removed ${name}=${value} from topic ${topic}, because the seed no longer sets it. The default is ${defaults.text(name)}`,
      )
    }
  }
  record.trySave(running.services.logger)
  return messages
}
