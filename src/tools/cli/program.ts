// The command tree. Only the definition of the invoked command is loaded.

import type { CommandForm } from './context/command.ts'
import { EXEC, parseExec } from './exec/exec-command.ts'
import { nounAdvice, resolveAliases } from './parsing/command-aliases.ts'
import {
  type CommandDefinition,
  createRootCommand,
  formatLists,
  HELP_OPTION,
  parseCommand,
  selectForm,
  type UncheckedArguments,
} from './parsing/parser.ts'
import { suggestion, UsageError } from './parsing/usage.ts'
import type { StartArguments } from './start/options/arguments.ts'
import { resolveStartCommand } from './start/options/resolve-arguments.ts'
import { START } from './start/options/start-command.ts'

/** Summaries for the top-level help, by heading. */
const SUMMARIES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Run a broker:': {
    start: 'Start a broker or cluster (default command)',
    exec: 'Run a test command with a broker of its own',
    'init, up, down': 'Write a samsa.config.yaml, and run or stop its broker',
    'status, logs, stop': 'List, inspect and stop background brokers',
    'console, env': "Open the web console, or print the broker's variables",
    format: 'Format data directories for a multi-node cluster',
  },
  'Work with any Kafka cluster:': {
    topics: 'List, describe, create, alter and delete topics',
    'produce, consume': 'Write records, and print them as they arrive',
    records: 'Show and search the records of one or more topics',
    schemas: 'List, register, check and delete schemas',
    'export, import': 'Copy the records of a topic to or from a file',
    clone: 'Copy records, offsets and schemas, to load them as a seed',
    'generate, resend': 'Produce test data, or resend dead letters',
    groups: 'Inspect groups and manage their offsets',
    'configs, brokers': 'Show and change configs; list, drain and remove brokers',
    'users, acls': 'List, create and delete SCRAM users and ACLs',
    transactions: 'List transactions and fence producers',
    doctor: 'Find problems of clients and groups, with their remedies',
    tool: 'Run a built-in kafka-* tool, without Java',
  },
  'Other commands:': {
    explore: 'Find bugs in a Kafka application by disturbing its test',
    'playground, lab': 'Learn Kafka in the browser, or from guided experiments',
    decode: 'Decode Kafka frames, packet captures and log files',
    tap: 'Proxy another Kafka cluster and inspect its traffic',
    completion: 'Print a completion script for bash, zsh or fish',
  },
}

/** Commands that need the control API. The top-level help lists only their names. */
const CONTROL_COMMANDS = [
  'wait',
  'faults',
  'journal',
  'clock',
  'seed',
  'reset',
  'snapshot',
  'health',
  'metrics',
  'cluster',
  'advertise',
  'restart',
]

export const COMMAND_NAMES: readonly string[] = [
  ...Object.values(SUMMARIES)
    .flatMap((commands) => Object.keys(commands))
    .flatMap((names) => names.split(', ')),
  ...CONTROL_COMMANDS,
]

const passThrough = (words: string, args: readonly string[], help: string): CommandDefinition => ({
  name: words,
  forms: [{ words, args, help }],
  common: HELP_OPTION,
  isPassThrough: true,
})

const TOOL = passThrough(
  'tool',
  ['[TOOL]', '[ARGUMENT...]'],
  "Run a built-in version of an Apache Kafka tool, such as kafka-topics, with Kafka's own options. Run 'samsa tool' to list the tools.",
)
const COMPLETION = passThrough(
  'completion',
  ['SHELL', '[ARGUMENT...]'],
  "Print a completion script for bash, zsh or fish. Load it with 'source <(samsa completion bash)' or 'samsa completion fish | source'.",
)

/** @param name one of {@link COMMAND_NAMES} */
export async function loadDefinition(name: string): Promise<CommandDefinition> {
  return (
    [START, EXEC, TOOL, COMPLETION].find((each) => each.name === name) ?? loadClientCommand(name)
  )
}

async function loadClientCommand(name: string): Promise<CommandDefinition<CommandForm>> {
  const { clientCommand } = await import('./commands/registry.ts')
  return clientCommand(name)
}

export interface ClientInvocation {
  readonly kind: 'client'
  readonly form: CommandForm
  readonly parsed: UncheckedArguments
}

export type Invocation =
  | { readonly kind: 'help'; readonly lines: readonly string[] }
  | { readonly kind: 'version' }
  | { readonly kind: 'start'; readonly args: StartArguments }
  | { readonly kind: 'tool' | 'completion'; readonly args: readonly string[] }
  | { readonly kind: 'exec'; readonly parsed: UncheckedArguments }
  | ClientInvocation

/** Options for the cluster's address, which other tools accept before the command. */
const ADDRESS_OPTION = /^(-b|-X|--bootstrap|--bootstrap-server|--brokers)$/

