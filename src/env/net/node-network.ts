import dns from 'node:dns'
import net from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import { maxOpenSockets } from '../process/open-file-limit.ts'
import { type Network, NetworkError, type NetworkListener, type NetworkSocket } from './network.ts'
import { listen, networkError } from './node-listen.ts'
import { NodeSocket } from './node-socket.ts'
import { shareLookups } from './shared-lookup.ts'
import type { TlsServer } from './tls.ts'
import { type TlsClient, verificationOptions } from './tls-client.ts'

/** Below this number of sockets, the open file limit is not even looked up. */
const FEW_SOCKETS = 32

/** The latency in ms between the nodes of an in-process cluster, which connect in memory. */
export const MEMORY_LATENCY_MS: number = 0

const lookup = shareLookups((...args) => dns.lookup(...args))

/** The operating system's TCP network. The TLS code is loaded on first use. */
export const systemNetwork: Network = {
  async listen(host, port, onConnection, tls) {
    const socketOf = tls === undefined ? plainSocket : await secureSockets(tls)
    const options = { noDelay: true, allowHalfOpen: true }
    const server = net.createServer(options, (socket) => {
      onConnection(socketOf(socket))
    })
    await listen(server, { host, port })
    return listenerOf(server)
  },

  canOpenSocket(sockets) {
    return sockets < FEW_SOCKETS || sockets < maxOpenSockets()
  },

  async connect(host, port, signal, tls) {
    const options = { host, port, lookup, noDelay: true, allowHalfOpen: true }
    if (tls === undefined) return connected(net.connect(options), 'connect', signal)
    const { connect } = await import('node:tls')
    const socket = connect({ ...options, ...tlsOptions(host, tls) })
    return connected(socket, 'secureConnect', signal)
  },
}

const plainSocket = (socket: net.Socket): NetworkSocket => new NodeSocket(socket)

async function secureSockets(tls: TlsServer): Promise<typeof plainSocket> {
  const { TlsServerSocket } = await import('./tls-socket.ts')
  return (socket) => new TlsServerSocket(socket, tls)
}

/** @param event the event that signals that the socket is ready */
function connected(
  socket: net.Socket,
  event: 'connect' | 'secureConnect',
  signal?: AbortSignal,
): Promise<NetworkSocket> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      socket.destroy()
      reject(new NetworkError('ABORT_ERR', 'Connection attempt aborted'))
    }
    if (signal?.aborted) abort()
    signal?.addEventListener('abort', abort, { once: true })
    socket.once('error', (error) => reject(networkError(error)))
    socket.once(event, () => {
      signal?.removeEventListener('abort', abort)
      resolve(new NodeSocket(socket))
    })
  })
}

function tlsOptions(host: string, tls: TlsClient): ConnectionOptions {
  return {
    ...verificationOptions(tls),
    // SNI allows only host names, not IP addresses (RFC 6066).
    ...(net.isIP(host) === 0 && { servername: host }),
  }
}

function listenerOf(server: net.Server): NetworkListener {
  const { address, port } = server.address() as net.AddressInfo
  return {
    address: { host: address, port },
    // `close()` stops accepting immediately. Its callback would wait for every connection to end.
    close: () => {
      server.close()
      return Promise.resolve()
    },
  }
}
