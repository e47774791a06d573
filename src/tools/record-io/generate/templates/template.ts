/** Reads JSON templates. A template is data: no part of it runs as code. */
import { excerpt } from '../../../../util/format.ts'
import { isArray, isObject, type Json, JsonError, parseJson } from '../../../../util/json.ts'
import {
  computed,
  fieldError,
  fieldPath,
  NULL,
  plainText,
  requiredField,
  type Shape,
} from '../values/shape.ts'
import { type Call, CallError } from './call.ts'
import { fakerShape } from './faker-methods.ts'
import { OWN_METHODS } from './own-methods.ts'
import { isRowPlaceholder, type RowPlaceholders } from './row-placeholders.ts'

const MAX_TEMPLATE_LENGTH = 2 ** 20
const MAX_DEPTH = 64
const JSON_OPTIONS = { maxDepth: MAX_DEPTH, maxNumberLength: 1000, rejectDuplicateKeys: true }
const OPENING = /\{\{\s*([\p{L}\p{M}\p{N}_.$@[\]-]*)\s*/uy
const CLOSING = /\s*\}\}/y

/** The place of a value in a template. */
interface Scope {
  readonly path: string
  /** Undefined if the template has no rows to read. */
  readonly row: RowPlaceholders | undefined
}

/** @throws TypeError that names the field and the placeholder */
export function templateShape(text: string, row?: RowPlaceholders): Shape {
  if (text.length > MAX_TEMPLATE_LENGTH)
    throw new TypeError('the template exceeds the limit of 1 MiB')
  try {
    return valueShape(parseJson(text.replace(/^\ufeff/, ''), JSON_OPTIONS), { path: '', row })
  } catch (error) {
    if (!(error instanceof JsonError)) throw error
    const advice =
      error.kind === 'syntax' && text.includes('{{')
        ? '. Write each placeholder in a string, and escape the quotes in it: "{{number.int({\\"max\\": 9})}}"'
        : ''
    throw new TypeError(`the template is not valid JSON: ${error.message}${advice}`)
  }
}

function valueShape(json: Json, scope: Scope): Shape {
  const { path, row } = scope
  if (typeof json === 'string') return textShape(json, scope)
  if (isArray(json)) {
    const first = json.map((item, i) => valueShape(item, { path: `${path}[${i}]`, row }))
    return { kind: 'array', first, items: NULL, length: { min: json.length, max: json.length } }
  }
  if (!isObject(json)) return { kind: 'constant', value: json }
  const fields = [...json].map(([name, item]) => {
    const at = fieldPath(path, name)
    if (name.includes('{{')) throw fieldError(at, 'a field name cannot contain a placeholder')
    return requiredField(name, valueShape(item, { path: at, row }))
  })
  return { kind: 'object', fields }
}

/** A placeholder that is the whole text keeps its type. */
function textShape(text: string, scope: Scope): Shape {
  const parts: Shape[] = []
  let at = 0
  while (at < text.length) {
    const start = placeholderStart(text, at)
    if (start > at) parts.push({ kind: 'constant', value: text.slice(at, start) })
    if (start === text.length) break
    const { shape, end } = readPlaceholder(text, start, scope)
    parts.push(shape)
    at = end
  }
  if (parts.length < 2) return parts[0] ?? { kind: 'constant', value: '' }
  return computed((_, values) => values.map(plainText).join(''), parts)
}

/** Returns the length of the text if it has no further placeholder. In `{{{`, the first brace is text. */
function placeholderStart(text: string, from: number): number {
  let start = text.indexOf('{{', from)
  if (start < 0) return text.length
  while (text[start + 2] === '{') start++
  return start
}

function readPlaceholder(text: string, start: number, scope: Scope): { shape: Shape; end: number } {
  OPENING.lastIndex = start
  const name = OPENING.exec(text)![1]!
  const open = OPENING.lastIndex
  const close = text[open] === '(' ? argumentsEnd(text, open) : open
  CLOSING.lastIndex = close
  const isClosed = CLOSING.test(text)
  const end = isClosed ? CLOSING.lastIndex : text.length
  const error = (problem: string): TypeError =>
    fieldError(scope.path, `${excerpt(text.slice(start, end), 80)}: ${problem}`)
  if (!isClosed && isRowPlaceholder(name)) {
    throw error('expected {{row.NAME}}, or {{row("NAME")}} for a name with spaces or symbols')
  }
  if (!isClosed || name === '') {
    throw error(
      'expected {{NAME}} or {{NAME(ARGUMENTS)}}. For literal braces, write {{text("{{")}}',
    )
  }
  try {
    const args = close === open ? [] : parseArguments(text.slice(open + 1, close - 1))
    const call: Call = { name, args, error, template: (json) => valueShape(json, scope) }
    return { shape: callShape(call, scope), end }
  } catch (cause) {
    throw cause instanceof CallError ? error(cause.message) : cause
  }
}

function callShape(call: Call, { row }: Scope): Shape {
  const { name } = call
  if (isRowPlaceholder(name)) {
    if (row !== undefined) return row.add(call)
    throw new CallError('generated records have no rows. Use samsa import, or file in a seed')
  }
  const ownMethod = OWN_METHODS.get(name)
  if (ownMethod !== undefined) return ownMethod(call)
  if (row === undefined || name.includes('.')) return fakerShape(call)
  throw new CallError(`unknown method. To read a column, write {{row.${name}}}`)
}

/** Returns the position after the closing parenthesis, which is the first one outside a string. */
function argumentsEnd(text: string, open: number): number {
  let isString = false
  for (let at = open; at < text.length; at++) {
    if (isString && text[at] === '\\') at++
    else if (text[at] === '"') isString = !isString
    else if (text[at] === ')' && !isString) return at + 1
  }
  return text.length
}

function parseArguments(text: string): readonly Json[] {
  try {
    return parseJson(`[${text}]`, JSON_OPTIONS) as readonly Json[]
  } catch (error) {
    if (!(error instanceof JsonError)) throw error
    throw new CallError(`the arguments are not valid JSON: ${error.reason}`)
  }
}
