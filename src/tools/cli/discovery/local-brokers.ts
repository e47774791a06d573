// Finds this user's running brokers by their address, console or project.

import { isLocked } from '../../../env/disk/disk-lock.ts'
import { namedPathType } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import type { NetworkAddress } from '../../../env/net/network.ts'
import { pause, systemClock } from '../../../env/time/clock.ts'
import type { Environment } from '../parsing/environment.ts'
import { BrokerRecord, logFileIn } from './broker-record.ts'
import { belongsTo } from './ownership.ts'
import { findProject, type LocalProject, possibleDataDirectories } from './project-discovery.ts'
import { listStateDirectories } from './state-directory.ts'

/** Maximum time in ms that a command waits for a broker whose start may take much longer. */
const START_WAIT_MS = 5000
const START_POLL_MS = 20

export const LOOPBACK_HOSTS: readonly string[] = ['localhost', '127.0.0.1', '::1']
const WILDCARD_HOSTS: readonly string[] = ['0.0.0.0', '::']

/**
 * Lists this user's local brokers, oldest first, including crashed ones. A broker that the state directory
 * lacks is found through the data of a project.
 */
export async function listBrokers(
  environment: Environment,
  project: LocalProject | undefined = findProject(),
): Promise<readonly BrokerRecord[]> {
  const records = [...BrokerRecord.all(environment)]
  for (const data of project === undefined ? [] : await possibleDataDirectories(project)) {
    const copy = BrokerRecord.inDataDirectory(data)
    if (copy !== undefined && !records.some(({ directory }) => directory === copy.directory))
      records.push(copy)
  }
  return records.sort((a, b) => a.state.startedMs - b.state.startedMs)
}

/** Lists the running brokers that match, newest first. */
export async function runningBrokers(
  environment: Environment,
  matches: (record: BrokerRecord) => boolean,
  project?: LocalProject,
): Promise<readonly BrokerRecord[]> {
  const found: BrokerRecord[] = []
  for (const record of (await listBrokers(environment, project)).filter(matches)) {
    if (await record.isRunning()) found.unshift(record)
  }
  return found
}

/** Tests whether a connection to one of its ports on this host reaches a broker. */
export function listensOn({ state }: BrokerRecord, host: string): boolean {
  const { host: bound = 'localhost' } = state
  if (bound === host) return true
  return LOOPBACK_HOSTS.includes(host) && [...LOOPBACK_HOSTS, ...WILDCARD_HOSTS].includes(bound)
}

/** Returns the broker at the first address that has one. A loopback address also finds a broker with `--host`. */
export async function findBrokerAt(
  addresses: readonly NetworkAddress[],
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  for (const { host, port } of addresses) {
    const onPort = await runningBrokers(environment, (each) => each.clientPorts.includes(port))
    const exact = onPort.find((each) => listensOn(each, host))
    const found = exact ?? (LOOPBACK_HOSTS.includes(host) ? onPort[0] : undefined)
    if (found !== undefined) return found
  }
  return undefined
}

/** Returns the broker whose HTTP server has the origin of a URL. */
export async function findBrokerByConsole(
  url: string,
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  const originOf = (text: string): string =>
    new URL(text).origin.replace('//localhost:', '//127.0.0.1:')
  const [found] = await runningBrokers(environment, ({ state }) =>
    [state.controlUrl, state.consoleUrl].some((each) => each && originOf(each) === originOf(url)),
  )
  return found
}

/**
 * Returns a project's broker. Of several, it prefers the one that was started without flags, and then the oldest.
 * In a directory without a project file, a broker with its own `--project` or `--data-dir` can stand in.
 */
export async function findProjectBroker(
  project: LocalProject,
  environment: Environment,
): Promise<BrokerRecord | undefined> {
  const all = await runningBrokers(environment, ({ state }) => belongsTo(state, project), project)
  const own = all.find(({ state }) => !state.project!.hasFlags) ?? all.at(-1)
  if (own !== undefined || project.file !== undefined) return own
  const isInDirectory = ({ state }: BrokerRecord) => state.project?.directory === project.directory
  return (await runningBrokers(environment, isInDirectory, project)).at(-1)
}

/**
 * Waits until the background brokers that are starting are ready or have exited. The broker of a killed
 * `samsa up` does one or the other, after that command has lost the project's lock.
 */
export async function waitForStartingBrokers(environment: Environment): Promise<void> {
  const disk = new NodeDisk()
  const deadlineMs = systemClock.monotonicMs() + START_WAIT_MS
  for (const directory of listStateDirectories(disk, environment)) {
    const isUnpublished = (): boolean =>
      BrokerRecord.read(directory, disk) === undefined &&
      namedPathType(logFileIn(directory)) !== undefined
    while (isUnpublished() && (await isLocked(directory))) {
      if (systemClock.monotonicMs() > deadlineMs) return
      await pause(systemClock, START_POLL_MS)
    }
  }
}
