import type { Logger } from '../../../env/logger.ts'
import { isLocalPeer, withPeerFilter } from '../../../env/net/local-peers.ts'
import type { Network } from '../../../env/net/network.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { isLoopback } from '../../../metadata/config/broker-config.ts'
import { DEFAULT_HOST } from '../discovery/default-address.ts'
import type { StartArguments } from './options/arguments.ts'

/** The peers that can reach a node's ports. */
export interface ContainerAccess {
  /** Whether the console listens on all interfaces, as in a container. */
  readonly bindsAllInterfaces: boolean
  readonly registryBindsAllInterfaces: boolean
  /** Default: the system's network. */
  readonly network?: Network
  /** Tests whether a peer may use the schema registry (default: any that can connect). */
  readonly registryAdmits?: (host: string) => boolean
}

/** Tests whether the ports that `--docker-port` opens refuse other machines. `--host` admits those. */
export const isForLocalContainers = ({
  dockerPort,
  container,
  host = DEFAULT_HOST,
}: StartArguments): boolean => dockerPort !== undefined && !container && isLoopback(host)

/** Opens the ports of a broker in a container, or of one with clients in containers. */
export function containerAccess(args: StartArguments, logger: Logger): ContainerAccess {
  const open = {
    bindsAllInterfaces: args.container,
    // Containers that connect to the broker also need the schema registry.
    registryBindsAllInterfaces: args.container || args.dockerPort !== undefined,
  }
  if (!isForLocalContainers(args)) return open
  let hasReported = false
  const admits = (host: string): boolean => {
    if (isLocalPeer(host)) return true
    if (!hasReported) {
      logger.warn(
        {},
        `Refused a connection from ${host}, because the Docker port and the schema registry accept only this machine and its containers. To accept other machines, start with --host 0.0.0.0`,
      )
    }
    hasReported = true
    return false
  }
  return {
    ...open,
    network: withPeerFilter(systemNetwork, args.dockerPort!, admits),
    registryAdmits: admits,
  }
}
