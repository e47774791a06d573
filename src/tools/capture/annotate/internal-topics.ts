import type { AnyMessage } from '../../../protocol/codec/message.ts'
import { METADATA_TOPIC } from '../../../protocol/metadata-topic.ts'
import {
  groupRecords,
  metadataRecords,
  shareStateRecords,
  transactionRecords,
} from '../../../protocol/record-types.ts'
import { ControlRecordType } from '../../../protocol/records/control-records.ts'
import * as control from '../../../protocol/schema/control-records.ts'
import * as remoteLog from '../../../protocol/schema/remote-log-records.ts'
import type { BatchOutline, Content, CoordinatorRecordTypes } from './content.ts'

/** The structure of the keys and values in a batch. */
interface RecordContents {
  readonly key?: Content
  /** The structure of a value depends on its key. */
  value(key: Buffer | null): Content | undefined
}

const UNKNOWN: RecordContents = { value: () => undefined }

const controlMessages = new Map<number, AnyMessage>([
  [ControlRecordType.LEADER_CHANGE, control.LeaderChangeMessage],
  [ControlRecordType.SNAPSHOT_HEADER, control.SnapshotHeaderRecord],
  [ControlRecordType.SNAPSHOT_FOOTER, control.SnapshotFooterRecord],
  [ControlRecordType.KRAFT_VERSION, control.KRaftVersionRecord],
  [ControlRecordType.KRAFT_VOTERS, control.VotersRecord],
])

const CONTROL: RecordContents = {
  key: { kind: 'versioned', message: control.ControlRecordTypeSchema, isCertain: true },
  value(key) {
    const type = key === null || key.length < 4 ? -1 : key.readInt16BE(2)
    if (type === ControlRecordType.ABORT || type === ControlRecordType.COMMIT) {
      return { kind: 'versioned', message: control.EndTxnMarker, isCertain: true }
    }
    const message = controlMessages.get(type)
    return message && { kind: 'own version', message }
  },
}

const byTopic = new Map<string, RecordContents>([
  ['__consumer_offsets', coordinatorContents(groupRecords)],
  ['__transaction_state', coordinatorContents(transactionRecords)],
  ['__share_group_state', coordinatorContents(shareStateRecords)],
  [METADATA_TOPIC, numberedContents(metadataRecords, true)],
  [
    '__remote_log_metadata',
    numberedContents(new Map(Object.values(remoteLog).map((each) => [each.key, each])), false),
  ],
])

/** Returns the structure of control records and of the records in internal topics. */
export function recordContents({
  isControl,
  topic,
}: Pick<BatchOutline, 'isControl' | 'topic'>): RecordContents {
  if (isControl) return CONTROL
  return (topic === undefined ? undefined : byTopic.get(topic)) ?? UNKNOWN
}

function coordinatorContents(types: CoordinatorRecordTypes): RecordContents {
  return {
    key: { kind: 'coordinator key', types },
    value(key) {
      const type = key === null || key.length < 2 ? undefined : types.get(key.readInt16BE())
      return type && { kind: 'versioned', message: type.value, isCertain: true }
    },
  }
}

function numberedContents(
  types: ReadonlyMap<number, AnyMessage>,
  isFramed: boolean,
): RecordContents {
  return { value: () => ({ kind: 'numbered', types, isFramed }) }
}
