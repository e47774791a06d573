import type { NetworkAddress } from './network.ts'
import type { TlsServer } from './tls.ts'

/** The client of a connection. All requests of the connection share this object. */
export interface HttpClient {
  /** IP address. */
  readonly address: string
  /** The client certificate in DER, if one was presented. */
  readonly certificate: Buffer | undefined
}

/** A request's line and headers, before its body is read. */
export interface HttpHead {
  /** In upper case. */
  readonly method: string
  /** The request target as sent, such as `/topics/orders?partition=0`. */
  readonly target: string
  /** By lower-case name. The values of a repeated header are joined with commas. */
  readonly headers: Readonly<Record<string, string | undefined>>
  readonly client: HttpClient
}

export interface HttpRequest extends HttpHead {
  readonly body: Buffer
  /** Registers a listener that is called once, when the response is complete or the connection has closed. */
  onAbandoned(listener: () => void): void
}

export interface HttpResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Buffer
  /** Replaces `body`. Each chunk is generated when the client has read the previous ones, and an error closes the connection. */
  readonly chunks?: AsyncIterable<string>
}

/** Handles HTTP requests. Its methods never throw or reject. */
export interface HttpHandler {
  /**
   * Checks a request before its body is read.
   *
   * @returns a response to reject the request with, if any
   */
  admit(head: HttpHead): HttpResponse | undefined | Promise<HttpResponse | undefined>
  /** @returns undefined to close the connection without a response */
  respond(request: HttpRequest): Promise<HttpResponse | undefined>
  /** Builds the response to a request that is malformed or exceeds a limit. */
  refuse(refusal: HttpRefusal, maxBodyBytes?: number): HttpResponse
}

export type HttpRefusal = 'malformed' | 'headersTooLarge' | 'bodyTooLarge' | 'tooSlow' | 'tooMany'

export interface HttpLimits {
  readonly maxBodyBytes: number
  /** Replaces `maxBodyBytes` for some paths. */
  readonly maxBodyBytesByPath?: ReadonlyMap<string, number>
  /** Maximum total body size of the in-flight requests. */
  readonly maxHeldBytes: number
  /** Maximum number of in-flight requests. */
  readonly maxRequests: number
  readonly maxConnections: number
  /** Maximum time to receive a request, including its body. */
  readonly requestTimeoutMs: number
}

/** A listening HTTP server. */
export interface HttpListener {
  /** The bound address, including the port selected for port 0. */
  readonly address: NetworkAddress
  /** Stops accepting requests and closes all connections. */
  close(): Promise<void>
}

export interface HttpListenOptions {
  /** 0 selects a free port. */
  readonly port: number
  /** Binds all interfaces instead of only the loopback addresses. */
  readonly bindsAllInterfaces?: boolean
  /** Tests a peer's address. The connection of any other peer is closed. */
  readonly admits?: ((host: string) => boolean) | undefined
  /** Enables HTTPS. */
  readonly tls?: TlsServer | undefined
}

/** Opens HTTP servers. */
export interface HttpNetwork {
  /**
   * Listens on one port for both IPv4 and IPv6, or only IPv4 if IPv6 is unavailable. Nothing else is loaded until
   * the first client connects.
   *
   * @param handler called on the first connection; if it fails, the waiting connections are closed
   * @throws NetworkError
   */
  listen(
    options: HttpListenOptions,
    handler: () => Promise<HttpHandler>,
    limits: HttpLimits,
  ): Promise<HttpListener>
}
