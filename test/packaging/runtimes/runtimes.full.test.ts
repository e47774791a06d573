// @tools npm js-runtimes
// @timeout 900

// Runs project/scenario.cjs with the packed package under other runtimes, test runners and installers.
import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { type Test, t } from '#tap'
import type { RunOptions } from '../../support/run.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { installPackages, packedTarball, runWithoutTap } from '../examples/package.ts'

const TOOLS = join(process.env.SAMSA_TEST_RUNTIMES!, 'node_modules')
const TIMEOUT_MS = 180_000
const ALL_OK = /^(ok .*\n){6}$/

async function createProject(t: Teardown): Promise<string> {
  const folder = temporaryDirectory(t)
  cpSync('test/packaging/runtimes/project', folder, { recursive: true })
  const dependencies = { kafkajs: '2.2.4', samsa: `file:${await packedTarball()}` }
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, dependencies }))
  return folder
}

const project = await createProject(t)
await installPackages(project)

/** Expects the output, and that the process exits by itself with 0. */
async function expectRun(
  t: Test,
  [command, ...args]: readonly string[],
  output: RegExp,
  options: RunOptions = {},
): Promise<void> {
  const { code, stdout, stderr } = await runWithoutTap(command!, args, {
    cwd: project,
    timeoutMs: TIMEOUT_MS,
    env: { NO_COLOR: '1', DO_NOT_TRACK: '1', DENO_NO_UPDATE_CHECK: '1', ...options.env },
    ...(options.cwd && { cwd: options.cwd }),
  })
  t.ok(code === 0 && (output.test(stdout) || output.test(stderr)), args.join(' '), {
    code,
    stdout,
    stderr,
  })
}

const tool = (name: string): string => join(TOOLS, '.bin', name)

function expectJest(t: Test, config: object, tests = 6, options: RunOptions = {}): Promise<void> {
  const all = {
    testMatch: ['**/jest.spec.cjs'],
    transform: {},
    cache: false,
    watchman: false,
    ...config,
  }
  return expectRun(
    t,
    [tool('jest'), '--config', JSON.stringify(all)],
    new RegExp(`Tests: +${tests} passed, ${tests} total`),
    options,
  )
}

t.test('Jest with jsdom', (t) =>
  expectJest(t, { testEnvironment: join(TOOLS, 'jest-environment-jsdom') }),
)

t.test('Jest with global fake timers', (t) =>
  expectJest(t, { fakeTimers: { enableGlobally: true } }),
)

const REALM = { testMatch: ['**/realm.spec.cjs'] }

t.test('Jest uses the compile cache, also with coverage and leak detection', async (t) => {
  const env = { XDG_CACHE_HOME: temporaryDirectory(t) }
  const jsdom = { testEnvironment: join(TOOLS, 'jest-environment-jsdom') }
  await expectJest(t, { ...REALM, ...jsdom }, 1, { env })
  t.equal(readdirSync(join(env.XDG_CACHE_HOME, 'samsa/compiled')).length, 1)
  await expectJest(t, { ...REALM, detectLeaks: true }, 1, { env })
  for (const coverageProvider of ['babel', 'v8']) {
    await expectJest(t, { ...REALM, collectCoverage: true, coverageProvider }, 1, { env })
  }
})

t.test('Jest compiles the library itself if its context is unknown', async (t) => {
  const env = { XDG_CACHE_HOME: temporaryDirectory(t) }
  writeFileSync(join(project, 'no-context.cjs'), "require('node:vm').isContext = () => false")
  await expectJest(t, { ...REALM, setupFiles: ['./no-context.cjs'] }, 1, { env })
  t.strictSame(readdirSync(env.XDG_CACHE_HOME), [])
})

t.test("the compile cache stays out of a Jest test's mocks", (t) =>
  expectJest(t, { testMatch: ['**/mocks.spec.cjs'] }, 3),
)

t.test('Jest points to a broker that was not closed', (t) => {
  const spec = "test('leaks', async () => {\n  await require('samsa').startBroker()\n})"
  writeFileSync(join(project, 'leak.spec.cjs'), spec)
  const config = JSON.stringify({ testMatch: ['**/leak.spec.cjs'], transform: {}, watchman: false })
  const args = ['--config', config, '--detectOpenHandles', '--forceExit']
  return expectRun(t, [tool('jest'), ...args], /open handle.*leak\.spec\.cjs:2/s)
})

t.test('the report mentions a synchronous child process', (t) => {
  const script = `require('samsa').startBroker().then(async (broker) => {
    child_process.execFileSync(process.execPath, ['-e', 'setTimeout(() => {}, 3300)'])
    console.log(await broker.report())
    await broker.close()
  })`
  return expectRun(
    t,
    [process.execPath, '-e', script],
    /event loop was blocked for .* execFileSync/,
  )
})

t.test('Vitest with global fake timers', (t) =>
  expectRun(t, [tool('vitest'), 'run', '--globals', 'vitest.spec'], /Tests +6 passed \(6\)/),
)

