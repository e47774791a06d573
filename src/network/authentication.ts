import type { TlsServer } from '../env/net/tls.ts'
import type { RequestDispatcher } from './dispatcher.ts'
import type { Peer } from './handler.ts'

/** How a listener authenticates its clients. Empty for a PLAINTEXT listener. */
export interface ListenerAuthentication {
  readonly tls?: ServerTls
  readonly sasl?: SaslAuthenticator
  /** The principal of clients that neither TLS nor SASL identifies (default: `User:ANONYMOUS`). */
  readonly principal?: string
}

export interface ServerTls extends TlsServer {
  /**
   * Maps a client certificate to a principal, such as `User:CN=alice`.
   *
   * @param certificate in DER; undefined if the client presented none
   */
  principalOf(certificate: Buffer | undefined): string
}

/** Processes the request frames of one connection. */
export type FrameDispatcher = Pick<RequestDispatcher, 'overlaps' | 'dispatch'>

export interface SaslAuthenticator {
  /** `sasl.server.max.receive.size`: the maximum request size before authentication. */
  readonly maxReceiveBytes: number
  /**
   * Starts the SASL exchange of a new connection.
   *
   * @param dispatcher returns the listener's dispatcher, which exists once requests are enabled
   * @param onAuthenticated called after the client's first successful authentication
   * @returns a dispatcher that passes requests on only while the client is authenticated
   */
  begin(
    peer: Peer,
    dispatcher: () => RequestDispatcher,
    onAuthenticated: () => void,
  ): FrameDispatcher
}
