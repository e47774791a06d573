/** Set in the build for tests, where whoever looks at memory that was given back is to be found out. */
declare const SAMSA_POISONS: boolean | undefined
const POISON = 0xdb

/** Smaller frames are left to the garbage collector, to which they are no burden. */
const MIN_BYTES = 4 * 1024
const MAX_IDLE_BYTES = 32 * 1024 * 1024

/** What memory for so many bytes has room for: 4, 6, 8, 12, 16, 24 KB and so on. */
function capacityFor(bytes: number): number {
  const power = (1 << (31 - Math.clz32(bytes - 1))) * 2
  return bytes <= power * 0.75 ? power * 0.75 : power
}

/**
 * Memory for the frames of a server's connections, which is used again: fresh memory costs more than
 * reading into it, and the garbage collector runs all the time to get rid of it. The bound is on what
 * lies idle; what is in use is bounded by those who read.
 */
export class FrameMemory {
  /** By their size. */
  readonly #idle = new Map<number, ArrayBuffer[]>()
  #idleBytes = 0

  get idleBytes(): number {
    return this.#idleBytes
  }

  /** Memory for so many bytes, holding whatever was in it. */
  take(bytes: number): Buffer {
    if (bytes < MIN_BYTES) return Buffer.allocUnsafe(bytes)
    const capacity = capacityFor(bytes)
    const idle = this.#idle.get(capacity)?.pop()
    if (idle === undefined) return Buffer.allocUnsafeSlow(capacity).subarray(0, bytes)
    this.#idleBytes -= capacity
    return Buffer.from(idle, 0, bytes)
  }

  /**
   * Gives back what {@link take} gave, or a part of it that stands for all: nobody may look at any of it
   * any more.
   */
  give(frame: Buffer): void {
    if (typeof SAMSA_POISONS === 'boolean' && SAMSA_POISONS) frame.fill(POISON)
    const { buffer, length } = frame
    const capacity = buffer.byteLength
    if (length < MIN_BYTES || this.#idleBytes + capacity > MAX_IDLE_BYTES) return
    const idle = this.#idle.get(capacity)
    if (idle === undefined) this.#idle.set(capacity, [buffer as ArrayBuffer])
    else idle.push(buffer as ArrayBuffer)
    this.#idleBytes += capacity
  }
}
