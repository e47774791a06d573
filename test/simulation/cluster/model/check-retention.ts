import { baseOffset } from '../../../../src/protocol/records/index.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import type { PartitionHistory } from './partition-history.ts'

/**
 * Checks a log start offset that has just passed `history.deletableEnd`. Each deleted record must be
 * older than `retention.ms`, or be followed by at least `retention.bytes`.
 *
 * @param nowMs the time on the broker's clock
 */
export function checkRetention(
  history: PartitionHistory,
  { config, logStartOffset, size }: Log,
  nowMs: number,
  source: string,
): void {
  const { retentionMs, retentionBytes } = config
  const allow = (condition: boolean, offset: number): void =>
    assertInvariant('only retention and DeleteRecords move the log start offset', condition, () => {
      return `${source} starts at ${logStartOffset}, but must retain offset ${offset}`
    })
  allow(logStartOffset <= history.endOffset, history.endOffset)
  let bytesAfter = size
  for (let offset = logStartOffset - 1; offset >= history.deletableEnd; offset--) {
    const { record, batch } = history.entries[offset]!
    const isExpired = retentionMs >= 0 && nowMs - record.timestamp > retentionMs
    const isExcess = retentionBytes >= 0 && bytesAfter >= retentionBytes
    allow(config.delete && (isExpired || isExcess || history.isCompactable(offset)), offset)
    if (offset === baseOffset(batch, 0)) bytesAfter += batch.length
  }
}
