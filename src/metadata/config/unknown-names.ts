import { authorizerConfigs, brokerConfigs, samsaConfigs } from './broker-configs.ts'
import { isProviderSetting } from './config-providers.ts'
import { nearestName } from './nearest-name.ts'
import { type TopicConfigName, topicConfigSynonyms, withoutListenerPrefix } from './synonyms.ts'

const TABLES: readonly object[] = [brokerConfigs, authorizerConfigs, samsaConfigs]

/** Returns the names that are not node settings. */
export const unknownNames = (names: readonly string[]): string[] =>
  names.filter(
    (name) =>
      !isKnown(name) &&
      !isProviderSetting(name) &&
      !isKnownListenerSetting(withoutListenerPrefix(name)),
  )

const isKnown = (name: string): boolean => TABLES.some((table) => Object.hasOwn(table, name))

/** Accepts an optional SASL mechanism prefix, as in `plain.sasl.jaas.config`. */
const isKnownListenerSetting = (name: string | undefined): boolean =>
  name !== undefined && (isKnown(name) || isKnown(name.slice(name.indexOf('.') + 1)))

/** Formats a message that lists unknown settings, with suggestions. */
export function unknownNamesText(names: readonly string[]): string {
  const all = names.map((name) => {
    const meant = nearestConfigName(name)
    return meant === undefined ? name : `${name} (did you mean ${meant}?)`
  })
  return `Unknown configuration: ${all.join(', ')}`
}

/** Returns the broker equivalent of a topic setting, or else the most similar node setting. */
export function nearestConfigName(name: string): string | undefined {
  const ofTopics = topicConfigSynonyms[name as TopicConfigName]
  if (ofTopics !== undefined) return ofTopics
  return nearestName(name.toLowerCase().replace(/[_-]/g, '.'), TABLES.flatMap(Object.keys))
}
