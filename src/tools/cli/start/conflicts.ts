import type { BrokerRecord, BrokerState } from '../discovery/broker-record.ts'
import { findProjectBroker, runningBrokers } from '../discovery/local-brokers.ts'
import { belongsTo, ownerOf } from '../discovery/ownership.ts'
import { describeEdits } from '../discovery/project-changes.ts'
import { type BrokerProject, hasStandardName } from '../discovery/project-discovery.ts'
import type { Environment } from '../parsing/environment.ts'

/** Adds the owner to an error about a port or a directory that a project's broker uses. */
export async function withConflictingProject(
  error: unknown,
  project: BrokerProject | undefined,
  environment: Environment,
): Promise<unknown> {
  if (!(error instanceof Error)) return error
  const record = await findOwner(error, project, environment)
  if (record === undefined) return error
  const { state } = record
  const isStandard = project?.file === undefined || hasStandardName(project.file)
  const isOwn =
    project !== undefined &&
    (isStandard ? belongsTo(state, project) : state.project?.file === project.file)
  if (!isOwn) error.message += describeOtherOwner(record)
  else if (state.project?.file !== undefined) {
    const edits = describeEdits(state) ?? 'Its files have not changed'
    error.message += `. This project's broker is already running at ${state.addresses}. ${edits}`
  }
  return error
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

async function findOwner(
  error: Error,
  project: BrokerProject | undefined,
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    const { code, port } = cause as { code?: string; port?: number }
    if (code === 'ELOCKED') {
      const isStandard = project?.file !== undefined && hasStandardName(project.file)
      return isStandard ? findProjectBroker(project, environment) : undefined
    }
    if (code !== 'EADDRINUSE' || port === undefined) continue
    return (await runningBrokers(environment, (each) => each.usesPort(port)))[0]
  }
  return undefined
}
