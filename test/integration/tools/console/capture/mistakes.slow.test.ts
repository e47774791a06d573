import { once } from 'node:events'
import net from 'node:net'
import { t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { startBroker } from '../../../../../src/index.ts'
import type { ExchangeDetail } from '../../../../../src/tools/capture/views.ts'
import { openTap } from '../../../../../src/tools/cli/commands/traffic/open-tap.ts'
import {
  batch,
  bytesOf,
  PLAIN_TOKEN,
  produce,
  requests,
  responses,
  sized,
  VERSIONS_BODY,
  VERSIONS_REQUEST,
} from '../../../../support/protocol/mistaken-frames.ts'
import type { Teardown } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const host = '127.0.0.1'

async function call(consoleUrl: string, path: string, body?: object) {
  const url = new URL(`api/${path}`, consoleUrl)
  const token = new URL(consoleUrl).searchParams.get('token')
  const headers = {
    'content-type': 'application/json',
    ...(token && { authorization: `Bearer ${token}` }),
  }
  const response = await fetch(url, {
    headers,
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  })
  return JSON.parse(await response.text())
}

/** Sends bytes on a new connection, closes it, and returns its last exchange. */
async function exchangeOf(
  consoleUrl: string,
  port: number,
  bytes: Buffer,
): Promise<ExchangeDetail> {
  const socket = net.connect(port, host)
  await once(socket, 'connect')
  const path = `exchanges?filter=connection:${socket.localPort}`
  await once(socket.end(bytes).resume(), 'close')
  const last = async () => (await call(consoleUrl, path)).exchanges.at(-1)
  await until(async () => ((await last())?.outcome ?? 'waiting') !== 'waiting', 'the exchange')
  return call(consoleUrl, `exchanges/${(await last()).number}`)
}

async function start(t: Teardown, options: Parameters<typeof startBroker>[0] = {}) {
  const lines: string[] = []
  const log = (level: string) => (fields: object, message?: string) => {
    lines.push(`${level} ${message} ${JSON.stringify(fields)}`)
  }
  const logger = { ...silentLogger, warn: log('warn'), info: log('info') }
  const broker = await startBroker({
    ...options,
    logger,
    controlPort: 0,
    seed: { topics: { t: {} } },
  })
  t.teardown(() => broker.close())
  const port = Number(broker.bootstrapServers.split(':')[1])
  return {
    lines,
    clients: async () => JSON.stringify(await call(broker.consoleUrl!, 'clients')),
    logged: (pattern: string) =>
      until(() => lines.some((line) => new RegExp(pattern).test(line)), pattern),
    send: (...pieces: Buffer[]) => exchangeOf(broker.consoleUrl!, port, Buffer.concat(pieces)),
  }
}

t.test('the log and the inspector name the mistake in a request', async (t) => {
  const { send, logged, lines } = await start(t)
  t.strictSame((await send(produce())).malformed, {})
  const fromLibrdkafka = sized('0003 000c 00000007 0002 6d65 00 00000000 01 00 00')
  t.strictSame((await send(fromLibrdkafka)).malformed, {})
  for (const [kind, frame] of Object.entries(requests)) {
    const { malformed, story } = await send(frame)
    t.equal(malformed.request?.mistake?.kind, kind)
    t.equal(story.tone, kind === 'plain-length' ? 'warn' : 'bad')
    t.strictSame(story.causes, [`In the request, ${malformed.request?.description}`])
    await logged(`^warn .*"mistake":"${kind}"`)
  }
  t.notMatch(lines.join(), /3 bytes are left over/)
  lines.length = 0
  await send(produce().subarray(4))
  await logged('"mistake":"size-missing"')
})

t.test('a client that stops within a request leaves a trace, but is not accused', async (t) => {
  const { send, logged, lines } = await start(t)
  const { story, malformed, clientId } = await send(produce().subarray(0, -4))
  t.match(
    { ...story, clientId },
    { clientId: 'me', tone: 'warn', text: /109 bytes, but 105 follow/ },
  )
  t.equal(malformed.request?.mistake, undefined)
  await logged('incomplete request .*109 bytes, but 105 follow')
  t.notMatch(lines.join(), /mistake/)
})

t.test('the wrong SASL framing is named, and the token is not shown', async (t) => {
  const handshake = (version: number) =>
    sized(`0011 000${version} 00000001 0002 6d65 0005 504c41494e`)
  const authenticate = sized('0024 0001 00000002 0002 6d65', sized(PLAIN_TOKEN))
  for (const [version, frame] of [authenticate, sized(PLAIN_TOKEN)].entries()) {
    const { send, logged, lines } = await start(t, { users: { user: 'hunter2' } })
    const all = [await send(handshake(version), frame)]
    t.equal(all[0]!.malformed.request?.mistake?.kind, 'sasl-framing')
    await logged(`follows SaslHandshake v${version}.*KIP-152`)
    const inClientId = sized('0024 0001 00000002 000f 6d65', PLAIN_TOKEN)
    for (const bytes of [PLAIN_TOKEN, frame.subarray(0, -1), inClientId])
      all.push(await send(bytes))
    const frames = all.map(({ request }) => atob(request.bytes))
    t.notMatch(JSON.stringify([all, frames, lines]), /hunt|68 ?75 ?6e|key 117|undefined/)
  }
})

t.test('the inspector and the log name a request that precedes authentication', async (t) => {
  for (const [frame, reason] of [
    [
      sized('0024 0001 00000002 0002 6d65', sized(PLAIN_TOKEN)),
      /SaslAuthenticate before SaslHandshake/,
    ],
    [produce(), /Produce before authenticating/],
  ] as const) {
    const { send, lines } = await start(t, { users: { user: 'hunter2' } })
    t.match((await send(frame)).refusal, reason)
    t.equal(lines.filter((line) => reason.test(line)).length, 1)
  }
})

/** Taps a server that sends one response on each connection. */
async function tapServer(t: Teardown, response: () => Buffer) {
  const server = net.createServer((socket) => {
    socket.on('error', () => {}).once('data', () => socket.end(response()))
  })
  await once(server.listen(0, host), 'listening')
  const { consoleUrl, address, close } = await openTap({
    upstream: [{ host, port: (server.address() as net.AddressInfo).port }],
    properties: new Map(),
    listen: { host, port: 0 },
    consolePort: 0,
    logger: silentLogger,
  })
  t.teardown(() => close().then(() => void server.close()))
  return { consoleUrl, address }
}

t.test('a tap checks the contents of a response', async (t) => {
  let response = sized()
  const { consoleUrl, address } = await tapServer(t, () => response)
  const partition = '00000001 0001 74 00000001 00000000'
  const fetch = sized(
    '0001 0004 00000007 ffff ffffffff',
    '00'.repeat(13),
    partition,
    '00'.repeat(12),
  )
  const fetched = (...records: Buffer[]) =>
    bytesOf('00000000', partition, '00'.repeat(22), sized(...records))
  const [tooLong, withoutAcks] = [batch(), produce()]
  tooLong.writeInt32BE(tooLong.length, 8)
  withoutAcks.writeInt16BE(0, 18)
  const describe = sized('000f 0000 00000007 ffff 00000001 0001 67')
  const described = (assignment: string) =>
    bytesOf(
      '00000001 0000 0001 67 0000 0008',
      Buffer.from('consumer'),
      '0000 00000001',
      '00'.repeat(10),
      sized(assignment),
    )
  for (const [request, body, tone, text] of [
    [fetch, fetched(batch(), batch().subarray(0, -2)), 'good', /: 1 record$/],
    [fetch, fetched(tooLong), 'bad', /batchLength is 70, but 58 bytes follow it/],
    [fetch, fetched(batch(undefined, undefined, '0001')), 'bad', /compressed records are invalid/],
    [withoutAcks, bytesOf('00'.repeat(8)), 'bad', /acks=0: unexpected response/],
    [describe, described(`0000 ${partition}`), 'warn', /memberAssignment, userData needs/],
    [describe, described(''), 'good', /OK/],
  ] as const) {
    response = sized('00000007', body)
    t.match((await exchangeOf(consoleUrl, address.port, request)).story, { tone, text })
  }
})

t.test('a tap explains the responses of a server that implements only ApiVersions', async (t) => {
  let response = sized('00000007', VERSIONS_BODY)
  const { consoleUrl, address } = await tapServer(t, () => response)
  const check = async (bytes: Buffer, expected: object) => {
    response = bytes
    t.match(await exchangeOf(consoleUrl, address.port, VERSIONS_REQUEST), expected, 'from a client')
    const request = { bytes: VERSIONS_REQUEST.toString('base64', 4) }
    t.match(await call(consoleUrl, 'requests', request), expected, 'from the console')
  }
  await check(response, { story: { text: /1 API/ } })
  for (const [kind, bytes] of Object.entries(responses)) {
    const tone = kind === 'no-plus-one' ? 'warn' : 'bad'
    await check(bytes, { story: { tone }, malformed: { response: { mistake: { kind } } } })
  }
  const leftOver = { story: { tone: 'warn', text: /1 byte is left over/ } }
  await check(sized('00000007', VERSIONS_BODY, '00'), leftOver)
  // The tap rewrites this response, because it offers Metadata v99.
  await check(sized('00000007 0000 02 0003 0000 0063 00 00000000 00 00'), leftOver)
  await check(sized('00000008', VERSIONS_BODY), {
    story: { tone: 'bad', text: /id is 8, but .* 7/ },
  })
  await check(bytesOf('00000000 00000007'), {
    story: { tone: 'bad', text: /0 bytes, but 4 follow/ },
  })
  // A search has a time limit, so it may return only the newest matches.
  const failures = async () => (await call(consoleUrl, 'exchanges?filter=error:*')).exchanges
  await until(async () => (await failures()).length === 12, 'all failures')
})

t.test('the Clients page reports a size that includes itself', async (t) => {
  const { send, clients } = await start(t)
  await send(requests['size-includes-itself'])
  t.match(await clients(), /announces 16 bytes, but 12 follow/)
})
