// The package's types must not import this file, or they would include the declarations of the whole broker.

import { warnProcess } from '../../env/logger.ts'
import { useRealTimers } from '../../env/time/machine-time.ts'
import { requireTicks } from '../../env/time/require-ticks.ts'
import { StallWatch } from '../../env/time/stall-watch.ts'
import { loadConsole } from '../console/load-console.ts'
import { EmbeddedBroker } from '../embedded/embedded-broker.ts'
import { EmbeddedCluster } from '../embedded/embedded-cluster.ts'
import type { Placement } from '../embedded/embedded-kafka.ts'
import { refuseMisspeltSetting } from '../embedded/options/setting-names.ts'
import type { ClusterOptions } from '../embedded/options/start-options.ts'
import { isUnused, protectDirectory } from '../embedded/seed/data-protection.ts'
import { joinExploration } from '../explore/trial/join.ts'
import { isCluster } from './fixture/options.ts'
import { withProject } from './project-options.ts'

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

export async function startInProcess<T extends EmbeddedBroker | EmbeddedCluster>(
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
