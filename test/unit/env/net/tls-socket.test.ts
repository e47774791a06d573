import { once } from 'node:events'
import { connect as connectPlain } from 'node:net'
import { type ConnectionOptions, connect, createSecureContext, type TLSSocket } from 'node:tls'
import { t } from '#tap'
import type { NetworkError, NetworkSocket } from '../../../../src/env/net/network.ts'
import { systemNetwork } from '../../../../src/env/net/node-network.ts'
import type { ClientAuth } from '../../../../src/env/net/tls.ts'
import { Authority, EXPIRED_VALIDITY } from '../../../../src/security/authority/authority.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const authority = Authority.create()
const trusted = { ca: authority.certificate, host: '127.0.0.1' }
const server = authority.forServer(['localhost', '127.0.0.1'])
const context = createSecureContext({
  ca: authority.certificate,
  key: server.key,
  cert: server.certificate,
  sessionIdContext: 'test',
})

/** Starts a TLS listener that records the events of its connections. */
async function listenTls(t: Teardown, clientAuth: ClientAuth = 'none') {
  const sockets: NetworkSocket[] = []
  const received: Buffer[] = []
  const events: string[] = []
  const listener = await systemNetwork.listen(
    '127.0.0.1',
    0,
    (socket) => {
      socket.start({
        onSecured: (certificate) => events.push(certificate ? 'secured, certificate' : 'secured'),
        onInsecure: ({ code }: NetworkError) => events.push(code),
        onData: (bytes) => received.push(bytes),
        onDrain: () => events.push('drain'),
        onEnd: () => events.push('end'),
        onClose: () => events.push('close'),
      })
      sockets.push(socket)
    },
    { context: () => context, clientAuth },
  )
  const clients: TLSSocket[] = []
  t.teardown(async () => {
    for (const each of [...clients, ...sockets]) each.destroy()
    await listener.close()
  })
  const client = (options: ConnectionOptions = {}) => {
    const socket = connect({ ...trusted, port: listener.address.port, ...options })
    clients.push(socket)
    return socket.on('error', () => {})
  }
  return { port: listener.address.port, sockets, events, client, text: () => received.join('') }
}

t.test('data reaches the peer until both sides have closed', async (t) => {
  const { sockets, events, client, text } = await listenTls(t)
  const socket = client()
  const responses: Buffer[] = []
  socket.on('data', (bytes: Buffer) => responses.push(bytes))
  socket.write('ping')
  await until(() => text() === 'ping', 'the request')
  const order: string[] = []
  sockets[0]!.write([Buffer.from('a'), Buffer.from('b')], () => order.push('first'))
  sockets[0]!.write([], () => order.push('nothing'))
  sockets[0]!.write([Buffer.from('c')], () => order.push('second'))
  t.equal(sockets[0]!.queuedBytes, 3)
  sockets[0]!.end()
  await until(() => events.includes('close'), 'the end')
  t.equal(responses.join(''), 'abc')
  t.strictSame(order, ['nothing', 'first', 'second'])
  t.strictSame(events, ['secured', 'end', 'close'])
  t.equal(sockets[0]!.remote.host, '127.0.0.1')
})

t.test('a half-closed client still gets its response', async (t) => {
  const { sockets, events, client, text } = await listenTls(t)
  const socket = client()
  const responses: Buffer[] = []
  socket.on('data', (bytes: Buffer) => responses.push(bytes))
  await once(socket, 'secureConnect')
  socket.end('ping')
  await until(() => events.includes('end'), 'its end')
  t.equal(text(), 'ping')
  sockets[0]!.write([Buffer.from('pong')])
  sockets[0]!.end()
  await once(socket, 'close')
  t.equal(responses.join(''), 'pong')
})

t.test('a large response is encrypted at the pace of its reader', async (t) => {
  const { sockets, events, client } = await listenTls(t)
  const socket = client()
  await until(() => events.length > 0, 'the handshake')
  const total = 32 * 1024 * 1024
  let isDone = false
  const sentBefore = sockets[0]!.sentBytes
  sockets[0]!.write([Buffer.from('head'), Buffer.alloc(total, 'x')], () => {
    isDone = true
  })
  await until(() => sockets[0]!.sentBytes > sentBefore, 'the first bytes')
  t.ok(sockets[0]!.queuedBytes > total / 2)
  t.notOk(isDone)
  let received = 0
  socket.on('data', ({ length }) => {
    received += length
  })
  await until(() => received === total + 4, 'all bytes')
  await until(() => isDone && sockets[0]!.queuedBytes === 0, 'the end of the write')
  t.ok(events.includes('drain'))
  t.ok(sockets[0]!.sentBytes > total)
})

t.test('writes to a disconnected client are abandoned', async (t) => {
  const { sockets, events, client } = await listenTls(t)
  const socket = client()
  await until(() => events.length > 0, 'the handshake')
  let callbacks = 0
  for (let i = 0; i < 3; i++) sockets[0]!.write([Buffer.alloc(8 * 1024 * 1024)], () => callbacks++)
  socket.destroy()
  await until(() => callbacks === 3 && events.includes('close'), 'the end')
  sockets[0]!.write([Buffer.alloc(1)], () => callbacks++)
  await until(() => callbacks === 4, 'the last one')
})

