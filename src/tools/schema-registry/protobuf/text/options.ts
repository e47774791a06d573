import type { Message } from '@bufbuild/protobuf'
import type { Tokens } from './tokens.ts'

/** An uninterpreted option. Its meaning is known only after its name is resolved. */
export interface UninterpretedOption {
  /** The message, field or other definition that has the option. */
  readonly target: Message
  /** The scope for name lookups: the target's enclosing definition, without the package. */
  readonly scope: string
  /** The name parts. `(my.option).part` has two, and the first is an extension. */
  readonly name: readonly { readonly text: string; readonly isExtension: boolean }[]
  /** In Protobuf text format. A message value includes its braces. */
  readonly value: string
  readonly at: number
}

/** Parses `foo`, `a.b.C` or `.a.b.C`. */
export function typeName(tokens: Tokens, what: string): string {
  let name = tokens.take('.') ? '.' : ''
  name += tokens.name(what)
  while (tokens.take('.')) name += `.${tokens.name('a name')}`
  return name
}

/** Parses `name = value`, after `option` or in brackets. */
export function parseOption(tokens: Tokens, target: Message, scope: string): UninterpretedOption {
  const { at } = tokens.peek()
  const name: { text: string; isExtension: boolean }[] = []
  do {
    if (tokens.take('(')) {
      name.push({ text: typeName(tokens, 'the name of an option'), isExtension: true })
      tokens.expect(')')
    } else name.push({ text: tokens.name('the name of an option'), isExtension: false })
  } while (tokens.take('.'))
  tokens.expect('=')
  return { target, scope, name, value: optionValue(tokens), at }
}

/**
 * Parses `[a = 1, (b) = 2]`, if present.
 *
 * @param options receives the parsed options
 * @param special consumes pseudo-options, and returns whether it did
 */
export function bracketedOptions(
  tokens: Tokens,
  options: UninterpretedOption[],
  target: Message,
  scope: string,
  special: (name: string) => boolean = () => false,
): void {
  if (!tokens.take('[')) return
  do {
    if (!special(tokens.peek().text)) options.push(parseOption(tokens, target, scope))
  } while (tokens.take(','))
  tokens.expect(']')
}

function optionValue(tokens: Tokens): string {
  const { kind, text } = tokens.peek()
  if (text === '{') return aggregate(tokens)
  if (kind === 'string') {
    let strings = ''
    while (tokens.peek().kind === 'string') strings += `${tokens.next().text} `
    return strings.trimEnd()
  }
  const sign = tokens.take('-') ? '-' : ''
  const value = tokens.peek()
  const isWord = value.kind === 'name' && (sign === '' || /^(inf|nan)$/.test(value.text))
  if (!isWord && value.kind !== 'integer' && value.kind !== 'float') {
    throw tokens.unexpected('the value of an option')
  }
  return sign + tokens.next().text
}

/** Parses a value in braces, up to the matching closing brace. */
function aggregate(tokens: Tokens): string {
  const { at } = tokens.peek()
  const parts: string[] = []
  let depth = 0
  do {
    const { kind, text } = tokens.next()
    if (kind === 'end') throw tokens.error('unterminated option value', at)
    if (text === '{') depth++
    else if (text === '}') depth--
    // The text format accepts `-inf`, but not `- inf`.
    parts.push(text === '-' ? text : `${text} `)
  } while (depth > 0)
  return parts.join('').trimEnd()
}
