// Checks the fixed ports of a project, and suggests free ones for its override file.

import { MAX_PORT } from '../../../../../env/net/address-text.ts'
import { NetworkError } from '../../../../../env/net/network.ts'
import { systemNetwork } from '../../../../../env/net/node-network.ts'
import { type BrokerConfig, WILDCARDS } from '../../../../../metadata/config/broker-config.ts'
import { withAdvice } from '../../../../../util/error-message.ts'
import { overridePathOf } from '../../../../embedded/project/override-path.ts'
import type { BrokerRecord } from '../../../discovery/broker-record.ts'
import { DEFAULT_PORT } from '../../../discovery/default-address.ts'
import { runningBrokers } from '../../../discovery/local-brokers.ts'
import type { Environment } from '../../../parsing/environment.ts'
import { describeOtherOwner } from '../../../start/conflicts.ts'
import type { StartArguments } from '../../../start/options/arguments.ts'

const PROBED_HOSTS: readonly (string | null)[] = [null, 'localhost', '127.0.0.1', ...WILDCARDS]
/** The distance between the ports of two checkouts. */
const PORT_STEP = 100

/** The ports that one key of the project file selects. */
interface PortKey {
  readonly ports: readonly number[]
  /** The ports that the key selects if an override file has it, relative to its value. */
  readonly count: number
  readonly entry: (port: number) => string
}

function portKeys(args: StartArguments, config: BrokerConfig): readonly PortKey[] {
  const { port = DEFAULT_PORT, brokers, dockerPort } = args
  const clientPorts =
    brokers === undefined
      ? config.brokerListeners
          .filter(({ host, port }) => PROBED_HOSTS.includes(host) && port !== dockerPort)
          .map((listener) => listener.port)
      : Array.from({ length: brokers }, (_, index) => port && port + index)
  const key = (ports: readonly (number | false | undefined)[], entry: PortKey['entry']) => ({
    ports: ports.flatMap((each) => each || []),
    count: 1,
    entry,
  })
  return [
    { ...key(clientPorts, (free) => `port: ${free}`), count: brokers ?? 1 },
    key([dockerPort], (free) => `dockerPort: ${free}`),
    key([args.schemaRegistryPort], (free) => `schemaRegistry: { port: ${free} }`),
    key([args.controlPort], (free) => `controlPort: ${free}`),
    key([args.consolePort], (free) => `consolePort: ${free}`),
  ]
}

/**
 * @param running the broker that will be stopped first
 * @throws Error that names the port's owner, and the content of an override file
 */
export async function requireFreePorts(
  args: StartArguments,
  config: BrokerConfig,
  running: BrokerRecord | undefined,
  environment: Environment,
): Promise<void> {
  const keys = portKeys(args, config)
  const fixed = keys.flatMap(({ ports }) => ports)
  const taken: number[] = []
  for (const port of fixed) {
    if (!running?.usesPort(port) && (await isInUse(port))) taken.push(port)
  }
  const [first] = taken
  if (first === undefined) return
  const [owner] = await runningBrokers(environment, (each) => each.usesPort(first))
  const problem = `port ${first} is in use${owner ? describeOtherOwner(owner) : ''}.`
  const file = args.project?.file
  if (file === undefined)
    throw withAdvice(new Error(problem), 'To choose a port, run samsa init, and edit the key port')
  const reserved = new Set(fixed)
  const entries: string[] = []
  for (const { ports, count, entry } of keys) {
    if (ports.some((port) => taken.includes(port)))
      entries.push(entry(await findFreePorts(ports[0]!, count, reserved)))
  }
  throw withAdvice(
    new Error(problem),
    `To use free ports in this checkout only, set this in ${overridePathOf(file)}, and keep that file out of git:`,
    ...entries.map((entry) => `  ${entry}`),
  )
}

/** Returns the first of `count` consecutive free ports and reserves them, or 0, which selects any. */
async function findFreePorts(near: number, count: number, reserved: Set<number>): Promise<number> {
  for (let first = near + PORT_STEP; first + count <= MAX_PORT; first += PORT_STEP) {
    const ports = Array.from({ length: count }, (_, index) => first + index)
    if (ports.some((port) => reserved.has(port))) continue
    if ((await Promise.all(ports.map(isInUse))).includes(true)) continue
    for (const port of ports) reserved.add(port)
    return first
  }
  return 0
}

async function isInUse(port: number): Promise<boolean> {
  try {
    const listener = await systemNetwork.listen('127.0.0.1', port, (socket) => socket.destroy())
    await listener.close()
    return false
  } catch (error) {
    if (error instanceof NetworkError && error.code === 'EADDRINUSE') return true
    throw error
  }
}
