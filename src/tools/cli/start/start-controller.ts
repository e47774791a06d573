import type { Disk } from '../../../env/disk/disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { machineName } from '../../../env/net/host.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { systemRandom } from '../../../env/random.ts'
import { systemClocks } from '../../../env/time/clock.ts'
import { ControllerServer } from '../../../node/controller-server.ts'
import { advertisedHostName, type NodeConfiguration } from '../../../node/node-properties.ts'
import { openExecutor } from '../../../node/open-executor.ts'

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
