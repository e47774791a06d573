import type { Segment } from './segment.ts'

/** Maximum number of out-of-order segments buffered while earlier ones are missing. */
const MAX_OUT_OF_ORDER = 256

/** Receives the bytes of one direction in order. */
export interface ByteSink {
  data(bytes: Buffer, atMs: number): void
  /** Reports `length` bytes that are missing from the file. */
  gap(length: number): void
}

interface BufferedSegment {
  readonly sequence: number
  readonly segment: Segment
}

/** Reassembles one direction of a TCP connection, reordering segments and dropping duplicates. */
export class ByteStream {
  #outOfOrder: BufferedSegment[] = []
  private next: number
  private readonly sink: ByteSink

  /** @param next the sequence number of the first byte */
  constructor(next: number, sink: ByteSink) {
    this.next = next
    this.sink = sink
  }

  add(segment: Segment): void {
    const length = segment.payload.length + segment.missing
    if (length === 0) return
    const { sequence } = segment
    if (distance(sequence, this.next) > 0) {
      this.#outOfOrder.push({ sequence, segment })
      this.#outOfOrder.sort((a, b) => distance(a.sequence, b.sequence))
      if (this.#outOfOrder.length > MAX_OUT_OF_ORDER) this.#skipTo(this.#outOfOrder[0]!.sequence)
    } else {
      this.#take(segment)
    }
    this.#drain()
  }

  /** Handles an ACK from the peer: missing bytes before this sequence number will not be retransmitted. */
  acknowledged(sequence: number): void {
    const [first] = this.#outOfOrder
    if (first === undefined || distance(sequence, first.sequence) < 0) return
    this.#skipTo(first.sequence)
    this.#drain()
  }

  /** Flushes the buffered segments at the end of the stream. */
  end(): void {
    while (this.#outOfOrder.length > 0) {
      this.#skipTo(this.#outOfOrder[0]!.sequence)
      this.#drain()
    }
  }

  #drain(): void {
    while (this.#outOfOrder.length > 0 && distance(this.#outOfOrder[0]!.sequence, this.next) <= 0) {
      this.#take(this.#outOfOrder.shift()!.segment)
    }
  }

  /** Delivers a segment, skipping bytes that were already delivered. */
  #take({ sequence, payload, missing, atMs }: Segment): void {
    const known = distance(this.next, sequence)
    if (known >= payload.length + missing) return
    const bytes = payload.subarray(known)
    if (bytes.length > 0) this.sink.data(bytes, atMs)
    const cut = missing - Math.max(0, known - payload.length)
    if (cut > 0) this.sink.gap(cut)
    this.next = (sequence + payload.length + missing) >>> 0
  }

  #skipTo(sequence: number): void {
    const length = distance(sequence, this.next)
    if (length <= 0) return
    this.sink.gap(length)
    this.next = sequence
  }
}

/** The signed distance from `b` to `a`. Sequence numbers wrap at 2^32. */
const distance = (a: number, b: number): number => (a - b) | 0