/** Returns a command line that starts with samsa's own name of its command. @throws UsageError */
export function resolveCommand(args: readonly string[]): readonly string[] {
  if (ADDRESS_OPTION.test(args[0] ?? '')) {
    const [name = '', ...rest] = resolveAliases(args.slice(2))
    if (COMMAND_NAMES.includes(name)) return [name, ...args.slice(0, 2), ...rest]
  }
  return resolveAliases(args)
}

/** Tests whether a command line is a start with `--json`, even if its options are invalid. */
export function isJsonStart(args: readonly string[]): boolean {
  if (!args.includes('--json')) return false
  try {
    const [name = ''] = resolveCommand(args)
    return name.startsWith('-') || isStartOrFile(name)
  } catch {
    // Only the spellings of other commands are rejected here.
    return false
  }
}

const isStartOrFile = (word: string): boolean => word === 'start' || /[./\\]/.test(word)

/** @throws UsageError */
export async function parseCommandLine(given: readonly string[]): Promise<Invocation> {
  const args = resolveCommand(given)
  const [name = '', ...rest] = args
  if (name === 'help' || name === 'version') {
    const hasSubcommand = rest[0] !== 'tool' && !rest.slice(0, 2).some((arg) => arg.startsWith('-'))
    const words = rest.slice(0, hasSubcommand ? 2 : 1)
    return parseCommandLine([...words, `--${name}`])
  }
  if (/^kafka(-[a-z]+)+(\.sh)?$/.test(name))
    throw new UsageError(`unknown command '${name}'; did you mean samsa tool ${name}?`, 'tool')
  if (name === 'start' || !COMMAND_NAMES.includes(name)) return parseStart(args)
  if (name === 'exec') {
    const result = parseExec(rest)
    if ('help' in result) return { kind: 'help', lines: result.help }
    return { kind: 'exec', parsed: result.parsed }
  }
  if (name === 'tool' || name === 'completion') {
    const result = parseCommand(createRootCommand(), await loadDefinition(name), rest)
    if ('help' in result) return { kind: 'help', lines: result.help }
    return { kind: name, args: result.parsed.args }
  }
  const result = parseCommand(createRootCommand(), await loadClientCommand(name), rest)
  if ('help' in result) return { kind: 'help', lines: result.help }
  if (name === 'produce' && given.includes('-P') && result.parsed.args.length > 1) {
    // kcat would read the arguments as file names.
    throw new UsageError(
      '-P takes no arguments; use --file FILE, or omit -P to produce values',
      name,
    )
  }
  return { kind: 'client', ...result }
}

/** Parses the default command. The word `start` is optional, and options may precede it. */
async function parseStart(args: readonly string[]): Promise<Invocation> {
  const { reader } = selectForm(START, args)
  const options: string[] = []
  const operands: string[] = []
  for (const token of reader.read(args)) {
    if (token.kind === 'unknown') throw reader.unknownOption(token.flag)
    if (token.kind === 'incomplete') throw reader.missingValue(token.flag)
    if (token.kind === 'option') {
      options.push(token.text)
      continue
    }
    if (operands.length === 0 && !options.includes('--help')) requireStartOrFile(token.text)
    operands.push(token.text)
  }
  const isExplicit = operands[0] === 'start'
  const files = isExplicit ? operands.slice(1) : operands
  const result = parseCommand(createRootCommand(), START, [...options, '--', ...files])
  if ('help' in result) return { kind: 'help', lines: isExplicit ? result.help : topLevelHelp() }
  if (result.parsed.has('version')) return { kind: 'version' }
  return { kind: 'start', args: await resolveStartCommand(result.parsed, process.env) }
}

/** @throws UsageError */
function requireStartOrFile(word: string): void {
  if (isStartOrFile(word)) return
  const reason = COMMAND_NAMES.includes(resolveAliases([word])[0]!)
    ? `the command '${word}' must come before its options`
    : `unknown command '${word}'${nounAdvice(word) || suggestion(word, COMMAND_NAMES)}`
  throw new UsageError(reason, '')
}

function topLevelHelp(): readonly string[] {
  const root = createRootCommand()
  for (const [heading, commands] of Object.entries(SUMMARIES)) {
    for (const [name, summary] of Object.entries(commands)) {
      root.addCommand(root.createCommand(name).description(summary).helpGroup(heading))
    }
  }
  const help = root.createHelp()
  // The description has no blank lines around it, so that the help fits one screen.
  return [
    'Usage: samsa [COMMAND] [options]',
    'A Kafka-compatible broker. Without a command, starts one on localhost:9092.',
    ...formatLists(root, help).split('\n'),
    '',
    'Control a local samsa broker:',
    ...help
      .boxWrap(CONTROL_COMMANDS.join(', '), 76)
      .split('\n')
      .map((line) => `  ${line}`),
    "Run 'samsa COMMAND --help' for options, or 'samsa --version' for the version.",
  ]
}
