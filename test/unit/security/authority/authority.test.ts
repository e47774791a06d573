import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer } from 'node:tls'
import { type Test, t } from '#tap'
import type { Identity } from '../../../../src/security/authority/authority.ts'
import { Authority, EXPIRED_VALIDITY } from '../../../../src/security/authority/authority.ts'

const authority = Authority.create()
const HOSTS = ['localhost', 'kafka.example', '127.0.0.1', '::1']

interface Handshake {
  readonly server: Identity
  readonly client?: Identity
  /** The CA that both sides trust. */
  readonly trusted?: Identity
}

/** Returns the client's common name as the server sees it. Rejects if the handshake fails. */
async function handshake(
  t: Test,
  { server, client, trusted = authority }: Handshake,
): Promise<string | undefined> {
  const listener = createServer({
    key: server.key,
    cert: server.certificate,
    ca: trusted.certificate,
    requestCert: client !== undefined,
  })
  t.teardown(() => listener.close())
  const peer = new Promise<string | undefined>((resolve) => {
    listener.on('secureConnection', (socket) => {
      resolve(client && String(socket.getPeerCertificate().subject.CN))
      socket.end()
    })
  })
  listener.listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const socket = connect({
    host: '127.0.0.1',
    port: (listener.address() as AddressInfo).port,
    ca: trusted.certificate,
    ...(client && { key: client.key, cert: client.certificate }),
  })
  t.teardown(() => socket.destroy())
  await once(socket, 'secureConnect')
  socket.resume()
  return peer
}

t.test('a server certificate covers its host names and addresses', async (t) => {
  const certificate = new X509Certificate(authority.forServer(HOSTS).certificate)
  t.equal(certificate.checkHost('kafka.example'), 'kafka.example')
  t.equal(certificate.checkHost('other.example'), undefined)
  t.equal(certificate.checkIP('127.0.0.1'), '127.0.0.1')
  t.equal(certificate.checkIP('::1'), '::1')
  t.equal(certificate.checkIP('127.0.0.2'), undefined)
  t.equal(certificate.ca, false)
  t.ok(certificate.verify(new X509Certificate(authority.certificate).publicKey))
  t.equal(await handshake(t, { server: authority.forServer(HOSTS) }), undefined)
})

t.test('a client certificate identifies its user', async (t) => {
  const server = authority.forServer(HOSTS)
  t.equal(
    await handshake(t, { server, client: authority.forUser('zoë, "the boss"') }),
    'zoë, "the boss"',
  )
})

t.test('a peer that trusts the authority rejects invalid certificates', async (t) => {
  const connectTo = (server: Identity) => handshake(t, { server })
  await t.rejects(connectTo(authority.forServer(HOSTS, EXPIRED_VALIDITY)), {
    code: 'CERT_HAS_EXPIRED',
  })
  await t.rejects(connectTo(authority.forServer(['elsewhere.example'])), {
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
  })
  await t.rejects(connectTo(Authority.create().forServer(HOSTS)), { message: /certificate/ })
})

t.test('an authority can be restored from its key and certificate', async (t) => {
  const { key, certificate } = authority
  const restored = new Authority({ key, certificate })
  t.equal(await handshake(t, { server: restored.forServer(HOSTS) }), undefined)
})
