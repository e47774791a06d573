import { t } from '#tap'
import { startCluster } from '../../../../../src/index.ts'
import {
  type IsolatedBroker,
  IsolatedBrokers,
  MAX_ISOLATED_BROKERS,
} from '../../../../../src/tools/embedded/api/isolated-brokers.ts'
import { type Body, Fixture } from '../../../../support/broker-fixture.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const seed = { topics: { orders: { records: [{ value: 'seeded' }] } } }
const headers = { authorization: 'Bearer secret', 'content-type': 'application/json' }

async function call({ controlUrl }: Body, request: string, body?: object): Promise<Body> {
  const [method, path] = request.split(' ')
  const response = await fetch(controlUrl + path, { method, headers, body: JSON.stringify(body) })
  return (await response.json()) as Body
}
const isolate = (host: Body) => call(host, 'POST /isolated-brokers', {})
const values = async (broker: Body) =>
  (await call(broker, 'GET /topics/orders/records')).records.map(({ value }: Body) => value)

t.test('isolated brokers share options, the seed and the token, but no state', async (t) => {
  const { broker: host } = await Fixture.start(t, {
    seed,
    controlPort: 0,
    controlToken: 'secret',
    clock: 'virtual',
    schemaRegistry: true,
    directory: temporaryDirectory(t),
    config: { 'num.partitions': '3' },
  })
  await host.topic('orders').produce('of the host')
  const [one, other] = await Promise.all([isolate(host), isolate(host)])
  const clock = await call(other, 'GET /clock')
  await call(one, 'POST /topics/orders/records', { records: [{ value: 'own' }] })
  await call(one, 'POST /faults', { kind: 'down' })
  t.match(await call(one, 'POST /clock', { advance: '1s' }), { isVirtual: true })

  t.strictSame((await values(one)).sort(), ['own', 'seeded'])
  t.strictSame(await values(other), ['seeded'])
  t.strictSame(await call(other, 'GET /clock'), clock)
  t.match(await call(other, 'GET /health'), { bootstrapServers: other.bootstrapServers })
  t.equal((await call(other, 'POST /topics', { name: 'new' })).partitions.length, 3)
  t.not(one.schemaRegistryUrl, other.schemaRegistryUrl)
  t.equal((await fetch(`${one.controlUrl}/topics`)).status, 401)
  t.match((await isolate(other)).error.message, /isolated itself/)
  await call(one, 'POST /reset')
  t.strictSame(await values(one), ['seeded'])

  await call(host, `DELETE /isolated-brokers/${one.id}`)
  await t.rejects(values(one))
  t.strictSame(await call(host, 'GET /isolated-brokers'), { brokers: [other] })
  await host.close()
  await t.rejects(values(other))
})

t.test('the stop of an isolated broker fails if a fault never fired', async (t) => {
  const { broker: host } = await Fixture.start(t, { seed, controlPort: 0 })
  const [one, other] = await Promise.all([isolate(host), isolate(host)])
  await call(one, 'POST /faults', { kind: 'drop', api: 'Produce', topic: 'odrers' })
  t.match(await call(host, `DELETE /isolated-brokers/${one.id}`), {
    error: { code: 'TEST_WARNINGS', message: /odrers.* never fired/ },
  })
  await t.rejects(values(one))
  t.match(await call(host, `DELETE /isolated-brokers/${other.id}`), { done: true })
})

t.test('a cluster starts clusters', async (t) => {
  await using host = await startCluster({ brokers: 2, seed, controlPort: 0 })
  const copy = await isolate(host)
  t.equal(copy.bootstrapServers.split(',').length, 2)
  t.strictSame(await values(copy), ['seeded'])
})

t.test('ports are not reused, and the number of brokers is limited', async (t) => {
  let starts = 0
  const brokers = new IsolatedBrokers(async () => {
    const bootstrapServers = `localhost:${Math.max(2, ++starts)}`
    return {
      bootstrapServers,
      checkTests: async () => [],
      close: async () => {},
    } as unknown as IsolatedBroker
  })
  await brokers.stop(await brokers.start())
  const id = await brokers.start()
  t.equal(brokers.running.get(id)?.bootstrapServers, 'localhost:3')
  const rest = Array.from({ length: MAX_ISOLATED_BROKERS - 1 }, () => brokers.start())
  await t.rejects(brokers.start(), /256 are running, which is the limit/)
  await Promise.all([...rest, brokers.stop(id)])
  await t.resolves(brokers.start())
})
