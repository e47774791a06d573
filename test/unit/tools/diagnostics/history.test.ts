import { t } from '#tap'
import type { RequestContext } from '../../../../src/network/handler.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import type { FetchRequest } from '../../../../src/protocol/schema/fetch.ts'
import { ruleOf } from '../../../../src/tools/diagnostics/diagnosis/checks/error-rules.ts'
import { ConnectionHistory } from '../../../../src/tools/diagnostics/history/connection-history.ts'
import {
  failuresIn,
  RecentFailures,
  SERIES_GAP_MS,
} from '../../../../src/tools/diagnostics/history/failures.ts'
import { DEFAULT_TRACKING } from '../../../../src/tools/diagnostics/history/fetch-tracker.ts'
import { MemberHistories } from '../../../../src/tools/diagnostics/history/member-history.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'

const failuresOf = (apiKey: ApiKey, request: object, response: object) =>
  failuresIn({ apiKey, principal: 'User:a' } as RequestContext, request, response)
const range = (length: number): number[] => Array.from({ length }, (_, i) => i)

t.test('a response adds at most 10 failures, with texts of at most 300 characters', async (t) => {
  const topics = range(11).map((i) => ({
    name: `t${i}`.padEnd(301, 'x'),
    errorCode: ErrorCode.INVALID_CONFIG,
  }))
  const failures = failuresOf(ApiKey.CreateTopics, {}, { topics })
  t.equal(failures.length, 10)
  t.equal(failures[0]!.topic!.length, 300)
  t.strictSame(failuresOf(ApiKey.CreateTopics, { validateOnly: true }, { topics }), [])
})

t.test('a failure does not retain a message, which can quote data', async (t) => {
  const recordErrors = [{ batchIndexErrorMessage: 'Schema validation failed: secret' }]
  const response = { errorCode: ErrorCode.INVALID_RECORD, errorMessage: 'secret', recordErrors }
  const failures = failuresOf(ApiKey.Produce, { topicData: [] }, response)
  t.equal(failures.length, 1)
  t.notMatch(JSON.stringify(failures), /secret/)
})

t.test('a pause or a success ends a series of failures', async (t) => {
  const failures = new RecentFailures()
  const connection = Object.assign(new ConnectionHistory(1, newPeer(), 0), {
    lastApiKey: ApiKey.Fetch,
  })
  const failAt = (nowMs: number) => {
    connection.lastMs = nowMs
    failures.add(connection, { topic: 't' })
    return failures.all[0]
  }
  failAt(0)
  t.match(failAt(2000), { count: 2, sinceMs: 0, isRetry: false })
  t.match(failAt(2100), { count: 3, sinceMs: 0, isRetry: true })
  connection.succeededMs[ApiKey.Fetch] = 2200
  t.match(failAt(2300), { sinceMs: 2300 })
  t.match(failAt(2300 + SERIES_GAP_MS), { sinceMs: 2300 + SERIES_GAP_MS })
})

t.test("a connection's history follows its fetch session, within limits", async (t) => {
  const connection = new ConnectionHistory(1, newPeer(), 0)
  const fetch = (sessionEpoch: number, added: number[], forgotten: number[] = []) => {
    const topics = [
      {
        topic: 't',
        topicId: ZERO_UUID,
        partitions: added.map((partition) => ({ partition, fetchOffset: 0 })),
      },
    ]
    const forgottenTopicsData = [{ topic: 't', partitions: forgotten }]
    connection.fetches.requested(
      { sessionEpoch, topics, forgottenTopicsData } as unknown as FetchRequest,
      DEFAULT_TRACKING,
    )
    return connection.reads.filter((each) => each.isFetched).map((each) => each.partition)
  }
  t.strictSame(fetch(0, [0, 1]), [0, 1])
  t.strictSame(fetch(1, [2], [0, 9]), [1, 2])
  t.strictSame(fetch(0, [0]), [0])
  t.equal(fetch(0, range(501)).length, 500)
  for (const i of range(101)) {
    connection.addMember(`g${i}`, `m${i}`)
    connection.addWrite(`t${i}`, 0, Buffer.alloc(1))
  }
  const { groupIds, memberIds, writes } = connection
  t.strictSame([groupIds.size, memberIds.size, writes.size], [100, 100, 100])
})

t.test('codes select the rule of a failure, whatever its text', async (t) => {
  t.equal(ruleOf({ refusal: 'sasl-required', detail: 'reworded' }), 'sasl-required')
  t.equal(ruleOf({ refusal: 'tls-handshake-abandoned' }), 'tls-handshake-failed')
  t.equal(ruleOf({ detail: 'the session of User:acks=0 expired' }), 'invalid-request')
  t.equal(ruleOf({ api: 'CreatePartitions', error: 'INVALID_PARTITIONS' }), undefined)
})

t.test('a session that continues after OFFSET_OUT_OF_RANGE has a run again', async (t) => {
  const { fetches } = new ConnectionHistory(1, newPeer(), 0)
  const topic = { topic: 't', topicId: ZERO_UUID }
  const fetch = (sessionEpoch: number, topics: object[]) =>
    fetches.requested({ sessionEpoch, topics, forgottenTopicsData: [] } as never, DEFAULT_TRACKING)
  fetch(0, [{ ...topic, partitions: [{ partition: 0, fetchOffset: 3 }] }])
  const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }]
  fetches.responded({ responses: [{ ...topic, partitions }] } as never, 0)
  t.equal(fetches.position('t', 0)!.runs.length, 0)
  fetch(1, [])
  t.equal(fetches.position('t', 0)!.runs[0]?.from, 3)
})

t.test('the heartbeat of a member whose join was not recorded is ignored', async (t) => {
  const members = new MemberHistories()
  const connection = new ConnectionHistory(1, newPeer(), 0)
  connection.lastApiKey = ApiKey.Heartbeat
  members.add(connection, { groupId: 'connect', memberId: 'worker' }, {})
  t.strictSame([members.all, connection.groupIds.size], [[], 0])
})
