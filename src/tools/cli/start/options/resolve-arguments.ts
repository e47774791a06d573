import { dirname, resolve } from 'node:path'
import { currentDirectory } from '../../../../env/disk/absolute-path.ts'
import { readNamedFile, realPath } from '../../../../env/disk/host-files.ts'
import { withoutPlacement } from '../../../embedded/options/placement.ts'
import { DEFAULT_PROFILE, profileIn } from '../../../embedded/options/profiles.ts'
import {
  forOneBroker,
  forTests,
  mergeOptions,
  type Project,
  type ProjectOptions,
} from '../../../embedded/project/project.ts'
import { DEFAULT_REGISTRY_PORT } from '../../discovery/default-address.ts'
import {
  type BrokerProject,
  describeIgnoredFiles,
  findEnclosingProject,
  findProjectFile,
  hadFreePort,
} from '../../discovery/project-discovery.ts'
import type { Environment } from '../../parsing/environment.ts'
import { optionNames } from '../../parsing/options.ts'
import { createRootCommand, parseCommand } from '../../parsing/parser.ts'
import { UsageError } from '../../parsing/usage.ts'
import { printWarning } from '../../terminal/terminal.ts'
import { type CommandOptions, replacesKafka, type StartArguments } from './arguments.ts'
import { checkArguments } from './check-arguments.ts'
import { parseFlags } from './parse-flags.ts'
import { START, START_FLAGS, type StartFlags } from './start-command.ts'

/** Holds the path of a file with a {@link BrokerProject}, whose options replace the project's current files. */
export const RESTORE_VARIABLE = 'SAMSA_RESTORED_PROJECT'

/**
 * Combines the command line, the environment and the project file, in this order of precedence.
 * @throws UsageError, or TypeError for an invalid project file
 */
export async function resolveStartArguments(
  parsed: StartFlags,
  environment: Environment,
  adaptProject = (project: Project): Project => project,
): Promise<StartArguments> {
  const flags = parseFlags(parsed)
  const given = { ...flags, profile: flags.profile ?? profileIn(environment) }
  const restored = environment[RESTORE_VARIABLE]
  if (restored) return restoredArguments(restored, given, environment)
  const path = parsed.has('no-project') ? undefined : (parsed.value('project') ?? findProjectFile())
  if (path === undefined) {
    // A worktree keeps its own port on a branch that lacks the project file.
    const keepsPort = !hasFlags(parsed) && !parsed.has('no-project') && hadFreePort('.')
    const options = keepsPort ? { ...given, port: 0 } : given
    return withoutProjectFile(await withClones(options, environment), parsed)
  }
  if (isTestBroker(given) && !parsed.isGiven('project')) {
    const projectNote = `it ignores ${path}, like every test broker without --project`
    return { ...(await withClones(given, environment)), projectNote }
  }
  const { loadProjectWithDigests } = await import('../../../embedded/project/project-file.ts')
  const { digests, ...whole } = await loadProjectWithDigests(path)
  const project = adapted(adaptProject(whole), given)
  const origin = {
    directory: realPath(dirname(path)),
    file: resolve(path),
    digests,
    hasFlags: hasFlags(parsed),
    options: project.options,
  }
  const defaults = await withoutOverridden(project.options, given, environment)
  try {
    const args = await withClones(
      {
        ...mergeOptions(defaults, given),
        // `--tls` keeps the file's TLS options.
        tls: defaults.tls || given.tls,
        seeds: [...project.seeds, ...given.seeds],
      },
      environment,
    )
    if (!isTestBroker(given)) warnAboutUnservedSchemas(project, args)
    return {
      ...args,
      project: isTestBroker(given) ? undefined : origin,
      projectNote: `its project file is ${path}`,
    }
  } catch (error) {
    if (error instanceof UsageError)
      error.message += `; ${path} also sets options, unless you pass --no-project`
    throw error
  }
}

/** Returns the options of an earlier broker. The data directory already has its seeds. */
async function restoredArguments(
  path: string,
  given: CommandOptions,
  environment: Environment,
): Promise<StartArguments> {
  const project: BrokerProject = JSON.parse(readNamedFile(path).toString('utf8'))
  const options = await withoutOverridden(project.options ?? {}, given, environment)
  const args = toStartArguments({ ...mergeOptions(options, given), tls: options.tls || given.tls })
  return { ...args, project: { ...project, isRestored: true } }
}

/**
 * Parses options of `samsa start` for commands that configure a node in the same way.
 *
 * @throws UsageError
 */
export function parseStartArguments(args: readonly string[]): StartArguments {
  return toStartArguments(parseFlags(parseStartCommand(args)))
}

/** Like {@link toStartArguments}, and enables the schema registry for a clone with schemas. */
async function withClones(
  options: CommandOptions,
  environment: Environment,
): Promise<StartArguments> {
  const { schemaRegistry, seeds, container } = options
  if (schemaRegistry !== undefined || seeds.length === 0) return toStartArguments(options)
  if (container) {
    const { containerRegistryPort } = await import('./container.ts')
    if (containerRegistryPort(environment) !== undefined) return toStartArguments(options)
  }
  const { needsRegistry } = await import('./cloned-schemas.ts')
  if (!seeds.some(needsRegistry)) return toStartArguments(options)
  return toStartArguments({
    ...options,
    schemaRegistry: isTestBroker(options) ? { port: 0 } : true,
  })
}

