import { wrapText } from '../terminal/terminal.ts'

/** A tool failure with a user-facing message. */
export class ToolError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'ToolError'
  }
}

/** An option of a tool without subcommands. */
export interface OptionSpec {
  readonly help: string
  /** The placeholder of the value. Flags have none. */
  readonly value?: string
  readonly isValueOptional?: boolean
  readonly isRepeatable?: boolean
  /** Other spellings, mostly those of Kafka 3.x. */
  readonly aliases?: readonly string[]
  /** Whether the option causes a warning or an error instead of taking effect. */
  readonly unsupported?: 'ignored' | 'rejected'
}

export type OptionTable = Readonly<Record<string, OptionSpec>>

export const flag = (help: string): OptionSpec => ({ help })

export const single = (value: string, help: string, ...aliases: string[]): OptionSpec => ({
  value,
  help,
  aliases,
})

export const repeatable = (value: string, help: string, ...aliases: string[]): OptionSpec => ({
  ...single(value, `${help} (repeatable)`, ...aliases),
  isRepeatable: true,
})

/** Defines an option that affects neither data nor security, and only causes a warning. */
export const ignored = (value?: string): OptionSpec => ({
  ...(value === undefined ? {} : { value }),
  help: 'Accepted, but has no effect',
  unsupported: 'ignored',
})

/** @param remedy what to use instead */
export const rejected = (remedy: string): OptionSpec => ({ help: remedy, unsupported: 'rejected' })

export const CONNECTION_OPTIONS = {
  'bootstrap-server': single('HOST:PORT', 'Brokers to connect to, separated by commas'),
  'command-config': single('FILE', 'Client properties file, such as TLS and SASL settings'),
  zookeeper: rejected('use --bootstrap-server with the address of a broker'),
} as const satisfies OptionTable

export const CONTROLLER_OPTION = {
  'bootstrap-controller': single('HOST:PORT', 'Controllers to connect to instead of brokers'),
} as const satisfies OptionTable

const STANDARD_OPTIONS: OptionTable = {
  help: flag('Show this help'),
  version: flag('Show the Apache Kafka version that this tool matches'),
}

/** The parsed arguments of a Kafka tool. */
export class ToolOptions {
  /** Option names and values, in the order of the command line. */
  readonly entries: (readonly [name: string, value: string])[] = []
  /** Positional arguments. */
  readonly args: string[] = []

  /** @param value `''` for a flag */
  add(name: string, value: string): void {
    this.entries.push([name, value])
  }

  has(name: string): boolean {
    return this.entries.some(([each]) => each === name)
  }

  values(name: string): readonly string[] {
    return this.entries.flatMap(([each, value]) => (each === name ? value : []))
  }

  /** Returns the last value. */
  value(name: string): string | undefined {
    return this.values(name).at(-1)
  }

  /** @throws ToolError */
  required(name: string): string {
    const value = this.value(name)
    if (value === undefined) throw new ToolError(`Missing required argument "[${name}]"`)
    return value
  }

  /** @throws ToolError unless the value is an integer of at least `min` */
  integer(name: string, min = 0): number | undefined {
    const value = this.value(name)
    if (value === undefined) return undefined
    if (/^[+-]?\d+$/.test(value) && Number(value) >= min) return Number(value)
    throw new ToolError(`Cannot parse argument '${value}' of option ${name}`)
  }

  /** Parses the values as `key=value` pairs. White space is kept, and a missing value is empty. */
  pairs(name: string): ReadonlyMap<string, string> {
    return new Map(
      this.values(name).map((text) => {
        const equals = text.indexOf('=')
        return equals < 0 ? [text, ''] : [text.slice(0, equals), text.slice(equals + 1)]
      }),
    )
  }

  /** Returns the one action that is present. @throws ToolError */
  action<Name extends string>(names: readonly Name[]): Name {
    const [action, ...others] = names.filter((name) => this.has(name))
    if (action !== undefined && others.length === 0) return action
    const choices = names.map((name) => `--${name}`).join(', ')
    throw new ToolError(`Command must include exactly one action: ${choices}`)
  }

