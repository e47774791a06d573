// Finds the newest records by reading backwards. It holds the first ones that it finds, and reads the others again.

import { contentBytes } from '../../../../protocol/records/record.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import { type RecordModel, storedModel } from '../../../admin/models.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import type { Visit } from '../../../cluster-client/consumer/partition-scan.ts'
import type { TopicReader } from '../../../cluster-client/consumer/topic-reader.ts'
import type { LimitedOutput } from './limited-output.ts'
import { type DecodedRecord, heldBytes, heldBytesOf } from './record-decoder.ts'
import type { RecordSelector, TopicSelector } from './record-selector.ts'
import type { OpenTopics } from './topic-set.ts'

/** Maximum number of offsets per step when reading backwards. */
const MAX_STEP = 50_000
/** The approximate memory for the records that are held, and for those that are read again together. */
const MAX_HELD_BYTES = 32 * 1024 * 1024

interface Source {
  readonly reader: TopicReader
  readonly range: OffsetRange
  readonly selector: TopicSelector
}

/** A selected record. */
interface Place {
  readonly source: Source
  readonly offset: number
  readonly timestampMs: number
  readonly bytes: number
  /** Undefined if it did not fit into memory. */
  readonly record: DecodedRecord | undefined
}

/** Prints the newest selected records in timestamp order. @throws KafkaError */
export async function printLast(
  topics: OpenTopics,
  selector: RecordSelector,
  count: number,
  output: LimitedOutput,
): Promise<void> {
  const places = await findNewest(topics, selector, count)
  const step: Place[] = []
  let bytes = 0
  for (const place of places) {
    step.push(place)
    bytes += place.bytes
    if (bytes < MAX_HELD_BYTES && place !== places.at(-1)) continue
    await output.print(await recordsAt(topics, step.splice(0)))
    if (output.isTruncated) return
    bytes = 0
  }
}

async function findNewest(
  { set, opened }: OpenTopics,
  selector: RecordSelector,
  count: number,
): Promise<readonly Place[]> {
  const budget = { bytes: MAX_HELD_BYTES }
  let places: readonly Place[] = []
  for (const { reader, ranges } of opened) {
    const firstStep = Math.min(count, MAX_STEP)
    reader.expect(
      ranges.map((each) => ({ ...each, from: Math.max(each.from, each.to - firstStep) })),
    )
    for (const range of ranges) {
      const source = { reader, range, selector: selector.of(range.topic) }
      const found = await set.attempt(range.topic, () => readBackward(source, count, budget))
      if (found?.length) places = mergeNewest(places, found, count)
    }
  }
  return places
}

/**
 * Reads growing ranges from the end, because filters, compaction and transactions leave gaps.
 * @param budget the memory that remains for held records
 */
async function readBackward(
  source: Source,
  count: number,
  budget: { bytes: number },
): Promise<readonly Place[]> {
  const { reader, range, selector } = source
  const { topic, partition } = range
  let newest: readonly Place[] = []
  let [to, step] = [range.to, Math.min(count, MAX_STEP)]
  while (newest.length < count && to > range.from) {
    const from = Math.max(range.from, to - step)
    const pending: RecordModel[] = []
    const found: Place[] = []
    const visit: Visit = (batch, at, record) => {
      if (budget.bytes <= 0 && selector.selectsAll) {
        const bytes = heldBytes(contentBytes(record))
        found.push({
          source,
          offset: record.offset,
          timestampMs: record.timestamp,
          bytes,
          record: undefined,
        })
      } else if (selector.mayMatch(record)) {
        pending.push(storedModel(range, batch, at, record))
      }
      return true
    }
    const flush = async (): Promise<void> => {
      for await (const chunk of selector.select(pending.splice(0))) {
        for (const record of chunk) {
          const { offset, timestampMs } = record.model
          const bytes = heldBytesOf(record)
          budget.bytes -= bytes
          found.push({
            source,
            offset,
            timestampMs,
            bytes,
            record: budget.bytes > 0 ? record : undefined,
          })
        }
      }
    }
    await reader.read({ topic, partition, from, to }, visit, flush, {
      skips: selector.createSkipper(),
    })
    newest = found.slice(newest.length - count).concat(newest)
    to = from
    step = Math.min(4 * step, MAX_STEP)
  }
  return newest
}

/** Merges the ends of two lists by timestamp, and keeps the order within each. */
function mergeNewest(a: readonly Place[], b: readonly Place[], count: number): readonly Place[] {
  const merged: Place[] = []
  let [i, j] = [a.length - 1, b.length - 1]
  while (merged.length < count && (i >= 0 || j >= 0)) {
    const takesA = j < 0 || (i >= 0 && a[i]!.timestampMs > b[j]!.timestampMs)
    merged.push(takesA ? a[i--]! : b[j--]!)
  }
  return merged.reverse()
}

async function recordsAt({ set }: OpenTopics, places: readonly Place[]): Promise<DecodedRecord[]> {
  const missing = places.filter(({ record }) => record === undefined)
  const read = new Map<Source, ReadonlyMap<number, DecodedRecord> | undefined>()
  await mapInBatches([...Map.groupBy(missing, ({ source }) => source)], async ([source, own]) => {
    const offsets = own.map(({ offset }) => offset)
    read.set(source, await set.attempt(source.range.topic, () => readAgain(source, offsets)))
  })
  return places.flatMap(
    ({ source, offset, record }) => record ?? read.get(source)?.get(offset) ?? [],
  )
}

/** @returns the records by offset */
async function readAgain(
  { reader, range, selector }: Source,
  offsets: readonly number[],
): Promise<ReadonlyMap<number, DecodedRecord>> {
  const { topic, partition } = range
  const models: RecordModel[] = []
  const visit: Visit = (batch, at, record) => {
    models.push(storedModel(range, batch, at, record))
    return true
  }
  const covering = { topic, partition, from: offsets[0]!, to: offsets.at(-1)! + 1 }
  await reader.readOffsets(covering, offsets, visit)
  const records = await selector.decode(models)
  return new Map(records.map((record) => [record.model.offset, record]))
}
