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
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { CompileCache, checksum } from '../../../../src/env/process/compile-cache.js'
import { containing } from '../../../support/assert-match.js'

/** Makes each script unique, because V8 reuses code that it compiled in this process. */
let scripts = 0

const sourceOf = (bytes: Buffer) => ({ text: bytes.toString(), checksum: checksum(bytes) })

/** Returns the only cache's file for `script.js`. */
const fileIn = (directory: string) => join(directory, readdirSync(directory)[0]!, 'script.js')

function scriptIn(t: Test) {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compiled-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  const path = join(folder, 'script.js')
  writeFileSync(path, `(() => (() => ${++scripts})())`)
  const directory = join(folder, '.cache/samsa/compiled')
  const run = () => {
    const cache = new CompileCache('a', folder, { HOME: folder })
    const script = cache.compile(path, sourceOf(readFileSync(path)))
    return { cache, script, result: script.runInThisContext()() }
  }
  return { folder, path, directory, run, expected: scripts }
}

t.test('compiled code is cached and reused', (t) => {
  const { directory, run, expected } = scriptIn(t)
  run().cache.save('start')
  const [name, ...others] = readdirSync(directory)
  t.match(name, new RegExp(`^a-[0-9a-f]{1,8}-${process.version}-${process.arch}$`))
  t.same(others, [])
  const { script, result } = run()
  t.equal(result, expected)
  t.equal(script.cachedDataRejected, false)
  t.end()
})

t.test('the cache is extended once for each use', async (t) => {
  const { directory, run } = scriptIn(t)
  run().cache.save('topics list')
  const file = fileIn(directory)
  const isWrittenBy = (use: string) => {
    utimesSync(file, 0, 0)
    run().cache.save(use)
    return statSync(file).mtimeMs > 0
  }
  const uses = ['topics list', 'groups list', 'groups list', 'topics list']
  t.strictSame(uses.map(isWrittenBy), [false, true, false, false])
})

t.test('stack traces name the running installation, not the one that filled the cache', (t) => {
  const { folder } = scriptIn(t)
  const source = sourceOf(Buffer.from('(() => new Error().stack)'))
  for (const path of ['/first/script.js', '/second/script.js']) {
    const cache = new CompileCache('a', folder, { HOME: folder })
    t.match(cache.compile(path, source).runInThisContext()(), containing(`at ${path}:1`))
    cache.save('start')
  }
  t.end()
})

t.test('a corrupt cache file is ignored and replaced', (t) => {
  const { directory, run, expected } = scriptIn(t)
  run().cache.save('start')
  const file = fileIn(directory)
  const whole = readFileSync(file)
  const flipped = Buffer.from(whole)
  flipped[whole.length >> 1]! ^= 1
  for (const broken of [flipped, whole.subarray(0, 100), Buffer.alloc(0), Buffer.alloc(5000)]) {
    writeFileSync(file, broken)
    const { cache, script, result } = run()
    t.equal(result, expected)
    t.equal(script.cachedDataRejected, undefined)
    cache.save('start')
    t.ok(readFileSync(file).length > 100, 'it is replaced')
  }
  t.end()
})

t.test('the script runs without a cache when the directory cannot be created', async (t) => {
  const { folder, path, expected } = scriptIn(t)
  // A file blocks the first home. The second is missing, and must not be created.
  for (const environment of [{ HOME: path }, { HOME: join(folder, 'home/me') }, {}]) {
    const cache = new CompileCache('a', folder, environment)
    t.equal(cache.compile(path, sourceOf(readFileSync(path))).runInThisContext()(), expected)
    cache.save('start')
  }
  t.strictSame(readdirSync(folder), ['script.js'])
})

t.test('a use retains the code of the scripts that it does not run', async (t) => {
  const { folder, run } = scriptIn(t)
  run().cache.save('first')
  const other = new CompileCache('a', folder, { HOME: folder })
  other.compile('other.js', sourceOf(Buffer.from('1')))
  other.save('second')
  t.equal(run().script.cachedDataRejected, false)
})

t.test('a patch of the same length takes effect', async (t) => {
  const { path, run } = scriptIn(t)
  for (const value of [1001, 1002]) {
    writeFileSync(path, `(() => ${value})`)
    const { cache, result } = run()
    t.equal(result, value)
    cache.save('start')
  }
})

t.test('a failed write leaves no temporary file', async (t) => {
  const { directory, run } = scriptIn(t)
  run().cache.save('start')
  const file = fileIn(directory)
  rmSync(file)
  mkdirSync(file)
  run().cache.save('start')
  t.strictSame(readdirSync(dirname(file)), ['script.js'])
})

t.test('a use does not replace the code with much less', async (t) => {
  const { folder, directory } = scriptIn(t)
  const text = `() => { ${'globalThis.toString();'.repeat(200)} }`
  const open = () => {
    const cache = new CompileCache('a', folder, { HOME: folder })
    return { cache, script: cache.compile('script.js', sourceOf(Buffer.from(text))) }
  }
  const { cache, script } = open()
  const withoutBytecode = script.createCachedData()
  script.runInThisContext()()
  cache.save('start')
  const written = readFileSync(fileIn(directory))
  const later = open()
  later.script.createCachedData = () => withoutBytecode
  later.cache.save('close')
  t.ok(readFileSync(fileIn(directory)).equals(written))
})

const asRoot = { skip: process.geteuid?.() !== 0 && 'only root can change the owner of a file' }

t.test("nothing is written to another user's home or cache", asRoot, async (t) => {
  const { folder, directory, run } = scriptIn(t)
  chownSync(folder, 1234, 1234)
  run().cache.save('start')
  t.strictSame(readdirSync(folder), ['script.js'])
  mkdirSync(directory, { recursive: true })
  chownSync(directory, 1234, 1234)
  run().cache.save('start')
  t.strictSame(readdirSync(directory), [])
})

t.test('the number of caches is bounded', (t) => {
  const { directory, run } = scriptIn(t)
  mkdirSync(directory, { recursive: true })
  for (let n = 0; n < 30; n++) writeFileSync(join(directory, `${n}`), '')
  run().cache.save('start')
  t.equal(readdirSync(directory).length, 24)
  t.end()
})

t.test('the cache directory follows the user environment', async (t) => {
  const { folder } = scriptIn(t)
  const save = (environment: NodeJS.ProcessEnv) => {
    const cache = new CompileCache('a', folder, { HOME: folder, ...environment })
    cache.compile('script.js', sourceOf(Buffer.from('1')))
    cache.save('start')
  }
  save({ NODE_DISABLE_COMPILE_CACHE: '1' })
  t.strictSame(readdirSync(folder), ['script.js'])
  save({ XDG_CACHE_HOME: join(folder, 'other') })
  t.ok(existsSync(join(folder, 'other/samsa/compiled')))
  t.notOk(existsSync(join(folder, '.cache')))
})
