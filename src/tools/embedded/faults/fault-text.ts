import { isDecimal } from '../../../util/input-values.ts'
import { faultKinds } from './check-spec.ts'
import type { FaultKind, FaultSpec } from './fault-spec.ts'

/** The positional arguments of each fault kind, in order. */
const POSITIONS: Readonly<Partial<Record<FaultKind, readonly string[]>>> = {
  error: ['api', 'error', 'message'],
  delay: ['api', 'ms', 'when'],
  disconnect: ['api', 'when'],
  drop: ['api', 'when'],
  throttle: ['api', 'ms'],
  blackhole: ['clientId'],
  corrupt: ['topic'],
  hold: ['topic', 'partition'],
  breakpoint: ['api', 'when'],
  capVersions: ['api', 'max', 'min'],
  asVersion: ['release'],
  diskFull: ['path'],
  ioError: ['operation', 'code', 'path'],
  certificate: ['problem'],
}
const NUMBERS: ReadonlySet<string> = new Set([
  'ms',
  'max',
  'min',
  'partition',
  'broker',
  'times',
  'onCall',
  'probability',
  'seed',
])
/** Separates APIs: `Produce+Fetch`. */
const API_SEPARATOR = '+'

/**
 * Parses a fault from the command line: JSON, or the short form `kind:argument:argument,name=value`, such as
 * `error:Produce:NOT_LEADER_OR_FOLLOWER,topic=orders,times=2`.
 * @returns a specification that still needs validation
 * @throws TypeError
 */
export function parseFault(text: string): FaultSpec {
  if (text.trimStart().startsWith('{')) return parseJson(text)
  const [head = '', ...named] = text.trim().split(',')
  const [kind = '', ...positional] = head.split(':')
  const names = POSITIONS[kind as FaultKind] ?? []
  if (!faultKinds.includes(kind as FaultKind)) {
    throw new TypeError(
      `Invalid fault ${text}: it must be JSON or start with one of ${faultKinds.join(', ')}`,
    )
  }
  if (positional.length > names.length) {
    const form = [kind, ...names].join(':')
    throw new TypeError(`Invalid fault ${text}: expected ${form}[,name=value...]`)
  }
  const spec: Record<string, unknown> = { kind }
  for (const [i, value] of positional.entries()) {
    if (value !== '') spec[names[i]!] = argumentOf(names[i]!, value)
  }
  for (const pair of named.map((text) => text.trim())) {
    const equals = pair.indexOf('=')
    const name = equals < 0 ? pair : pair.slice(0, equals)
    if (equals < 0 && name !== 'once') {
      throw new TypeError(`Invalid fault ${text}: expected name=value, got ${pair}`)
    }
    spec[name] = argumentOf(name, equals < 0 ? 'true' : pair.slice(equals + 1))
  }
  return spec as unknown as FaultSpec
}

function argumentOf(name: string, text: string): unknown {
  if (name === 'once') return text === 'true' ? true : text === 'false' ? false : text
  if (name === 'api' && text.includes(API_SEPARATOR)) return text.split(API_SEPARATOR)
  if (name === 'ms' && /^\d+ms$/.test(text)) return Number.parseInt(text, 10)
  const isNumber = NUMBERS.has(name) || name === 'error'
  return isNumber && isDecimal(text) ? Number(text) : text
}

function parseJson(text: string): FaultSpec {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new TypeError(`Invalid fault ${text}: ${(error as Error).message}`, { cause: error })
  }
}