/** Adds the command's defaults, and checks the result. @throws UsageError */
function toStartArguments({ schemaRegistry, ...options }: CommandOptions): StartArguments {
  const { profile = replacesKafka(options) ? 'kafka' : DEFAULT_PROFILE, tls, tlsHosts } = options
  const defaultPort = options.port === 0 ? 0 : DEFAULT_REGISTRY_PORT
  const { port = defaultPort } = typeof schemaRegistry === 'object' ? schemaRegistry : {}
  const { hosts = [] } = typeof tls === 'object' ? tls : {}
  const args = {
    ...options,
    isForTests: options.memory && options.controlPort !== undefined,
    profile,
    schemaRegistryPort: schemaRegistry ? port : undefined,
    tlsHosts: tlsHosts.length > 0 ? tlsHosts : hosts,
  }
  checkArguments(args)
  return args
}

/** Like {@link resolveStartArguments}, but also reports the project files that the start does not read. */
export async function resolveStartCommand(
  parsed: StartFlags,
  environment: Environment,
): Promise<StartArguments> {
  const args = markLocal(await resolveStartArguments(parsed, environment))
  if (args.project !== undefined && !parsed.isGiven('project')) {
    for (const sentence of describeIgnoredFiles()) printWarning(sentence)
  }
  return args
}

/** Returns the options of a start without flags in the working directory. */
export const resolveDefaultStart = async (environment: Environment): Promise<StartArguments> =>
  markLocal(await resolveStartArguments(parseStartCommand([]), environment))

/** Sets `isLocal`, except for a test and for a start that replaces one of Apache Kafka. */
function markLocal(args: StartArguments): StartArguments {
  return isTestBroker(args) || replacesKafka(args) ? args : { ...args, isLocal: true }
}

function parseStartCommand(args: readonly string[]): StartFlags {
  const result = parseCommand(createRootCommand(), START, args)
  if ('help' in result) throw new UsageError('--help is not a node option')
  return result.parsed
}

/** Flags that affect only how the command runs and reports. */
const NEUTRAL_FLAGS: readonly string[] = ['accept-data-loss', 'background', 'json', 'log-level']

function hasFlags(parsed: StartFlags): boolean {
  return (
    parsed.args.length > 0 ||
    optionNames(START_FLAGS).some((name) => parsed.isGiven(name) && !NEUTRAL_FLAGS.includes(name))
  )
}

/** Without a project file, a broker belongs to the working directory. */
function withoutProjectFile(args: StartArguments, parsed: StartFlags): StartArguments {
  const directory = currentDirectory()
  if (directory === undefined || parsed.has('no-project') || isTestBroker(args)) return args
  const project = {
    directory,
    file: undefined,
    digests: {},
    hasFlags: hasFlags(parsed),
    options: args.port === 0 ? { port: 0 } : {},
  }
  const parent = findEnclosingProject()
  if (parent === undefined) return { ...args, project }
  const projectNote = `it ignores ${parent} in a parent directory; samsa up runs that project`
  return { ...args, project, projectNote }
}

/** Recognizes the flags with which every release of the kits and the action starts its broker. */
const isTestBroker = ({ memory, controlPort, container }: CommandOptions): boolean =>
  memory && controlPort !== undefined && !container

/** Removes the options that do not apply to this start. */
function adapted(whole: Project, given: CommandOptions): Project {
  const project = isTestBroker(given) ? forTests(whole) : whole
  const isCluster = (given.brokers ?? project.options.brokers) !== undefined
  if (isCluster && !given.container && given.configFile === undefined) return project
  return forOneBroker(project, (message) =>
    printWarning(`${message}, because this start runs one node`),
  )
}

/** Removes the file's options that a variable, a properties file or a flag with another name overrides. */
async function withoutOverridden(
  options: ProjectOptions,
  given: CommandOptions,
  environment: Environment,
): Promise<ProjectOptions> {
  const kept = { ...options }
  if (given.port !== undefined) kept.config = withoutPlacement(Object.entries(kept.config ?? {}))
  if (given.configFile !== undefined || given.brokerPorts !== undefined) delete kept.port
  if (given.configFile !== undefined || given.memory) delete kept.directory
  if (given.usersFile !== undefined) delete kept.users
  // Such a cluster has no test API.
  if (given.separateProcesses) delete kept.failOnWarnings
  if (environment.SAMSA_CONTROL_TOKEN) delete kept.controlToken
  if (given.container || given.brokers !== undefined) delete kept.dockerPort
  if (given.container) {
    // A container publishes a fixed port.
    if (kept.port === 0) delete kept.port
    // The file must not expose the server that the flag keeps inside the container.
    if (given.controlPort !== undefined && kept.consolePort !== false) delete kept.consolePort
    const { containerRegistryPort } = await import('./container.ts')
    if (containerRegistryPort(environment) !== undefined) delete kept.schemaRegistry
    if (environment.SAMSA_AS_VERSION) delete kept.asVersion
  }
  return kept
}

function warnAboutUnservedSchemas({ path, options, seeds }: Project, args: StartArguments): void {
  // A container's variables can still enable the registry.
  if (
    options.schemaRegistry !== undefined ||
    args.schemaRegistryPort !== undefined ||
    args.container
  )
    return
  if (seeds.every(({ schemas = {} }) => Object.keys(schemas).length === 0)) return
  printWarning(`${path} has schemas, but clients can read them only with "schemaRegistry: true"`)
}
