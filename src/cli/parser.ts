// Turns declarative command definitions into commander commands, and parses arguments with them.
import { Command, CommanderError, type Help, Option } from 'commander'
import { UsageError } from './usage.js'

const HELP_WIDTH = 100

export interface OptionSyntax {
  /** Placeholder for the value. Flags have none. */
  readonly value?: string
  readonly help: string
  /** Whether the option is repeatable. */
  readonly multiple?: boolean
  readonly short?: string
  /** Alternative long names, which help and completion omit. */
  readonly aliases?: readonly string[]
  /** Values that shell completion offers. */
  readonly choices?: readonly string[]
  /** Makes a numeric value optional, and is used when it is omitted. */
  readonly preset?: number
}

export type Options = Readonly<Record<string, OptionSyntax>>

/** A command such as `topics`, or a subcommand such as `topics create`. */
export interface CommandSyntax {
  readonly words: string
  /** Positional arguments: `TOPIC` is required, `[TOPIC]` optional, and `TOPIC...` repeatable. */
  readonly args?: readonly string[]
  readonly help: string
  readonly options?: Options
  readonly examples?: readonly (readonly [line: string, description: string])[]
}

/** A top-level command with its subcommands. */
export interface CommandDefinition<Form extends CommandSyntax = CommandSyntax> {
  readonly name: string
  readonly forms: readonly Form[]
  /** Options that every form accepts. */
  readonly common: Options
  /** Whether all arguments are positional, even those that look like options. */
  readonly isPassThrough?: boolean
}

export interface ParsedArguments {
  readonly args: readonly string[]
  /** Tests whether an option or flag was given. */
  has(name: string): boolean
  /** Returns the last value of an option. */
  value(name: string): string | undefined
  /** Returns all values of a repeatable option. */
  values(name: string): readonly string[]
}

export type ParseResult<Form> =
  | { readonly help: readonly string[] }
  | { readonly form: Form; readonly parsed: ParsedArguments }

export const HELP_OPTION: Options = { help: { short: 'h', help: 'Show this help' } }

export const subcommandName = ({ words }: CommandSyntax): string | undefined => words.split(' ')[1]

/** Returns the form of a subcommand, or that of the command itself for `undefined`. */
export const findForm = <Form extends CommandSyntax>(
  { forms }: CommandDefinition<Form>,
  subcommand: string | undefined,
): Form | undefined => forms.find((form) => subcommandName(form) === subcommand)

/** Creates the root command. Its subcommands inherit these settings. */
export function createRootCommand(): Command {
  return new Command('samsa')
    .enablePositionalOptions()
    .helpCommand(false)
    .helpOption(false)
    .exitOverride()
    .configureOutput({ outputError: () => {} })
    .configureHelp({ helpWidth: HELP_WIDTH, formatHelp, optionTerm, subcommandTerm })
}

/**
 * Adds a command to `root` and parses the arguments that follow its name.
 *
 * @throws UsageError
 */
export function parseCommand<Form extends CommandSyntax>(
  root: Command,
  definition: CommandDefinition<Form>,
  args: readonly string[],
): ParseResult<Form> {
  let result: ParseResult<Form> | undefined
  addCommand(root, definition, (command, form) => {
    const parsed = parsedArguments(command)
    if (parsed.has('help')) result = { help: commandHelp(command, form) }
    else if (form !== undefined) result = { form, parsed }
    else throw new UsageError(`missing subcommand: ${expectedSubcommands(definition)}`)
  })
  try {
    root.parse([definition.name, ...normalize(definition, args)], { from: 'user' })
    return result!
  } catch (error) {
    if (error instanceof UsageError) throw error.forCommand(definition.name)
    if (!(error instanceof CommanderError)) throw error
    const reason = error.message.replace(/^error: |\.$/g, '').replace(/\n\(D(.*)\)$/, '; d$1')
    throw new UsageError(reason, definition.name)
  }
}

function addCommand<Form extends CommandSyntax>(
  root: Command,
  definition: CommandDefinition<Form>,
  action: (command: Command, form: Form | undefined) => void,
): void {
  const configure = (command: Command, form: Form | undefined): void => {
    for (const [name, option] of Object.entries({ ...form?.options, ...definition.common })) {
      addOption(command, name, option)
    }
    for (const name of form?.args ?? []) command.argument(name.startsWith('[') ? name : `<${name}>`)
    if (form === undefined) command.allowUnknownOption().allowExcessArguments()
    else command.description(form.help)
    const args = form === undefined ? ['COMMAND'] : (form.args ?? [])
    command.usage([...args, ...(definition.isPassThrough ? [] : ['[options]'])].join(' '))
    // These are ordinary options, so the other options are still validated, but the arguments are not.
    for (const event of ['option:help', 'option:version']) {
      command.on(event, () => {
        command.allowExcessArguments()
        for (const argument of command.registeredArguments) argument.argOptional()
      })
    }
    command.action(() => action(command, form))
  }
  const parent = root.command(definition.name)
  for (const form of definition.forms) {
    const name = subcommandName(form)
    if (name !== undefined) configure(parent.command(name), form)
  }
  configure(parent, findForm(definition, undefined))
}

