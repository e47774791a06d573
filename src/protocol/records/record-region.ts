import type { FileRegion } from '../../env/disk/disk.js'

/**
 * Fetched batches that are still in their file. They have a record for every offset, and belong to no transaction, so
 * two offsets describe their content. The last batch can be incomplete, but the first is complete.
 */
export class RecordRegion {
  constructor(
    readonly region: FileRegion,
    /** The base offset of the first batch. */
    readonly baseOffset: number,
    /** The offset after the last complete batch. */
    readonly endOffset: number,
  ) {}

  /** Size in bytes. */
  get length(): number {
    return this.region.length
  }
}
