import type { NeededAclsQuery } from '../../embedded/options/needed-acls.ts'
import { DEFAULT_PROFILE, profileIn } from '../../embedded/options/profiles.ts'
import { forTests, type Project } from '../../embedded/project/project.ts'
import { describeIgnoredFiles, findEnclosingProject } from '../discovery/project-discovery.ts'
import type { Environment } from '../parsing/environment.ts'
import type { Value } from '../parsing/options.ts'
import type { ParsedArguments } from '../parsing/parser.ts'
import { UsageError } from '../parsing/usage.ts'
import type { StartArguments } from '../start/options/arguments.ts'
import { containerRegistryPort } from '../start/options/container.ts'
import { resolveStartArguments } from '../start/options/resolve-arguments.ts'
import type { START_FLAGS } from '../start/options/start-command.ts'
import type { AclFormat } from '../terminal/needed-acls.ts'
import { printWarning } from '../terminal/terminal.ts'

const ACL_FLAGS = ['acls-format', 'acls-user', 'acls-client', 'acls-as'] as const

export type ExecFlags = ParsedArguments<
  typeof START_FLAGS &
    Record<'bootstrap-env' | 'profile' | 'needed-acls' | (typeof ACL_FLAGS)[number], Value>
>

export interface ExecArguments {
  /** The program and its arguments. */
  readonly command: readonly string[]
  /** The names of further variables for the address. */
  readonly bootstrapVariables: readonly string[]
  /** The destination of the needed ACLs. `-` is stdout. */
  readonly neededAcls:
    | {
        readonly file: string
        readonly format: AclFormat | 'json'
        readonly query: NeededAclsQuery
      }
    | undefined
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
  const file = parsed.value('needed-acls')
  const dependent = ACL_FLAGS.find(parsed.isGiven)
  if (file === undefined && dependent !== undefined)
    throw new UsageError(`--${dependent} requires --needed-acls FILE`)
  // The file would lose its other keys.
  if (file !== undefined && /(^|[\\/])samsa\.config\.\w+$/.test(file))
    throw new UsageError(
      `--needed-acls would replace the project file ${file}: use another file, and copy its acls`,
    )
  const format = (parsed.value('acls-format') ?? 'project') as AclFormat | 'json'
  const query = {
    user: parsed.value('acls-user'),
    client: parsed.value('acls-client'),
    as: parsed.value('acls-as'),
  }
  const adapt = (project: Project): Project => adaptProject(project, file !== undefined)
  return {
    neededAcls: file === undefined ? undefined : { file, format, query },
    command: parsed.args,
    bootstrapVariables: parsed.values('bootstrap-env').map(checkVariableName),
    broker: await resolveStartArguments(startFlags(parsed, environment), environment, adapt),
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
function adaptProject(project: Project, allowsEverything: boolean): Project {
  const { port, acls, ...others } = forTests(project).options
  const options = acls === undefined || allowsEverything ? others : { ...others, acls }
  return { ...project, options }
}
