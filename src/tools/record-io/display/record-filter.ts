import { requireHeapForJson } from '../../../env/process/json-memory.ts'
import { compileRe2 } from '../../../protocol/java/re2.ts'
import type { LogRecord } from '../../../protocol/records/index.ts'
import { excerpt, listed } from '../../../util/format.ts'
import { type Json, JsonError, JsonNumber, parseJson, printJson } from '../../../util/json.ts'
import { JsonScanner } from '../../../util/json-scanner.ts'
import type { DecodedText } from '../../schema-registry/decoding/data-job.ts'
import {
  type EnumSymbols,
  EnumValue,
  parseTypedJson,
  type ValueTypes,
} from '../../schema-registry/decoding/typed-json.ts'
import { jsonPath, splitPath } from '../json/json-path.ts'
import { Operand, textOf } from '../values/operand.ts'
import { binaryId } from './display-bytes.ts'
import { withReadableTimes } from './readable-times.ts'
import { type FormText, isBinaryForm, textsOf, unquoted } from './record-texts.ts'

/**
 * The part of a record that a condition tests. `any` covers the key, value and headers, `json` is a field
 * of the value, and `key json` is a field of the key.
 */
export const PLACES = ['any', 'key', 'value', 'header', 'json', 'key json'] as const
export const OPERATORS = [
  'contains',
  'is',
  'is not',
  'matches',
  'less than',
  'at most',
  'greater than',
  'at least',
  'exists',
  'is null',
] as const
type Operator = (typeof OPERATORS)[number]

export interface Condition {
  readonly place: (typeof PLACES)[number]
  /** A header name, or a JSON path. */
  readonly name?: string
  readonly operator: Operator
  /** The operand. For `matches`, a regular expression in RE2 syntax. */
  readonly text?: string
  /** Whether the operand is text even if it looks like a number or null. */
  readonly isQuoted?: boolean
}

/** The JSON texts of a key and a value that were decoded with a schema. */
export interface DecodedParts {
  readonly key?: string | undefined
  readonly value?: string | undefined
  readonly keyTypes?: ValueTypes | undefined
  readonly valueTypes?: ValueTypes | undefined
  /** The reasons why decoding failed. */
  readonly keyProblem?: string | undefined
  readonly valueProblem?: string | undefined
}

/** Combines the results of decoding a key and a value. */
export function partsOf(
  ...results: [key: DecodedText | undefined, value: DecodedText | undefined]
): DecodedParts {
  const [key, value] = results.map((each) => (each && 'json' in each ? each : undefined))
  const [keyProblem, valueProblem] = results.map((each) =>
    each && 'problem' in each ? each.problem : undefined,
  )
  return {
    key: key?.json,
    value: value?.json,
    keyTypes: key?.types,
    valueTypes: value?.types,
    keyProblem,
    valueProblem,
  }
}

export type RecordData = Pick<LogRecord, 'key' | 'value' | 'headers'>
export type RecordFilter = (record: RecordData, decoded?: DecodedParts) => boolean
type Test = (text: string) => boolean

const MAX_SHOWN = 60
const MAX_SYMBOLS = 50
/** Two fields of a date or a time. Those of a UUID are longer. */
const TIME_FRAGMENT = /(?<![\da-f])(\d{4}|\d\d)[-:]\d\d(?![\da-f])/i
/** Whether each comparison operator holds for an order. */
export const HOLDS: Partial<Record<Operator, (order: number) => boolean>> = {
  is: (order) => order === 0,
  'less than': (order) => order < 0,
  'at most': (order) => order <= 0,
  'greater than': (order) => order > 0,
  'at least': (order) => order >= 0,
}

/**
 * The comparisons that a filter could not make. A field's type can differ between records, so a condition
 * is an error only if it fits none of the values.
 */
export class TypeMismatches {
  readonly #first = new Map<Condition, string>()
  readonly #compared = new Set<Condition>()
  /** Whether any tested record had the field, by path. */
  readonly #fields = new Map<string, boolean>()
  /** The symbols of the enums that lack a condition's operand, with the last of those enums. */
  readonly #enums = new Map<Condition, { last?: EnumSymbols; readonly symbols: Set<string> }>()

