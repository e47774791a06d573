import { IdleMemory } from '../env/idle-memory.js'

/** Set in the build for tests, where whoever looks at memory that was given back is to be found out. */
declare const SAMSA_POISONS: boolean | undefined
const POISON = 0xdb

/** Smaller frames are left to the garbage collector, to which they are no burden. */
const MIN_BYTES = 4 * 1024

/** Memory for the frames of a server's connections, which is used again. What is in use is bounded by those who read. */
export class FrameMemory {
  readonly #idle = new IdleMemory()

  get idleBytes(): number {
    return this.#idle.keptBytes
  }

  /** Memory for so many bytes, holding whatever was in it. */
  take(bytes: number): Buffer {
    if (bytes < MIN_BYTES) return Buffer.allocUnsafe(bytes)
    return Buffer.from(this.#idle.take(bytes), 0, bytes)
  }

  /**
   * Gives back what {@link take} gave, or a part of it that stands for all: nobody may look at any of it
   * any more.
   */
  give(frame: Buffer): void {
    if (typeof SAMSA_POISONS === 'boolean' && SAMSA_POISONS) frame.fill(POISON)
    if (frame.length >= MIN_BYTES) this.#idle.give(frame.buffer)
  }
}
