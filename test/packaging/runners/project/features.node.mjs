import assert from 'node:assert/strict'
import { before, test } from 'node:test'
import { useBroker } from 'samsa/node-test'
import { startBilling } from './billing.cjs'

const broker = useBroker({ reset: 'keep-topics' })

// The runner starts this hook without waiting for that of useBroker.
before(async () => {
  await broker.topic('orders').produce('earlier')
  broker.defer(await startBilling({ fromBeginning: false }))
  await broker.waitForAssignment('billing')
})

test('a top-level before', async (t) => {
  await broker.topic('orders').produce('tea')
  await t.test('a subtest', async () => {
    assert.partialDeepStrictEqual(await broker.waitForMessages('invoices'), [{ value: 'tea' }])
  })
})
