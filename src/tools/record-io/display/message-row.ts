import {
  CompressionType,
  ControlRecordType,
  compressionType,
  controlRecordType,
  isControl,
  type LogRecord,
  partitionLeaderEpoch,
  producerEpoch,
  producerId,
  TimestampType,
  timestampType,
} from '../../../protocol/records/index.ts'
import { type DisplayBytes, displayBytes } from './display-bytes.ts'

export type TransactionState = 'open' | 'committed' | 'aborted'

/** A stored record with its batch. */
export interface StoredRecord {
  readonly partition: number
  readonly batch: Buffer
  /** Position of the batch in its buffer. */
  readonly at: number
  readonly record: LogRecord
  /** Undefined for non-transactional records. */
  readonly transaction?: TransactionState | undefined
}

/** A record as the console displays it. */
export interface MessageRow {
  readonly partition: number
  readonly offset: number
  /** Milliseconds since the Unix epoch; -1 if absent. */
  readonly timestampMs: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly key: DisplayBytes
  readonly value: DisplayBytes
  readonly headers: readonly { readonly name: string; readonly value: DisplayBytes }[]
  readonly leaderEpoch: number
  readonly compression: string
  readonly producer?: { readonly id: number; readonly epoch: number; readonly sequence: number }
  readonly transaction?: TransactionState
  /** The type of a control record, such as COMMIT. */
  readonly control?: string
}

/** @param maxLength maximum number of bytes to display of the key, the value and each header */
export function messageRow(stored: StoredRecord, maxLength: number): MessageRow {
  const { partition, batch, at, record, transaction } = stored
  const id = producerId(batch, at)
  const isAppendTime = timestampType(batch, at) === TimestampType.LOG_APPEND_TIME
  return {
    partition,
    offset: record.offset,
    timestampMs: record.timestamp,
    timestampType: isAppendTime ? 'LogAppendTime' : 'CreateTime',
    key: displayBytes(record.key, maxLength),
    value: displayBytes(record.value, maxLength),
    headers: record.headers.map(({ key, value }) => {
      return { name: key, value: displayBytes(value, maxLength) }
    }),
    leaderEpoch: partitionLeaderEpoch(batch, at),
    compression: nameIn(CompressionType, compressionType(batch, at)).toLowerCase(),
    ...(id < 0
      ? {}
      : { producer: { id, epoch: producerEpoch(batch, at), sequence: record.sequence } }),
    ...(transaction === undefined ? {} : { transaction }),
    ...(isControl(batch, at)
      ? { control: nameIn(ControlRecordType, controlRecordType(record.key)) }
      : {}),
  }
}

/** Falls back to the number if the value has no name. */
const nameIn = (names: Readonly<Record<string, number>>, value: number): string =>
  Object.keys(names).find((name) => names[name] === value) ?? String(value)
