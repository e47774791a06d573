// Separates options from positional arguments, and translates each option to its long name.
import { suggestion, UsageError } from './usage.ts'

export interface OptionSyntax {
  /** Placeholder for the value. Flags have none. */
  readonly value?: string
  readonly help: string
  /** Whether the option is repeatable. */
  readonly multiple?: boolean
  readonly short?: string
  /** Values that shell completion offers. */
  readonly choices?: readonly string[]
  /** Makes a numeric value optional, and is used when it is omitted. */
  readonly preset?: number
  /** The heading in the help (default: `Options:`). Headings appear in the order of their first options. */
  readonly heading?: string | undefined
  /** Whether the help omits the option. */
  readonly isUnlisted?: boolean
}

/** Declare options with `satisfies Options`, so that their names and kinds stay in the type. */
export type Options = Readonly<Record<string, OptionSyntax>>

// The kinds of option, for a function that states what it reads, as in `{ topic: Value }`.
export type Flag = { readonly help: string; readonly value?: undefined }
export type Value = { readonly value: string }

type NameOfKind<O, Kind> = { [Name in keyof O]-?: O[Name] extends Kind | undefined ? Name : never }

export type OptionName<O> = keyof O & string
export type FlagName<O> = NameOfKind<O, Flag>[OptionName<O>]
export type ValueName<O> = NameOfKind<O, Value>[OptionName<O>]

export const optionNames = <O extends Options>(options: O): OptionName<O>[] => Object.keys(options)

/** A table in which each key lists one or more spellings, such as `-c, --max-messages`. */
export type Spellings = Readonly<Record<string, string>>

export const spellingEntries = (table: Spellings = {}): [spelling: string, text: string][] =>
  Object.entries(table).flatMap(([list, text]) =>
    list.split(', ').map((spelling): [string, string] => [spelling, text]),
  )

export interface OptionSet {
  readonly options?: Options
  /**
   * Other spellings, which help and completion omit. A spelling can include a value (`-o json`) or its
   * start (`-X brokers=`). It translates to one of these:
   *
   * - an option: `--from`, `--from=earliest`, or `--from=@*`, where `*` is the given value
   * - a positional argument: `TOPIC`
   * - `''`, if it requests the default behaviour
   */
  readonly aliases?: Spellings
  /** Advice for options of other tools that samsa does not accept. */
  readonly hints?: Spellings
}

export type Token =
  /** `text` is `--name` or `--name=value`. */
  | { readonly kind: 'option'; readonly text: string }
  /** `placeholder` is set if an alias supplied the argument. */
  | { readonly kind: 'operand'; readonly text: string; readonly placeholder?: string }
  | { readonly kind: 'unknown'; readonly flag: string }
  /** An option at the end of the line whose value is missing. */
  | { readonly kind: 'incomplete'; readonly flag: string; readonly option: OptionSyntax }

/** A dash followed by a digit starts a value, such as `-5` or `-1h`. */
const looksLikeOption = (arg: string): boolean => /^-\D/.test(arg)

const NO_VALUE: OptionSyntax = { help: '' }

/** One option as written: `--flag=attached` or `-fattached`. */
interface Written {
  readonly flag: string
  readonly attached: string | undefined
}

export class OptionReader {
  /** The translation of every spelling, as in {@link OptionSet.aliases}. */
  readonly #targets = new Map<string, string>()
  readonly #options = new Map<string, OptionSyntax>()
  readonly #hints: ReadonlyMap<string, string>

  /** @param sets in which a later one overrides the spellings of earlier ones */
  constructor(sets: readonly OptionSet[]) {
    for (const { options = {}, aliases } of sets) {
      for (const [name, option] of Object.entries(options)) {
        this.#options.set(`--${name}`, option)
        this.#define(`--${name}`, `--${name}`)
        if (option.short !== undefined) this.#define(`-${option.short}`, `--${name}`)
      }
      for (const [spelling, target] of spellingEntries(aliases)) this.#targets.set(spelling, target)
    }
    this.#hints = new Map(sets.flatMap(({ hints }) => spellingEntries(hints)))
  }

