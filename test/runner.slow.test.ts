// Tests the scripts that run and count the tests, on small generated test files.
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type Test, t } from '#tap'
import { skipUnlessLinux } from './support/platform.ts'

type Counts = Record<'passed' | 'failed' | 'skipped' | 'todo', number>

const { runTap } = (await import(pathToFileURL('scripts/test/run-tap.ts').href)) as {
  runTap(files: string[], options: object): Promise<{ counts: Counts; cpuSeconds: number }>
}
const { formatCounts } = (await import(pathToFileURL('scripts/test/results.ts').href)) as {
  formatCounts(counts: Counts): string
}

const PASSING = `t.test('passes', async (t) => t.pass())`

/** Runs files, given as bodies by name. Files in `unit/` share a process. */
async function run(t: Test, bodies: Record<string, string>, options = {}) {
  const folder = `build/${basename(mkdtempSync('build/runner-'))}`
  t.teardown(() => rmSync(folder, { recursive: true }))
  const files = Object.entries(bodies).map(([name, body]) => {
    const file = `${folder}/${name}.test.js`
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, `import t from 'tap'\n${body}\n`)
    return file
  })
  const lines: string[] = []
  const { counts, cpuSeconds } = await runTap(files, {
    ...options,
    print: (line: string) => lines.push(line),
  })
  const output = lines.join('\n')
  const failedFiles = [...output.matchAll(/^not ok \S*?([\w-]+)\.test\.ts/gm)].map(
    ([, name]) => name,
  )
  return { counts, cpuSeconds, output, failedFiles: [...new Set(failedFiles)] }
}

t.test('counts tests instead of assertions, and skipped and todo tests separately', async (t) => {
  const { counts, output, failedFiles } = await run(t, {
    'unit/a/mixed': `
      t.test('three assertions', async (t) => { t.pass(); t.pass(); t.pass() })
      t.test('two failures', async (t) => { t.fail('first'); t.fail('second') })
      t.test('parent', async (t) => {
        await t.test('one', async (t) => t.pass())
        await t.test('two', async (t) => t.pass())
      })
      t.test('unsupported', { skip: 'needs a tool' }, async (t) => t.fail())
      t.todo('planned')`,
    'unit/a/empty': '',
    'unit/a/broken': `throw new Error('cannot load')`,
    'unit/a/last': PASSING,
  })
  t.strictSame(counts, { passed: 4, failed: 3, skipped: 1, todo: 1 })
  t.strictSame(failedFiles, ['mixed', 'empty', 'broken'])
  t.match(output, /mixed.test.ts > two failures > second/)
  t.match(output, /unsupported: needs a tool/)
  t.equal(formatCounts(counts), '4 passed, 3 failed, 2 skipped')
  t.equal(formatCounts({ passed: 1, failed: 0, skipped: 0, todo: 0 }), '1 passed, 0 failed')
})

t.test('a crash, an early exit and an uncaught error are failures', async (t) => {
  const { counts, failedFiles } = await run(t, {
    'unit/a/killed': `t.test('dies', async () => { process.kill(process.pid, 'SIGKILL') })`,
    'unit/a/unreached': PASSING,
    exits: `t.test('exits', async (t) => { t.pass(); process.exit(0) })`,
    uncaught: `t.test('throws later', () => { setTimeout(() => { throw new Error('late') }) })`,
    'exit-code': `${PASSING}\nprocess.exitCode = 3`,
  })
  const expected = ['exit-code', 'exits', 'killed', 'uncaught', 'unreached']
  t.strictSame(failedFiles.sort(), expected)
  t.equal(counts.passed, 1)
  t.ok(counts.failed >= expected.length)
})

t.test('a timeout is a failure, and later files still run', async (t) => {
  const hangs = `t.test('hangs', () => { setInterval(() => {}, 1000) })`
  const { counts, failedFiles } = await run(t, { hangs, later: PASSING }, { timeoutSeconds: 5 })
  t.strictSame(failedFiles, ['hangs'])
  t.match(counts, { passed: 1, failed: 1 })
})

