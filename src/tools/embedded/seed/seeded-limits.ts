// Removes the configs that delete records, and that the seed of another branch has left on a topic.

import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { Admin } from '../../admin/admin.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { DEFAULT_CLEANUP } from './cleanup-defaults.ts'
import { stricterConfigs } from './cleanup-settings.ts'
import { DeclaredState } from './declared-state.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import { SeedRecord } from './seed-record.ts'

/**
 * Resets the configs that an earlier project file has set, if the current seeds omit them and the defaults retain more.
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
    const current = metadata.configs(ConfigResourceType.TOPIC, topic)
    const leftovers = seeded.configs
      .filter(([name, value]) => name in DEFAULT_CLEANUP && current.get(name) === value)
      .map(([name]) => name)
      .filter((name) => seeded.projectConfigs!.includes(name) && !own.get(topic)?.configs.has(name))
    const lifted = liftable(running, current, leftovers)
    if (lifted.length === 0) continue
    for (const name of lifted) {
      messages.push(
        `Removed ${name}=${current.get(name)} from topic ${topic}, because the seed no longer sets it. The default is ${defaults.text(name)}`,
      )
    }
    await new Admin(() => running).setTopicConfigs(topic, new Map(), lifted)
  }
  record.trySave(running.services.logger)
  return messages
}

/** Returns all leftover configs if the topic retains more without them, or else those for which that holds alone. */
function liftable(
  { services }: LocalBrokers,
  configs: ReadonlyMap<string, string>,
  leftovers: readonly string[],
): readonly string[] {
  const retainsMoreWithout = (names: readonly string[]): boolean => {
    const others = new Map([...configs].filter(([name]) => !names.includes(name)))
    const isLenient = stricterConfigs(services, others, configs).length > 0
    return isLenient && stricterConfigs(services, configs, others).length === 0
  }
  if (retainsMoreWithout(leftovers)) return leftovers
  return leftovers.filter((name) => retainsMoreWithout([name]))
}
