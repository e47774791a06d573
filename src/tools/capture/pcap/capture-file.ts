import { systemClock } from '../../../env/time/clock.ts'
import { Capture, type CaptureOptions, DEFAULT_LIMITS } from '../capture.ts'
import { KafkaConnection } from './kafka-connection.ts'
import { type Packet, PacketReader } from './packets.ts'
import { type Segment, segmentOf } from './segment.ts'

export { CaptureFileError } from './packets.ts'

/** Maximum number of connections tracked at a time. The oldest is evicted first. */
const MAX_CONNECTIONS = 1000
const ANY_RATE = Number.MAX_SAFE_INTEGER

export interface CaptureFileOptions extends Pick<CaptureOptions, 'onExchange'> {
  /** Longer requests and responses are truncated to this size. */
  readonly maxFrameBytes?: number
}

/** Extracts Kafka traffic from a pcap or pcapng file. */
export class CaptureFile {
  readonly capture: Capture
  readonly #reader = new PacketReader((packet) => this.#add(packet))
  readonly #connections = new Map<string, KafkaConnection>()
  readonly #maxFrameBytes: number
  #nowMs = 0
  #lastNumber = 0
  #packets = 0
  #kafka = 0
  #tls = 0

  constructor({
    maxFrameBytes = DEFAULT_LIMITS.maxFrameBytes,
    onExchange,
  }: CaptureFileOptions = {}) {
    this.#maxFrameBytes = maxFrameBytes
    const limits = { maxFrameBytes, maxExchangesPerSecond: ANY_RATE, maxBytesPerSecond: ANY_RATE }
    this.capture = new Capture({ clock: systemClock, nowMs: () => this.#nowMs, limits, onExchange })
  }

  /** Parses the next chunk of the file. @throws CaptureFileError */
  push(chunk: Buffer): void {
    this.#reader.push(chunk)
  }

  /** Signals the end of the file. */
  end(): void {
    for (const each of this.#connections.values()) this.#endOf(each)
    this.#connections.clear()
  }

  /** Warnings about skipped or missing traffic. Complete only after {@link end}. */
  get notes(): readonly string[] {
    const notes: string[] = []
    if (!this.#reader.isComplete) notes.push('The file is truncated.')
    if (this.#packets === 0) notes.push('The file contains no TCP packets.')
    else if (this.#kafka === 0) notes.push('No connection in the file uses the Kafka protocol.')
    if (this.#tls > 0) {
      notes.push(`${this.#tls} connections use TLS, so their traffic cannot be decoded.`)
    }
    return notes
  }

  #add(packet: Packet): void {
    const segment = segmentOf(packet)
    if (segment === undefined) return
    this.#packets++
    this.#connectionOf(segment).add(segment)
  }

  #connectionOf(segment: Segment): KafkaConnection {
    const ends = [segment.from, segment.to].map(({ host, port }) => `${host}:${port}`)
    const name = ends.sort().join(' ')
    let known = this.#connections.get(name)
    // A later connection may reuse the same ports.
    const isAnother = segment.isSyn && segment.acknowledged === undefined && known?.isKafka === true
    if (known === undefined || isAnother) {
      if (known !== undefined) this.#endOf(known)
      known = new KafkaConnection({
        number: ++this.#lastNumber,
        listener: this.capture.listener(),
        maxFrameBytes: this.#maxFrameBytes,
        at: (ms) => {
          this.#nowMs = ms
        },
      })
      this.#connections.delete(name)
      this.#connections.set(name, known)
      if (this.#connections.size > MAX_CONNECTIONS) this.#dropOldest()
    }
    return known
  }

  #dropOldest(): void {
    const [name, oldest] = this.#connections.entries().next().value!
    this.#connections.delete(name)
    this.#endOf(oldest)
  }

  #endOf(connection: KafkaConnection): void {
    connection.end()
    if (connection.isKafka) this.#kafka++
    else if (connection.isTls) this.#tls++
  }
}
