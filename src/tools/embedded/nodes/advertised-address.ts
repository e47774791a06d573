import type { NetworkAddress } from '../../../env/net/network.ts'
import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  NO_RESPONSE,
  PooledResponse,
  type RequestContext,
} from '../../../network/handler.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { isPromise } from '../../../util/is-promise.ts'

/** The response fields that hold broker addresses. An empty name stands for the response itself. */
const ADDRESS_FIELDS: Readonly<Partial<Record<number, readonly string[]>>> = {
  [ApiKey.Produce]: ['nodeEndpoints'],
  [ApiKey.Fetch]: ['nodeEndpoints'],
  [ApiKey.ShareFetch]: ['nodeEndpoints'],
  [ApiKey.ShareAcknowledge]: ['nodeEndpoints'],
  [ApiKey.Metadata]: ['brokers'],
  [ApiKey.DescribeCluster]: ['brokers'],
  [ApiKey.FindCoordinator]: ['', 'coordinators'],
}

type Body = Readonly<Record<string, unknown>>

/**
 * Rewrites this broker's advertised address in responses: to the local address of the client's connection, or
 * to an address that was set after startup, such as a forwarded port.
 */
export class AdvertisedAddress implements RequestInterceptor {
  /** Address to advertise instead of the connection's local address. */
  fixed: NetworkAddress | undefined
  /** If false, the configured address is advertised unless {@link fixed} is set. */
  followsConnections = false
  /** Has the effect of {@link followsConnections} for the listeners for which it returns true. */
  followsListener: (name: string) => boolean = () => false
  private readonly nodeId: number

  constructor(nodeId: number) {
    this.nodeId = nodeId
  }

  intercept(
    { context }: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const places = ADDRESS_FIELDS[context.apiKey]
    const address = places && this.#addressFor(context)
    if (address === undefined) return proceed()
    const response = proceed()
    return isPromise(response)
      ? response.then((settled) => this.#changed(settled, places!, address))
      : this.#changed(response, places!, address)
  }

  #addressFor({ peer }: RequestContext): NetworkAddress | undefined {
    if (this.fixed !== undefined) return this.fixed
    if (!this.followsConnections && !this.followsListener(peer.listener)) return undefined
    return { host: peer.localAddress, port: peer.localPort }
  }

  #changed(
    response: HandlerResponse<unknown>,
    places: readonly string[],
    address: NetworkAddress,
  ): HandlerResponse<unknown> {
    if (response === NO_RESPONSE || response === CLOSE_CONNECTION) return response
    if (!(response instanceof PooledResponse))
      return this.#message(response as Body, places, address)
    const { message, release } = response
    return new PooledResponse(this.#message(message as Body, places, address), release)
  }

  #message(message: Body, places: readonly string[], address: NetworkAddress): Body {
    let changed = message
    for (const place of places) {
      if (place === '') changed = this.#node(changed, address)
      else if (Array.isArray(changed[place]) && changed[place].length > 0) {
        const nodes = changed[place] as Body[]
        changed = { ...changed, [place]: nodes.map((node) => this.#node(node, address)) }
      }
    }
    return changed
  }

  #node(node: Body, { host, port }: NetworkAddress): Body {
    const id = node.nodeId ?? node.brokerId
    return id === this.nodeId ? { ...node, host, port } : node
  }
}
