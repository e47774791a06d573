import { invariant } from './invariant.ts'

/** Defined by the tests. Released buffers are then overwritten, to expose any use after release. */
declare const SAMSA_POISONS: boolean | undefined
const POISON = 0xdb

/** Smaller buffers are cheap to allocate and are left to the garbage collector. */
const MIN_POOLED_BYTES = 4 * 1024
const DEFAULT_MAX_IDLE_BYTES = 32 * 1024 * 1024

/** Rounds up to a size class: 4, 6, 8, 12, 16, 24 KB and so on. */
function capacityFor(bytes: number): number {
  const power = (1 << (31 - Math.clz32(bytes - 1))) * 2
  return bytes <= power * 0.75 ? power * 0.75 : power
}

interface FreeList {
  readonly retained: ArrayBufferLike[]
  /** Memory beyond the idle limit, which stays reusable until it is garbage collected. */
  readonly collectable: WeakRef<ArrayBufferLike>[]
}

/**
 * Reusable buffers for request frames and log reads. Allocating a large buffer costs more than
 * filling it, and a high allocation rate triggers frequent full garbage collections.
 *
 * A buffer has one owner, which may release it once. A buffer that is never released is garbage
 * collected. The callers limit how much memory is in use.
 */
export class BufferPool {
  readonly #freeLists = new Map<number, FreeList>()
  readonly #inUse = new WeakSet<ArrayBufferLike>()
  #idleBytes = 0
  private readonly maxIdleBytes

  constructor(maxIdleBytes = DEFAULT_MAX_IDLE_BYTES) {
    this.maxIdleBytes = maxIdleBytes
  }

  /** Bytes retained for reuse. */
  get idleBytes(): number {
    return this.#idleBytes
  }

  /** Returns an uninitialized buffer of exactly this length. */
  allocate(bytes: number): Buffer {
    if (bytes < MIN_POOLED_BYTES) return Buffer.allocUnsafe(bytes)
    const capacity = capacityFor(bytes)
    const memory = this.#reuse(capacity) ?? Buffer.allocUnsafeSlow(capacity).buffer
    this.#inUse.add(memory)
    return Buffer.from(memory, 0, bytes)
  }

  /**
   * Releases a buffer from {@link allocate}. Passing a view releases the whole buffer. No view of it
   * may be used afterwards.
   */
  release(buffer: Buffer): void {
    if (typeof SAMSA_POISONS === 'boolean' && SAMSA_POISONS) buffer.fill(POISON)
    if (buffer.length < MIN_POOLED_BYTES) return
    const memory = buffer.buffer
    invariant(
      this.#inUse.delete(memory),
      'a buffer is released once, to the pool that allocated it',
    )
    const capacity = memory.byteLength
    let free = this.#freeLists.get(capacity)
    if (free === undefined) {
      free = { retained: [], collectable: [] }
      this.#freeLists.set(capacity, free)
    }
    if (this.#idleBytes + capacity > this.maxIdleBytes) {
      free.collectable.push(new WeakRef(memory))
      return
    }
    free.retained.push(memory)
    this.#idleBytes += capacity
  }

  #reuse(capacity: number): ArrayBufferLike | undefined {
    const free = this.#freeLists.get(capacity)
    if (free === undefined) return undefined
    let memory = free.retained.pop()
    if (memory !== undefined) this.#idleBytes -= capacity
    while (memory === undefined && free.collectable.length > 0) {
      memory = free.collectable.pop()!.deref()
    }
    return memory
  }
}
