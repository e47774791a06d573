import {
  brokerConfigs,
  brokerQuotaConfigs,
  samsaConfigs,
} from '../../metadata/config/broker-configs.ts'
import { clientMetricsConfigs } from '../../metadata/config/client-metrics-configs.ts'
import { Config } from '../../metadata/config/config.ts'
import type { ConfigTable, ConfigType } from '../../metadata/config/config-def.ts'
import { documentationOf } from '../../metadata/config/documentation.ts'
import { groupConfigs, STREAMS_ASSIGNOR } from '../../metadata/config/group-configs.ts'
import { ConfigResourceType, SAMSA_MARKER } from '../../metadata/config/resource.ts'
import {
  brokerConfigSynonyms,
  type GroupConfigName,
  groupConfigSynonyms,
  withoutListenerPrefix,
} from '../../metadata/config/synonyms.ts'
import { isReadOnly } from '../../metadata/config/update-mode.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { requireTopicName } from '../../metadata/topic-name.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  bucketsOfCopiedMap,
  bucketsOfGrownMap,
  inHashOrder,
  javaHashCode,
} from '../../protocol/java/hash.ts'
import type {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../protocol/schema/describe-configs.ts'
import { type DynamicBrokerConfig, defaultText } from './dynamic-broker-config.ts'

/** Where a value comes from (`DescribeConfigsResponse.ConfigSource`). */
const Source = {
  TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
  LOGGER: 6,
  CLIENT_METRICS: 7,
  GROUP: 8,
} as const

/** `DescribeConfigsResponse.ConfigType`. */
const TYPE_IDS: Record<ConfigType, number> = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
}
const UNKNOWN_TYPE_ID = 0

type Resource = DescribeConfigsRequest['resources'][number]
type Details = Pick<DescribeConfigsRequest, 'includeSynonyms' | 'includeDocumentation'>
type Entry = DescribeConfigsResponse['results'][number]['configs'][number]
type Synonym = Entry['synonyms'][number]

/** Kafka treats unknown configs as sensitive (`KafkaConfig.maybeSensitive`). */
const isSensitive = (type: ConfigType | undefined): boolean =>
  type === undefined || type === 'PASSWORD'

function entryOf(
  name: string,
  value: string | null,
  type: ConfigType | undefined,
  synonyms: Synonym[],
  readOnly: boolean,
): Entry {
  const configSource = synonyms[0]?.source ?? Source.DEFAULT
  return {
    name,
    value: isSensitive(type) ? null : value,
    readOnly,
    isDefault: configSource === Source.DEFAULT,
    configSource,
    isSensitive: isSensitive(type),
    synonyms,
    configType: type ? TYPE_IDS[type] : UNKNOWN_TYPE_ID,
    documentation: null,
  }
}

/** Builds DescribeConfigs results (Kafka's `ConfigHelper`). */
export class ConfigDescription {
  private readonly config: DynamicBrokerConfig
  private readonly image: MetadataImage

  constructor(config: DynamicBrokerConfig, image: MetadataImage) {
    this.config = config
    this.image = image
  }

  /**
   * Returns the configs of one resource, in Kafka's order.
   *
   * @throws KafkaError if the resource does not exist or belongs to another broker
   */
  entries(
    { resourceType, resourceName, configurationKeys }: Resource,
    { includeSynonyms, includeDocumentation }: Details,
  ): Entry[] {
    const requested = new Set(configurationKeys)
    const all = this.#all(resourceType, resourceName)
    const entries = requested.size === 0 ? all : all.filter(({ name }) => requested.has(name))
    if (resourceType === ConfigResourceType.BROKER && requested.has(SAMSA_MARKER))
      entries.push(entryOf(SAMSA_MARKER, 'true', undefined, [], true))
    return entries.map((entry) => ({
      ...entry,
      synonyms: includeSynonyms ? entry.synonyms : [],
      documentation: includeDocumentation ? documentationOf(resourceType, entry.name) : null,
    }))
  }