t.test('a client presents a valid certificate or gets an error', async (t) => {
  const alice = authority.forUser('alice')
  const mallory = Authority.create().forUser('alice')
  const expired = authority.forUser('alice', EXPIRED_VALIDITY)
  const cases = [
    ['none', alice, 'secured', undefined],
    ['requested', undefined, 'secured', undefined],
    ['requested', alice, 'secured, certificate', undefined],
    ['requested', mallory, 'UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'CERTIFICATE_UNKNOWN'],
    ['required', alice, 'secured, certificate', undefined],
    ['required', expired, 'CERT_HAS_EXPIRED', 'CERTIFICATE_EXPIRED'],
    ['required', mallory, 'UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'CERTIFICATE_UNKNOWN'],
    ['required', undefined, 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE', 'BAD_CERTIFICATE'],
  ] as const
  const suites = [undefined, 'TLS_AES_128_GCM_SHA256', 'TLS_CHACHA20_POLY1305_SHA256', 'TLSv1.2']
  for (const suite of suites) {
    for (const [clientAuth, identity, outcome, alert] of cases) {
      const { events, client } = await listenTls(t, clientAuth)
      const failures: string[] = []
      const socket = client({
        ...(identity && { key: identity.key, cert: identity.certificate }),
        ...(suite === 'TLSv1.2' ? { maxVersion: suite } : suite ? { ciphers: suite } : {}),
      })
      socket.on('error', ({ code }: NodeJS.ErrnoException) => failures.push(code ?? ''))
      const name = `${suite}, ${clientAuth}, ${outcome}`
      await until(() => events.length > 0, name)
      t.equal(events[0], outcome, name)
      if (alert === undefined) continue
      await until(() => failures.length > 0, `alert: ${name}`)
      t.match(failures[0], new RegExp(`ALERT.*${alert}|${alert}`), name)
    }
  }
})

t.test('client certificates are rejected if the runtime cannot verify them', async (t) => {
  interface Internals {
    readonly _handle: { verifyError?: unknown }
  }
  const { key, certificate: cert } = authority.forUser('alice')
  for (const replacement of [undefined, () => undefined]) {
    const { events, client } = await listenTls(t, 'requested')
    const handle = (client({ key, cert }) as unknown as Internals)._handle
    const prototype = Object.getPrototypeOf(handle) as Internals['_handle']
    const { verifyError } = prototype
    // Only the server loses the method: the client in this process still needs it.
    handle.verifyError = verifyError
    prototype.verifyError = replacement
    try {
      await until(() => events.length > 0, 'the handshake')
    } finally {
      prototype.verifyError = verifyError
    }
    t.equal(events[0], 'ERR_TLS_CERT_VERIFICATION_UNAVAILABLE')
  }
})

t.test('plaintext and aborted handshakes close only their own connection', async (t) => {
  const { port: number, events, client } = await listenTls(t)
  const plain = connectPlain(number, '127.0.0.1')
  const response = once(plain, 'data')
  plain.on('error', () => {}).write('GET / HTTP/1.1\r\n\r\n')
  await until(() => events.includes('close'), 'the refusal')
  t.equal(events[0], 'ERR_SSL_HTTP_REQUEST')
  // Apache Kafka sends the same alert, which some clients use to detect TLS.
  t.equal((await response)[0].toString('hex'), '15030300020250')
  plain.destroy()
  events.length = 0
  const half = connectPlain(number, '127.0.0.1', () => {
    half.write(Buffer.from('160301020001000100', 'hex'), () => half.destroy())
  })
  await until(() => events.includes('close'), 'the end')
  events.length = 0
  client()
  await until(() => events.includes('secured'), 'another one')
})

t.test('a resumed session keeps its original certificate', async (t) => {
  const { events, client } = await listenTls(t, 'required')
  const { key, certificate: cert } = authority.forUser('alice')
  const first = client({ key, cert })
  let session: Buffer | undefined
  first.on('session', (each) => {
    session = each
  })
  first.on('data', () => {})
  await until(() => session, 'a session')
  const second = client({ key, cert, session })
  await until(() => events.length === 2, 'the second')
  t.ok(second.isSessionReused())
  t.strictSame(events, ['secured, certificate', 'secured, certificate'])
})

t.test('a node verifies the certificate and host name of its peer', async (t) => {
  const { port: number, events } = await listenTls(t)
  const connectTo = (host: string, ca: string, checksHost = true) =>
    systemNetwork.connect(host, number, undefined, {
      context: () => createSecureContext({ ca }),
      checksHost,
    })
  const socket = await connectTo('127.0.0.1', authority.certificate)
  t.equal(socket.remote.port, number)
  socket.destroy()
  await t.rejects(connectTo('127.0.0.1', Authority.create().certificate), { name: 'NetworkError' })
  await until(() => events.includes('close'), 'the end')
})
