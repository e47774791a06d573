import type { RequestClient } from '../../client/node-client.ts'
import { SocketTransport } from '../../client/socket-transport.ts'
import { type NetworkAddress, NetworkError } from '../../env/net/network.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import {
  type ClusterClientOptions,
  tryBootstrapServers,
  UnreachableError,
  withTimeouts,
} from './cluster-client.ts'
import { describeCluster } from './describe-cluster.ts'

/** Sends requests to the active controller's own listener (`--bootstrap-controller`). */
export class ActiveController implements RequestClient {
  private readonly node: SocketTransport

  private constructor(node: SocketTransport) {
    this.node = node
  }

  /**
   * @param bootstrap controller addresses; the first reachable one reports the active controller
   * @throws UnreachableError
   */
  static async connect(
    bootstrap: readonly NetworkAddress[],
    options: ClusterClientOptions,
  ): Promise<ActiveController> {
    const transportOptions = withTimeouts(options)
    return tryBootstrapServers('a controller', bootstrap, options, async (address) => {
      const first = new SocketTransport(transportOptions, address)
      try {
        return new ActiveController(
          new SocketTransport(transportOptions, await findActiveController(first)),
        )
      } finally {
        first.close()
      }
    })
  }

  send: RequestClient['send'] = async (request, response, version, body) => {
    try {
      return await this.node.send(request, response, version, body)
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error
      throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, error.message, { cause: error })
    }
  }

  close(): void {
    this.node.close()
  }
}

async function findActiveController(node: SocketTransport): Promise<NetworkAddress> {
  const { errorCode, errorMessage, controllerId, brokers } = await describeCluster(node, {
    isController: true,
  })
  requireNone(errorCode, errorMessage)
  const active = brokers.find(({ brokerId }) => brokerId === controllerId)
  if (active !== undefined) return active
  throw new UnreachableError('no controller is active')
}
