import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, createSecureContext } from 'node:tls'
import { t } from '#tap'
import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import { SocketTransport } from '../../../src/client/socket-transport.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { type Logger, silentLogger } from '../../../src/env/logger.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import type { TlsClient } from '../../../src/env/net/tls.ts'
import { systemRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { systemClock, systemClocks } from '../../../src/env/time/clock.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { nodeProperties } from '../../../src/node/node-properties.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../../src/protocol/schema/incremental-alter-configs.ts'
import { MetadataRequest, MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import {
  Authority,
  EXPIRED_VALIDITY,
  type Identity,
} from '../../../src/security/authority/authority.ts'
import { nameOf, signCertificate } from '../../../src/security/x509/certificate.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const MEGABYTE = 1024 * 1024
const HOSTS = ['127.0.0.1', 'localhost']
const authority = Authority.create()
const anonymous = createSecureContext({ ca: authority.certificate })
const other = authority.forServer(HOSTS)
const pem = ({ key, certificate }: Identity) => `${key}${certificate}`
const trust = {
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': authority.certificate,
}
const inline = ({ key, certificate }: Identity) => ({
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': key,
  'ssl.keystore.certificate.chain': certificate,
})

/** Starts a node with a TLS listener, and records its request principals and log entries. */
async function startNode(t: Teardown, settings: Record<string, string>) {
  const disk = new MemoryDisk(16 * MEGABYTE)
  const principals: string[] = []
  const logged: string[] = []
  const log = (fields: object) => logged.push(JSON.stringify(fields))
  const logger: Logger = { ...silentLogger, info: log, warn: log, error: log }
  const properties = nodeProperties(new Map(), {
    disk,
    directories: ['/data'],
    host: '127.0.0.1',
    port: 0,
  })
  const server = await BrokerServer.start({
    properties: new Map([
      ...properties,
      ...Object.entries({
        listeners: 'SSL://127.0.0.1:0,PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
        ...settings,
      }),
    ]),
    disk,
    network: systemNetwork,
    clocks: systemClocks,
    executor: inlineExecutor,
    random: systemRandom,
    logger,
    hostName: 'here.example',
    onFault: () => {},
    interceptors: [
      {
        intercept: ({ context }, proceed) => {
          principals.push(context.principal)
          return proceed()
        },
      },
    ],
  })
  t.teardown(() => server.close())
  const portOf = (name: string) => server.endpoints.find((each) => each.name === name)!.port
  const client = (listener: string, tls?: TlsClient) => {
    const options = { network: systemNetwork, clock: systemClock, random: systemRandom }
    const transport = new SocketTransport(
      { ...options, clientId: 'test', requestTimeoutMs: 10_000, ...(tls && { security: { tls } }) },
      { host: '127.0.0.1', port: portOf(listener) },
    )
    t.teardown(() => transport.close())
    return transport
  }
  return { server, principals, logged, portOf, client }
}

const clientTls = ({ key, certificate }: Identity): TlsClient => ({
  context: () => createSecureContext({ ca: authority.certificate, key, cert: certificate }),
  checksHost: true,
})
const request = (client: SocketTransport) =>
  client.send(MetadataRequest, MetadataResponse, LATEST_VERSION, { topics: [] })

/** Returns the subject and alternative names of a listener's certificate. */
function serverCertificate(
  port: number,
): Promise<{ readonly owner: string; readonly hosts: string }> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: '127.0.0.1', ca: authority.certificate }, () => {
      const { subject, subjectAltName } = socket.getPeerX509Certificate()!
      socket.destroy()
      resolve({ owner: subject, hosts: subjectAltName ?? '' })
    })
    socket.once('error', reject)
  })
}

t.test('the principal of a client comes from its certificate', async (t) => {
  const { principals, logged, client } = await startNode(t, {
    ...inline(authority.forServer(HOSTS)),
    ...trust,
    'ssl.client.auth': 'requested',
    'ssl.principal.mapping.rules': 'RULE:^CN=(a.*)$/$1/U,RULE:^CN=(b.*)$/CN=$1/',
  })
  const [alice, bob, carol] = ['alice', 'bob', 'carol'].map((name) =>
    client('SSL', clientTls(authority.forUser(name))),
  )
  t.match(await request(alice!), { clusterId: String })
  await request(bob!)
  await request(client('SSL', { ...clientTls(authority.forUser('x')), context: () => anonymous }))
  t.strictSame([...new Set(principals)], ['User:ALICE', 'User:CN=bob', 'User:ANONYMOUS'])
  await t.rejects(request(carol!), 'no mapping rule matches')
  t.match(logged.join(), /no rule for CN=carol/)
  t.notMatch(logged.join(), /PRIVATE KEY/)
})

t.test("a certificate with its CA's subject is rejected with the cause", async (t) => {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const content = {
    serial: Buffer.of(1),
    subject: nameOf('samsa'),
    issuer: nameOf('samsa'),
    validFromMs: 0,
    validUntilMs: authority.validUntilMs,
    publicKey: publicKey.export({ type: 'spki', format: 'der' }),
    extensions: [],
  }
  const der = signCertificate(content, createPrivateKey(authority.key))
  const identity = {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    certificate: new X509Certificate(der).toString(),
  }
  const settings = { ...inline(other), ...trust, 'ssl.client.auth': 'required' }
  const { client, logged } = await startNode(t, settings)
  await t.rejects(request(client('SSL', clientTls(identity))))
  await until(() => logged.join().includes('same subject as its CA'), 'the cause')
  const certificates = `${authority.certificate}${identity.certificate}`
  const trusting = await startNode(t, { ...settings, 'ssl.truststore.certificates': certificates })
  await t.resolves(request(trusting.client('SSL', clientTls(identity))), 'the remedy works')
})

