import { readFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { fileURLToPath } from 'node:url'
import { Script } from 'node:vm'
import { transformSync } from 'esbuild'
import { type Test, t } from '#tap'
import { mapStackTraces, SourceMapIndex } from '../../../../src/env/process/stack-traces.ts'
import { skipUnderWine } from '../../../support/platform.ts'

const USES_ESBUILD = skipUnderWine('the checkout has esbuild only for Linux')

const SOURCE = `interface Unused {}
function fail(reason: string): Error {
  return new RangeError(reason)
}
fail`

/** Runs a minified script with mapped stack traces, and returns its function that creates an error. */
function load(t: Test, readMap: (map: string) => string): (reason: string) => Error {
  const { code, map } = transformSync(`${SOURCE}.bind()`, {
    loader: 'ts',
    sourcefile: 'source.ts',
    sourcemap: true,
    minifyWhitespace: true,
  })
  const original = Error.prepareStackTrace
  t.teardown(() => {
    Error.prepareStackTrace = original
  })
  mapStackTraces('bundle.js', () => readMap(map))
  return new Script(code, { filename: 'bundle.js' }).runInThisContext()
}

t.test(
  'the source map is read once, when the first stack is formatted',
  USES_ESBUILD,
  async (t) => {
    let reads = 0
    const fail = load(t, (map) => {
      reads++
      return map
    })
    const errors = [fail('first'), fail('second')]
    const readsBefore = reads
    const stacks = errors.map(({ stack }) => stack)
    t.equal(readsBefore, 0)
    t.match(stacks[0], /^RangeError: first\n {4}at fail \(source\.ts:3:10\)\n {4}at /)
    t.match(stacks[1], /^RangeError: second\n {4}at fail \(source\.ts:3:10\)/)
    t.equal(reads, 1)
  },
)

t.test(
  'frames keep their bundle positions when the source map is unreadable',
  USES_ESBUILD,
  async (t) => {
    const fail = load(t, () => '{')
    t.match(fail('lost').stack, /^RangeError: lost\n {4}at fail \(bundle\.js:1:\d+\)/)
  },
)

t.test("positions agree with Node's source map decoder", USES_ESBUILD, async (t) => {
  const { code, map } = transformSync(readFileSync(fileURLToPath(import.meta.url), 'utf8'), {
    loader: 'ts',
    sourcefile: 'source.ts',
    sourcemap: true,
    minify: true,
    lineLimit: 80,
  })
  const index = new SourceMapIndex(JSON.parse(map))
  const reference = new SourceMap(JSON.parse(map))
  const actual: unknown[] = []
  const expected: unknown[] = []
  code.split('\n').forEach((text, line) => {
    for (let column = 0; column < text.length; column++) {
      const entry = reference.findEntry(line, column)
      if (!('generatedLine' in entry) || entry.generatedLine !== line) continue
      actual.push(index.find(line, column))
      const { originalSource, originalLine, originalColumn } = entry
      expected.push({ source: originalSource, line: originalLine, column: originalColumn })
    }
  })
  t.ok(expected.length > 1000)
  t.equal(JSON.stringify(actual), JSON.stringify(expected))
  t.equal(index.find(10_000, 0), undefined)
})
