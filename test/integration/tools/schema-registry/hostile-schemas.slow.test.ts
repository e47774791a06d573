import { request } from 'node:http'
import { t } from '#tap'
import { tryBodies } from '../../../support/schema-registry/random-bodies.ts'
import { RegistryFixture, V1 } from '../../../support/schema-registry/registry-fixture.ts'

const PATH = '/subjects/x/versions'
const MEBIBYTE = 1024 * 1024
/** random-bodies.test.ts sends more. */
const SAMPLE = 100

t.test('random bodies are accepted, or rejected with a reason', async (t) => {
  const registry = await RegistryFixture.start(t)
  t.strictSame(await tryBodies(registry, SAMPLE), [])
  t.equal((await registry.request('GET', '/')).status, 200)
})

t.test('oversized or deeply nested schemas are rejected with a reason', async (t) => {
  const registry = await RegistryFixture.start(t)
  const errorFor = async (body: unknown) => {
    const response = await registry.request('POST', PATH, body)
    t.equal(String(response.status), String(response.body.error_code).slice(0, 3))
    return `${response.body.error_code} ${response.body.message}`
  }
  const large = { schema: JSON.stringify({ type: 'string', doc: 'x'.repeat(3 * MEBIBYTE) }) }
  t.match(await errorFor(large), /^413 HTTP 413 Request Entity Too Large: .* 2 MiB/)
  const record = { type: 'record', name: 'A', fields: [], doc: 'x'.repeat(1.5 * MEBIBYTE) }
  const full = { schema: JSON.stringify(record) }
  t.match(await errorFor(full), /^42209 /, 'exceeds the maximum record size')
  const nested = (open: string, close: string, depth = 10_000) =>
    open.repeat(depth) + close.repeat(depth)
  t.match(await errorFor(nested('[', ']')), /^400 .*must be an object/)
  t.match(
    await errorFor(`{"schema":${nested('[', ']', 100_000)}}`),
    /^400 .*schema must be a string/,
  )
  t.match(await errorFor({ schema: nested('[', ']') }), /^42201 ./)
  t.match(await errorFor({ schema: nested('{"type":', '}') }), /^4\d+ ./)
  const array = `${'{"type":"array","items":'.repeat(10_000)}"int"${'}'.repeat(10_000)}`
  t.match(await errorFor({ schema: array }), /^42201 ./)
  const json = { schema: nested('{"not":', '}').replace('}', '{}}'), schemaType: 'JSON' }
  t.match(await errorFor(json), /^42201 ./)
  const messages = { schema: nested('message A {', '}'), schemaType: 'PROTOBUF' }
  t.match(await errorFor(messages), /^42201 ./)
  const tags = Object.fromEntries(Array.from({ length: 40_000 }, (_, i) => [`${i}`, ['PII']]))
  t.match(
    await errorFor({ schema: '"int"', metadata: { tags } }),
    /^400 .*256 KiB, not counting the schema/,
  )
  t.equal(await registry.register('x', '"string"'), 1, 'the registry still works')
})

t.test('a slow or stalled request body blocks no other client', async (t) => {
  const registry = await RegistryFixture.start(t)
  const headers = { 'content-type': V1, 'content-length': 1000 }
  const slow = request(registry.url + PATH, { method: 'POST', headers })
  slow.on('error', () => {})
  slow.write('{')
  t.equal((await registry.request('GET', '/subjects')).status, 200)
  slow.destroy()
  const gzip = { 'content-encoding': 'gzip' }
  t.match(await registry.request('POST', PATH, '{}', gzip), { status: 415 })
})
