// Fills client histories from the frames that a proxy forwards.

import type { Clock } from '../../../env/time/clock.ts'
import type { FrameListener } from '../../../network/frame-listener.ts'
import { NO_RESPONSE, type Peer, type RequestContext } from '../../../network/handler.ts'
import { endPeer } from '../../../network/peer.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { apis } from '../../../protocol/apis.ts'
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import { RequestHeader, requestHeaderVersion } from '../../../protocol/codec/headers.ts'
import { decode } from '../../../protocol/codec/index.ts'
import { hasVersion } from '../../../protocol/codec/message.ts'
import type { ApiVersionsRequest } from '../../../protocol/schema/api-versions.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { contentOf } from '../../capture/content.ts'
import { readRequest, readResponse } from '../../capture/explain/story/reading.ts'
import { ClientHistory } from './client-history.ts'
import { MemberHistories } from './member-history.ts'

const MAX_PENDING = 100
/** The node id of a bootstrap address, until a response has revealed it. */
const UNKNOWN_BROKER = -1

interface PendingRequest {
  readonly context: RequestContext
  readonly request: unknown
}

/** The histories of the brokers behind a proxy. */
export class FrameFeed {
  readonly #histories = new Map<number, ClientHistory>()
  readonly #members = new MemberHistories()
  private readonly clock: Clock

  /** @param clock the pacing clock */
  constructor(clock: Clock) {
    this.clock = clock
  }

  get histories(): readonly ClientHistory[] {
    return [...this.#histories.values()]
  }

  /** Creates the listener of one connection, which passes all events on to another one. */
  listener(broker: number | undefined, next: FrameListener): FrameListener {
    const history = this.#historyOf(broker ?? UNKNOWN_BROKER)
    const feed = new ConnectionFeed(history)
    const record = (peer: Peer, add: () => void): void => {
      try {
        add()
      } catch {
        // The history expects valid messages, but a broker under development can send any bytes.
        history.truncated(peer)
      }
    }
    return {
      ...next,
      requested: (peer, frame, length) => {
        record(peer, () => feed.requested(peer, frame, length ?? frame.length))
        next.requested(peer, frame, length)
      },
      responded: (peer, pieces, length) => {
        record(peer, () => feed.responded(peer, Buffer.concat(pieces).subarray(SIZE_BYTES), length))
        next.responded(peer, pieces, length)
      },
      closed: (peer) => {
        endPeer(peer)
        next.closed(peer)
      },
    }
  }

  #historyOf(nodeId: number): ClientHistory {
    return this.#histories.getOrInsertComputed(nodeId, () => {
      const history = new ClientHistory(nodeId, this.clock)
      history.members = this.#members
      history.seesAllClients = false
      return history
    })
  }
}

/** Ignores unknown APIs and versions. The capture explains those. */
class ConnectionFeed {
  /** By correlation id. */
  readonly #pending = new Map<number, PendingRequest>()
  #expectsTokens = false
  private readonly history: ClientHistory

  constructor(history: ClientHistory) {
    this.history = history
  }

  requested(peer: Peer, bytes: Buffer, length: number): void {
    const context = contentOf(bytes, this.#expectsTokens) === 'request' && contextOf(peer, bytes)
    if (!context) return
    const { apiKey, apiVersion, correlationId } = context
    this.#expectsTokens = apiKey === ApiKey.SaslHandshake && apiVersion === 0
    // The buffer belongs to the connection, and a request is retained until its response.
    const frame = { bytes: Buffer.from(bytes), length }
    const request = readRequest(apis.get(apiKey)!.request, apiVersion, frame)
    if (apiKey === ApiKey.ApiVersions)
      peer.clientSoftwareName = (request as ApiVersionsRequest).clientSoftwareName || 'unknown'
    if (bytes.length < length) this.history.truncated(peer)
    this.history.received(context, request)
    if (apiKey === ApiKey.Produce && request.acks === 0)
      this.history.responded(context, request, NO_RESPONSE)
    else evictOldest(this.#pending.set(correlationId, { context, request }), MAX_PENDING)
  }

  responded(peer: Peer, bytes: Buffer, length = bytes.length): void {
    const pending = bytes.length >= SIZE_BYTES && this.#pending.get(bytes.readInt32BE(0))
    if (!pending) return
    const { context, request } = pending
    this.#pending.delete(context.correlationId)
    const { response } = apis.get(context.apiKey)!
    if (bytes.length < length) this.history.truncated(peer)
    this.history.responded(
      context,
      request,
      readResponse(response, context.apiVersion, { bytes, length }),
    )
  }
}

function contextOf(peer: Peer, bytes: Buffer): RequestContext | undefined {
  const [apiKey, apiVersion] = [bytes.readInt16BE(0), bytes.readInt16BE(2)]
  const api = apis.get(apiKey)
  if (api === undefined || !hasVersion(api.request, apiVersion)) return undefined
  const header = decode(RequestHeader, requestHeaderVersion(apiKey, apiVersion), bytes).value
  const { correlationId, clientId } = header
  // Only the broker knows the principal.
  const client = { ...peer, peer, clientId, principal: '' }
  return { ...client, apiKey, apiVersion, correlationId, apis: [], throttleTimeMs: 0 }
}
