import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { PackedRecords, type PackedSource } from './packed-records.ts'
import { type PlacedRecords, RecordPacker, topicRowsOf, unpacked } from './packed-source.ts'
import type { ReadPacked, RecordSpool } from './record-spool.ts'

/** A larger input is parsed again, because the temporary directory may be in memory. */
const MAX_BYTES = 1024 * 1024 * 1024

const hasSchema = ({ schemas, avroSchema }: SourceRecord): boolean =>
  schemas !== undefined || avroSchema !== undefined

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

  readonly source: RecordSource = () =>
    this.packed ? unpacked(this.packed)() : this.#readAndRetain()

  async *#readAndRetain(): AsyncGenerator<readonly SourceRecord[]> {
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
    for await (const chunk of this.input()) {
      this.#fits &&= !chunk.some(hasSchema)
      if (this.#fits) for (const each of packer.add(chunk)) await retain(each)
      yield chunk
    }
    if (this.#fits) for (const each of packer.flush()) await retain(each)
    if (!this.#fits) return
    this.packed = async function* () {
      const records = new PackedRecords()
      for (const read of blocks) yield topicRowsOf({ ...(await read(records)), records })
    }
  }
}
