import type { Brokers } from '../../cluster-client/brokers.ts'
import type { MessageRow, TransactionState } from '../../record-io/display/message-row.ts'
import { readable } from './positions.ts'

/** Identifies a record. The timestamp reveals an offset that was reused after a truncation or a reset. */
export type RecordId = Pick<MessageRow, 'partition' | 'offset' | 'timestampMs'>

/** `stored` is a record outside a transaction, and `unknown` one in a partition without a leader. */
export type RecordState = TransactionState | 'stored' | 'removed' | 'unknown'

/** Offsets that are at most this far apart are checked with one read. */
const MAX_GAP = 20

/** Returns the current state of records that were read earlier, in the same order. @throws KafkaError */
export async function recordStates(
  brokers: Brokers,
  topic: string,
  records: readonly RecordId[],
): Promise<readonly RecordState[]> {
  if (records.length === 0) return []
  const partitions = [...new Set(records.map(({ partition }) => partition))]
  const { readers } = await readable(brokers, topic, partitions)
  const states = new Map<RecordId, RecordState>()
  for (const reader of readers) {
    const wanted = records.filter(({ partition }) => partition === reader.partition)
    const { start, end } = reader.bounds
    const offsets = wanted.map(({ offset }) => offset).filter((each) => each >= start && each < end)
    const found = new Map<string, RecordState>()
    for (const { from, to } of rangesOf(offsets)) {
      await reader.read(from, to, Number.POSITIVE_INFINITY, ({ record, transaction }) => {
        found.set(`${record.offset}/${record.timestamp}`, transaction ?? 'stored')
        return true
      })
    }
    for (const each of wanted)
      states.set(each, found.get(`${each.offset}/${each.timestampMs}`) ?? 'removed')
  }
  return records.map((each) => states.get(each) ?? 'unknown')
}

function rangesOf(offsets: readonly number[]): readonly { from: number; to: number }[] {
  const ranges: { from: number; to: number }[] = []
  for (const offset of offsets.toSorted((a, b) => a - b)) {
    const last = ranges.at(-1)
    if (last !== undefined && offset < last.to + MAX_GAP) last.to = offset + 1
    else ranges.push({ from: offset, to: offset + 1 })
  }
  return ranges
}
