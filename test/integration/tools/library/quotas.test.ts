import { t } from '#tap'
import { Fixture } from '../../../support/broker-fixture.ts'

t.test('throttling uses system time even with a virtual clock', async (t) => {
  const config = { 'quota.window.num': '2', 'quota.window.size.seconds': '1' }
  const fixture = await Fixture.start(t, { clock: 'virtual', config })
  await fixture.createTopic('orders')
  const client = fixture.client()
  const entity = [{ entityType: 'user', entityName: null }]
  const ops = [{ key: 'producer_byte_rate', value: 400, remove: false }]
  await client.request('AlterClientQuotas', 1, { entries: [{ entity, ops }], validateOnly: false })
  let pauseMs = 0
  for (let sent = 0; pauseMs === 0 && sent < 10; sent++) {
    pauseMs = (await client.produce({ orders: [0] })).throttleTimeMs
  }
  t.ok(pauseMs > 0 && pauseMs < 1000)
  const sinceMs = performance.now()
  await client.request('ApiVersions', 3, {})
  t.ok(performance.now() - sinceMs > pauseMs - 50)
})

t.test('a user quota applies to clients authenticated as that user', async (t) => {
  const fixture = await Fixture.start(t, { users: { alice: 'secret', bob: 'secret' } })
  const login = async (user: string) => {
    const client = fixture.client()
    await client.request('SaslHandshake', 1, { mechanism: 'PLAIN' })
    await client.request('SaslAuthenticate', 2, { authBytes: Buffer.from(`\0${user}\0secret`) })
    return client
  }
  const [alice, bob] = [await login('alice'), await login('bob')]
  const entity = [{ entityType: 'user', entityName: 'alice' }]
  const ops = [{ key: 'request_percentage', value: 0.000_001, remove: false }]
  await bob.request('AlterClientQuotas', 1, { entries: [{ entity, ops }], validateOnly: false })
  t.equal((await alice.request('ApiVersions', 3, {})).throttleTimeMs, 1000)
  t.equal((await bob.request('ApiVersions', 3, {})).throttleTimeMs, 0)
})