t.test('listener-specific settings override global ones', async (t) => {
  const { portOf } = await startNode(t, {
    listeners:
      'SSL://127.0.0.1:0,OTHER://127.0.0.1:0,PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map': 'SSL:SSL,OTHER:SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    ...inline(authority.forServer(['localhost'])),
    'listener.name.other.ssl.keystore.key': other.key,
    'listener.name.other.ssl.keystore.certificate.chain': other.certificate,
  })
  t.match(await serverCertificate(portOf('OTHER')), { owner: 'CN=127.0.0.1' })
  await t.rejects(serverCertificate(portOf('SSL')), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' })
})

t.test('a running listener reloads compatible certificates', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-tls-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'first.pem')
  const second = join(directory, 'second.pem')
  writeFileSync(path, pem(authority.forServer(HOSTS)))
  const { client, portOf } = await startNode(t, {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': path,
  })
  const plain = client('PLAINTEXT')
  const alter = async (value: string) => {
    const configs = [{ name: 'listener.name.ssl.ssl.keystore.location', configOperation: 0, value }]
    const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '1', configs }
    const { responses } = await plain.send(
      IncrementalAlterConfigsRequest,
      IncrementalAlterConfigsResponse,
      LATEST_VERSION,
      { resources: [resource], validateOnly: false },
    )
    return responses[0]!
  }
  const waitForCertificate = (host: string) =>
    until(
      async () => (await serverCertificate(portOf('SSL'))).hosts.includes(host),
      `a certificate for ${host}`,
    )
  writeFileSync(second, pem(authority.forServer([...HOSTS, 'second.example'])))
  t.match(await alter(second), { errorCode: ErrorCode.NONE })
  await waitForCertificate('second.example')
  writeFileSync(second, pem(authority.forServer([...HOSTS, 'second.example', 'third.example'])))
  t.match(await alter(second), { errorCode: ErrorCode.NONE }, 'the same path with new content')
  await waitForCertificate('third.example')
  const refusals: [content: string, message: RegExp][] = [
    [pem(authority.forServer(['localhost', '127.0.0.1'])), /DistinguishedName/],
    [pem(authority.forServer(HOSTS)), /SubjectAltNames.*ssl.allow.san.changes/],
    ['', /no PEM certificate found/],
  ]
  for (const [content, message] of refusals) {
    writeFileSync(path, content)
    t.match(await alter(path), { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: message })
  }
  await waitForCertificate('third.example')
})

t.test('certificate problems are reported at startup', async (t) => {
  const server = authority.forServer(HOSTS)
  const expired = authority.forServer(HOSTS, EXPIRED_VALIDITY)
  const interBroker = { 'inter.broker.listener.name': 'SSL' }
  const cases: [settings: Record<string, string>, message: RegExp][] = [
    [{ 'ssl.keystore.location': '/absent.jks' }, /absent.jks needs ssl.keystore.password/],
    [
      { 'ssl.keystore.location': '/absent.jks', 'ssl.keystore.password': 'secret' },
      /Listener SSL .* ssl.keystore.location=\/absent.jks: no such file/,
    ],
    [
      { ...inline(server), 'ssl.keystore.key': authority.key },
      /private key in the keystore does not match/,
    ],
    [
      { ...inline(server), 'ssl.cipher.suites': 'TLS_X' },
      /ssl.cipher.suites includes the unsupported suite TLS_X/,
    ],
    [{ ...inline(server), 'ssl.enabled.protocols': 'TLSv1.1' }, /no usable TLS version/],
    [{ ...inline(server), 'ssl.principal.mapping.rules': 'RULE:x' }, /Invalid rule/],
    [{ ...inline(server), ...interBroker }, /CN=127.0.0.1 is not signed by a CA in the truststore/],
    [{ ...inline(expired), ...trust, ...interBroker }, /CN=127.0.0.1 expired/],
    [{ ...trust, ...interBroker }, /there is no key/],
  ]
  for (const [settings, message] of cases) await t.rejects(startNode(t, settings), { message })
  const { logged } = await startNode(t, inline(expired))
  t.match(
    logged.join(),
    /expired on/,
    'an expired certificate does not prevent startup, as in Kafka',
  )
  const empty = await startNode(t, {})
  t.match(empty.logged.join(), /no key or certificate is configured/)
})

t.test('non-TLS clients are identified in the log', async (t) => {
  const { logged, portOf } = await startNode(t, inline(authority.forServer(HOSTS)))
  const plain = new SocketTransport(
    {
      network: systemNetwork,
      clock: systemClock,
      random: systemRandom,
      clientId: 'x',
      requestTimeoutMs: 5000,
    },
    { host: '127.0.0.1', port: portOf('SSL') },
  )
  t.teardown(() => plain.close())
  await t.rejects(request(plain))
  await t.rejects(serverCertificate(portOf('PLAINTEXT')))
  await until(() => logged.join().includes('a TLS handshake'), 'the second reason')
  t.match(logged.join(), /sent plaintext to a TLS listener/)
})
