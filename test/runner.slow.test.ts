// Tests the scripts that run and count the tests, on small generated test files.
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { type Test, t } from '#tap'
import { assignProcesses } from '../scripts/test/processes.ts'
import { addCounts, formatCounts, noCounts } from '../scripts/test/results.ts'
import { type RunOptions, runProcess } from '../scripts/test/run-process.ts'
import { Scheduler } from '../scripts/test/schedule.ts'
import { selectFiles, tenthOfDate } from '../scripts/test/selection.ts'
import { listTestPaths, parseTestFile, readTestFile } from '../scripts/test/test-file.ts'
import { environmentFor } from '../scripts/test/tools.ts'
import releases from './support/apache-kafka/releases.json' with { type: 'json' }
import { skipUnlessLinux } from './support/platform.ts'

const PASSING = `t.test('passes', async (t) => t.pass())`

/** Writes test files, given as bodies by name, and returns their paths. */
function writeTests(t: Test, bodies: Record<string, string>, header = ''): string[] {
  mkdirSync('build', { recursive: true })
  const folder = `build/${basename(mkdtempSync('build/runner-'))}`
  t.teardown(() => rmSync(folder, { recursive: true }))
  return Object.entries(bodies).map(([name, body]) => {
    const file = `${folder}/${name}.test.ts`
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, `${header}\nimport { expectWarning, t } from '#tap'\n${body}\n`)
    return file
  })
}

