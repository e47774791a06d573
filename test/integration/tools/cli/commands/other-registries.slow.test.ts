import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { type Test, t } from '#tap'
import { ConfigDescription } from '../../../../../src/broker/config/config-description.ts'
import { startBroker } from '../../../../../src/index.ts'
import { RemoteSchemas } from '../../../../../src/tools/schema-registry/remote-schemas.ts'
import {
  fileWriter,
  record,
  samsa,
  shownValues,
} from '../../../../support/schema-registry/schema-commands.ts'

const file = fileWriter(t)
const ORDER = record('Order', { id: 'int' })

/** Forwards to a registry, but has only the routes of Redpanda 24.3 and Karapace. */
async function limitedRegistry(t: Test, target: string, verdict?: object) {
  const requests: { url: string; login: string }[] = []
  const server = createServer(async (request, response) => {
    const { method, url = '', headers } = request
    requests.push({ url, login: atob(headers.authorization?.slice('Basic '.length) ?? '') })
    const body = (await text(request)) || undefined
    const isMissing = /^\/compatibility.*versions(\?|$)|^\/schemas\/ids.*subject=/.test(url)
    if (isMissing) return void response.writeHead(404).end('{"error_code":404}')
    if (url.includes('subjectPrefix')) return void response.end('[]')
    if (verdict && url.startsWith('/compatibility'))
      return void response.end(JSON.stringify(verdict))
    const result = await fetch(target + url, {
      method,
      body,
      headers: { 'content-type': 'application/json' },
    })
    response.writeHead(result.status).end(await result.text())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests }
}

const seed = { schemas: { 'orders-value': { versions: [{ schema: ORDER }] } } }

t.test('the commands need only the routes that all registries have', async (t) => {
  await using broker = await startBroker({ schemaRegistry: true, seed })
  const { host, requests } = await limitedRegistry(t, broker.schemaRegistry!.url)
  const run = (name: string, ...args: string[]) =>
    samsa(broker, name, ...args, '--schema-registry', host)
  t.match((await run('schemas')).out, /orders-value/)
  t.match(await run('schemas', 'check', 'orders-value', file('o.avsc', ORDER)), {
    out: /is compatible/,
    code: 0,
  })
  await run('produce', 'orders', '{"id":7}')
  t.strictSame(await shownValues(broker, 'orders', '--schema-registry', host), ['{"id":7}'])

  const remote = new RemoteSchemas(`http://${host}`)
  await remote.schemaById(1, { subject: 'orders-value' })
  const count = requests.length
  await remote.schemaById(1, { subject: 'orders-value' })
  t.equal(requests.length, count, 'an id is requested once')
})

t.test('another registry decides by its own rules', async (t) => {
  await using broker = await startBroker({ schemaRegistry: true, seed })
  const { host } = await limitedRegistry(t, broker.schemaRegistry!.url, {
    is_compatible: false,
    messages: ['no'],
  })
  const result = await samsa(
    broker,
    'schemas',
    'check',
    'orders-value',
    file('o.avsc', ORDER),
    '--schema-registry',
    host,
  )
  t.match(result, { out: /registry reports: no\n.*is safe.*\nThe registry rejects it/, code: 1 })
})

t.test('a reference is in the context of its referrer', async (t) => {
  const money = (fields: Record<string, unknown>) => ({
    versions: [{ schema: record('Money', fields) }],
  })
  const references = [{ name: 'Money', subject: 'money', version: 1 }]
  const schemas = {
    money: money({ cents: 'int', units: 'int' }),
    ':.staging:money': money({ units: 'int', cents: 'int' }),
    ':.staging:t-value': { versions: [{ schema: record('Order', { m: 'Money' }), references }] },
  }
  await using broker = await startBroker({ schemaRegistry: true, seed: { schemas } })
  const remote = ['--schema-registry', broker.schemaRegistry!.url]
  const value = '{"m":{"units":100,"cents":5}}'
  for (const more of [[], remote])
    await samsa(broker, 'produce', 't', value, '--value-subject', ':.staging:t-value', ...more)
  for (const more of [[], remote])
    t.strictSame(await shownValues(broker, 't', ...more), [value, value])
})

t.test(
  '_schemas is never created on another cluster, whose properties name its registry',
  async (t) => {
    await using source = await startBroker({
      seed: { ...seed, topics: { orders: { records: [{ value: { id: 7 } }] } } },
    })
    const exported = file('orders.jsonl', '')
    await samsa(source, 'export', 'orders', exported)
    const payment = { versions: [{ schema: record('Payment', { cents: 'int' }) }] }
    await using hosted = await startBroker({ schemaRegistry: true, seed: { schemas: { payment } } })
    await using other = await startBroker()
    // Apache Kafka omits a config that it does not know.
    const { entries } = ConfigDescription.prototype
    t.capture(
      ConfigDescription.prototype,
      'entries',
      function (this: ConfigDescription, ...args: Parameters<typeof entries>) {
        return entries.apply(this, args).filter(({ name }) => !name.startsWith('samsa.'))
      },
    )
    const schema = file('o.avsc', ORDER)
    const commands: [string, ...string[]][] = [
      ['import', 'orders', exported],
      ['generate', 'orders', '--schema', schema],
      ['schemas'],
      ['schemas', 'register', 'orders-value', schema],
      ['schemas', 'check', 'orders-value', schema, '--if-exists'],
      ['schemas', 'set-level', 'NONE', '--global'],
    ]
    for (const command of commands)
      await t.rejects(
        samsa(other, ...command),
        /not samsa.*--schema-registry URL/,
        command.join(' '),
      )
    await samsa(other, 'produce', 'plain', 'x')

    const { host, requests } = await limitedRegistry(t, hosted.schemaRegistry!.url)
    const config = [
      '--command-config',
      file(
        'c.properties',
        `schema.registry.url=http://${host}\nbasic.auth.user.info=key:se/cr+et\n`,
      ),
    ]
    await samsa(other, 'import', 'orders', exported, ...config)
    t.strictSame(await shownValues(other, 'orders', ...config), ['{"id":7}'])
    t.strictSame([...new Set(requests.map(({ login }) => login))], ['key:se/cr+et'])
    t.notOk(other.topic('_schemas').exists())

    const second = await limitedRegistry(t, hosted.schemaRegistry!.url)
    await samsa(other, 'schemas', ...config, '--schema-registry', second.host)
    t.equal(second.requests[0]!.login, '', 'the login stays with its registry')
    await samsa(other, 'schemas', '--schema-registry', `http://key:12/ab@${second.host}`)
    t.equal(second.requests.at(-1)!.login, 'key:12/ab')
  },
)

t.test(
  'a user without cluster ACLs registers the first schema, also with a mock registry in its file',
  async (t) => {
    const acls = [{ user: 'bob', allow: 'all', topic: '*' }] as const
    await using broker = await startBroker({ users: { bob: 'secret' }, acls })
    const properties = [
      'security.protocol=SASL_PLAINTEXT',
      'sasl.mechanism=PLAIN',
      'sasl.username=bob',
      'sasl.password=secret',
      'schema.registry.url=mock://test',
    ]
    const config = ['--command-config', file('bob.properties', properties.join('\n'))]
    const { out } = await samsa(
      broker,
      'schemas',
      'register',
      'o',
      file('o.avsc', ORDER),
      ...config,
    )
    t.match(out, /registered o version 1/)
  },
)