for (const [runner, header, ...command] of [
  ['node:test', "import { afterEach, test } from 'node:test'", process.execPath, '--test'],
  ['Vitest', "import { afterEach, test } from 'vitest'", tool('vitest'), 'run'],
  ['Jest', '', tool('jest'), '--config={"transform":{},"watchman":false,"testRegex":"spec.cjs"}'],
] as const) {
  t.test(`in ${runner}, a fault that never fired hides no error of the test`, async (t) => {
    const file = header ? 'unfired.spec.mjs' : 'unfired.spec.cjs'
    const load = header
      ? "import define from './unfired.cjs'"
      : "const define = require('./unfired.cjs')"
    writeFileSync(join(project, file), `${header}\n${load}\ndefine(test, afterEach)`)
    for (const FORM of ['using', 'using a scope', 'finally', 'afterEach']) {
      for (const [FAILS, message] of [
        ['yes', /the real cause/],
        ['', /topic=odrers\) never fired/],
      ] as const) {
        const options = { cwd: project, timeoutMs: TIMEOUT_MS, env: { FORM, FAILS } }
        const [program, ...args] = command
        const { code, stdout, stderr } = await runWithoutTap(program, [...args, file], options)
        t.match(
          { code, output: stdout + stderr },
          { code: 1, output: message },
          `${FORM} ${message}`,
        )
      }
    }
  })
}

t.test("Yarn Plug'n'Play", async (t) => {
  const registry = (await runWithoutTap('npm', ['config', 'get', 'registry'])).stdout.trim()
  const env = {
    YARN_NODE_LINKER: 'pnp',
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_UNSAFE_HTTP_WHITELIST: new URL(registry).hostname,
    YARN_ENABLE_GLOBAL_CACHE: 'false',
    YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
    YARN_ENABLE_TELEMETRY: 'false',
    YARN_GLOBAL_FOLDER: temporaryDirectory(t),
  }
  const options = { cwd: await createProject(t), env }
  await expectRun(t, [tool('yarn'), 'install'], /Done/, options)
  await expectRun(t, [tool('yarn'), 'node', 'main.cjs'], ALL_OK, options)
})

t.test('an esbuild bundle without node_modules', async (t) => {
  const cwd = temporaryDirectory(t)
  await build({
    entryPoints: [join(project, 'main.cjs')],
    bundle: true,
    platform: 'node',
    outfile: join(cwd, 'bundle.cjs'),
    logLevel: 'error',
  })
  await expectRun(t, [process.execPath, 'bundle.cjs'], ALL_OK, { cwd })
})

t.test('an esbuild bundle of ES modules', async (t) => {
  const cwd = temporaryDirectory(t)
  const contents = `import { startBroker } from 'samsa'
    startBroker().then(async (broker) => {
      console.log((await fetch(broker.consoleUrl)).status)
      await broker.close()
    })`
  for (const [format, name] of [
    ['esm', 'bundle.mjs'],
    ['cjs', 'bundle.cjs'],
  ] as const) {
    const stdin = { contents, resolveDir: project }
    const outfile = join(cwd, name)
    await build({ stdin, bundle: true, platform: 'node', format, outfile, logLevel: 'error' })
    await expectRun(t, [process.execPath, name], /^200\n$/, { cwd })
  }
})

t.test('Bun', (t) => expectRun(t, [tool('bun'), 'main.mjs'], ALL_OK))

t.test('Deno', (t) => expectRun(t, [tool('deno'), 'run', '--allow-all', 'main.mjs'], ALL_OK))

t.test('import and require give the same classes in every runtime', async (t) => {
  const script = `import { createRequire } from 'node:module'
    import { KafkaError } from 'samsa'
    console.log(String(KafkaError === createRequire(import.meta.url)('samsa').KafkaError))`
  writeFileSync(join(project, 'both.mjs'), script)
  for (const runtime of [[process.execPath], [tool('bun')], [tool('deno'), 'run', '--allow-all']]) {
    await expectRun(t, [...runtime, 'both.mjs'], /^true\n$/)
  }
})

t.test('Jest loads features after resetModules() and after teardown', (t) =>
  expectJest(t, { testMatch: ['**/late.spec.cjs'], testEnvironment: './late-environment.cjs' }, 1),
)

const NEIGHBOURS = [
  'bluebird',
  'zone',
  'no-promise',
  'mock-timers',
  'mock-timeout-and-interval',
  'mock-immediate',
  'mock-timeout',
  'mock-interval',
  'stubs',
  'sinon',
  'sinon-with-real-ticks',
  'sinon-advancing',
]

t.test('beside replaced globals, a broker works or its start fails with the cause', async (t) => {
  for (const name of NEIGHBOURS) {
    await expectRun(t, [process.execPath, 'neighbours.cjs', name], /^ok\n$/)
  }
})

