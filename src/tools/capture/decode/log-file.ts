import { diagnoseBatches } from '../../../protocol/mistakes/diagnose.ts'
import { LOG_OVERHEAD } from '../../../protocol/records/batch.ts'
import { counted } from '../../../util/format.ts'
import { annotateBatches } from '../annotate/batches.ts'
import type { ContextOptions } from '../annotate/context.ts'
import { explainBytes, type Part } from '../explain/explain.ts'
import type { ChunkReader } from './chunk-reader.ts'
import { type Section, withDiagnosis } from './section.ts'

/** A larger batch is not loaded: either its length is corrupt or the file is not a log segment. */
const MAX_BATCH_BYTES = 256 * 1024 * 1024
/** The number of unreadable bytes shown. */
const MAX_INVALID_BYTES = 64
/** The path prefix to strip, because each section has only one batch. */
const NAME = /^(?:batches|messages)\[0\]\.?/

/** Streams the record batches of a log segment. */
export async function* logSections(
  reader: ChunkReader,
  topic: string | undefined,
  options: ContextOptions,
): AsyncGenerator<Section> {
  for (;;) {
    const { position: offset } = reader
    const head = await reader.peek(LOG_OVERHEAD)
    if (head.length === 0) return
    const size = head.length < LOG_OVERHEAD ? 0 : LOG_OVERHEAD + head.readInt32BE(8)
    const isInvalid = size <= LOG_OVERHEAD || size > MAX_BATCH_BYTES
    const bytes = await reader.take(isInvalid ? MAX_INVALID_BYTES : size)
    const content = { kind: 'records', topic, mayBeTruncated: true } as const
    const parts = explainBytes(bytes, (run) => annotateBatches(run, content), options).map(
      (part): Part => Object.assign(part, { path: part.path.replace(NAME, '') }),
    )
    const left = isInvalid ? await reader.skipRest() : 0
    const notes = left === 0 ? [] : [`${left} more unreadable bytes follow`]
    const diagnosis = isInvalid ? undefined : diagnoseBatches(bytes, offset)
    yield withDiagnosis({ title: titleOf(parts), notes, offset, bytes, parts }, diagnosis)
  }
}

function titleOf(parts: readonly Part[]): string {
  const values = new Map(parts.slice(0, 20).map(({ path, value }) => [path, value]))
  const base = values.get('baseOffset')
  const [delta, count] = [values.get('lastOffsetDelta'), values.get('recordsCount')]
  if (base === undefined || delta === undefined || count === undefined) {
    const offset = values.get('offset')
    return offset === undefined ? 'invalid record batch' : `legacy message at offset ${offset}`
  }
  const last = BigInt(base as number) + BigInt(delta as number)
  return `record batch: offsets ${base} to ${last}, ${counted(Number(count), 'record')}`
}
