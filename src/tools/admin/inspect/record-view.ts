import {
  isTransactional,
  type LogRecord,
  producerEpoch,
  producerId,
  TimestampType,
  timestampType,
} from '../../../protocol/records/index.ts'
import { base64IfBinary } from '../../http/json.ts'
import type { HeaderView, RecordView } from '../views.ts'

export function recordView(
  topic: string,
  partition: number,
  batch: Buffer,
  at: number,
  record: LogRecord,
): RecordView {
  const { key, value } = record
  const bytes = { keyBytes: key && Buffer.from(key), valueBytes: value && Buffer.from(value) }
  return Object.assign(recordTexts(topic, partition, batch, at, record), bytes)
}

/** Like {@link recordView}, without copies of the bytes. */
export function recordTexts(
  topic: string,
  partition: number,
  batch: Buffer,
  at: number,
  record: Omit<LogRecord, 'sequence'>,
): Omit<RecordView, 'keyBytes' | 'valueBytes'> {
  const { offset, timestamp, key, value, headers } = record
  const isAppendTime = timestampType(batch, at) === TimestampType.LOG_APPEND_TIME
  return {
    topic,
    partition,
    offset,
    timestampMs: timestamp,
    timestampType: isAppendTime ? 'LogAppendTime' : 'CreateTime',
    key: textOf(key),
    value: textOf(value),
    headers: headers.map((each) => headerView(each.key, each.value)),
    producerId: producerId(batch, at),
    producerEpoch: producerEpoch(batch, at),
    isTransactional: isTransactional(batch, at),
  }
}

function headerView(name: string, bytes: Buffer | null): HeaderView {
  const value = textOf(bytes)
  const valueBase64 = base64IfBinary(value, bytes)
  return { name, value, ...(valueBase64 === undefined ? {} : { valueBase64 }) }
}

const textOf = (bytes: Buffer | null): string | null => bytes?.toString('utf8') ?? null
