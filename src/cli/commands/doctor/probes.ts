import { addressText } from '../../../env/net/address-text.js'
import type { NetworkAddress } from '../../../env/net/network.js'
import { systemNetwork } from '../../../env/net/node-network.js'
import { API_HEADER, CONSOLE_PATH } from '../../../harness/control/endpoint.js'

const TIMEOUT_MS = 5000

/** Opens and closes a TCP connection. Returns undefined if that succeeds. */
export async function connectionError({ host, port }: NetworkAddress): Promise<string | undefined> {
  try {
    const socket = await systemNetwork.connect(host, port, AbortSignal.timeout(TIMEOUT_MS))
    socket.destroy()
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

/** Describes an address at which a Kafka request has failed, unless the client's own error is more specific. */
export async function describeServer(address: NetworkAddress): Promise<string | undefined> {
  const text = addressText(address)
  const error = await connectionError(address)
  if (error !== undefined) {
    return `no server accepts connections at ${text} (${error}); start a broker with samsa start, specify another address with --bootstrap, or list background brokers with samsa status`
  }
  const init = { redirect: 'manual', signal: AbortSignal.timeout(TIMEOUT_MS) } as const
  const response = await fetch(`http://${text}${CONSOLE_PATH}`, init).catch(() => undefined)
  if (response === undefined) return undefined
  await response.body?.cancel()
  const { headers } = response
  if (headers.has(API_HEADER) || headers.get('location') === `${CONSOLE_PATH}/`) {
    return `${text} is the HTTP port of a samsa broker; specify its Kafka port, or use --control ${text}`
  }
  return `${text} is an HTTP server, not a Kafka broker; specify the broker's port with --bootstrap`
}
