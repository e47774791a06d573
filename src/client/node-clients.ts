import type { NetworkAddress } from '../env/net/network.ts'
import { SocketTransport, type SocketTransportOptions } from './socket-transport.ts'

interface Entry {
  readonly host: string
  readonly port: number
  readonly client: SocketTransport
}

/**
 * A pool with one transport per node and channel. A transport is replaced when its node's address
 * changes.
 */
export class NodeClients {
  readonly #entries = new Map<string, Entry>()
  #isClosed = false
  private readonly options: SocketTransportOptions

  constructor(options: SocketTransportOptions) {
    this.options = options
  }

  /** @param channel requests on different channels do not block each other */
  to(
    nodeId: number,
    { host, port }: NetworkAddress,
    channel: number | string = 0,
  ): SocketTransport {
    const key = `${nodeId}/${channel}`
    const entry = this.#entries.get(key)
    if (entry?.host === host && entry.port === port) return entry.client
    entry?.client.close()
    const client = new SocketTransport(this.options, { host, port })
    if (this.#isClosed) client.close()
    else this.#entries.set(key, { host, port, client })
    return client
  }

  /** Closes a transport and removes it from the pool. */
  remove(client: SocketTransport): void {
    client.close()
    for (const [key, entry] of this.#entries) if (entry.client === client) this.#entries.delete(key)
  }

  /** Closes the transports of all other nodes and fails their requests in flight. */
  retainOnly(nodeId: number): void {
    for (const [key, { client }] of this.#entries) {
      if (!key.startsWith(`${nodeId}/`)) this.remove(client)
    }
  }

  /** Closes all transports. Later calls to `to` return closed transports. */
  close(): void {
    this.#isClosed = true
    for (const { client } of this.#entries.values()) client.close()
    this.#entries.clear()
  }
}
