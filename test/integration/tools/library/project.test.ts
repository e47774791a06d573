import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Ajv } from 'ajv'
import { parse } from 'yaml'
import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../../src/index.ts'
import { profileIn } from '../../../../src/tools/embedded/options/profiles.ts'
import { forTests } from '../../../../src/tools/embedded/project/project.ts'
import { loadProject } from '../../../../src/tools/embedded/project/project-file.ts'
import { PROJECT_SCHEMA } from '../../../../src/tools/embedded/project/project-schema.ts'
import { assertMatch, containing } from '../../../support/assert-match.ts'
import { directoryWith, type Files } from '../../../support/files.ts'
import { warningLog } from '../../../support/warning-log.ts'

const projectWith = (t: Test, text: string | Buffer, files: Files = {}): string =>
  join(directoryWith(t, { ...files, 'samsa.config.yaml': text }), 'samsa.config.yaml')

t.test("a test gets the file's content, but neither its ports nor its directory", async (t) => {
  await using other = await startBroker()
  const taken = other.bootstrapServers.split(':')[1]
  const text = `
    port: ${taken}
    controlPort: ${taken}
    schemaRegistry: { port: ${taken} }
    dockerPort: ${taken}
    directory: data
    config: { num.partitions: 3, listeners: 'PLAINTEXT://localhost:${taken}' }
    seed: [seeds/a.yaml, { topics: { b: { records: [{ key: 007, value: 1.50 }] } } }]`
  const files = { 'seeds/a.yaml': 'topics: { a: { file: a.csv } }', 'seeds/a.csv': 'value\nx' }
  const project = projectWith(t, text, files)
  const config = { 'log.retention.hours': '1' }
  await using broker = await startBroker({ project, config, seed: { topics: { c: {} } } })
  await broker.reset()
  assertMatch(t, await broker.topic('a').records(), [{ value: 'x' }])
  assertMatch(t, await broker.topic('b').records(), [{ key: '007', value: '1.50' }])
  t.equal((await broker.topic('c').partitions()).length, 3)
  t.ok(broker.schemaRegistry)
  t.strictSame(readdirSync(join(project, '..')), ['samsa.config.yaml', 'seeds'])
})

t.test('an option overrides SAMSA_PROFILE, which overrides the file', async (t) => {
  const project = projectWith(t, 'profile: fast')
  const health = async (options: object) => {
    await using broker = await startBroker({ project, controlPort: 0, ...options })
    return await (await fetch(`${broker.controlUrl}/health`)).json()
  }
  t.match(await health({ profile: undefined }), { profile: 'fast' })
  process.env.SAMSA_PROFILE = 'ci'
  t.teardown(() => delete process.env.SAMSA_PROFILE)
  t.match(await health({}), { profile: 'ci' })
  t.match(await health({ profile: 'test' }), { profile: 'test' })
})

t.test('startCluster uses the keys of a cluster, and startBroker reports them', async (t) => {
  const project = projectWith(t, 'brokers: 2')
  const { logger, warnings } = warningLog()
  await using cluster = await startCluster({ project })
  t.equal(cluster.brokers.length, 2)
  await (await startBroker({ project, logger })).close()
  assertMatch(t, warnings, [/ignored brokers.*Use startCluster/])
})

