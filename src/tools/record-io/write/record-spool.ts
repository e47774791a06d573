import { ScratchFile } from '../../../env/disk/scratch-file.ts'
import { deserialize, serialize } from '../../../env/process/heap.ts'
import type { SourceRecord } from '../read/record-source.ts'
import type { PackedRecords } from './packed-records.ts'

const MAX_MEMORY_BYTES = 16 * 1024 * 1024

/** A stored block: its bytes, or their place in the file. */
export type SpooledBlock = Buffer | { readonly position: number; readonly length: number }

/** Loads stored records into others, whose memory it reuses. @returns their details */
export type ReadPacked<T> = (target: PackedRecords) => Promise<T>

/** Stores blocks of records in memory, and beyond a limit in a temporary file. */
export class RecordSpool {
  #bytes = 0
  #file: ScratchFile | undefined
  private readonly maxMemoryBytes

  constructor(maxMemoryBytes = MAX_MEMORY_BYTES) {
    this.maxMemoryBytes = maxMemoryBytes
  }

  /** Retains only the place, the topic and the content of each record. Calls must not overlap. */
  add(rows: readonly SourceRecord[]): Promise<SpooledBlock> {
    return this.#store(serialize(rows.map(({ at, topic, record }) => ({ at, topic, record }))))
  }

  async read(block: SpooledBlock): Promise<SourceRecord[]> {
    return deserialize(await this.#load(block))
  }

  /**
   * Stores a copy of records. Calls must not overlap.
   *
   * @param details plain data to store with them
   */
  async addPacked<T>(records: PackedRecords, details: T): Promise<ReadPacked<T>> {
    const { count, compressed, data } = records
    const size = data.bytes.length
    const bytes = await this.#store(data.bytes)
    const numbers = await this.#store(data.numbers)
    const rest = await this.#store(serialize({ compressed, details }))
    return async (target) => {
      target.resize(count, size)
      await this.#load(bytes, target.data.bytes)
      await this.#load(numbers, target.data.numbers)
      const stored = deserialize(await this.#load(rest))
      target.compressed = stored.compressed
      return stored.details
    }
  }

  async #store(data: Buffer): Promise<SpooledBlock> {
    this.#bytes += data.length
    if (this.#bytes <= this.maxMemoryBytes) return Buffer.from(data)
    try {
      this.#file ??= await ScratchFile.create()
      return { position: await this.#file.append(data), length: data.length }
    } catch (cause) {
      throw new Error(
        `cannot hold the records in a temporary file: ${(cause as Error).message}. Set TMPDIR to a directory with space for the records`,
        { cause },
      )
    }
  }

  async #load(
    block: SpooledBlock,
    target: Buffer = Buffer.allocUnsafeSlow(block.length),
  ): Promise<Buffer> {
    if ('position' in block) await this.#file!.read(block.position, target)
    else target.set(block)
    return target
  }

  async close(): Promise<void> {
    await this.#file?.close()
  }
}
