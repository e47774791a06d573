import { ConfigException } from '../../metadata/config/config-exception.ts'

/** Kafka's syntax for `ssl.principal.mapping.rules`: `DEFAULT`, or `RULE:pattern/replacement/[LU]`. */
const RULE = String.raw`(DEFAULT)|RULE:((?:\\.|[^\\/])*)/((?:\\.|[^\\/])*)/([LU]?).*?|(.*?)`
const SPLITTER = new RegExp(String.raw`\s*(${RULE})\s*(?:,\s*|$)`, 'g')
const PARSER = new RegExp(`^(?:${RULE})`)
/** Java's POSIX character classes (ASCII only). */
const CLASSES: Readonly<Record<string, string>> = {
  Lower: 'a-z',
  Upper: 'A-Z',
  Alpha: 'a-zA-Z',
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  Space: String.raw`\s`,
}

/** Maps a name, or returns undefined if the rule does not match. */
type Rule = (name: string) => string | undefined

/** Maps a certificate's distinguished name to a principal name (Kafka's `SslPrincipalMapper`). */
export class PrincipalMapping {
  readonly #rules: readonly Rule[]

  /** @throws ConfigException */
  constructor(rules: string) {
    this.#rules = [...rules.trim().matchAll(SPLITTER)].flatMap(([, rule]) => parseRule(rule!) ?? [])
  }

  /** @throws Error if no rule matches */
  map(name: string): string {
    for (const rule of this.#rules) {
      const mapped = rule(name)
      if (mapped !== undefined) return mapped
    }
    throw new Error(`ssl.principal.mapping.rules has no rule for ${name}`)
  }
}

/** @returns undefined for an empty rule */
function parseRule(text: string): Rule | undefined {
  const [parsed = '', isDefault, pattern, replacement, letters] = PARSER.exec(text) ?? []
  if (parsed.length < text.length) {
    const rest = text.slice(parsed.length)
    throw invalid(`Invalid rule: \`${text}\`, unmatched substring: \`${rest}\``)
  }
  if (isDefault !== undefined) return (name) => name
  if (pattern === undefined) return undefined
  const expression = javaExpression(pattern)
  // Drop the `g` flag, which would make `test` stateful.
  const whole = new RegExp(`^(?:${expression.source})$`, expression.flags.replace('g', ''))
  return (name) => {
    if (!whole.test(name)) return undefined
    const mapped = name.replace(expression, (...match) => expand(replacement!, match))
    if (letters === 'L') return mapped.toLowerCase()
    return letters === 'U' ? mapped.toUpperCase() : mapped
  }
}

function javaExpression(pattern: string): RegExp {
  const [, flags = '', rest] = /^(?:\(\?([is]+)\))?(.*)$/s.exec(pattern)!
  const source = rest!.replace(/\\p\{(\w+)\}/g, (text, name) => {
    const characters = CLASSES[name]
    return characters === undefined ? text : `[${characters}]`
  })
  try {
    return new RegExp(source, `g${flags}`)
  } catch (error) {
    throw invalid((error as Error).message)
  }
}

const invalid = (reason: string): ConfigException =>
  new ConfigException(`Invalid ssl.principal.mapping.rules: ${reason}`)

/**
 * Expands a replacement in Java's syntax: `$1`, `${name}` and backslash escapes.
 * @param match the arguments of a `String.replace` callback
 */
function expand(replacement: string, match: unknown[]): string {
  const named = typeof match.at(-1) === 'object' ? (match.at(-1) as Record<string, string>) : {}
  const count = match.findIndex((each) => typeof each === 'number') - 1
  return replacement.replace(
    /\\(.)|\$\{(\w+)\}|\$(\d+)|\$/gs,
    (text, literal?: string, name?: string, digits?: string) => {
      if (literal !== undefined) return literal
      if (name !== undefined) return named[name] ?? ''
      if (digits === undefined)
        throw new Error(`Missing group number in the replacement ${replacement}`)
      let length = digits.length
      while (length > 1 && Number(digits.slice(0, length)) > count) length--
      const group = Number(digits.slice(0, length))
      return group > count ? text : `${match[group] ?? ''}${digits.slice(length)}`
    },
  )
}