t.test('a mistake is reported with its file, its line and the nearest key', async (t) => {
  for (const [text, message] of [
    ['prot: 1', 'prot: unknown key; did you mean port?'],
    ['schema-registry: true', 'schema-registry: unknown key; did you mean schemaRegistry?'],
    ['topics: {}', 'topics: unknown key; did you mean seed.topics?'],
    ['port: 70000', 'port must be between 0 and 65535'],
    ['tls:\n  host: a', 'tls.host: unknown key; did you mean hosts?'],
    ['users:\n  a: 123', 'users.a must be a string'],
    ['acls:\n  - { user: a }', 'acls[0]: '],
    ['users: {}', 'users must have at least one user'],
    ["users:\n  a: ''", 'users.a must have a name without a colon, and a password'],
    ["directory: ''", 'directory must not be empty'],
    ['consolePort: false\ncontrolToken: a', 'controlToken requires the console, or controlPort'],
    ['controlPort: 0\ncontrolToken: a b', 'controlToken must be a string of 1 to 1024'],
    ['zzzzzzzz: 1', 'zzzzzzzz: unknown key; valid keys: profile'],
    ['seed:\n  topics:\n    a: { nullMarker: null }', 'seed.topics.a.nullMarker must be'],
    ['asVersion: 9.9', 'asVersion: '],
    [
      'config:\n  num.partition: 1',
      'config.num.partition: unknown broker setting; did you mean num.partitions?',
    ],
    ['config:\n  num.partitions: x', 'config.num.partitions: Invalid value x'],
    ['config:\n  log.dirs: x', 'config.log.dirs: use the top-level key directory'],
    ['seed:\n  - none.yaml', 'seed[0]: '],
    [
      'seed:\n  topics:\n    a.b:\n      partition: 1',
      'seed.topics.a.b.partition: unknown key; did you mean partitions?',
    ],
    ['seed:\n  topics:\n    a b:', 'seed.topics.a b: '],
    ['seed:\n  topics:\n    a: { file: none.csv }', 'seed.topics.a.file: '],
    [
      'seed:\n  topics:\n    a: { configs: { retension.ms: 1 } }',
      'seed.topics.a.configs.retension.ms: unknown topic config; did you mean retention.ms?',
    ],
    [
      'seed:\n  schemas:\n    a: { versions: [{ schema: { type: x } }] }',
      'seed.schemas.a.versions[0]: invalid schema',
    ],
    [
      'seed:\n  schemas:\n    a: { versions: [{ schema: a.avcs }] }',
      'seed.schemas.a.versions[0].schema: a.avcs: the name of a schema file must end in',
    ],
    [
      'seed:\n  schemas: { purchase: {} }\n  topics: { a: { valueSchema: purchse } }',
      'seed.topics.a.valueSchema: unknown subject; did you mean purchase?',
    ],
  ] as const) {
    const path = projectWith(t, `profile: fast\n${text}`)
    const found = await loadProject(path).catch((error) => error.message)
    t.match(found, containing(`${path}: ${message}`))
    t.match(found, containing(`(line ${text.split('\n').length + 1})`))
  }
})

t.test('a mistake in a schema names its file', async (t) => {
  const text = 'seed: { schemas: { item: { versions: [{ schema: cart.proto }] } } }'
  const load = (files: Files) => loadProject(projectWith(t, text, files))
  const cart = { 'cart.proto': 'import "item.proto"; message Cart {}' }
  await t.rejects(load({ 'cart.proto': 'message' }), /cart.proto: invalid schema.*\(line 1\)$/)
  await t.rejects(
    load(cart),
    /cart.proto imports item.proto, but none of these files exists: .*item.proto/,
  )
  await t.rejects(
    load({ ...cart, 'item.proto': 'message' }),
    /item.proto, imported as the subject item.proto: invalid schema/,
  )
})

t.test('a schema that the registry rejects has its line', async (t) => {
  const text = `seed:\n  schemas:\n    a:\n      versions:\n        - schema: '"int"'\n        - schema: '"string"'`
  await t.rejects(
    startBroker({ project: projectWith(t, text) }),
    /seed\.schemas\.a\.versions\[1\]: .*not compatible.*\(line 6\)$/,
  )
})

t.test('a data file with the name of a seed section gets no line of that section', async (t) => {
  const topic = '{ file: groups.csv, configs: { cleanup.policy: compact } }'
  const text = `seed:\n  topics: { a: ${topic} }\n  groups: {}`
  const project = projectWith(t, text, { 'groups.csv': 'id,name\n1,x' })
  await t.rejects(startBroker({ project }), /\.yaml: groups\.csv: line 2: .*without a key\./)
})

t.test('files from Windows editors, empty sections and exact numbers are read', async (t) => {
  const text =
    '\ufeffasVersion: 4.0\r\nusers:\r\nconfig:\r\n  log.retention.ms: 9223372036854775807\r\nseed:\r\n  topics:\r\n'
  for (const encoding of ['utf8', 'utf16le'] as const) {
    const { options } = await loadProject(projectWith(t, Buffer.from(text, encoding)))
    t.strictSame(options, {
      asVersion: '4.0',
      config: { 'log.retention.ms': '9223372036854775807' },
    })
  }
  t.strictSame((await loadProject(projectWith(t, '# empty'))).options, {})
})

t.test('the published JSON Schema is current, and works in another validator', async (t) => {
  const published = JSON.parse(readFileSync('docs/samsa.schema.json', 'utf8'))
  t.strictSame(published, PROJECT_SCHEMA, 'npm run project-schema regenerates it')
  const isValid = new Ajv().compile(published)
  t.ok(isValid(parse(readFileSync('examples/project-file/samsa.config.yaml', 'utf8'))))
  t.notOk(isValid({ seed: { topics: { orders: { partition: 1 } } } }))
})

