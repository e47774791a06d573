import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { startCluster } from '../../../../../src/index.ts'

t.test('a blocked event loop causes no failover, but a killed broker does', async (t) => {
  const messages: string[] = []
  const add = (_: object, text: string) => void messages.push(text)
  const logger = { ...silentLogger, info: add, warn: add }
  const cluster = await startCluster({ controllers: 3, logger, seed: { topics: { orders: {} } } })
  t.teardown(() => cluster.close())
  await cluster.waitForInSync()
  messages.length = 0
  const produced = cluster.topic('orders').produce('a')
  for (let stall = 0; stall < 6; stall++) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500)
    await setImmediate()
  }
  await produced
  await cluster.topic('orders').produce('b')
  t.strictSame(messages, [])
  const leader = cluster.leaderOf('orders')!
  await leader.kill()
  await cluster.waitForLeader('orders', 0, { not: leader.nodeId })
  t.match(messages.join(), /fencing a broker/)
})
