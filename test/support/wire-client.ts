import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { FrameReader } from '../../src/network/frame-reader.ts'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { apis } from '../../src/protocol/apis.ts'
import {
  RequestHeader,
  ResponseHeader,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../src/protocol/codec/headers.ts'
import { decode, encode } from '../../src/protocol/codec/index.ts'

const MAX_RESPONSE_BYTES = 0x7fffffff

/** The outcome of a request: a decoded response, a closed connection or a timeout. */
export type RequestOutcome =
  | { readonly kind: 'response'; readonly body: Record<string, unknown>; readonly bytes: Buffer }
  | { readonly kind: 'closed' }
  | { readonly kind: 'silence' }

export interface SendOptions {
  readonly clientId?: string | null
  /** The version to put in the header, regardless of the body's version. */
  readonly headerApiVersion?: number
  /** The time to wait for a response. */
  readonly timeoutMs?: number
}

/** The SASL/PLAIN credentials for each new connection. */
export interface Login {
  readonly user: string
  readonly password: string
}

/** A raw protocol connection without any client logic. */
export class WireClient {
  #socket: Socket | undefined
  /** The received frames that have not been read. */
  #frames: Buffer[] = []
  #closed = false
  #wake: () => void = () => {}
  #correlationId = 0

  /** @param bootstrapServers `host:port` */
  static to(bootstrapServers: string): WireClient {
    return new WireClient(...splitAddress(bootstrapServers))
  }
  private readonly host: string
  private readonly port: number
  private readonly login: Login | undefined

  constructor(host: string, port: number, login?: Login) {
    this.host = host
    this.port = port
    this.login = login
  }

  /** Sends `body` (fields with defaults may be left out) as `apiKey` in `version`. */
  async send(
    apiKey: number,
    version: number,
    body: object,
    options: SendOptions = {},
  ): Promise<RequestOutcome> {
    const api = apis.get(apiKey)
    if (!api) throw new Error(`no API ${apiKey}`)
    const chunks = encode(api.request as never, version, body as never)
    return this.sendBytes(apiKey, version, chunks, options)
  }

  /** Like {@link send}, with an encoded (or deliberately malformed) body. */
  async sendBytes(
    apiKey: number,
    version: number,
    body: Buffer[],
    { clientId = 'oracle', headerApiVersion = version, timeoutMs = 15_000 }: SendOptions = {},
  ): Promise<RequestOutcome> {
    const correlationId = ++this.#correlationId
    const header = encode(RequestHeader, requestHeaderVersion(apiKey, version), {
      requestApiKey: apiKey,
      requestApiVersion: headerApiVersion,
      correlationId,
      clientId,
    })
    await this.write(frame([...header, ...body]))
    const response = await this.readFrame(timeoutMs)
    if (!Buffer.isBuffer(response)) return response
    return decodeResponse(apiKey, headerApiVersion, version, correlationId, response)
  }

  /** Writes raw bytes, connecting first if necessary. */
  async write(bytes: Buffer): Promise<void> {
    const socket = await this.#connected()
    socket.write(bytes)
  }

  /** Returns the next frame without its size, or the reason why there is none. */
  async readFrame(timeoutMs: number): Promise<Buffer | RequestOutcome> {
    const deadline = Date.now() + timeoutMs
    for (;;) {
      const frame = this.#frames.shift()
      if (frame !== undefined) return frame
      if (this.#closed) {
        this.#socket = undefined
        return { kind: 'closed' }
      }
      const leftMs = deadline - Date.now()
      if (leftMs <= 0) {
        // A late response must not be mistaken for that of the next request.
        this.close()
        return { kind: 'silence' }
      }
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs)
        this.#wake = () => {
          clearTimeout(timer)
          resolve()
        }
      })
    }
  }

  close(): void {
    this.#socket?.destroy()
    this.#socket = undefined
  }

  async #connected(): Promise<Socket> {
    if (this.#socket && !this.#closed) return this.#socket
    const socket = connect(this.port, this.host)
    this.#socket = socket
    this.#closed = false
    const frames: Buffer[] = []
    this.#frames = frames
    const reader = new FrameReader(MAX_RESPONSE_BYTES)
    socket.setNoDelay(true)
    socket.on('data', (chunk: Buffer) => {
      reader.push(chunk, (frame) => frames.push(frame))
      this.#wake()
    })
    socket.on('error', () => {})
    socket.on('close', () => {
      if (this.#socket === socket) this.#closed = true
      this.#wake()
    })
    await once(socket, 'connect')
    if (this.login) await this.#authenticate(this.login)
    return socket
  }

  async #authenticate({ user, password }: Login): Promise<void> {
    const authBytes = Buffer.from(`\0${user}\0${password}`)
    const steps = [
      await this.send(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' }),
      await this.send(ApiKey.SaslAuthenticate, 2, { authBytes }),
    ]
    for (const step of steps) {
      if (step.kind === 'response' && step.body.errorCode === 0) continue
      const reason = step.kind === 'response' ? step.body.errorMessage : step.kind
      throw new Error(`${user} failed to authenticate: ${reason}`)
    }
  }
}

/** Prefixes a request or response with its four-byte size. */
export function frame(chunks: Buffer[]): Buffer {
  const body = Buffer.concat(chunks)
  const size = Buffer.alloc(4)
  size.writeInt32BE(body.length)
  return Buffer.concat([size, body])
}

function decodeResponse(
  apiKey: number,
  sentVersion: number,
  version: number,
  correlationId: number,
  response: Buffer,
): RequestOutcome {
  const api = apis.get(apiKey)
  if (!api) throw new Error(`no API ${apiKey}`)
  const header = decode(ResponseHeader, responseHeaderVersion(apiKey, version), response)
  if (header.value.correlationId !== correlationId) {
    throw new Error(`received response ${header.value.correlationId} to request ${correlationId}`)
  }
  // A broker responds to an unsupported ApiVersions version in version 0 (KIP-511).
  const bodyVersion = apiKey === 18 && sentVersion !== version ? 0 : version
  const bytes = response.subarray(header.end)
  const body = decode(api.response as never, bodyVersion, response, header.end)
  if (body.end !== response.length)
    throw new Error(`${api.name}: ${response.length - body.end} bytes left`)
  return { kind: 'response', body: body.value as Record<string, unknown>, bytes }
}

export function splitAddress(bootstrap: string): [string, number] {
  const colon = bootstrap.lastIndexOf(':')
  return [bootstrap.slice(0, colon), Number(bootstrap.slice(colon + 1))]
}