t.test('the Node API warns about the values that a project file rejects', async (t) => {
  const cases: [options: object, problem: string][] = [
    [{ schemaRegistry: 'false' }, 'schemaRegistry must be true or false'],
    [{ journal: { maxEntries: -1 } }, 'journal.maxEntries must be at least 0'],
    [{ journal: false }, 'journal must be an object'],
    [{ port: '0' }, 'port must be an integer'],
    [{ controlToken: 'a', consolePort: false }, 'controlToken requires the console'],
  ]
  for (const [options, problem] of cases) {
    await t.rejects(loadProject(projectWith(t, JSON.stringify(options))), {
      message: containing(problem),
    })
    await t.rejects(startBroker(options), { message: containing(problem) })
  }
})

t.test('an unknown profile is an error, without a warning', async (t) => {
  const { logger, warnings } = warningLog()
  await t.rejects(startBroker({ profile: 'fsat' as never, logger }), { message: /got "fsat"/ })
  t.strictSame(warnings, [])
})

t.test('valid options cause no warning', async (t) => {
  const options = {
    port: undefined,
    controlPort: 0,
    consolePort: 0,
    memoryBytes: 0.1 * 2 ** 30,
    journal: { maxEntries: Infinity, maxBytes: Infinity },
    config: { 'num.partitions': 2 },
  }
  t.strictSame(await warningsOf(startBroker, options), [])
})

async function warningsOf(
  start: typeof startBroker | typeof startCluster,
  options: object,
): Promise<string[]> {
  const { logger, warnings } = warningLog()
  await (await start({ ...options, logger })).close()
  return warnings
}

t.test('a project may use plugin settings, old configs and subjects of its clients', async (t) => {
  const text = `
    asVersion: 3.7
    directory: .
    consolePort: false
    config: { com.example.plugin: x }
    seed: { topics: { a: { valueSchema: external, configs: { message.downconversion.enable: true } } } }`
  const project = await loadProject(projectWith(t, text))
  t.equal(join(project.options.directory!), join(project.path, '..'))
  t.equal(forTests(project).options.consolePort, false)
})

t.test('a schema is checked together with its imports', async (t) => {
  const load = (type: string) =>
    loadProject(
      projectWith(t, 'seed: { schemas: { a: { versions: [{ schema: a.proto }] } } }', {
        'a.proto': `import "b.proto"; message A { optional ${type} b = 1; }`,
        'b.proto': 'import "c.proto"; message B { optional C c = 1; }',
        'c.proto': 'message C {}',
      }),
    )
  await t.resolves(load('B'))
  await t.rejects(load('Missing'), /a.proto: invalid schema/)
})

t.test('a wrong way to name a project or a profile is explained', async (t) => {
  await t.rejects(startBroker({ project: '' }), /project must be the path of a file/)
  await t.rejects(startBroker({ config: 'samsa.config.yaml' as never }), /use the option project/)
  await t.rejects(loadProject(projectWith(t, '- a')), /expected keys with values/)
  t.throws(() => profileIn({ SAMSA_PROFILE: 'quick' }), /SAMSA_PROFILE=quick: expected one of/)
})

t.test('settings keep their text, and errors quote no password', async (t) => {
  for (const rack of ['007', '0x1F', '+1', 'True']) {
    const { options } = await loadProject(projectWith(t, `config: { broker.rack: ${rack} }`))
    t.equal(options.config?.['broker.rack'], rack)
  }
  const passwords = [...'!*|>&'].map((first) => `\n  ada: ${first}hidden`)
  for (const users of [...passwords, '{ada:hidden}', '{ ada: a,hidden }']) {
    const message = /^(?!.*hidden).*in quotes/
    await t.rejects(loadProject(projectWith(t, `users: ${users}`)), { message }, users)
  }
})

t.test("numeric and boolean settings accept YAML's spellings", async (t) => {
  for (const [name, written, expected] of [
    ['num.partitions', '0x10', '16'],
    ['num.partitions', '0o10', '8'],
    ['log.retention.ms', '9223372036854775807', '9223372036854775807'],
    ['log.cleaner.min.cleanable.ratio', '.5', '0.5'],
    ['auto.create.topics.enable', 'False', 'false'],
  ] as const) {
    const { options } = await loadProject(projectWith(t, `config: { ${name}: ${written} }`))
    t.equal(options.config?.[name], expected)
  }
})
