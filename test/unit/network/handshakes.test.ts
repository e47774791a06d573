import t from 'tap'
import { NetworkError } from '../../../src/env/net/network.js'
import { VirtualClock } from '../../../src/env/time/virtual-clock.js'
import type { Connection } from '../../../src/network/connection.js'
import { Handshakes, handshakeFailure } from '../../../src/network/handshakes.js'

t.test('a handshake that takes too long is closed', async (t) => {
  const clock = new VirtualClock(0)
  const handshakes = new Handshakes(clock)
  const closed: string[] = []
  const connection = (name: string) => {
    const stub = {
      close: () => {
        closed.push(name)
        handshakes.end(stub)
      },
    } as unknown as Connection
    handshakes.begin(stub)
    return stub
  }
  connection('first')
  const quick = connection('quick')
  clock.advanceTo(30_000)
  connection('second')
  handshakes.end(quick)
  t.ok(clock.runNext())
  t.strictSame([clock.now(), ...closed], [60_000, 'first'])
  t.ok(clock.runNext())
  t.strictSame([clock.now(), ...closed], [90_000, 'first', 'second'])
  handshakes.end(connection('third'))
  t.notOk(clock.runNext(), 'no timers remain')
})

t.test('a slow handshake is evicted for new ones', async (t) => {
  const clock = new VirtualClock(0)
  const handshakes = new Handshakes(clock)
  const closed: string[] = []
  for (const name of ['first', 'second']) {
    const stub = { close: () => closed.push(name) && handshakes.end(stub) } as unknown as Connection
    handshakes.begin(stub)
    clock.advanceTo(clock.now() + 3000)
  }
  handshakes.closeOldest()
  handshakes.closeOldest()
  t.strictSame(closed, ['first'], 'the second is only 3 s old')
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