  #all(type: number, name: string): Entry[] {
    switch (type) {
      case ConfigResourceType.TOPIC:
        return this.#ofTopic(name)
      case ConfigResourceType.BROKER:
        return name === '' ? this.#ofAllBrokers() : this.#ofThisBroker(name)
      case ConfigResourceType.BROKER_LOGGER:
        return this.#ofLoggers(name)
      case ConfigResourceType.CLIENT_METRICS:
        return this.#ofClientMetrics(name)
      case ConfigResourceType.GROUP:
        return this.#ofGroup(name)
      default:
        throw new KafkaError(ErrorCode.INVALID_REQUEST, `Unsupported resource type: ${type}`)
    }
  }

  #ofTopic(topic: string): Entry[] {
    requireTopicName(topic)
    if (!this.image.topicsByName.has(topic)) {
      throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, '')
    }
    const overrides = this.image.configs(ConfigResourceType.TOPIC, topic)
    return visibleConfigs(this.config.topicConfig(overrides), overrides).map(
      ([name, value, type]) => {
        const brokerName = (this.config.current.topicTable as ConfigTable)[name]?.inherits
        const synonyms = brokerName ? this.#synonyms(brokerName, type) : []
        const set = overrides.has(name) ? [{ name, value, source: Source.TOPIC }] : []
        return entryOf(name, value, type, [...set, ...synonyms], false)
      },
    )
  }

  #ofGroup(group: string): Entry[] {
    if (group === '') {
      throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Group name must not be empty')
    }
    const overrides = this.image.configs(ConfigResourceType.GROUP, group)
    const inherited = Object.entries(groupConfigSynonyms).flatMap(([name, brokerName]) => {
      const text = this.config.current.text(brokerName)
      return text === null || text === undefined ? [] : [[name, text] as const]
    })
    // An internal config is described only if it is set for the group or the broker.
    const described = inherited.filter(([name]) => {
      const key = name as GroupConfigName
      return (
        !groupConfigs[key].internal || this.config.current.originals.has(groupConfigSynonyms[key]!)
      )
    })
    const values = new Map([
      ...described,
      ['streams.assignor.name', STREAMS_ASSIGNOR],
      ...overrides,
    ])
    return visibleConfigs(new Config(groupConfigs, values), values).map(([name, value, type]) => {
      const brokerName = groupConfigSynonyms[name as keyof typeof groupConfigSynonyms]
      const codeDefault = new Config(groupConfigs, new Map()).text(name) ?? null
      const synonyms = brokerName
        ? this.#synonyms(brokerName, type)
        : [{ name, value: codeDefault, source: Source.DEFAULT }]
      const set = overrides.has(name) ? [{ name, value, source: Source.GROUP }] : []
      return entryOf(name, value, type, [...set, ...synonyms], false)
    })
  }

  #ofClientMetrics(subscription: string): Entry[] {
    if (subscription === '') {
      const message = 'Client metrics subscription name must not be empty'
      throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
    }
    const overrides = this.image.configs(ConfigResourceType.CLIENT_METRICS, subscription)
    return visibleConfigs(new Config(clientMetricsConfigs, overrides), overrides).map(
      ([name, value, type]) => {
        const set = overrides.has(name) ? [{ name, value, source: Source.CLIENT_METRICS }] : []
        return entryOf(name, value, type, set, false)
      },
    )
  }

  #ofThisBroker(id: string): Entry[] {
    const { current } = this.config
    requireThisBroker(id, current.nodeId, `${current.nodeId} or empty string,`)
    return visibleConfigs(current, current.originals).map(([name, value, type]) =>
      entryOf(name, value, type, this.#synonyms(name, type), isReadOnly(name, current.table)),
    )
  }

  /** There are no loggers with individual levels. */
  #ofLoggers(id: string): Entry[] {
    const { nodeId } = this.config.current
    if (id === '') throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Broker id must not be empty')
    requireThisBroker(id, nodeId, `${nodeId}`)
    const { rootLogger } = this.config
    if (rootLogger === undefined) return []
    const entry = entryOf('root', rootLogger.level, 'STRING', [], false)
    return [
      { ...entry, isDefault: false, configSource: Source.LOGGER, configType: UNKNOWN_TYPE_ID },
    ]
  }

  /** Returns only the dynamic cluster-wide defaults. */
  #ofAllBrokers(): Entry[] {
    const { current, ofAllBrokers } = this.config
    const types: ConfigTable = current.table
    return inMapOrder([...ofAllBrokers].sort()).map(([name, value]) => {
      const type = types[name]?.type ?? brokerConfigType(name)
      const synonyms = this.#synonyms(name, type).filter(
        ({ source }) => source === Source.DYNAMIC_DEFAULT_BROKER,
      )
      return entryOf(name, value, type, synonyms, isReadOnly(name, current.table))
    })
  }

  /** Returns all sources of a broker config's value, highest precedence first. */
  #synonyms(brokerName: string, type: ConfigType | undefined): Synonym[] {
    const names = brokerConfigSynonyms(brokerName)
    const { ofBroker, ofAllBrokers, properties } = this.config
    const levels: readonly [number, (name: string) => string | undefined][] = [
      [Source.DYNAMIC_BROKER, (name) => ofBroker.get(name)],
      [Source.DYNAMIC_DEFAULT_BROKER, (name) => ofAllBrokers.get(name)],
      [Source.STATIC_BROKER, (name) => properties.get(name)],
      [Source.DEFAULT, (name) => defaultText(name, this.config.current.table)],
    ]
    const all: Synonym[] = []
    for (const [source, find] of levels) {
      for (const name of names) {
        const value = find(name)
        if (value !== undefined) all.push({ name, value: isSensitive(type) ? null : value, source })
      }
    }
    // Synonyms such as a coarser unit or a listener override are not listed before the config
    // itself.
    const first = all.findIndex(({ name }) => name === brokerName)
    return first < 0 ? [] : all.slice(first)
  }
}

