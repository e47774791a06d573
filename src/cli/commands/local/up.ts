import { resolve } from 'node:path'
import { namedPathType } from '../../../env/disk/host-files.js'
import { NodeDisk } from '../../../env/disk/node-disk.js'
import { NetworkError } from '../../../env/net/network.js'
import { systemNetwork } from '../../../env/net/node-network.js'
import { BrokerConfig } from '../../../metadata/config/broker-config.js'
import { listed } from '../../../util/format.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import type { BrokerRecord, BrokerState } from '../../discovery/broker-record.js'
import { DEFAULT_PORT } from '../../discovery/default-address.js'
import { findProjectBroker } from '../../discovery/local-brokers.js'
import {
  changedFiles,
  describeDifferences,
  restartObstacle,
} from '../../discovery/project-changes.js'
import { projectDirectory } from '../../discovery/project-discovery.js'
import type { Environment } from '../../parsing/environment.js'
import { withConflictingProject } from '../../start/conflicts.js'
import { launch, startedOf } from '../../start/launch.js'
import { isSecured, type StartArguments } from '../../start/options/arguments.js'
import { buildConfiguration } from '../../start/options/configuration.js'
import { resolveDefaultStart } from '../../start/options/resolve-arguments.js'
import {
  dataDirectoryOf,
  requireOnlyData,
  requireSameNodes,
  setAside,
} from '../../start/project-data.js'
import { displayPath, welcome } from '../../start/welcome.js'

/** Runs `samsa up`. */
export async function up(call: CommandContext): Promise<CommandOutput> {
  const { environment } = call
  const isFresh = call.has('fresh')
  const directory = projectDirectory()
  const running = await findProjectBroker(directory, environment)
  const changed = running === undefined ? [] : changesOf(running.state)
  if (running !== undefined) {
    if (changed.length === 0 && !isFresh) return reportRunning(running.state, call)
    requireRestartable(running.state, changed)
  }
  const data = await inDirectory(directory, () => checkProject(running, isFresh, environment))
  const report = call.has('json') ? call.notify : call.print
  if (running !== undefined) {
    await running.stop()
    report(
      `stopped ${running.state.addresses}${isFresh ? '' : `, because ${listed(changed)} changed`}`,
    )
  }
  const oldData = isFresh ? await setAside(data) : undefined
  if (oldData !== undefined) report(`the old data is in ${oldData}`)
  const state = await inDirectory(directory, () => launch(['start'], environment))
  const file = state.project?.file
  const started = {
    ...startedOf(state),
    projectNote: file && `its project file is ${displayPath(file)}`,
  }
  return {
    json: { action: running ? 'restarted' : 'started', ...summaryOf(state), oldData },
    lines: welcome(started, environment, call.isTerminal ? 'up' : undefined),
  }
}

/** Lists the edited files, and the data directories that were deleted, as by `git clean`. */
function changesOf({
  project,
  directories,
  workingDirectory = '',
}: BrokerState): readonly string[] {
  const isDeleted = (path: string) => namedPathType(resolve(workingDirectory, path)) === undefined
  return [...changedFiles(project!), ...(directories ?? []).filter(isDeleted)]
}

const summaryOf = ({ addresses, pid, project, differences = [] }: BrokerState) => ({
  addresses,
  pid,
  projectFile: project?.file ?? null,
  differences,
})

function reportRunning(state: BrokerState, { notify }: CommandContext): CommandOutput {
  const differences = describeDifferences(state)
  if (differences !== undefined) notify(`warning: ${differences}`)
  if (state.project!.hasFlags) {
    notify(
      `warning: the broker may differ from the one that samsa up starts, because ${restartObstacle(state)}, and run samsa up again`,
    )
  }
  return {
    json: { action: 'none', ...summaryOf(state) },
    lines: [`samsa is already running at ${state.addresses}`],
  }
}

function requireRestartable(state: BrokerState, changed: readonly string[]): void {
  const obstacle = restartObstacle(state)
  if (obstacle === undefined) return
  const cause = changed.length === 0 ? '' : `${listed(changed)} changed, but `
  throw new Error(
    `${cause}the broker at ${state.addresses} was not restarted, because ${obstacle}, and repeat this command`,
  )
}

/** Relative paths, also those in settings, then mean the same from each subdirectory. */
async function inDirectory<T>(directory: string, task: () => Promise<T>): Promise<T> {
  const original = process.cwd()
  process.chdir(directory)
  try {
    return await task()
  } finally {
    // The original directory can be inside the data directory.
    if (namedPathType(original) !== undefined) process.chdir(original)
  }
}

/**
 * Finds the reasons for which a start would fail, before a broker is stopped or its data is moved.
 * @returns the data directory
 */
async function checkProject(
  running: BrokerRecord | undefined,
  isFresh: boolean,
  environment: Environment,
): Promise<string> {
  try {
    const args = await resolveDefaultStart(environment)
    const data = dataDirectoryOf(args)
    if (running === undefined && !isFresh) return data
    if (isFresh) requireOnlyData(data, args.project!)
    else requireSameNodes(args)
    for (const port of fixedPorts(args, environment)) {
      if (!running?.usesPort(port)) await requireFreePort(port, args, environment)
    }
    const { startTrial } = await import('../../start/trial-start.js')
    await (await startTrial(args)).close()
    return data
  } catch (error) {
    if (running !== undefined && error instanceof Error) {
      error.message = `the broker at ${running.state.addresses} keeps running unchanged: ${error.message}`
    }
    throw error
  }
}

/** @throws Error if the listeners are invalid */
function fixedPorts(args: StartArguments, environment: Environment): readonly number[] {
  const { port = DEFAULT_PORT, brokers, controlPort, consolePort, schemaRegistryPort } = args
  const ports = [controlPort, consolePort, schemaRegistryPort]
  if (brokers !== undefined) {
    ports.push(...Array.from({ length: brokers }, (_, index) => port && port + index))
  } else if (isSecured(args)) {
    // Such a project cannot set listeners, and its configuration is complete only with the credentials.
    ports.push(port, args.dockerPort)
  } else {
    const disk = new NodeDisk()
    const { properties } = buildConfiguration(args, disk, disk, environment)
    ports.push(...new BrokerConfig(properties).brokerListeners.map((listener) => listener.port))
  }
  return ports.flatMap((each) => each || [])
}

async function requireFreePort(
  port: number,
  { project }: StartArguments,
  environment: Environment,
): Promise<void> {
  try {
    const listener = await systemNetwork.listen('127.0.0.1', port, (socket) => socket.destroy())
    await listener.close()
  } catch (cause) {
    if (!(cause instanceof NetworkError) || cause.code !== 'EADDRINUSE') throw cause
    throw await withConflictingProject(
      new Error(`port ${port} is in use`, { cause }),
      project,
      environment,
    )
  }
}