t.test('a bail-out is a failure', async (t) => {
  const { counts, failedFiles } = await run(t, {
    bails: `t.test('bails', async (t) => t.bailout('stop'))`,
  })
  t.strictSame(failedFiles, ['bails'])
  t.match(counts, { passed: 0, failed: 1 })
})

t.test('a blocked process is killed', async (t) => {
  const blocks = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)'
  const { counts, failedFiles } = await run(
    t,
    { blocks },
    { timeoutSeconds: 1, killAfterSeconds: 1 },
  )
  t.strictSame(failedFiles, ['blocks'])
  t.equal(counts.passed, 0)
})

t.test('concurrent tests are counted', async (t) => {
  const { counts } = await run(t, {
    concurrent: `t.jobs = 2\n${PASSING}\nt.test('fails', async (t) => t.fail())\n${PASSING}`,
  })
  t.match(counts, { passed: 2, failed: 1 })
})

t.test('the CPU time includes child processes', skipUnlessLinux('reads /proc'), async (t) => {
  const { cpuSeconds } = await run(t, {
    parent: `import { spawnSync } from 'node:child_process'
      spawnSync(process.execPath, ['-e', 'for (let u; u = process.cpuUsage(), u.user + u.system < 2e6; );'])
      ${PASSING}`,
  })
  t.ok(cpuSeconds >= 2)
})

t.test('a string in a pattern must be equal', async (t) => {
  const { counts } = await run(t, {
    strings: `
      t.test('equal', async (t) => t.match({ offset: '1', more: 2 }, { offset: '1' }))
      t.test('whole pattern', async (t) => t.match('-1', '1'))
      t.test('nested', async (t) => t.match([{ offset: '-1' }], [{ offset: '1' }]))
      t.test('error', (t) => t.rejects(Promise.reject(new Error('not ok')), { message: 'ok' }))`,
  })
  t.strictSame(counts, { passed: 1, failed: 3, skipped: 0, todo: 0 })
})

t.test('--help lists the parts, and a file has the Kafka release of its part', async (t) => {
  const { stdout } = spawnSync(process.execPath, ['scripts/test.ts', '--help'])
  t.match(`${stdout}`, /^ {2}oracle +oracle\/live/m)
  const { environmentOf, ownerOf } = await import(pathToFileURL('scripts/test/selection.ts').href)
  const { latest } = JSON.parse(readFileSync('test/support/apache-kafka/releases.json', 'utf8'))
  t.equal(environmentOf(ownerOf('build/test/oracle/live.test.js')).SAMSA_TEST_KAFKA, latest)
})

t.test('a file belongs to the part with the longest path and its speed', async (t) => {
  const { ownerOf } = await import(pathToFileURL('scripts/test/selection.ts').href)
  const partOf = (path: string) => ownerOf(`build/test/${path}.test.js`).name
  t.equal(partOf('integration/tools/new'), 'integration')
  t.equal(partOf('integration/tools/new.slow'), 'slow-integration')
  t.equal(partOf('unit/env/new'), 'unit')
  t.equal(partOf('integration/tools/labs/labs.slow'), 'labs-whole')
  t.equal(partOf('e2e/cli/new'), 'command')
  t.equal(partOf('e2e/cli/completion'), 'shells')
  t.equal(partOf('simulation/waits/new'), 'wait-simulation')
})

t.test('parts run concurrently only up to a total weight', async (t) => {
  const { runQueue } = await import(pathToFileURL('scripts/test/schedule.ts').href)
  const weights: Record<string, number> = { huge: 9, heavy1: 2, heavy2: 2, light1: 1, light2: 1 }
  const running = new Set<string>()
  const atStarts: string[] = []
  const run = async (name: string) => {
    atStarts.push([...running.add(name)].join(' '))
    await new Promise(setImmediate)
    running.delete(name)
  }
  await runQueue(Object.keys(weights), 3, run, (name: string) => weights[name])
  t.strictSame(atStarts, ['huge', 'heavy1', 'heavy1 light1', 'light1 heavy2', 'heavy2 light2'])
  t.equal(running.size, 0)
})
