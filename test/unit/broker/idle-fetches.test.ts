import { t } from '#tap'
import type { DynamicBrokerConfig } from '../../../src/broker/config/dynamic-broker-config.ts'
import { IdleFetches } from '../../../src/broker/fetch/idle-fetches.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import type { Peer } from '../../../src/network/handler.ts'

t.test('the wait grows while a connection is idle, and starts again with records', async (t) => {
  const clock = new VirtualClock(0)
  const config = { current: { own: { get: () => 25 } } } as unknown as DynamicBrokerConfig
  const idle = new IdleFetches(clock, config)
  const peer = {} as Peer
  const waitAt = (nowMs: number, maxWaitMs = 5000) => {
    clock.advanceTo(nowMs)
    return idle.waitMs(peer, { maxWaitMs, minBytes: 1 })
  }
  t.same([waitAt(0), waitAt(100), waitAt(1000), waitAt(60_000)], [25, 25, 250, 750])
  t.equal(waitAt(60_000, 10), 10)
  idle.reset(peer)
  t.equal(waitAt(60_000), 25)
})
