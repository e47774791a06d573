import { coordinatorConfigs } from '../../src/metadata/config/broker/coordinator.ts'
import { logConfigs } from '../../src/metadata/config/broker/log.ts'
import { networkConfigs } from '../../src/metadata/config/broker/network.ts'
import { quorumConfigs } from '../../src/metadata/config/broker/quorum.ts'
import { remoteStorageConfigs } from '../../src/metadata/config/broker/remote-storage.ts'
import { securityConfigs } from '../../src/metadata/config/broker/security.ts'
import {
  authorizerConfigs,
  brokerConfigs,
  brokerQuotaConfigs,
  samsaConfigs,
} from '../../src/metadata/config/broker-configs.ts'
import type { ConfigTable } from '../../src/metadata/config/config-def.ts'
import { singleNodeProperties } from '../../src/metadata/config/defaults.ts'
import { groupConfigs } from '../../src/metadata/config/group-configs.ts'
import { formatValue } from '../../src/metadata/config/parse.ts'
import { groupConfigSynonyms, topicConfigSynonyms } from '../../src/metadata/config/synonyms.ts'
import { topicConfigs } from '../../src/metadata/config/topic-configs.ts'

const BROKER_TABLES: Readonly<Record<string, ConfigTable>> = {
  'Node and listeners': { ...quorumConfigs, ...networkConfigs },
  Logs: logConfigs,
  'Groups and transactions': coordinatorConfigs,
  'Tiered storage': remoteStorageConfigs,
  Security: { ...securityConfigs, ...authorizerConfigs },
  'Only in samsa': samsaConfigs,
}
/** Largest unit first. */
const UNITS: Readonly<Record<string, readonly (readonly [factor: number, unit: string])[]>> = {
  ms: [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1000, 's'],
  ],
  bytes: [
    [2 ** 30, 'GiB'],
    [2 ** 20, 'MiB'],
    [2 ** 10, 'KiB'],
  ],
}
/** Java's largest long, int and double. */
const ENDLESS = new Set(['9223372036854775807', '2147483647', '1.7976931348623157E308'])
/** Minimum number of names with a common prefix that are listed as one wildcard. */
const FAMILY = 2

/** `604800000 (7 d)` */
function readable(name: string, text: string | null): string {
  if (text === null || text === '') return '–'
  if (ENDLESS.has(text)) return 'no limit'
  const value = Number(text)
  const [factor, unit] =
    UNITS[name.split('.').at(-1)!]?.find(([each]) => value >= each && value % each === 0) ?? []
  return factor === undefined ? `\`${text}\`` : `\`${text}\` (${value / factor} ${unit})`
}

function defaultOf(table: ConfigTable, name: string): string {
  const { defaultValue = null, type } = table[name]!
  return readable(name, singleNodeProperties.get(name) ?? formatValue(defaultValue, type))
}

const names = (table: ConfigTable): string[] =>
  Object.keys(table)
    .filter((name) => !table[name]!.internal)
    .sort()

/** Renders topic or group settings with the broker settings that provide their defaults. */
function inheritedTable(table: ConfigTable): string[] {
  const rows = names(table).flatMap((name) => {
    const { description, ignored, inherits } = table[name]!
    if (ignored) return []
    const inherited = inherits === undefined ? '–' : `\`${inherits}\``
    return [`| \`${name}\` | ${inherited} | ${defaultOf(table, name)} | ${description} |`]
  })
  return [
    '| Setting | Broker setting | Default | Description |',
    '| --- | --- | --- | --- |',
    ...rows,
  ]
}

function brokerTable(table: ConfigTable): string[] {
  const rows = names(table)
    .filter((name) => !table[name]!.ignored && !INHERITED.has(name))
    .map((name) => {
      const { description, ignoresUpdates, update } = table[name]!
      const dynamic = update && !ignoresUpdates ? '•' : ''
      return `| \`${name}\` | ${defaultOf(table, name)} | ${dynamic} | ${description} |`
    })
  return rows.length === 0
    ? []
    : ['| Setting | Default | Dynamic | Description |', '| --- | --- | --- | --- |', ...rows]
}

const INHERITED: ReadonlySet<string> = new Set([
  ...Object.values(topicConfigSynonyms),
  ...Object.values(groupConfigSynonyms),
])

