import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { WireClient } from '../../../support/wire-client.ts'

t.test('a reset deletes a group during its first rebalance', async (t) => {
  await using broker = await startBroker({
    config: { 'group.initial.rebalance.delay.ms': '500' },
    seed: { topics: { orders: {} }, groups: { other: { offsets: { orders: 0 } } } },
  })
  const [host, port] = broker.bootstrapServers.split(':')
  const client = new WireClient(host!, Number(port))
  t.teardown(() => client.close())
  const joined = client.send(ApiKey.JoinGroup, 2, {
    groupId: 'billing',
    memberId: '',
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
    protocolType: 'custom',
    protocols: [{ name: 'any', metadata: Buffer.alloc(0) }],
  })
  await broker.waitForGroup('billing', { members: 1 })
  await broker.reset()
  await joined
  t.equal((await broker.group('billing').describe()).state, 'Dead')
})