t.test("a listener's exception fails only the test that added it", async (t) => {
  const options = { cwd: project, timeoutMs: TIMEOUT_MS, env: { NO_COLOR: '1' } }
  const nodeArgs = ['--test-reporter=tap', 'callbacks.spec.cjs']
  const { stdout } = await runWithoutTap(process.execPath, nodeArgs, options)
  t.match(stdout, /^ok 1 .*^not ok 2 .*wrong client.*^ok 3 /ms)

  const config = { testMatch: ['**/callbacks.spec.cjs'], transform: {}, watchman: false }
  const jestArgs = ['--config', JSON.stringify(config)]
  const { stderr } = await runWithoutTap(tool('jest'), jestArgs, options)
  t.match(stderr, /● a failing listener.*wrong client.*1 failed, 2 passed/s)
})

/** Sources that must stay behind `import()`. */
const OPTIONAL = [
  /src\/tools\/(cli|labs|playground)\//,
  /src\/tools\/explore\/(?!trial\/join\.ts)/,
  /src\/tools\/console\/(?!load-console)/,
  /src\/tools\/protocol-reference\/(?!error-remedies)/,
  /src\/tools\/embedded\/control\/control-handler/,
  /src\/tools\/schema-registry\/(avro\/|protobuf\/|http\/|json\/index|registry\.ts)/,
  /src\/security\/(tls|authority)\//,
  // These are needed synchronously.
  /node_modules\/(?!crc-32|snappyjs|re2js|dot-properties|fastest-levenshtein|@exodus\/bytes\/(?!.*multi-byte)|@bufbuild\/protobuf\/dist\/esm\/(wire|proto-int64))/,
]

t.test('each pattern of an optional module matches a source file', async (t) => {
  const files = readdirSync('src', { recursive: true }).map((file) => `src/${file}`)
  const stale = OPTIONAL.filter((pattern) => {
    return pattern.source.startsWith('src') && !files.some((file) => pattern.test(file))
  })
  t.strictSame(stale, [])
})

t.test('an ordinary test loads no optional module', async (t) => {
  // With source maps, the core is loaded with `require` too.
  const args = ['--enable-source-maps', 'ordinary.cjs']
  const { stdout } = await runWithoutTap(process.execPath, args, { cwd: project })
  const chunks = (JSON.parse(stdout) as string[]).filter((file) =>
    /samsa\/dist\/lib\/.+-/.test(file),
  )
  t.equal(chunks.length, 2, 'the core and the chunk that exports it', { chunks })
  const sources = chunks.flatMap(
    (file): string[] => JSON.parse(readFileSync(`${file}.map`, 'utf8')).sources,
  )
  t.ok(sources.includes('../../src/broker/api/produce.ts'))
  t.strictSame(
    sources.filter((source) => OPTIONAL.some((pattern) => pattern.test(source))),
    [],
  )
})

t.test('the first close writes the compile cache, and later processes reuse it', async (t) => {
  const env = { XDG_CACHE_HOME: temporaryDirectory(t) }
  const directory = join(env.XDG_CACHE_HOME, 'samsa/compiled')
  const inodes = () => readdirSync(directory).map((name) => statSync(join(directory, name)).ino)
  await expectRun(t, [process.execPath, 'ordinary.cjs'], /^\[/, { env })
  const written = inodes()
  t.equal(written.length, 1)
  await expectRun(t, [process.execPath, 'main.mjs'], ALL_OK, { env })
  t.strictSame(inodes(), written)
})

t.test('a broker that stays open writes the compile cache after its start', (t) => {
  const env = { XDG_CACHE_HOME: temporaryDirectory(t) }
  const script = `require('samsa').startBroker().then(() => {
    const isWritten = () => fs.existsSync(process.env.XDG_CACHE_HOME + '/samsa/compiled')
    console.log(isWritten())
    setInterval(() => isWritten() && process.exit(), 50)
  })`
  return expectRun(t, [process.execPath, '-e', script], /^false\n$/, { env })
})

t.test('the control API does not load the console', (t) => {
  const script = `require('samsa').startBroker({ controlPort: 0 }).then(async (broker) => {
    const hasConsole = () => Object.keys(require.cache).some((file) => file.includes('local-console'))
    for (const url of [broker.controlUrl + '/topics', broker.consoleUrl]) {
      console.log((await fetch(url)).status + ' ' + hasConsole())
    }
    await broker.close()
  })`
  return expectRun(t, [process.execPath, '-e', script], /^200 false\n200 true\n$/)
})

t.test('stack traces have function names, and source positions on request', async (t) => {
  const script = ['-e', "require('samsa').startBroker({ profile: 'x' }).catch(console.log)"]
  await expectRun(t, [process.execPath, ...script], /at checkOptions \(.*samsa\/dist\/lib\//)
  const mapped = /at checkOptions \(.*samsa\/src\/tools\/embedded\/options\/check-options\.ts:/
  await expectRun(t, [process.execPath, '--enable-source-maps', ...script], mapped)
})
