import { validationError } from '../../http/schema.ts'
import { findConflict } from './conflicts.ts'
import { checkControlToken } from './control-token.ts'
import type { Isolation, LinkOptions } from './link-options.ts'
import { OPTION_NAMES, START_OPTIONS } from './option-table.ts'
import { checkSecurity } from './security-options.ts'
import type { BrokerOptions, ClusterOptions } from './start-options.ts'
import { CLUSTER_KEYS, DEFAULT_BROKERS, type StartOptions } from './start-options.ts'

const NODE_API_OPTIONS = ['project', 'seed', 'logger']
const CLUSTER = [...OPTION_NAMES, ...NODE_API_OPTIONS]
const BROKER = [
  ...OPTION_NAMES.filter((name) => !CLUSTER_KEYS.includes(name)),
  ...NODE_API_OPTIONS,
  'onFailure',
]
const LINK: readonly (keyof LinkOptions)[] = ['from', 'to', 'delayMs', 'loss']
const ISOLATIONS: readonly Isolation[] = ['both', 'in', 'out']

/** Validates broker options at run time, for callers without type checking. @throws TypeError */
export function checkOptions(options: BrokerOptions): void {
  check(options, 'a broker', BROKER)
}

/** Validates cluster options. @throws TypeError */
export function checkClusterOptions(options: ClusterOptions): void {
  check(options, 'a cluster', CLUSTER)
  requireNoConflict({ port: options.port, brokers: options.brokers ?? DEFAULT_BROKERS })
}

/** A program may compute a limit, or pass `Infinity`. */
function withIntegerLimits(options: StartOptions): StartOptions {
  const rounded = (limit: number | undefined): number | undefined =>
    typeof limit === 'number' ? Math.min(Math.ceil(limit), Number.MAX_SAFE_INTEGER) : limit
  let { journal } = options
  if (typeof journal === 'object' && journal !== null) {
    journal = {
      ...journal,
      maxEntries: rounded(journal.maxEntries),
      maxBytes: rounded(journal.maxBytes),
    }
  }
  return { ...options, journal, memoryBytes: rounded(options.memoryBytes) }
}

function schemaError(options: StartOptions, name: keyof StartOptions): string | undefined {
  const value = options[name]
  if (value === undefined) return undefined
  return validationError(START_OPTIONS[name].schema, value, name)?.message
}

/** Validates the options of `degrade`. @throws TypeError */
export function checkLink(link: LinkOptions): void {
  checkNames(link, LINK)
  const { delayMs = 0, loss = 0 } = link
  if (!(delayMs >= 0)) throw new TypeError(`delayMs must be 0 or more, got ${delayMs}`)
  if (!(loss >= 0 && loss <= 1)) throw new TypeError(`loss must be from 0 to 1, got ${loss}`)
}

/** Validates the direction of `isolate`. @throws TypeError */
export function checkIsolation(ways: Isolation): void {
  if (ISOLATIONS.includes(ways)) return
  throw new TypeError(`The direction must be one of ${ISOLATIONS.join(', ')}, got ${ways}`)
}

/** @throws TypeError */
export function checkFailOnWarnings({
  failOnWarnings = false,
}: Pick<BrokerOptions, 'failOnWarnings'>): void {
  if (typeof failOnWarnings === 'boolean') return
  throw new TypeError(
    `failOnWarnings must be a boolean, got a value of type ${typeof failOnWarnings}`,
  )
}

function check(options: StartOptions, subject: string, names: readonly string[]): void {
  if (typeof options !== 'object' || options === null) {
    throw new TypeError(`The options of ${subject} must be an object`)
  }
  checkNames(options, names)
  if (typeof options.config === 'string') {
    throw new TypeError(
      'config must map setting names to values. For a samsa.config.yaml, use the option project',
    )
  }
  checkSecurity(options)
  checkFailOnWarnings(options)
  const { controlPort, controlToken, consolePort, memoryBytes = 1, schemaRegistry } = options
  if (controlToken !== undefined) checkControlToken(controlToken, 'controlToken')
  requireNoConflict({ controlPort, controlToken, consolePort })
  if (typeof schemaRegistry === 'object') checkNames(schemaRegistry, ['port'])
  if (!(memoryBytes > 0)) throw new TypeError(`memoryBytes must be positive, got ${memoryBytes}`)
  const plain = withIntegerLimits(options)
  for (const name of OPTION_NAMES) {
    const error = schemaError(plain, name)
    if (error === undefined) continue
    const given = options[name]
    const shown = typeof given === 'string' ? JSON.stringify(given) : given
    throw new TypeError(typeof given === 'object' ? error : `${error}, got ${shown}`)
  }
}

function requireNoConflict(options: StartOptions): void {
  const conflict = findConflict(options)
  if (conflict !== undefined) throw new TypeError(conflict.message)
}

function checkNames(options: object, names: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !names.includes(name))
  if (unknown === undefined) return
  throw new TypeError(`Unknown option ${unknown}. Valid options: ${names.join(', ')}`)
}
