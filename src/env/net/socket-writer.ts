import type { Writable } from 'node:stream'
import { BufferPool } from '../../util/buffer-pool.ts'
import { Queue } from '../../util/queue.ts'
import type { Chunk, DiskError, FileRegion } from '../disk/disk.ts'
import { monotonicMs, nextTick } from '../time/machine-time.ts'
import { Scheduler } from '../time/scheduler.ts'
import { descriptorOf } from './socket-descriptor.ts'

/**
 * Maximum size of one write to the stream. Node reports only complete writes, so slices make the progress of a large
 * response visible. A typical fetch response fits in one, because each further write costs a system call.
 */
const SLICE_BYTES = 2 * 1024 * 1024
/** Also bounds the encrypted copy and the time spent encrypting. */
const TLS_SLICE_BYTES = 256 * 1024
/** Size in which a region is copied. It fits into the CPU's cache, and smaller pieces need too many system calls. */
const PIECE_BYTES = 256 * 1024
/** After a short sendfile, this much goes through the stream, which waits for the socket or reports its error. */
const WAITING_PIECE_BYTES = 4 * 1024
/** Once this many bytes are queued, `onDrain` reports when they have all been written. */
const DRAIN_THRESHOLD_BYTES = 16 * 1024

/** Flushes all sockets in one tick: a tick for each would add several percent to a small request. */
const flushes = new Scheduler({ loop: { atTurnEnd: nextTick } })

/** Limits how long the regions of all sockets block the event loop, also if their pages are not cached. */
const regionSends = new Scheduler({ clock: { monotonicMs } })
const pieces = new BufferPool(8 * PIECE_BYTES)

interface Write<Bytes extends Chunk = Buffer> {
  bytes: Bytes
  readonly done: (() => void) | undefined
}

export interface SocketWriterEvents {
  onDrain(): void
  /** Ends the stream. Called after {@link SocketWriter.end}, once everything is written. */
  onFinish(): void
  /** Reports a region that cannot be sent. The stream is destroyed afterwards. */
  onRegionFailed?(error: DiskError): void
}

/** The write queue of a plaintext or TLS socket. It combines the writes of a tick and keeps one write in flight. */
export class SocketWriter {
  /** Bytes that the operating system has not accepted yet. Callers bound this by pausing their work. */
  queuedBytes = 0
  /** Bytes that the operating system has accepted, counted in slices. */
  sentBytes = 0
  readonly #queue = new Queue<Write<Chunk>>()
  /** A flush is scheduled, or a write is in flight. */
  #isWriting = false
  #needsDrain = false
  #isEnding = false
  /** The number of regions in the queue. */
  #regions = 0
  /** The piece of a region in the current slice. */
  #piece: { readonly region: FileRegion; readonly buffer: Buffer } | undefined
  private readonly stream: Writable
  private readonly events: SocketWriterEvents

  constructor(stream: Writable, events: SocketWriterEvents) {
    this.stream = stream
    this.events = events
  }

