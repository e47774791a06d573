import t from 'tap'
import type { NetworkSocket } from '../../../src/env/net/network.js'
import { quotaEntity } from '../../../src/metadata/client-quota.js'
import { ConnectionAdmission } from '../../../src/network/connection-admission.js'
import type { ServerLimits } from '../../../src/network/connection-limits.js'
import { ipOverrides } from '../../../src/node/server-limits.js'
import { ConnectionQuota } from '../../../src/security/quota/connection-quota.js'
import { LIMITS } from '../../support/network/server-fixture.js'
import { ManualClock } from '../../support/storage/storage-fixture.js'
import { until } from '../../support/until.js'

const WINDOW = { samples: 2, sampleMs: 1000 }

/** A listener's door, with connections by their numbers. */
class Door {
  readonly clock = new ManualClock()
  readonly quota = new ConnectionQuota(this.clock, WINDOW)
  readonly admitted: number[] = []
  readonly refused: number[] = []
  readonly overfull: string[] = []
  readonly #admission: ConnectionAdmission
  #next = 1

  constructor(limits: Partial<ServerLimits>) {
    this.#admission = new ConnectionAdmission({
      clock: this.clock,
      limits: () => ({ ...LIMITS, rateWindow: WINDOW, ...limits }),
      quota: this.quota,
      hasFreeDescriptor: () => true,
      admit: (socket) => this.admitted.push(socket.remote.port),
      evict: (listener) => this.overfull.push(listener),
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
  const door = new Door({ maxConnectionRate: 2 })
  door.enter(5)
  t.strictSame(door.admitted, [1, 2])
  door.clock.advance(499)
  t.strictSame(door.admitted, [1, 2])
  door.clock.advance(1)
  t.strictSame(door.admitted, [1, 2, 3])
  door.clock.advance(5000)
  t.strictSame(door.admitted, [1, 2, 3, 4, 5])
  t.strictSame(door.refused, [])
})

t.test('a listener can have its own limits', async (t) => {
  const slow = { maxConnections: 1, maxConnectionRate: Number.POSITIVE_INFINITY }
  const door = new Door({ maxConnections: 10, listeners: new Map([['SLOW', slow]]) })
  door.enter(2, { listener: 'SLOW' })
  door.enter(2)
  t.strictSame(door.admitted, [1, 3, 4])
  door.leave('10.0.0.1', 'SLOW')
  t.strictSame(door.admitted, [1, 3, 4, 2])
})

t.test('brokers can connect when clients have used up the connection limit', async (t) => {
  const door = new Door({ maxConnections: 2, protectedListener: 'INTERNAL' })
  door.enter(3)
  t.strictSame(door.admitted, [1, 2])
  door.enter(1, { listener: 'INTERNAL' })
  t.strictSame(door.admitted, [1, 2, 4])
  t.strictSame(door.overfull, ['INTERNAL'])
})

t.test('an address above its connection rate is rejected after a delay', async (t) => {
  const door = new Door({})
  const entity = quotaEntity([{ entityType: 'ip', entityName: null }])
  door.quota.set([{ entity, quotas: new Map([['connection_creation_rate', 2]]) }])
  door.enter(4)
  door.enter(1, { address: '10.0.0.2' })
  t.strictSame(door.admitted, [1, 2, 5])
  t.strictSame(door.refused, [], 'it would try again at once')
  door.clock.advance(500)
  t.strictSame(door.refused, [3, 4])
  door.enter(1)
  t.strictSame(door.admitted, [1, 2, 5, 6])
})

t.test('per-address limits can be specified by host name', async (t) => {
  const limits = ipOverrides(' 10.0.0.9:100, localhost:5 ')
  t.equal(limits.get('10.0.0.9'), 100)
  await until(() => limits.get('127.0.0.1') === 5 || limits.get('::1') === 5, 'the address')
})

t.test('waiting connections are closed with the server', async (t) => {
  const door = new Door({ maxConnections: 1 })
  door.enter(60)
  t.equal(door.refused.length, 9, 'as many as may not wait')
  door.clear()
  t.equal(door.refused.length, 59)
  t.equal(door.clock.pendingTimers, 0)
})