  /** The absent fields that are no misspellings, because the topic's schema declares them. */
  readonly declaredFields = new Set<string>()

  addLookup(path: string, isFound: boolean): void {
    if (!this.#fields.get(path)) this.#fields.set(path, isFound)
  }

  hasLookup(path: string): boolean {
    return this.#fields.has(path)
  }

  /** Whether a further value that can be compared changes nothing that is reported. */
  isSettled(condition: Condition, path: string): boolean {
    const compares = HOLDS[condition.operator] !== undefined
    return this.#fields.get(path) === true && (!compares || this.#compared.has(condition))
  }

  get lookups(): readonly (readonly [path: string, isFound: boolean])[] {
    return [...this.#fields]
  }

  /** The paths that no tested record had. */
  get absentFields(): readonly string[] {
    return [...this.#fields].flatMap(([path, isFound]) => (isFound ? [] : path))
  }

  add(condition: Condition, value: Json, type: string): void {
    if (this.#first.has(condition)) return
    const { name = '', text } = condition
    const shown = excerpt(printJson(value), MAX_SHOWN)
    this.#first.set(
      condition,
      `cannot compare ${name.trim()} with ${text}: the value ${shown} is ${type}`,
    )
  }

  addSuccess(condition: Condition): void {
    this.#compared.add(condition)
  }

  hasSuccess(condition: Condition): boolean {
    return this.#compared.has(condition)
  }

  /** Notes a test of equality with an enum. It succeeds only if the enum has the operand. */
  addEnum(condition: Condition, symbols: EnumSymbols): void {
    if (this.#compared.has(condition)) return
    const known = this.#enums.getOrInsertComputed(condition, () => ({ symbols: new Set() }))
    if (known.last === symbols) return
    known.last = symbols
    for (const symbol of symbols) known.symbols.add(symbol)
    if (known.symbols.has(condition.text ?? '')) this.addSuccess(condition)
  }

  /** The conditions whose operand no enum of the tested records had, with the symbols of those enums. */
  get unmatchedEnums(): readonly (readonly [
    Condition,
    { readonly symbols: ReadonlySet<string> },
  ])[] {
    return [...this.#enums].filter(([condition]) => !this.#compared.has(condition))
  }

  /** One message for each of {@link unmatchedEnums}. */
  get unknownSymbols(): readonly string[] {
    return this.unmatchedEnums.map(
      ([condition, { symbols }]) =>
        `the enum ${fieldLabel(condition)} has no symbol ${condition.text} in the records tested; its symbols: ${listed([...symbols], MAX_SYMBOLS)}`,
    )
  }

  /** The first mismatch of each condition. */
  get messages(): readonly string[] {
    return [...this.#first.values()]
  }

  /** The sentences that report the values that were not compared. */
  get notices(): readonly string[] {
    const mismatches = this.messages.map((message) => `${message}; such values match only !=`)
    return [...this.unknownSymbols, ...mismatches]
  }

  /** For a selection that is written somewhere. @throws TypeError if no tested record had the field of a condition */
  requireFields(): void {
    const path = this.absentFields.find((each) => !this.declaredFields.has(each))
    if (path !== undefined) throw new TypeError(`no record has the field ${path}`)
  }

  /** Like {@link requireFields}, for the symbols of enums. */
  requireSymbols(): void {
    const [message] = this.unknownSymbols
    if (message !== undefined) throw new TypeError(message)
  }

  /** @throws TypeError if a condition had only mismatches */
  check(): void {
    for (const [condition, message] of this.#first) {
      if (!this.#compared.has(condition)) throw new TypeError(message)
    }
  }
}

/**
 * Creates a filter that matches records satisfying all conditions. Fields are compared by their type.
 *
 * @param mismatches the caller must check this after filtering
 * @throws TypeError if a condition is invalid
 */
export function recordFilter(
  conditions: readonly Condition[],
  mismatches = new TypeMismatches(),
): RecordFilter {
  return allOf(conditions.map((condition) => filterOf(condition, mismatches)))
}

export function allOf(filters: readonly RecordFilter[]): RecordFilter {
  if (filters.length === 1) return filters[0]!
  return (record, decoded) => filters.every((filter) => filter(record, decoded))
}

function filterOf(condition: Condition, mismatches: TypeMismatches): RecordFilter {
  const { place, name = '', operator } = condition
  if (operator === 'is not') {
    const isEqual = filterOf(positiveOf(condition), mismatches)
    return (record, decoded) => !isEqual(record, decoded)
  }
  if (operator === 'is null') return nullFilter(condition, mismatches)
  const filter = contentFilter(condition, mismatches)
  if (searchesTime(condition)) {
    return (record, decoded = {}) =>
      filter(record, decoded) || filter(record, withReadableParts(decoded))
  }
  // The console shows a tombstone's value as null.
  const isValue = place === 'value' || (place === 'json' && name.trim() === '$')
  if (!isValue || !comparesWithNull(condition)) return filter
  return (record, decoded) => record.value === null || filter(record, decoded)
}

/** Tests whether a condition searches for a date or a time, which it must also find as a table shows it. */
export const searchesTime = ({ place, operator, text = '' }: Condition): boolean =>
  operator === 'contains' && ['any', 'key', 'value'].includes(place) && TIME_FRAGMENT.test(text)

export function withReadableParts({
  key,
  value,
  keyTypes,
  valueTypes,
}: DecodedParts): DecodedParts {
  return {
    key: key && keyTypes ? withReadableTimes({ json: key, types: keyTypes }) : key,
    value: value && valueTypes ? withReadableTimes({ json: value, types: valueTypes }) : value,
  }
}

const positives = new WeakMap<Condition, Condition>()

/** Returns the condition that `is not` negates. It is always the same object, because it identifies mismatches. */
export function positiveOf(condition: Condition): Condition {
  if (condition.operator !== 'is not') return condition
  if (!positives.has(condition)) positives.set(condition, { ...condition, operator: 'is' })
  return positives.get(condition)!
}

export const comparesWithNull = ({ operator, text, isQuoted }: Condition): boolean =>
  operator === 'is' && text === 'null' && !isQuoted

function nullFilter(condition: Condition, mismatches: TypeMismatches): RecordFilter {
  const { place, name = '' } = condition
  switch (place) {
    case 'key':
    case 'value':
      return (record) => record[place] === null
    case 'header':
      return ({ headers }) =>
        headers.some(({ key, value }) => (name === '' || key === name) && value === null)
    case 'any':
      throw new TypeError('the operator "is null" needs the key, the value, a header or a field')
    default:
      return contentFilter({ place, name, operator: 'is', text: 'null' }, mismatches)
  }
}

function contentFilter(condition: Condition, mismatches: TypeMismatches): RecordFilter {
  const { place, name = '', operator } = condition
  if (place === 'json' || place === 'key json') {
    const part = place === 'json' ? 'value' : 'key'
    return fieldFilter(part, name, fieldTest(condition, mismatches), mismatches)
  }
  const find = textFinder(condition)
  const testPart = (bytes: Buffer | null, decoded?: string) => find(bytes, decoded) !== undefined
  if (place === 'header') {
    return ({ headers }) =>
      headers.some(({ key, value }) => {
        if (name !== '' && key !== name) return false
        return operator === 'exists' || testPart(value)
      })
  }
  if (place === 'any') {
    const testName = textTest(condition)
    return ({ key, value, headers }, decoded) =>
      testPart(key, decoded?.key) ||
      testPart(value, decoded?.value) ||
      headers.some((header) => testName(header.key) || testPart(header.value))
  }
  const testTexts: RecordFilter = (record, decoded) => testPart(record[place], decoded?.[place])
  if (HOLDS[operator] === undefined || condition.isQuoted) return testTexts
  // A key or value of another type is simply not equal.
  const typeErrors = operator === 'is' ? new TypeMismatches() : mismatches
  const test = fieldTest({ ...condition, name: `the ${place}` }, typeErrors)
  const testTyped = fieldFilter(place, '$', test)
  return (record, decoded) => {
    const isTyped = decoded?.[`${place}Types`] !== undefined || /^-?\d/.test(decoded?.[place] ?? '')
    if (!isTyped) return testTexts(record, decoded)
    return (operator === 'is' && testTexts(record, decoded)) || testTyped(record, decoded)
  }
}

/** Returns the first text of a key, a value or a header's value that satisfies a condition. */
export type FindText = (bytes: Buffer | null, decoded?: string) => FormText | undefined

/** @throws TypeError */
export function textFinder(condition: Condition): FindText {
  const { operator, text: operand = '' } = condition
  const test = textTest(condition)
  if (operator !== 'is' && operator !== 'contains' && operator !== 'matches') {
    return (bytes, decoded) => {
      const found = orderedText(bytes, decoded)
      return found && test(found.text) ? found : undefined
    }
  }
  const equality = condition.place === 'key' ? 'equal key' : 'equal'
  const comparison = operator === 'is' ? equality : 'search'
  const satisfies = ({ form, text }: FormText): boolean =>
    isBinaryForm(form) ? operator !== 'matches' && text === operand : test(text)
  return (bytes, decoded) => textsOf(bytes, decoded, comparison).find(satisfies)
}

/** Returns the one text by which a key or a value is ordered. */
function orderedText(bytes: Buffer | null, decoded: string | undefined): FormText | undefined {
  if (decoded !== undefined) return { form: 'text', text: unquoted(decoded) }
  if (bytes === null) return undefined
  return binaryId(bytes) ?? { form: 'text', text: bytes.toString() }
}

/** Names the field of a condition in {@link TypeMismatches}. */
export const fieldLabel = ({ place, name = '' }: Pick<Condition, 'place' | 'name'>): string =>
  place === 'key json' ? `${name.trim()} in its key` : name.trim()

function fieldFilter(
  part: 'key' | 'value',
  path: string,
  test: (value: Json) => boolean,
  mismatches?: TypeMismatches,
): RecordFilter {
  const label = fieldLabel({ place: part === 'key' ? 'key json' : 'json', name: path })
  const find = jsonPath(path)
  const scan = fieldScanner(path)
  return (record, decoded) => {
    const bytes = decoded?.[part] === undefined ? record[part] : null
    const found = (bytes && scan?.(bytes)) ?? parsedFields(find, part, record, decoded)
    mismatches?.addLookup(label, found.length > 0)
    return found.some(test)
  }
}

function parsedFields(
  find: (json: Json) => readonly Json[],
  part: 'key' | 'value',
  record: RecordData,
  decoded: DecodedParts | undefined,
): readonly Json[] {
  const text = decoded?.[part] ?? record[part]?.toString('utf8')
  const json = text === undefined ? undefined : parsed(text, decoded?.[`${part}Types`])
  return json === undefined ? [] : find(json)
}

/** Returns a lookup of the values that satisfy a condition on a field. It parses the whole part. */
export function matchingFields(
  condition: Condition,
): (record: RecordData, decoded?: DecodedParts) => readonly Json[] {
  const part = condition.place === 'key json' ? 'key' : 'value'
  const find = jsonPath(condition.name ?? '')
  const test = fieldTest(condition, new TypeMismatches())
  return (record, decoded) => parsedFields(find, part, record, decoded).filter(test)
}

/** Returns a lookup that parses only one top-level field. It returns undefined if the whole value must be parsed. */
function fieldScanner(path: string): ((bytes: Buffer) => readonly Json[] | undefined) | undefined {
  const [name, find] = splitPath(path) ?? []
  if (find === undefined) return undefined
  const scanner = new JsonScanner(name)
  return (bytes) => {
    if (!scanner.scan(bytes)) return undefined
    const text = scanner.memberText(bytes)
    if (text === undefined) return []
    requireHeapForJson(text)
    const isNumber = text[0]! >= '0' && text[0]! <= '9'
    return find(isNumber ? new JsonNumber(text) : parseJson(text))
  }
}

/** Returns undefined for invalid JSON. */
function parsed(text: string, types: ValueTypes | undefined): Json | undefined {
  if (/^\s*[[{]/.test(text)) requireHeapForJson(text)
  try {
    return parseTypedJson(text, types)
  } catch (error) {
    if (error instanceof JsonError) return undefined
    throw error
  }
}

export const operandOf = ({ operator, text = '', isQuoted = false }: Condition): Operand =>
  new Operand(text, isQuoted, operator !== 'is')

/** Returns a test of a field's value that reports nothing. It returns undefined for a type mismatch. */
export function fieldProbe(condition: Condition): (value: Json) => boolean | undefined {
  const holds = HOLDS[condition.operator]
  if (holds === undefined) return fieldTest(condition, new TypeMismatches())
  const operand = operandOf(condition)
  return (value) => {
    const order = operand.compare(value)
    return typeof order === 'number' ? holds(order) : undefined
  }
}

function fieldTest(condition: Condition, mismatches: TypeMismatches): (value: Json) => boolean {
  if (condition.operator === 'exists') return () => true
  const holds = HOLDS[condition.operator]
  if (holds === undefined) {
    const test = textTest(condition)
    return (value) => value !== null && test(textOf(value))
  }
  const operand = operandOf(condition)
  const isNull = comparesWithNull(condition)
  return (value) => {
    const order = operand.compare(value)
    if (typeof order === 'string') mismatches.add(condition, value, order)
    else if (value instanceof EnumValue && !isNull) mismatches.addEnum(condition, value.symbols)
    else if (value !== null) mismatches.addSuccess(condition)
    return typeof order === 'number' && holds(order)
  }
}

/** @throws TypeError */
function textTest(condition: Condition): Test {
  const { operator, text = '' } = condition
  if (operator === 'exists') return () => true
  if (operator === 'is') return (value) => value === text
  if (operator === 'contains') return (value) => value.includes(text)
  if (operator === 'matches') return regularExpression(text)
  const operand = operandOf(condition)
  return (value) => {
    const order = operand.compareText(value)
    return typeof order === 'number' && HOLDS[operator]!(order)
  }
}

function regularExpression(text: string): Test {
  try {
    const pattern = compileRe2(text)
    return (value) => pattern.matcher(value).find()
  } catch (error) {
    throw new TypeError(`${text} is not a valid regular expression: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

const SYMBOLS: Readonly<Record<string, Operator>> = {
  '=': 'is',
  '==': 'is',
  '!=': 'is not',
  '~': 'matches',
  '=~': 'matches',
  '<': 'less than',
  '<=': 'at most',
  '>': 'greater than',
  '>=': 'at least',
}
const EXPRESSION = /^((?:'[^']*'|"[^"]*"|[^'"=!<>~])+)(?:(=[=~]?|!=|[<>]=?|~)(.*))?$/s

/**
 * Parses a condition on a JSON field, such as `total>100`, `status = "paid"` or `items[*].sku~^A`. A path
 * alone requires that the field exists.
 *
 * @throws TypeError
 */
export function parseCondition(place: 'json' | 'key json', expression: string): Condition {
  const [, name, symbol, operand = ''] = EXPRESSION.exec(expression) ?? []
  if (name === undefined) {
    throw new TypeError('expected a JSON path, one of = != < <= > >= ~, and a value')
  }
  if (symbol === undefined) return { place, name, operator: 'exists' }
  if (/^[^"']*\s(&&|\|\|)\s/.test(operand)) {
    throw new TypeError(
      'a filter has one condition. To require several, repeat the option; to match this text, quote it',
    )
  }
  const text = operand.trim().replace(/^(["'])(.*)\1$/s, '$2')
  return { place, name, operator: SYMBOLS[symbol]!, text, isQuoted: text !== operand.trim() }
}
