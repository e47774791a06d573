import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import {
  fileWriter,
  record,
  samsa,
  shownValues,
} from '../../../../support/schema-registry/schema-commands.ts'

const file = fileWriter(t)
const OLD = record('User', { id: 'string', fax: 'string' })
const RENAMED = record('User', { id: 'string', telefax: { type: 'string', default: '' } })
const [old, renamed] = [file('old.avsc', OLD), file('renamed.avsc', RENAMED)]
const strict = file('strict.avsc', record('User', { id: 'string', age: 'int' }))

t.test(
  'two files are compared in both directions, and the level decides the exit code',
  async (t) => {
    const { out, code } = await samsa(undefined, 'schemas', 'check', old, renamed)
    t.match(
      out,
      /new consumers read old records\? Yes, but:\n.*telefax.*default "".*\n.*"aliases": \["fax"\]/,
    )
    t.match(out, /running consumers read new records\? No:\n.*field fax is missing in new records/)
    t.match(
      out,
      /is compatible with .*old.avsc at the level BACKWARD.*\nUpdate all consumers before/,
    )
    t.equal(code, 0)
    for (const [level, expected] of Object.entries({ FORWARD: 1, full: 1, NONE: 0 }))
      t.equal(
        (await samsa(undefined, 'schemas', 'check', old, renamed, '--level', level)).code,
        expected,
        level,
      )
    const json = JSON.parse((await samsa(undefined, 'schemas', 'check', old, strict, '--json')).out)
    t.match(json, { isCompatible: false, level: 'BACKWARD' })
    t.equal(json.comparisons[0].backward.canRead, false)
    t.match(json.messages.join(), /age is missing/)
  },
)

const proto = (name: string, body: string): string => file(name, `syntax = "proto3"; ${body}`)

