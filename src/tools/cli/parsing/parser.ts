// Turns declarative command definitions into commander commands, and parses arguments with them.
import { Command, CommanderError, type Help, Option } from 'commander'
import { synonymsOf } from './command-aliases.ts'
import {
  type FlagName,
  type OptionName,
  OptionReader,
  type OptionSet,
  type OptionSyntax,
  type Options,
  type Token,
  type ValueName,
} from './options.ts'
import { scriptOptionError } from './script-options.ts'
import { suggestion, UsageError } from './usage.ts'

export type { OptionSyntax, Options }

const HELP_WIDTH = 100

/** A command such as `topics`, or a subcommand such as `topics create`. */
export interface CommandSyntax extends OptionSet {
  readonly words: string
  /** Positional arguments: `TOPIC` is required, `[TOPIC]` optional, and `TOPIC...` repeatable. */
  readonly args?: readonly string[]
  /** Replaces the usage line's default, in which the options come last. */
  readonly usage?: string
  readonly help: string
  /** Whether the command counts its arguments itself, because an option changes their meaning. */
  readonly allowsExcess?: boolean
  /** Advice for too many arguments. */
  readonly excessHint?: string
  /** Lines that follow the options in the help. */
  readonly notes?: readonly string[]
  readonly examples?: readonly (readonly [line: string, description: string])[]
}

/** A top-level command with its subcommands. */
export interface CommandDefinition<Form extends CommandSyntax = CommandSyntax>
  extends Omit<OptionSet, 'options'> {
  readonly name: string
  readonly forms: readonly Form[]
  /** Options that every form accepts. */
  readonly common: Options
  /** Whether all arguments are positional, even those that look like options. */
  readonly isPassThrough?: boolean
}

/** The arguments of a command that declares at least the options `O`. */
export interface ParsedArguments<O = unknown> {
  /** Never set. It lets the compiler compare the options that a function reads with a command's. */
  readonly declared?: O
  readonly args: readonly string[]
  /** The arguments before `--` as they were written, with their aliases. */
  readonly written: readonly string[]
  /** Tests whether an option was given, with or without a value. */
  isGiven<Name extends OptionName<O>>(name: Name): boolean
  /** Tests whether a flag was given. */
  has<Name extends FlagName<O>>(name: Name): boolean
  /** Returns the last value of an option. */
  value<Name extends ValueName<O>>(name: Name): string | undefined
  /** Returns all values of an option. */
  values<Name extends ValueName<O>>(name: Name): readonly string[]
}

/** Arguments whose options are known only at run time. Every name is accepted. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` matches every declaration
export type UncheckedArguments = ParsedArguments<any>

export type ParseResult<Form> =
  | { readonly help: readonly string[] }
  | { readonly form: Form; readonly parsed: UncheckedArguments }

const PATH_PLACEHOLDER = /^(FILE|DIR|DIRECTORY)$/

export const HELP_OPTION: Options = { help: { short: 'h', help: 'Show this help' } }

export const subcommandName = ({ words }: CommandSyntax): string | undefined => words.split(' ')[1]

/** Returns the form of a subcommand, or that of the command itself for `undefined`. */
const findForm = <Form extends CommandSyntax>(
  { forms }: CommandDefinition<Form>,
  subcommand: string | undefined,
): Form | undefined => forms.find((form) => subcommandName(form) === subcommand)

export const subcommandNames = ({ forms }: CommandDefinition): readonly string[] =>
  forms.flatMap((form) => subcommandName(form) ?? [])