/** Lists ignored settings, as a wildcard such as `ssl.*` if every setting in `all` with that prefix is ignored. */
function ignoredSettings(table: ConfigTable, all: ConfigTable = table): string {
  const isImplemented = (name: string) => !all[name]?.ignored
  const shortened = names(table)
    .filter((name) => !isImplemented(name))
    .map((name) => {
      const family = [...name.matchAll(/\./g)]
        .map(({ index }) => name.slice(0, index + 1))
        .find((start) => {
          const members = names(all).filter((each) => each.startsWith(start))
          return members.length >= FAMILY && !members.some(isImplemented)
        })
      return family === undefined ? name : `${family}*`
    })
  return [...new Set(shortened)].map((name) => `\`${name}\``).join(', ')
}

function withoutEffect(): string[] {
  return [
    ...Object.entries(BROKER_TABLES).map(([title, table]) => [
      title,
      ignoredSettings(table, brokerConfigs),
    ]),
    ['Topics', ignoredSettings(topicConfigs)],
    ['Groups', ignoredSettings(groupConfigs)],
  ]
    .filter(([, all]) => all !== '')
    .map(([title, all]) => `- **${title}**: ${all}`)
}

/** Text of docs/reference/settings.md. */
export function settings(): string {
  const sections = Object.entries(BROKER_TABLES).flatMap(([title, table]) => {
    const rows = brokerTable(table)
    return rows.length === 0 ? [] : ['', `### ${title}`, '', ...rows]
  })
  return `${[
    HEAD,
    '## Topics',
    '',
    TOPICS,
    '',
    ...inheritedTable(topicConfigs),
    '',
    '## Groups',
    '',
    'Set these per group (`kafka-configs.sh --entity-type groups`). The broker setting in the second column provides the default.',
    '',
    ...inheritedTable(groupConfigs),
    '',
    '## The broker',
    '',
    'Settings marked • can be changed while the broker is running (`kafka-configs.sh --entity-type brokers`).',
    ...sections,
    '',
    THROTTLES,
    '',
    ...brokerTable(brokerQuotaConfigs),
    '',
    '## Without effect',
    '',
    'samsa accepts these settings and reports them to clients, but otherwise ignores them. If you change one from its default, samsa\nlogs a warning; for a topic or group setting, only the first time. Without a `logger`, `startBroker()` and `startCluster()`\nemit it as a process warning of type `SamsaWarning`. samsa cannot load Java classes, so policies and validators are\n**not enforced**.',
    '',
    ...withoutEffect(),
  ].join('\n')}\n`
}

const HEAD = `# Settings

samsa uses the settings of Apache Kafka 4.4, under the same names. They come from these sources, and each source
overrides those above it:

| Source | Example |
| --- | --- |
| Profile | \`samsa start --profile ci\`. The default, \`fast\`, changes [these settings](testing/profiles.md#settings-of-test), and \`kafka\` changes none |
| Properties file | \`samsa start --config server.properties\` |
| Environment variables, as in Apache Kafka's image | \`KAFKA_NUM_PARTITIONS=3 samsa start --container\` |
| Command line | \`samsa start --set num.partitions=3\` |

In a test, use \`startBroker({ config: { 'num.partitions': '3' } })\`.

Values can come from files and environment variables through [config providers](config-providers.md).

A single node derives its controller listener and voters, and uses a replication factor of 1.
[Clusters](../guides/operations/clusters.md) describes the settings for multiple nodes. samsa warns about unknown names and suggests a
correction. It fails to start if the configuration requires an unsupported feature.

Without a properties file, \`samsa start\` stores its data in \`./samsa-data\` instead of the default \`log.dir\`. Except with the profile
\`kafka\`, [records and committed offsets do not expire](project-file.md#starts-that-delete-records) by default.

\`npm run settings\` generates this page from the code.
`

const TOPICS = `Set these per topic, at creation or later (\`kafka-configs.sh --entity-type topics\`). The broker setting in the
second column provides the default.`

const THROTTLES = `### Replication throttles

\`kafka-reassign-partitions.sh\` sets these, with \`--throttle\` and \`--replica-alter-log-dirs-throttle\`. They apply
only to replicas that are catching up, never to in-sync replicas. The topic settings \`*.replication.throttled.replicas\`
select the replicas.`
