import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { brokerConfigs } from '../../../src/metadata/config/broker-configs.ts'
import { clientMetricsConfigs } from '../../../src/metadata/config/client-metrics-configs.ts'
import type { ConfigKey, ConfigTable } from '../../../src/metadata/config/config-def.ts'
import { groupConfigs } from '../../../src/metadata/config/group-configs.ts'
import { javaDouble } from '../../../src/metadata/config/java-text.ts'
import { type TopicConfigName, topicConfigSynonyms } from '../../../src/metadata/config/synonyms.ts'
import { topicConfigs } from '../../../src/metadata/config/topic-configs.ts'
import { isReadOnly } from '../../../src/metadata/config/update-mode.ts'
import { METADATA_VERSION, supportedFeatures } from '../../../src/metadata/features.ts'
import {
  defaultLevels,
  productionVersions,
  requiredMetadataVersion,
} from '../../../src/metadata/metadata-versions.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { apacheKafkaHome, shortLivedJvmFlags } from './apache-kafka.ts'
import { type Facts, kafkaSchemaFacts, type Schema, samsaSchemaFacts } from './schema-facts.ts'

interface Setting {
  readonly type: string
  readonly default: string
  readonly importance: string
  readonly internal?: boolean
  readonly validator: string
}

/** The output of ReleaseFacts.java. */
interface Release {
  readonly schemas: readonly Schema[]
  readonly errors: Facts
  readonly features: Facts
  readonly settings: Readonly<Record<string, Readonly<Record<string, Setting>>>>
  readonly dynamic: readonly string[]
  readonly topicSynonyms: Facts
}

const TABLES: Readonly<Record<string, ConfigTable>> = {
  broker: brokerConfigs,
  topic: topicConfigs,
  group: groupConfigs,
  'client metrics': clientMetricsConfigs,
}

/**
 * Lists how the installed Apache Kafka release's definitions differ from samsa's, one line each. `+` marks
 * what only Kafka has, `-` what only samsa has, and `~` a change.
 */
export function releaseDifferences(): string[] {
  const release = readRelease()
  const [kafkaSchemas, samsaSchemas] = [kafkaSchemaFacts(release.schemas), samsaSchemaFacts()]
  return [
    ...compare('API', samsaSchemas.apis, kafkaSchemas.apis),
    ...compare('schema', samsaSchemas.messages, kafkaSchemas.messages),
    ...compare('error', mapValues(ErrorCode, String), release.errors),
    ...compare('feature', featureFacts(), release.features),
    ...Object.entries(TABLES).flatMap(([kind, table]) => settingDifferences(kind, table, release)),
  ]
}

function readRelease(): Release {
  const home = apacheKafkaHome()
  const source = 'test/support/apache-kafka/ReleaseFacts.java'
  const args = [...shortLivedJvmFlags(), '-cp', join(home, '*'), source, home]
  return JSON.parse(execFileSync('java', args, { encoding: 'utf8', maxBuffer: 1 << 26 }))
}

/** Omits the fields of a message or struct that only one side has. */
function compare(kind: string, ours: Facts, theirs: Facts): string[] {
  const names = [...new Set([...Object.keys(ours), ...Object.keys(theirs)])].sort()
  return names.flatMap((name) => {
    const [our, their] = [ours[name], theirs[name]]
    const parent = name.slice(0, Math.max(0, name.lastIndexOf('/')))
    if (our === their || parent in ours !== parent in theirs) return []
    if (our === undefined) return `+ ${kind} ${name}: ${their}`
    if (their === undefined) return `- ${kind} ${name}: ${our}`
    return `~ ${kind} ${name}: ${our} -> ${their}`
  })
}

function mapValues<V>(
  values: Readonly<Record<string, V>>,
  describe: (value: V, name: string) => string,
): Facts {
  return Object.fromEntries(Object.entries(values).map(([name, v]) => [name, describe(v, name)]))
}

function featureFacts(): Facts {
  const facts: Record<string, string> = {}
  for (const { level, name } of productionVersions) facts[`${METADATA_VERSION}=${level}`] = name
  for (const [feature, { max }] of supportedFeatures) {
    if (feature === METADATA_VERSION) continue
    for (let level = 1; level <= max; level++) {
      const from = productionVersions.find((each) => defaultLevels(each).get(feature) === level)
      const needed = requiredMetadataVersion(feature, level)
      facts[`${feature}=${level}`] =
        (from ? `default from ${from.name}` : 'never the default') +
        (needed ? `, needs ${needed.name}` : '')
    }
  }
  return facts
}

function settingDifferences(kind: string, table: ConfigTable, release: Release): string[] {
  const settings = release.settings[kind]!
  const describe = (setting: Setting, isDynamic: boolean, synonym: string | undefined) =>
    [
      setting.type,
      `default ${setting.default}`,
      setting.importance,
      setting.internal && 'internal',
      kind === 'broker' && isDynamic && 'dynamic',
      kind === 'topic' && synonym && `inherits ${synonym}`,
      setting.validator !== 'null' && `valid ${setting.validator}`,
    ]
      .filter(Boolean)
      .join(', ')
  const ours = mapValues(table, (key, name) =>
    describe(
      settingOf(key, settings[name]),
      !isReadOnly(name),
      topicConfigSynonyms[name as TopicConfigName],
    ),
  )
  const theirs = mapValues(settings, (setting, name) =>
    describe(setting, release.dynamic.includes(name), release.topicSynonyms[name]),
  )
  return compare(`${kind} setting`, ours, theirs)
}

function settingOf(key: ConfigKey, theirs: Setting | undefined): Setting {
  const { type, defaultValue: value, importance, internal } = key
  const text = type === 'DOUBLE' && value !== null ? javaDouble(Number(value)) : `${value}`
  const validator = theirs && hasRange(key, theirs.validator) ? theirs.validator : 'another range'
  return { type, default: value === undefined ? 'required' : text, importance, internal, validator }
}

/** Probes a validator at the bounds of Kafka's integer range. Other validators cannot be compared. */
function hasRange({ validator }: ConfigKey, range: string): boolean {
  const [, min, max] = /^\[(-?\d+),\.\.\.(?:,(-?\d+))?\]$/.exec(range) ?? []
  if (min === undefined) return true
  const accepts = (value: bigint): boolean => {
    try {
      validator?.('', value)
      return true
    } catch {
      return false
    }
  }
  if (!accepts(BigInt(min)) || accepts(BigInt(min) - 1n)) return false
  return max === undefined || (accepts(BigInt(max)) && !accepts(BigInt(max) + 1n))
}
