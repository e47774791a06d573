import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { parse } from 'yaml'
import { type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { framed } from '../../../src/tools/schema-registry/decoding/framing.ts'
import { RemoteSchemas } from '../../../src/tools/schema-registry/remote-schemas.ts'
import { evolvedSchema } from '../../support/clone-history.ts'
import { directoryWith, writeFiles } from '../../support/files.ts'
import { freePort } from '../../support/ports.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'

const FILE = 'samsa.config.yaml'
/** The flags of the kits, in every release. */
const KIT = ['--memory', '--port', '0', '--control-port', '0', '--exit-with-parent']
const STARTING_MS = 60_000

async function start(t: Test, directory: string, args: string[] = [], variables = {}) {
  const broker = new Samsa(t, directory, ['start', ...args], variables)
  const { port } = await broker.ready(STARTING_MS)
  const get = async (path: string) => {
    const [, url] = await until(() => /control API is at (\S+)/.exec(broker.stdout), 'the URL')
    return (await fetch(`${url}${path}`)).text()
  }
  return { broker, port, get }
}

t.test('the command and its clients use the file, and tests run beside them', async (t) => {
  const [port, registry] = [await freePort(), await freePort()]
  const directory = directoryWith(t, {
    [FILE]: `
      profile: fast
      port: ${port}
      directory: own
      schemaRegistry: { port: ${registry} }
      config: { num.partitions: 3 }
      seed: { topics: { orders: } }`,
  })
  const { broker } = await start(t, directory)
  t.match((await samsa(t, directory, 'topics')).stdout, /orders +3/)
  t.match(broker.stdout, /its data in own\n.*its project file is samsa.config.yaml/s)

  const unaffected = await start(t, directory, KIT)
  t.equal(await unaffected.get('/topics'), '{"topics":[]}')
  const given = await samsa(t, directory, 'topics', '--bootstrap', `${unaffected.port}`)
  t.match(given, { exitCode: 0, stdout: /^(?!.*orders)/s })

  const args = [...KIT, '--project', FILE, '--set', 'num.partitions=2']
  const test = await start(t, directory, args, { SAMSA_PROFILE: 'ci' })
  t.match(await test.get('/topics'), /"orders","partitionCount":2/)
  t.match(await test.get('/health'), /"profile":"ci"/)
})

t.test('schemas without a registry get advice, and a check finds imports', async (t) => {
  const directory = directoryWith(t, {
    [FILE]: 'port: 0\nseed: { schemas: { cart: { versions: [{ schema: cart.proto }] } } }',
    'cart.proto': 'import "item.proto"; message Cart {}',
    'item.proto': 'message Item {}',
  })
  const unserved = await start(t, directory, ['--memory'])
  t.match(unserved.broker.stderr, /only with "schemaRegistry: true"/)
  const { broker, port } = await start(t, directory, ['--memory', '--schema-registry', '0'])
  t.notMatch(broker.stderr, /schemaRegistry/)
  const check = ['schemas', 'check', 'cart', 'cart.proto', '--bootstrap', `${port}`]
  t.match((await samsa(t, directory, ...check)).stdout, /is compatible/)
  t.equal(
    (await samsa(t, directory, ...check, '--reference', 'item.proto=item.proto:1')).exitCode,
    0,
  )
})

for (const cluster of ['', 'brokers: 2\nracks: [a, b]']) {
  t.test(`users and ACLs apply to ${cluster ? 'a cluster' : 'one broker'}`, async (t) => {
    const access =
      'tls: true\nusers: { ada: secret }\nacls: [{ user: ada, allow: read, topic: open }]'
    const directory = directoryWith(t, {
      [FILE]: `port: 0\n${cluster}\n${access}\nseed: { topics: { open:, closed: } }`,
    })
    const { port } = await start(t, directory, ['--memory'])
    const { stdout } = await samsa(t, directory, 'topics', '--bootstrap', `${port}`)
    t.strictSame(stdout.match(/open|closed/g), ['open'])
  })
}

t.test(
  'a background start shows the warnings of its seed, and stop selects its port',
  async (t) => {
    const [port, other] = [await freePort(), await freePort()]
    const text = (count: number) =>
      `port: ${port}\nseed: { topics: { a: { partitions: ${count} } } }`
    const directory = directoryWith(t, { [FILE]: text(1) })
    const run = async (...args: string[]): Promise<Samsa> => {
      const command = new Samsa(t, directory, args, {
        XDG_STATE_HOME: directory,
        TMPDIR: directory,
      })
      await command.ended()
      return command
    }
    try {
      await run('start', '--background', '--memory', '--port', `${other}`)
      t.match(await run('start', '--background'), { exitCode: 0, stderr: '' })
      t.equal((await run('stop')).stdout, `stopped localhost:${port}\n`)
      writeFiles(directory, { [FILE]: text(2) })
      t.match(
        (await run('start', '--background')).stderr,
        /run: samsa topics alter a --partitions 2/,
      )
    } finally {
      for (const each of [port, other]) await run('stop', `${each}`)
    }
  },
)

t.test('a mistake stops the start before anything is written', async (t) => {
  const directory = directoryWith(t, { [FILE]: 'port: 0\nprofil: fast' })
  t.match(await samsa(t, directory, 'start'), {
    exitCode: 1,
    stderr: `samsa: ${FILE}: profil: unknown key; did you mean profile? (line 2)\n`,
  })
  t.strictSame(readdirSync(directory), [FILE])
  await start(t, directory, ['--no-project', '--memory', '--port', '0'])
})

t.test('samsa init writes a file that starts, and never overwrites it', async (t) => {
  const directory = directoryWith(t, {})
  t.equal((await samsa(t, directory, 'init')).exitCode, 0)
  await using broker = await startBroker({ project: join(directory, FILE) })
  t.strictSame(broker.topics(), ['greetings'])
  t.match(await samsa(t, directory, 'init'), { exitCode: 1, stderr: /already exists/ })
})

t.test(
  'samsa init --from copies topics, schemas and the versions that they reference',
  async (t) => {
    const money = (field: string) => ({
      schemaType: 'PROTOBUF' as const,
      schema: `syntax = "proto3"; message Money { int64 ${field} = 1; }`,
    })
    const order = (version: number) => ({
      schemaType: 'PROTOBUF' as const,
      schema: 'syntax = "proto3"; import "m.proto"; message Order { Money total = 1; }',
      references: [{ name: 'm.proto', subject: '../money', version }],
    })
    const configs = { 'min.insync.replicas': 2, 'retention.ms': '9223372036854775807' }
    await using source = await startBroker({
      schemaRegistry: true,
      seed: {
        topics: { 'shop.a': { partitions: 2, configs }, 'shop.b': { records: [{}] }, other: {} },
        schemas: {
          '../money': { versions: ['first', 'second', 'third', 'fourth'].map(money) },
          'shop.a-value': { versions: [order(1), order(2)] },
          'shop.b-value': { versions: [order(3)] },
          'shop.b-key': { versions: [{ schema: '"string"' }] },
          'other-value': { versions: [{ schema: '"int"' }] },
        },
      },
    })
    const from = ['init', '--from', source.bootstrapServers, '--topics', 'shop.*,*s*']
    const args = [...from, '--schema-registry', source.schemaRegistry!.url]
    const directory = directoryWith(t, {})
    const { stdout } = await samsa(t, directory, ...args)
    t.match(stdout, /internal topics: _schemas\nomitted min.insync.replicas, .*: shop.a\n/)
    const project = join(directory, FILE)
    t.strictSame(parse(readFileSync(project, 'utf8')).seed.topics, {
      'shop.a': { partitions: 2, configs: { 'retention.ms': configs['retention.ms'] } },
      'shop.b': { partitions: 1 },
    })
    t.strictSame(readdirSync(directory), [FILE, 'schemas'])
    await using copy = await startBroker({ project })
    for (const subject of ['shop.a-value', 'shop.b-value', 'shop.b-key']) {
      const [actual, expected] = [copy, source].map(async ({ schemaRegistry }) => {
        const registry = new RemoteSchemas(schemaRegistry!.url)
        return registry.source(await registry.version(subject, 'latest'))
      })
      t.strictSame(await actual, await expected)
    }
    const used = directoryWith(t, { 'schemas/shop.b-key.avsc': 'mine' })
    t.match(await samsa(t, used, ...args), { exitCode: 1, stderr: /b-key.avsc already exists/ })
    t.equal(readdirSync(used, { recursive: true }).length, 2)
  },
)

t.test(
  'after samsa init --from, an import keeps the ids, the versions and the level',
  async (t) => {
    const versions = [1, 2].map((n) => ({ schema: evolvedSchema(n), id: 10 * n }))
    await using source = await startBroker({
      schemaRegistry: true,
      seed: {
        topics: { users: {} },
        schemas: { 'users-value': { compatibility: 'FULL', versions } },
      },
    })
    await source.topic('users').produce({ value: framed(10, Buffer.of(2)) })
    await source.topic('users').produce({ value: framed(20, Buffer.of(2, 4)) })
    const directory = directoryWith(t, {})
    const from = [
      '--from',
      source.bootstrapServers,
      '--schema-registry',
      source.schemaRegistry!.url,
    ]
    await samsa(t, directory, 'init', ...from)
    await samsa(t, directory, 'export', 'users', 'u.jsonl', '-b', source.bootstrapServers)
    await using copy = await startBroker({ project: join(directory, FILE) })
    const imported = await samsa(
      t,
      directory,
      'import',
      'users',
      'u.jsonl',
      '-b',
      copy.bootstrapServers,
    )
    t.match(imported, { exitCode: 0, stdout: /imported 2/ })
    const { url } = copy.schemaRegistry!
    t.match(await new RemoteSchemas(url).version('users-value', 'latest'), { id: 20, version: 2 })
    t.match(await new RemoteSchemas(url).config('users-value'), { compatibilityLevel: 'FULL' })
  },
)

t.test('samsa init --from copies 2,000 topics, which one request cannot create', async (t) => {
  const topic = {
    partitions: 2,
    configs: { 'cleanup.policy': 'compact', 'retention.ms': '-1', 'segment.ms': '60000' },
  }
  const topics = Object.fromEntries(Array.from({ length: 2000 }, (_, i) => [`topic-${i}`, topic]))
  await using source = await startBroker({ seed: { topics } })
  await source.reset()
  const directory = directoryWith(t, {})
  await samsa(t, directory, 'init', '--from', source.bootstrapServers)
  t.ok(isDeepStrictEqual(parse(readFileSync(join(directory, FILE), 'utf8')).seed, { topics }))
})
