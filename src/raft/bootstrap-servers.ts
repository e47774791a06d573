import type { NetworkAddress } from '../env/net/network.ts'

/** The id of the first server. Later ids count down, so that none collides with a node id. */
const FIRST_ID = -2

/** The addresses for discovering a quorum whose voters are not yet known, by placeholder id. */
export type BootstrapServers = ReadonlyMap<number, NetworkAddress>

/**
 * Parses `controller.quorum.bootstrap.servers`.
 *
 * @throws Error if an entry is not `host:port`
 */
export function parseBootstrapServers(entries: readonly string[]): BootstrapServers {
  return new Map(
    entries.map((entry, index) => {
      const match = /^\[?([^\]]+)\]?:(\d+)$/.exec(entry.trim())
      if (!match) {
        throw new Error(
          `controller.quorum.bootstrap.servers: "${entry}" is not in the form host:port`,
        )
      }
      return [FIRST_ID - index, { host: match[1]!, port: Number(match[2]) }]
    }),
  )
}
