import { brokerConfigs, brokerQuotaConfigs } from '../../../src/metadata/config/broker-configs.ts'
import type { ConfigTable } from '../../../src/metadata/config/config-def.ts'
import { groupConfigs } from '../../../src/metadata/config/group-configs.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { topicConfigs } from '../../../src/metadata/config/topic-configs.ts'
import {
  type Alteration,
  type Change,
  OPERATIONS,
  type Outcome,
  type Resource,
} from './alteration.ts'
import { boundaryValues, type DescribedConfig, oddLists, Type, valuesInMessage } from './values.ts'

const { TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP } = ConfigResourceType

export const TOPIC_NAME = 'configured'
export const RESOURCES: Readonly<Record<string, Resource>> = {
  topic: { resourceType: TOPIC, resourceName: TOPIC_NAME },
  group: { resourceType: GROUP, resourceName: 'configured' },
  'client metrics': { resourceType: CLIENT_METRICS, resourceName: 'configured' },
  broker: { resourceType: BROKER, resourceName: '1' },
  'cluster defaults': { resourceType: BROKER, resourceName: '' },
  loggers: { resourceType: BROKER_LOGGER, resourceName: '1' },
}

/** Apache Kafka, whose responses supply the names, types and limits. */
export interface Reference {
  describe(resource: Resource): Promise<DescribedConfig[]>
  run(alteration: Alteration): Promise<Outcome>
}

/** The source of the configs that DescribeConfigs omits. */
const TABLES: Readonly<Record<number, ConfigTable>> = {
  [TOPIC]: topicConfigs,
  [GROUP]: groupConfigs,
  [BROKER]: { ...brokerConfigs, ...brokerQuotaConfigs },
}

/** Configs that limit each other, and the values to combine. */
const RELATED: readonly (readonly [names: RegExp, values: readonly string[]])[] = [
  [/^(log\.)?((local\.)?retention|remote\.copy\.lag)\.ms$/, ['-2', '-1', '0', '5', '6']],
  [/^(log\.)?((local\.)?retention|remote\.copy\.lag)\.bytes$/, ['-2', '-1', '0', '5', '6']],
  [/compaction\.lag\.ms$/, ['5', '6', '9223372036854775806', '9223372036854775807']],
  [/^remote\.(storage\.enable|log\.copy\.disable|log\.delete\.on\.disable)$/, ['true', 'false']],
  [/^log\.cleaner\.(threads|dedupe\.buffer\.size)$/, ['2', '2097152', '2097153', '2097154']],
]

/** Runs the generated alterations of every config of a resource. */
export async function alterEveryConfig(kafka: Reference, resource: Resource): Promise<void> {
  const configs = await configsOf(kafka, resource)
  for (const config of configs) await alterConfig(kafka, resource, config)
  for (const [pattern, values] of RELATED) {
    const names = configs.map(({ name }) => name).filter((name) => pattern.test(name))
    for (const changes of combinations(names.sort(), values)) {
      await kafka.run({ resource, changes, validateOnly: true })
    }
  }
}

async function configsOf(kafka: Reference, resource: Resource): Promise<DescribedConfig[]> {
  const { resourceType, resourceName } = resource
  const unknown = { name: 'no.such', value: null, configType: Type.STRING, readOnly: false }
  if (resourceType === BROKER_LOGGER) return [unknown, { ...unknown, name: 'root', value: 'info' }]
  const configs = await kafka.describe({ resourceType, resourceName: resourceName || '1' })
  const described = new Set(configs.map(({ name }) => name))
  const omitted = Object.entries(TABLES[resourceType] ?? {})
    .filter(([name]) => !described.has(name))
    .map(([name, { type }]) => ({ ...unknown, name, configType: Type[type as keyof typeof Type] }))
  const perListener = configs
    .filter(({ name }) => /^(ssl\.|sasl\.|max\.connection|num\.network)/.test(name))
    .map((config) => ({ ...config, name: `listener.name.plaintext.${config.name}` }))
  return [...configs, ...omitted, ...perListener, unknown, { ...unknown, name: 'constructor' }]
}

async function alterConfig(
  kafka: Reference,
  resource: Resource,
  config: DescribedConfig,
): Promise<void> {
  const { name } = config
  // Extreme settings of a node could make it unreachable.
  const isNode = resource.resourceType === BROKER || resource.resourceType === BROKER_LOGGER
  const validateOnly = isNode && name !== 'log.cleanup.policy'
  const run = (change: Change) => kafka.run({ resource, changes: [change], validateOnly })
  for (const operation of OPERATIONS) await run([operation, name, '1'])
  if (config.readOnly) return

  const values = boundaryValues(config)
  const learned = new Set<string>()
  for (const value of values) {
    const { message } = await run(['SET', name, value])
    for (const each of valuesInMessage(message ?? '', value)) learned.add(each)
  }
  for (const value of learned) {
    if (!values.has(value)) await run(['SET', name, value])
  }
  if (config.configType === Type.LIST) await alterList(kafka, resource, name, validateOnly)
}

async function alterList(
  kafka: Reference,
  resource: Resource,
  name: string,
  validateOnly: boolean,
): Promise<void> {
  const lists = oddLists(name)
  for (const operation of ['APPEND', 'SUBTRACT'] as const) {
    for (const value of lists) {
      const changes: Change[] = [[operation, name, value]]
      await kafka.run({ resource, changes, validateOnly })
      for (const stored of validateOnly ? [] : lists) {
        await kafka.run({ resource, changes, validateOnly, before: ['SET', name, stored] })
      }
    }
  }
}

function combinations([name, ...others]: readonly string[], values: readonly string[]): Change[][] {
  if (name === undefined) return [[]]
  return combinations(others, values).flatMap((rest) =>
    values.map((value): Change[] => [['SET', name, value], ...rest]),
  )
}