  /** @throws ToolError if the option is present together with one of the others */
  requireWithout(name: string, others: readonly string[]): void {
    const other = others.find((each) => each !== name && this.has(each))
    if (other === undefined || !this.has(name)) return
    throw new ToolError(`Option "[${name}]" can't be used with option "[${other}]"`)
  }
}

/**
 * Parses arguments like Kafka's JOpt Simple tools: `--name value` or `--name=value`, with one or two dashes.
 * Tools with subcommands use `parseSyntax`.
 *
 * @throws ToolError
 */
export function parseToolOptions(
  own: OptionTable,
  args: readonly string[],
  warn: (message: string) => void,
): ToolOptions {
  const table = { ...own, ...STANDARD_OPTIONS }
  const options = new ToolOptions()
  const rest = [...args]
  while (rest.length > 0) {
    const argument = rest.shift()!
    if (argument === '--') break
    if (!isOption(argument)) {
      options.args.push(argument)
      continue
    }
    const { name, spec, attached } = parseOption(table, argument, warn)
    if (spec.value === undefined) {
      options.add(name, '')
      continue
    }
    if (options.has(name) && !spec.isRepeatable && spec.unsupported === undefined) {
      throw new ToolError(`Found multiple arguments for option ${name}, but it takes only one`)
    }
    options.add(name, attached ?? takeValue(name, spec, rest))
  }
  options.args.push(...rest)
  return options
}

interface OptionArgument {
  readonly name: string
  readonly spec: OptionSpec
  /** The value of `--name=value`. */
  readonly attached: string | undefined
}

/** Parses one option, and warns about the parts that have no effect. @throws ToolError */
function parseOption(
  table: OptionTable,
  argument: string,
  warn: (message: string) => void,
): OptionArgument {
  const [, typed = '', attached] = /^--?([^=]*)(?:=([\s\S]*))?$/.exec(argument)!
  const [name, spec] = findOption(table, typed)
  if (spec.unsupported === 'rejected') {
    throw new ToolError(`--${name} is not supported by samsa: ${spec.help}`)
  }
  if (spec.unsupported === 'ignored') warn(`--${name} has no effect in samsa`)
  if (spec.value === undefined && attached !== undefined) {
    warn(`--${name} takes no value, so '${attached}' is ignored`)
  }
  return { name, spec, attached }
}

/** Removes an option's value from the remaining arguments. @throws ToolError */
function takeValue(name: string, spec: OptionSpec, rest: string[]): string {
  const [next] = rest
  if (spec.isValueOptional && (next === undefined || isOption(next))) return ''
  if (next === undefined) throw new ToolError(`Option ${name} requires an argument`)
  rest.shift()
  return next
}

const isOption = (argument: string): boolean => argument.startsWith('-') && argument !== '-'

function findOption(table: OptionTable, typed: string): readonly [string, OptionSpec] {
  const found = Object.entries(table).find(
    ([name, { aliases }]) => name === typed || aliases?.includes(typed),
  )
  if (found !== undefined) return found
  throw new ToolError(`${typed} is not a recognized option`)
}

const HELP_WIDTH = 100

/** Formats the help for a tool's options. */
export function optionHelp(table: OptionTable): readonly string[] {
  const rows = Object.entries({ ...table, ...STANDARD_OPTIONS })
    .filter(([, { unsupported }]) => unsupported !== 'rejected')
    .map(([name, { value, isValueOptional, aliases = [], help }]) => {
      const placeholder = value === undefined ? '' : isValueOptional ? ` [${value}]` : ` ${value}`
      const others = aliases.map((alias) => `. Also --${alias}`).join('')
      return [`  --${name}${placeholder}`, help + others] as const
    })
  return inColumns(rows)
}

/** Aligns names and their wrapped descriptions. */
export function inColumns(rows: readonly (readonly [string, string])[]): readonly string[] {
  const indent = Math.max(...rows.map(([left]) => left.length)) + 3
  return rows.flatMap(([left, right]) => {
    const [first = '', ...others] = wrapText(right, HELP_WIDTH - indent)
    return [`${left.padEnd(indent)}${first}`, ...others.map((line) => ' '.repeat(indent) + line)]
  })
}