/** Returns `TOPIC` for `[TOPIC...]`. */
export const placeholderName = (arg: string): string => arg.replace(/[[\].]/g, '')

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
  const written = args.includes('--') ? args.slice(0, args.indexOf('--')) : args
  let result: ParseResult<Form> | undefined
  addCommand(root, definition, (command, form) => {
    const parsed = parsedArguments(command, written)
    if (parsed.has('help')) result = { help: commandHelp(command, form) }
    else if (form !== undefined) {
      refuseEmptyPaths({ ...definition.common, ...form.options }, form, parsed)
      result = { form, parsed }
    } else throw new UsageError(`missing subcommand: ${expectedSubcommands(definition)}`)
  })
  let words = definition.name
  try {
    const selection = selectForm(definition, definition.isPassThrough ? [] : args)
    words = selection.form?.words ?? words
    root.parse([...words.split(' '), ...normalize(definition, selection, args)], { from: 'user' })
    return result!
  } catch (error) {
    if (error instanceof UsageError) {
      // A subcommand can have an option of the same name, as in `topics alter --delete`.
      const hasSubcommand = words !== definition.name || namedForm(definition, args[0] ?? '')
      const scriptError = hasSubcommand ? undefined : scriptOptionError(definition.name, written)
      throw scriptError ?? error.forCommand(words)
    }
    if (!(error instanceof CommanderError)) throw error
    const form = definition.forms.find((each) => each.words === words)
    const hint = error.code === 'commander.excessArguments' ? form?.excessHint : undefined
    const message = error.message.replace(/^error: |\.$/g, '')
    throw new UsageError(hint === undefined ? message : `${message}; ${hint}`, words)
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
    else command.description(form.help).allowExcessArguments(form.allowsExcess === true)
    const args = form === undefined ? ['COMMAND'] : (form.args ?? [])
    const options = definition.isPassThrough ? [] : ['[options]']
    command.usage(form?.usage ?? [...args, ...options].join(' '))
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
  const { value, short, preset } = syntax
  const placeholder = value === undefined ? '' : preset ? ` [${value}]` : ` <${value}>`
  const option = new Option(
    `${short === undefined ? '' : `-${short}, `}--${name}${placeholder}`,
    optionHelp(syntax),
  )
  // --no-initial-controllers is a flag of its own, not the negation of --initial-controllers.
  option.negate = false
  if (syntax.heading !== undefined) option.helpGroup(syntax.heading)
  option.hideHelp(syntax.isUnlisted ?? false)
  if (preset) option.preset(String(preset))
  if (value !== undefined) option.argParser((next, previous: string[] = []) => [...previous, next])
  command.addOption(option)
}

/** Returns an option's description in the help and the manual. */
export function optionHelp({ help, multiple }: OptionSyntax): string {
  if (!multiple) return help
  return help.includes('(default:')
    ? help.replace('(default:', '(repeatable; default:')
    : `${help} (repeatable)`
}

/** An empty path comes from an unset variable, and would mean the current directory. @throws UsageError */
function refuseEmptyPaths(options: Options, form: CommandSyntax, parsed: UncheckedArguments): void {
  for (const [name, { value = '' }] of Object.entries(options)) {
    if (PATH_PLACEHOLDER.test(value) && parsed.values(name).includes('')) {
      throw new UsageError(`--${name}: the path is empty`)
    }
  }
  const placeholders = (form.args ?? []).map(placeholderName)
  for (const [index, text] of parsed.args.entries()) {
    const name = placeholders[index] ?? placeholders.at(-1) ?? ''
    if (text === '' && PATH_PLACEHOLDER.test(name))
      throw new UsageError(`${name}: the path is empty`)
  }
}

function parsedArguments(command: Command, written: readonly string[]): UncheckedArguments {
  const get = (name: string): string[] | true | undefined => {
    const option = command.options.find((each) => each.name() === name)
    return option && command.getOptionValue(option.attributeName())
  }
  const values = (name: string): readonly string[] => [get(name) ?? []].flat().map(String)
  return {
    args: command.args,
    written,
    isGiven: (name) => get(name) !== undefined,
    has: (name) => get(name) === true,
    value: (name) => values(name).at(-1),
    values,
  }
}

const expectedSubcommands = (definition: CommandDefinition): string =>
  `expected one of ${subcommandNames(definition).join(', ')}`

export interface FormSelection {
  /** Undefined if the command needs a subcommand, and none was recognized. */
  readonly form: CommandSyntax | undefined
  /** Whether the first positional argument names the form. */
  readonly isNamed: boolean
  readonly reader: OptionReader
}

/** Finds the subcommand, which options may precede. @throws UsageError */
export function selectForm(definition: CommandDefinition, args: readonly string[]): FormSelection {
  const common = { ...definition, options: definition.common }
  const own = findForm(definition, undefined)
  const word = firstOperand(new OptionReader([common, ...definition.forms, own ?? {}]).read(args))
  const named = word === undefined ? undefined : namedForm(definition, word)
  const form = named ?? own
  return { form, isNamed: named !== undefined, reader: new OptionReader([common, form ?? {}]) }
}

function firstOperand(tokens: Iterable<Token>): string | undefined {
  for (const token of tokens) {
    if (token.kind === 'operand' && token.placeholder === undefined) return token.text
  }
  return undefined
}