/** Returns the type of a broker config that is dynamic-only or has a listener prefix. */
function brokerConfigType(name: string): ConfigType | undefined {
  const base = withoutListenerPrefix(name) ?? name
  const tables: readonly ConfigTable[] = [brokerConfigs, brokerQuotaConfigs, samsaConfigs]
  return tables.find((table) => Object.hasOwn(table, base))?.[base]?.type
}

/** Returns whether a config's value must be hidden. Only broker configs can be sensitive. */
export const isSecretConfig = (resourceType: number, name: string): boolean =>
  resourceType === ConfigResourceType.BROKER && isSensitive(brokerConfigType(name))

type ConfigValue = [name: string, value: string | null, type: ConfigType | undefined]

/**
 * Returns the name, value and type of each config to describe: unknown and internal ones that are
 * set come first, with their original values, then the public ones (Kafka's `ConfigHelperUtils`).
 */
function visibleConfigs<T extends ConfigTable>(
  config: Config<T>,
  overrides: ReadonlyMap<string, string>,
): ConfigValue[] {
  const { table } = config
  const isPublic = (name: string) => Object.hasOwn(table, name) && !table[name]!.internal
  const inOrder = inHashOrder(overrides.keys(), javaHashCode, bucketsOfCopiedMap(overrides.size))
  const otherValues = inOrder
    .filter((name) => !isPublic(name))
    .map(
      (name): ConfigValue => [
        name,
        overrides.get(name)!,
        table[name]?.type ?? brokerConfigType(name),
      ],
    )
  const publicValues = Object.entries(table)
    .filter(([, key]) => !key.internal)
    .map(([name, key]): ConfigValue => [name, config.text(name) ?? null, key.type])
  return [...otherValues, ...inMapOrder(publicValues)]
}

/**
 * Sorts in the iteration order of the `HashMap` in Kafka's `AbstractConfig`. Some clients use the
 * first entry.
 */
function inMapOrder<T extends readonly [string, ...unknown[]]>(entries: readonly T[]): T[] {
  return inHashOrder(entries, ([name]) => javaHashCode(name), bucketsOfGrownMap(entries.length))
}

function requireThisBroker(id: string, nodeId: number, expected: string): void {
  if (!/^[+-]?\d+$/.test(id)) {
    const message = `Broker id must be an integer, but it is: ${id}`
    throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
  }
  if (Number(id) === nodeId) return
  const message = `Unexpected broker id, expected ${expected} but received ${id}`
  throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
}
