import type { ConfigTable } from '../../../metadata/config/config-def.ts'
import { parseKey } from '../../../metadata/config/parse.ts'
import { schemaValidationConfigs } from '../../../metadata/config/schema-validation.ts'
import { topicConfigs } from '../../../metadata/config/topic-configs.ts'
import { listed } from '../../../util/format.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import { byName, type ConfigEntry, ConfigSource, visibleTopicConfigs } from '../../admin/configs.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import { hasInternalName, matchesTopicPattern } from '../../cluster-client/topic-selection.ts'

const KNOWN_CONFIGS: ConfigTable = { ...topicConfigs, ...schemaValidationConfigs }
const REPLICATION_CONFIG = /^min\.insync\.replicas$|\.replication\.throttled\.replicas$/
const HOURS_CONFIG = /^(retention|segment|segment\.jitter)\.ms$/
const TIERED_STORAGE_CONFIG = /^(remote|local)\./

interface CopiedTopic {
  readonly partitions: number
  readonly configs?: Readonly<Record<string, string>>
}

/** Names and patterns of topics. */
interface TopicSelectors {
  /** Each must select a topic that can be copied. */
  readonly required?: readonly string[]
  readonly optional?: readonly string[]
}

interface CopyOptions {
  readonly hasRegistry: boolean
  /** Whether a value from a broker setting stays a broker setting. Otherwise, it becomes a topic config. */
  readonly inheritsConfigs: boolean
}

export interface CopiedTopics {
  readonly topics: ReadonlyMap<string, CopiedTopic>
  readonly replicationFactors: ReadonlyMap<string, number>
  /** The topics on which the user lacks the DescribeConfigs permission. */
  readonly withUnknownConfigs: ReadonlySet<string>
  /** The broker settings that the topics inherit, where the source does not use the default. */
  readonly config: Readonly<Record<string, string>>
  /** Sentences about the omitted topics and configs. */
  readonly notes: readonly string[]
}

/**
 * Reads the partition counts and explicit configs of a cluster's topics, as a seed for one broker.
 *
 * @throws Error if a required name or pattern selects no topic
 */
export async function copyTopics(
  cluster: ClusterClient,
  { required = [], optional = [] }: TopicSelectors,
  { hasRegistry, inheritsConfigs }: CopyOptions,
): Promise<CopiedTopics> {
  /** The affected topics, by a description of the omission. */
  const omissions = new Map<string, string[]>()
  const omit = (description: string, topic: string): void => {
    omissions.getOrInsert(description, []).push(topic)
  }
  const selected: { name: string; partitions: number }[] = []
  const replicationFactors = new Map<string, number>()
  const selectors = [...required, ...optional]
  const all = await cluster.withFailover(() => cluster.topics())
  for (const { name, isInternal, partitions } of all) {
    if (name === null || !selectors.some((each) => matchesTopicPattern(name, each))) continue
    if (isInternal || hasInternalName(name)) omit('internal topics', name)
    else if (partitions.length === 0) omit('topics without partitions', name)
    else {
      selected.push({ name, partitions: partitions.length })
      replicationFactors.set(name, partitions[0]!.replicaNodes.length)
    }
  }
  const unmatched = required.find(
    (each) => !selected.some(({ name }) => matchesTopicPattern(name, each)),
  )
  if (unmatched !== undefined) {
    throw new Error(
      `--topics ${unmatched} matches no topic that is not internal, and that this user can describe. In a pattern, * matches any text, and a dot only a dot`,
    )
  }
  const config: Record<string, string> = {}
  const withUnknownConfigs = new Set<string>()
  const topics = await mapInBatches(selected.sort(byName), async ({ name, partitions }) => {
    const entries = await visibleTopicConfigs(cluster, name)
    if (entries === undefined) {
      withUnknownConfigs.add(name)
      omit('all configs, because the DescribeConfigs permission is missing', name)
    }
    const configs: Record<string, string> = {}
    for (const entry of (entries ?? []).filter(isExplicit).sort(byName)) {
      const reason = reasonToOmit(entry, hasRegistry)
      if (reason !== undefined) omit(`${entry.name}, because ${reason}`, name)
      else if (entry.configSource === ConfigSource.DYNAMIC_TOPIC_CONFIG)
        configs[entry.name] = entry.value!
      else {
        const setting = KNOWN_CONFIGS[entry.name]!.inherits
        if (setting === undefined || !inheritsConfigs) configs[entry.name] = entry.value!
        else config[setting] = entry.value!
      }
    }
    return [name, { partitions, ...(Object.keys(configs).length > 0 && { configs }) }] as const
  })
  const notes = [...omissions].map(([what, names]) => `omitted ${what}: ${listed(names.sort())}`)
  return { topics: new Map(topics), replicationFactors, withUnknownConfigs, config, notes }
}

/** Tests whether a topic has its own value, or a broker setting gives it another one than samsa's default. */
function isExplicit({ name, value, configSource }: ConfigEntry): boolean {
  if (configSource === ConfigSource.DYNAMIC_TOPIC_CONFIG) return true
  const key = KNOWN_CONFIGS[name]
  // Kafka reports the default as the source of a value from log.retention.hours or log.roll.hours.
  const isDefault = configSource === ConfigSource.DEFAULT_CONFIG && !HOURS_CONFIG.test(name)
  return !isDefault && value !== null && value !== String(key?.defaultValue)
}

/** Returns undefined for a config that can be copied. */
export function reasonToOmit(
  { name, value, isSensitive }: Pick<ConfigEntry, 'name' | 'value' | 'isSensitive'>,
  hasRegistry: boolean,
): string | undefined {
  if (isSensitive || value === null) return 'its value is secret'
  if (REPLICATION_CONFIG.test(name)) return 'one broker has no other replicas'
  if (TIERED_STORAGE_CONFIG.test(name)) return 'samsa has no tiered storage'
  if (!Object.hasOwn(KNOWN_CONFIGS, name) || KNOWN_CONFIGS[name]!.ignored)
    return 'samsa does not support it'
  if (Object.hasOwn(schemaValidationConfigs, name) && !hasRegistry)
    return 'it requires --schema-registry'
  try {
    parseKey(name, KNOWN_CONFIGS[name]!, value)
    return undefined
  } catch {
    return `samsa does not accept the value ${value}`
  }
}
