// Tests both ways to install samsa, each in an empty folder: from a tarball, which is then imported as ESM
// and CommonJS, type-checked and started, and from a git URL, which uses the last commit.
import { spawn, spawnSync } from 'node:child_process'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

const TIMEOUT_MS = 120_000
/** Timeout of an install that builds the package, which takes under a minute on an idle machine. */
const BUILD_TIMEOUT_MS = 600_000
const root = resolve(import.meta.dirname, '..')
const folder = mkdtempSync(join(tmpdir(), 'samsa-package-'))
const cache = join(folder, 'cache')
// Leave the user's cache untouched.
process.env.XDG_CACHE_HOME = cache
let passed = 0
let failed = 0

/** A package in the output of `npm pack --json`. */
interface Packed {
  readonly filename: string
  readonly files: readonly { readonly path: string }[]
}

function run(command: string, args: readonly string[], cwd = folder, timeout = TIMEOUT_MS): string {
  const result = spawnSync(command, args, { cwd, encoding: 'utf8', timeout })
  if (result.status === 0) return result.stdout
  throw new Error(`${command} ${args.join(' ')}: ${result.error ?? result.stdout + result.stderr}`)
}

async function check(name: string, action: () => void | Promise<void>): Promise<void> {
  const startedMs = Date.now()
  try {
    await action()
    passed++
    console.log(`ok ${name} (${((Date.now() - startedMs) / 1000).toFixed(1)} s)`)
  } catch (error) {
    failed++
    console.log(`not ok ${name}\n${error instanceof Error ? error.stack : error}`)
  }
}

function expect(condition: boolean, what: string): asserts condition {
  if (!condition) throw new Error(`expected ${what}`)
}

function write(name: string, text: string): void {
  writeFileSync(join(folder, name), text)
}

/** Starts a broker, creates a topic with kafkajs and prints the topic list. */
const CLIENT_SCRIPT = `
  const broker = await startBroker()
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: 'packed', numPartitions: 2 }] })
  console.log((await admin.listTopics()).join())
  await admin.disconnect()
  await broker.close()
`

const BOTH_WAYS = `
  import assert from 'node:assert/strict'
  import { createRequire } from 'node:module'
  import * as imported from 'samsa'
  const required = createRequire(import.meta.url)('samsa')
  assert.equal(typeof required.KafkaError, 'function')
  for (const name of Object.keys(required)) assert.equal(imported[name], required[name], name)
`

/** A `vm` script can require but not import. Prints the status and content type of the console page. */
const SANDBOX = `
  const { readFileSync } = require('node:fs')
  const { runInThisContext } = require('node:vm')
  const filename = require.resolve('samsa')
  const text = readFileSync(filename, 'utf8')
  const loaded = { exports: {} }
  const wrapped = '(function (require, module, exports, __filename) {' + text + '})'
  runInThisContext(wrapped, { filename })(require('node:module').createRequire(filename), loaded, loaded.exports, filename)
  ;(async () => {
    const broker = await loaded.exports.startBroker()
    const signal = AbortSignal.timeout(10_000)
    const { status, headers } = await fetch(broker.consoleUrl, { signal })
    console.log(status, headers.get('content-type'))
    await broker.close()
  })()
`

const CONSUMER = `
import { type RunningBroker, startBroker } from 'samsa'
const broker: RunningBroker = await startBroker({ config: { 'num.partitions': '3' } })
const servers: string = broker.bootstrapServers
// @ts-expect-error: a port is a number
await startBroker({ port: '9092' })
{
  await using another = await startBroker({ directory: servers })
  const id: number = another.nodeId
  id.toFixed()
}
await broker.close()
`

const COMMONJS_CONSUMER = `
import samsa = require('samsa')
samsa.startBroker({ port: 0 }).then((broker) => broker.close())
`

function tsconfig(files: readonly string[]): string {
  const options = {
    strict: true,
    module: 'NodeNext',
    target: 'ES2022',
    lib: ['ES2022', 'ESNext.Disposable'],
    types: ['node'],
    noEmit: true,
  }
  return JSON.stringify({ compilerOptions: options, files })
}

