import type { AnnotatingReader } from './annotating-reader.ts'
import type { BatchOutline } from './content.ts'
import { recordContents } from './internal-topics.ts'
import { formatTimestamp } from './timestamp.ts'

/**
 * Annotates the records of a batch up to the end of the current range.
 *
 * @param prefix a prefix for their paths
 */
export function annotateRecords(
  reader: AnnotatingReader,
  prefix: string,
  batch: BatchOutline,
): void {
  const offsetNote = createOffsetNote(batch)
  for (let index = 0; index < batch.count; index++) {
    const path = `${prefix}records[${index}]`
    if (reader.remaining === 0 && reader.truncationReason === undefined) {
      reader.fail(path, `the batch has ${index} records, not ${batch.count}`)
    }
    const size = reader.varint(`${path}.length`, () => 'bytes that follow')
    const isTruncated = size > reader.remaining && reader.truncationReason !== undefined
    if (size < 0 || (size > reader.remaining && !isTruncated)) {
      reader.reject(`invalid record length ${size} with ${reader.remaining} bytes remaining`)
    }
    reader.within(isTruncated ? reader.remaining : size, () =>
      annotateRecord(reader, path, batch, offsetNote),
    )
  }
  if (reader.remaining > 0) {
    reader.fail(prefix.slice(0, -1), `${reader.remaining} bytes follow the last record`)
  }
}

/** Returns a function that describes a batch's offset deltas in order. Gaps are valid, because compaction leaves them. */
function createOffsetNote({
  baseOffset,
  lastOffsetDelta,
}: BatchOutline): (delta: number) => string {
  let previous = -1
  return (delta) => {
    const offset = `offset ${baseOffset + BigInt(delta)}`
    if (delta < 0 || delta > lastOffsetDelta)
      return `${offset}; should be between 0 and lastOffsetDelta (${lastOffsetDelta})`
    if (delta <= previous) return `${offset}; should exceed the earlier offsetDelta ${previous}`
    previous = delta
    return offset
  }
}

function annotateRecord(
  reader: AnnotatingReader,
  path: string,
  batch: BatchOutline,
  offsetNote: (delta: number) => string,
): void {
  reader.int8(`${path}.attributes`, (value) => (value === 0 ? 'unused' : 'should be 0'))
  reader.varlong(`${path}.timestampDelta`, (delta) =>
    formatTimestamp(batch.appendTime ?? batch.baseTimestamp + BigInt(delta)),
  )
  reader.varint(`${path}.offsetDelta`, offsetNote)
  const contents = recordContents(batch)
  const key = nullable(reader, `${path}.key`, contents.key)
  nullable(reader, `${path}.value`, contents.value(key))
  const headers = reader.varint(`${path}.headersCount`)
  if (headers < 0) reader.reject(`invalid header count ${headers}`)
  for (let index = 0; index < headers; index++) {
    const header = `${path}.headers[${index}]`
    const length = reader.varint(`${header}.keyLength`)
    if (length < 0) reader.reject('the header key is null')
    reader.text(`${header}.key`, length)
    nullable(reader, `${header}.value`)
  }
  if (reader.remaining > 0) reader.fail(path, `${reader.remaining} trailing bytes in this record`)
}

function nullable(
  reader: AnnotatingReader,
  path: string,
  content?: Parameters<AnnotatingReader['data']>[2],
): Buffer | null {
  const length = reader.varint(`${path}Length`, (value) => (value < 0 ? 'null' : undefined))
  return length < 0 ? null : reader.data(path, length, content)
}
