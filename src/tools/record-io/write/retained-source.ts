import { EventBlock } from '../read/event-block.ts'
import { chunksOf, type RecordSource, type SourceChunk, sourceOf } from '../read/record-source.ts'
import { PackedRecords, type PackedSource } from './packed-records.ts'
import { type PlacedRecords, RecordPacker, topicRowsOf, unpacked } from './packed-source.ts'
import type { ReadPacked, RecordSpool } from './record-spool.ts'

/** A larger input is parsed again, because the temporary directory may be in memory. */
const MAX_BYTES = 1024 * 1024 * 1024

const hasSchemas = (chunk: SourceChunk): boolean =>
  !(chunk instanceof EventBlock) &&
  chunk.some(({ schemas, avroSchema }) => schemas !== undefined || avroSchema !== undefined)

/**
 * Serves the later passes over an input from a spool, unless it is too large or has schemas. Those passes have only
 * the place, the topic and the content of each record.
 */
export class RetainedSource {
  /** The records, after a complete pass that has retained them. */
  packed: PackedSource | undefined
  #fits = true
  private readonly input: RecordSource
  private readonly spool: RecordSpool
  private readonly maxBytes

  constructor(input: RecordSource, spool: RecordSpool, maxBytes = MAX_BYTES) {
    this.input = input
    this.spool = spool
    this.maxBytes = maxBytes
  }

  readonly source: RecordSource = sourceOf(() =>
    this.packed ? unpacked(this.packed)() : this.#readAndRetain(),
  )

  async *#readAndRetain(): AsyncGenerator<SourceChunk> {
    const packer = new RecordPacker()
    const blocks: ReadPacked<Omit<PlacedRecords, 'records'>>[] = []
    let bytes = 0
    const retain = async ({ topic, records, places }: PlacedRecords): Promise<void> => {
      bytes += records.content.length
      try {
        this.#fits &&= bytes <= this.maxBytes
        if (this.#fits) blocks.push(await this.spool.addPacked(records, { topic, places }))
      } catch {
        // Without space for the temporary file, the input is parsed again too.
        this.#fits = false
      }
    }
    // The next records are read while the previous ones are stored.
    let storing = Promise.resolve()
    const startRetaining = async (all: Iterable<PlacedRecords>): Promise<void> => {
      for (const each of all) {
        await storing
        storing = retain(each)
      }
    }
    try {
      for await (const chunk of chunksOf(this.input)) {
        this.#fits &&= !hasSchemas(chunk)
        if (this.#fits) await startRetaining(packer.add(chunk))
        yield chunk
      }
      if (this.#fits) await startRetaining(packer.flush())
    } finally {
      await storing
    }
    if (!this.#fits) return
    this.packed = async function* () {
      const records = new PackedRecords()
      for (const read of blocks) yield topicRowsOf({ ...(await read(records)), records })
    }
  }
}