/** Starts the CLI with seed files, whose parsers are bundled, and checks that the seed is loaded. */
async function tryCommand(): Promise<void> {
  const command = join(folder, 'node_modules/.bin/samsa')
  const shell = process.platform === 'win32'
  write('seed.yaml', 'topics: { orders: { records: [{ value: a }] } }')
  write('payments.csv', 'key,value\na,paid\n')
  const seeds = ['--seed', 'seed.yaml', '--seed', 'payments.csv']
  const args = ['--memory', '--port', '0', ...seeds]
  const child = spawn(command, args, { cwd: folder, shell })
  const ended = new Promise<number | null>((end) => child.on('close', (code) => end(code)))
  let stdout = ''
  try {
    const address = await new Promise<string>((found, fail) => {
      const timer = setTimeout(() => fail(new Error(`not ready: ${stdout}`)), TIMEOUT_MS)
      child.on('close', () => fail(new Error('samsa exited before it was ready')))
      child.stdout.on('data', (text) => {
        stdout += text
        const match = /ready at (\S+:\d+),/.exec(stdout)
        if (!match) return
        clearTimeout(timer)
        found(match[1]!)
      })
    })
    write(
      'describe.mjs',
      `import { Kafka, logLevel } from 'kafkajs'
       const kafka = new Kafka({ brokers: ['${address}'], logLevel: logLevel.NOTHING })
       const admin = kafka.admin()
       await admin.connect()
       const { brokers, clusterId } = await admin.describeCluster()
       console.log(brokers.length, clusterId, (await admin.listTopics()).sort().join())
       await admin.disconnect()`,
    )
    const output = run(process.execPath, ['describe.mjs'])
    expect(/^1 \S{22} orders,payments\n$/.test(output), `a broker with its seed, not ${output}`)
  } finally {
    child.kill('SIGTERM')
    const code = await ended
    expect(code === 143, `exit code 143, not ${code}`)
  }
}

/** Checks the startup output on a terminal. */
async function tryTerminal(): Promise<void> {
  const command = `${join(folder, 'node_modules/.bin/samsa')} start --memory --port 0 --log-level info`
  const child = spawn('script', ['-qefc', command, '/dev/null'], { cwd: folder })
  let output = ''
  await new Promise<void>((found, fail) => {
    const timer = setTimeout(() => fail(new Error(`not ready: ${output}`)), TIMEOUT_MS)
    child.on('close', () => fail(new Error(`samsa exited before it was ready: ${output}`)))
    child.stdout.on('data', (text) => {
      output += text
      if (!/ready at \S+:\d+,[\s\S]*Ctrl-C/.test(output)) return
      clearTimeout(timer)
      found()
    })
  }).finally(() => child.stdin.end('\u0003'))
  expect(/active controller/.test(output), `human-readable log output, not ${output}`)
}

