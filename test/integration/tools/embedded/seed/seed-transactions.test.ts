import { t } from '#tap'
import { startBroker, startCluster } from '../../../../../src/index.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import type { Body } from '../../../../support/broker-fixture.ts'

const records = [
  { value: 'a' },
  { value: 'b', transaction: 'aborted' },
  { value: 'c', transaction: 'aborted' },
  { value: 'd', transaction: 'committed' },
  { value: 'e' },
  { value: 'f', transaction: 'open' },
] as const
const seed = { topics: { orders: { records } } }

/** Returns the values that a `read_committed` and a `read_uncommitted` consumer receive. */
async function visible(broker: Body): Promise<string[]> {
  const read = async (isolation: string) =>
    (await broker.topic('orders').records({ isolation })).map(({ value }: Body) => value).join('')
  return [await read('read_committed'), await read('read_uncommitted')]
}

for (const start of [startBroker, startCluster]) {
  t.test(`${start.name} seeds transactions, and a reset restores them`, async (t) => {
    await using broker = await start({ seed, controlPort: 0 })
    t.strictSame(await visible(broker), ['ade', 'abcdef'])
    await broker.topic('orders').produce('g')
    t.equal((await visible(broker))[0], 'ade', 'the open transaction holds back later records')
    await broker.faults.fenceProducer('samsa-seed-orders')
    t.strictSame(await visible(broker), ['adeg', 'abcdefg'])
    for (const keepTopics of [false, true]) {
      const url = `${broker.controlUrl}/reset?keepTopics=${keepTopics}`
      t.equal((await fetch(url, { method: 'POST' })).status, 200)
      t.strictSame(await visible(broker), ['ade', 'abcdef'])
      const open = (await broker.transactions()).filter(({ state }) => state === 'Ongoing')
      assertMatch(t, open, [{ transactionalId: 'samsa-seed-orders' }])
    }
  })
}

t.test('a later seed is kept by a reset', async (t) => {
  await using broker = await startBroker({ seed })
  await broker.seed({ topics: { orders: { records: [{ value: 'g' }] } } })
  await broker.reset()
  t.strictSame(await visible(broker), ['adeg', 'abcdefgf'])
})

t.test('invalid transactions are rejected', async (t) => {
  const start = (...records: object[]) => startBroker({ seed: { topics: { orders: { records } } } })
  await t.rejects(start({ transaction: 'pending' }), /records\[0\].transaction must be committed/)
  await t.rejects(start({ transaction: 'open' }, {}), /records\[1\] follows an open transaction/)
})
