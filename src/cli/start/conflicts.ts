import { BrokerRecord } from '../discovery/broker-record.js'
import { findProjectBroker } from '../discovery/local-brokers.js'
import { describeEdits } from '../discovery/project-changes.js'
import type { BrokerProject } from '../discovery/project-discovery.js'
import type { Environment } from '../parsing/environment.js'

/** Adds the owner to an error about a port or a directory that a project's broker uses. */
export async function withConflictingProject(
  error: unknown,
  project: BrokerProject | undefined,
  environment: Environment,
): Promise<unknown> {
  if (!(error instanceof Error)) return error
  const state = (await findOwner(error, project, environment))?.state
  if (state?.project?.file === undefined) return error
  if (state.project.directory === project?.directory) {
    const edits = describeEdits(state) ?? 'Its files have not changed'
    error.message += `. This project's broker is already running at ${state.addresses}. ${edits}`
  } else {
    const stop = state.isBackground ? 'Run samsa down there' : `Stop it (process ${state.pid})`
    error.message += ` by the project in ${state.project.directory}. ${stop}, or use another port`
  }
  return error
}

async function findOwner(
  error: Error,
  project: BrokerProject | undefined,
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  for (let cause: unknown = error; cause instanceof Error; cause = cause.cause) {
    const { code, port } = cause as { code?: string; port?: number }
    if (code === 'ELOCKED') return project && findProjectBroker(project.directory, environment)
    if (code !== 'EADDRINUSE' || port === undefined) continue
    return (await BrokerRecord.running(environment, (each) => each.usesPort(port)))[0]
  }
  return undefined
}
