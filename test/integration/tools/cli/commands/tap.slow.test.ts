import net from 'node:net'
import { t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { startBroker, startCluster } from '../../../../../src/index.ts'
import { openTap } from '../../../../../src/tools/cli/commands/traffic/open-tap.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { clientOf } from '../../../../support/clients/kafkajs.ts'
import { freePort } from '../../../../support/ports.ts'
import type { Teardown } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const HOST = '127.0.0.1'
const PRODUCE_WITHOUT_ACKS = { transactionalId: null, acks: 0, timeoutMs: 1000, topicData: [] }

/** Starts a tap in front of the brokers on these local ports. */
async function startTap(t: Teardown, ports: readonly number[], advertisedHost?: string) {
  const tap = await openTap({
    upstream: ports.map((port) => ({ host: HOST, port })),
    properties: new Map(),
    listen: { host: HOST, port: 0 },
    advertisedHost,
    consolePort: 0,
    logger: silentLogger,
  })
  t.teardown(() => tap.close())
  const request = async (path: string, body?: object) => {
    const init = body && {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }
    const response = await fetch(new URL(`api/${path}`, tap.consoleUrl), init)
    return JSON.parse(await response.text())
  }
  return { ...tap, request, client: clientOf(`${HOST}:${tap.address.port}`) }
}

const portOf = (bootstrap: string): number => Number(bootstrap.split(',')[0]!.split(':')[1])

const waitForClose = (socket: net.Socket): Promise<void> =>
  new Promise((resolve) => {
    socket
      .on('error', () => {})
      .on('close', () => resolve())
      .resume()
  })

t.test('the console sends a request to the selected broker', async (t) => {
  const cluster = await startCluster({ brokers: 2 })
  t.teardown(() => cluster.close())
  const { request } = await startTap(t, [portOf(cluster.bootstrapServers)])
  await until(async () => (await request('cluster')).brokers?.length === 2, 'both brokers')
  const describe = { api: 'DescribeLogDirs', version: 4, body: { topics: [] } }
  for (const broker of [0, 1]) {
    const { connection, outcome, errors } = await request('requests', { ...describe, broker })
    assertMatch(
      t,
      { connection, outcome, errors },
      { connection: { broker }, outcome: 'answered', errors: [] },
    )
  }
  t.match(await request('requests', { ...describe, broker: 7 }), {
    error: { code: 'BROKER_NOT_AVAILABLE', message: 'there is no broker 7' },
  })
  const produce = { api: 'Produce', version: 9, body: PRODUCE_WITHOUT_ACKS }
  t.match(await request('requests', produce), { outcome: 'silent', refusal: null })
  const unknown = Buffer.from('0003006300000001000161', 'hex').toString('base64')
  t.match(await request('requests', { bytes: unknown }), {
    outcome: 'closed',
    refusal: /the API version is unsupported/,
  })
})

t.test('a tap can start before its broker and reports why it is unreachable', async (t) => {
  const [closedPort, port] = [await freePort(), await freePort()]
  const { request, address, client } = await startTap(t, [closedPort, port], 'localhost')
  await waitForClose(net.connect(address.port, HOST))
  const { exchanges } = await request('exchanges')
  t.match(exchanges[0], {
    refusal: new RegExp(
      `cannot connect to the upstream broker at ${HOST}:${closedPort},.*ECONNREFUSED`,
    ),
  })
  const broker = await startBroker({ port, seed: { topics: { orders: {} } } })
  t.teardown(() => broker.close())
  const admin = client.admin()
  t.teardown(() => admin.disconnect())
  await admin.connect()
  assertMatch(t, (await admin.describeCluster()).brokers, [{ host: 'localhost' }])
  await until(
    async () => (await request('topics')).topics?.length === 1,
    'the console has the topics',
  )
})

t.test('the console explains connections that do not use the Kafka protocol', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  const { request, address } = await startTap(t, [portOf(broker.bootstrapServers)])
  for (const [bytes, reason] of [
    [Buffer.from('160301020001', 'hex'), /a TLS handshake/],
    [Buffer.from('GET / HTTP/1.1\r\n\r\n'), /use the console at/],
    [Buffer.from('7fffffff0003000c', 'hex'), /socket.request.max.bytes/],
  ] as const) {
    const socket = net.connect(address.port, HOST)
    socket.write(bytes)
    await waitForClose(socket)
    const { exchanges } = await request('exchanges?limit=1')
    t.match(exchanges[0], { outcome: 'closed', refusal: reason })
  }
})
