import type { RequestClient } from '../../client/node-client.ts'
import type { NodeClients } from '../../client/node-clients.ts'
import type { SocketTransport } from '../../client/socket-transport.ts'
import type { NetworkAddress } from '../../env/net/network.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { nodeOf } from './metadata-view.ts'

/** Clients for the other brokers in the cluster. */
export interface OtherBrokers {
  /** @returns undefined if the broker's address is unknown */
  to(brokerId: number): RequestClient | undefined
}

export interface RegisteredBrokersOptions {
  readonly metadata: MetadataImage
  /** `inter.broker.listener.name` */
  readonly listener: string
  readonly clients: NodeClients
}

/** Connects to brokers at their registered addresses, with one connection each. */
export class RegisteredBrokers implements OtherBrokers {
  private readonly options: RegisteredBrokersOptions

  constructor(options: RegisteredBrokersOptions) {
    this.options = options
  }

  /** Returns a broker's current address, if known. */
  addressOf(brokerId: number): NetworkAddress | undefined {
    const { metadata, listener } = this.options
    return nodeOf(metadata, brokerId, listener)
  }

  to(brokerId: number): SocketTransport | undefined {
    const address = this.addressOf(brokerId)
    return address && this.options.clients.to(brokerId, address)
  }

  /** Closes the connections and fails pending requests. */
  close(): void {
    this.options.clients.close()
  }
}
