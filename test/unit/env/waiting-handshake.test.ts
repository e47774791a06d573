import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { connect as connectTls, createSecureContext } from 'node:tls'
import { t } from '#tap'
import { TlsServerSocket } from '../../../src/env/net/tls-socket.ts'
import { Authority } from '../../../src/security/authority/authority.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const authority = Authority.create()
const { key, certificate: cert } = authority.forServer(['127.0.0.1'])
const trusted = { ca: authority.certificate, host: '127.0.0.1' }

/** Opens a connection whose TLS handshake is deferred until the test starts it. */
async function connectDeferred(t: Teardown) {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {})
  const [wire] = (await once(server, 'connection')) as [Socket]
  const events: string[] = []
  let pending: { start(): void } | undefined
  const context = () => {
    events.push('begun')
    return createSecureContext({ key, cert })
  }
  const socket = new TlsServerSocket(wire, { context, clientAuth: 'none' })
  socket.start({
    onHandshake: (start) => {
      pending = { start }
    },
    onSecured: () => events.push('secured'),
    onInsecure: ({ code }) => events.push(code),
    onData: () => {},
    onDrain: () => {},
    onEnd: () => {},
    onClose: () => events.push('close'),
  })
  t.teardown(() => {
    client.destroy()
    socket.destroy()
    server.close()
  })
  return {
    client,
    wire,
    events,
    socket,
    deferredHandshake: () => until(() => pending, 'the handshake to be deferred'),
  }
}

t.test('a client that disconnects while waiting is closed without a handshake', async (t) => {
  const { client, events, deferredHandshake } = await connectDeferred(t)
  const secure = connectTls({ ...trusted, socket: client }).on('error', () => {})
  const handshake = await deferredHandshake()
  secure.destroy()
  await until(() => events.length > 0, 'the end')
  handshake.start()
  t.strictSame(events, ['close'])
})

t.test('plaintext is reported even if the client has already closed', async (t) => {
  const { client, wire, events, deferredHandshake } = await connectDeferred(t)
  client.end('GET / HTTP/1.1\r\n\r\n')
  const handshake = await deferredHandshake()
  const { _readableState: state } = wire as unknown as { _readableState: { ended: boolean } }
  await until(() => state.ended, 'the end')
  handshake.start()
  await until(() => events.length > 1, 'the refusal')
  t.strictSame(events.slice(0, 2), ['begun', 'ERR_SSL_HTTP_REQUEST'])
})

t.test('data that arrives while waiting keeps its order', async (t) => {
  const { client, wire, events, deferredHandshake } = await connectDeferred(t)
  const written: Buffer[] = []
  const relay = new Duplex({
    read: () => {},
    write: (bytes, _encoding, done) => {
      if (written.push(bytes) > 1) client.write(bytes)
      done()
    },
  })
  client.on('data', (bytes) => relay.push(bytes))
  connectTls({ ...trusted, socket: relay }).on('error', () => {})
  const hello = await until(() => written[0], 'the hello')
  client.write(hello.subarray(0, 10))
  const handshake = await deferredHandshake()
  client.write(hello.subarray(10))
  await until(() => wire.bytesRead === hello.length, 'the rest of it')
  handshake.start()
  await until(() => events.length > 1, 'the handshake')
  t.strictSame(events, ['begun', 'secured'])
})

t.test('an aborted handshake is closed', async (t) => {
  const { client, socket, events, deferredHandshake } = await connectDeferred(t)
  client.resume().write(Buffer.from([22, 3]))
  const handshake = await deferredHandshake()
  handshake.start()
  socket.destroy()
  await until(() => client.closed && events.includes('close'), 'both sides to close')
  t.strictSame(events, ['begun', 'close'])
})
