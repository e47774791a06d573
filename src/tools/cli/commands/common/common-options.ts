// Options and spellings that are the same in every command.

import { shellOption } from '../../../../util/shell-quote.ts'
import type { CommandContext, CommandForm } from '../../context/command.ts'
import { ALIAS_FILE } from '../../discovery/bootstrap.ts'
import { DEFAULT_ADDRESS } from '../../discovery/default-address.ts'
import type { OptionSet, Options, Spellings, ValueName } from '../../parsing/options.ts'
import type { ParsedArguments } from '../../parsing/parser.ts'
import { UsageError } from '../../parsing/usage.ts'

const SHORT_OPTIONS: Readonly<Record<string, string>> = {
  bootstrap: 'b',
  topic: 't',
  group: 'g',
  partition: 'p',
  partitions: 'p',
  replicas: 'r',
  key: 'k',
  'key-separator': 'K',
  header: 'H',
  num: 'n',
}

/** Gives the options of a command their usual short names. */
export function withShortOptions(form: CommandForm): CommandForm {
  const options = Object.entries(form.options ?? {}).map(([name, option]) => [
    name,
    { short: SHORT_OPTIONS[name], ...option },
  ])
  return { ...form, options: Object.fromEntries(options) }
}

export const CONNECTION_OPTIONS = {
  bootstrap: {
    value: 'HOST:PORT',
    short: 'b',
    help: `Bootstrap servers, or an alias from ${ALIAS_FILE} (default: SAMSA_BOOTSTRAP, the project file's port or ${DEFAULT_ADDRESS})`,
  },
  'command-config': {
    value: 'FILE',
    help: 'Client properties file with TLS and SASL settings; not needed for a local broker started with --tls or --user',
  },
} satisfies Options

/** Returns the options with which a suggested command reaches the same cluster. */
export function connectionFlags({ value }: CommandContext): string[] {
  return (['bootstrap', 'command-config', 'control'] as const).flatMap((name) => {
    const text = value(name)
    return text === undefined ? [] : shellOption(`--${name}`, text)
  })
}

export const COMMON_SPELLINGS: Omit<OptionSet, 'options'> = {
  aliases: {
    '--bootstrap-server, --brokers, -X brokers=, -X bootstrap.servers=': '--bootstrap',
    '--producer.config, --consumer.config': '--command-config',
    '-J, -o json, --output json, --format json': '--json',
  },
  hints: {
    '-o, --output, --format': 'the output is text, or JSON with --json',
    '-X, -F, --user, --password, --sasl-mechanism, --tls-enabled':
      'commands that connect to a cluster read TLS and SASL settings from --command-config FILE',
  },
}

export const TOPIC_ALIASES: Spellings = { '-t, --topic': 'TOPIC' }

/** @throws UsageError if an option that takes one value was given several */
export function refuseRepeated<O>(call: ParsedArguments<O>, names: readonly ValueName<O>[]): void {
  for (const name of names) {
    if (new Set(call.values(name)).size > 1)
      throw new UsageError(`--${name} takes one value; run the command once for each`)
  }
}

/** Tests whether the output is a table on a terminal, which alone has a default limit. */
export const showsTable = (call: CommandContext): boolean => call.isTerminal && !call.has('json')
