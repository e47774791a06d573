import type { OffsetRange } from '../../../client/consumer/fetched-records.js'
import type { Visit } from '../../../client/consumer/partition-scan.js'
import type { TopicReader } from '../../../client/consumer/topic-reader.js'
import { isHeapNearlyFull } from '../../../env/process/heap.js'
import { recordView } from '../../../observe/inspect/record-view.js'
import { type RecordModel, recordModel } from '../../../operations/models.js'
import type { DecodedRecord } from './record-decoder.js'
import type { RecordSelector, TopicSelector } from './record-selector.js'
import type { OpenTopics } from './topic-set.js'

/** Maximum number of offsets per step when reading backwards. */
const MAX_STEP = 50_000

/** Returns the newest selected records in timestamp order. @throws KafkaError */
export async function lastRecords(
  { set, opened }: OpenTopics,
  selector: RecordSelector,
  count: number,
): Promise<readonly DecodedRecord[]> {
  let records: readonly DecodedRecord[] = []
  for (const { reader, ranges } of opened) {
    const firstStep = Math.min(count, MAX_STEP)
    reader.expect(
      ranges.map((each) => ({ ...each, from: Math.max(each.from, each.to - firstStep) })),
    )
    for (const range of ranges) {
      const read = () => readBackward(reader, range, selector.of(range.topic), count)
      const found = await set.attempt(range.topic, read)
      if (found?.length) records = mergeNewest(records, found, count)
    }
  }
  return records
}

/** Reads growing ranges from the end, because filters, compaction and transactions leave gaps. */
async function readBackward(
  reader: TopicReader,
  { topic, partition, from: start, to: end }: OffsetRange,
  { select, mayMatch, createSkipper }: TopicSelector,
  count: number,
): Promise<readonly DecodedRecord[]> {
  let newest: readonly DecodedRecord[] = []
  let [to, step] = [end, Math.min(count, MAX_STEP)]
  while (newest.length < count && to > start) {
    const from = Math.max(start, to - step)
    const pending: RecordModel[] = []
    let found: readonly DecodedRecord[] = []
    const visit: Visit = (batch, at, record) => {
      if (mayMatch(record)) {
        pending.push(recordModel(recordView(topic, partition, batch, at, record)))
      }
      return true
    }
    const flush = async (): Promise<void> => {
      for await (const chunk of select(pending.splice(0))) {
        found = found.concat(chunk).slice(newest.length - count)
      }
      requireHeap(count)
    }
    await reader.read({ topic, partition, from, to }, visit, flush, { skips: createSkipper() })
    newest = found.concat(newest)
    to = from
    step = Math.min(4 * step, MAX_STEP)
  }
  return newest
}

/** @throws Error if the records that are held could exhaust the heap */
function requireHeap(count: number): void {
  if (!isHeapNearlyFull()) return
  throw new Error(
    `--last ${count} holds its records in memory, and they do not fit in Node's heap. Use a smaller number, read from a position with --from, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES`,
  )
}

/** Merges the ends of two lists by timestamp, and keeps the order within each. */
function mergeNewest(
  a: readonly DecodedRecord[],
  b: readonly DecodedRecord[],
  count: number,
): readonly DecodedRecord[] {
  const merged: DecodedRecord[] = []
  let [i, j] = [a.length - 1, b.length - 1]
  while (merged.length < count && (i >= 0 || j >= 0)) {
    const takesA = j < 0 || (i >= 0 && a[i]!.model.timestampMs > b[j]!.model.timestampMs)
    merged.push(takesA ? a[i--]! : b[j--]!)
  }
  return merged.reverse()
}
