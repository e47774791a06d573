// Reads the records of a foreground broker of release 0.6 or earlier, which has no BrokerRecord.

import { basename } from 'node:path'
import { isLocked } from '../../env/disk/disk-lock.js'
import { NodeDisk } from '../../env/disk/node-disk.js'
import type { NetworkAddress } from '../../env/net/network.js'
import type { Environment } from '../parsing/environment.js'
import { LOOPBACK_HOSTS } from './local-brokers.js'
import { listStateDirectories, loginDirectoryName } from './state-directory.js'

const read = (path: string): string | undefined => new NodeDisk().readFile(path)?.toString()

const directoriesNamed = (name: string, environment: Environment): readonly string[] =>
  listStateDirectories(new NodeDisk(), environment).filter((path) => basename(path) === name)

/** Returns the path of the client properties, if a secured broker runs at the address. */
export async function findOldLoginFile(
  { host, port }: NetworkAddress,
  environment: Environment,
): Promise<string | undefined> {
  for (const directory of directoriesNamed(loginDirectoryName(port), environment)) {
    if (!LOOPBACK_HOSTS.includes(host) && host !== read(`${directory}/host`)) continue
    if (await isLocked(directory)) return read(`${directory}/login`)
  }
  return undefined
}

/** Returns the console's URL, which a crashed broker leaves behind. */
export function findOldConsoleUrl(
  { host, port }: NetworkAddress,
  environment: Environment,
): string | undefined {
  if (!LOOPBACK_HOSTS.includes(host)) return undefined
  const [directory] = directoriesNamed(`console-${port}`, environment)
  return directory && read(`${directory}/url`)
}
