import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { type AddressInfo, createServer, type Socket, type Server as TcpServer } from 'node:net'
import { pipeline } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { isPromise } from '../../util/is-promise.ts'
import { RUNTIME } from '../process/runtime.ts'
import { yieldToEventLoop } from '../time/scheduler.ts'
import type {
  HttpClient,
  HttpHandler,
  HttpHead,
  HttpLimits,
  HttpListener,
  HttpListenOptions,
  HttpNetwork,
  HttpRefusal,
  HttpRequest,
  HttpResponse,
} from './http.ts'
import { NetworkError } from './network.ts'
import { listen } from './node-listen.ts'
import { RequestDeadline } from './request-deadline.ts'

const LOOPBACK = ['127.0.0.1', '::1'] as const
const ALL_INTERFACES = ['0.0.0.0', '::'] as const
/** Maximum attempts to find an ephemeral port that is free on both addresses. */
const MAX_PORT_ATTEMPTS = 20
/** Error codes for an address that this machine lacks. */
const ADDRESS_UNAVAILABLE = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL'])
const NO_CONTENT = 204
const NO_BODY = Buffer.alloc(0)
const MAX_HEADER_BYTES = 16 * 1024
/** The idle timeout of a connection in ms, the same as in Confluent Schema Registry. */
const KEEP_ALIVE_MS = 30_000
/** Interval between checks for request timeouts, in ms. */
const CHECK_INTERVAL_MS = 1000
const REASONS: Readonly<Record<string, HttpRefusal>> = {
  HPE_HEADER_OVERFLOW: 'headersTooLarge',
  ERR_HTTP_REQUEST_TIMEOUT: 'tooSlow',
}

/** The number and total body size of the in-flight requests on both addresses. */
class InFlight {
  requests = 0
  bytes = 0
}

type Http = typeof import('node:http')

/** Serves HTTP on one address. */
class AddressServer {
  readonly server: Server
  readonly #clients = new WeakMap<Socket, HttpClient>()
  readonly #deadlines = new WeakMap<Socket, RequestDeadline>()
  private readonly handler: HttpHandler
  private readonly limits: HttpLimits
  private readonly inFlight: InFlight
  private readonly secure: ((socket: Socket) => Socket) | undefined

  constructor(
    http: Http,
    handler: HttpHandler,
    limits: HttpLimits,
    inFlight: InFlight,
    secure: ((socket: Socket) => Socket) | undefined,
  ) {
    this.handler = handler
    this.limits = limits
    this.inFlight = inFlight
    this.secure = secure
    this.server = http.createServer(
      {
        maxHeaderSize: MAX_HEADER_BYTES,
        headersTimeout: limits.requestTimeoutMs,
        requestTimeout: limits.requestTimeoutMs,
        keepAliveTimeout: KEEP_ALIVE_MS,
        connectionsCheckingInterval: Math.min(CHECK_INTERVAL_MS, limits.requestTimeoutMs),
        // Requests without a Host header reach the handler like any other.
        requireHostHeader: false,
      },
      (request, response) => this.#onRequest(request, response),
    )
    this.server.maxConnections = limits.maxConnections
    // Expectations other than 100-continue may be ignored (RFC 9110, 10.1.1).
    this.server.on('checkExpectation', (request, response) => this.#onRequest(request, response))
    // Each in-flight request adds a listener, and `maxRequests` bounds their number.
    this.server.on('connection', (socket: Socket) => socket.setMaxListeners(0))
    this.server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => {
      const refusal = REASONS[error.code ?? ''] ?? 'malformed'
      this.#refuseConnection(socket, error.code === 'ECONNRESET' ? undefined : refusal)
    })
  }

  /**
   * Whether the HTTP server owns the port. With TLS, and in Bun, which would open a second port, connections are
   * passed to it one by one instead.
   */
  get hasPort(): boolean {
    return this.secure === undefined && RUNTIME !== 'Bun'
  }

  /** Takes over a listening port, if {@link hasPort} is set. */
  listen(port: TcpServer, onConnection: (socket: Socket) => void): Promise<void> {
    if (!this.hasPort) return Promise.resolve()
    this.server.on('connection', onConnection)
    return new Promise((resolve) => {
      this.server.on('error', () => {})
      this.server.listen(port, resolve)
    })
  }

