import { currentDirectory } from '../../env/disk/absolute-path.js'
import type { Environment } from '../parsing/environment.js'
import { UsageError } from '../parsing/usage.js'
import { bootstrapAddresses, readAliases } from './bootstrap.js'
import { type BrokerRecord, type BrokerState, localAddressOf } from './broker-record.js'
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
    targetAt(projectBootstrap(await collectFacts(project, alias, environment))),
  )
}

/** The facts that select a target inside a project. A broker is given by its address, if it is running. */
interface Facts {
  readonly ownBroker: string | undefined
  /** Whether the command runs in the project's directory, and its broker was started from the file without flags. */
  readonly isOwnFromFile: boolean
  /** The port in the working directory's project file, as an address. */
  readonly filePort: string | undefined
  /** Whether that port has a local broker that is not another project's. */
  readonly isFilePortUsable: boolean
  readonly alias: string | undefined
  readonly isAliasOfOtherProject: boolean
  /** A broker that was started in the working directory. */
  readonly startedHere: string | undefined
  /** The broker of another file in the directory of the project file. */
  readonly otherFileBroker: string | undefined
}

/** The first rule that returns an address applies. `docs/reference/project-file.md` has the same table. */
const RULES: Readonly<Record<string, (facts: Facts) => string | false | undefined>> = {
  // The broker has the port that the file had at its start. An unfinished edit does not affect it.
  startedFromFile: (facts) => facts.isOwnFromFile && facts.ownBroker,
  usableFilePort: (facts) => facts.isFilePortUsable && facts.filePort,
  ownInsteadOfFilePort: (facts) => facts.filePort !== undefined && facts.ownBroker,
  filePort: (facts) => facts.filePort,
  ownInsteadOfAlias: (facts) => facts.isAliasOfOtherProject && facts.ownBroker,
  alias: (facts) => facts.alias,
  startedHere: (facts) => facts.startedHere,
  own: (facts) => facts.ownBroker,
  otherFile: (facts) => facts.otherFileBroker,
}

function projectBootstrap(facts: Facts): string {
  const addresses = Object.values(RULES).map((rule) => rule(facts))
  return addresses.find((each) => typeof each === 'string') ?? DEFAULT_ADDRESS
}

/** @throws TypeError if the project file's port is needed, and the file is invalid */
async function collectFacts(
  project: LocalProject,
  alias: string | undefined,
  environment: Environment,
): Promise<Facts> {
  const found = (await findProjectBroker(project, environment))?.state
  // A broker that only stands in for the project's has other data.
  const own = found && belongsTo(found, project) ? found : undefined
  const isAtRoot = project.directory === currentDirectory()
  const isOwnFromFile = isAtRoot && own?.project?.file !== undefined && !own.project.hasFlags
  const port = isAtRoot && !isOwnFromFile ? await projectPort() : undefined
  const filePort = port === undefined ? undefined : `${DEFAULT_HOST}:${port}`
  const atFilePort = await brokerAt(filePort, environment)
  const atAlias = await brokerAt(alias, environment)
  const ofOtherFile =
    project.file === undefined ? undefined : await findBrokerOfDirectory(project, environment)
  return {
    ownBroker: own && localAddressOf(own),
    isOwnFromFile,
    filePort,
    isFilePortUsable: atFilePort !== undefined && otherOwnerOf(atFilePort) === undefined,
    alias,
    isAliasOfOtherProject: atAlias !== undefined && otherOwnerOf(atAlias) !== undefined,
    startedHere: await addressStartedHere(environment),
    otherFileBroker: ofOtherFile && localAddressOf(ofOtherFile.state),
  }
}

async function brokerAt(
  bootstrap: string | undefined,
  environment: Environment,
): Promise<BrokerState | undefined> {
  if (bootstrap === undefined) return undefined
  try {
    return (await findBrokerAt(bootstrapAddresses(bootstrap), environment))?.state
  } catch (error) {
    // An invalid alias fails the command only if a rule selects it.
    if (error instanceof UsageError) return undefined
    throw error
  }
}

async function addressStartedHere(environment: Environment): Promise<string | undefined> {
  const here = currentDirectory()
  const brokers = await runningBrokers(environment, ({ state }) => state.workingDirectory === here)
  if (brokers.some(({ clientPorts }) => clientPorts.includes(DEFAULT_PORT))) return DEFAULT_ADDRESS
  // The broker of a test has no project.
  const newest = brokers.find(({ state }) => state.project !== undefined)
  return newest && localAddressOf(newest.state)
}
