import { IdleMemory } from '../env/idle-memory.js'

/** Sizes of the buffers kept: a fetch's usual maxima and some room for what is read before it. */
const CLASS_BYTES = [16, 80, 320, 1088, 4160, 8256, 16_448, 32_832, 65_600].map(
  (kilobytes) => kilobytes * 1024,
)

/** Buffers for reading, used again and again. What is in use is bounded by those who use it. */
export class BufferPool {
  readonly #idle = new IdleMemory<Buffer>()

  /** A buffer of at least `size` bytes, holding whatever was in it. */
  take(size: number): Buffer {
    const capacity = CLASS_BYTES.find((bytes) => bytes >= size) ?? size
    return this.#idle.take(capacity) ?? Buffer.allocUnsafeSlow(capacity)
  }

  /** Gives back a buffer that {@link take} gave; nobody may look at it any more. */
  give(buffer: Buffer): void {
    if (CLASS_BYTES.includes(buffer.length)) this.#idle.give(buffer)
  }
}
