import { inColumns, ToolOptions } from './options.ts'

/** An option of an argparse-style tool. */
export interface Argument {
  /** The long name first: `--config`, `-c`. */
  readonly names: readonly string[]
  /** Whether the option takes no value. */
  readonly isFlag?: boolean
  readonly isRequired?: boolean
  readonly help: string
}

/** Mutually exclusive options. */
export interface Choice {
  readonly oneOf: readonly Argument[]
  readonly isRequired?: boolean
}

/** A tool's grammar: common options, then a subcommand with its own options. */
export interface Syntax {
  readonly common: readonly (Argument | Choice)[]
  readonly commands: Readonly<Record<string, CommandSyntax>>
  /** Formats a syntax error. By default, the usage is printed with the message. */
  readonly formatError?: (message: string) => string
}

export interface CommandSyntax {
  readonly help: string
  readonly options: readonly (Argument | Choice)[]
}

/** An invalid command line. */
export class ToolSyntaxError extends Error {
  override readonly name = 'ToolSyntaxError'
}

/** Thrown to print the help or the version instead of running the tool. */
export class HelpRequested extends Error {
  override readonly name = 'HelpRequested'
  readonly lines: readonly string[]

  constructor(lines: readonly string[]) {
    super()
    this.lines = lines
  }
}

const WIDTH = 75
/** The release whose tools these match. */
export const KAFKA_VERSION = '4.3.1'
const HELP: Argument = { names: ['--help', '-h'], isFlag: true, help: 'Show this help' }

/**
 * Parses arguments like Kafka's argparse4j tools. The subcommand becomes the first of the result's `args`.
 *
 * @param tool the tool's name
 * @throws ToolSyntaxError with the message to print, HelpRequested
 */
export function parseSyntax(tool: string, syntax: Syntax, args: readonly string[]): ToolOptions {
  const parser = new Parser(tool, syntax)
  try {
    return parser.options(args)
  } catch (error) {
    if (!(error instanceof ToolSyntaxError)) throw error
    const { message } = error
    const formatError = syntax.formatError?.(message)
    throw new ToolSyntaxError(
      formatError ??
        [...usage(tool, syntax, parser.command), `${tool}: error: ${message}`].join('\n'),
    )
  }
}

class Parser {
  command: string | undefined
  readonly #parsed = new ToolOptions()
  readonly #seen: Argument[] = []
  readonly #unrecognized: string[] = []
  private readonly tool: string
  private readonly syntax: Syntax

  constructor(tool: string, syntax: Syntax) {
    this.tool = tool
    this.syntax = syntax
  }

  options(args: readonly string[]): ToolOptions {
    if (args[0] === '--version') throw new HelpRequested([KAFKA_VERSION])
    const rest = [...args]
    for (let text = rest.shift(); text !== undefined; text = rest.shift()) {
      if (text.startsWith('-') && text.length > 1) this.#option(text, rest)
      else if (this.command === undefined) this.#selectCommand(text)
      else this.#unrecognized.push(text)
    }
    if (this.command === undefined) throw new ToolSyntaxError('too few arguments')
    this.#requireAll(this.#validOptions)
    if (this.#unrecognized.length > 0) {
      throw new ToolSyntaxError(`unrecognized arguments: '${this.#unrecognized.join(' ')}'`)
    }
    this.#requireCommon()
    this.#parsed.args.push(this.command)
    return this.#parsed
  }

