import { type MetadataVersion, versionOfText } from '../metadata-versions.ts'
import { brokerConfigs } from './broker-configs.ts'
import {
  bool,
  type ConfigKey,
  type ConfigTable,
  LONG_MAX,
  long,
  string,
  type Validator,
} from './config-def.ts'
import { invalidValue } from './config-exception.ts'
import { topicConfigs } from './topic-configs.ts'
import { atLeast } from './validators.ts'

export const RELEASE_SETTING = 'samsa.kafka.release'

/** The settings and the format of a release before Apache Kafka 4. test/golden/kafka-3 has the reference. */
export interface OldRelease {
  readonly metadataVersion: MetadataVersion
  readonly brokerConfigs: typeof brokerConfigs
  readonly topicConfigs: typeof topicConfigs
}

type Changes = Readonly<Record<string, Partial<ConfigKey>>>

/** Older releases count as 3.7: lower feature levels lack SCRAM, tokens or JBOD, which ZooKeeper provided. */
const FIRST_MINOR = 7
const SMALL_SEGMENTS = { validator: atLeast(14) }

const formatVersion: Validator = (name, value) => {
  if (/^[0-3](\.\d+)+(-IV\d)?$/.test(`${value}`)) return
  throw invalidValue(name, `${value}`, `Version ${value} is not a valid version`)
}

/** Topic configs that Apache Kafka 4.0 removed. Each also defines the broker setting that it inherits. */
export const removedTopicConfigs: ConfigTable = {
  'message.downconversion.enable': bool(true, 'LOW', {
    inherits: 'log.message.downconversion.enable',
    update: 'cluster-wide',
    ignored: true,
  }),
  'message.format.version': string('3.0-IV1', 'MEDIUM', {
    inherits: 'log.message.format.version',
    validator: formatVersion,
    ignored: true,
  }),
  'message.timestamp.difference.max.ms': long(LONG_MAX, 'MEDIUM', {
    inherits: 'log.message.timestamp.difference.max.ms',
    update: 'cluster-wide',
    validator: atLeast(0),
  }),
}

/** Topic configs by the last 3.x release that lacked them. They are accepted, but described only if set. */
const LATER_TOPIC_CONFIGS: readonly (readonly [minor: number, names: RegExp])[] = [
  [7, /^compression\.\w+\.level$/],
  [8, /^remote\.log\./],
  [9, /^(remote\.copy|max\.decompressed|errors)\./],
]

/** Returns the definitions for a release such as `3.7`, or undefined from 4.0 on. */
export function oldRelease(release: string | null | undefined): OldRelease | undefined {
  const [, major, given] = /^([0-3])\.(\d+)/.exec(release ?? '') ?? []
  if (major === undefined) return undefined
  const minor = Math.max(FIRST_MINOR, major === '3' ? Number(given) : 0)
  const metadataVersion = versionOfText(`3.${minor}`)!
  const later = Object.keys(topicConfigs).filter((name) =>
    LATER_TOPIC_CONFIGS.some(([last, names]) => minor <= last && names.test(name)),
  )
  const protocolVersion = versionOfText(release!)?.name ?? release!
  return {
    metadataVersion,
    brokerConfigs: withChanges(brokerConfigs, {
      ...Object.fromEntries(Object.values(removedTopicConfigs).map((key) => [key.inherits, key])),
      'inter.broker.protocol.version': string(protocolVersion, 'MEDIUM', { ignored: true }),
      'log.message.timestamp.after.max.ms': { defaultValue: LONG_MAX },
      'log.segment.bytes': SMALL_SEGMENTS,
      'metric.reporters': { defaultValue: [] },
      'num.recovery.threads.per.data.dir': { defaultValue: 1 },
    }),
    topicConfigs: withChanges(topicConfigs, {
      ...removedTopicConfigs,
      ...Object.fromEntries(later.map((name) => [name, { internal: true }])),
      'message.timestamp.after.max.ms': { defaultValue: LONG_MAX },
      'segment.bytes': SMALL_SEGMENTS,
    }),
  }
}

function withChanges<T extends ConfigTable>(table: T, changes: Changes): T {
  const changed = Object.entries(changes).map(([name, key]) => [name, { ...table[name], ...key }])
  return { ...table, ...Object.fromEntries(changed) }
}