  /** Serves a connection from which nothing has been read. */
  serve(socket: Socket): void {
    const served = this.secure?.(socket) ?? socket
    if (!this.hasPort) {
      const deadline = new RequestDeadline(served, this.limits.requestTimeoutMs, KEEP_ALIVE_MS)
      this.#deadlines.set(served, deadline)
    }
    this.server.emit('connection', served)
    if (served === socket) socket.resume()
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.server.close(() => resolve())
      this.server.closeAllConnections()
    })
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    // The 'close' event handles connection failures.
    request.on('error', () => {})
    response.on('error', () => {})
    const head = {
      method: request.method ?? '',
      target: request.url ?? '',
      headers: headersOf(request),
      client: this.#clientOf(request.socket),
    }
    const { inFlight, handler, limits } = this
    const isFull = inFlight.requests >= limits.maxRequests || inFlight.bytes >= limits.maxHeldBytes
    const refused = isFull ? handler.refuse('tooMany') : handler.admit(head)
    if (!isPromise(refused)) {
      this.#afterAdmission(request, response, head, refused)
      return
    }
    inFlight.requests++
    void refused.then((settled) => {
      inFlight.requests--
      if (!request.socket.destroyed) this.#afterAdmission(request, response, head, settled)
    })
  }

  #afterAdmission(
    request: IncomingMessage,
    response: ServerResponse,
    head: HttpHead,
    refused: HttpResponse | undefined,
  ): void {
    const { handler, limits } = this
    const deadline = this.#deadlines.get(request.socket)
    let isReceived = false
    if (deadline !== undefined) response.once('close', () => deadline.responded(isReceived))
    // Node discards the body before it reads the connection's next request.
    if (refused !== undefined) {
      send(response, refused)
      return
    }
    const maxBytes = maxBodyBytesOf(request, limits)
    if (Number(head.headers['content-length'] ?? 0) > maxBytes) {
      send(response, handler.refuse('bodyTooLarge', maxBytes))
      return
    }
    const onAbandoned = this.#track(request, response)
    const respond = async (body: Buffer): Promise<void> => {
      isReceived = true
      deadline?.received()
      const result = await handler.respond({ ...head, body, onAbandoned })
      if (result === undefined) response.destroy()
      else send(response, result)
    }
    if (hasBody(head)) this.#readBody(request, response, onAbandoned, respond)
    else void respond(NO_BODY)
  }

  #clientOf(socket: Socket): HttpClient {
    let client = this.#clients.get(socket)
    if (client === undefined) {
      const certificate = (socket as Partial<TLSSocket>).getPeerX509Certificate?.()
      client = { address: socket.remoteAddress ?? '', certificate: certificate?.raw }
      this.#clients.set(socket, client)
    }
    return client
  }

  /** Counts a request as in flight until its response is complete or its connection closes. */
  #track(request: IncomingMessage, response: ServerResponse): HttpRequest['onAbandoned'] {
    const { inFlight } = this
    const abandoned: (() => void)[] = []
    inFlight.requests++
    const end = (): void => {
      response.off('close', end)
      request.socket.off('close', end)
      inFlight.requests--
      for (const listener of abandoned) listener()
    }
    response.once('close', end)
    // A pipelined response that is still queued gets no 'close' event of its own.
    request.socket.once('close', end)
    return (listener) => abandoned.push(listener)
  }

  #readBody(
    request: IncomingMessage,
    response: ServerResponse,
    onAbandoned: HttpRequest['onAbandoned'],
    onBody: (body: Buffer) => Promise<void>,
  ): void {
    const { inFlight, handler, limits } = this
    const maxBytes = maxBodyBytesOf(request, limits)
    const pieces: Buffer[] = []
    let bytes = 0
    let isTooLarge = false
    onAbandoned(() => {
      inFlight.bytes -= bytes
    })
    request.on('data', (piece: Buffer) => {
      if (isTooLarge) return
      if (bytes + piece.length > maxBytes) {
        isTooLarge = true
        pieces.length = 0
        send(response, handler.refuse('bodyTooLarge', maxBytes))
        return
      }
      bytes += piece.length
      inFlight.bytes += piece.length
      pieces.push(piece)
    })
    request.on('end', () => {
      if (!isTooLarge) void onBody(Buffer.concat(pieces))
    })
  }

  /** Writes an error response directly to the socket, because there is no parsed request. */
  #refuseConnection(socket: Socket, refusal: HttpRefusal | undefined): void {
    if (refusal === undefined || !socket.writable || socket.bytesWritten > 0) {
      socket.destroy()
      return
    }
    const { status, headers, body } = this.handler.refuse(refusal)
    const lines = Object.entries({ ...headers, connection: 'close' })
      .map(([name, value]) => `${name}: ${value}\r\n`)
      .join('')
    const length = Buffer.byteLength(body)
    socket.end(`HTTP/1.1 ${status} Refused\r\n${lines}content-length: ${length}\r\n\r\n${body}`)
    // A client that does not read the response must not keep the connection open.
    socket.destroySoon()
  }
}

/** Returns whether the headers announce a body. */
const hasBody = ({ headers }: HttpHead): boolean =>
  headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) !== 0

function headersOf({ rawHeaders }: IncomingMessage): HttpRequest['headers'] {
  const headers: Record<string, string> = {}
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at]!.toLowerCase()
    const value = rawHeaders[at + 1]!
    headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value
  }
  return headers
}

