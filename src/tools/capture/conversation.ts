import type { Peer } from '../../network/handler.ts'
import { ApiKey } from '../../protocol/api-keys.ts'
import { diagnosisOf, type FrameDiagnosis } from '../../protocol/mistakes/mistake.ts'
import { contentOf } from './content.ts'
import type { CapturedConnection, Exchange } from './exchange.ts'
import type { StoredExchange } from './stored-exchange.ts'

/**
 * Maximum pending requests per connection. Only capture files exceed it, because they do not mark requests
 * that get no response; the oldest are assumed to be such requests.
 */
const MAX_PENDING = 1000
/** Position of the correlation id, both in a request and in a size-prefixed response. */
const ID_AT = 4
const ID_BYTES = 4

interface PendingRequest {
  /** Undefined for a raw SASL token. */
  readonly correlationId: number | undefined
  /**
   * Undefined if dropped by sampling. The reference is weak so that requests without a response can be
   * evicted.
   */
  readonly exchange: WeakRef<StoredExchange> | undefined
}

/** A request that had no response when a later request received one. */
interface SkippedRequest extends PendingRequest {
  /** The correlation id of the later request. */
  readonly overtakenBy: number
}

interface LateResponse {
  readonly exchange: StoredExchange | undefined
  readonly diagnosis: FrameDiagnosis
}

const ORDERING_RULE =
  "On one connection, responses must follow the order of the requests (Kafka's protocol guide, Network)."

/** Matches the responses on one connection to their requests. */
export class Conversation {
  readonly connection: CapturedConnection
  /** Arrival time of the last retained request. */
  keptAtMs = Number.NEGATIVE_INFINITY
  #pending: PendingRequest[] = []
  #skipped: SkippedRequest[] = []
  /** Whether requests have been dropped from the queue, so that a valid response can match none. */
  hasOverflowed = false
  /** The version of the last request, if it was SaslHandshake. After version 0, raw tokens follow. */
  handshakeVersion: number | undefined

  constructor(peer: Peer, broker: number | undefined) {
    this.connection = {
      id: peer.connectionId,
      clientAddress: peer.clientAddress,
      clientPort: peer.clientPort,
      brokerAddress: peer.localAddress,
      brokerPort: peer.localPort,
      broker,
      listener: peer.listener,
    }
  }

  /** Classifies the next frame from the client and tracks the SASL state. */
  classify(frame: Buffer): Exchange['content'] {
    const content = contentOf(frame, this.handshakeVersion === 0)
    if (content !== 'request') return content
    const isHandshake = frame.readInt16BE(0) === ApiKey.SaslHandshake
    this.handshakeVersion = isHandshake ? frame.readInt16BE(2) : undefined
    return content
  }

  /** Adds a pending request. @returns the oldest one if the queue overflowed */
  enqueue(
    frame: Buffer,
    content: Exchange['content'],
    exchange: StoredExchange | undefined,
  ): StoredExchange | undefined {
    const hasId = content !== 'token' && frame.length >= ID_AT + ID_BYTES
    const correlationId = hasId ? frame.readInt32BE(ID_AT) : undefined
    this.#pending.push({ correlationId, exchange: exchange && new WeakRef(exchange) })
    if (this.#pending.length <= MAX_PENDING) return undefined
    this.hasOverflowed = true
    return exchangeOf(this.#pending.shift()!)
  }

  /**
   * @param frame a size-prefixed response; empty if the oldest request gets no response
   * @returns the completed requests: the last one matches the response, and earlier ones were skipped
   */
  complete(frame: readonly Buffer[]): readonly (StoredExchange | undefined)[] {
    const id = correlationIdOf(frame)
    const index = this.#pending.findIndex(
      ({ correlationId }) =>
        id === undefined || correlationId === undefined || correlationId === id,
    )
    if (id !== undefined && index > 0) {
      const skipped = this.#pending.slice(0, index).map((each) => ({ ...each, overtakenBy: id }))
      this.#skipped = [...this.#skipped, ...skipped].slice(-MAX_PENDING)
    }
    return this.#pending.splice(0, index + 1).map(exchangeOf)
  }

  /** Matches a size-prefixed response to a request that {@link complete} has skipped. */
  completeLate(frame: readonly Buffer[]): LateResponse | undefined {
    const id = correlationIdOf(frame)
    const index = this.#skipped.findLastIndex(({ correlationId }) => correlationId === id)
    if (index < 0) return undefined
    const request = this.#skipped.splice(index, 1)[0]!
    const symptom = `correlation id ${id} is out of order: it arrived after the response to the later request ${request.overtakenBy}`
    const diagnosis = { ...diagnosisOf(symptom), description: `${symptom}. ${ORDERING_RULE}` }
    return { exchange: exchangeOf(request), diagnosis }
  }

  /** Returns the latest pending request with a correlation id. */
  pending(id: number): StoredExchange | undefined {
    return this.#pending.findLast(({ correlationId }) => correlationId === id)?.exchange?.deref()
  }

  /** The oldest pending request. */
  get oldest(): StoredExchange | undefined {
    return this.#pending[0]?.exchange?.deref()
  }

  /** Removes and returns all pending requests. */
  end(): readonly (StoredExchange | undefined)[] {
    return this.#pending.splice(0).map(exchangeOf)
  }
}

function correlationIdOf([start]: readonly Buffer[]): number | undefined {
  if (start === undefined || start.length < ID_AT + ID_BYTES) return undefined
  return start.readInt32BE(ID_AT)
}

/** @returns undefined if the exchange was never retained or has been collected */
const exchangeOf = ({ exchange }: PendingRequest): StoredExchange | undefined => exchange?.deref()