/** Commands without subcommands that accept `list`. For `reset list`, that would be destructive. */
const LISTINGS: readonly string[] = ['status', 'health', 'metrics', 'console']

function namedForm(definition: CommandDefinition, word: string): CommandSyntax | undefined {
  const own = findForm(definition, undefined)
  // In `samsa records list`, the word is a topic.
  const synonyms = own?.args === undefined ? synonymsOf(word) : []
  const [named] = [word, ...synonyms].flatMap((each) => findForm(definition, each) ?? [])
  if (named !== undefined || !synonyms.includes('list')) return named
  return definition.forms.length > 1 || LISTINGS.includes(definition.name) ? own : undefined
}

/**
 * Translates the arguments to `options -- operands`, without aliases and the subcommand.
 *
 * @throws UsageError
 */
function normalize(
  definition: CommandDefinition,
  selection: FormSelection,
  args: readonly string[],
): readonly string[] {
  if (definition.isPassThrough) {
    return args[0] === '--help' || args[0] === '-h' ? ['--help'] : ['--', ...args]
  }
  const { form, isNamed, reader } = selection
  const tokens = [...reader.read(args)]
  const options = tokens.flatMap((token) => (token.kind === 'option' ? token.text : []))
  const names = subcommandNames(definition)
  const expectsSubcommand =
    !isNamed && form?.args === undefined && names.length > 0 && !options.includes('--help')
  // The first mistake is reported, because the word after an unknown option may be its value.
  for (const token of tokens) {
    if (token.kind === 'incomplete') throw reader.missingValue(token.flag)
    if (token.kind === 'unknown' && form !== undefined) throw reader.unknownOption(token.flag)
    if (token.kind === 'operand' && expectsSubcommand)
      throw unknownSubcommand(definition, token.text)
  }
  return [...options, '--', ...operandsOf(selection, tokens)]
}

function unknownSubcommand(definition: CommandDefinition, word: string): UsageError {
  const list = namedForm(definition, 'list') === undefined ? [] : ['list']
  const nearest = suggestion(word, [...new Set([...subcommandNames(definition), ...list])])
  const advice = nearest || `: ${expectedSubcommands(definition)}`
  return new UsageError(`unknown subcommand '${word}'${advice}`)
}

/** Returns the positional arguments of the form, with those that aliases supply in their places. */
export function operandsOf({ form, isNamed }: FormSelection, tokens: readonly Token[]): string[] {
  const supplied = (placeholder: string | undefined): string[] =>
    tokens.flatMap((token) =>
      token.kind === 'operand' && token.placeholder === placeholder ? token.text : [],
    )
  const plain = supplied(undefined).slice(isNamed ? 1 : 0)
  const operands: string[] = []
  for (const arg of form?.args ?? []) {
    const name = placeholderName(arg)
    const texts = supplied(name)
    if (texts.length > 1 && !arg.includes('...')) throw new UsageError(`specify only one ${name}`)
    // A later argument must not take the place of a missing one.
    if (texts.length === 0 && plain.length === 0) break
    operands.push(...(texts.length > 0 ? texts : plain.splice(0, 1)))
  }
  return [...operands, ...plain]
}

function commandHelp(command: Command, form: CommandSyntax | undefined): readonly string[] {
  const lines = command.helpInformation().trimEnd().split('\n')
  if (command.commands.length > 0) {
    const usage = `samsa ${command.name()} COMMAND`
    if (form !== undefined) lines.splice(1, 0, `       ${usage} [options]`)
    lines.push('', `Run '${usage} --help' for the options of a command.`)
  }
  if (form?.notes !== undefined) lines.push('', ...form.notes)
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
  const description = help.boxWrap(command.description(), HELP_WIDTH)
  return [`Usage: ${help.commandUsage(command)}`, description, formatLists(command, help)]
    .filter(Boolean)
    .join('\n\n')
}

/** Formats the subcommands and the options of a command, under their headings. */
export function formatLists(command: Command, help: Help): string {
  const commands = help.visibleCommands(command).map((each) => ({
    heading: each.helpGroup() || 'Commands:',
    term: help.subcommandTerm(each),
    text: each.description(),
  }))
  const options = help.visibleOptions(command).map((each) => ({
    heading: each.helpGroupHeading ?? 'Options:',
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
  return lists.join('\n\n')
}
