import { crc32c } from '../../../protocol/records/crc32c.ts'

const BLOCK_BYTES = 256 * 1024

type Read = () => AsyncIterable<Uint8Array>

export class FileChangedError extends Error {
  constructor() {
    super(
      'the file has changed since it was checked, and a resume token fits only its earlier content',
    )
  }
}

/**
 * Returns a reader whose passes all yield the same bytes, so that an import writes only what it has checked.
 * A pass omits the bytes that were appended after an earlier pass had reached the end.
 *
 * A pass throws FileChangedError instead of yielding a block that differs.
 */
export function repeatable(read: Read): Read {
  /** Only the last block of the file is shorter than the others, and it may be empty. */
  const seen: { readonly length: number; readonly checksum: number }[] = []
  return async function* () {
    let index = 0
    for await (const block of blocksOf(read())) {
      const earlier = seen[index]
      const known = block.subarray(0, earlier?.length)
      const current = { length: known.length, checksum: crc32c(known) }
      const { length, checksum } = earlier ?? current
      if (current.length < length || current.checksum !== checksum) throw new FileChangedError()
      seen[index++] = current
      yield known
      if (length < BLOCK_BYTES) return
    }
  }
}

/** Yields blocks of a fixed size, and then a shorter one. */
async function* blocksOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.alloc(0)
  for await (const { buffer, byteOffset, length } of chunks) {
    // The chunks of a file are multiples of a block, and need no copy.
    const chunk = Buffer.from(buffer, byteOffset, length)
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    for (; rest.length >= BLOCK_BYTES; rest = rest.subarray(BLOCK_BYTES))
      yield rest.subarray(0, BLOCK_BYTES)
  }
  yield rest
}
