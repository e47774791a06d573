import {
  baseOffset,
  batchesOf,
  batchSize,
  crc32c,
  HEADER_SIZE,
  nextOffset,
} from '../../../../protocol/records/index.js'
import { textOf } from '../../../../util/text.js'
import { pathIn, type SeedStorage } from '../seed-storage.js'
import {
  type BatchFile,
  type CloneDescription,
  type ClonedPartition,
  DESCRIPTION_FILE,
  parseDescription,
} from './description.js'

const MAX_DESCRIPTION_MIB = 256

/** A clone whose files have been verified. */
export class StoredClone {
  readonly #files = new Map<BatchFile, () => Iterable<Buffer> | AsyncIterable<Buffer>>()
  /** The first batch can start before the partition's start offset. */
  readonly #firstHeaders = new Map<BatchFile, Buffer>()

  private constructor(
    private readonly path: string,
    readonly description: CloneDescription,
  ) {}

  /** @throws TypeError if the clone is incomplete or damaged */
  static async open(path: string, storage: SeedStorage): Promise<StoredClone> {
    const clone = new StoredClone(path, readDescription(path, storage))
    for (const partition of clone.description.topics.flatMap(({ partitions }) => partitions)) {
      const { file } = partition
      if (file === undefined) continue
      const read = storage.open(pathIn(`${path}/`, file.name))
      if (read === undefined) throw damagedError(path, `${file.name} is missing`)
      clone.#files.set(file, read)
      await clone.#verify(partition, file)
    }
    return clone
  }

  /** Total size of the batches. */
  get bytes(): number {
    return [...this.#files.keys()].reduce((sum, { bytes }) => sum + bytes, 0)
  }

  /** Returns the header of a partition's first batch, or undefined if it has none. */
  firstHeader({ file }: ClonedPartition): Buffer | undefined {
    return file && this.#firstHeaders.get(file)
  }

  /** Reads a partition as buffers of whole batches, which the caller may change. @throws TypeError */
  async *slices({ file }: ClonedPartition): AsyncGenerator<Buffer> {
    if (file === undefined) return
    let [bytes, checksum] = [0, 0]
    let pending: Buffer[] = []
    let [pendingBytes, neededBytes] = [0, HEADER_SIZE]
    for await (const chunk of this.#files.get(file)!()) {
      bytes += chunk.length
      checksum = crc32c(chunk, 0, chunk.length, checksum)
      pending.push(chunk)
      pendingBytes += chunk.length
      if (pendingBytes < neededBytes) continue
      const joined = Buffer.concat(pending)
      let end = 0
      for (const at of batchesOf(joined)) end = at + batchSize(joined, at)
      pending = [joined.subarray(end)]
      pendingBytes = joined.length - end
      neededBytes = pendingBytes < HEADER_SIZE ? HEADER_SIZE : batchSize(joined, end)
      if (neededBytes < HEADER_SIZE || neededBytes > file.bytes)
        throw damagedError(this.path, `${file.name} has a batch with an invalid length`)
      if (end > 0) yield joined.subarray(0, end)
    }
    if (bytes !== file.bytes)
      throw damagedError(this.path, `${file.name} has ${bytes} bytes instead of ${file.bytes}`)
    if (checksum !== file.crc32c || pendingBytes > 0)
      throw damagedError(this.path, `${file.name} does not match its checksum`)
  }

  async #verify(partition: ClonedPartition, file: BatchFile): Promise<void> {
    let [next, isOrdered] = [0, true]
    for await (const slice of this.slices(partition)) {
      if (!this.#firstHeaders.has(file))
        this.#firstHeaders.set(file, Buffer.from(slice.subarray(0, HEADER_SIZE)))
      for (const at of batchesOf(slice)) {
        isOrdered &&= baseOffset(slice, at) >= next
        next = nextOffset(slice, at)
      }
    }
    if (isOrdered && next === partition.endOffset) return
    throw damagedError(this.path, `the offsets in ${file.name} do not match ${DESCRIPTION_FILE}`)
  }
}

/** Reads only the description of a clone. @throws TypeError */
export function readDescription(path: string, storage: SeedStorage): CloneDescription {
  const content = storage.read(pathIn(`${path}/`, DESCRIPTION_FILE), MAX_DESCRIPTION_MIB)
  if (content === undefined) {
    throw new TypeError(
      `${path}: the directory has no ${DESCRIPTION_FILE}, so it is not a clone, or samsa clone did not finish`,
    )
  }
  try {
    return parseDescription(textOf(content))
  } catch (error) {
    const { message } = error as Error
    if (error instanceof RangeError) throw new TypeError(`${path}: ${message}`, { cause: error })
    throw damagedError(path, `${DESCRIPTION_FILE}: ${message}`)
  }
}

const damagedError = (path: string, problem: string): TypeError =>
  new TypeError(`${path}: the clone is damaged: ${problem}. Copy it again, or repeat samsa clone`)
