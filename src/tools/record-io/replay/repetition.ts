import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { MAX_BATCH_BYTES } from '../write/partitioning.ts'
import { sizeBound } from '../write/produce-records.ts'

/** An input up to this size is read only once. */
const MAX_RETAINED_BYTES = 4 * MAX_BATCH_BYTES

/** Repeats a source endlessly, unless it is empty. */
export function looped(source: RecordSource): RecordSource {
  return async function* () {
    for (;;) {
      const lap: SourceRecord[] = []
      let bytes = 0
      for await (const chunk of source()) {
        for (const row of chunk) {
          bytes += sizeBound(row.record)
          if (bytes <= MAX_RETAINED_BYTES) lap.push(row)
        }
        yield chunk
      }
      if (bytes === 0) return
      if (bytes > MAX_RETAINED_BYTES) continue
      // A batch for each lap would limit the rate of a short input.
      const laps = Array.from({ length: Math.ceil(MAX_BATCH_BYTES / bytes) }, () => lap).flat()
      for (;;) yield laps
    }
  }
}

/** Ends a source after a number of records. */
export function limited(source: RecordSource, count: number): RecordSource {
  return async function* () {
    let remaining = count
    for await (const chunk of source()) {
      yield chunk.length > remaining ? chunk.slice(0, remaining) : chunk
      remaining -= chunk.length
      if (remaining <= 0) return
    }
  }
}
