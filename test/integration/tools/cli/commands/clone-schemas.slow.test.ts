import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { checkRegistryAccess } from '../../../../../src/tools/record-io/schemas/topic-subjects.ts'
import { readUsedSubjects } from '../../../../../src/tools/record-io/schemas/used-subjects.ts'
import { framed } from '../../../../../src/tools/schema-registry/decoding/framing.ts'
import { RemoteSchemas } from '../../../../../src/tools/schema-registry/remote-schemas.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { commandLine } from '../../../../support/command-line.ts'
import { registryProxy } from '../../../../support/http-services.ts'

import { record, samsa, shownValues } from '../../../../support/schema-registry/schema-commands.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

/** The Avro encoding of a record with the int 7. */
const SEVEN = Buffer.of(14)
const ORDER = record('Order', { id: 'int' })
const SALARY = record('Salary', { cents: 'int' })

async function registryWith(t: Test, schemas: readonly (readonly [string, unknown, object?])[]) {
  const source = await startBroker({ schemaRegistry: true })
  t.teardown(() => source.close())
  const { url } = source.schemaRegistry!
  const registry = new RemoteSchemas(url)
  for (const [subject, schema, more] of schemas) {
    await registry.updateConfig(subject, { compatibilityLevel: 'NONE' })
    await registry.register(subject, { schema: JSON.stringify(schema), ...more })
  }
  await source.createTopic('events')
  const withGuid = async (subject: string) => {
    const guid = (await registry.version(subject, 1)).guid.replaceAll('-', '')
    return { value: SEVEN, headers: { __value_schema_id: Buffer.from(`01${guid}`, 'hex') } }
  }
  return { source, url, registry, events: source.topic('events'), withGuid }
}

/** Clones the topic `events`, loads it, and returns its versions and its decoded values. */
async function clone(t: Test, source: RunningBroker, url?: string) {
  const directory = join(temporaryDirectory(t), 'incident')
  const registry = url === undefined ? [] : ['--schema-registry', url]
  const args = ['clone', directory, '--topics', 'events', '-b', source.bootstrapServers]
  const { notes } = await commandLine(t).run([...args, ...registry])
  const subjects: { name: string; compatibility: string; versions: { version: number }[] }[] =
    JSON.parse(readFileSync(join(directory, 'clone.json'), 'utf8')).subjects
  await using copy = await startBroker({ seed: directory })
  return {
    versions: subjects.flatMap(({ name, versions }) => versions.map((v) => `${name} ${v.version}`)),
    levels: subjects.map(({ compatibility }) => compatibility),
    values: subjects.length === 0 ? [] : await shownValues(copy, 'events'),
    notes: notes as string[],
  }
}

const denying = (t: Test, url: string, routes: RegExp, status = 403) =>
  registryProxy(t, url, (request) => (routes.test(request.url) ? { status } : undefined))

t.test('a GUID selects the schema of its own context', async (t) => {
  const { source, url, events, withGuid } = await registryWith(t, [
    ['hr.salaries-value', SALARY],
    [':.staging:shop.Order', ORDER],
    [':.hr:events-value', SALARY],
  ])
  await events.produce(await withGuid(':.staging:shop.Order'))
  const withoutIds = await denying(t, url, /^\/schemas\/guids.*ids/)
  for (const address of [undefined, url, withoutIds.url]) {
    t.strictSame(await clone(t, source, address), {
      versions: [':.staging:shop.Order 1'],
      levels: ['NONE'],
      values: ['{"id":7}'],
      notes: [],
    })
  }
})

