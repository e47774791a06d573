import { profileIn } from '../../harness/options/profiles.js'
import { forTests, type Project } from '../../harness/project/project.js'
import { describeIgnoredFiles, findEnclosingProject } from '../discovery/project-discovery.js'
import type { Environment } from '../parsing/environment.js'
import type { Value } from '../parsing/options.js'
import type { ParsedArguments } from '../parsing/parser.js'
import { UsageError } from '../parsing/usage.js'
import type { StartArguments } from '../start/options/arguments.js'
import { containerRegistryPort } from '../start/options/container.js'
import { resolveStartArguments } from '../start/options/resolve-arguments.js'
import type { START_FLAGS } from '../start/options/start-command.js'
import { printWarning } from '../terminal/terminal.js'

const DEFAULT_PROFILE = 'fast'

export type ExecFlags = ParsedArguments<
  typeof START_FLAGS & { 'bootstrap-env': Value; profile: Value }
>

export interface ExecArguments {
  /** The program and its arguments. */
  readonly command: readonly string[]
  /** The names of further variables for the address. */
  readonly bootstrapVariables: readonly string[]
  readonly broker: StartArguments
}

/** @throws UsageError, or TypeError for an invalid project file */
export async function resolveExecArguments(
  parsed: ExecFlags,
  environment: Environment,
): Promise<ExecArguments> {
  if (parsed.args[0] === '') throw new UsageError('the command must not be empty')
  if (!parsed.isGiven('project') && !parsed.has('no-project')) {
    for (const sentence of describeIgnoredFiles()) printWarning(sentence)
  }
  return {
    command: parsed.args,
    bootstrapVariables: parsed.values('bootstrap-env').map(checkVariableName),
    broker: await resolveStartArguments(startFlags(parsed, environment), environment, adaptProject),
  }
}

function checkVariableName(name: string): string {
  if (/^[\w.:-]+$/.test(name)) return name
  throw new UsageError(`--bootstrap-env ${name}: expected one variable name, such as KAFKA_BROKERS`)
}

/** Returns the equivalent flags of `samsa start`. */
function startFlags(
  { has, isGiven, value, ...given }: ExecFlags,
  environment: Environment,
): ExecFlags {
  const project = has('no-project') ? undefined : (value('project') ?? findEnclosingProject())
  const registryPort = has('container') ? containerRegistryPort(environment) : undefined
  const defaults = new Map([
    ['control-port', '0'],
    ['schema-registry', `${registryPort ?? 0}`],
  ])
  if (!isGiven('data-dir')) defaults.set('memory', '')
  // These two options specify their own listeners.
  if (!isGiven('config') && !has('container')) defaults.set('port', '0')
  if (project !== undefined) defaults.set('project', project)
  else if (!isGiven('profile')) defaults.set('profile', profileIn(environment) ?? DEFAULT_PROFILE)
  return {
    ...given,
    args: [],
    has: (name) => has(name) || defaults.has(name),
    isGiven: (name) => isGiven(name) || defaults.has(name),
    value: (name) => value(name) ?? defaults.get(name),
  }
}

/** Leaves the ports and the data directory to the flags. */
function adaptProject(project: Project): Project {
  const { port, ...options } = forTests(project).options
  return {
    ...project,
    options: { ...options, profile: project.options.profile ?? DEFAULT_PROFILE },
  }
}