/** Runs test files as `npm test` does. Files in `unit/` share a process. */
async function run(
  t: Test,
  bodies: Record<string, string>,
  { timeoutSeconds = 300, ...options }: RunOptions & { timeoutSeconds?: number } = {},
) {
  const lines: string[] = []
  const print = (line: string) => void lines.push(line)
  const counts = noCounts()
  let cpuSeconds = 0
  const groups = Map.groupBy(writeTests(t, bodies), (file) =>
    file.includes('/unit/') ? 'unit' : file,
  )
  for (const [label, paths] of groups) {
    const tests = { label, paths, tools: [], weight: 1, timeoutSeconds }
    const result = await runProcess(tests, { ...options, print, env: { TAP_GREP: undefined } })
    addCounts(counts, result.counts)
    cpuSeconds += result.cpuSeconds
  }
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

t.test('a name can have the characters that TAP escapes', async (t) => {
  const { counts } = await run(t, {
    names: String.raw`t.test('#tap in a\\b', async (t) => t.pass())`,
  })
  t.strictSame(counts, { passed: 1, failed: 0, skipped: 0, todo: 0 })
})

t.test('each process has its own test directory', async (t) => {
  const report = `t.test('reports', async (t) => t.fail(t.testdirName))`
  const { output } = await run(t, { first: report, second: report })
  t.equal(new Set(output.match(/(?<=^not ok .* > reports > ).*/gm)).size, 2)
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

t.test('a warning fails a test that has not asserted it', async (t) => {
  const warn = `process.emitWarning('low on space'); await new Promise(setImmediate)`
  const { counts, output } = await run(t, {
    'unit/warnings': `
      t.test('emitted', async (t) => { ${warn}; t.pass() })
      t.test('asserted', async (t) => { expectWarning(t, /on space/); ${warn} })
      t.test('asserted earlier', async (t) => { ${warn}; t.pass() })
      t.test('another', async (t) => { expectWarning(t, /space/); process.emitWarning('x'); ${warn} })
      t.test('absent', async (t) => { expectWarning(t, /space/); t.pass() })
      t.test('library', async () => void process.stderr.write('SamsaWarning: printed\\n'))
      t.test('command', async () => void process.stderr.write('samsa: warning: printed\\n'))
      t.test('last', async (t) => { expectWarning(t, /late/); t.teardown(() => process.emitWarning('late')) })
      t.test('teardown', async (t) => t.teardown(() => void process.stderr.write('SamsaWarning: closing\\n')))`,
  })
  const failed = [...output.matchAll(/^not ok \S+ > ([\w ]+) > /gm)].map(([, name]) => name)
  t.strictSame(failed, ['emitted', 'asserted earlier', 'another', 'absent', 'library', 'command'])
  t.match(output, /closing, during the teardown of "teardown" in \S*warnings.test.ts/)
  t.match(output, /No warning matched \/space\//)
  t.equal(counts.passed, 3)
})

const runDirectly = (file: string, env = {}) =>
  spawnSync(process.execPath, [resolve(file)], {
    cwd: dirname(file),
    encoding: 'utf8',
    env: { PATH: process.env.PATH, HOME: process.env.HOME, ...env },
  })

t.test('node runs a test file from any directory, as the runner does', async (t) => {
  const [file] = writeTests(t, {
    direct: `import { existsSync } from 'node:fs'
      import { BufferPool } from '../../src/util/buffer-pool.ts'
      t.test('is prepared', async (t) => {
        t.ok(existsSync('package.json'))
        t.notMatch('-1', '1')
        t.equal(process.env.SAMSA_TEST_KAFKA, '${releases.previous}')
        t.equal(process.env.NODE_OPTIONS, undefined)
        const buffer = Buffer.alloc(1)
        new BufferPool().release(buffer)
        t.not(buffer[0], 0)
      })`,
  })
  t.match(runDirectly(file!), { status: 0, stdout: /total: 5, pass: 5/, stderr: '' })
})

t.test('the example of CONTRIBUTING.md passes', async (t) => {
  const [, example] = /```ts\n(.*?)```/s.exec(readFileSync('CONTRIBUTING.md', 'utf8'))!
  const [file] = writeTests(t, { example: '' })
  writeFileSync(file!, example!.replace('../../support', '../../test/support'))
  t.match(runDirectly(file!), { status: 0, stdout: /total: 1, pass: 1/, stderr: '' })
})

t.test('a direct run names a missing tool', async (t) => {
  const [file] = writeTests(t, { needy: PASSING }, '// @tools chromium')
  t.match(runDirectly(file!, { SAMSA_TEST_CHROMIUM: '/missing' }), {
    status: 2,
    stderr: `chromium is missing. To install it, run: npm test -- --install ${file}\n`,
  })
})

t.test('a file declares its tier and its needs', async (t) => {
  const header =
    '// @tools latest-kafka kcat\r\n// @weight 2\r\n\r\n// A comment.\n// @timeout 900\n'
  const file = parseTestFile('test/a.full.test.ts', `${header}import 'a'\n// @weight 3`)
  const tools = ['latest-kafka', 'kcat']
  t.strictSame(file, {
    path: file.path,
    tier: 'full',
    tools,
    weight: 2,
    timeoutSeconds: 900,
    scales: false,
  })
  t.equal(environmentFor(file.tools).SAMSA_TEST_KAFKA, releases.latest)
  t.equal(environmentFor(['kafka']).SAMSA_TEST_KAFKA, releases.previous)
  t.match(parseTestFile('test/slow.test.ts', ''), { tier: 'quick', weight: 1, timeoutSeconds: 300 })
  t.throws(
    () => parseTestFile('a', '// @tools kcta'),
    /^a: unknown tool "kcta". The tools are: .* kcat /,
  )
  for (const line of ['// @tool kcat', '//@tool kcat', '// @weight 0', '// @timeout 10 s']) {
    t.throws(() => parseTestFile('a', line), /^a: expected .*, but found "/)
  }
})

const files = listTestPaths().map(readTestFile)
const pathsOf = (selected: readonly { path: string }[]) => selected.map(({ path }) => path)

t.test('any ten consecutive days run each file of the full tier once', async (t) => {
  const days = Array.from(
    { length: 10 },
    (_, day) => new Date(Date.UTC(2027, 11, 27 + day, 23, 59)),
  )
  const tenths = days.map((day) =>
    selectFiles(files, { names: [], tiers: [], tenth: tenthOfDate(day) }),
  )
  const full = pathsOf(selectFiles(files, { names: [], tiers: ['full'] }))
  t.strictSame(pathsOf(tenths.flat()).sort(), full)
  t.strictSame(
    full,
    listTestPaths().filter((path) => path.endsWith('.full.test.ts')),
  )
  const longest = tenths.map((tenth) => tenth.filter(({ timeoutSeconds }) => timeoutSeconds > 900))
  t.ok(
    longest.every(({ length }) => length <= 1),
    'no tenth has two of the longest files',
  )
  t.equal(
    tenthOfDate(new Date('2027-01-08T00:00:00Z')),
    tenthOfDate(new Date('2027-01-08T23:59:59Z')),
  )
})

t.test('names and tiers select files', async (t) => {
  const given = [
    ...['a/one', 'a/two.slow', 'a/three.full', 'a/four.soak', 'b/five'].map((name) =>
      parseTestFile(`test/${name}.test.ts`, ''),
    ),
    parseTestFile('test/b/six.slow.test.ts', "import { ciOrSoak } from '../support/soak.ts'"),
  ]
  const select = (names: string[], tiers: ('slow' | 'soak')[] = [], tenth?: number) =>
    selectFiles(given, { names, tiers, tenth })
      .map(({ path }) => basename(path).split('.')[0])
      .join(' ')
  t.equal(select([]), 'one five')
  t.equal(select([], ['slow'], 1), 'two three six')
  t.equal(select([], ['slow'], 2), 'two six')
  t.equal(select([], ['soak']), 'four six')
  t.equal(select(['a/']), 'one two three')
  t.equal(select(['four', 'five']), 'four five')
  t.equal(select(['a/'], ['slow']), 'two')
  t.throws(() => select(['seven']), { message: 'No test file matches "seven".' })
  t.throws(() => select(['five'], ['slow']), {
    message: 'No test file of these tiers matches "five".',
  })
  const inFolder = pathsOf(selectFiles(files, { names: [resolve('test/compat/java')], tiers: [] }))
  t.strictSame(new Set(inFolder.map(dirname)), new Set(['test/compat/java']))
})

t.test('each file runs in one process, and with what it needs', async (t) => {
  const processes = assignProcesses(files)
  t.strictSame(processes.flatMap(({ paths }) => paths).sort(), pathsOf(files))
  const lacking = files.filter(({ path, tools, timeoutSeconds }) => {
    const process = processes.find(({ paths }) => paths.includes(path))!
    return `${process.tools}` !== `${tools}` || process.timeoutSeconds < timeoutSeconds
  })
  t.strictSame(lacking, [])
  t.strictSame(pathsOf(files.filter(({ tier, tools }) => tier === 'quick' && tools.length > 0)), [])
})

t.test('a path is relative to the directory in which npm was started', async (t) => {
  const env = { ...process.env, INIT_CWD: resolve('test/unit/util') }
  const args = ['scripts/test.ts', '--list', './buffer-pool.test.ts']
  t.equal(
    `${spawnSync(process.execPath, args, { env }).stdout}`,
    'test/unit/util/buffer-pool.test.ts\n',
  )
})

t.test('the command rejects a tenth that does not exist', async (t) => {
  const list = (tenth: string) =>
    spawnSync(process.execPath, ['scripts/test.ts', '--list', '--tenth', tenth], {
      encoding: 'utf8',
    })
  t.match(list('11'), { status: 2, stderr: '--tenth must be 1 to 10 or "today", not "11".\n' })
  t.match(list('10'), { status: 0, stdout: /^test\S+\.full\.test\.ts/ })
})

t.test('processes run concurrently only up to a total weight', async (t) => {
  const weights = { light1: 1, huge: 9, light2: 1, heavy1: 2, heavy2: 2, light3: 1 }
  const running = new Set<string>()
  const atStarts: string[] = []
  const run = async (name: string) => {
    atStarts.push([...running.add(name)].join(' '))
    await new Promise(setImmediate)
    running.delete(name)
  }
  const scheduler = new Scheduler(3)
  await Promise.all(
    Object.entries(weights).map(([name, weight]) => scheduler.run(weight, () => run(name))),
  )
  t.strictSame(atStarts, ['light1', 'huge', 'heavy1', 'heavy2', 'heavy2 light2', 'light2 light3'])
  t.equal(running.size, 0)
})
