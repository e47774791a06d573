import { t } from '#tap'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'
import { RawClient, requestFrame } from '../../../../support/network/server-fixture.ts'
import type { Teardown } from '../../../../support/teardown.ts'

const EXCHANGES = '/console/api/exchanges'

async function start(t: Teardown) {
  const control = await ControlFixture.start(t, { seed: { topics: { orders: {} } } })
  const [, port] = control.broker.bootstrapServers.split(':')
  const client = await RawClient.connect(Number(port))
  t.teardown(() => client.close())
  return { control, client }
}

const metadata = (id: number, topic: string) =>
  requestFrame(ApiKey.Metadata, 12, id, { topics: [{ name: topic }] })

t.test('streams captured requests and returns their details', async (t) => {
  const { control, client } = await start(t)
  client.send(metadata(1, 'orders'))
  await client.waitForResponses(1)
  const { revision, exchanges } = await control.get(EXCHANGES)
  assertMatch(
    t,
    exchanges,
    [{ correlationId: 1 }],
    'requests are captured before the console is opened',
  )
  const longPoll = control.get(`${EXCHANGES}?after=${revision}&waitMs=20000&filter=topic:orders`)
  client.send(metadata(2, 'orders'))
  const [seen] = (await longPoll).exchanges
  assertMatch(t, seen, { api: 'Metadata', correlationId: 2, clientId: 'test', topics: ['orders'] })
  const { topics } = await control.get(`${EXCHANGES}/${seen.number}`).then(({ body }) => body)
  assertMatch(t, topics, [{ name: 'orders' }])
  const detail = await control.get(`${EXCHANGES}/${seen.number}`)
  t.match(detail.request, { explanation: { api: 'Metadata', version: 12 } })
  t.match(detail.response, { explanation: { headerVersion: 1 } })
  t.equal(Buffer.from(detail.response.bytes, 'base64').length, detail.responseBytes)
  await control.broker.restart()
  const reconnected = await RawClient.connect(Number(control.broker.bootstrapServers.split(':')[1]))
  t.teardown(() => reconnected.close())
  reconnected.send(metadata(3, 'orders'))
  await reconnected.waitForResponses(1)
  assertMatch(t, (await control.get(`${EXCHANGES}?limit=1`)).exchanges, [{ correlationId: 3 }])
  await control.request('DELETE', EXCHANGES)
  t.strictSame((await control.get(EXCHANGES)).exchanges, [])
  t.match(await control.request('GET', `${EXCHANGES}/1`), { status: 404 })
  t.match(await control.request('GET', `${EXCHANGES}?filter=colour:red`), {
    status: 400,
    body: { error: { message: /NAME:VALUE.*api, client/ } },
  })
})

t.test('sends and resends composed requests', async (t) => {
  const { control } = await start(t)
  const send = (body: object) => control.request('POST', '/console/api/requests', body)
  const composed = { api: 'Metadata', version: 12, body: { topics: [{ name: 'orders' }] } }
  const { body: response } = await send(composed)
  assertMatch(t, response, {
    outcome: 'answered',
    clientId: 'samsa-console',
    errors: [],
    number: 0,
  })
  const { body: same } = await send({ ...composed, body: response.body })
  t.equal(same.request.bytes, response.request.bytes)
  const { body: bytes } = await send({ bytes: response.request.bytes })
  t.equal(bytes.response.length, response.response.length)
  const { body: broken } = await send({ bytes: Buffer.from('0003000c00000001').toString('base64') })
  t.match(broken, { outcome: 'closed', response: null })
  const truncated = Buffer.from(response.request.bytes, 'base64').subarray(0, -4).toString('base64')
  t.match((await send({ bytes: truncated })).body, { refusal: /Metadata/, response: null })
  t.match(await send({ ...composed, body: { topicz: [] } }), {
    status: 400,
    body: { error: { message: /no field topicz; valid fields: topics/ } },
  })
  t.match(await send({ ...composed, version: 99 }), { status: 400 })
  t.match(await send({ ...composed, broker: 99 }), { status: 409 })
  const { exchanges } = await control.get(`${EXCHANGES}?filter=client:samsa-console`)
  t.equal(exchanges.length, 4)
})

t.test('saves and reopens a capture', async (t) => {
  const { control, client } = await start(t)
  await control.get(EXCHANGES)
  client.send(metadata(1, 'orders'), metadata(2, 'letters'))
  await client.waitForResponses(2)
  const saved = await fetch(new URL(`${EXCHANGES}.pcapng?filter=topic:letters`, control.url))
  const base64 = Buffer.from(await saved.arrayBuffer()).toString('base64')
  const opened = await control.post(`${EXCHANGES}/open`, { base64 })
  assertMatch(t, opened, { exchanges: 1, notes: [] })
  const { exchanges } = await control.get(`${EXCHANGES}?file=${opened.file}`)
  assertMatch(t, exchanges, [{ correlationId: 2, topics: ['letters'] }])
  const detail = await control.get(`${EXCHANGES}/1?file=${opened.file}`)
  t.equal(detail.response.explanation.api, 'Metadata')
  t.match(await control.request('POST', `${EXCHANGES}/open`, { base64: 'abcd'.repeat(20) }), {
    status: 400,
    body: { error: { message: /neither pcap nor pcapng/ } },
  })
  t.match(await control.request('GET', `${EXCHANGES}?file=99`), { status: 404 })
})