function send(response: ServerResponse, { status, headers, body, chunks }: HttpResponse): void {
  if (response.destroyed || response.headersSent) return
  if (chunks !== undefined) {
    response.writeHead(status, headers)
    // A failure closes the connection, which the client sees as an incomplete response.
    pipeline(chunks, response, () => {})
    return
  }
  const length = status === NO_CONTENT ? {} : { 'content-length': Buffer.byteLength(body) }
  response.writeHead(status, { ...headers, ...length })
  response.end(body)
}

const maxBodyBytesOf = ({ url = '' }: IncomingMessage, limits: HttpLimits): number =>
  limits.maxBodyBytesByPath?.get(url.split('?', 1)[0]!) ?? limits.maxBodyBytes

/** A listening port that creates its HTTP server on the first connection. */
class LazyPort {
  readonly #port = createServer({ pauseOnConnect: true }, (socket) => this.#accept(socket))
  readonly #waiting: Socket[] = []
  /** An HTTP server that does not own the port does not track its connections. */
  readonly #accepted = new Set<Socket>()
  #opening: Promise<AddressServer | undefined> | undefined
  #server: AddressServer | undefined
  private readonly open: () => Promise<AddressServer | undefined>
  private readonly admits: HttpListenOptions['admits']

  /** @param open creates the server, or returns undefined if that fails */
  constructor(
    open: () => Promise<AddressServer | undefined>,
    maxConnections: number,
    admits: HttpListenOptions['admits'],
  ) {
    this.open = open
    this.admits = admits
    this.#port.maxConnections = maxConnections
  }

  async listen(host: string, port: number): Promise<AddressInfo> {
    await listen(this.#port, { host, port, ipv6Only: true })
    return this.#port.address() as AddressInfo
  }

  async close(): Promise<void> {
    const server = await this.#opening
    const closed = new Promise<void>((resolve) => {
      if (server?.hasPort) resolve()
      else this.#port.close(() => resolve())
    })
    for (const socket of this.#accepted) socket.destroy()
    await Promise.all([server?.close(), closed])
  }

  #accept(socket: Socket): void {
    socket.on('error', () => {})
    if (!this.#requireAdmitted(socket)) return
    this.#accepted.add(socket)
    socket.once('close', () => this.#accepted.delete(socket))
    if (this.#server !== undefined) {
      this.#server.serve(socket)
      return
    }
    this.#waiting.push(socket)
    this.#opening ??= this.#serve()
  }

  /** Closes the connection of a peer that is not admitted. */
  #requireAdmitted(socket: Socket): boolean {
    const isAdmitted = this.admits?.(socket.remoteAddress ?? '') ?? true
    if (!isAdmitted) socket.destroy()
    return isAdmitted
  }

  async #serve(): Promise<AddressServer | undefined> {
    const server = await this.open()
    await server?.listen(this.#port, (socket) => this.#requireAdmitted(socket))
    // Yield between the waiting connections, because the first requests are slow.
    for (let socket = this.#waiting.shift(); socket; socket = this.#waiting.shift()) {
      if (server === undefined) socket.destroy()
      else server.serve(socket)
      await yieldToEventLoop()
    }
    this.#server = server
    if (server === undefined) this.#opening = undefined
    return server
  }
}

/** Node's HTTP server, loaded on the first connection. */
export const systemHttp: HttpNetwork = {
  async listen({ port, bindsAllInterfaces, admits, tls }, handler, limits) {
    const [ipv4, ipv6] = bindsAllInterfaces ? ALL_INTERFACES : LOOPBACK
    const inFlight = new InFlight()
    let loading: Promise<HttpHandler> | undefined
    const serve = async (): Promise<AddressServer | undefined> => {
      try {
        loading ??= handler()
        const secured = tls && import('./tls-socket.ts')
        const [http, loaded, secure] = await Promise.all([import('node:http'), loading, secured])
        return new AddressServer(http, loaded, limits, inFlight, secure?.httpsUpgrade(tls!))
      } catch {
        loading = undefined
        return undefined
      }
    }
    const createPort = () => new LazyPort(serve, limits.maxConnections, admits)
    for (let attempt = 1; ; attempt++) {
      const [first, second] = [createPort(), createPort()]
      const { address, port: opened } = await first.listen(ipv4, port)
      try {
        await second.listen(ipv6, opened)
        return listenerOf(address, opened, [first, second])
      } catch (error) {
        if (error instanceof NetworkError && ADDRESS_UNAVAILABLE.has(error.code)) {
          return listenerOf(address, opened, [first])
        }
        await first.close()
        const isInUse = error instanceof NetworkError && error.code === 'EADDRINUSE'
        if (port !== 0 || !isInUse || attempt === MAX_PORT_ATTEMPTS) throw error
      }
    }
  },
}

function listenerOf(host: string, port: number, ports: readonly LazyPort[]): HttpListener {
  return {
    address: { host, port },
    close: async () => {
      await Promise.all(ports.map((createPort) => createPort.close()))
    },
  }
}
