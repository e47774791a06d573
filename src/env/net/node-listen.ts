import type { Server } from 'node:net'
import { NetworkError } from './network.js'

export interface ListenAddress {
  /** Empty for all interfaces. */
  readonly host: string
  readonly port: number
  /** Whether binding `::` leaves the IPv4 port unbound. */
  readonly ipv6Only?: boolean
}

export function networkError(cause: NodeJS.ErrnoException): NetworkError {
  return new NetworkError(cause.code ?? 'EIO', cause.message, { cause })
}

/**
 * Binds a port for this process only, even in a `node:cluster` worker.
 *
 * @throws NetworkError
 */
export function listen(server: Server, address: ListenAddress): Promise<void> {
  const { host, port, ipv6Only = false } = address
  return new Promise((resolve, reject) => {
    // The handler stays: later errors concern single connections that could not be accepted.
    server.on('error', (error) => reject(networkError(error)))
    server.listen({ port, ipv6Only, exclusive: true, ...(host && { host }) }, resolve)
  })
}
