import { ApiKey, type ApiName } from '../../../protocol/api-keys.ts'
import { ErrorCode, type ErrorName } from '../../../protocol/errors.ts'
import { nameMatcher } from '../../../protocol/name-matcher.ts'
import { withOptionNames } from '../../../util/error-message.ts'
import { type HttpSelector, isHttpSelector } from '../../diagnostics/http-selector.ts'
import { nearestOf } from '../checks/summaries.ts'
import type { ApiSelector, FaultKind, FaultSpec } from './fault-spec.ts'

type Check = (value: unknown) => boolean

interface Rule {
  readonly check: Check
  readonly wanted: string
  /** The names to suggest for a misspelled value. */
  readonly names?: readonly string[]
}

const whole: Check = (value) => Number.isSafeInteger(value)
const COUNT: Rule = {
  check: (v) => whole(v) && (v as number) >= 1,
  wanted: 'a positive integer',
}
const MS: Rule = {
  check: (v) => Number.isFinite(v) && (v as number) >= 0,
  wanted: 'a number of milliseconds',
}
const NUMBER: Rule = { check: whole, wanted: 'an integer' }
const TEXT: Rule = { check: (v) => typeof v === 'string', wanted: 'a string' }
const FLAG: Rule = { check: (v) => typeof v === 'boolean', wanted: 'true or false' }
const NAME: Rule = {
  check: isNameSelector,
  wanted: 'a name, or a regular expression between slashes',
}
const API: Rule = {
  check: isApiSelector,
  wanted:
    'a Kafka API name, a list of names, *, or a schema registry request such as GET /schemas/ids/*',
  names: Object.keys(ApiKey),
}
const ERROR: Rule = {
  check: isError,
  wanted: 'a Kafka error name or code',
  names: Object.keys(ErrorCode).filter(isError),
}
const PROBABILITY: Rule = {
  check: (v) => typeof v === 'number' && v >= 0 && v <= 1,
  wanted: 'a number from 0 to 1',
}
const oneOf = (...values: readonly string[]): Rule => ({
  check: (value) => values.includes(value as string),
  wanted: values.join(' or '),
})

const SELECTORS: Readonly<Record<string, Rule>> = {
  clientId: NAME,
  topic: NAME,
  partition: NUMBER,
  group: NAME,
  transactionalId: NAME,
  broker: NUMBER,
  connection: TEXT,
}
const BROKER: Readonly<Record<string, Rule>> = { broker: NUMBER }
const RECORD_SELECTORS: Readonly<Record<string, Rule>> = { key: NAME, value: NAME, header: NAME }
const RECORD_APIS: readonly unknown[] = ['*', 'Produce', 'Fetch', 'ShareFetch']
const TRIGGERS: Readonly<Record<string, Rule>> = {
  once: FLAG,
  times: COUNT,
  onCall: COUNT,
  probability: PROBABILITY,
  seed: NUMBER,
}
const MOMENT = oneOf('before', 'after')

interface KindRules {
  readonly required?: Readonly<Record<string, Rule>>
  readonly optional?: Readonly<Record<string, Rule>>
  /** Whether the fault applies to requests, and so accepts selectors. */
  readonly selects: boolean
  readonly triggers: boolean
}

const RULES: Readonly<Record<FaultKind, KindRules>> = {
  error: {
    required: { api: API, error: ERROR },
    optional: { message: TEXT, when: MOMENT },
    selects: true,
    triggers: true,
  },
  delay: {
    required: { api: API, ms: MS },
    optional: { when: MOMENT },
    selects: true,
    triggers: true,
  },
  disconnect: { required: { api: API, when: MOMENT }, selects: true, triggers: true },
  drop: { required: { api: API }, optional: { when: MOMENT }, selects: true, triggers: true },
  throttle: { required: { api: API, ms: MS }, selects: true, triggers: true },
  blackhole: { selects: true, triggers: true },
  corrupt: { selects: true, triggers: true },
  hold: { selects: true, triggers: false },
  breakpoint: { required: { api: API, when: MOMENT }, selects: true, triggers: true },
  capVersions: {
    required: { api: API, max: NUMBER },
    optional: { min: NUMBER },
    selects: false,
    triggers: false,
  },
  asVersion: { required: { release: TEXT }, selects: false, triggers: false },
  down: { optional: BROKER, selects: false, triggers: false },
  diskFull: { optional: { ...BROKER, path: NAME }, selects: false, triggers: true },
  ioError: {
    optional: { ...BROKER, operation: oneOf('read', 'write', 'sync'), path: NAME, code: TEXT },
    selects: false,
    triggers: true,
  },
  certificate: {
    required: { problem: oneOf('expired', 'foreign', 'otherHost') },
    selects: false,
    triggers: true,
  },
  fenceBroker: { optional: BROKER, selects: false, triggers: false },
}

export const kindRules = (kind: FaultKind): Pick<KindRules, 'selects' | 'triggers'> => RULES[kind]

export const faultKinds = Object.keys(RULES) as readonly FaultKind[]

/**
 * Validates a fault specification from any source.
 * @returns the specification in JSON-serializable form
 * @throws TypeError if it is invalid
 */
