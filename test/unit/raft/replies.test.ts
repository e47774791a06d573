import t from 'tap'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.js'
import type { FetchResponse, RaftResponse } from '../../../src/raft/core/messages.js'
import { buildDataBatch } from '../../../src/raft/records.js'
import { Replies } from '../../../src/raft/replies.js'
import type { Snapshots } from '../../../src/raft/snapshots.js'
import type { RaftLog } from '../../../src/raft/storage.js'
import { assertMatch } from '../../support/assert-match.js'
import { fetched } from '../../support/raft/core/replica-fixture.js'

const entry = buildDataBatch([Buffer.from('a')], { baseOffset: 5, epoch: 1, timestampMs: 0 })

/** Answers a fetch from a log that holds the offsets 5 to 9, whose replica is in epoch 1 by then. */
async function answer(
  fromOffset: number,
  promised: Partial<FetchResponse> = {},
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
    replies.sendEntries({ type: 'replyWithEntries', response: fetched(promised), ...effect })
  })
  return (await response) as FetchResponse
}

t.test('a fetch response contains the entries', async (t) => {
  assertMatch(t, (await answer(5)).batches, [{ baseOffset: 5, endOffset: 6, epoch: 1 }])
})

t.test('deleted or truncated entries are not sent', async (t) => {
  t.strictSame((await answer(4)).batches, [])
  t.strictSame((await answer(11)).batches, [])
})

t.test('entries that a snapshot replaces during the read do not fail the replica', async (t) => {
  const read = () => Promise.reject(new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE))
  t.strictSame((await answer(5, {}, read)).batches, [])
})

t.test('entries read in an earlier epoch are not sent', async (t) => {
  t.strictSame((await answer(5, { epoch: 0 })).batches, [])
})
