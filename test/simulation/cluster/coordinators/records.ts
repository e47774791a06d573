import type { BrokerServices } from '../../../../src/broker/services.ts'
import { OFFSETS_TOPIC } from '../../../../src/coordinator/group/offsets-topic.ts'
import { partitionForKey } from '../../../../src/coordinator/partition-for-key.ts'
import {
  type CoordinatorRecord,
  type CoordinatorRecordTypes,
  decodeCoordinatorRecord,
} from '../../../../src/coordinator/runtime/record.ts'
import { isControl } from '../../../../src/protocol/records/index.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import { recordsIn } from '../model/batch.ts'

export interface StoredRecord extends CoordinatorRecord {
  readonly offset: number
}

/** Decodes a batch of a coordinator's topic. A transaction marker has no such records. */
export function decodeBatch(types: CoordinatorRecordTypes, batch: Buffer): StoredRecord[] {
  if (isControl(batch, 0)) return []
  return recordsIn(batch).map(({ key, value, offset }) => ({
    ...decodeCoordinatorRecord(types, { key: key!, value })!,
    offset,
  }))
}

/** Returns a broker's replica of the `__consumer_offsets` partition that stores a group. */
export function groupLog({ logs, config }: BrokerServices, groupId: string): Log | undefined {
  const partitions = config.current.get('offsets.topic.num.partitions')
  return logs.log(OFFSETS_TOPIC, partitionForKey(groupId, partitions))
}
