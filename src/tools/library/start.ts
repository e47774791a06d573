import { warnProcess } from '../../env/logger.ts'
import { useRealTimers } from '../../env/time/machine-time.ts'
import { requireTicks } from '../../env/time/require-ticks.ts'
import { StallWatch } from '../../env/time/stall-watch.ts'
import { loadConsole } from '../console/load-console.ts'
import type { RunningBroker } from '../embedded/api/running-broker.ts'
import type { RunningCluster } from '../embedded/api/running-cluster.ts'
import { EmbeddedBroker } from '../embedded/embedded-broker.ts'
import { EmbeddedCluster } from '../embedded/embedded-cluster.ts'
import type { Placement } from '../embedded/embedded-kafka.ts'
import { checkClusterOptions, checkOptions } from '../embedded/options/check-options.ts'
import { refuseMisspeltSetting } from '../embedded/options/setting-names.ts'
import type { BrokerOptions, ClusterOptions } from '../embedded/options/start-options.ts'
import { isUnused, protectDirectory } from '../embedded/seed/data-protection.ts'
import { joinExploration } from '../explore/trial/join.ts'
import { isCluster } from './fixture/options.ts'
import { withProject } from './project-options.ts'

/**
 * Starts a broker in this process, listening on 127.0.0.1 and ::1. Resolves when clients can connect.
 * Any number of brokers can run at the same time; each forms its own cluster.
 *
 *     const broker = await startBroker()
 *     const kafka = new Kafka(broker.clients.kafkajs())
 *     await broker.close()
 *
 * @throws Error if a port is in use, an option is invalid, or the directory belongs to another broker
 */
export async function startBroker(options: BrokerOptions = {}): Promise<RunningBroker> {
  checkOptions(options)
  // A single broker needs no timeout to start.
  const warning = useRealTimers(false)
  if (warning !== undefined) warnProcess(warning)
  return startInProcess(options, 'broker', (all) => EmbeddedBroker.start(all, loadConsole))
}

/**
 * Starts a cluster in this process, with one port per broker. Resolves when clients can connect. Any
 * broker can serve as the bootstrap server.
 *
 *     const cluster = await startCluster({ brokers: 3 })
 *     await cluster.leaderOf('orders', 0)?.stop()
 *     await cluster.close()
 *
 * @throws Error in the same cases as {@link startBroker}
 */
export async function startCluster(options: ClusterOptions = {}): Promise<RunningCluster> {
  checkClusterOptions(options)
  useRealTimers()
  return startInProcess(options, 'cluster', (all) => EmbeddedCluster.start(all, loadConsole))
}

/**
 * Starts the broker or the cluster that the options of `useBroker` and their project file describe.
 * @param place receives the options with those of the project file
 */
export function startForFixture(
  given: ClusterOptions,
  place: (options: ClusterOptions) => Promise<Placement & { readonly options: ClusterOptions }>,
): Promise<EmbeddedBroker | EmbeddedCluster> {
  return startInProcess(given, 'cluster', async (all) => {
    const { options, ...placement } = await place(all)
    const warning = useRealTimers(isCluster(options))
    if (warning !== undefined) warnProcess(warning)
    const kind = isCluster(options) ? EmbeddedCluster : EmbeddedBroker
    return kind.start(options, loadConsole, undefined, placement)
  })
}

async function startInProcess<T extends EmbeddedBroker | EmbeddedCluster>(
  given: ClusterOptions,
  kind: 'broker' | 'cluster',
  start: (options: ClusterOptions) => Promise<T>,
): Promise<T> {
  for (const name of Object.keys(given.config ?? {}))
    refuseMisspeltSetting(name, given.asVersion, `config.${name}: `)
  // Jest's --detectOpenHandles can trace a handle to the test only if it is created before the first await.
  const stalls = new StallWatch()
  try {
    await requireTicks()
    const options = await withProject(given, kind)
    const { directory, tls, users, iamUsers } = options
    const isNew = directory !== undefined && isUnused(directory)
    const brokers = await start(options)
    if (isNew) protectDirectory(directory, Boolean(tls || users || iamUsers))
    brokers.watchStalls(stalls)
    brokers.checksOnClose = true
    brokers.isolated.onStart = joinExploration
    return await joinExploration(brokers)
  } catch (error) {
    stalls.close()
    throw error
  }
}
