import { HEADER_SIZE, type RecordInput } from '../../../protocol/records/index.ts'
import { sizeOfVarint } from '../../../protocol/records/varint.ts'

/** Maximum size of a record in bytes, excluding its key, value and headers. */
const MAX_RECORD_OVERHEAD = 21

/** Unsent records for one partition (Kafka's `ProducerBatch`). */
export class OpenBatch {
  readonly records: RecordInput[] = []
  #bytes = HEADER_SIZE
  #maxBytes: number
  #isClosed = false
  readonly partition: number

  /** @param batchSize `batch.size`; the first record always fits, whatever its size */
  constructor(partition: number, batchSize: number) {
    this.partition = partition
    this.#maxBytes = batchSize
  }

  get isFull(): boolean {
    return this.#isClosed || this.#bytes >= this.#maxBytes
  }

  /** @returns the number of bytes added; undefined if the record does not fit, which closes the batch */
  add(record: RecordInput): number | undefined {
    const size = sizeOf(record, this.records.length)
    if (this.records.length === 0) {
      this.#maxBytes = Math.max(this.#maxBytes, HEADER_SIZE + largestSizeOf(record))
    } else if (this.#bytes + size > this.#maxBytes) {
      this.#isClosed = true
      return undefined
    }
    this.records.push(record)
    this.#bytes += size
    return this.records.length === 1 ? this.#bytes : size
  }
}

/** Includes the length prefix. Assumes that the timestamp delta fits in one byte. */
function sizeOf(record: RecordInput, offsetDelta: number): number {
  const attributesAndTime = 2
  const body = attributesAndTime + sizeOfVarint(offsetDelta) + contentSizeOf(record)
  return sizeOfVarint(body) + body
}

const largestSizeOf = (record: RecordInput): number => MAX_RECORD_OVERHEAD + contentSizeOf(record)

function contentSizeOf({ key, value, headers = [] }: RecordInput): number {
  const all = [key, value, ...headers.flatMap((each) => [Buffer.from(each.key), each.value])]
  const sizes = all.map((bytes) => (bytes ? sizeOfVarint(bytes.length) + bytes.length : 1))
  return sizeOfVarint(headers.length) + sizes.reduce((a, b) => a + b)
}