  /** Checks the common options, whose errors show the tool's usage instead of the subcommand's. */
  #requireCommon(): void {
    const { command } = this
    this.command = undefined
    this.#requireAll(this.syntax.common)
    this.command = command
  }

  /** The options that are valid at the current position. */
  get #validOptions(): readonly (Argument | Choice)[] {
    const { common, commands } = this.syntax
    return this.command === undefined ? common : commands[this.command]!.options
  }

  #selectCommand(name: string): void {
    const names = Object.keys(this.syntax.commands)
    if (!names.includes(name)) {
      const choices = names.map((each) => `'${each}'`).join(', ')
      throw new ToolSyntaxError(`invalid choice: '${name}' (choose from ${choices})`)
    }
    this.command = name
  }

  #option(text: string, rest: string[]): void {
    const equals = text.startsWith('--') ? text.indexOf('=') : -1
    const [name, given] =
      equals < 0 ? [text, undefined] : [text.slice(0, equals), text.slice(equals + 1)]
    const found = this.#findOption(name)
    if (found === undefined) this.#shortGroup(text, rest)
    else if (found === HELP) throw new HelpRequested(help(this.tool, this.syntax, this.command))
    else this.#take(found, given, rest)
  }

  /** Finds an option by its name, or by a prefix of its long name. */
  #findOption(name: string): Argument | undefined {
    const all = [HELP, ...this.#validOptions.flatMap(argumentsOf)]
    const exact = all.find(({ names }) => names.includes(name))
    if (exact !== undefined || !name.startsWith('--')) return exact
    const similar = all.filter(({ names }) => names[0]!.startsWith(name))
    if (similar.length < 2) return similar[0]
    const matches = similar.map(({ names }) => names[0]).join(', ')
    throw new ToolSyntaxError(`ambiguous option: ${name} could match ${matches}`)
  }

  /** Expands `-sgt x` to `-s -g -t x`. */
  #shortGroup(text: string, rest: string[]): void {
    const first = text.startsWith('--') ? undefined : this.#findOption(text.slice(0, 2))
    if (first === undefined) this.#unrecognized.push(text)
    else if (first.isFlag) {
      this.#take(first, undefined, rest)
      rest.unshift(`-${text.slice(2)}`)
    } else this.#take(first, text.slice(2), rest)
  }

  #take(argument: Argument, given: string | undefined, rest: string[]): void {
    const text = argument.names.join('/')
    const other = this.#validOptions
      .flatMap((entry) => ('oneOf' in entry && entry.oneOf.includes(argument) ? entry.oneOf : []))
      .find((each) => each !== argument && this.#seen.includes(each))
    if (other !== undefined) {
      throw new ToolSyntaxError(
        `argument ${text}: not allowed with argument ${other.names.join('/')}`,
      )
    }
    this.#seen.push(argument)
    if (argument.isFlag) {
      if (given !== undefined) {
        throw new ToolSyntaxError(`argument ${text}: ignore implicit argument '${given}'`)
      }
      this.#parsed.add(nameOf(argument), '')
      return
    }
    const next = rest[0]
    const isValue = next !== undefined && !(/^-./.test(next) && !/^-\d+$/.test(next))
    const value = given ?? (isValue ? rest.shift() : undefined)
    if (value === undefined) throw new ToolSyntaxError(`argument ${text}: expected one argument`)
    this.#parsed.add(nameOf(argument), value)
  }

  #requireAll(entries: readonly (Argument | Choice)[]): void {
    for (const entry of entries) {
      const all = argumentsOf(entry)
      if (!entry.isRequired || all.some((each) => this.#seen.includes(each))) continue
      const names = all.map((each) => each.names.join('/')).join(' ')
      const what = 'oneOf' in entry ? `one of the arguments ${names}` : `argument ${names}`
      throw new ToolSyntaxError(`${what} is required`)
    }
  }
}

const argumentsOf = (entry: Argument | Choice): readonly Argument[] =>
  'oneOf' in entry ? entry.oneOf : [entry]

const nameOf = ({ names }: Argument): string => names[0]!.slice(2)

const textOf = (argument: Argument): string =>
  argument.isFlag
    ? argument.names[0]!
    : `${argument.names[0]} ${nameOf(argument).toUpperCase().replaceAll('-', '_')}`

function usage(tool: string, { common, commands }: Syntax, command?: string): readonly string[] {
  const words =
    command === undefined
      ? ['[-h]', ...common.flatMap(usageOf), `{${Object.keys(commands).join(',')}}`, '...']
      : [
          ...common.filter(({ isRequired }) => isRequired).flatMap(usageOf),
          `${command} [-h]`,
          ...commands[command]!.options.flatMap(usageOf),
        ]
  const indent = `usage: ${tool} `
  const lines = [indent.trimEnd()]
  for (const word of words) {
    if (`${lines.at(-1)} ${word}`.length <= WIDTH) lines.push(`${lines.pop()} ${word}`)
    else lines.push(' '.repeat(indent.length) + word)
  }
  return lines
}

function usageOf(entry: Argument | Choice): readonly string[] {
  const [open, close] = entry.isRequired ? ['(', ')'] : ['[', ']']
  if (!('oneOf' in entry)) return [entry.isRequired ? textOf(entry) : `[${textOf(entry)}]`]
  const texts = entry.oneOf.map(textOf)
  return texts.map((text, i) => {
    const prefixed = i === 0 ? open + text : text
    return i === texts.length - 1 ? prefixed + close : `${prefixed} |`
  })
}

function help(tool: string, syntax: Syntax, command?: string): readonly string[] {
  const { common, commands } = syntax
  const options = [HELP, ...(command === undefined ? common : commands[command]!.options)]
  const rows = options.flatMap(argumentsOf).map((each) => {
    const [, ...others] = each.names
    return [`  ${[textOf(each), ...others].join(', ')}`, each.help] as const
  })
  const verbs =
    command === undefined
      ? Object.entries(commands).map(([name, { help }]) => [`  ${name}`, help] as const)
      : []
  return [
    ...usage(tool, syntax, command),
    '',
    ...(command === undefined ? [...inColumns(verbs), ''] : [commands[command]!.help, '']),
    ...inColumns(rows),
  ]
}

/** Connection options that precede the subcommand of `kafka-features` and `kafka-metadata-quorum`. */
export const connectionOptions = (isRequired: boolean): readonly (Argument | Choice)[] => [
  {
    names: ['--command-config'],
    help: 'Client properties file with TLS and SASL settings',
  },
  {
    oneOf: [
      { names: ['--bootstrap-server'], help: 'Brokers to connect to: host:port,host:port' },
      { names: ['--bootstrap-controller'], help: 'Controllers to connect to instead' },
    ],
    isRequired,
  },
]
