import { t } from '#tap'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'

t.test('a failed broker rejects changes, and a reset recovers it', async (t) => {
  const control = await ControlFixture.start(t)
  await control.post('/topics', { name: 'orders' })
  await control.fixture.initTransactions('t')
  await control.post('/faults', { kind: 'diskFull' })
  const changes: [method: string, path: string, body?: unknown][] = [
    // The first change hits the full disk while it waits for its write.
    ['POST', '/topics', { name: 'more' }],
    ['POST', '/topics/new/records', { records: [{ value: 'x' }] }],
    ['DELETE', '/topics/orders'],
    ['PUT', '/groups/g/offsets', { offsets: { orders: 0 } }],
    ['POST', '/transactions/t/fence'],
    ['POST', '/seed', { topics: { more: {} } }],
    ['POST', '/snapshots'],
  ]
  for (const [method, path, body] of changes) {
    t.match(
      await control.request(method, path, body),
      { status: 503, body: { error: { code: 'BROKER_FAILED' } } },
      `${method} ${path}`,
    )
  }
  await control.post('/reset')
  t.match(await control.get('/health'), { status: 'ok' })
  t.strictSame(await control.get('/faults'), { faults: [] })
  await control.post('/topics/orders/records', { records: [{ value: 'x' }] })
})

t.test('health reports an outage', async (t) => {
  const control = await ControlFixture.start(t)
  for (const kind of ['down', 'fenceBroker']) {
    const { id } = await control.post('/faults', { kind })
    t.match(await control.request('GET', '/health'), {
      status: 503,
      body: {
        error: {
          code: 'BROKER_DOWN',
          message: `The broker is unavailable because of fault ${id} (${kind})`,
        },
      },
    })
    await control.request('DELETE', `/faults/${id}`)
    t.match(await control.get('/health'), { status: 'ok' })
  }
})
