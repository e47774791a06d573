import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { withAdvice } from '../../../util/error-message.ts'
import { overridePathOf } from '../../embedded/project/override-path.ts'
import type { BrokerRecord, BrokerState } from '../discovery/broker-record.ts'
import { findProjectBroker, runningBrokers } from '../discovery/local-brokers.ts'
import { belongsTo, ownerOf } from '../discovery/ownership.ts'
import { describeEdits } from '../discovery/project-changes.ts'
import {
  type BrokerProject,
  hasStandardName,
  PROJECT_FILE,
} from '../discovery/project-discovery.ts'
import type { Environment } from '../parsing/environment.ts'
import type { StartArguments } from './options/arguments.ts'

/** Adds the owner and the remedy to an error about a port or a directory that is in use. */
export async function withConflictingProject(
  error: unknown,
  args: StartArguments,
  environment: Environment,
): Promise<unknown> {
  if (!(error instanceof Error)) return error
  const { project } = args
  const conflict = conflictOf(error)
  const record = conflict && (await findOwner(conflict, project, environment))
  const isOwn = record !== undefined && isOfProject(record, project)
  if (record !== undefined)
    error.message += isOwn ? describeOwnBroker(record) : describeOtherOwner(record)
  // A flag can have fixed the port, and then overrides the file.
  if (isOwn || conflict?.port === undefined || !project?.file || project.hasFlags) return error
  error.message += '.'
  return withAdvice(error, ...freePortAdvice(args, [conflict.port]))
}

/** Returns the lines of a project file that replace the ports which are in use, after a sentence about them. */
export function freePortAdvice(args: StartArguments, taken: readonly number[]): readonly string[] {
  const lineOf = (port: number): string => {
    if (port === args.dockerPort) return 'dockerPort: 0'
    if (port === args.schemaRegistryPort) return 'schemaRegistry: { port: 0 }'
    if (port === args.controlPort) return 'controlPort: 0'
    return port === args.consolePort ? 'consolePort: 0' : 'port: 0'
  }
  const { file = PROJECT_FILE, digests = {} } = args.project ?? {}
  const override = overridePathOf(absolutePath(file))
  // The override file wins over the project file, and only its `port` replaces the setting `listeners`.
  const needsOverride = override && (override in digests || args.config?.listeners !== undefined)
  return [
    `To give each checkout its own free ports, which samsa env prints, set this in ${needsOverride ? override : file}:`,
    ...new Set(taken.map((port) => `  ${lineOf(port)}`)),
  ]
}

function isOfProject({ state }: BrokerRecord, project: BrokerProject | undefined): boolean {
  if (project === undefined) return false
  const isStandard = project.file === undefined || hasStandardName(project.file)
  return isStandard ? belongsTo(state, project) : state.project?.file === project.file
}

function describeOwnBroker({ state }: BrokerRecord): string {
  if (state.project?.file === undefined) return ''
  const edits = describeEdits(state) ?? 'Its files have not changed'
  return `. This project's broker is already running at ${state.addresses}. ${edits}`
}

/** Continues a sentence that ends with "is in use". Returns an empty text for a broker without an owner. */
export function describeOtherOwner({ state, clientPorts }: BrokerRecord): string {
  const owner = ownerOf(state)
  if (owner === undefined) return ''
  return ` by ${owner.text}. ${stopAdvice(state, clientPorts[0]!)}, or use another port`
}

function stopAdvice({ isBackground, pid, project }: BrokerState, port: number): string {
  if (!isBackground) return `Stop it (process ${pid})`
  return project?.hasFlags === false ? 'Run samsa down there' : `Run samsa stop ${port}`
}

/** A directory or, with `port`, a port that is in use. */
interface Conflict {
  readonly port?: number
}

function conflictOf(error: Error): Conflict | undefined {
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    const { code, port } = cause as { code?: string; port?: number }
    if (code === 'ELOCKED') return {}
    if (code === 'EADDRINUSE' && port !== undefined) return { port }
  }
  return undefined
}

async function findOwner(
  { port }: Conflict,
  project: BrokerProject | undefined,
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  if (port !== undefined)
    return (await runningBrokers(environment, (each) => each.usesPort(port)))[0]
  const isStandard = project?.file !== undefined && hasStandardName(project.file)
  return isStandard ? findProjectBroker(project, environment) : undefined
}