export function checkFaultSpec(spec: FaultSpec): FaultSpec {
  if (typeof spec !== 'object' || spec === null) throw new TypeError('A fault must be an object')
  const rules = Object.hasOwn(RULES, spec.kind) ? RULES[spec.kind] : undefined
  if (rules === undefined) {
    throw new TypeError(
      `Unknown fault kind ${String(spec.kind)}. Valid kinds: ${faultKinds.join(', ')}`,
    )
  }
  const known: Record<string, Rule> = {
    ...rules.required,
    ...rules.optional,
    ...(rules.selects ? SELECTORS : {}),
    ...(rules.selects && spec.kind !== 'hold' ? RECORD_SELECTORS : {}),
    ...(rules.triggers ? TRIGGERS : {}),
  }
  for (const name of Object.keys(rules.required ?? {})) {
    if ((spec as unknown as Record<string, unknown>)[name] !== undefined) continue
    throw new TypeError(`Invalid ${spec.kind} fault: ${name} is required`)
  }
  for (const [name, value] of Object.entries(spec)) {
    if (name === 'kind' || value === undefined) continue
    const rule = Object.hasOwn(known, name) ? known[name] : undefined
    if (rule?.check(value)) continue
    const problem =
      rule === undefined
        ? `unknown option ${name}`
        : `${name} must be ${rule.wanted}, got ${String(value)}${suggestion(value, rule)}`
    throw withOptionNames(new TypeError(`Invalid ${spec.kind} fault: ${problem}`), [name])
  }
  if (httpApis(spec) !== undefined) checkHttpFault(spec)
  checkRecordSelectors(spec)
  return asJson(spec)
}

/** Returns the end of a sentence that suggests a name for the first unknown one, or nothing. */
function suggestion(value: unknown, { names = [] }: Rule): string {
  const unknown = [value].flat().find((each) => !names.includes(each as string))
  if (typeof unknown !== 'string') return ''
  const inOtherCase = names.find((name) => name.toLowerCase() === unknown.toLowerCase())
  return nearestOf(inOtherCase ?? unknown, names)
}

/** @throws TypeError if the fault selects records in an API that has none */
function checkRecordSelectors(spec: FaultSpec): void {
  const selector = (['key', 'value', 'header'] as const).find((name) => spec[name] !== undefined)
  const other =
    'api' in spec ? [spec.api].flat().find((api) => !RECORD_APIS.includes(api)) : undefined
  if (selector === undefined || other === undefined) return
  throw new TypeError(
    `Invalid ${spec.kind} fault: the ${selector} selector needs Produce, Fetch or ShareFetch, got ${other}`,
  )
}

/** Converts regular expressions to `/pattern/` strings. */
function asJson(spec: FaultSpec): FaultSpec {
  const fields = Object.entries(spec).map(([name, value]) => [
    name,
    (value as unknown) instanceof RegExp ? String(value) : value,
  ])
  return Object.fromEntries(fields) as FaultSpec
}

/** Returns the selected API keys, or undefined for all APIs. */
export function selectedApis(selector: ApiSelector): ReadonlySet<number> | undefined {
  if (selector === '*') return undefined
  const names = typeof selector === 'string' ? [selector] : selector
  return new Set(names.map((name) => ApiKey[name as ApiName]))
}

export function errorCodeOf(error: ErrorName | number): number {
  return typeof error === 'number' ? error : ErrorCode[error]
}

function isApiSelector(value: unknown): boolean {
  if (value === '*') return true
  const names = Array.isArray(value) ? value : [value]
  const areAll = (is: (name: string) => boolean) =>
    names.length > 0 && names.every((name) => typeof name === 'string' && is(name))
  return areAll((name) => Object.hasOwn(ApiKey, name)) || areAll(isHttpSelector)
}

function isError(value: unknown): boolean {
  if (typeof value === 'number') return whole(value) && value !== ErrorCode.NONE
  return typeof value === 'string' && value !== 'NONE' && Object.hasOwn(ErrorCode, value)
}

function isNameSelector(value: unknown): boolean {
  if (value instanceof RegExp) return true
  if (typeof value !== 'string') return false
  try {
    nameMatcher(value)
    return true
  } catch {
    return false
  }
}

const HTTP_KINDS: ReadonlySet<string> = new Set(['error', 'delay', 'disconnect', 'drop'])
const KAFKA_SELECTORS = [
  'clientId',
  'topic',
  'partition',
  'group',
  'transactionalId',
  'broker',
] as const
const FIRST_CODE = 10_000

/** Returns the schema registry requests that a fault selects; undefined for a Kafka API fault. */
export function httpApis(spec: FaultSpec): readonly HttpSelector[] | undefined {
  const apis = 'api' in spec ? [spec.api].flat() : []
  return apis.every(isHttpSelector) && apis.length > 0 ? apis : undefined
}

/** @throws TypeError for a kind, selector or error that only Kafka APIs support */
function checkHttpFault(spec: FaultSpec): void {
  const subject = `Invalid ${spec.kind} fault: schema registry faults`
  if (!HTTP_KINDS.has(spec.kind))
    throw new TypeError(`${subject} support only ${[...HTTP_KINDS].join(', ')}`)
  const selector = [...KAFKA_SELECTORS, 'connection' as const].find(
    (name) => spec[name] !== undefined,
  )
  if (selector !== undefined)
    throw new TypeError(`${subject} do not support the ${selector} selector`)
  if (spec.kind !== 'error') return
  const status = statusOf(Number(spec.error))
  if (status >= 400 && status < 600) return
  const wanted = 'an error_code such as 42201 or an HTTP status such as 503'
  throw new TypeError(`${subject} require ${wanted}, got ${spec.error}`)
}

/** Returns the HTTP status of an error code: 422 for 42201. */
export const statusOf = (errorCode: number): number =>
  errorCode < FIRST_CODE ? errorCode : Math.floor(errorCode / 100)
