import { counted } from '../../../util/format.ts'
import type { Part } from '../explain/explain.ts'
import type { ChunkReader } from './chunk-reader.ts'
import type { Section } from './section.ts'

/** Explains a line, given its words and its index. */
export type LineNote = (words: readonly string[], index: number) => string | undefined

/** Kafka's text files are never larger. */
const MAX_BYTES = 64 * 1024 * 1024

const header = (index: number): string | undefined => ['format version', 'number of entries'][index]

/** Explains a line of an offset checkpoint file: topic, partition and offset. */
export const offsetLine: LineNote = ([topic, partition, offset], index) =>
  header(index) ?? (offset && `${topic}-${partition}: offset ${offset}`)

export const epochLine: LineNote = ([epoch, offset], index) =>
  header(index) ?? (offset && `epoch ${epoch} starts at offset ${offset}`)

/** Explains a small text file line by line. */
export async function* textSections(
  reader: ChunkReader,
  noteOf: LineNote = () => undefined,
): AsyncGenerator<Section> {
  const bytes = await reader.take(MAX_BYTES)
  const parts: Part[] = []
  let start = 0
  while (start < bytes.length) {
    const found = bytes.indexOf('\n', start)
    const end = found === -1 ? bytes.length : found + 1
    const value = bytes.toString('utf8', start, end).replace(/\r?\n$/, '')
    const note = noteOf(value.trim().split(/\s+/), parts.length)
    const place = { path: `lines[${parts.length}]`, offset: start, length: end - start }
    parts.push({ ...place, type: 'string', value, ...(note && { note }) })
    start = end
  }
  const count = counted(parts.length, 'line')
  yield { title: count, notes: [], offset: 0, bytes, parts }
}
