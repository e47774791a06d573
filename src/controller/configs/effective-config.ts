import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import { reasonToIgnore } from '../../metadata/config/dynamic-entries.ts'
import { formatValue } from '../../metadata/config/parse.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { brokerConfigSynonyms, type TopicConfigName } from '../../metadata/config/synonyms.ts'
import type { MetadataImage } from '../../metadata/image.ts'

/** Kafka's `DescribeConfigsResponse.ConfigSource`. */
const Source = {
  TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
} as const

export interface EffectiveConfig {
  readonly name: string
  readonly value: string | null
  readonly source: number
}

/** Converts a broker config in hours or minutes to milliseconds, the unit of topic configs. */
function inMilliseconds(name: string, value: string): string {
  if (name.endsWith('.hours')) return String(BigInt(value.trim()) * 3_600_000n)
  if (name.endsWith('.minutes')) return String(BigInt(value.trim()) * 60_000n)
  return value
}

/**
 * Resolves a topic config (Kafka's `KafkaConfigSchema.resolveEffectiveTopicConfig`). In order of
 * precedence: the topic override, the per-broker config, the cluster default, the static config.
 */
export function effectiveTopicConfig(
  name: TopicConfigName,
  overrides: ReadonlyMap<string, string>,
  image: MetadataImage,
  config: BrokerConfig,
): EffectiveConfig {
  const own = overrides.get(name)
  if (own !== undefined) return { name, value: own, source: Source.TOPIC }
  const stored = (resourceName: string) => (brokerName: string) => {
    const text = image.configs(ConfigResourceType.BROKER, resourceName).get(brokerName)
    if (text === undefined) return undefined
    return reasonToIgnore(config.table, resourceName, brokerName, text) ? undefined : text
  }
  const layers = [
    [Source.DYNAMIC_BROKER, stored(String(config.nodeId))],
    [Source.DYNAMIC_DEFAULT_BROKER, stored('')],
    [Source.STATIC_BROKER, (brokerName: string) => config.originals.get(brokerName)],
  ] as const
  const key = config.topicTable[name]
  const synonym = key.inherits
  for (const [source, textOf] of synonym ? layers : []) {
    for (const brokerName of brokerConfigSynonyms(synonym!)) {
      const value = textOf(brokerName)
      if (value !== undefined) return { name, value: inMilliseconds(brokerName, value), source }
    }
  }
  return { name, value: formatValue(key.defaultValue ?? null, key.type), source: Source.DEFAULT }
}

/** Resolves all topic configs, sorted by name. Internal ones are included only if overridden. */
export function effectiveTopicConfigs(
  overrides: ReadonlyMap<string, string>,
  image: MetadataImage,
  config: BrokerConfig,
): EffectiveConfig[] {
  const names = Object.keys(config.topicTable).sort() as TopicConfigName[]
  const shown = names.filter((name) => !config.topicTable[name].internal || overrides.has(name))
  return shown.map((name) => effectiveTopicConfig(name, overrides, image, config))
}
