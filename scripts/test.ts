// Runs the tests; see USAGE. The last line is `N passed, N failed`, followed by `, N skipped` if any were.
import { rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { COVERAGE, COVERAGE_DATA, reportCoverage } from './test/coverage.ts'
import { assignProcesses, type TestProcess } from './test/processes.ts'
import { addCounts, formatCounts, noCounts } from './test/results.ts'
import { type RunOptions, runProcess } from './test/run-process.ts'
import { Scheduler } from './test/schedule.ts'
import { selectFiles, TENTHS, tenthOfDate } from './test/selection.ts'
import { buildForTests } from './test/test-build.ts'
import { listTestPaths, readTestFile, type TestFile } from './test/test-file.ts'
import { environmentFor, isInstalled, missingTool } from './test/tools.ts'

/** Many short processes share few cores, so V8's background threads cost more than they save. */
const SHORT_LIVED = [
  '--min-semi-space-size=16',
  '--initial-old-space-size=512',
  '--single-threaded-gc',
]
/** The lowest time limit of a test at its soak size. */
const SOAK_TIMEOUT_SECONDS = 3600
const PROGRESS_MS = 60_000
/** The total weight of concurrent processes. Most tests also wait, so it exceeds the number of cores. */
const CAPACITY = Math.min(3 * availableParallelism(), 8)
const USAGE = `Usage: npm test -- [OPTION]... [FILE | FOLDER | PATH FRAGMENT]...

Without arguments, run the quick tier. With paths, run their files of the selected tiers (default: all tiers).

  --quick     Select the *.test.ts files without a tier in their name
  --slow      Select the *.slow.test.ts files
  --full      Select the *.full.test.ts files
  --tenth N   Select a tenth of the *.full.test.ts files: 1 to 10, or "today"
  --soak      Select the *.soak.test.ts files, and the tests that have a larger size
  --list      List the selected files and their tools instead of running them
  --install   Install missing tools instead of skipping their files (default if CI=true)
  --jobs N    Number of concurrent processes (default: by their weights; 1 with --soak)
  --coverage  Report coverage`

function exitWithError(message: string): never {
  console.error(message)
  process.exit(2)
}

function parseArguments() {
  try {
    return parseArgs({
      options: {
        quick: { type: 'boolean' },
        slow: { type: 'boolean' },
        full: { type: 'boolean' },
        tenth: { type: 'string' },
        soak: { type: 'boolean' },
        list: { type: 'boolean' },
        install: { type: 'boolean' },
        jobs: { type: 'string' },
        coverage: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
      allowPositionals: true,
    })
  } catch (error) {
    return exitWithError(`${(error as Error).message}\n\n${USAGE}`)
  }
}

function parseTenth(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (text === 'today') return tenthOfDate(new Date())
  if (/^[1-9]\d*$/.test(text) && Number(text) <= TENTHS) return Number(text)
  return exitWithError(`--tenth must be 1 to ${TENTHS} or "today", not "${text}".`)
}

function parseJobs(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  return exitWithError(`--jobs must be a positive integer, not "${text}".`)
}

const { values: flags, positionals: names } = parseArguments()
if (flags.help) {
  console.log(USAGE)
  process.exit(0)
}
const tenth = parseTenth(flags.tenth)
// Soak tests keep all cores busy.
const jobs = parseJobs(flags.jobs) ?? (flags.soak ? 1 : undefined)
const mayInstall = flags.install || process.env.CI === 'true'

function select(): TestFile[] {
  const tiers = (['quick', 'slow', 'full', 'soak'] as const).filter((tier) => flags[tier])
  try {
    return selectFiles(listTestPaths().map(readTestFile), { names, tiers, tenth })
  } catch (error) {
    return exitWithError((error as Error).message)
  }
}

const files = select()
if (flags.list) {
  for (const { path, tools } of files) console.log([path, ...tools].join(' '))
  process.exit(0)
}
if (tenth !== undefined) {
  console.log(`# Tenth ${tenth} of the full tier. To repeat it: npm test -- --tenth ${tenth}`)
}
const totals = noCounts()

function optionsFor({ tools, paths }: TestProcess): RunOptions {
  const isLong = flags.soak || paths.some((path) => path.endsWith('.soak.test.ts'))
  // Coverage needs V8 to compile each function itself.
  const cache = flags.coverage
    ? { NODE_V8_COVERAGE: resolve(COVERAGE_DATA), NODE_DISABLE_COMPILE_CACHE: '1' }
    : { NODE_COMPILE_CACHE: resolve('build/compile-cache') }
  return {
    env: { ...environmentFor(tools), ...cache, ...(flags.soak && { SAMSA_TEST_SOAK: '1' }) },
    nodeFlags: isLong ? [] : SHORT_LIVED,
  }
}

// Tests pack and release the product into the first two folders once per run.
for (const folder of ['build/package', 'build/release', ...(flags.coverage ? [COVERAGE] : [])]) {
  rmSync(folder, { recursive: true, force: true })
}
// Unit and integration tests do not run the command. Other processes would each build it.
if (files.some(({ path }) => !/^test\/(unit|integration)\//.test(path))) await buildForTests()

const scheduler = new Scheduler(jobs ?? CAPACITY)
const running = new Set<string>()
const progress = setInterval(() => {
  const seconds = Math.round(process.uptime())
  console.log(`# ${seconds} s: running ${[...running].join(', ')}; ${scheduler.waiting} waiting`)
}, PROGRESS_MS)

async function runAndReport(tests: TestProcess): Promise<void> {
  running.add(tests.label)
  const timeoutSeconds = Math.max(tests.timeoutSeconds, flags.soak ? SOAK_TIMEOUT_SECONDS : 0)
  const { counts, wallSeconds, cpuSeconds } = await runProcess(
    { ...tests, timeoutSeconds },
    optionsFor(tests),
  )
  running.delete(tests.label)
  addCounts(totals, counts)
  const times = `${Math.round(wallSeconds)} s, ${Math.round(cpuSeconds)} s CPU`
  console.log(`# ${tests.label}: ${formatCounts(counts)}, ${times}`)
}

const runs: Promise<void>[] = []

function schedule(tests: TestProcess): void {
  runs.push(scheduler.run(jobs === undefined ? tests.weight : 1, () => runAndReport(tests)))
}

async function installAndSchedule(tests: TestProcess): Promise<void> {
  const missing = await missingTool(tests.tools, mayInstall)
  if (missing === undefined) {
    schedule(tests)
  } else if (mayInstall) {
    console.log(`not ok ${tests.label}: failed to install ${missing}`)
    totals.failed++
  } else {
    console.log(`# skip ${tests.label}: ${missing} is missing. To install it, add --install`)
    totals.skipped++
  }
}

const { ready = [], lacking = [] } = Object.groupBy(assignProcesses(files), ({ tools }) =>
  tools.every(isInstalled) ? 'ready' : 'lacking',
)
for (const tests of ready) schedule(tests)
// An installation can take minutes, so the other tests run meanwhile.
for (const tests of lacking) await installAndSchedule(tests)
await Promise.all(runs)
clearInterval(progress)

if (flags.coverage) reportCoverage()
if (totals.todo > 0) console.log(`# ${totals.todo} of the skipped tests are marked todo`)
console.log(formatCounts(totals))
process.exitCode = totals.failed === 0 ? 0 : 1
