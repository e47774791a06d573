import { Queue } from '../../util/queue.ts'

/** The default fraction of a full buffer that holds the latest requests, including routine ones. */
const RECENT_SHARE = 0.25
/** The fraction of a full buffer in which failed requests outlast the others. */
const FAILED_SHARE = 0.1

interface BufferedRequest {
  /** Increases with each request. */
  readonly number: number
  readonly bytes: number
}

export interface RequestBufferOptions<T> {
  readonly maxCount: number
  readonly maxBytes: number
  /** Routine requests are evicted after this number of later requests, even if there is capacity. */
  readonly maxRecent?: number
  /** The fraction of the limits within which the latest requests are complete. */
  readonly recentShare?: number
  /** Called at most once for each request, oldest first. */
  readonly isRoutine: (request: T) => boolean
  readonly isFailed: (request: T) => boolean
  /** Called when a request starts to outlast the routine requests around it. */
  readonly onRetained?: (request: T) => void
  readonly onEvicted: (request: T, isRoutine: boolean) => void
}

/**
 * Requests, bounded by count and size. Routine requests are evicted first, and failed ones last.
 * A request passes through three queues, and moves to the next one only if it qualifies.
 */
export class RequestBuffer<T extends BufferedRequest> {
  #recent = new RequestQueue<T>()
  #significant = new RequestQueue<T>()
  #failed = new RequestQueue<T>()
  private readonly options: RequestBufferOptions<T>

  constructor(options: RequestBufferOptions<T>) {
    this.options = options
  }

  /** Oldest first. */
  get all(): T[] {
    return this.#failed.toArray().concat(this.#significant.toArray(), this.#recent.toArray())
  }

  get oldest(): T | undefined {
    return this.#failed.first ?? this.#significant.first ?? this.#recent.first
  }

  has(request: T): boolean {
    return this.#queueOf(request) !== undefined
  }

  add(request: T): void {
    this.#recent.push(request)
    this.#evict()
  }

  /** Accounts for bytes by which a request has grown, unless it has been evicted. */
  addBytes(request: T, bytes: number): void {
    const queue = this.#queueOf(request)
    if (queue === undefined) return
    queue.bytes += bytes
    this.#evict()
  }

  clear(): void {
    this.#recent = new RequestQueue()
    this.#significant = new RequestQueue()
    this.#failed = new RequestQueue()
  }

  #queueOf(request: T): RequestQueue<T> | undefined {
    if (request.number >= (this.#recent.first?.number ?? Infinity)) return this.#recent
    return [this.#significant, this.#failed].find((queue) => queue.includes(request))
  }

  #evict(): void {
    const { maxRecent = Infinity, recentShare = RECENT_SHARE, onEvicted } = this.options
    while (this.#recent.size > maxRecent) this.#shiftRecent()
    while (this.#isFull()) {
      if (this.#exceeds(this.#recent, recentShare) && this.#recent.size > 1) this.#shiftRecent()
      else if (this.#exceeds(this.#failed, FAILED_SHARE)) onEvicted(this.#failed.shift(), false)
      else if (this.#significant.size > 0) this.#shiftSignificant()
      else this.#shiftRecent()
    }
  }

  #shiftRecent(): void {
    const request = this.#recent.shift()
    if (this.options.isRoutine(request)) {
      this.options.onEvicted(request, true)
      return
    }
    this.#significant.push(request)
    this.options.onRetained?.(request)
  }

  #shiftSignificant(): void {
    const request = this.#significant.shift()
    if (this.options.isFailed(request)) this.#failed.push(request)
    else this.options.onEvicted(request, false)
  }

  #isFull(): boolean {
    const count = this.#recent.size + this.#significant.size + this.#failed.size
    const bytes = this.#recent.bytes + this.#significant.bytes + this.#failed.bytes
    return count > 0 && (count > this.options.maxCount || bytes > this.options.maxBytes)
  }

  #exceeds({ size, bytes }: RequestQueue<T>, share: number): boolean {
    return size > share * this.options.maxCount || bytes > share * this.options.maxBytes
  }
}

/** A queue that counts the bytes of its requests. */
class RequestQueue<T extends BufferedRequest> extends Queue<T> {
  bytes = 0

  override push(request: T): void {
    super.push(request)
    this.bytes += request.bytes
  }

  /** Removes the oldest request, which must exist. */
  override shift(): T {
    const request = super.shift()!
    this.bytes -= request.bytes
    return request
  }
}
