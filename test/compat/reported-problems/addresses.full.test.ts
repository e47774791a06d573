import { connect } from 'node:net'
import type { ISocketFactory } from 'kafkajs'
import { t } from '#tap'
import { assertMatch, containing } from '../../support/assert-match.ts'
import { errorOf } from '../../support/clients/kafkajs.ts'
import { hasIpv6 } from '../../support/loopback.ts'
import { ClientFixture, ForwardedPort, send } from './clients.ts'

const CLOSED_ADDRESS = '127.0.0.1:1'

/** As on a machine where `localhost` is ::1 first. */
const ipv6First: ISocketFactory = ({ host, port, onConnect }) =>
  connect({ host: host === 'localhost' ? '::1' : host, port }, onConnect)

const portOf = (address: string): number => Number(address.split(':').at(-1))

t.test('behind a forwarded port, clients get an unreachable address', async (t) => {
  const fixture = await ClientFixture.start(t)
  const { broker } = fixture
  const port = portOf(broker.bootstrapServers)
  const forwarded = await ForwardedPort.to(t, port)
  const through = fixture.kafka({ brokers: [forwarded.address], retry: { retries: 0 } })

  await t.test('the symptom can be reproduced', async (t) => {
    broker.advertise(CLOSED_ADDRESS)
    const sent = async () => send(await fixture.producer(through), 'orders', 'a')
    const { message } = await errorOf(sent())
    t.match(message, containing(`ECONNREFUSED ${CLOSED_ADDRESS}`))
  })

  await t.test('advertise() changes the address after startup', async (t) => {
    broker.advertise(forwarded.address)
    t.equal(broker.bootstrapServers, forwarded.address)
    const kafka = fixture.kafka()
    const collector = await fixture.consume('orders', { fromBeginning: true, kafka })
    await send(await fixture.producer(kafka), 'orders', 'b')
    await collector.until('b')
    t.ok(forwarded.connections >= 2)
  })

  await t.test('the change can be undone', async (t) => {
    broker.advertise(null)
    t.equal(broker.bootstrapServers, `127.0.0.1:${port}`)
  })
})

t.test('by default, the broker advertises the address that the client connected to', async (t) => {
  const fixture = await ClientFixture.start(t)
  const port = portOf(fixture.broker.bootstrapServers)
  const admin = await fixture.admin(fixture.kafka({ brokers: [`127.0.0.1:${port}`] }))
  assertMatch(t, (await admin.describeCluster()).brokers, [{ host: '127.0.0.1', port }])
  if (!hasIpv6) return t.pass('IPv6', { skip: 'this machine has no ::1' })
  const kafka = fixture.kafka({ brokers: [`localhost:${port}`], socketFactory: ipv6First })
  const other = await fixture.admin(kafka)
  assertMatch(t, (await other.describeCluster()).brokers, [{ host: '::1', port }])
})

t.test(
  'localhost is ::1 for the client and 127.0.0.1 for the broker',
  { skip: !hasIpv6 && 'this machine has no ::1' },
  async (t) => {
    await t.test('the symptom can be reproduced', async (t) => {
      const fixture = await ClientFixture.start(t, {
        config: { listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://localhost:9093' },
      })
      const port = portOf(fixture.broker.bootstrapServers)
      const kafka = fixture.kafka({
        brokers: [`localhost:${port}`],
        socketFactory: ipv6First,
        retry: { retries: 0 },
      })
      const { message } = await errorOf(kafka.admin().connect())
      t.match(message, /ECONNREFUSED|Connection/)
    })

    await t.test('samsa listens on both addresses', async (t) => {
      const fixture = await ClientFixture.start(t)
      const port = portOf(fixture.broker.bootstrapServers)
      for (const more of [{}, { socketFactory: ipv6First }]) {
        const kafka = fixture.kafka({ brokers: [`localhost:${port}`], ...more })
        await send(await fixture.producer(kafka), 'orders', 'a')
      }
      t.equal(await fixture.broker.topic('orders').count(), 2)
      const connections = fixture.broker.journal.entries({ api: 'Produce' })
      assertMatch(t, connections, [
        { connection: /^127\.0\.0\.1:/ },
        { connection: /^::1:|^\[::1\]:/ },
      ])
    })
  },
)
