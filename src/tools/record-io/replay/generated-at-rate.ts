import type { RecordGenerator } from '../generate/generator.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { MAX_BATCH_BYTES } from '../write/partitioning.ts'
import { sizeBound } from '../write/produce-records.ts'
import type { Timing } from './pacer.ts'
import { dueMsAtRate } from './schedule.ts'

interface RateOptions {
  readonly topic: string
  /** It can be infinite. */
  readonly count: number
  /** Records per second. */
  readonly rate: number
  readonly nowMs: () => number
}

/** Generates each record only when it is due, so that the times in its value are current. */
export function generatedAtRate(
  generator: RecordGenerator,
  { topic, count, rate, nowMs }: RateOptions,
  timing: Timing,
): RecordSource {
  return async function* () {
    const next = generator.start(topic)
    for (let index = 0; index < count;) {
      const untilMs = await timing.reach(dueMsAtRate(index, rate))
      const chunk: SourceRecord[] = []
      let bytes = 0
      do {
        const row = next(nowMs())
        chunk.push(row)
        bytes += sizeBound(row.record)
        index++
      } while (index < count && dueMsAtRate(index, rate) <= untilMs && bytes < MAX_BATCH_BYTES)
      yield chunk
    }
  }
}
