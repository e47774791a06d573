// @timeout 900

import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { parse } from 'yaml'
import { type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { RemoteSchemas } from '../../../src/tools/schema-registry/remote-schemas.ts'
import { FILE, Machine } from './machine.ts'

const PAGE_SIZE = 3
const record = (name: string, ...fields: object[]) => ({
  schema: JSON.stringify({ type: 'record', name, fields }),
})
const referrer = (subject: string, version: number) => ({
  ...record('Order', { name: 'total', type: 'Money' }),
  references: [{ name: 'Money', subject, version }],
})
const MONEY = record('Money')
const SUBJECTS: Readonly<Record<string, readonly object[]>> = {
  money: [
    MONEY,
    { ...MONEY, metadata: { properties: { a: 'b' } } },
    record('Money', { name: 'cents', type: 'int' }),
  ],
  first: [referrer('money', 1)],
  42: [referrer('money', 2)],
  '<<': [MONEY],
  'aux.v1': [MONEY],
  ':.dev:t-key': [MONEY],
  legacy: [record('Money', { name: 'unit', type: 'string', default: null })],
  dependent: [referrer('legacy', 1)],
}

/** Serves a registry that has pages, an alias and a schema that samsa rejects. */
async function mockRegistry(t: Test): Promise<number> {
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url!, 'http://localhost')
    const [, route, name, , wanted] = pathname.split('/').map(decodeURIComponent)
    const offset = Number(searchParams.get('offset'))
    if (route === 'config') return response.end('{"compatibilityLevel":"NONE"}')
    if (name === undefined)
      return response.end(JSON.stringify(Object.keys(SUBJECTS).slice(offset, offset + PAGE_SIZE)))
    const subject = name === 't-value' ? 'money' : name
    const versions = SUBJECTS[subject]
    if (versions === undefined) return response.writeHead(404).end('{"error_code":40401}')
    if (wanted === undefined) return response.end(JSON.stringify(versions.map((_, i) => i + 1)))
    const version = Number(wanted) || versions.length
    const id = 10 * Object.keys(SUBJECTS).indexOf(subject) + version
    return response.end(JSON.stringify({ subject, version, id, ...versions[version - 1] }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close())
  return (server.address() as AddressInfo).port
}

/** Runs `init` for a broker with one topic, and for the mock registry. */
async function initFromSource(t: Test, flags = '') {
  const config = { 'message.max.bytes': '10000000', 'log.retention.hours': '1' }
  await using source = await startBroker({ profile: 'kafka', config, seed: { topics: { t: {} } } })
  const machine = new Machine(t, { 'all/x': '' })
  const line = `init --from ${source.bootstrapServers} --schema-registry ${await mockRegistry(t)}${flags}`
  const result = await machine.run('all', line)
  return { machine, result, written: parse(readFileSync(machine.path(`all/${FILE}`), 'utf8')) }
}

t.test('a copy has the inherited settings, and reports what it changes or omits', async (t) => {
  const { result, written } = await initFromSource(t)
  t.match(result, {
    stderr: '',
    stdout: /omitted log.retention.ms=3600000, .*subject legacy.*default null.*subject dependent/s,
  })
  t.strictSame(written.config, { 'message.max.bytes': '10000000' })
})

t.test('a copy starts, and has the same schemas', async (t) => {
  const { machine } = await initFromSource(t)
  t.ok(readdirSync(machine.path('all/schemas')).includes('_aux.v1.avsc'))
  await using copy = await startBroker({ project: machine.path(`all/${FILE}`) })
  const registry = new RemoteSchemas(copy.schemaRegistry!.url)
  t.strictSame((await registry.subjects({})).toSorted(), [
    '42',
    ':.dev:t-key',
    '<<',
    'aux.v1',
    'first',
    'money',
    't-value',
  ])
  const { references } = await registry.source(await registry.version('42', 'latest'))
  t.equal(references[0]!.schema, MONEY.schema)
})

t.test('--topics also selects the subjects', async (t) => {
  const { written } = await initFromSource(t, ' --topics t')
  t.strictSame(Object.keys(written.seed.schemas), [':.dev:t-key', 't-value'])
})

t.test('an invalid registry URL is reported without its password', async (t) => {
  await using source = await startBroker()
  const machine = new Machine(t)
  const url = 'http://ada:100%secret@127.0.0.1:1'
  const { stderr } = await machine.run(
    '',
    `init --from ${source.bootstrapServers} --schema-registry ${url}`,
  )
  t.match(stderr, /^(?!.*secret).*percent-encode/)
})
