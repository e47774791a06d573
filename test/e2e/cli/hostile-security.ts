import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { Test as Tap } from '#tap'
import { systemRandom } from '../../../src/env/random.ts'
import { FrameReader } from '../../../src/network/frame-reader.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { encode } from '../../../src/protocol/codec/index.ts'
import { Authority } from '../../../src/security/authority/authority.ts'
import { scramClient } from '../../../src/security/sasl/scram/client.ts'
import { saltedPassword } from '../../../src/security/sasl/scram/formulas.ts'
import { ScramMechanism } from '../../../src/security/sasl/scram/mechanism.ts'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { type RequestOutcome, WireClient } from '../../support/wire-client.ts'
import {
  assertSurvives,
  MEGABYTE,
  openRawSocket,
  sizeOnly,
  waitForDrain,
  withHeader,
} from './hostile.ts'

const CONCURRENCY = 200
const OVERSIZED_REQUESTS = 50
const OVERSIZED_BYTES = 50 * MEGABYTE
const STALLED_CLIENTS = 20
/** Each response is tens of KB. */
const PIPELINED_REQUESTS = 300
const BROKER = 4
const SASL_AUTHENTICATION_FAILED = 58
/** Longer than the broker's delay after a failed authentication. */
const LOGIN_TIMEOUT_MS = 60_000

interface Ports {
  readonly open: number
  readonly tls: number
  readonly login: number
  readonly safe: number
}

const LOGIN = 'org.apache.kafka.common.security'

/** Returns the arguments that configure one listener per security protocol. */
function listeners({ open, tls, login, safe }: Ports): string[] {
  const authority = Authority.create()
  const { key, certificate } = authority.forServer(['127.0.0.1'])
  const oneLine = (pem: string) => pem.replaceAll('\n', ' ')
  const all = `PLAINTEXT://127.0.0.1:${open},SSL://127.0.0.1:${tls},SASL_PLAINTEXT://127.0.0.1:${login},SASL_SSL://127.0.0.1:${safe}`
  const mechanisms = ['sasl_plaintext', 'sasl_ssl'].flatMap((name) => [
    `listener.name.${name}.plain.sasl.jaas.config=${LOGIN}.plain.PlainLoginModule required user_alice="secret";`,
    `listener.name.${name}.scram-sha-256.sasl.jaas.config=${LOGIN}.scram.ScramLoginModule required;`,
  ])
  return [
    `listeners=${all}`,
    `advertised.listeners=${all}`,
    'ssl.keystore.type=PEM',
    `ssl.keystore.key=${oneLine(key)}`,
    `ssl.keystore.certificate.chain=${oneLine(certificate)}`,
    'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256',
    ...mechanisms,
  ].flatMap((setting) => ['--set', setting])
}

const MECHANISM = 'SCRAM-SHA-256'
const PASSWORD = 'secret'

/** Repeats an action with limited concurrency. */
async function repeat(times: number, action: () => Promise<unknown>): Promise<void> {
  let left = times
  const work = async () => {
    while (left-- > 0) await action()
  }
  await Promise.all(Array.from({ length: Math.min(times, CONCURRENCY) }, work))
}

/** Captures a TLS ClientHello. */
async function clientHello(): Promise<Buffer> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as { port: number }
  const client = connectTls(port, '127.0.0.1').on('error', () => {})
  const [socket] = (await once(server, 'connection')) as [Socket]
  const [hello] = (await once(socket, 'data')) as [Buffer]
  client.destroy()
  server.close()
  return hello
}

/** Sends TLS to plaintext listeners, and plaintext to TLS listeners. */
async function wrongProtocol({ tls, safe, open, login }: Ports, times: number): Promise<void> {
  const hello = await clientHello()
  const request = withHeader(ApiKey.ApiVersions, 0, Buffer.alloc(0))
  const wrong = [
    ...[tls, safe].map((port) => ({ port, bytes: request })),
    ...[open, login].map((port) => ({ port, bytes: hello })),
  ]
  await Promise.all(
    wrong.map(({ port, bytes }) =>
      repeat(times, async () => {
        const socket = await openRawSocket(port)
        const closed = once(socket, 'close')
        socket.write(bytes)
        await closed
      }),
    ),
  )
}

/** Starts TLS handshakes and abandons them, some in the middle of a message. */
async function halfHandshakes({ safe }: Ports, times: number): Promise<void> {
  const hello = await clientHello()
  const sockets: Socket[] = []
  await repeat(times, async () => {
    const socket = await openRawSocket(safe)
    sockets.push(socket)
    socket.write(sockets.length % 2 === 0 ? hello : hello.subarray(0, sockets.length % 100))
  })
  // Handshakes start in order, so the broker has started all the others when this one completes.
  const healthy = connectTls({ port: safe, host: '127.0.0.1', rejectUnauthorized: false })
  await once(healthy, 'secureConnect')
  for (const socket of [healthy, ...sockets]) socket.destroy()
}

const send = (
  client: WireClient,
  api: number,
  version: number,
  body: object,
): Promise<RequestOutcome> => client.send(api, version, body, { timeoutMs: LOGIN_TIMEOUT_MS })

const handshake = (client: WireClient, mechanism: string) =>
  send(client, ApiKey.SaslHandshake, 1, { mechanism })

const authenticate = (client: WireClient, authBytes: Buffer) =>
  send(client, ApiKey.SaslAuthenticate, 2, { authBytes })

const bodyOf = (response: RequestOutcome): Record<string, unknown> =>
  response.kind === 'response' ? response.body : { errorCode: response.kind }