t.test("an id is in the context of its topic's subjects", async (t) => {
  const { source, url, registry, events } = await registryWith(t, [
    ['hr.salaries-value', SALARY],
    ['hr.salaries-value', record('Salary', { euros: 'int' })],
    [':.staging:events-value', ORDER],
    [':.staging:shop.Refund', record('Refund', { id: 'int' })],
  ])
  await events.produce({ value: framed(1, SEVEN) })
  for (const address of [undefined, url])
    t.strictSame((await clone(t, source, address)).versions, [':.staging:events-value 1'])
  await events.produce({ value: framed(2, SEVEN) })
  t.strictSame((await clone(t, source, url)).versions, [
    ':.staging:events-value 1',
    ':.staging:shop.Refund 1',
  ])

  const uses = ['events', 'copies'].map(
    (topic) => ({ topic, part: 'value', schema: 1, mayBeLong: false }) as const,
  )
  const subjects = await readUsedSubjects(registry, ['events', 'copies'], uses, t.fail)
  t.strictSame(
    subjects.map(({ name }) => name),
    [':.staging:events-value', 'hr.salaries-value'],
    'each topic has its own context',
  )
})

t.test('another subject contributes only the versions that are needed', async (t) => {
  const references = [{ name: 'Money', subject: 'money', version: 2 }]
  const { source, url, events } = await registryWith(t, [
    ['hr.salaries-value', SALARY],
    ['money', record('Money', { euros: 'int' })],
    ['money', record('Money', { cents: 'int' })],
    ['orders-value', ORDER],
    ['orders-value', record('Order', { total: 'Money' }), { references }],
  ])
  // The key is the 64-bit integer 2^24, which starts like schema id 1.
  await events.produce({ key: framed(1, Buffer.alloc(3)), value: framed(5, SEVEN) })
  const { versions, values, notes } = await clone(t, source, url)
  t.strictSame(versions, ['orders-value 2', 'money 2'])
  t.strictSame([values, notes], [['{"total":{"cents":7}}'], []])
  await events.produce({ key: framed(1, SEVEN), value: null })
  t.ok((await clone(t, source, url)).versions.includes('hr.salaries-value 1'), 'a real key')
})

t.test("Read on the topic's subject is enough", async (t) => {
  const { source, url, events } = await registryWith(t, [['events-value', ORDER]])
  await events.produce({ value: framed(1, SEVEN) })
  const cases: [routes: RegExp, level: string, notes: RegExp[]][] = [
    [/^\/config/, 'BACKWARD', [/compatibility level BACKWARD for events-value/]],
    [/^\/schemas|events-key/, 'NONE', []],
    [/^\/subjects(\?|$)/, 'NONE', [/denies GET \/subjects/]],
    [/^\/(?!subjects\/events-value)/, 'BACKWARD', [/denies GET/, /compatibility level/]],
  ]
  for (const [routes, level, expected] of cases) {
    const proxy = await denying(t, url, routes)
    await t.resolves(checkRegistryAccess(new RemoteSchemas(proxy.url), ['events']))
    const { notes, ...copied } = await clone(t, source, proxy.url)
    t.strictSame(copied, { versions: ['events-value 1'], levels: [level], values: ['{"id":7}'] })
    t.equal(notes.length, expected.length, `${routes}`)
    t.match(notes, expected)
    t.notOk(
      proxy.requests.some((each) => each.url.startsWith('/schemas')),
      'no lookup by id',
    )
  }
})

t.test('a schema whose subject is denied is copied by id, or reported', async (t) => {
  const { source, url, events } = await registryWith(t, [['shop.Order', ORDER]])
  await events.produce({ value: framed(1, SEVEN) })
  const cloneWithout = async (routes: RegExp, status?: number) =>
    clone(t, source, (await denying(t, url, routes, status)).url)
  assertMatch(t, await cloneWithout(/^\/schemas\/ids\/1\/versions/), { values: ['{"id":7}'] })
  assertMatch(t, await cloneWithout(/^\/subjects\/shop/), {
    values: ['{"id":7}'],
    notes: [/copied by id, as shop.Order/],
  })
  // Karapace hides a denied schema behind 404.
  for (const status of [403, 404])
    assertMatch(t, (await cloneWithout(/^\/schemas/, status)).notes, [/this user cannot read: 1$/])

  const redpanda = await registryProxy(t, url, (request) => {
    if (request.url === '/schemas/ids/1') return { body: { schema: JSON.stringify(ORDER) } }
    return request.url.startsWith('/schemas') ? { status: 403 } : undefined
  })
  assertMatch(t, await clone(t, source, redpanda.url), {
    versions: ['schema-1 1'],
    values: ['{"id":7}'],
    notes: [/copied by id, as schema-1/],
  })
})

