import { t } from '#tap'
import type { NetworkSocket } from '../../../src/env/net/network.ts'
import { quotaEntity } from '../../../src/metadata/client-quota.ts'
import { ConnectionAdmission } from '../../../src/network/connection-admission.ts'
import type { ServerLimits } from '../../../src/network/connection-limits.ts'
import { ipOverrides } from '../../../src/node/server-limits.ts'
import { ConnectionQuota } from '../../../src/security/quota/connection-quota.ts'
import { LIMITS } from '../../support/network/server-fixture.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { until } from '../../support/until.ts'

const WINDOW = { samples: 2, sampleMs: 1000 }

/** Drives a ConnectionAdmission with connections that are numbered from 1. */
class TestAdmission {
  readonly clock = new ManualClock()
  readonly quota = new ConnectionQuota(this.clock, WINDOW)
  readonly admitted: number[] = []
  readonly refused: number[] = []
  readonly evictions: string[] = []
  readonly #admission: ConnectionAdmission
  #next = 1

  constructor(limits: Partial<ServerLimits>) {
    this.#admission = new ConnectionAdmission({
      clock: this.clock,
      limits: () => ({ ...LIMITS, rateWindow: WINDOW, ...limits }),
      quota: this.quota,
      hasFreeDescriptor: () => true,
      admit: (socket) => this.admitted.push(socket.remote.port),
      evict: (listener) => this.evictions.push(listener),
    })
  }

  enter(count: number, { address = '10.0.0.1', listener = 'PLAINTEXT' } = {}): void {
    for (let i = 0; i < count; i++) {
      const port = this.#next++
      const remote = { host: address, port }
      const destroy = () => this.refused.push(port)
      this.#admission.enter({ remote, destroy } as unknown as NetworkSocket, listener)
    }
  }

  leave(address = '10.0.0.1', listener = 'PLAINTEXT'): void {
    this.#admission.left(address, listener)
  }

  clear(): void {
    this.#admission.clear()
  }
}

t.test('connections above the rate limit wait in order', async (t) => {
  const admission = new TestAdmission({ maxConnectionRate: 2 })
  admission.enter(5)
  t.strictSame(admission.admitted, [1, 2])
  admission.clock.advance(499)
  t.strictSame(admission.admitted, [1, 2])
  admission.clock.advance(1)
  t.strictSame(admission.admitted, [1, 2, 3])
  admission.clock.advance(5000)
  t.strictSame(admission.admitted, [1, 2, 3, 4, 5])
  t.strictSame(admission.refused, [])
})

t.test('a listener can have its own limits', async (t) => {
  const slow = { maxConnections: 1, maxConnectionRate: Number.POSITIVE_INFINITY }
  const admission = new TestAdmission({ maxConnections: 10, listeners: new Map([['SLOW', slow]]) })
  admission.enter(2, { listener: 'SLOW' })
  admission.enter(2)
  t.strictSame(admission.admitted, [1, 3, 4])
  admission.leave('10.0.0.1', 'SLOW')
  t.strictSame(admission.admitted, [1, 3, 4, 2])
})

t.test('brokers can connect when clients have used up the connection limit', async (t) => {
  const admission = new TestAdmission({ maxConnections: 2, protectedListener: 'INTERNAL' })
  admission.enter(3)
  t.strictSame(admission.admitted, [1, 2])
  admission.enter(1, { listener: 'INTERNAL' })
  t.strictSame(admission.admitted, [1, 2, 4])
  t.strictSame(admission.evictions, ['INTERNAL'])
})

t.test('an address above its connection rate is rejected after a delay', async (t) => {
  const admission = new TestAdmission({})
  const entity = quotaEntity([{ entityType: 'ip', entityName: null }])
  admission.quota.set([{ entity, quotas: new Map([['connection_creation_rate', 2]]) }])
  admission.enter(4)
  admission.enter(1, { address: '10.0.0.2' })
  t.strictSame(admission.admitted, [1, 2, 5])
  t.strictSame(admission.refused, [], 'the delay prevents an immediate retry')
  admission.clock.advance(500)
  t.strictSame(admission.refused, [3, 4])
  admission.enter(1)
  t.strictSame(admission.admitted, [1, 2, 5, 6])
})

t.test('per-address limits can be specified by host name', async (t) => {
  const limits = ipOverrides(' 10.0.0.9:100, localhost:5 ')
  t.equal(limits.get('10.0.0.9'), 100)
  await until(() => limits.get('127.0.0.1') === 5 || limits.get('::1') === 5, 'the address')
})

t.test('waiting connections are closed with the server', async (t) => {
  const admission = new TestAdmission({ maxConnections: 1 })
  admission.enter(60)
  t.equal(admission.refused.length, 9, 'connections beyond the backlog are rejected')
  admission.clear()
  t.equal(admission.refused.length, 59)
  t.equal(admission.clock.pendingTimers, 0)
})