try {
  let tarball = ''
  await check('npm pack', () => {
    const output = run('npm', ['pack', '--json', '--pack-destination', folder], root)
    // npm 11 prints an array, and npm 12 an object by package name.
    const [packed] = Object.values<Packed>(JSON.parse(output))
    expect(packed !== undefined, `a package, not ${output}`)
    tarball = packed.filename
    const files = packed.files.map(({ path }) => path)
    for (const file of [
      'dist/cli.cjs',
      'dist/index.js',
      'dist/index.cjs',
      'dist/types/index.d.ts',
    ]) {
      expect(files.includes(file), `${file} in the package`)
    }
    const stray = files.filter((file) => /^(src|test|bench|scripts|build)\//.test(file))
    expect(stray.length === 0, `no ${stray[0]} in the package`)
  })
  await check('the built CLI is executable', () => {
    if (process.platform === 'win32') return
    run(join(root, 'dist/cli.cjs'), ['--version'])
  })
  await check('npm install', () => {
    write('package.json', JSON.stringify({ private: true, type: 'module' }))
    run('npm', ['install', '--omit=dev', '--no-audit', '--no-fund', join(folder, tarball)])
    // Link the clients and tools that these checks need; the package does not depend on them.
    for (const name of ['kafkajs', 'typescript', '@types/node', 'undici-types']) {
      mkdirSync(dirname(join(folder, 'node_modules', name)), { recursive: true })
      symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name), 'junction')
    }
  })
  await check('import, as ESM', () => {
    const imports = `import { startBroker } from 'samsa'\nimport { Kafka, logLevel } from 'kafkajs'\n`
    write('esm.mjs', imports + CLIENT_SCRIPT)
    expect(run(process.execPath, ['esm.mjs']) === 'packed\n', 'the topic')
  })
  await check('require, as CommonJS', () => {
    const requires = `const { startBroker } = require('samsa')
      const { Kafka, logLevel } = require('kafkajs')\n`
    write('cjs.cjs', `${requires};(async () => {${CLIENT_SCRIPT}})()`)
    expect(run(process.execPath, ['cjs.cjs']) === 'packed\n', 'the topic')
  })
  await check('import and require give the same library', () => {
    write('both.mjs', BOTH_WAYS)
    run(process.execPath, ['both.mjs'])
  })
  await check('the console, where import() fails as under Jest', () => {
    write('sandbox.cjs', SANDBOX)
    expect(run(process.execPath, ['sandbox.cjs']) === '200 text/html; charset=utf-8\n', 'a page')
  })
  await check('types', () => {
    write('consumer.mts', CONSUMER)
    write('consumer.cts', COMMONJS_CONSUMER)
    write('tsconfig.json', tsconfig(['consumer.mts', 'consumer.cts']))
    run(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-p', '.'])
  })
  await check('types for older compilers and libraries', () => {
    const types = join(folder, 'node_modules/samsa/dist/types')
    for (const path of readdirSync(types, { recursive: true, encoding: 'utf8' })) {
      if (!path.endsWith('.d.ts')) continue
      // Buffer and Uint8Array are generic only since TypeScript 5.7, and ErrorOptions needs lib ES2022.
      const late = /\b(Buffer|Uint8Array)<|\bErrorOptions\b/.exec(
        readFileSync(join(types, path), 'utf8'),
      )
      expect(late === null, `no ${late?.[0]} in ${path}`)
    }
  })
  await check('samsa --version', () => {
    const version = run(join(folder, 'node_modules/.bin/samsa'), ['--version']).trim()
    expect(/^\d+\.\d+\.\d+/.test(version), `a version, not ${version}`)
  })
  await check('samsa playground', () => {
    const url = run(join(folder, 'node_modules/.bin/samsa'), ['playground', '--output', 'site'])
    expect(readFileSync(new URL(url), 'utf8').includes('Kafka playground'), 'the page')
  })
  await check('samsa', tryCommand)
  if (process.platform !== 'win32') {
    await check('compiled code is cached for the next start', () => {
      const kept = readdirSync(join(cache, 'samsa/compiled'))
      const bundles = kept.map((name) => name.split('-')[0]).sort()
      // `samsa --version` has run in the checkout and in the installation.
      expect(`${bundles}` === 'chunk,client,client,command', `one file per bundle, not ${kept}`)
    })
  }
  // `script` differs or is missing on other systems.
  if (process.platform === 'linux') await check('samsa on a terminal', tryTerminal)
  await check('npm install from a git URL', () => {
    const repository = join(folder, 'repository')
    const project = join(folder, 'project')
    run('git', ['clone', '--quiet', '--bare', root, repository])
    mkdirSync(project)
    write('project/package.json', JSON.stringify({ private: true }))
    const url = `git+${pathToFileURL(repository)}`
    run(
      'npm',
      ['install', '--no-audit', '--no-fund', '--allow-git=root', url],
      project,
      BUILD_TIMEOUT_MS,
    )
    const version = run(join(project, 'node_modules/.bin/samsa'), ['--version'])
    expect(/^\d/.test(version), `a version, not ${version}`)
  })
} finally {
  rmSync(folder, { recursive: true, force: true })
}
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 ? 0 : 1
