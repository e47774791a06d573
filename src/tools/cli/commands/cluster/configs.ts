import { ConfigResourceType } from '../../../../metadata/config/resource.ts'
import { withFailureNote } from '../../../admin/changes.ts'
import {
  byName,
  type ConfigEntry,
  ConfigSource,
  configSourceName,
  describeChangedConfigs,
  describeConfigs,
} from '../../../admin/configs.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import { parseKeyValue, UsageError } from '../../parsing/usage.ts'
import { cell, table } from '../../terminal/table.ts'

const KINDS: Readonly<Record<string, ConfigResourceType>> = {
  topic: ConfigResourceType.TOPIC,
  broker: ConfigResourceType.BROKER,
  group: ConfigResourceType.GROUP,
}
/** Resource types that have configs. */
export const CONFIG_KINDS: readonly string[] = Object.keys(KINDS)
/** Sources of configs that were not set dynamically. */
const STATIC_SOURCES: ReadonlySet<number> = new Set([
  ConfigSource.DEFAULT_CONFIG,
  ConfigSource.STATIC_BROKER_CONFIG,
])

export const configCommands: readonly CommandForm[] = [
  withOptions({
    words: 'configs',
    args: ['KIND', 'NAME'],
    help: 'Show the dynamic configs of a resource. KIND is topic, broker or group; NAME is its name or ID.',
    options: { all: { help: 'Include defaults and static broker configs' } },
    run: async (call) => {
      const type = resourceType(call)
      const { brokers } = await call.kafka()
      const all = await describeConfigs(brokers.client, type, call.args[1]!)
      return configsOutput(all, call.has('all'))
    },
  }),
  {
    words: 'configs set',
    args: ['KIND', 'NAME', 'KEY=VALUE...'],
    help: 'Set configs',
    run: async (call) => {
      const set = new Map(call.args.slice(2).map((text) => parseKeyValue('KEY=VALUE', text)))
      return changeConfigs(call, set, [])
    },
  },
  {
    words: 'configs unset',
    args: ['KIND', 'NAME', 'KEY...'],
    help: 'Reset configs to their defaults',
    run: (call) => changeConfigs(call, new Map(), call.args.slice(2)),
  },
]

/** Describes config changes for a confirmation. It omits the values, which can be passwords. */
export function configChanges(
  set: ReadonlyMap<string, string>,
  unset: readonly string[],
): string[] {
  return [
    ...(set.size === 0 ? [] : [`set ${[...set.keys()].join(', ')}`]),
    ...(unset.length === 0 ? [] : [`unset ${unset.join(', ')}`]),
  ]
}

async function changeConfigs(
  call: CommandContext,
  set: ReadonlyMap<string, string>,
  unset: readonly string[],
): Promise<CommandOutput> {
  const [kind, name] = call.args as [string, string]
  const type = resourceType(call)
  const kafka = await call.kafka()
  await kafka.changeConfigs(type, name, set, unset)
  const all = await withFailureNote('the configs were changed', () =>
    describeChangedConfigs(kafka.brokers, type, name, set, unset),
  )
  const terminalLines = [cell(`altered ${kind} ${name}: ${configChanges(set, unset).join('; ')}`)]
  return { ...configsOutput(all, false), terminalLines }
}

/** @throws UsageError */
function resourceType({ args: [kind] }: CommandContext): ConfigResourceType {
  const type = KINDS[kind!]
  if (type !== undefined) return type
  throw new UsageError(
    `invalid KIND '${kind}': expected one of ${CONFIG_KINDS.join(', ')}`,
    'configs',
  )
}

function configsOutput(all: readonly ConfigEntry[], isAll: boolean): CommandOutput {
  const configs = all
    .filter(({ configSource }) => isAll || !STATIC_SOURCES.has(configSource))
    .map(({ name: key, value, configSource }) => {
      return { name: key, value, source: configSourceName(configSource) }
    })
    .sort(byName)
  const rows = configs.map(({ name: key, value, source }) => [key, cell(value), source])
  return { json: { configs }, lines: table(['NAME', 'VALUE', 'SOURCE'], rows) }
}