function addOption(command: Command, name: string, syntax: OptionSyntax): void {
  const { value, help, multiple, short, aliases = [], preset } = syntax
  const placeholder = value === undefined ? '' : preset ? ` [${value}]` : ` <${value}>`
  const option = new Option(
    `${short === undefined ? '' : `-${short}, `}--${name}${placeholder}`,
    multiple ? withRepeatable(help) : help,
  )
  // --no-initial-controllers is a flag of its own, not the negation of --initial-controllers.
  option.negate = false
  if (preset) option.preset(String(preset))
  if (multiple) option.argParser((next, previous: string[] = []) => [...previous, next])
  command.addOption(option)
  for (const alias of aliases) {
    command.addOption(new Option(`--${alias}${placeholder}`).hideHelp())
    command.on(`option:${alias}`, (text) => command.setOptionValue(option.attributeName(), text))
  }
}

const withRepeatable = (help: string): string =>
  help.includes('(default:')
    ? help.replace('(default:', '(repeatable; default:')
    : `${help} (repeatable)`

function parsedArguments(command: Command): ParsedArguments {
  const get = (name: string): string | string[] | true | undefined => {
    const option = command.options.find((each) => each.name() === name)
    return option && command.getOptionValue(option.attributeName())
  }
  return {
    args: command.args,
    has: (name) => get(name) !== undefined,
    value: (name) => get(name)?.toString(),
    values: (name) => (get(name) ?? []) as readonly string[],
  }
}

const expectedSubcommands = ({ forms }: CommandDefinition): string =>
  `expected one of ${forms.flatMap((form) => subcommandName(form) ?? []).join(', ')}`

/**
 * Reorders arguments to `[subcommand] options -- operands`. commander needs the subcommand first, but
 * samsa accepts options anywhere.
 */
function normalize(definition: CommandDefinition, args: readonly string[]): readonly string[] {
  if (definition.isPassThrough) {
    return args[0] === '--help' || args[0] === '-h' ? ['--help'] : ['--', ...args]
  }
  const { options, operands, incomplete } = splitArguments(definition, args)
  if (incomplete !== undefined) throw new UsageError(`${options.at(-1)} requires a value`)
  const [first, ...rest] = operands
  if (first === undefined) return options
  if (findForm(definition, first)) return [first, ...options, '--', ...rest]
  const own = findForm(definition, undefined)
  if (own?.args !== undefined) return [...options, '--', ...operands]
  // `samsa topics list` is the same as `samsa topics`.
  if (own !== undefined && first === 'list') return [...options, '--', ...rest]
  if (
    definition.forms.some(subcommandName) &&
    !options.some((each) => /^(--help|-h)$/.test(each))
  ) {
    throw new UsageError(`unknown subcommand '${first}': ${expectedSubcommands(definition)}`)
  }
  return [...options, '--', ...operands]
}

/** A dash followed by a digit starts a value, such as `-5` or `-1h`. */
const looksLikeOption = (arg: string): boolean => /^-\D/.test(arg)

export interface SplitArguments {
  /** Options, each followed by its value. */
  readonly options: readonly string[]
  readonly operands: readonly string[]
  /** The last option, if its value is missing. */
  readonly incomplete?: OptionSyntax
}

/**
 * Separates options from positional arguments, before the subcommand is known.
 *
 * @throws UsageError for a flag with a value, or an option that is followed by another instead of its value
 */
export function splitArguments(
  definition: CommandDefinition,
  args: readonly string[],
): SplitArguments {
  const known = optionsByFlag(definition)
  const options: string[] = []
  const operands: string[] = []
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!
    if (arg === '--') return { options, operands: [...operands, ...args.slice(i + 1)] }
    if (!looksLikeOption(arg)) {
      operands.push(arg)
      continue
    }
    const { flag, option, hasValue } = parseOption(arg, known)
    // commander quotes unknown options in its error, and the value may be a password.
    options.push(option === undefined && hasValue ? flag : arg)
    const next = args[i + 1]
    if (option === undefined || hasValue || !takesNextArgument(option, next)) continue
    if (next === undefined) return { options, operands, incomplete: option }
    requireValue(flag, next)
    options.push(next)
    i++
  }
  return { options, operands }
}

