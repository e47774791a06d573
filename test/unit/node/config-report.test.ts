import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { t } from '#tap'
import { type Logger, silentLogger } from '../../../src/env/logger.ts'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.ts'
import { brokerConfigs, samsaConfigs } from '../../../src/metadata/config/broker-configs.ts'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.ts'
import { documentationOf } from '../../../src/metadata/config/documentation.ts'
import { groupConfigs } from '../../../src/metadata/config/group-configs.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { topicConfigs } from '../../../src/metadata/config/topic-configs.ts'
import {
  ResourceConfigReporter,
  reportConfig,
  reportDynamicConfig,
} from '../../../src/node/config-report.ts'

const sources = resolve('src')
/** These files name client properties, some of which brokers also have. */
const CLIENT_PROPERTIES = [
  join('tools', 'cli', 'kafka-tools', 'client-properties.ts'),
  join('tools', 'cluster-client', 'login', 'configured-login.ts'),
  join('security', 'sasl', 'default-classes.ts'),
]
const DEFINITIONS = join('metadata', 'config') + sep

/** Returns the possible setting names that appear in the source outside of the definitions. */
function namedInTheCode(): Set<string> {
  const names = new Set<string>()
  for (const file of readdirSync(sources, { recursive: true }) as string[]) {
    const isDefinition = file.startsWith(DEFINITIONS) && !/(broker|topic)-config\.ts$/.test(file)
    if (!file.endsWith('.ts') || isDefinition || file.endsWith('config-report.ts')) continue
    if (CLIENT_PROPERTIES.includes(file)) continue
    for (const name of namesIn(readFileSync(join(sources, file), 'utf8'))) {
      names.add(name)
    }
  }
  return names
}

/** Returns a file's string literals, and templates such as `group.${kind}.max.size` filled with each of them. */
function namesIn(text: string): string[] {
  const code = text.replaceAll(/^(export )?type .*$/gm, '')
  const literals = [...code.matchAll(/'([a-z][a-z0-9.]*)'/g)].map(([, literal]) => literal!)
  const templates = [...code.matchAll(/`([a-z.]*)\$\{\w+\}([a-z.]*)`/g)]
  const filled = templates.flatMap(([, start, end]) => literals.map((it) => `${start}${it}${end}`))
  return [...literals, ...filled]
}

const warningsOf = (properties: Record<string, string>): string[] => {
  const warnings: string[] = []
  const logger: Logger = { ...silentLogger, warn: (_, message) => warnings.push(message) }
  const all = new Map([...singleNodeProperties, ...Object.entries(properties)])
  reportConfig(new BrokerConfig(all), logger)
  return warnings
}

const inheriting = Object.entries({ ...topicConfigs, ...groupConfigs })

t.test('a setting is marked as ignored exactly if no code reads it', async (t) => {
  const read = namedInTheCode()
  // GroupSettings adds the prefix of the group's type.
  for (const name of Object.keys(groupConfigs))
    if (read.has(name.replace(/^streams\./, ''))) read.add(name)
  // The controller only checks the bounds of this one.
  read.delete('streams.num.warmup.replicas')
  // The bundled topic rules only list this one as ignored.
  read.delete('preallocate')
  for (const [name, { inherits }] of inheriting) if (inherits && read.has(name)) read.add(inherits)
  const wrong = [...Object.entries({ ...brokerConfigs, ...samsaConfigs }), ...inheriting]
    .filter(([name, { ignored = false }]) => ignored === read.has(name))
    .map(([name]) => name)
  t.strictSame(wrong, [])
})

t.test('every setting has a description, and inherits only from a broker setting', async (t) => {
  const undescribed = Object.keys(brokerConfigs).filter(
    (name) => !documentationOf(ConfigResourceType.BROKER, name),
  )
  t.strictSame(undescribed, [])
  const wrong = [...inheriting, ...Object.entries(samsaConfigs)].filter(
    ([, { description, inherits }]) => !description || (inherits && !(inherits in brokerConfigs)),
  )
  t.strictSame(wrong, [])
})

t.test('ignored topic and group settings and ignored updates are reported', async (t) => {
  const warnings: string[] = []
  const logger: Logger = { ...silentLogger, warn: (_, message) => warnings.push(message) }
  const reporter = new ResourceConfigReporter()
  const report = (type: number, name: string, settings: Record<string, string>) =>
    reporter.report(type, name, new Map(Object.entries(settings)), logger)
  report(ConfigResourceType.TOPIC, 'a', { preallocate: 'false', 'retention.ms': '1' })
  report(ConfigResourceType.TOPIC, 'b', { preallocate: 'true' })
  report(ConfigResourceType.TOPIC, 'c', { preallocate: 'true', 'compression.lz4.level': '1' })
  report(ConfigResourceType.GROUP, 'g', { 'share.assignor.offload.enable': 'false' })
  const listeners = `${singleNodeProperties.get('listeners')},SSL://:1`
  const updated = new BrokerConfig(new Map([...singleNodeProperties, ['listeners', listeners]]))
  reportDynamicConfig(new BrokerConfig(singleNodeProperties), updated, logger)
  t.strictSame(warnings, [
    'samsa does not act on: preallocate (set on topic b)',
    'samsa does not act on: compression.lz4.level (set on topic c)',
    'samsa does not act on: share.assignor.offload.enable (set on group g)',
    'samsa does not act on a dynamic update of listeners; change the static configuration and restart',
  ])
})

t.test('a single node starts without warnings', async (t) => {
  t.strictSame(warningsOf({}), [])
})

t.test('unknown configs are reported with suggestions', async (t) => {
  t.strictSame(warningsOf({ 'num.partition': '3', 'x.y': '', 'retention.ms': '1' }), [
    'Unknown configuration: num.partition (did you mean num.partitions?), x.y, ' +
      'retention.ms (did you mean log.retention.ms?)',
  ])
})

t.test('ineffective configs are reported unless they match the actual behaviour', async (t) => {
  const given = { 'num.io.threads': '16', 'num.network.threads': '3', 'num.partitions': '3' }
  t.strictSame(warningsOf(given), ['samsa does not act on: num.io.threads'])
})

t.test('a replication factor above the number of nodes is reported', async (t) => {
  const [warning, ...others] = warningsOf({ 'offsets.topic.replication.factor': '3' })
  t.match(warning, /^offsets.topic.replication.factor=3 is larger than the number of brokers/)
  t.strictSame(others, [])
})

t.test('SCRAM between controllers is reported, because it needs an elected leader', async (t) => {
  const given = {
    'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL',
  }
  t.strictSame(warningsOf(given), [], 'a single controller causes no warning')
  const [warning, ...others] = warningsOf({
    ...given,
    'controller.quorum.voters': '1@node-1:9093,2@node-2:9093,3@node-3:9093',
  })
  t.match(warning, /^Controllers cannot authenticate to each other with SCRAM/)
  t.strictSame(others, [])
})
