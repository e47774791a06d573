// Finds the records that a reset, a restore or an undo would remove, and that exist nowhere else.

import { WorkBudget } from '../../../env/time/scheduler.ts'
import {
  baseOffset,
  batchAt,
  batchesOf,
  HEADER_SIZE,
  isControl,
  type LogRecord,
  recordsCount,
  recordsOf,
} from '../../../protocol/records/index.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image, ImagePartition, ImageTopic } from '../image/image.ts'
import { findUntouchedTopics } from '../seed/seed-tracker.ts'

/** The number of records that are read before yielding to the event loop. */
const RECORDS_PER_SLICE = 1000

/** Returns an image with only those partitions that have a record which the copy lacks. */
export async function withoutCopies(
  running: LocalBrokers,
  image: Image,
  copy: Image,
): Promise<Image> {
  const seeded = findUntouchedTopics(running, image)
  const seededInCopy = findUntouchedTopics(running, copy)
  const copied = new Map(copy.topics.map(({ name, partitions }) => [name, partitions]))
  const budget = new WorkBudget(RECORDS_PER_SLICE)
  const remaining: ImageTopic[] = []
  for (const topic of image.topics) {
    // Two loads of one seed differ if it uses the current time.
    const isSameSeed =
      seeded.has(topic.name) && seeded.get(topic.name) === seededInCopy.get(topic.name)
    if (isSameSeed && copied.get(topic.name)!.every((each) => each.logStartOffset === 0)) continue
    const others = new Map(copied.get(topic.name)?.map((each) => [each.partition, each]))
    const partitions: ImagePartition[] = []
    for (const each of topic.partitions) {
      const other = others.get(each.partition) ?? { ...each, slices: [] }
      // Damaged records must not prevent a reset.
      if (!(await isContained(each, other, budget).catch(() => false))) partitions.push(each)
    }
    if (partitions.length > 0) remaining.push({ ...topic, partitions })
  }
  return { ...image, topics: remaining }
}

/** Tests whether a copy has all records in their order. Offsets and timestamps differ between two loads of a seed. */
async function isContained(
  partition: ImagePartition,
  copy: ImagePartition,
  budget: WorkBudget,
): Promise<boolean> {
  await using copies = readBatches(copy, budget)
  /** The rest of the copy's current batch, in reverse order. */
  let candidates: LogRecord[] = []
  const skipPast = async (record: LogRecord): Promise<boolean> => {
    for (;;) {
      const index = candidates.findLastIndex((each) => isSame(each, record))
      candidates.length = Math.max(index, 0)
      if (index >= 0) return true
      const { value: next } = await copies.next()
      if (next === undefined) return false
      candidates = retainedRecords(next, copy).reverse()
    }
  }
  for await (const batch of readBatches(partition, budget)) {
    if (candidates.length === 0) {
      const { value: next } = await copies.next()
      if (next === undefined) return false
      const isWhole = baseOffset(next, 0) >= copy.logStartOffset
      if (isWhole && next.subarray(HEADER_SIZE).equals(batch.subarray(HEADER_SIZE))) continue
      candidates = retainedRecords(next, copy).reverse()
    }
    for (const record of retainedRecords(batch, partition)) {
      if (!(await skipPast(record))) return false
    }
  }
  return true
}

/** Reads the batches that have records. */
async function* readBatches(
  { slices }: ImagePartition,
  budget: WorkBudget,
): AsyncGenerator<Buffer, undefined> {
  for await (const slice of slices) {
    for (const at of batchesOf(slice)) {
      await budget.spend(recordsCount(slice, at))
      if (!isControl(slice, at) && recordsCount(slice, at) > 0) yield batchAt(slice, at)
    }
  }
}

const retainedRecords = (batch: Buffer, { logStartOffset }: ImagePartition): LogRecord[] =>
  [...recordsOf(batch, 0)].filter(({ offset }) => offset >= logStartOffset)

const isSame = (a: LogRecord, b: LogRecord): boolean =>
  hasSameBytes(a.key, b.key) &&
  hasSameBytes(a.value, b.value) &&
  a.headers.length === b.headers.length &&
  a.headers.every(({ key, value }, index) => {
    return key === b.headers[index]!.key && hasSameBytes(value, b.headers[index]!.value)
  })

const hasSameBytes = (a: Buffer | null, b: Buffer | null): boolean =>
  a === null || b === null ? a === b : a.equals(b)
