// The two bugs of kafkajs 2.2.4 that lose acknowledged records, and the workarounds of the manual.

import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { type RunningBrokers, startBroker, startCluster } from '../../../src/index.ts'
import { producerOf } from '../../support/clients/kafkajs.ts'
import { until } from '../../support/until.ts'

const seed = { topics: { orders: { partitions: 3 } } }
const NOT_REPEATED = /Rejected writes that were not repeated:\n.*client shop.*`orders-0`/
const DISCARDED = /1 record for `orders-0` from client shop.*new producer/

/** After a timeout, kafkajs would refresh its metadata before it sends. */
const clientOf = ({ clients }: RunningBrokers): Kafka =>
  new Kafka({
    ...clients.kafkajs('shop'),
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { retries: 10, initialRetryTime: 50 },
  })

const storedValues = async (brokers: RunningBrokers): Promise<string[]> =>
  (await brokers.topic('orders').records()).map(({ value }) => `${value}`)

for (const usesWorkaround of [false, true]) {
  const variant = usesWorkaround ? 'with the workaround' : 'without the workaround'

  t.test(`a leader moves, ${variant}`, async (t) => {
    const config = { 'broker.session.timeout.ms': '30000' }
    const cluster = await startCluster({ profile: 'fast', brokers: 3, config, seed })
    t.teardown(() => cluster.close())
    const producer = producerOf(clientOf(cluster))
    const send = (name: string) => {
      const all = [0, 1, 2].map((partition) => ({ partition, value: `${name}${partition}` }))
      const sends = usesWorkaround ? all.map((message) => [message]) : [all]
      return Promise.all(sends.map((messages) => producer.send({ topic: 'orders', messages })))
    }
    await producer.connect()
    await send('before')
    const leader = await cluster.waitForLeader('orders')
    await leader.stop()
    await leader.start()
    await cluster.waitForInSync('orders')
    // The bug needs the other brokers' responses before the retry.
    const after = cluster.journal.lastNumber
    const held = cluster.faults.breakpoint('Produce', 'after', { broker: leader.nodeId }).once()
    const sending = send('after')
    await held.waitForHits()
    await until(() => {
      const entries = cluster.journal.entries({ api: 'Produce', after })
      return entries.filter(({ outcome }) => outcome === 'answered').length === 2
    })
    held.resume()
    await sending
    await producer.disconnect()

    t.equal((await storedValues(cluster)).includes('after0'), usesWorkaround)
    if (usesWorkaround) t.notMatch(await cluster.report(), NOT_REPEATED)
    else await until(async () => NOT_REPEATED.test(await cluster.report()), 'the note')
  })

  t.test(`a send fails after its append, ${variant}`, async (t) => {
    const broker = await startBroker({ profile: 'fast', seed })
    t.teardown(() => broker.close())
    const record = (value: string) => ({ topic: 'orders', messages: [{ partition: 0, value }] })
    const connect = async () => {
      const options = { transactionalId: 'billing', maxInFlightRequests: 1, retry: { retries: 2 } }
      const producer = producerOf(clientOf(broker), options)
      t.teardown(() => producer.disconnect())
      await producer.connect()
      return producer
    }
    const producer = await connect()
    const failed = await producer.transaction()
    const fault = broker.faults.disconnect('Produce', 'after')
    await t.rejects(failed.send(record('aborted')))
    await fault.stop()
    await failed.abort()
    const next = await (usesWorkaround ? await connect() : producer).transaction()
    await next.send(record('committed'))
    await next.commit()

    const written = await broker.topic('orders').records({ isolation: 'read_uncommitted' })
    t.equal(written.at(-1)!.value!.toString(), usesWorkaround ? 'committed' : 'aborted')
    t.equal(DISCARDED.test(await broker.report()), !usesWorkaround)
  })
}
