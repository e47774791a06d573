// Finds the records that a reset would not restore.

import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { batchesOf, isControl, type LogRecord, recordsOf } from '../../../protocol/records/index.ts'
import type { Image, ImagePartition } from '../image/image.ts'

/** The number of records that are compared before yielding to the event loop. */
const RECORDS_PER_SLICE = 1000

/** Lists the topics with a record whose key and value the baseline does not have at the same offset. */
export async function findTopicsWithOwnRecords(current: Image, baseline: Image): Promise<string[]> {
  const seeded = new Map(baseline.topics.map(({ name, partitions }) => [name, partitions]))
  const names: string[] = []
  for (const { name, partitions } of current.topics) {
    for (const partition of partitions) {
      const original = seeded.get(name)?.find((each) => each.partition === partition.partition)
      if (!(await hasOwnRecords(partition, original))) continue
      names.push(name)
      break
    }
  }
  return names
}

async function hasOwnRecords(
  current: ImagePartition,
  baseline: ImagePartition | undefined,
): Promise<boolean> {
  if (current.logStartOffset >= current.endOffset) return false
  if (baseline === undefined || current.endOffset > baseline.endOffset) return true
  await using originals = readRecords(baseline)
  for await (const { offset, key, value } of readRecords(current)) {
    let { value: original } = await originals.next()
    while (original && original.offset < offset) original = (await originals.next()).value
    if (!original || original.offset !== offset) return true
    if (!isSame(original.key, key) || !isSame(original.value, value)) return true
  }
  return false
}

async function* readRecords({ slices }: ImagePartition): AsyncGenerator<LogRecord, undefined> {
  let count = 0
  for await (const slice of slices) {
    for (const at of batchesOf(slice)) {
      if (isControl(slice, at)) continue
      for (const record of recordsOf(slice, at)) {
        if (++count % RECORDS_PER_SLICE === 0) await yieldToEventLoop()
        yield record
      }
    }
  }
}

const isSame = (a: Buffer | null, b: Buffer | null): boolean =>
  a === null || b === null ? a === b : a.equals(b)
