import { t } from '#tap'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import type { FetchResponse, RaftResponse } from '../../../src/raft/core/messages.ts'
import { buildDataBatch } from '../../../src/raft/records.ts'
import { Replies } from '../../../src/raft/replies.ts'
import type { Snapshots } from '../../../src/raft/snapshots.ts'
import type { RaftLog } from '../../../src/raft/storage.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { fetchResponse } from '../../support/raft/core/replica-fixture.ts'

const entry = buildDataBatch([Buffer.from('a')], { baseOffset: 5, epoch: 1, timestampMs: 0 })

/** Returns the Fetch response of a replica in epoch 1 whose log holds offsets 5 to 9. */
async function fetchFrom(
  fromOffset: number,
  fields: Partial<FetchResponse> = {},
  read = async () => entry,
) {
  const log = { startOffset: 5, endOffset: 10, read } as unknown as RaftLog
  const fail = (error: unknown) => {
    throw error
  }
  const replies = new Replies(log, {} as Snapshots, { epoch: () => 1, fail })
  const response = new Promise<RaftResponse>((resolve) => {
    const token = replies.register(resolve)
    const effect = { token, fromOffset, upToOffset: 10, maxBytes: 100 }
    replies.sendEntries({ type: 'replyWithEntries', response: fetchResponse(fields), ...effect })
  })
  return (await response) as FetchResponse
}

t.test('a fetch response contains the entries', async (t) => {
  assertMatch(t, (await fetchFrom(5)).batches, [{ baseOffset: 5, endOffset: 6, epoch: 1 }])
})

t.test('deleted or truncated entries are not sent', async (t) => {
  t.strictSame((await fetchFrom(4)).batches, [])
  t.strictSame((await fetchFrom(11)).batches, [])
})

t.test('entries that a snapshot replaces during the read do not fail the replica', async (t) => {
  const read = () => Promise.reject(new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE))
  t.strictSame((await fetchFrom(5, {}, read)).batches, [])
})

t.test('entries read in an earlier epoch are not sent', async (t) => {
  t.strictSame((await fetchFrom(5, { epoch: 0 })).batches, [])
})
