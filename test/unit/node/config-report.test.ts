import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import t from 'tap'
import { type Logger, silentLogger } from '../../../src/env/logger.js'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.js'
import { brokerConfigs } from '../../../src/metadata/config/broker-configs.js'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.js'
import { topicConfigSynonyms } from '../../../src/metadata/config/synonyms.js'
import { IMPLEMENTED_CONFIGS, reportConfig } from '../../../src/node/config-report.js'

const sources = resolve('src')
/** Names client properties, some of which brokers also have. */
const CLIENT_PROPERTIES = join('cli', 'tools', 'client-properties.ts')
const DEFINITIONS = join('metadata', 'config') + sep

/** Broker configurations whose names stand in the code outside of their definitions. */
function namedInTheCode(): Set<string> {
  const names = new Set<string>()
  for (const file of readdirSync(sources, { recursive: true }) as string[]) {
    const isDefinition = file.startsWith(DEFINITIONS) && !file.endsWith('broker-config.ts')
    if (!file.endsWith('.ts') || isDefinition || file.endsWith('config-report.ts')) continue
    if (file === CLIENT_PROPERTIES) continue
    for (const name of namesIn(readFileSync(join(sources, file), 'utf8'))) {
      if (Object.hasOwn(brokerConfigs, name)) names.add(name)
    }
  }
  return names
}

/** Literals with dots, and what the others of a file make of `group.${kind}.max.size`. */
function namesIn(text: string): string[] {
  const code = text.replaceAll(/^(export )?type .*$/gm, '')
  const literals = [...code.matchAll(/'([a-z][a-z0-9.]*)'/g)].map(([, literal]) => literal!)
  const templates = [...code.matchAll(/`(group\.[a-z.]*)\$\{\w+\}([a-z.]*)`/g)]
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

t.test('the list of implemented configs matches the code', async (t) => {
  const named = namedInTheCode()
  t.strictSame(
    [...named].filter((name) => !IMPLEMENTED_CONFIGS.has(name)).sort(),
    [],
    'named in the code, but not in the list',
  )
  const synonyms = new Set<string>(Object.values(topicConfigSynonyms))
  t.strictSame(
    [...IMPLEMENTED_CONFIGS].filter((name) => !named.has(name) && !synonyms.has(name)).sort(),
    // It says what flush.ms is.
    ['log.flush.scheduler.interval.ms'],
    'in the list, but named nowhere',
  )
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
  t.strictSame(warningsOf(given), [], 'one that is alone knows its users')
  const [warning, ...others] = warningsOf({
    ...given,
    'controller.quorum.voters': '1@node-1:9093,2@node-2:9093,3@node-3:9093',
  })
  t.match(warning, /^Controllers cannot authenticate to each other with SCRAM/)
  t.strictSame(others, [])
})
