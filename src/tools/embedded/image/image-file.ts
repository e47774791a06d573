// An image in one file, because Apache Kafka refuses a data directory with an unknown subdirectory. It is stored data.
// The file has MAGIC, the batches of each partition, an Index in V8's format, and that index's size and CRC-32C.
// Up to release 0.10.0, it was a snapshot in V8's format.

import type { Disk, DiskFile } from '../../../env/disk/disk.ts'
import { deserialize, serialize } from '../../../env/process/heap.ts'
import { crc32c } from '../../../protocol/records/index.ts'
import { completed } from '../../../util/completed.ts'
import { type Image, mapSlices, type Slices } from './image.ts'
import { type BrokerSnapshot, requireSnapshot } from './snapshot.ts'
import { storedSlices } from './stored-slices.ts'

const MAGIC = Buffer.from('samsa-image-1\n')
const TRAILER_BYTES = 8
const CHUNK_BYTES = 1024 * 1024

/** Thrown if the file of an image is damaged. Its message starts with the path. */
export class DamagedImageError extends TypeError {}

/** The place of a partition's batches in the file. */
interface Extent {
  readonly position: number
  readonly bytes: number
  readonly crc32c: number
}

interface Index {
  /** The image without its records. */
  readonly outline: Image
  /** One for each partition of the outline, in order. */
  readonly extents: readonly Extent[]
}

/** Writes a file that only its owner can read, because dynamic configs can have passwords. @throws DiskError */
export async function writeImageFile(disk: Disk, path: string, image: Image): Promise<void> {
  disk.remove(path)
  disk.makePrivate?.(path, { create: true })
  const file = disk.open(path, { create: true })
  try {
    await append(file, MAGIC)
    const extents: Extent[] = []
    const outline = await mapSlices(image, async (slices) => {
      extents.push(await appendSlices(file, slices))
      return []
    })
    const index = serialize({ outline, extents } satisfies Index)
    const trailer = Buffer.alloc(TRAILER_BYTES)
    trailer.writeUInt32BE(index.length, 0)
    trailer.writeUInt32BE(checksumOf(index), 4)
    await append(file, Buffer.concat([index, trailer]))
    await completed((done) => file.sync(done))
  } finally {
    file.close()
  }
}

const append = (file: DiskFile, bytes: Buffer): Promise<void> =>
  completed((done) => file.write([bytes], file.length, done))

async function appendSlices(file: DiskFile, slices: Slices): Promise<Extent> {
  const position = file.length
  let checksum = 0
  for await (const slice of slices) {
    checksum = crc32c(slice, 0, slice.length, checksum)
    await append(file, slice)
  }
  return { position, bytes: file.length - position, crc32c: checksum }
}

const checksumOf = (bytes: Buffer): number => crc32c(bytes, 0, bytes.length, 0) >>> 0

/** Reads the index. The image's slices read the rest. @throws TypeError or DiskError */
export async function readImageFile(disk: Disk, path: string): Promise<Image> {
  const damaged = (problem: string): TypeError => new DamagedImageError(`${path} ${problem}`)
  const read = (position: number, bytes: number): Buffer =>
    Buffer.concat([...readChunks(disk, path, position, bytes)])
  const { size } = disk.stat(path)!
  if (!read(0, MAGIC.length).equals(MAGIC)) {
    try {
      return await requireSnapshot(deserialize(read(0, size)) as BrokerSnapshot)
    } catch {
      throw damaged('is corrupt')
    }
  }
  const trailer = read(size - TRAILER_BYTES, TRAILER_BYTES)
  const indexBytes = trailer.readUInt32BE(0)
  if (indexBytes > size - TRAILER_BYTES) throw damaged('is incomplete')
  const index = read(size - TRAILER_BYTES - indexBytes, indexBytes)
  if (indexBytes === 0 || checksumOf(index) !== trailer.readUInt32BE(4)) throw damaged('is corrupt')
  const { outline, extents } = deserialize(index) as Index
  const remaining = extents.values()
  return mapSlices(outline, () => {
    const extent = remaining.next().value!
    const chunks = () => readChunks(disk, path, extent.position, extent.bytes)
    return storedSlices({ ...extent, read: chunks, damaged })
  })
}

function* readChunks(disk: Disk, path: string, from: number, bytes: number): Generator<Buffer> {
  const file = disk.open(path)
  try {
    for (let done = 0; done < bytes; done += CHUNK_BYTES) {
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, bytes - done))
      yield chunk.subarray(0, file.readSync(chunk, 0, chunk.length, from + done))
    }
  } finally {
    file.close()
  }
}
