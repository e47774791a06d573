import { counted } from '../../../util/format.ts'
import type { AnnotatingReader } from '../annotate/annotating-reader.ts'
import { explainBytes, type Part } from '../explain/explain.ts'
import type { ChunkReader } from './chunk-reader.ts'
import type { Section } from './section.ts'

/** The layout of a file with fixed-size entries. */
export interface EntryLayout {
  readonly size: number
  /** Whether Apache Kafka fills the file of an active segment with zeros. */
  readonly isPreallocated: boolean
  /** @param baseOffset the segment's base offset, from the file name */
  readonly read: (run: AnnotatingReader, path: string, baseOffset: number) => void
}

/** Entries per section. */
const ENTRIES_PER_SECTION = 1000

const PREALLOCATED =
  'unused space. The index of an active segment is preallocated to segment.index.bytes'

const relative = (baseOffset: number) => (offset: number) => `offset ${baseOffset + offset}`

/** `.index`: maps offsets to byte positions, with an entry for about every 4 KiB of the segment. */
export const offsetIndex: EntryLayout = {
  size: 8,
  isPreallocated: true,
  read: (run, path, baseOffset) => {
    run.int32(`${path}.relativeOffset`, relative(baseOffset))
    run.int32(`${path}.position`, () => 'byte position in the segment')
  },
}

/** `.timeindex`: maps the largest timestamp so far to an offset. */
export const timeIndex: EntryLayout = {
  size: 12,
  isPreallocated: true,
  read: (run, path, baseOffset) => {
    run.int64(`${path}.timestamp`)
    run.int32(`${path}.relativeOffset`, relative(baseOffset))
  },
}

/** `.txnindex`: aborted transactions. */
export const transactionIndex: EntryLayout = {
  size: 34,
  isPreallocated: false,
  read: (run, path) => {
    run.int16(`${path}.version`)
    run.int64(`${path}.producerId`)
    run.int64(`${path}.firstOffset`)
    run.int64(`${path}.lastOffset`, () => 'offset of the abort marker')
    run.int64(`${path}.lastStableOffset`)
  },
}

export async function* entrySections(
  reader: ChunkReader,
  { size, isPreallocated, read }: EntryLayout,
  baseOffset: number,
): AsyncGenerator<Section> {
  // The only entry of a closed time index can be all zeros.
  const hasOneEntry = (await reader.peek(size + 1)).length <= size
  let entriesEnd = 0
  for (;;) {
    const { position: offset } = reader
    const chunk = await reader.take(size * ENTRIES_PER_SECTION)
    if (chunk.length === 0) break
    const bytes = hasOneEntry ? chunk : withoutZeroEntries(chunk, size)
    if (bytes.length === 0) continue
    if (offset > entriesEnd) yield zeroSection(entriesEnd, offset, 'unexpected between entries')
    const parts: readonly Part[] = explainBytes(bytes, (run) => {
      for (let index = offset / size; run.remaining > 0; index++)
        read(run, `entries[${index}]`, baseOffset)
    })
    const title = counted(Math.ceil(bytes.length / size), 'entry', 'entries')
    yield { title, notes: [], offset, bytes, parts }
    entriesEnd = offset + bytes.length
  }
  if (reader.position > entriesEnd) {
    yield zeroSection(
      entriesEnd,
      reader.position,
      isPreallocated ? PREALLOCATED : 'unexpected in this file',
    )
  }
}

/** Removes the trailing entries that are all zeros. */
function withoutZeroEntries(bytes: Buffer, size: number): Buffer {
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1
  return bytes.subarray(0, Math.ceil(end / size) * size)
}

function zeroSection(offset: number, end: number, explanation: string): Section {
  const title = `${counted(end - offset, 'zero byte')}: ${explanation}`
  return { title, notes: [], offset, bytes: Buffer.alloc(0), parts: [] }
}
