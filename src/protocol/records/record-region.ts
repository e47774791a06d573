import type { FileRegion } from '../../env/disk/disk.ts'

/**
 * Fetched batches that are still in their file. They have a record for every offset, and belong to no transaction, so
 * two offsets describe their content. The last batch can be incomplete, but the first is complete.
 */
export class RecordRegion {
  readonly region: FileRegion
  /** The base offset of the first batch. */
  readonly baseOffset: number
  /** The offset after the last complete batch. */
  readonly endOffset: number

  constructor(region: FileRegion, baseOffset: number, endOffset: number) {
    this.region = region
    this.baseOffset = baseOffset
    this.endOffset = endOffset
  }

  /** Size in bytes. */
  get length(): number {
    return this.region.length
  }
}
