import type { FrameListener } from '../../../network/frame-listener.ts'
import type { Peer } from '../../../network/handler.ts'
import { newPeer } from '../../../network/peer.ts'
import { apis } from '../../../protocol/apis.ts'
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import { annotateRequest } from '../annotate/frame.ts'
import { FrameSplitter, type SplitFrame, sized } from '../frame-splitter.ts'
import { ByteStream } from './byte-stream.ts'
import type { Segment } from './segment.ts'

/** Maximum number of pending correlation ids. */
const MAX_PENDING = 1000
/** Higher than any API version. */
const MAX_VERSION = 64
/** The first two bytes of a TLS handshake. */
const TLS_HANDSHAKE = 0x1603

export interface KafkaConnectionOptions {
  readonly number: number
  readonly listener: FrameListener
  /** Maximum bytes retained per request or response. */
  readonly maxFrameBytes: number
  /** Called with the frame's timestamp before each listener call. */
  at(ms: number): void
}

interface Directions {
  /** `host:port` */
  readonly client: string
  readonly fromClient: ByteStream
  readonly fromBroker: ByteStream
}

/** A TCP connection that may carry Kafka traffic. The client side is inferred from the SYN or the payload. */
export class KafkaConnection {
  /** Whether a TLS handshake was seen, so the payload cannot be decoded. */
  isTls = false
  #directions: Directions | undefined
  /** The initial sequence number of each side, if the file contains the TCP handshake. */
  readonly #initialSequences = new Map<string, number>()
  #initiator: string | undefined
  readonly #pendingIds = new Set<number>()
  #peer: Peer | undefined
  private readonly options: KafkaConnectionOptions

  constructor(options: KafkaConnectionOptions) {
    this.options = options
  }

  get isKafka(): boolean {
    return this.#peer !== undefined
  }

  add(segment: Segment): void {
    const from = nameOf(segment)
    if (segment.isSyn) {
      this.#initialSequences.set(from, (segment.sequence + 1) >>> 0)
      if (segment.acknowledged === undefined) this.#initiator = from
      return
    }
    const { payload, acknowledged } = segment
    if (payload.length >= 2 && payload.readUInt16BE(0) === TLS_HANDSHAKE) this.isTls = true
    this.#directions ??= this.#recognized(segment, from)
    if (this.#directions === undefined) return
    const { client, fromClient, fromBroker } = this.#directions
    const [stream, other] = from === client ? [fromClient, fromBroker] : [fromBroker, fromClient]
    if (acknowledged !== undefined) other.acknowledged(acknowledged)
    stream.add(segment)
    if (segment.isEnd && this.#peer !== undefined) this.options.listener.closed(this.#peer)
  }

  /** Signals the end of the file. */
  end(): void {
    this.#directions?.fromClient.end()
    this.#directions?.fromBroker.end()
  }

  #recognized(segment: Segment, from: string): Directions | undefined {
    const { from: client, to: broker, sequence, acknowledged = 0, payload } = segment
    if (this.#initiator !== undefined && this.#initiator !== from) return undefined
    const isFromInitiator = this.#initiator === from && payload.length > 0
    if (!isFromInitiator && !isRequestStart(payload)) return undefined
    const { number, maxFrameBytes } = this.options
    const peer = newPeer({ local: broker, remote: client, number })
    const requests = new FrameSplitter(isRequestStart, maxFrameBytes, (frame) =>
      this.#onRequest(peer, frame),
    )
    const responses = new FrameSplitter(
      (bytes) => this.#isResponseStart(bytes),
      maxFrameBytes,
      (frame) => this.#onResponse(peer, frame),
    )
    const brokerName = `${broker.host}:${broker.port}`
    return {
      client: from,
      fromClient: new ByteStream(this.#initialSequences.get(from) ?? sequence, requests),
      fromBroker: new ByteStream(this.#initialSequences.get(brokerName) ?? acknowledged, responses),
    }
  }

  #onRequest(peer: Peer, { bytes, length, untilMs }: SplitFrame): void {
    const { listener, at } = this.options
    this.#peer = peer
    if (bytes.length >= 2 * SIZE_BYTES) this.#pendingIds.add(bytes.readInt32BE(SIZE_BYTES))
    if (this.#pendingIds.size > MAX_PENDING)
      this.#pendingIds.delete(this.#pendingIds.values().next().value!)
    at(untilMs)
    listener.requested(peer, bytes, length)
  }

  #onResponse(peer: Peer, frame: SplitFrame): void {
    const { listener, at } = this.options
    this.#pendingIds.delete(frame.bytes.readInt32BE(0))
    at(frame.fromMs)
    listener.responded(peer, sized(frame), frame.length)
  }

  #isResponseStart(bytes: Buffer): boolean {
    return bytes.length >= 2 * SIZE_BYTES && this.#pendingIds.has(bytes.readInt32BE(SIZE_BYTES))
  }
}

/** Checks whether the bytes could be a size-prefixed request or the start of one. */
function isRequestStart(bytes: Buffer): boolean {
  if (bytes.length < 14) return false
  const length = bytes.readInt32BE(0)
  const frame = bytes.subarray(SIZE_BYTES, SIZE_BYTES + length)
  if (length < 10 || !apis.has(frame.readInt16BE(0)) || frame.readUInt16BE(2) > MAX_VERSION) {
    return false
  }
  const last = annotateRequest(frame, { length }).annotations.at(-1)
  return last?.type !== 'malformed' && last?.type !== 'left over'
}

const nameOf = ({ from }: Segment): string => `${from.host}:${from.port}`
