// Applies a project file to `samsa start`. Its keys become defaults of the equivalent flags, so that the
// same rules check both.
import { withoutPlacement } from '../../../harness/options/placement.js'
import { profileIn } from '../../../harness/options/profiles.js'
import {
  forOneBroker,
  forTests,
  type Project,
  type ProjectOptions,
} from '../../../harness/project/project.js'
import { DEFAULT_REGISTRY_PORT } from '../../discovery/default-address.js'
import { findProjectFile } from '../../discovery/project-discovery.js'
import type { Environment } from '../../parsing/environment.js'
import type { ParsedArguments } from '../../parsing/parser.js'
import { UsageError } from '../../parsing/usage.js'
import { printWarning } from '../../terminal/terminal.js'
import { type StartArguments, toStartArguments } from './arguments.js'

/** Values by flag. False and undefined omit the flag. */
type Flags = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>

/** The other flags that override the file's value of a flag. */
const OVERRIDDEN_BY: Readonly<Record<string, readonly string[]>> = {
  port: ['broker-ports'],
  'data-dir': ['memory'],
  user: ['users'],
  // Such a cluster has no test API.
  'fail-on-warnings': ['processes'],
  'console-port': ['no-console', 'control-port'],
  'no-console': ['console-port'],
}

export const KEYS_WITHOUT_FLAGS = [
  'controllers',
  'racks',
  'acls',
  'journal',
  'memoryBytes',
] as const

/**
 * Combines the command line, the environment and the project file, in this order of precedence.
 * @throws UsageError, or TypeError for an invalid project file
 */
export async function resolveStartArguments(
  parsed: ParsedArguments,
  environment: Environment,
): Promise<StartArguments> {
  const given = parsed.has('profile')
    ? parsed
    : withDefaults(parsed, { profile: profileIn(environment) })
  const path = given.has('no-project') ? undefined : (given.value('project') ?? findProjectFile())
  if (path === undefined) return toStartArguments(given)
  if (path === '') throw new UsageError('--project must not be empty')
  if (isTestBroker(given) && !given.has('project')) {
    const projectNote = `it ignores ${path}, like every test broker without --project`
    return { ...toStartArguments(given), projectNote }
  }
  const { loadProject } = await import('../../../harness/project/project-file.js')
  const project = adapted(await loadProject(path), given)
  const flags = { ...flagsOf(project.options), ...(await overrides(given, environment)) }
  try {
    const args = toStartArguments(withDefaults(given, flags))
    if (args.separateProcesses) requireSeparable(project)
    warnAboutUnservedSchemas(project, args)
    const seeds = [...project.seeds, ...args.seeds]
    // The kits read the output up to this line.
    return { ...args, seeds, project: project.options, projectNote: `its project file is ${path}` }
  } catch (error) {
    if (error instanceof UsageError)
      error.message += `; ${path} also sets options, unless you pass --no-project`
    throw error
  }
}

/** Recognizes the flags with which every release of the kits and the action starts its broker. */
const isTestBroker = ({ has }: ParsedArguments): boolean =>
  has('memory') && has('control-port') && !has('container')

const hasPropertiesFile = ({ has, args }: ParsedArguments): boolean =>
  has('config') || args.length > 0

/** Removes the options that do not apply to this start. */
function adapted(whole: Project, given: ParsedArguments): Project {
  let project = isTestBroker(given) ? forTests(whole) : whole
  if (given.has('port')) {
    const config = withoutPlacement(Object.entries(project.options.config ?? {}))
    project = { ...project, options: { ...project.options, config } }
  }
  const isCluster = given.has('brokers') || project.options.brokers !== undefined
  if (isCluster && !given.has('container') && !hasPropertiesFile(given)) return project
  return forOneBroker(project, (message) =>
    printWarning(`${message}, because this start runs one node`),
  )
}

function flagsOf(options: ProjectOptions): Flags {
  const { tls = false, schemaRegistry = false, consolePort } = options
  const registryPort = typeof schemaRegistry === 'object' ? schemaRegistry.port : undefined
  const logins = (secrets: ProjectOptions['users']): string[] | undefined =>
    secrets && Object.entries(secrets).map(([name, secret]) => `${name}:${secret}`)
  return {
    profile: options.profile,
    port: options.port,
    'data-dir': options.directory,
    brokers: options.brokers,
    'as-version': options.asVersion,
    clock: options.clock,
    'fail-on-warnings': options.failOnWarnings,
    'schema-registry': schemaRegistry !== false && (registryPort ?? DEFAULT_REGISTRY_PORT),
    'control-port': options.controlPort,
    'control-token': options.controlToken,
    'console-port': consolePort,
    'no-console': consolePort === false,
    tls: tls !== false,
    'tls-host': typeof tls === 'object' && tls.hosts,
    user: logins(options.users),
    'iam-user': logins(options.iamUsers),
  }
}

/** Omits the file's flags whose values come from a variable or from a server.properties file. */
async function overrides(given: ParsedArguments, environment: Environment): Promise<Flags> {
  const omitted = hasPropertiesFile(given) ? ['port', 'data-dir'] : []
  if (environment.SAMSA_CONTROL_TOKEN) omitted.push('control-token')
  if (given.has('container')) {
    const { containerRegistryPort } = await import('./container.js')
    if (containerRegistryPort(environment) !== undefined) omitted.push('schema-registry')
    if (environment.SAMSA_AS_VERSION) omitted.push('as-version')
  }
  return Object.fromEntries(omitted.map((name) => [name, undefined]))
}

function withDefaults(given: ParsedArguments, flags: Flags): ParsedArguments {
  const defaults = new Map<string, readonly string[]>()
  for (const [name, value = false] of Object.entries(flags)) {
    const isOverridden = [name, ...(OVERRIDDEN_BY[name] ?? [])].some(given.has)
    if (value !== false && !isOverridden) defaults.set(name, [value].flat().map(String))
  }
  return {
    args: given.args,
    written: given.written,
    has: (name) => defaults.has(name) || given.has(name),
    value: (name) => defaults.get(name)?.at(-1) ?? given.value(name),
    values: (name) => defaults.get(name) ?? given.values(name),
  }
}

function requireSeparable({ options, seeds }: Project): void {
  const key = seeds.length > 0 ? 'seed' : KEYS_WITHOUT_FLAGS.find((name) => name in options)
  if (key !== undefined) throw new UsageError(`--processes cannot be used with the key ${key}`)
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