/** Sends oversized frames and tokens before authentication. */
async function sendOversized({ login }: Ports, times: number): Promise<void> {
  const piece = Buffer.alloc(MEGABYTE, 'x')
  await repeat(times, async () => {
    const socket = await openRawSocket(login)
    socket.write(sizeOnly(OVERSIZED_BYTES))
    for (let sent = 0; sent < OVERSIZED_BYTES && !socket.destroyed; sent += piece.length) {
      if (!socket.write(piece)) await waitForDrain(socket)
    }
    socket.destroy()
  })
  await repeat(times, async () => {
    const client = new WireClient('127.0.0.1', login)
    await handshake(client, 'PLAIN')
    await authenticate(client, Buffer.alloc(400_000, 'x'))
    client.close()
  })
}

/** Authenticates repeatedly with wrong passwords. */
async function failedLogins({ login }: Ports, times: number): Promise<void> {
  await repeat(times, async () => {
    const client = new WireClient('127.0.0.1', login)
    await handshake(client, 'PLAIN')
    await authenticate(client, Buffer.from(`\0alice\0${randomBytes(8).toString('hex')}`))
    client.close()
  })
}

/** Records a SCRAM exchange and replays it on another connection. */
async function replay(t: Tap, { open, login }: Ports): Promise<void> {
  const admin = new WireClient('127.0.0.1', open)
  const salt = { salt: randomBytes(16), iterations: 4096 }
  const upsertion = {
    name: 'alice',
    mechanism: ScramMechanism[MECHANISM].type,
    ...salt,
    saltedPassword: await saltedPassword(MECHANISM, PASSWORD, salt),
  }
  const users = { deletions: [], upsertions: [upsertion] }
  await send(admin, ApiKey.AlterUserScramCredentials, 0, users)
  admin.close()

  const clientMessages: Buffer[] = []
  const alice = new WireClient('127.0.0.1', login)
  const user = { mechanism: MECHANISM, user: 'alice', password: PASSWORD, isToken: false } as const
  const exchange = scramClient({ ...user, random: systemRandom })
  await handshake(alice, MECHANISM)
  let challenge: Buffer | undefined
  for (;;) {
    const next = await exchange.next(challenge)
    if (next === undefined) break
    clientMessages.push(next)
    const response = bodyOf(await authenticate(alice, next))
    t.equal(response.errorCode, 0, 'alice logs in')
    challenge = response.authBytes as Buffer
  }
  alice.close()

  const mallory = new WireClient('127.0.0.1', login)
  await handshake(mallory, MECHANISM)
  const [first, final] = clientMessages as [Buffer, Buffer]
  t.equal(bodyOf(await authenticate(mallory, first)).errorCode, 0)
  t.equal(bodyOf(await authenticate(mallory, final)).errorCode, SASL_AUTHENTICATION_FAILED)
  mallory.close()
}

/** Authenticates and sends many requests without reading the responses. */
async function stalledClients({ safe }: Ports, times: number): Promise<void> {
  const request = (api: number, version: number, body: object) =>
    withHeader(api, version, Buffer.concat(encode(apis.get(api)!.request, version, body as never)))
  const describeConfigs = request(ApiKey.DescribeConfigs, 1, {
    resources: [{ resourceType: BROKER, resourceName: '1', configurationKeys: null }],
    includeSynonyms: true,
  })
  const bytes = Buffer.concat([
    request(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' }),
    request(ApiKey.SaslAuthenticate, 0, { authBytes: Buffer.from(`\0alice\0${PASSWORD}`) }),
    ...Array.from({ length: PIPELINED_REQUESTS }, () => describeConfigs),
  ])
  const connectAndSend = async () => {
    const socket = connectTls({ port: safe, host: '127.0.0.1', rejectUnauthorized: false })
    socket.on('error', () => {})
    await once(socket, 'secureConnect')
    socket.pause()
    socket.write(bytes)
    return socket
  }
  const stalled = await Promise.all(Array.from({ length: times }, connectAndSend))
  // A client that does read must still receive all its responses.
  const reader = await connectAndSend()
  const frames = new FrameReader(MEGABYTE)
  let responses = 0
  reader.on('data', (chunk: Buffer) => frames.push(chunk, () => responses++)).resume()
  // The total time depends on the number of clients, so wait for each response separately.
  while (responses < PIPELINED_REQUESTS + 2) {
    const before = responses
    await until(() => responses > before, 'the next response')
  }
  for (const socket of [reader, ...stalled]) socket.destroy()
}

/** @param scale 1 for some thousand connections */
export function testHostileClients(t: Tap, scale: number): void {
  const attacks: Record<string, (ports: Ports, t: Tap) => Promise<void>> = {
    'TLS on a plaintext listener, and the reverse': (ports) => wrongProtocol(ports, 250 * scale),
    'aborted handshakes': (ports) => halfHandshakes(ports, 1000 * scale),
    'oversized tokens and requests of unauthenticated clients': (ports) =>
      sendOversized(ports, OVERSIZED_REQUESTS * scale),
    'failed authentications': (ports) => failedLogins(ports, 2000 * scale),
    'replayed messages of other clients': (ports, t) => replay(t, ports),
    'clients that authenticate and never read': (ports) =>
      stalledClients(ports, STALLED_CLIENTS * scale),
  }
  for (const [name, attack] of Object.entries(attacks)) {
    t.test(name, async (t) => {
      const [open, tls, login, safe] = await Promise.all([1, 2, 3, 4].map(freePort))
      const ports = { open: open!, tls: tls!, login: login!, safe: safe! }
      await assertSurvives(t, () => attack(ports, t), listeners(ports))
    })
  }
}
