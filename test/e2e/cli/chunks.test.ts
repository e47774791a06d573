// The built code, whose modules are evaluated at their first use.
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { runInThisContext } from 'node:vm'
import t, { type Test } from 'tap'
import { ChunkFiles, createChunkRequire } from '../../../src/env/process/chunks.js'
import { MAIN, Samsa, samsa } from '../../support/samsa-command.js'
import { temporaryDirectory } from '../../support/teardown.js'
import { until } from '../../support/until.js'

const require = createRequire(MAIN)
const CHUNKS = join('cli', readdirSync(join(dirname(MAIN), 'cli'))[0]!)

/** Copies the build, with a compile cache of its own. */
function install(t: Test) {
  const directory = temporaryDirectory(t)
  const dist = join(directory, 'dist')
  const main = join(dist, 'cli.cjs')
  const filter = (path: string) => !path.endsWith('.map')
  for (const name of ['cli', 'lib', 'index.cjs']) {
    cpSync(join(dirname(MAIN), name), join(dist, name), { recursive: true, filter })
  }
  const launcher = readFileSync(MAIN, 'utf8')
  const cacheHome = `XDG_CACHE_HOME: ${JSON.stringify(directory)}`
  writeFileSync(
    main,
    launcher.replace(/XDG_CACHE_HOME: "[^"]*"/, () => cacheHome),
  )
  const run = (args: string, script = main) =>
    new Samsa(t, directory, args.split(' '), { XDG_CACHE_HOME: directory }, undefined, script)
  return { directory, dist, run, cache: join(directory, 'samsa/compiled') }
}

t.test('every module loads', async (t) => {
  const manifest = require('./lib/manifest.cjs')
  const files = new ChunkFiles(join(dirname(MAIN), CHUNKS), 'memory')
  // Node's `require` would provide variables such as `exports`, which the loaders do not.
  const requireModule = createChunkRequire(MAIN, (name) => runInThisContext(files.read(name)!.text))
  let modules = 0
  for (const chunk of Object.keys(manifest)) {
    for (let index = 0; ; index++) {
      const exports = requireModule<object | undefined>(`${chunk}#${index}`)
      if (exports === undefined) break
      modules++
      // This also follows the re-exports.
      Object.values(exports)
    }
  }
  t.ok(modules > 2000, `${modules} modules`)
})

t.test('a broker opens its console after its package was removed', async (t) => {
  const { dist, run } = install(t)
  const broker = run('--memory --port 0')
  await broker.ready()
  const url = await until(() => /console is at (\S+)/.exec(broker.stdout)?.[1], 'the URL')
  rmSync(dist, { recursive: true })
  const page = await fetch(url)
  t.equal(page.status, 200)
  t.match(await page.text(), /<html/)
  await broker.kill('SIGTERM')
  t.strictSame(
    broker.logged.filter((entry) => 'err' in entry),
    [],
  )
})

t.test(
  'the library works after its package was removed, and with mocks of fs and crypto',
  async (t) => {
    const { directory, run } = install(t)
    const script = join(directory, 'test.cjs')
    writeFileSync(
      script,
      `const assert = require('node:assert')
    const fs = require('node:fs')
    const { startBroker } = require('./dist/index.cjs')
    const { readFileSync } = fs
    fs.readFileSync = () => '{}'
    require('node:crypto').createHmac = () => assert.fail('mocked')
    startBroker({ users: { alice: 'secret' } }).then(async (broker) => {
      fs.readFileSync = readFileSync
      fs.rmSync('dist', { recursive: true })
      console.log((await fetch(broker.consoleUrl)).status)
      await broker.close()
    })`,
    )
    const test = run('', script)
    t.equal(await test.ended(), 0, test.stderr)
    t.equal(test.stdout, '200\n')
  },
)

t.test("a short command needs none of the broker's code, and reuses its cache", async (t) => {
  const { dist, run, cache } = install(t)
  const { port } = await run('--memory --port 0').ready()
  for (const name of ['chunks.json.br', 'library-start.cjs']) rmSync(join(dist, CHUNKS, name))
  const topics = () => run(`topics --bootstrap 127.0.0.1:${port}`).ended()
  t.strictSame(await Promise.all([topics(), topics(), topics()]), [0, 0, 0], 'concurrent writers')
  const inodes = () =>
    readdirSync(cache, { recursive: true, encoding: 'utf8' }).map((name) => {
      return [name, statSync(join(cache, name)).ino]
    })
  const written = inodes()
  t.ok(written.length > 1)
  t.equal(await topics(), 0)
  t.strictSame(inodes(), written, 'V8 accepts the cache')
})

t.test('the command runs without the files that an image deletes', async (t) => {
  const { dist, run } = install(t)
  for (const name of ['index.cjs', 'lib']) rmSync(join(dist, name), { recursive: true })
  await run('--memory --port 0').ready()
  t.pass('it is ready')
})

t.test('the library runs without the files of the command', async (t) => {
  const { directory, dist, run } = install(t)
  for (const name of ['cli.cjs', 'cli']) rmSync(join(dist, name), { recursive: true })
  const script = join(directory, 'test.cjs')
  writeFileSync(script, "require('./dist/index.cjs').startBroker().then((each) => each.close())")
  const test = run('', script)
  t.equal(await test.ended(), 0, test.stderr)
})

const WATCH_FS = `const fs = require('node:fs')
const { startBroker } = require('./dist/index.cjs')
startBroker().then(async (broker) => {
  const calls = []
  for (const name of Object.keys(fs).filter((name) => name.endsWith('Sync'))) {
    fs[name] = () => void calls.push(name)
  }
  require('node:path').join = () => void calls.push('join')
  await broker.createTopic('orders')
  await broker.topic('orders').produce({ value: 'a' })
  await broker.report()
  const closing = broker.close()
  const isSame = closing === broker.close()
  await closing
  console.log(JSON.stringify([calls, isSame, startBroker.name, broker.close.name]))
})`

t.test('mocks of fs notice neither the loading of chunks nor the first close()', async (t) => {
  for (const sourceMaps of [false, true]) {
    const { directory, run } = install(t)
    const script = join(directory, 'test.cjs')
    writeFileSync(script, `process.setSourceMapsEnabled(${sourceMaps})\n${WATCH_FS}`)
    const test = run('', script)
    t.equal(await test.ended(), 0, test.stderr)
    t.strictSame(JSON.parse(test.stdout), [[], true, 'startBroker', 'close'])
  }
})

t.test('completion lists tools and labs', async (t) => {
  const directory = temporaryDirectory(t)
  const complete = async (...words: string[]) => {
    const args = ['completion', 'words', String(words.length), 'samsa', ...words]
    return (await samsa(t, directory, ...args)).stdout
  }
  t.match(await complete('tool', 'kafka-top'), /^kafka-topics$/m)
  t.match(await complete('lab', 'comp'), /^compaction$/m)
})
