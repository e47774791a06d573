import type { Disk } from '../../../env/disk/disk.js'
import type { Logger } from '../../../env/logger.js'
import { machineName } from '../../../env/net/host.js'
import { systemNetwork } from '../../../env/net/node-network.js'
import { systemRandom } from '../../../env/random.js'
import { systemClocks } from '../../../env/time/clock.js'
import { ControllerServer } from '../../../node/controller-server.js'
import { advertisedHostName, type NodeConfiguration } from '../../../node/node-properties.js'
import { openExecutor } from '../../../node/open-executor.js'

export interface ControllerOptions extends NodeConfiguration {
  readonly disk: Disk
  /** Cluster ID for a new directory; undefined generates one. */
  readonly clusterId: string | undefined
  readonly logger: Logger
  readonly onFailure: () => void
}

/**
 * Starts a controller-only node.
 *
 * @throws Error with a user-facing message
 */
export async function startController(options: ControllerOptions): Promise<ControllerServer> {
  const { logger, onFailure } = options
  return ControllerServer.start({
    ...options,
    network: systemNetwork,
    clocks: systemClocks,
    random: systemRandom,
    executor: openExecutor(),
    hostName: (await advertisedHostName(options.properties)) ?? machineName(),
    onFault: (error) => {
      logger.error({ err: error }, 'Fatal error in the controller')
      onFailure()
    },
  })
}