  /** @throws UsageError for a flag with a value, or an option that is followed by another instead of its value */
  *read(args: readonly string[]): Generator<Token> {
    const rest = [...args]
    while (rest.length > 0 && rest[0] !== '--') {
      const arg = rest.shift()!
      const token: Token | undefined = looksLikeOption(arg)
        ? this.#readOption(this.#withAliasValue(splitOption(arg), rest), rest)
        : { kind: 'operand', text: arg }
      if (token !== undefined) yield token
    }
    for (const text of rest.slice(1)) yield { kind: 'operand', text }
  }

  /** Returns the error for an unknown option. It omits the value, which may be a password. */
  unknownOption(flag: string): UsageError {
    const names = [...this.#options.keys()].map((each) => each.slice(2))
    const nearest = suggestion(flag.replace(/^--?/, ''), names, '--')
    return new UsageError(`unknown option '${flag}'${this.#hint(flag) || nearest}`)
  }

  missingValue(flag: string, advice = ''): UsageError {
    return new UsageError(`${flag} requires a value${this.#hint(flag)}${advice}`)
  }

  #hint(flag: string): string {
    return this.#hints.has(flag) ? `; ${this.#hints.get(flag)}` : ''
  }

  /** An option replaces all earlier aliases of its flag, so `import --format json` is not `--json`. */
  #define(flag: string, target: string): void {
    for (const spelling of this.#targets.keys()) {
      if (spelling.startsWith(`${flag} `)) this.#targets.delete(spelling)
    }
    this.#targets.set(flag, target)
  }

  /** Recognizes a spelling that includes a value, and takes that value from `rest`. */
  #withAliasValue(written: Written, rest: string[]): Written {
    const value = written.attached ?? rest[0] ?? ''
    const end = value.indexOf('=') + 1
    const flag = `${written.flag} ${end === 0 ? value : value.slice(0, end)}`
    if (!this.#targets.has(flag)) return written
    if (written.attached === undefined) rest.shift()
    return { flag, attached: end === 0 ? undefined : value.slice(end) }
  }

  /** Translates one option, and takes its value from `rest`. */
  #readOption({ flag, attached }: Written, rest: string[]): Token | undefined {
    const target = this.#targets.get(flag)
    const option = target === undefined ? undefined : this.#syntaxOf(target)
    if (target === undefined || option === undefined) return { kind: 'unknown', flag }
    if (option.value === undefined) {
      if (attached !== undefined) rest.unshift(remainingFlags(flag, attached))
      return target === '' ? undefined : { kind: 'option', text: target }
    }
    if (attached !== undefined) return withValue(target, attached)
    // With a preset, the value is an optional number.
    if (option.preset && !/^\d+$/.test(rest[0] ?? '')) return { kind: 'option', text: target }
    const value = rest.shift()
    if (value === undefined) return { kind: 'incomplete', flag, option }
    if (!looksLikeOption(value)) return withValue(target, value)
    const inline = flag.startsWith('--') ? `${flag}=-VALUE` : `${flag}-VALUE`
    throw this.missingValue(flag, `; write ${inline} if it starts with a dash`)
  }

  /** Returns undefined for a common alias of an option that this command lacks. */
  #syntaxOf(target: string): OptionSyntax | undefined {
    if (target === '') return NO_VALUE
    if (!target.startsWith('--')) return { value: target, help: '' }
    const { flag, attached } = splitOption(target)
    return attached === undefined || attached.endsWith('*') ? this.#options.get(flag) : NO_VALUE
  }
}

function splitOption(arg: string): Written {
  if (!arg.startsWith('--')) return { flag: arg.slice(0, 2), attached: arg.slice(2) || undefined }
  const equals = arg.indexOf('=')
  if (equals < 0) return { flag: arg, attached: undefined }
  return { flag: arg.slice(0, equals), attached: arg.slice(equals + 1) }
}

/** Returns `-bc` for `-abc`. @throws UsageError if the attached text is a value */
function remainingFlags(flag: string, attached: string): string {
  if (flag.startsWith('--')) throw new UsageError(`${flag} takes no value`)
  if (!/^[a-z]/i.test(attached)) throw new UsageError(`unknown option '-${attached[0]}'`)
  return `-${attached}`
}

function withValue(target: string, value: string): Token {
  if (!target.startsWith('--')) return { kind: 'operand', text: value, placeholder: target }
  const start = target.endsWith('*') ? target.slice(0, -1) : `${target}=`
  return { kind: 'option', text: start + value }
}
