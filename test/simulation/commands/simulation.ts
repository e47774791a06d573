import { CommandCluster } from './cluster.js'
import { READ_COMMANDS, simulateRead } from './reads.js'
import { simulateWrite, WRITE_COMMANDS } from './writes.js'

const COMMANDS = [...Object.keys(READ_COMMANDS), ...Object.keys(WRITE_COMMANDS)]

/**
 * Runs one command with generated options and disturbances. Consecutive seeds run different commands.
 *
 * @returns the names of the disturbances
 * @throws Error with the broken invariant and the steps of the run
 */
export function simulateCommand(seed: number): Promise<string[]> {
  const name = COMMANDS[seed % COMMANDS.length]!
  const simulate = name in READ_COMMANDS ? simulateRead : simulateWrite
  return CommandCluster.run(seed, (cluster) => simulate(cluster, name))
}
