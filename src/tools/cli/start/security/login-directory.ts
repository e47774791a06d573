import { DiskError } from '../../../../env/disk/disk.ts'
import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import { parseAddress } from '../../../../env/net/address-text.ts'
import { createStateDirectory, loginDirectoryName } from '../../discovery/state-directory.ts'
import type { Environment } from '../../parsing/environment.ts'

/** The locked directory with the client files of an in-memory broker. */
export interface LoginDirectory {
  readonly path: string
  remove(): void
}

/**
 * Opens the directory of a broker's first port. Applications can refer to its files across restarts.
 *
 * @param addresses comma-separated `host:port` addresses
 * @returns undefined if a broker with the same port on another interface uses it
 * @throws Error with a user-facing message
 */
export async function openLoginDirectory(
  addresses: string,
  environment: Environment,
): Promise<LoginDirectory | undefined> {
  const disk = new NodeDisk()
  const { port } = parseAddress(addresses.split(',')[0]!)
  const path = createStateDirectory(disk, loginDirectoryName(port), environment)
  try {
    const lock = await disk.lock(path)
    const remove = (): void => {
      lock.release()
      disk.remove(path)
    }
    return { path, remove }
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ELOCKED') return undefined
    throw error
  }
}
