import { isDeepStrictEqual } from 'node:util'
import {
  baseOffset,
  baseSequence,
  isControl,
  isTransactional,
  nextOffset,
  partitionLeaderEpoch,
  producerEpoch,
  producerId,
} from '../../../../src/protocol/records/index.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { describeBatch, recordsIn } from './batch.ts'
import type { PartitionHistory } from './partition-history.ts'

/** The header fields that compaction preserves. */
const STABLE_FIELDS = [
  baseOffset,
  nextOffset,
  partitionLeaderEpoch,
  producerId,
  producerEpoch,
  baseSequence,
  isTransactional,
  isControl,
]

/**
 * Checks that `batches` hold the committed records in `[from, to)`, in order. Only records that
 * compaction may have removed can be missing.
 *
 * @param source the replica or response that the batches come from
 */
export function checkRecords(
  history: PartitionHistory,
  batches: readonly Buffer[],
  { from, to }: { readonly from: number; readonly to: number },
  source: string,
): void {
  let next = from
  const skipTo = (offset: number): void => {
    for (; next < offset; next++) {
      assertInvariant('no committed record is lost', history.isCompactable(next), () => {
        return `${source} lacks offset ${next}`
      })
    }
  }
  for (const batch of batches) {
    const original = history.entries[baseOffset(batch, 0)]?.batch
    const agree = (condition: boolean): void =>
      assertInvariant('replicas agree below the high watermark', condition, () => {
        const expected = original === undefined ? 'nothing' : describeBatch(original)
        return `${source} has ${describeBatch(batch)} at ${next}, but ${expected} was committed`
      })
    agree(original !== undefined && nextOffset(batch, 0) > next)
    skipTo(baseOffset(batch, 0))
    if (batch.equals(original!)) {
      next = nextOffset(batch, 0)
      continue
    }
    agree(STABLE_FIELDS.every((field) => field(batch, 0) === field(original!, 0)))
    for (const record of recordsIn(batch)) {
      agree(isDeepStrictEqual(record, history.entries[record.offset]?.record))
      skipTo(record.offset)
      next = Math.max(next, record.offset + 1)
    }
    skipTo(nextOffset(batch, 0))
  }
  skipTo(to)
}
