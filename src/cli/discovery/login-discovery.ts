import { NodeDisk } from '../../env/disk/node-disk.js'
import type { NetworkAddress } from '../../env/net/network.js'
import type { Environment } from '../parsing/environment.js'
import { BackgroundBroker } from './background-broker.js'
import { createStateDirectory, findStateDirectories } from './state-directory.js'

const LOCAL_HOSTS: readonly string[] = ['localhost', '127.0.0.1', '::1']
/** Contains the path of the client properties file. */
const PATH_FILE = 'login'
/** Contains the value of `--host`, which is also local because the broker has bound it. */
const HOST_FILE = 'host'

/** Lets this user's commands find a local broker's client settings while it runs. */
export interface PublishedLogin {
  /** A directory for files that are needed only while the broker runs. */
  readonly directory: string
  /** @param properties path of the client properties file */
  publish(properties: string, host?: string): void
  remove(): void
}

const nameOf = (port: number): string => `at-${port}`

/** Returns the lockable state directories for a local port. */
function recordsAt(port: number, environment: Environment): readonly BackgroundBroker[] {
  const disk = new NodeDisk()
  const directories = findStateDirectories(disk, nameOf(port), environment)
  return directories.map((directory) => new BackgroundBroker(disk, directory))
}

export async function openLoginRecord(
  port: number,
  environment: Environment,
): Promise<PublishedLogin> {
  const disk = new NodeDisk()
  const directory = createStateDirectory(disk, nameOf(port), environment)
  const state = new BackgroundBroker(disk, directory)
  const lock = await state.lock()
  return {
    directory,
    publish: (properties, host = 'localhost') => {
      disk.writeFile(`${directory}/${HOST_FILE}`, Buffer.from(host))
      disk.writeFile(`${directory}/${PATH_FILE}`, Buffer.from(properties))
    },
    remove: () => {
      lock.release()
      state.remove()
    },
  }
}

/** Returns the path of a local broker's client properties, or undefined if no secured broker runs there. */
export async function findLoginFile(
  { host, port }: NetworkAddress,
  environment: Environment,
): Promise<string | undefined> {
  for (const state of recordsAt(port, environment)) {
    const read = (name: string) => state.disk.readFile(`${state.directory}/${name}`)?.toString()
    if (!LOCAL_HOSTS.includes(host) && host !== read(HOST_FILE)) continue
    const path = read(PATH_FILE)
    if (path !== undefined && (await state.isRunning())) return path
  }
  return undefined
}

/** Removes the secrets that a killed broker left behind, unless another broker now uses its port. */
export async function removeStaleLogin(port: number, environment: Environment): Promise<void> {
  for (const state of recordsAt(port, environment)) if (!(await state.isRunning())) state.remove()
}
