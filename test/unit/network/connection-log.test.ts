import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import type { Peer } from '../../../src/network/handler.ts'
import { ConnectionLog } from '../../../src/network/socket-server.ts'

t.test('a client that keeps retrying is logged once in ten seconds', async (t) => {
  const warnings: unknown[] = []
  const warn = (fields: { reason: string; othersSince?: number }) =>
    void warnings.push([fields.reason, fields.othersSince ?? 0])
  const clock = new VirtualClock(0)
  const log = new ConnectionLog({ ...silentLogger, warn: warn as never }, clock)
  const logWarning = (clientAddress: string, reason: string) =>
    log.warn({ connectionId: '1', clientAddress } as Peer, reason, 'closing')
  for (let i = 0; i < 30; i++) logWarning('127.0.0.1', 'plain text')
  logWarning('127.0.0.1', 'expired')
  logWarning('::1', 'plain text')
  t.strictSame(warnings.splice(0), [
    ['plain text', 0],
    ['expired', 29],
    ['plain text', 0],
  ])
  clock.advanceTo(10_000)
  for (let i = 0; i < 30; i++) logWarning('127.0.0.1', `reason ${i}`)
  t.equal(warnings.length, 20)
})
