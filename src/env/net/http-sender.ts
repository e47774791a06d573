import type { Agent, IncomingMessage } from 'node:http'
import { gunzipSync } from '../zlib.ts'
import { NetworkError } from './network.ts'
import { type TlsClient, verificationOptions } from './tls-client.ts'

const CONNECT_TIMEOUT_MS = 10_000
const UNZIP_LIMITS = { maxOutputLength: 256 * 1024 * 1024, chunkSize: 16 * 1024 }

export interface OutgoingRequest {
  readonly method: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | undefined
}

export interface IncomingResponse {
  readonly status: number
  readonly statusText: string
  readonly location: string | undefined
  readonly retryAfter: string | undefined
  readonly text: string
}

/** Sends one request, and follows no redirect. @throws NodeJS.ErrnoException */
export type HttpSender = (
  url: URL,
  request: OutgoingRequest,
  signal: AbortSignal,
) => Promise<IncomingResponse>

/**
 * Creates a sender, whose HTTPS connections are its own. It does not use `fetch`, which takes no TLS settings.
 *
 * @param loadTls is called for the first HTTPS request
 */
export function httpSender(loadTls?: () => Promise<TlsClient>): HttpSender {
  let secureAgent: Promise<Agent> | undefined
  return async (url, { method, headers, body }, signal) => {
    const isSecure = url.protocol === 'https:'
    const { request } = await (isSecure ? import('node:https') : import('node:http'))
    if (isSecure && loadTls) secureAgent ??= agentOf(loadTls)
    const agent = isSecure ? await secureAgent : undefined
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = { method, headers, agent, signal, timeout: CONNECT_TIMEOUT_MS }
      const outgoing = request(url, options, resolve)
      outgoing.on('error', reject)
      outgoing.on('timeout', () => {
        if (outgoing.socket?.connecting)
          outgoing.destroy(new NetworkError('ETIMEDOUT', 'connect ETIMEDOUT'))
      })
      outgoing.end(body)
    })
    const received = Buffer.concat(await Array.fromAsync<Buffer>(response))
    // Some proxies compress although the request has no Accept-Encoding.
    const isZipped = response.headers['content-encoding'] === 'gzip' && received.length > 0
    const bytes = isZipped ? gunzipSync(received, UNZIP_LIMITS) : received
    return {
      status: response.statusCode!,
      statusText: response.statusMessage ?? '',
      location: response.headers.location,
      retryAfter: response.headers['retry-after'],
      text: new TextDecoder().decode(bytes),
    }
  }
}

async function agentOf(loadTls: () => Promise<TlsClient>): Promise<Agent> {
  const { Agent, globalAgent } = await import('node:https')
  // The global options include the proxy of NODE_USE_ENV_PROXY.
  return new Agent({ ...globalAgent.options, ...verificationOptions(await loadTls()) })
}
