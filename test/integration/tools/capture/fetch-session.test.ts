import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import type { ExchangeDetail } from '../../../../src/tools/capture/views.ts'
import { assertMatch } from '../../../support/assert-match.ts'

t.test('looks up a fetch session that started before recording in its broker', async (t) => {
  const seed = { topics: { orders: { records: [{ value: 'a' }] } } }
  const broker = await startBroker({ controlPort: 0, seed })
  t.teardown(() => broker.close())
  const request = async (method: string, path: string, body?: object) => {
    const headers = { 'content-type': 'application/json' }
    const sent = body === undefined ? {} : { headers, body: JSON.stringify(body) }
    const response = await fetch(`${broker.controlUrl}/console/api/${path}`, { method, ...sent })
    return (await response.json()) as ExchangeDetail
  }
  const sendFetch = (body: object) =>
    request('POST', 'requests', {
      api: 'Fetch',
      version: 12,
      body: { maxWaitMs: 0, minBytes: 1, topics: [], forgottenTopicsData: [], ...body },
    })

  const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }]
  const first = await sendFetch({ sessionEpoch: 0, topics: [{ topic: 'orders', partitions }] })
  const parts = first.response!.explanation!.parts
  const sessionId = parts.find(({ path }) => path === 'sessionId')!.value
  await request('DELETE', 'exchanges')
  const next = await sendFetch({ sessionId, sessionEpoch: 1 })
  t.equal(
    next.story.text,
    'samsa-console fetches orders-0 from offset 1: no new records, the high watermark is 1',
  )
  const unknownSession = await sendFetch({ sessionId: 1, sessionEpoch: 1 })
  assertMatch(t, unknownSession.story, {
    tone: 'bad',
    causes: [/session/, /^Typical for FETCH_SESSION_ID_NOT_FOUND/],
  })
})
