import type { ConfigTable, ConfigValue, ParsedValue, ValueOf } from './config-def.ts'
import { formatValue, parseKey } from './parse.ts'

/** Converts a LONG to a number, clamped to ±(2^53 - 1). */
function toConfigValue(value: ParsedValue): ConfigValue {
  if (typeof value !== 'bigint') return value
  const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = Number
  return Math.max(MIN_SAFE_INTEGER, Math.min(MAX_SAFE_INTEGER, Number(value)))
}

/** The values for a table of settings: explicit values, and defaults for the rest. */
export class Config<T extends ConfigTable> {
  /** The explicit values, including unknown names. */
  readonly originals: ReadonlyMap<string, string>
  /** The parsed explicit values, and the defaults that have been read so far. */
  readonly #parsed = new Map<string, ParsedValue>()
  readonly table: T

  /** @throws ConfigException for the first invalid or missing value */
  constructor(table: T, originals: ReadonlyMap<string, string>) {
    this.table = table
    this.originals = originals
    for (const name of Object.keys(table)) {
      if (originals.has(name) || table[name]!.defaultValue === undefined) {
        this.#parse(name, originals.get(name))
      }
    }
  }

  get<K extends keyof T & string>(name: K): ValueOf<T, K> {
    return toConfigValue(this.#valueOf(name)) as ValueOf<T, K>
  }

  /** Returns the value as DescribeConfigs formats it; undefined for an unknown name. */
  text(name: string): string | null | undefined {
    const key = this.table[name]
    return key && formatValue(this.#valueOf(name), key.type)
  }

  /** Returns the explicit names that are not in the table. */
  unknownNames(): string[] {
    return [...this.originals.keys()].filter((name) => !Object.hasOwn(this.table, name))
  }

  #valueOf(name: string): ParsedValue {
    const value = this.#parsed.get(name)
    if (value !== undefined) return value
    return Object.hasOwn(this.table, name) ? this.#parse(name, undefined) : null
  }

  #parse(name: string, text: string | undefined): ParsedValue {
    const value = parseKey(name, this.table[name]!, text)
    this.#parsed.set(name, value)
    return value
  }
}