/** Indexes the options of all subcommands by each of their spellings, such as `--topic` and `-t`. */
function optionsByFlag({ forms, common }: CommandDefinition): Map<string, OptionSyntax> {
  const tables = [...forms.map((form) => form.options ?? {}), common]
  const known = new Map<string, OptionSyntax>()
  for (const [name, option] of tables.flatMap((table) => Object.entries(table))) {
    for (const long of [name, ...(option.aliases ?? [])]) known.set(`--${long}`, option)
    if (option.short !== undefined) known.set(`-${option.short}`, option)
  }
  return known
}

interface OptionArgument {
  readonly flag: string
  /** Undefined if the flag is unknown. */
  readonly option: OptionSyntax | undefined
  /** Whether the argument includes a value, as `--name=value` does. */
  readonly hasValue: boolean
}

/** @throws UsageError for a flag with a value */
function parseOption(arg: string, known: ReadonlyMap<string, OptionSyntax>): OptionArgument {
  const { flag, hasValue } = lastFlag(arg, known)
  // commander would read the end of `-s1` as a negative number.
  if (!looksLikeOption(flag)) throw new UsageError(`unknown option '${flag}'`)
  const option = known.get(flag)
  if (option !== undefined && option.value === undefined && hasValue) {
    throw new UsageError(`${flag} takes no value`)
  }
  return { flag, option, hasValue }
}

function takesNextArgument(option: OptionSyntax, next: string | undefined): boolean {
  if (option.value === undefined) return false
  // With a preset, the value is an optional number.
  return !option.preset || /^\d+$/.test(next ?? '')
}

/** @throws UsageError if the argument after the flag is another option */
function requireValue(flag: string, next: string): void {
  if (!looksLikeOption(next)) return
  const inline = flag.startsWith('--') ? `${flag}=-VALUE` : `${flag}-VALUE`
  throw new UsageError(`${flag} requires a value; write ${inline} if it starts with a dash`)
}

/** Finds the option that can take a value in `--name`, `--name=value`, `-sc` or `-scvalue`. */
function lastFlag(arg: string, known: ReadonlyMap<string, OptionSyntax>) {
  if (arg.startsWith('--')) return { flag: arg.split('=', 1)[0]!, hasValue: arg.includes('=') }
  for (let at = 1; ; at++) {
    const flag = `-${arg[at]}`
    const option = known.get(flag)
    const isLast = at === arg.length - 1
    if (isLast || option === undefined || option.value !== undefined) {
      return { flag, hasValue: !isLast }
    }
  }
}

export const helpLines = (command: Command): string[] =>
  command.helpInformation().trimEnd().split('\n')

function commandHelp(command: Command, form: CommandSyntax | undefined): readonly string[] {
  const lines = helpLines(command)
  if (command.commands.length > 0) {
    const usage = `samsa ${command.name()} COMMAND`
    if (form !== undefined) lines.splice(1, 0, `       ${usage} [options]`)
    lines.push('', `Run '${usage} --help' for the options of a command.`)
  }
  for (const [i, [line, description]] of (form?.examples ?? []).entries()) {
    lines.push('', ...(i === 0 ? ['Examples:'] : []), `  # ${description}`, `  ${line}`)
  }
  return lines
}

const optionTerm = ({ flags }: Option): string => flags.replace(/<(.*)>/, '$1')

const subcommandTerm = (command: Command): string =>
  `${command.name()} ${command.usage()}`.replace('[options]', '').trimEnd()

/** Like commander's layout, but commands come first and each list has its own column width. */
function formatHelp(command: Command, help: Help): string {
  const commands = help.visibleCommands(command).map((each) => ({
    heading: each.helpGroup() || 'Commands:',
    term: help.subcommandTerm(each),
    text: each.description(),
  }))
  const options = help.visibleOptions(command).map((each) => ({
    heading: 'Options:',
    term: help.optionTerm(each),
    text: each.description,
  }))
  const lists = [commands, options].flatMap((items) => {
    const width = Math.max(0, ...items.map(({ term }) => term.length))
    return [...new Set(items.map(({ heading }) => heading))].map((heading) => {
      const lines = items
        .filter((item) => item.heading === heading)
        .map(({ term, text }) => help.formatItem(term, width, text, help))
      return [heading, ...lines].join('\n')
    })
  })
  const description = help.boxWrap(command.description(), HELP_WIDTH)
  return [`Usage: ${help.commandUsage(command)}`, description, ...lists]
    .filter(Boolean)
    .join('\n\n')
}
