import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { LogRecord } from '../../../protocol/records/index.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import { partitionOffsets } from '../../admin/inspect/offsets.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { PartitionScan, type Visit } from '../../cluster-client/consumer/partition-scan.ts'
import { partitionsOf } from '../../cluster-client/metadata.ts'

/** Offsets that are further apart are fetched separately. */
const MAX_GAP = 1000

/** Reads the records at some offsets of a partition, and skips those that are gone. @throws KafkaError */
export async function readOriginals(
  brokers: Brokers,
  { topic, partition }: TopicPartition,
  offsets: ReadonlySet<number>,
  onRecord: (record: LogRecord) => void,
): Promise<void> {
  if (!(await exists(brokers, { topic, partition }))) return
  const bounds = (await partitionOffsets(brokers, new Map([[topic, [partition]]]))).get(
    topic,
    partition,
  )
  if (bounds === undefined) {
    throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${topic}-${partition} has no leader`)
  }
  const { logStartOffset, highWatermark } = bounds
  const visit: Visit = (_batch, _at, record) => {
    if (offsets.has(record.offset)) onRecord(record)
    return true
  }
  for (const { from, last } of rangesOf(offsets)) {
    const to = Math.min(last + 1, highWatermark)
    const range = { topic, partition, from: Math.max(from, logStartOffset), to }
    // A share group can consume uncommitted records.
    const scan = new PartitionScan(brokers, range, { isolation: 'read_uncommitted' })
    await scan.read(visit, yieldToEventLoop)
  }
}

async function exists(brokers: Brokers, { topic, partition }: TopicPartition): Promise<boolean> {
  try {
    return (await partitionsOf(brokers, topic)).includes(partition)
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return false
    throw error
  }
}

interface Range {
  readonly from: number
  last: number
}

function rangesOf(offsets: ReadonlySet<number>): Range[] {
  const ranges: Range[] = []
  for (const offset of [...offsets].sort((a, b) => a - b)) {
    const range = ranges.at(-1)
    if (range !== undefined && offset - range.last <= MAX_GAP) range.last = offset
    else ranges.push({ from: offset, last: offset })
  }
  return ranges
}