  /** See `NetworkSocket.write`. */
  write(buffers: readonly Chunk[], done?: () => void): void {
    const last = buffers.length - 1
    if (last < 0) {
      done?.()
      return
    }
    for (let i = 0; i <= last; i++) {
      const bytes = buffers[i]!
      this.#queue.push({ bytes, done: i === last ? done : undefined })
      this.queuedBytes += bytes.length
      if (!Buffer.isBuffer(bytes)) this.#regions++
    }
    this.#needsDrain ||= this.queuedBytes >= DRAIN_THRESHOLD_BYTES
    if (this.#isWriting) return
    this.#isWriting = true
    flushes.defer(this.#writeSlice)
  }

  end(): void {
    this.#isEnding = true
    if (!this.#isWriting) this.events.onFinish()
  }

  readonly #writeSlice = (): void => {
    if (this.#regions === 0) this.#write(this.#takeSlice(PIECE_BYTES))
    else if (regionSends.tryReserve()) this.#writeWithRegions()
    else regionSends.defer(this.#writeWithRegions)
  }

  readonly #writeWithRegions = (): void => {
    const { bytes } = this.#queue.first!
    const sendable = this.#sendableBytes(bytes)
    if (sendable === 0) {
      this.#readAndWrite(this.#takeSlice(PIECE_BYTES))
      return
    }
    // No write is in flight, so this cannot overtake the stream.
    const sent = (bytes as FileRegion).sendTo(descriptorOf(this.stream)!, sendable)
    this.queuedBytes -= sent
    this.sentBytes += sent
    if (sent === sendable) this.#writeSlice()
    else this.#readAndWrite(this.#takeSlice(WAITING_PIECE_BYTES))
  }

  #sendableBytes(chunk: Chunk): number {
    if (Buffer.isBuffer(chunk) || descriptorOf(this.stream) === undefined) return 0
    return chunk.sendableBytes
  }

  #readAndWrite(slice: readonly Write[]): void {
    if (this.#piece === undefined) {
      this.#write(slice)
      return
    }
    const { region, buffer } = this.#piece
    region.read(buffer, (error) => {
      if (error === null) {
        this.#write(slice)
        return
      }
      // The response's size has been sent, so only closing the connection can withdraw it.
      if (!this.stream.destroyed) this.events.onRegionFailed?.(error)
      this.stream.destroy()
      this.#written(slice, false)
    })
  }

  #write(slice: readonly Write[]): void {
    const last = slice.length - 1
    const { stream } = this
    stream.cork()
    for (let i = 0; i < last; i++) stream.write(slice[i]!.bytes)
    // A destroyed stream also calls back, with an error.
    stream.write(slice[last]!.bytes, (error) => this.#written(slice, !error))
    stream.uncork()
  }

  /** Takes buffers, and at most one piece of a region. It ends before the bytes that need no copy. */
  #takeSlice(pieceBytes: number): Write[] {
    const slice: Write[] = []
    let free = 'encrypted' in this.stream ? TLS_SLICE_BYTES : SLICE_BYTES
    for (let next = this.#queue.first; next && free > 0; next = this.#queue.first) {
      if (!Buffer.isBuffer(next.bytes)) {
        if (slice.length > 0 && this.#sendableBytes(next.bytes) > 0) break
        if (this.#piece !== undefined || !this.#takePiece(next.bytes, pieceBytes, slice)) break
        continue
      }
      if (next.bytes.length > free) {
        slice.push({ bytes: next.bytes.subarray(0, free), done: undefined })
        next.bytes = next.bytes.subarray(free)
        break
      }
      slice.push(this.#queue.shift() as Write)
      free -= next.bytes.length
    }
    return slice
  }

  /** Adds the next piece of the first write to the slice. Returns whether that was its last piece. */
  #takePiece(region: FileRegion, maxBytes: number, slice: Write[]): boolean {
    if (this.stream.destroyed) {
      this.queuedBytes -= region.remaining
      slice.push({ bytes: Buffer.alloc(0), done: this.#shiftRegion() })
      return true
    }
    const buffer = pieces.allocate(Math.min(region.remaining, maxBytes))
    const isLast = buffer.length === region.remaining
    this.#piece = { region, buffer }
    slice.push({ bytes: buffer, done: isLast ? this.#shiftRegion() : undefined })
    return isLast
  }

  /** Dequeues the first write, which is a region, and returns its callback. */
  #shiftRegion(): Write['done'] {
    this.#regions--
    return this.#queue.shift()!.done
  }

  #written(slice: readonly Write[], isSent: boolean): void {
    if (this.#piece !== undefined) pieces.release(this.#piece.buffer)
    this.#piece = undefined
    for (const { bytes, done } of slice) {
      this.queuedBytes -= bytes.length
      if (isSent) this.sentBytes += bytes.length
      done?.()
    }
    if (this.#queue.size > 0) {
      this.#writeSlice()
      return
    }
    this.#isWriting = false
    if (this.#isEnding) this.events.onFinish()
    if (!this.#needsDrain) return
    this.#needsDrain = false
    this.events.onDrain()
  }
}
