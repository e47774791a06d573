import { MemoryNetwork } from '../../net/memory-network.ts'
import { NetworkError } from '../../net/network.ts'
import type * as Node from '../../net/node-network.ts'
import { systemClock } from '../../time/clock.ts'
import { unavailable } from '../unavailable.ts'

const LOOPBACK = '127.0.0.1'

/** Every delivery is a timer, so pausing the clock also stops the data in flight. */
export const MEMORY_LATENCY_MS: typeof Node.MEMORY_LATENCY_MS = 1

const network = new MemoryNetwork(systemClock)
network.latencyMs = () => MEMORY_LATENCY_MS
const loopback = network.machine(LOOPBACK)
const noTls = unavailable('TLS')

/** An IPv4 loopback interface in memory. No other host exists. */
export const systemNetwork: typeof Node.systemNetwork = {
  async listen(host, port, onConnection, tls) {
    if (tls !== undefined) noTls()
    if (!host.includes(':')) return loopback.listen(host, port, onConnection)
    throw new NetworkError('EADDRNOTAVAIL', 'IPv6 is not available in the browser')
  },
  canOpenSocket: loopback.canOpenSocket,
  async connect(host, port, signal, tls) {
    if (tls !== undefined) noTls()
    return loopback.connect(host === 'localhost' ? LOOPBACK : host, port, signal)
  },
}
