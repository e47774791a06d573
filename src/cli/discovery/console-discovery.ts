import { writePrivateFile } from '../../env/disk/host-files.js'
import { NodeDisk } from '../../env/disk/node-disk.js'
import { parseAddress } from '../../env/net/address-text.js'
import type { NetworkAddress } from '../../env/net/network.js'
import type { Environment } from '../parsing/environment.js'
import {
  createStateDirectory,
  findStateDirectories,
  listStateDirectories,
} from './state-directory.js'

const LOCAL_HOSTS: readonly string[] = ['localhost', '127.0.0.1', '::1']
const FILE = 'url'

const nameOf = (port: number): string => `console-${port}`

/**
 * Records a console URL, which may contain a token, so that this user's commands can find it.
 *
 * @param addresses the brokers' comma-separated `host:port` addresses
 * @returns a function that removes the record
 */
export function publishConsoleUrl(
  addresses: string,
  url: string,
  environment: Environment,
): () => void {
  const disk = new NodeDisk()
  const directories: string[] = []
  try {
    for (const { port } of addresses.split(',').map(parseAddress)) {
      const directory = createStateDirectory(disk, nameOf(port), environment)
      directories.push(directory)
      writePrivateFile(`${directory}/${FILE}`, url)
    }
  } catch {
    // The state directory may be unwritable, as in a container. The URL has been printed anyway.
  }
  return () => {
    try {
      for (const directory of directories) disk.remove(directory)
    } catch {
      // A stale URL must not prevent a clean shutdown.
    }
  }
}

/** Returns the recorded console URL of a local broker. The broker may have crashed since. */
export function findConsoleUrl(
  { host, port }: NetworkAddress,
  environment: Environment,
): string | undefined {
  if (!LOCAL_HOSTS.includes(host)) return undefined
  const disk = new NodeDisk()
  const [directory] = findStateDirectories(disk, nameOf(port), environment)
  return directory && disk.readFile(`${directory}/${FILE}`)?.toString()
}

/** Returns a console's URL with its token, if one of this user's brokers has recorded one. */
export function withConsoleToken(url: string, environment: Environment): string {
  const disk = new NodeDisk()
  const prefix = `${url.replace('//localhost:', '//127.0.0.1:')}?`
  const recorded = listStateDirectories(disk, environment).map((directory) =>
    disk.readFile(`${directory}/${FILE}`)?.toString(),
  )
  return recorded.find((each) => each?.startsWith(prefix)) ?? url
}
