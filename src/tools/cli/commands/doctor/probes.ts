import { addressText } from '../../../../env/net/address-text.ts'
import type { NetworkAddress } from '../../../../env/net/network.ts'
import { systemNetwork } from '../../../../env/net/node-network.ts'
import { shellQuote } from '../../../../util/shell-quote.ts'
import { API_HEADER, CONSOLE_PATH } from '../../../embedded/control/endpoint.ts'
import { findProject } from '../../discovery/project-discovery.ts'

const TIMEOUT_MS = 5000
/** ApiVersions v0 from the client `samsa`. Its correlation id is CRLF CRLF, at which an HTTP server replies. */
const PROBE = Buffer.from('\0\0\0\x0f\0\x12\0\0\r\n\r\n\0\x05samsa', 'latin1')
const FIRST_PRINTABLE = 0x20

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

/** Whether the reply to a Kafka request is text, unlike a Kafka response or a TLS alert. */
async function repliesWithText({ host, port }: NetworkAddress): Promise<boolean> {
  const signal = AbortSignal.timeout(TIMEOUT_MS)
  const socket = await systemNetwork.connect(host, port, signal)
  const isText = await new Promise<boolean>((resolve) => {
    const onEnd = (): void => resolve(false)
    const onData = (bytes: Buffer): void => resolve(bytes[0]! >= FIRST_PRINTABLE)
    signal.addEventListener('abort', onEnd)
    socket.start({ onData, onEnd, onClose: onEnd, onDrain: () => {} })
    socket.write([PROBE])
  })
  socket.destroy()
  return isText
}

/** Describes an address at which a Kafka request has failed, unless the client's own error is more specific. */
export async function describeServer(address: NetworkAddress): Promise<string | undefined> {
  const text = addressText(address)
  const error = await connectionError(address)
  if (error !== undefined) {
    const advice = findProject()
      ? "start this project's broker with samsa up"
      : 'start a broker with samsa start'
    return `no server accepts connections at ${text} (${error}); ${advice}, specify another address with --bootstrap, or list background brokers with samsa status`
  }
  // A broker would report an HTTP request as a problem.
  if (!(await repliesWithText(address).catch(() => false))) return undefined
  const init = { redirect: 'manual', signal: AbortSignal.timeout(TIMEOUT_MS) } as const
  const response = await fetch(`http://${text}${CONSOLE_PATH}`, init).catch(() => undefined)
  if (response === undefined) return undefined
  await response.body?.cancel()
  const { headers } = response
  if (headers.has(API_HEADER) || headers.get('location') === `${CONSOLE_PATH}/`) {
    return `${text} is the HTTP port of a samsa broker; specify its Kafka port, or use --control ${shellQuote(text)}`
  }
  return `${text} is an HTTP server, not a Kafka broker; specify the broker's port with --bootstrap`
}
