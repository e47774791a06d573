import { Variation } from '../../support/variation.ts'
import { simulateArchive } from './archive.ts'
import { CommandCluster } from './cluster.ts'
import { simulatePacedWrite } from './paced-writes.ts'
import { simulatePosition } from './positions.ts'
import { READ_COMMANDS, simulateRead } from './reads.ts'
import { simulateRoundTrips } from './round-trips.ts'
import { simulateSeveralTopics } from './several-topics.ts'
import { simulateWrite, WRITE_COMMANDS } from './writes.ts'

const COMMANDS = [...Object.keys(READ_COMMANDS), ...Object.keys(WRITE_COMMANDS)]
/** These run twice with the same seed: with and without `--allow-incomplete`. */
const WHOLE_COMMANDS = ['export source', 'resend']
/** One in this number of seeds also runs a reset or a trim. */
const POSITION_INTERVAL = 5
/** One in this number of seeds also runs a paced write. */
const PACED_INTERVAL = 4
/** One in this number of seeds also reads several topics. */
const SEVERAL_INTERVAL = 5
/** One in this number of seeds also archives a topic. */
const ARCHIVE_INTERVAL = 5
/** One in this number of seeds also compares round trips. */
const ROUND_TRIP_INTERVAL = 5

/**
 * Runs one command with generated options and disturbances. Consecutive seeds run different commands.
 *
 * @param isVaried false disables the {@link Variation}
 * @returns the names of the disturbances
 * @throws Error with the broken invariant and the steps of the run
 */
export async function simulateCommand(seed: number, isVaried = true): Promise<string[]> {
  const run = (scenario: (cluster: CommandCluster) => Promise<string[]>): Promise<string[]> =>
    CommandCluster.run(seed, (cluster) => {
      if (isVaried) cluster.variation = new Variation(seed)
      return scenario(cluster)
    })
  const name = COMMANDS[seed % COMMANDS.length]!
  const simulate = name in READ_COMMANDS ? simulateRead : simulateWrite
  const events: string[] = []
  const variants = WHOLE_COMMANDS.includes(name) ? (['partial', 'whole'] as const) : [undefined]
  for (const each of variants)
    events.push(...(await run((cluster) => simulate(cluster, name, each))))
  if (isVaried && seed % POSITION_INTERVAL === 0) events.push(...(await run(simulatePosition)))
  if (isVaried && seed % PACED_INTERVAL === 0) events.push(...(await run(simulatePacedWrite)))
  if (isVaried && seed % SEVERAL_INTERVAL === 1) events.push(...(await run(simulateSeveralTopics)))
  if (isVaried && seed % ARCHIVE_INTERVAL === 2) events.push(...(await run(simulateArchive)))
  if (isVaried && seed % ROUND_TRIP_INTERVAL === 3) await run(simulateRoundTrips)
  return events
}
