import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import {
  type BrokerAddress,
  mayContainBrokerAddresses,
  parseRewritableResponse,
  type RewritableResponse,
} from './broker-addresses.ts'

/** Larger responses are streamed through without address rewriting. */
const MAX_BUFFERED_BYTES = 64 * 1024 * 1024
/** Maximum pending requests. Beyond this, the oldest is assumed to get no response. */
const MAX_PENDING = 10_000
const MAX_SKIPPED = 1000
/** The size prefix and the correlation id. */
const START_BYTES = 8

interface PendingRequest {
  readonly correlationId: number
  readonly key: number
  readonly version: number
}

export interface ResponseForwarderOptions {
  /** Checks whether {@link open} has already handled this address. */
  isKnown(address: BrokerAddress): boolean
  /** Returns the proxy address for a broker; undefined if clients must connect to it directly. */
  proxyAddressOf(
    host: string,
    port: number,
  ): { readonly host: string; readonly port: number } | undefined
  /** Opens proxy ports for these brokers. */
  open(addresses: RewritableResponse['addresses']): Promise<void>
  /** Writes response bytes to the client. */
  send(bytes: readonly Buffer[]): void
}

/**
 * Forwards one connection's responses to the client. Responses that may contain broker addresses are buffered
 * until complete and then rewritten; all others are streamed.
 */
export class ResponseForwarder {
  readonly #pending: PendingRequest[] = []
  /** Requests that a later response has overtaken. A faulty broker may still respond to them. */
  #skipped: PendingRequest[] = []
  #first: PendingRequest | undefined
  /** The start of the current response, or all of it so far if it is being buffered. */
  #pieces: Buffer[] = []
  #received = 0
  /** Remaining bytes of the current response; undefined until its start has arrived. */
  #left: number | undefined
  /** The request whose response is being buffered. */
  #held: PendingRequest | undefined
  /** Chunks that arrived while ports were being opened. */
  #deferred: Buffer[] | undefined
  /** Output is batched so that a response that arrived in one chunk leaves in one write. */
  readonly #ready: Buffer[] = []
  private readonly options: ResponseForwarderOptions

  constructor(options: ResponseForwarderOptions) {
    this.options = options
  }

  /** Whether the caller should pause reading from the broker. */
  get isBusy(): boolean {
    return this.#deferred !== undefined
  }

  /** The oldest pending request. */
  get oldestPending(): PendingRequest | undefined {
    return this.#pending[0]
  }

  get hasResponded(): boolean {
    return this.#first !== this.#pending[0]
  }

  /** @param request at least the start of the request, without its size prefix */
  expect(request: Buffer): void {
    if (request.length < START_BYTES) return
    this.#pending.push({
      key: request.readInt16BE(0),
      version: request.readInt16BE(2),
      correlationId: request.readInt32BE(4),
    })
    this.#first ??= this.#pending[0]
    if (this.#pending.length > MAX_PENDING) this.#pending.shift()
  }

  /** Processes the next chunk from the broker. */
  push(chunk: Buffer): void {
    let rest = chunk
    while (rest.length > 0 && !this.isBusy) {
      rest = this.#left === undefined ? this.#begin(rest) : this.#continue(rest, this.#left)
    }
    if (rest.length > 0) this.#deferred!.push(rest)
    this.#send()
  }

  /** Handles the end of the broker's stream by flushing any incomplete response. */
  end(): void {
    this.#ready.push(...this.#pieces.splice(0))
    this.#send()
  }

  #send(): void {
    if (this.#ready.length > 0) this.options.send(this.#ready.splice(0))
  }

  #begin(bytes: Buffer): Buffer {
    const taken = bytes.subarray(
      0,
      (this.#received < SIZE_BYTES ? SIZE_BYTES : START_BYTES) - this.#received,
    )
    this.#pieces.push(taken)
    this.#received += taken.length
    const rest = bytes.subarray(taken.length)
    if (this.#received < SIZE_BYTES) return rest
    const start = Buffer.concat(this.#pieces)
    const length = start.readInt32BE(0)
    const hasId = length >= START_BYTES - SIZE_BYTES
    if (hasId && this.#received < START_BYTES) return rest
    // A raw SASL token may be empty. Non-Kafka data is also passed through.
    if (hasId) this.#held = this.#requestToBuffer(start.readInt32BE(SIZE_BYTES), length)
    this.#left = length < 0 ? Infinity : SIZE_BYTES + length - this.#received
    if (this.#held === undefined) this.#ready.push(...this.#pieces.splice(0))
    if (this.#left === 0) this.#complete()
    return rest
  }

  #continue(bytes: Buffer, left: number): Buffer {
    const taken = bytes.subarray(0, left)
    if (this.#held === undefined) this.#ready.push(taken)
    else this.#pieces.push(taken)
    this.#left = left - taken.length
    if (this.#left === 0) this.#complete()
    return bytes.subarray(taken.length)
  }

  /** @returns undefined if the response does not need buffering */
  #requestToBuffer(correlationId: number, length: number): PendingRequest | undefined {
    const request = this.#takeRequest(correlationId)
    if (request === undefined || length > MAX_BUFFERED_BYTES) return undefined
    return mayContainBrokerAddresses(request.key, request.version) ? request : undefined
  }

  #takeRequest(correlationId: number): PendingRequest | undefined {
    const matches = (each: PendingRequest): boolean => each.correlationId === correlationId
    const index = this.#pending.findIndex(matches)
    if (index < 0) return this.#skipped.findLast(matches)
    if (index > 0) {
      this.#skipped = [...this.#skipped, ...this.#pending.splice(0, index)].slice(-MAX_SKIPPED)
    }
    return this.#pending.shift()
  }

  #complete(): void {
    const request = this.#held
    this.#received = 0
    this.#left = undefined
    this.#held = undefined
    if (request === undefined) return
    const pieces = this.#pieces.splice(0)
    const { key, version } = request
    const frame = Buffer.concat(pieces).subarray(SIZE_BYTES)
    const response = parseRewritableResponse(frame, key, version)
    if (response === undefined) this.#ready.push(...pieces)
    else if (response.addresses.every((address) => this.options.isKnown(address))) {
      this.#rewrite(response)
    } else {
      this.#deferred = []
      void this.#openFor(response)
    }
  }

  async #openFor(response: RewritableResponse): Promise<void> {
    await this.options.open(response.addresses)
    const later = this.#deferred!
    this.#deferred = undefined
    this.#rewrite(response)
    this.#send()
    for (const chunk of later) this.push(chunk)
  }

  #rewrite({ addresses, encode }: RewritableResponse): void {
    // An address without a proxy port is left unchanged.
    for (const address of addresses) {
      Object.assign(address, this.options.proxyAddressOf(address.host, address.port))
    }
    this.#ready.push(...encode())
  }
}
