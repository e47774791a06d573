import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import {
  CompiledScript,
  compileCacheDirectory,
} from '../../../../src/env/process/compiled-script.ts'
import { containing } from '../../../support/assert-match.ts'

/** Makes each script unique, because V8 reuses code that it compiled in this process. */
let scripts = 0

function scriptIn(t: Test) {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compiled-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  const path = join(folder, 'script.js')
  writeFileSync(path, `(() => (() => ${++scripts})())`)
  const directory = join(folder, '.cache/samsa/compiled')
  const run = () => {
    const script = new CompiledScript(path, { directory, key: 'a' })
    return { script, result: (script.run() as () => number)() }
  }
  return { folder, path, directory, run, expected: scripts }
}

t.test('compiled code is cached and reused', (t) => {
  const { directory, run, expected } = scriptIn(t)
  run().script.save()
  const [name, ...others] = readdirSync(directory)
  t.match(name, new RegExp(`^a-[0-9a-f]{16}-${process.version}-${process.arch}$`))
  t.same(others, [])
  t.equal(run().result, expected)
  t.end()
})

t.test('the cache is extended once for each use', async (t) => {
  const { directory, run } = scriptIn(t)
  run().script.save('topics list')
  const file = join(directory, readdirSync(directory)[0]!)
  const isWrittenBy = (use: string) => {
    utimesSync(file, 0, 0)
    run().script.save(use)
    return statSync(file).mtimeMs > 0
  }
  const uses = ['topics list', 'groups list', 'groups list', 'topics list']
  t.strictSame(uses.map(isWrittenBy), [false, true, false, false])
})

t.test('stack traces name the running installation, not the one that filled the cache', (t) => {
  const { directory } = scriptIn(t)
  const source = '(() => new Error().stack)'
  for (const path of ['/first/script.js', '/second/script.js']) {
    const script = new CompiledScript(path, { directory, key: 'a' }, source)
    t.match((script.run() as () => string)(), containing(`at ${path}:1`))
    script.save()
  }
  t.end()
})

t.test('a corrupt cache file is ignored and replaced', (t) => {
  const { directory, run, expected } = scriptIn(t)
  run().script.save()
  const file = join(directory, readdirSync(directory)[0]!)
  const whole = readFileSync(file)
  const flipped = Buffer.from(whole)
  flipped[whole.length >> 1]! ^= 1
  for (const broken of [flipped, whole.subarray(0, 100), Buffer.alloc(0), Buffer.alloc(5000)]) {
    writeFileSync(file, broken)
    const { script, result } = run()
    t.equal(result, expected)
    script.save()
    t.ok(readFileSync(file).length > 100, 'it is replaced')
  }
  t.end()
})

t.test('the script runs without a cache when the directory cannot be created', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compiled-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  const path = join(folder, 'script.js')
  writeFileSync(path, '(1 + 1)')
  // A file blocks the first path. The second has a missing home, which must not be created.
  for (const directory of [
    join(path, 'samsa/compiled'),
    join(folder, 'home/me/.cache/samsa/compiled'),
  ]) {
    const script = new CompiledScript(path, { directory, key: 'a' })
    script.save()
    t.equal(script.run(), 2)
    t.notOk(existsSync(directory))
  }
  t.notOk(existsSync(join(folder, 'home')))
  t.equal(new CompiledScript(path).run(), 2)
  t.end()
})

t.test('a patch of the same length takes effect', async (t) => {
  const { path, run } = scriptIn(t)
  for (const value of [1001, 1002]) {
    writeFileSync(path, `(() => ${value})`)
    utimesSync(path, value, value)
    const { script, result } = run()
    t.equal(result, value)
    script.save()
  }
})

t.test('a failed write leaves no temporary file', async (t) => {
  const { directory, run } = scriptIn(t)
  run().script.save()
  const names = readdirSync(directory)
  rmSync(join(directory, names[0]!))
  mkdirSync(join(directory, names[0]!))
  run().script.save()
  t.strictSame(readdirSync(directory), names)
})

const asRoot = { skip: process.geteuid?.() !== 0 && 'only root can change the owner of a file' }

t.test("nothing is written to another user's home or cache", asRoot, async (t) => {
  const { folder, directory, run } = scriptIn(t)
  chownSync(folder, 1234, 1234)
  run().script.save()
  t.strictSame(readdirSync(folder), ['script.js'])
  mkdirSync(directory, { recursive: true })
  chownSync(directory, 1234, 1234)
  run().script.save()
  t.strictSame(readdirSync(directory), [])
})

t.test('the number of cache files is bounded', (t) => {
  const { directory, run } = scriptIn(t)
  mkdirSync(directory, { recursive: true })
  for (let n = 0; n < 30; n++) writeFileSync(join(directory, `${n}`), '')
  run().script.save()
  t.equal(readdirSync(directory).length, 24)
  t.end()
})

t.test('the cache directory follows the user environment', (t) => {
  t.equal(compileCacheDirectory({ HOME: '/home/me' }), join('/home/me/.cache/samsa/compiled'))
  t.equal(
    compileCacheDirectory({ HOME: '/home/me', XDG_CACHE_HOME: '/c' }),
    join('/c/samsa/compiled'),
  )
  t.equal(compileCacheDirectory({}), undefined)
  const disabled = { HOME: '/home/me', NODE_DISABLE_COMPILE_CACHE: '1' }
  t.equal(compileCacheDirectory(disabled), undefined)
  t.end()
})
