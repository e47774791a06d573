import { IdleMemory } from '../env/idle-memory.js'

/** Smaller reads share buffers of one size. */
const MIN_BYTES = 16 * 1024

/** Buffers for reading, used again and again. What is in use is bounded by those who use it. */
export class BufferPool {
  readonly #idle = new IdleMemory()

  /** A buffer of at least `size` bytes, holding whatever was in it. */
  take(size: number): Buffer {
    return Buffer.from(this.#idle.take(Math.max(size, MIN_BYTES)))
  }

  /** Gives back a buffer that {@link take} gave; nobody may look at it any more. */
  give(buffer: Buffer): void {
    this.#idle.give(buffer.buffer)
  }
}
