import { CLOSED_WITHOUT_RESPONSE } from '../../../client/connection-errors.ts'
import { foreignProtocol, foreignProtocolCode } from '../../../network/foreign-protocol.ts'
import type { FrameListener } from '../../../network/frame-listener.ts'
import type { Peer } from '../../../network/handler.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { apis } from '../../../protocol/apis.ts'
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import { diagnoseFrame } from '../../../protocol/mistakes/diagnose.ts'
import { counted } from '../../../util/format.ts'
import { contentOf } from '../content.ts'
import { FrameSplitter, sized } from '../frame-splitter.ts'
import type { ResponseForwarder } from './response-forwarder.ts'

/** Maximum bytes captured per request or response. */
const MAX_CAPTURED_BYTES = 256 * 1024

/** Splits a connection's bytes into frames, and reports them to a listener. */
export class FrameReporter {
  readonly #requests: FrameSplitter
  readonly #responses: FrameSplitter
  #lastRequest: Buffer | undefined
  /** The broker's bytes since an invalid size, after which no frame can be located. */
  #unframed: Buffer | undefined
  #pending = 0
  #isDropped = false
  private readonly peer: Peer
  private readonly listener: FrameListener

  constructor(peer: Peer, listener: FrameListener, onRequest?: (request: Buffer) => void) {
    this.peer = peer
    this.listener = listener
    const isFrame = () => true
    this.#requests = new FrameSplitter(isFrame, MAX_CAPTURED_BYTES, ({ bytes, length }) => {
      const isRequest = contentOf(bytes, true) === 'request'
      this.#lastRequest = isRequest ? Buffer.concat([bytes], 2 * SIZE_BYTES) : undefined
      this.#pending++
      onRequest?.(bytes)
      listener.requested(peer, bytes, length)
    })
    this.#responses = new FrameSplitter(isFrame, MAX_CAPTURED_BYTES, (frame) => {
      this.#pending--
      listener.responded(peer, sized(frame), frame.length)
    })
  }

  get isAwaitingResponse(): boolean {
    return this.#pending > 0
  }

  requested(bytes: Buffer): void {
    this.#requests.data(bytes, 0)
  }

  responded(pieces: readonly Buffer[]): void {
    if (this.#responses.unfinishedBytes === 0 && this.#lacksSize(pieces)) {
      this.#unframed ??= Buffer.alloc(0)
    }
    if (this.#unframed === undefined) for (const piece of pieces) this.#responses.data(piece, 0)
    else if (this.#unframed.length < MAX_CAPTURED_BYTES)
      this.#unframed = Buffer.concat([this.#unframed, ...pieces])
  }

  /** Returns whether a response starts with an impossible size, or with its correlation id. */
  #lacksSize(pieces: readonly Buffer[]): boolean {
    const request = this.#lastRequest
    const api = request && apis.get(request.readInt16BE(0))?.name
    if (request === undefined || api === undefined || pieces[0]!.length < SIZE_BYTES) return false
    const size = pieces[0]!.readInt32BE(0)
    // With more pending requests, this may be the empty response to a raw SASL token.
    if (size < SIZE_BYTES) return this.#pending === 1
    if (size !== request.readInt32BE(SIZE_BYTES)) return false
    const responseTo = { api, version: request.readInt16BE(2), correlationId: size }
    return (
      diagnoseFrame(Buffer.concat(pieces), { hasSize: true, responseTo })?.mistake?.kind ===
      'size-missing'
    )
  }

  /** Records that the broker closed the connection first. */
  dropped({ oldestPending, hasResponded }: ResponseForwarder): void {
    const { unfinished } = this.#requests
    if (this.#isDropped || this.#unframed || this.#responses.unfinishedBytes > 0) return
    if (!this.isAwaitingResponse && unfinished.length === 0) return
    this.#isDropped = true
    const reason = describeDisconnect({ unfinished, oldestPending, hasResponded })
    if (reason === undefined) return
    this.listener.refused(
      this.peer,
      reason,
      unfinished.length > 0 ? unfinished : undefined,
      foreignProtocolCode(unfinished),
    )
  }

  closed(): void {
    const report = (
      kind: 'request' | 'response',
      { unfinished, unfinishedBytes }: FrameSplitter,
    ): void => this.listener.incomplete?.(this.peer, kind, unfinished, unfinishedBytes)
    if (this.#unframed)
      this.listener.incomplete?.(this.peer, 'response', this.#unframed, this.#unframed.length)
    if (this.#responses.unfinishedBytes > 0) report('response', this.#responses)
    if (this.#requests.unfinishedBytes >= SIZE_BYTES && !this.#isDropped)
      report('request', this.#requests)
    this.listener.closed(this.peer)
  }
}

const CONSOLE = 'the console at the address that samsa tap prints'

/** The state of a connection that the broker closed before the client did. */
interface DisconnectState {
  /** An incomplete request with its size prefix; empty between requests. */
  readonly unfinished: Buffer
  /** The oldest pending request. */
  readonly oldestPending: { readonly key: number } | undefined
  readonly hasResponded: boolean
}

/** Infers why the broker closed a connection. Returns undefined if no request was pending. */
function describeDisconnect(state: DisconnectState): string | undefined {
  const { unfinished, oldestPending, hasResponded } = state
  if (unfinished.length >= SIZE_BYTES) {
    const size = counted(unfinished.readInt32BE(0), 'byte')
    const tooLarge = `a request of ${size} exceeds the broker's limit (socket.request.max.bytes)`
    return foreignProtocol(unfinished, CONSOLE) ?? tooLarge
  }
  if (oldestPending === undefined) return undefined
  if (hasResponded) return CLOSED_WITHOUT_RESPONSE
  // Every plaintext listener responds to ApiVersions, even before authentication.
  const isForVersions = oldestPending.key === ApiKey.ApiVersions
  const kind = isForVersions ? 'with TLS' : 'with SASL or TLS'
  return (
    `the broker closed the connection on the first request, as a listener ${kind} does; ` +
    'use samsa tap --upstream-tls to connect to it with TLS'
  )
}