t.test('a denied reference is reported', async (t) => {
  const references = [{ name: 'Salary', subject: 'salary', version: 1 }]
  const { source, url, events } = await registryWith(t, [
    ['salary', SALARY],
    ['events-value', record('Raise', { to: 'Salary' }), { references }],
  ])
  await events.produce({ value: framed(2, SEVEN) })
  // Karapace hides a denied subject behind 404.
  for (const status of [403, 404]) {
    const denied = (await denying(t, url, /salary/, status)).url
    const { notes } = await clone(t, source, denied)
    t.ok(
      notes.includes(
        'warning: omitted version 1 of the subject events-value, so its records cannot be decoded: it references salary, which the registry lacks or denies. Grant Read on that subject',
      ),
    )
    const exporting = ['export', 'events', join(temporaryDirectory(t), 'events.jsonl')] as const
    await t.rejects(
      samsa(source, ...exporting, '--schema-registry', denied),
      /events-value references version 1 of salary, .* Grant Read .* --skip-schemas/,
    )
    await t.resolves(samsa(source, ...exporting, '--skip-schemas'))
  }
})

t.test(
  'the access check fails for a denied subject of a topic, and for a wrong login',
  async (t) => {
    const { source, url } = await registryWith(t, [['events-value', ORDER]])
    const denied = await denying(t, url, /events-value/)
    await t.rejects(
      clone(t, source, denied.url),
      /denies access to events-value. The user needs Read/,
    )
    await t.rejects(
      clone(t, source, (await denying(t, url, /./, 401)).url),
      /status 401.*schema registry's login/,
    )
  },
)

t.test('an export has the id of a GUID in its context, and imports with equal ids', async (t) => {
  const { source, url, events, withGuid } = await registryWith(t, [
    [':.staging:shop.Order', ORDER],
    ['events-value', SALARY],
    ['shop.Order', ORDER],
  ])
  await events.produce(await withGuid(':.staging:shop.Order'))
  await events.produce({ value: framed(1, SEVEN) })
  const file = join(temporaryDirectory(t), 'events.jsonl')
  await samsa(source, 'export', 'events', file, '--schema-registry', url)
  const [first] = readFileSync(file, 'utf8').split('\n')
  assertMatch(t, JSON.parse(first!).schemas, [{ subject: ':.staging:shop.Order', id: 1 }])
  await using target = await startBroker()
  await samsa(target, 'import', 'events', file)
  t.strictSame(await shownValues(target, 'events'), ['{"id":7}', '{"cents":7}'])

  const other = await registryWith(t, [['taken', 'long']])
  await t.rejects(samsa(other.source, 'import', 'events', file), /several contexts with id 1/)
})

t.test("an export needs only Read on the topic's subject", async (t) => {
  const { source, url, events } = await registryWith(t, [['events-value', ORDER]])
  await events.produce({ key: framed(9, SEVEN), value: framed(1, SEVEN) })
  const redpanda = await registryProxy(t, url, (request) => {
    if (/^\/schemas\/ids\/1(\?|$)/.test(request.url))
      return { body: { schema: JSON.stringify(ORDER), references: null } }
    return request.url.startsWith('/schemas') ? { status: 403 } : undefined
  })
  const file = join(temporaryDirectory(t), 'events.jsonl')
  const args = ['events', file, '-b', source.bootstrapServers, '--schema-registry', redpanda.url]
  expectWarning(t, /such as schema 9/)
  const { warnings } = await commandLine(t).run(['export', ...args])
  assertMatch(t, JSON.parse(readFileSync(file, 'utf8')).schemas, [
    { subject: 'events-value', id: 1 },
  ])
  assertMatch(t, warnings, [/such as schema 9, or that this user cannot read/])
})
