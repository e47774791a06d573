import { t } from '#tap'
import { NetworkError } from '../../../src/env/net/network.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import type { Connection } from '../../../src/network/connection.ts'
import {
  Handshakes,
  handshakeFailure,
  MAX_ACTIVE_HANDSHAKES as MAX,
} from '../../../src/network/handshakes.ts'

/** Queues handshakes. Connections are numbered in the order in which they are accepted. */
function queueOf(length: number) {
  const clock = new VirtualClock(0)
  const tasks: (() => void)[] = []
  const handshakes = new Handshakes(clock, { defer: (task) => tasks.push(task) })
  const connections: Connection[] = []
  const [started, closed, logged]: [number[], number[], number[]] = [[], [], []]
  const accept = () => {
    const index = connections.length
    const stub = { close: () => closed.push(index), onInsecure: () => logged.push(index) }
    connections.push(stub as unknown as Connection)
    handshakes.add(connections[index]!)
    return connections[index]!
  }
  for (let index = 0; index < length; index++)
    handshakes.enqueue(accept(), () => started.push(index))
  const runTasks = () => {
    for (const task of tasks.splice(0)) task()
  }
  const runUntil = (ms: number) => {
    while (clock.now() < ms && clock.runNext());
  }
  const remove = (index: number) => handshakes.remove(connections[index]!)
  return { clock, handshakes, started, closed, logged, accept, runTasks, runUntil, remove }
}

t.test('a handshake times out 60 s after its connection was accepted', async (t) => {
  const { clock, closed, logged, accept, runTasks, runUntil, remove } = queueOf(2)
  runTasks()
  runUntil(30_000)
  accept()
  remove(1)
  runUntil(59_000)
  t.strictSame(closed, [])
  runUntil(60_000)
  t.strictSame(closed, [0])
  runUntil(90_000)
  t.strictSame(closed, [0, 2])
  t.strictSame(logged, [0], 'a client that sent nothing is not logged')
  t.notOk(clock.runNext(), 'no timers remain')
})

t.test('a slow handshake is evicted for a new connection', async (t) => {
  const { handshakes, closed, accept, runUntil } = queueOf(1)
  runUntil(3000)
  accept()
  runUntil(6000)
  t.strictSame([handshakes.closeOldest(), handshakes.closeOldest()], [true, false])
  t.strictSame(closed, [0], 'the second is only 3 s old')
})

t.test('handshakes beyond the limit wait for a free slot, in order', async (t) => {
  const { started, closed, runTasks, runUntil, remove } = queueOf(MAX + 3)
  runTasks()
  t.equal(started.length, MAX)
  for (const index of [MAX, 7, 7]) remove(index)
  runTasks()
  t.strictSame(started.slice(MAX), [MAX + 1], 'a disconnected client is skipped')
  remove(8)
  runTasks()
  t.strictSame(started.slice(MAX), [MAX + 1, MAX + 2])
  runUntil(30_000)
  t.strictSame(closed, [], 'the shorter timeout applies only while clients wait')
})

t.test('each waiting client replaces one stalled handshake after 5 s', async (t) => {
  const { started, closed, runTasks, runUntil, remove } = queueOf(MAX + 3)
  runUntil(10_000)
  runTasks()
  runUntil(14_000)
  t.strictSame(closed, [], 'the time in the queue does not count')
  remove(0)
  runUntil(15_000)
  t.strictSame(closed, [1, 2])
  runTasks()
  t.equal(started.length, MAX + 3)
})

t.test('a handshake that started later gets its whole timeout', async (t) => {
  const { closed, runTasks, runUntil, remove } = queueOf(3 * MAX)
  runTasks()
  remove(0)
  runUntil(1000)
  runTasks()
  runUntil(5000)
  t.equal(closed.at(-1), MAX - 1)
  runUntil(6000)
  t.equal(closed.at(-1), MAX)
})

t.test('handshake failures are explained', async (t) => {
  const cases: [code: string, reason: RegExp][] = [
    ['ERR_SSL_HTTP_REQUEST', /sent an HTTP request/],
    ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', /does not trust this listener's certificate/],
    ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN', /does not trust/],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', /not signed by a CA in the truststore/],
    ['CERT_HAS_EXPIRED', /client certificate has expired/],
    ['ECONNRESET', /^ECONNRESET: read$/],
  ]
  for (const [code, reason] of cases) {
    t.match(handshakeFailure(new NetworkError(code, 'read\n')), reason)
  }
})
