import { addressText } from '../env/net/address-text.ts'
import { type NetworkAddress, NetworkError } from '../env/net/network.ts'
import type { Endpoint } from '../metadata/cluster.ts'
import { type Listener, SecurityProtocol } from '../metadata/config/listeners.ts'
import type { SocketServer } from '../network/socket-server.ts'

const LOCALHOST = 'localhost'
const LOOPBACK = { ipv4: '127.0.0.1', ipv6: '::1' } as const
/** Maximum attempts to find an ephemeral port that is free on both loopback addresses. */
const MAX_PORT_ATTEMPTS = 20
/** Error codes for an address that this machine lacks, for example because IPv6 is disabled. */
const ADDRESS_UNAVAILABLE = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL'])

/** A listener cannot be opened, for example because its port is in use. */
export class ListenerError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'ListenerError'
  }
}

/**
 * Opens the listeners of one role.
 *
 * @param advertised the advertised listeners, which may still have port 0 or no host
 * @param hostName advertised for listeners without a host
 * @returns the endpoints to advertise, with the bound ports
 * @throws ListenerError
 */
export async function openListeners(
  server: SocketServer,
  listeners: readonly Listener[],
  advertised: readonly Listener[],
  hostName: string,
): Promise<Endpoint[]> {
  const opened = new Map<string, NetworkAddress>()
  for (const listener of listeners) opened.set(listener.name, await open(server, listener))
  return advertised.map(({ name, securityProtocol, host, port }) => ({
    name,
    host: host ?? hostName,
    port: port === 0 ? opened.get(name)!.port : port,
    securityProtocol: SecurityProtocol[securityProtocol],
  }))
}

async function open(server: SocketServer, listener: Listener): Promise<NetworkAddress> {
  const { name, host, port } = listener
  try {
    if (host?.toLowerCase() === LOCALHOST) return await openLoopback(server, name, port)
    return await server.listen(name, host ?? '', port)
  } catch (error) {
    throw error instanceof NetworkError ? listenerError(listener, error) : error
  }
}

/** Binds both loopback addresses to one port, because clients may resolve `localhost` to either. */
async function openLoopback(
  server: SocketServer,
  name: string,
  port: number,
): Promise<NetworkAddress> {
  for (let attempt = 1; ; attempt++) {
    const address = await server.listen(name, LOOPBACK.ipv4, port)
    try {
      await server.listen(name, LOOPBACK.ipv6, address.port)
      return address
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error
      if (ADDRESS_UNAVAILABLE.has(error.code)) return address
      if (port !== 0 || error.code !== 'EADDRINUSE' || attempt === MAX_PORT_ATTEMPTS) throw error
      await server.unlisten(address)
    }
  }
}

function listenerError({ name, host, port }: Listener, cause: NetworkError): ListenerError {
  const address = addressText({ host: host ?? '0.0.0.0', port })
  const reasons: Readonly<Record<string, string>> = {
    EADDRINUSE: `port ${port} is in use`,
    EACCES: `permission denied for port ${port}`,
    EADDRNOTAVAIL: `${host} is not an address of this machine`,
    ENOTFOUND: `${host} cannot be resolved`,
  }
  const reason = reasons[cause.code] ?? cause.message
  return new ListenerError(`cannot listen on ${address} (${name}): ${reason}`, { cause })
}
