import { authorizerConfigs } from './authorizer-configs.js'
import { brokerConfigs } from './broker-configs.js'
import { isProviderSetting } from './config-providers.js'
import { nearestName } from './nearest-name.js'
import { samsaConfigs } from './samsa-configs.js'
import { type TopicConfigName, topicConfigSynonyms, withoutListenerPrefix } from './synonyms.js'

const TABLES: readonly object[] = [brokerConfigs, authorizerConfigs, samsaConfigs]

/** Those that no configuration of a node has. */
export const unknownNames = (names: readonly string[]): string[] =>
  names.filter(
    (name) =>
      !isKnown(name) && !isProviderSetting(name) && !isKnownOfListener(withoutListenerPrefix(name)),
  )

const isKnown = (name: string): boolean => TABLES.some((table) => Object.hasOwn(table, name))

/** With a SASL mechanism before it or without, e.g. `plain.sasl.jaas.config`. */
const isKnownOfListener = (name: string | undefined): boolean =>
  name !== undefined && (isKnown(name) || isKnown(name.slice(name.indexOf('.') + 1)))

/** Says of names that no configuration of a node has which ones may be meant. */
export function unknownNamesText(names: readonly string[]): string {
  const all = names.map((name) => {
    const meant = nearestConfigName(name)
    return meant === undefined ? name : `${name} (did you mean ${meant}?)`
  })
  return `no such configuration: ${all.join(', ')}`
}

/** Of a topic's configuration, the one that all topics take it from; otherwise the most similar name. */
export function nearestConfigName(name: string): string | undefined {
  const ofTopics = topicConfigSynonyms[name as TopicConfigName]
  if (ofTopics !== undefined) return ofTopics
  return nearestName(name.toLowerCase().replace(/[_-]/g, '.'), TABLES.flatMap(Object.keys))
}
