import { ConfigResourceType } from '../../../../metadata/config/resource.ts'
import { withFailureNote } from '../../../admin/changes.ts'
import { byName, ConfigSource, configSourceName, describeConfigs } from '../../../admin/configs.ts'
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
    run: (call) => configsOutput(call, call.has('all')),
  }),
  {
    words: 'configs set',
    args: ['KIND', 'NAME', 'KEY=VALUE...'],
    help: 'Set configs',
    run: async (call) => {
      const [, name, ...pairs] = call.args
      const set = new Map(pairs.map((text) => parseKeyValue('KEY=VALUE', text)))
      const type = resourceType(call)
      await (await call.kafka()).changeConfigs(type, name!, set)
      return changeOutput(call, configChanges(set, []))
    },
  },
  {
    words: 'configs unset',
    args: ['KIND', 'NAME', 'KEY...'],
    help: 'Reset configs to their defaults',
    run: async (call) => {
      const [, name, ...keys] = call.args
      const type = resourceType(call)
      await (await call.kafka()).changeConfigs(type, name!, new Map(), keys)
      return changeOutput(call, configChanges(new Map(), keys))
    },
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

async function changeOutput(
  call: CommandContext,
  changes: readonly string[],
): Promise<CommandOutput> {
  const [kind, name] = call.args
  const terminalLines = [cell(`altered ${kind} ${name}: ${changes.join('; ')}`)]
  const output = await withFailureNote('the configs were changed', () => configsOutput(call, false))
  return { ...output, terminalLines }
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

async function configsOutput(call: CommandContext, isAll: boolean): Promise<CommandOutput> {
  const [type, name] = [resourceType(call), call.args[1]!]
  const kafka = await call.kafka()
  const all = await describeConfigs(kafka.brokers.client, type, name)
  const configs = all
    .filter(({ configSource }) => isAll || !STATIC_SOURCES.has(configSource))
    .map(({ name: key, value, configSource }) => {
      return { name: key, value, source: configSourceName(configSource) }
    })
    .sort(byName)
  const rows = configs.map(({ name: key, value, source }) => [key, cell(value), source])
  return { json: { configs }, lines: table(['NAME', 'VALUE', 'SOURCE'], rows) }
}
