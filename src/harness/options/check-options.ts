import { MAX_PORT } from '../../env/net/address-text.js'
import { checkControlToken } from './control-token.js'
import type { Isolation, LinkOptions } from './link-options.js'
import { checkSecurity } from './security-options.js'
import type { BrokerOptions, ClusterOptions } from './start-options.js'
import { DEFAULT_BROKERS } from './start-options.js'

type Names<T> = Readonly<Record<keyof T, true>>

const COMMON = {
  project: true,
  profile: true,
  asVersion: true,
  port: true,
  clock: true,
  journal: true,
  directory: true,
  memoryBytes: true,
  seed: true,
  config: true,
  controlPort: true,
  controlToken: true,
  consolePort: true,
  schemaRegistry: true,
  logger: true,
  tls: true,
  users: true,
  iamUsers: true,
  acls: true,
  failOnWarnings: true,
} as const
const BROKER: Names<BrokerOptions> = { ...COMMON, onFailure: true }
const CLUSTER: Names<ClusterOptions> = { ...COMMON, brokers: true, controllers: true, racks: true }
const REGISTRY = { port: true }
const LINK: Names<LinkOptions> = { from: true, to: true, delayMs: true, loss: true }
const ISOLATIONS: readonly Isolation[] = ['both', 'in', 'out']
const CLOCKS: readonly unknown[] = [undefined, 'system', 'virtual']
/** A larger cluster would be too slow in one process. */
const MAX_NODES = 100

/** Validates broker options at run time, for callers without type checking. @throws TypeError */
export function checkOptions(options: BrokerOptions): void {
  check(options, 'a broker', BROKER)
}

/** Validates cluster options. @throws TypeError */
export function checkClusterOptions(options: ClusterOptions): void {
  check(options, 'a cluster', CLUSTER)
  for (const name of ['brokers', 'controllers'] as const) {
    const count = options[name] ?? 1
    if (Number.isInteger(count) && count >= 1 && count <= MAX_NODES) continue
    throw new TypeError(`${name} must be an integer from 1 to ${MAX_NODES}, got ${count}`)
  }
  const { port = 0, brokers = DEFAULT_BROKERS, racks = [] } = options
  if (!Array.isArray(racks) || racks.some((rack) => typeof rack !== 'string')) {
    throw new TypeError('racks must be an array of strings')
  }
  if (port + brokers - 1 > MAX_PORT) {
    throw new TypeError(
      `port ${port} is too high: ${brokers} brokers need consecutive ports up to at most ${MAX_PORT}`,
    )
  }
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

function check(options: BrokerOptions | ClusterOptions, subject: string, names: object): void {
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
  if (options.controlToken !== undefined) {
    checkControlToken(options.controlToken, 'controlToken')
    if (options.controlPort === undefined) throw new TypeError('controlToken requires controlPort')
  }
  const { clock, memoryBytes = 1, schemaRegistry } = options
  if (!CLOCKS.includes(clock)) {
    throw new TypeError(`clock must be one of system, virtual, got ${clock}`)
  }
  if (typeof schemaRegistry === 'object') checkNames(schemaRegistry, REGISTRY)
  if (!(memoryBytes > 0)) throw new TypeError(`memoryBytes must be positive, got ${memoryBytes}`)
}

function checkNames(options: object, names: object): void {
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(names, name))
  if (unknown === undefined) return
  throw new TypeError(`Unknown option ${unknown}. Valid options: ${Object.keys(names).join(', ')}`)
}
