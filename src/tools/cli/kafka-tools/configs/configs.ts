import { propertiesFile } from '../client-properties.ts'
import { javaMessage } from '../java.ts'
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  flag,
  ignored,
  rejected,
  repeatable,
  single,
  ToolError,
  type ToolOptions,
} from '../options.ts'
import { type Tool, type ToolCall, warnUnused } from '../tool.ts'
import type { ConfigChanges, Entity } from './entity.ts'
import { alterQuotas, describeQuotas, QUOTA_TYPES } from './quotas.ts'
import { alterResource, describeResources } from './resources.ts'

/** The entity type that each shorthand option selects. */
const SHORTHANDS: Readonly<Record<string, string>> = {
  topic: 'topics',
  client: 'clients',
  user: 'users',
  broker: 'brokers',
  'broker-logger': 'broker-loggers',
  ip: 'ips',
  'client-metrics': 'client-metrics',
  group: 'groups',
  'client-defaults': 'clients',
  'user-defaults': 'users',
  'broker-defaults': 'brokers',
  'ip-defaults': 'ips',
}
const TYPES = [...new Set(Object.values(SHORTHANDS))]
const TYPES_WITH_DEFAULTS = ['clients', 'users', 'brokers', 'ips']

/** `kafka-configs.sh` */
export const configsTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
    describe: flag('Show the dynamic configs of entities'),
    alter: flag('Change the configs of an entity'),
    all: flag('With --describe, include static configs and defaults'),
    'entity-type': repeatable('TYPE', TYPES.join(', ')),
    'entity-name': repeatable('NAME', 'Name or ID of the entity'),
    'entity-default': flag('Select the default for all clients, users, brokers or IPs'),
    'add-config': single('A=1,B=[2,3]', 'Set configs; brackets enclose values with commas'),
    'add-config-file': single('FILE', 'Set the configs in a properties file'),
    'delete-config': repeatable('A,B', 'Delete configs'),
    ...Object.fromEntries(
      Object.entries(SHORTHANDS).map(([name, type]) => [
        name,
        name.endsWith('-defaults')
          ? flag(`Short for --entity-type ${type} --entity-default`)
          : single('NAME', `Short for --entity-type ${type} --entity-name NAME`),
      ]),
    ),
    'zk-tls-config-file': rejected('use --bootstrap-server and --command-config'),
    force: ignored(),
  },
  async run(call) {
    const { options } = call
    const action = options.action(['describe', 'alter'])
    options.requireWithout('describe', ['add-config', 'add-config-file', 'delete-config'])
    const entities = entitiesOf(options)
    const [first] = entities as [Entity]
    try {
      if (action === 'alter') await alter(call, entities)
      else if (QUOTA_TYPES.has(first.type)) await describeQuotas(call, entities)
      else await describeResources(call, first)
    } catch (error) {
      throw new ToolError(javaMessage(error as Error), { cause: error })
    }
  },
}

async function alter(call: ToolCall, entities: readonly Entity[]): Promise<void> {
  warnUnused(call, ['all'], 'with --alter')
  if (entities.some(({ name }) => name === undefined)) {
    throw new ToolError('An entity name or default must be specified for every entity type')
  }
  const changes = changesOf(call.options)
  const { type, name } = entities[0]!
  if (QUOTA_TYPES.has(type)) await alterQuotas(call, entities, changes)
  else await alterResource(call, type, name!, changes)
  call.print(
    name === ''
      ? `Completed updating default config for ${type} in the cluster.`
      : `Completed updating config for ${type.slice(0, -1)} ${name}.`,
  )
}

/** Returns one entity, or a user and a client. @throws ToolError */
function entitiesOf(options: ToolOptions): readonly Entity[] {
  const shorthands = Object.keys(SHORTHANDS).filter((name) => options.has(name))
  for (const name of shorthands) {
    options.requireWithout(name, ['entity-type', 'entity-name', 'entity-default'])
  }
  const types = [...options.values('entity-type'), ...shorthands.map((name) => SHORTHANDS[name]!)]
  const names = [
    ...options.entries.flatMap(([name, value]) =>
      /^entity-(name|default)$/.test(name) ? value : [],
    ),
    ...shorthands.map((name) => options.required(name)),
  ]
  if (types.length === 0) throw new ToolError('At least one entity type must be specified')
  if (types.length > 1 && types.toSorted().join() !== 'clients,users') {
    throw new ToolError("Only 'users' and 'clients' entity types may be specified together")
  }
  if (names.length > types.length) {
    throw new ToolError('More entity names specified than entity types')
  }
  return types.map((type, i) => {
    const name = names[i]
    if (!TYPES.includes(type)) {
      throw new ToolError(`Invalid entity type ${type}: must be one of ${TYPES.join(', ')}`)
    }
    const needsName =
      type === 'broker-loggers' || (name === '' && !TYPES_WITH_DEFAULTS.includes(type))
    if (needsName && !name) throw new ToolError(`An entity name must be specified for ${type}`)
    if (name && type.startsWith('broker') && !/^-?\d+$/.test(name)) {
      throw new ToolError(
        `The entity name for ${type} must be a valid integer broker id, but it is: ${name}`,
      )
    }
    return { type, name }
  })
}

function changesOf(options: ToolOptions): ConfigChanges {
  options.requireWithout('add-config', ['add-config-file'])
  if (!['add-config', 'add-config-file', 'delete-config'].some((name) => options.has(name))) {
    throw new ToolError(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    )
  }
  const text = options.value('add-config')
  const added = text === undefined ? propertiesFile(options, 'add-config-file') : parseConfigs(text)
  const invalid = [...added.keys()].find((name) => !/^[$\w.-]*$/.test(name))
  if (invalid !== undefined) {
    throw new ToolError(`Invalid character found for config key: ${invalid}`)
  }
  const removed = options.values('delete-config').flatMap((each) => each.split(','))
  return { added, removed: removed.map((name) => name.trim()).filter((name) => name !== '') }
}

/** Parses `a=1,b=[2,3]`. As in Kafka, brackets protect commas and equals signs, and are all removed. */
function parseConfigs(text: string): ReadonlyMap<string, string> {
  const entries = splitOutsideBrackets(text.replace(/,+$/, ''), ',').map((entry) => {
    const [name, value, ...rest] = splitOutsideBrackets(entry, '=')
    if (value !== undefined && rest.length === 0) {
      return [name!.trim(), value.replace(/[[\]]/g, '').trim()] as const
    }
    throw new ToolError(
      'Invalid entity config: all configs to be added must be in the format "key=val" or "key=[val1,val2]"',
    )
  })
  return new Map(entries)
}

/** Splits at each separator unless the next bracket after it is a closing one. */
function splitOutsideBrackets(text: string, separator: string): string[] {
  const parts: string[] = []
  let end = text.length
  let isInside = false
  for (let at = text.length - 1; at >= 0; at--) {
    if (text[at] === '[' || text[at] === ']') isInside = text[at] === ']'
    if (text[at] !== separator || isInside) continue
    parts.push(text.slice(at + 1, end))
    end = at
  }
  return [text.slice(0, end), ...parts.reverse()]
}
