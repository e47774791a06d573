const DEFAULT_MAX_BYTES = 32 * 1024 * 1024

/** What memory for so many bytes has room for, so that it is of few sizes: 4, 6, 8, 12, 16, 24 KB and so on. */
function capacityFor(bytes: number): number {
  const power = (1 << (31 - Math.clz32(bytes - 1))) * 2
  return bytes <= power * 0.75 ? power * 0.75 : power
}

/**
 * Memory that is to be used again. Fresh memory costs more than reading into it, and much of it has the garbage
 * collector go through the whole heap again and again.
 *
 * So much is kept for certain. What is more would lie about until the next collection anyway, and can be had until then.
 */
export class IdleMemory {
  readonly #bySize = new Map<
    number,
    { kept: ArrayBufferLike[]; spare: WeakRef<ArrayBufferLike>[] }
  >()
  #keptBytes = 0

  constructor(private readonly maxKeptBytes = DEFAULT_MAX_BYTES) {}

  get keptBytes(): number {
    return this.#keptBytes
  }

  /** Memory for so many bytes and up to half as many more, holding whatever was in it. It is fresh if none is idle. */
  take(bytes: number): ArrayBufferLike {
    const capacity = capacityFor(bytes)
    return this.#idleOf(capacity) ?? Buffer.allocUnsafeSlow(capacity).buffer
  }

  #idleOf(bytes: number): ArrayBufferLike | undefined {
    const idle = this.#bySize.get(bytes)
    if (idle === undefined) return undefined
    let memory = idle.kept.pop()
    if (memory !== undefined) this.#keptBytes -= bytes
    while (memory === undefined && idle.spare.length > 0) memory = idle.spare.pop()!.deref()
    return memory
  }

  /** @param memory as {@link take} gave it */
  give(memory: ArrayBufferLike): void {
    const bytes = memory.byteLength
    let idle = this.#bySize.get(bytes)
    if (idle === undefined) {
      idle = { kept: [], spare: [] }
      this.#bySize.set(bytes, idle)
    }
    if (this.#keptBytes + bytes > this.maxKeptBytes) {
      idle.spare.push(new WeakRef(memory))
      return
    }
    idle.kept.push(memory)
    this.#keptBytes += bytes
  }
}
