import { isControl, isTransactional, producerId } from '../../../protocol/records/batch.ts'
import { ControlRecordType, controlRecordType } from '../../../protocol/records/control-records.ts'
import { recordsOf } from '../../../protocol/records/index.ts'
import { ignoreDamage, type OffsetRange } from './fetched-records.ts'
import { PartitionScan } from './partition-scan.ts'
import type { Leaders } from './shared-fetch.ts'

/**
 * Tests whether a range that starts with an open transaction has a committed record.
 * @returns true also if the leader does not return the whole range
 * @throws KafkaError
 */
export async function hasCommittedRecord(
  brokers: Leaders,
  range: OffsetRange,
  topicId: string | undefined,
): Promise<boolean> {
  const options = { isolation: 'read_uncommitted', topicId, onDamage: ignoreDamage } as const
  const scan = new PartitionScan(brokers, range, { ...options, sharesRequests: true })
  const openProducers = new Set<number>()
  for await (const fetched of scan.responses()) {
    for (const [batch, at] of fetched.batches()) {
      if (!isTransactional(batch, at)) return true
      if (!isControl(batch, at)) openProducers.add(producerId(batch, at))
      else if (openProducers.delete(producerId(batch, at)) && isCommit(batch, at)) return true
    }
  }
  return scan.offset < range.to
}

function isCommit(batch: Buffer, at: number): boolean {
  const [marker] = recordsOf(batch, at)
  return marker !== undefined && controlRecordType(marker.key) === ControlRecordType.COMMIT
}
