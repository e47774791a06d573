import { currentDirectory } from '../../env/disk/absolute-path.js'
import type { Environment } from '../parsing/environment.js'
import { bootstrapAddresses, readAliases } from './bootstrap.js'
import { type BrokerRecord, localAddressOf } from './broker-record.js'
import { DEFAULT_ADDRESS, DEFAULT_HOST, DEFAULT_PORT } from './default-address.js'
import {
  findBrokerAt,
  findBrokerOfDirectory,
  findProjectBroker,
  listensOn,
  runningBrokers,
} from './local-brokers.js'
import { belongsTo, otherOwnerOf } from './ownership.js'
import { findProject, type LocalProject, projectPort } from './project-discovery.js'
import { withProjectLock } from './project-lock.js'

const BOOTSTRAP_VARIABLE = 'SAMSA_BOOTSTRAP'
/** The alias that applies when no address is specified. */
const DEFAULT_ALIAS = 'default'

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
  const alias = aliases.get(DEFAULT_ALIAS)
  const project = findProject()
  if (project === undefined) return targetAt(alias ?? DEFAULT_ADDRESS)
  return withProjectLock(project, async () =>
    targetAt(await projectBootstrap(project, alias, environment)),
  )
}

async function projectBootstrap(
  project: LocalProject,
  alias: string | undefined,
  environment: Environment,
): Promise<string> {
  const here = currentDirectory()
  const found = (await findProjectBroker(project, environment))?.state
  // A broker that only stands in for the project's has other data.
  const own = found && belongsTo(found, project) ? found : undefined
  if (project.directory === here) {
    // The broker has the port that the file had at its start. An unfinished edit does not affect it.
    if (own?.project?.file !== undefined && !own.project.hasFlags) return localAddressOf(own)
    const port = await projectPort()
    if (port !== undefined) {
      const atPort = await findBrokerAt([{ host: DEFAULT_HOST, port }], environment)
      const isUsable = atPort !== undefined && otherOwnerOf(atPort.state) === undefined
      return own === undefined || isUsable ? `${DEFAULT_HOST}:${port}` : localAddressOf(own)
    }
  }
  if (alias !== undefined) {
    const atAlias = own && (await findBrokerAt(bootstrapAddresses(alias), environment))
    return atAlias && otherOwnerOf(atAlias.state) !== undefined ? localAddressOf(own) : alias
  }
  const startedHere = await runningBrokers(
    environment,
    ({ state }) => state.workingDirectory === here,
  )
  if (startedHere.some(({ clientPorts }) => clientPorts.includes(DEFAULT_PORT)))
    return DEFAULT_ADDRESS
  // The broker of a test has no project.
  const nearest = startedHere.find(({ state }) => state.project !== undefined)?.state ?? own
  if (nearest !== undefined) return localAddressOf(nearest)
  if (project.file === undefined) return DEFAULT_ADDRESS
  const ofOtherFile = await findBrokerOfDirectory(project, environment)
  return ofOtherFile === undefined ? DEFAULT_ADDRESS : localAddressOf(ofOtherFile.state)
}
