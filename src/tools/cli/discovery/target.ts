import type { Environment } from '../parsing/environment.ts'
import { bootstrapAddresses, readAliases } from './bootstrap.ts'
import { type BrokerRecord, localAddressOf } from './broker-record.ts'
import { DEFAULT_ADDRESS, DEFAULT_HOST } from './default-address.ts'
import { findBrokerAt, findProjectBroker, listensOn } from './local-brokers.ts'
import { belongsTo } from './ownership.ts'
import { findProject, type LocalProject, projectPort } from './project-discovery.ts'
import { withProjectLock } from './project-lock.ts'

const BOOTSTRAP_VARIABLE = 'SAMSA_BOOTSTRAP'
/** The alias that applies outside a project, when no address is specified. */
const DEFAULT_ALIAS = 'default'

/** No local broker is running where a command needs one. */
export class NoBrokerError extends Error {}

/** The cluster that a command connects to. */
export interface Target {
  /** Comma-separated addresses. */
  readonly bootstrap: string
  /** Whether an option or a variable has specified them. */
  readonly isExplicit: boolean
  /** This user's local broker at these addresses. */
  readonly broker: BrokerRecord | undefined
  /** Whether that broker listens on the host of the addresses, and not only on their port. */
  readonly isReached: boolean
}

/**
 * Chooses a command's target from its option, the environment, the working directory and the running brokers.
 *
 * @param given addresses or an alias
 * @throws Error if an address, the alias file or the project file is invalid
 */
export async function chooseTarget(
  given: string | undefined,
  environment: Environment,
): Promise<Target> {
  const explicit = given ?? environment[BOOTSTRAP_VARIABLE]
  const aliases = readAliases(environment)
  const targetAt = async (bootstrap: string): Promise<Target> => {
    const addresses = bootstrapAddresses(bootstrap)
    const broker = await findBrokerAt(addresses, environment)
    const isReached = broker !== undefined && addresses.some(({ host }) => listensOn(broker, host))
    return { bootstrap, isExplicit: Boolean(explicit), broker, isReached }
  }
  if (explicit) return targetAt(aliases.get(explicit) ?? explicit)
  const project = findProject()
  if (project === undefined) return targetAt(aliases.get(DEFAULT_ALIAS) ?? DEFAULT_ADDRESS)
  return withProjectLock(project, async () => targetAt(await projectAddress(project, environment)))
}

/** @throws Error if the project has neither a running broker nor a fixed port, or if its file is invalid */
async function projectAddress(project: LocalProject, environment: Environment): Promise<string> {
  const own = await findProjectBroker(project, environment)
  // A broker that only stands in for the project's has other data.
  if (own !== undefined && belongsTo(own.state, project)) return localAddressOf(own.state)
  const port = await projectPort(project)
  if (port !== 0) return `${DEFAULT_HOST}:${port}`
  throw new NoBrokerError(
    "this project's broker is not running, and has no fixed port; start it with samsa up, or specify a broker with --bootstrap HOST:PORT",
  )
}
