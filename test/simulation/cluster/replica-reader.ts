import type { Disk } from '../../../src/env/disk/disk.ts'
import { batchSize, HEADER_SIZE, nextOffset } from '../../../src/protocol/records/index.ts'

const SEGMENT_SUFFIX = '.log'
const SNAPSHOT_SUFFIX = '.checkpoint'

/** Reads each batch of a replica's log once, directly from its disk. */
export class ReplicaReader {
  #nextOffset = 0
  #segment = ''
  #position = 0
  private readonly disk: Disk
  private readonly directory: string
  /** The partition name, such as `orders-0`. */
  readonly name: string

  constructor(disk: Disk, directory: string, name: string) {
    this.disk = disk
    this.directory = directory
    this.name = name
  }

  get nextOffset(): number {
    return this.#nextOffset
  }

  /** Yields the unread batches below `offset`. */
  *readTo(offset: number): Generator<Buffer> {
    while (this.#nextOffset < offset) {
      this.#findSegment()
      const baseOffset = Number.parseInt(this.#segment || '0', 10)
      if (baseOffset > this.#nextOffset) {
        // A snapshot has replaced the earlier batches.
        this.#nextOffset = baseOffset
        continue
      }
      const batch = this.#nextBatch()
      if (batch === undefined) {
        const snapshotEnd = this.#snapshotEnd
        if (snapshotEnd > this.#nextOffset) {
          this.#nextOffset = snapshotEnd
          continue
        }
        throw new Error(`${this.directory} ends at ${this.#nextOffset}, before ${offset}`)
      }
      this.#position += batch.length
      this.#nextOffset = nextOffset(batch, 0)
      yield batch
    }
  }

  /** Selects the last segment that starts at or before the next offset. */
  #findSegment(): void {
    const names = this.#names(SEGMENT_SUFFIX)
    const found = names.filter((name) => Number.parseInt(name, 10) <= this.#nextOffset).at(-1)
    const segment = found ?? names[0] ?? ''
    if (segment === this.#segment) return
    this.#segment = segment
    this.#position = 0
  }

  /** The end offset of the latest snapshot. The log restarts there after a snapshot is fetched. */
  get #snapshotEnd(): number {
    return Math.max(0, ...this.#names(SNAPSHOT_SUFFIX).map((name) => Number.parseInt(name, 10)))
  }

  #names(suffix: string): string[] {
    const names = (this.disk.list(this.directory) ?? []).map(({ name }) => name)
    return names.filter((name) => name.endsWith(suffix)).sort()
  }

  #nextBatch(): Buffer | undefined {
    if (this.#segment === '') return undefined
    const file = this.disk.open(`${this.directory}/${this.#segment}`)
    const header = Buffer.alloc(HEADER_SIZE)
    if (file.readSync(header, 0, HEADER_SIZE, this.#position) < HEADER_SIZE) return undefined
    const batch = Buffer.alloc(batchSize(header, 0))
    file.readSync(batch, 0, batch.length, this.#position)
    return batch
  }
}