t.test('the exit code follows the answers, and the output has a different verdict', async (t) => {
  await using broker = await startBroker()
  const first = proto('first.proto', 'message M { string a = 1; string b = 2; }')
  const swapped = proto('swapped.proto', 'message M { string a = 2; string b = 1; }')
  const grown = proto(
    'grown.proto',
    'message M { string a = 1; string b = 2; N c = 3; } message N {}',
  )
  const schemas = (...args: string[]) => samsa(broker, 'schemas', ...args)
  await schemas('register', 'm-value', first)
  for (const earlier of ['m-value', first]) {
    const on = earlier === first ? undefined : broker
    const check = (...args: string[]) => samsa(on, 'schemas', 'check', earlier, ...args)
    t.match(await check(swapped), { out: /not safe after.*\nA registry accepts it/, code: 1 })
    t.match(JSON.parse((await check(swapped, '--json')).out), { isSafe: false, isCompatible: true })
    t.match(await check(grown, '--level', 'FULL'), {
      out: /records\? Yes.\n.*records\? Yes.\n\n.* is safe after.*\nA registry rejects it.*\n.*#\/N/,
      // The producers of a subject need its registry's consent.
      code: earlier === first ? 0 : 1,
    })
  }
  await schemas('set-level', 'm-value', 'FULL')
  await t.rejects(schemas('register', 'm-value', grown), /not compatible.*missing.*#\/N/)
  t.match((await schemas('register', 'm-value', swapped)).out, /version 2/)
  const same = await schemas('check', 'm-value', swapped, '--level', 'BACKWARD_TRANSITIVE')
  t.match(same, { out: /with version 1 .*not safe after version 1 of/s, code: 1 })
})

t.test('a change in an imported file is compared', async (t) => {
  const order = record('Order', { total: 'Money' })
  file('v1/money.avsc', record('Money', { cents: 'long' }))
  file('v2/money.avsc', record('Money', { cents: 'int' }))
  const files = [file('v1/order.avsc', order), file('v2/order.avsc', order)]
  const { out, code } = await samsa(undefined, 'schemas', 'check', ...files)
  t.match(out, /total.cents is long in old records, but the new schema reads only int/)
  t.equal(code, 1)
})

for (const isRemote of [false, true]) {
  t.test(
    `a subject is checked by its level, ${isRemote ? 'over HTTP' : 'in the topic'}`,
    async (t) => {
      await using broker = await startBroker({ schemaRegistry: true })
      const more = isRemote ? ['--schema-registry', broker.schemaRegistry!.url] : []
      const schemas = (...args: string[]) => samsa(broker, 'schemas', ...args, ...more)
      await schemas('register', 'users-value', old)
      await t.rejects(
        schemas('check', 'user-value', renamed),
        /does not exist; did you mean users-value/,
      )
      t.match(await schemas('check', 'new', renamed, '--if-exists'), {
        out: /Nothing was compared/,
        code: 0,
      })
      t.match(await schemas('check', 'users-value', renamed), {
        out: /version 1 of users-value at the level BACKWARD/,
        code: 0,
      })
      await t.rejects(
        schemas('register', 'users-value', strict),
        /^(?!.*errorType).*age is missing.*Give it a "default"/,
      )

      await t.rejects(schemas('set-level', 'user-value', 'NONE'), /did you mean/)
      await t.rejects(schemas('set-level', 'NONE'), /--global/)
      await schemas('set-level', 'users-value', 'none')
      t.equal((await schemas('level', 'users-value')).out, 'NONE')
      t.equal((await schemas('level')).out, 'BACKWARD')
      t.match(await schemas('check', 'users-value', strict), {
        out: /No:.*NONE, which allows any change/s,
        code: 0,
      })
      await schemas('register', 'users-value', strict)

      await schemas('set-level', 'users-value', 'BACKWARD')
      t.equal((await schemas('check', 'users-value', strict)).code, 0)
      await schemas('set-level', 'users-value', 'BACKWARD_TRANSITIVE')
      t.match(await schemas('check', 'users-value', strict), {
        out: /not compatible with version 1 of/,
        code: 1,
      })
      await schemas('set-level', 'FULL', '--global')
      t.equal((await schemas('level')).out, 'FULL')
    },
  )
}

t.test('imports are found and registered, and a check or a rejection registers none', async (t) => {
  await using broker = await startBroker()
  const schemas = async (...args: string[]) => (await samsa(broker, 'schemas', ...args)).out
  const order = file('shop/order.avsc', record('Order', { total: 'Money' }))
  file('shop/money.avsc', record('Money', { cents: 'int' }))
  t.match(
    await schemas('register', 'orders-value', order),
    /Money version 1.*\n.*orders-value version 1/,
  )
  file('shop/money.avsc', record('Money', { cents: 'long' }))
  t.match(await schemas('check', 'orders-value', order), /is compatible/)
  file('shop/order.avsc', record('Order', { total: 'Money', note: 'string' }))
  await t.rejects(schemas('register', 'orders-value', order), /note is missing/)
  t.match(await schemas(), /Money +1 .*\norders-value +1 /)
  file('shop/order.avsc', record('Order', { total: 'Money' }))
  t.match(
    await schemas('register', 'orders-value', order),
    /Money version 2.*\n.*orders-value version 2/,
  )
  await samsa(broker, 'produce', 'orders', '{"total":{"cents":5}}')
  t.strictSame(await shownValues(broker, 'orders', '--value-schema', order), [
    '{"total":{"cents":5}}',
  ])
})

t.test(
  'unrelated files of one name get their own subjects, and keep them after an edit',
  async (t) => {
    await using broker = await startBroker()
    const register = async (name: string, type: string) => {
      file(`${name}/address.json`, { type })
      const path = file(`${name}/root.json`, { properties: { to: { $ref: 'address.json' } } })
      return (await samsa(broker, 'schemas', 'register', name, path)).out.split('\n')[0]
    }
    t.match(await register('billing', 'string'), /address.json version 1/)
    t.match(await register('shipping', 'integer'), /address.json-2 version 1/)
    t.match(await register('shipping', 'number'), /address.json-2 version 2/)
    t.match(await register('returns', 'string'), /address.json version 1/)
  },
)

t.test('a seed with an incompatible history registers nothing', async (t) => {
  await using broker = await startBroker()
  const versions = [{ schema: record('User', { id: 'string' }) }, { schema: OLD }]
  const first = { versions: [{ schema: '"int"' }] }
  await t.rejects(
    broker.seed({ schemas: { first, users: { versions } } }),
    /versions\[1\].*fax is missing/,
  )
  t.equal((await samsa(broker, 'schemas', '--json')).out, '{"subjects":[]}')
})

t.test('a JSON Schema can name itself by its file, and another one with file://', async (t) => {
  await using broker = await startBroker()
  const id = { $ref: 'file://order.json#/definitions/Id' }
  file('own/order.json', { properties: { id }, definitions: { Id: { type: 'string' } } })
  const batch = file('own/batch.json', { type: 'array', items: { $ref: 'file://order.json' } })
  t.match(
    (await samsa(broker, 'schemas', 'register', 'b-value', batch)).out,
    /registered order.json/,
  )
  await samsa(broker, 'produce', 'b', '[{"id":"a"}]')
  await t.rejects(samsa(broker, 'produce', 'b', '[{"id":1}]'), /string/)
})
