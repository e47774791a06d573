// Runs the tests; see USAGE. The last line is `N passed, N failed`, followed by `, N skipped` if any were.

import { existsSync, readFileSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { compile, listFiles, outputOf } from './test/compile.ts'
import { COVERAGE, COVERAGE_DATA, reportCoverage } from './test/coverage.ts'
import { parts } from './test/parts.ts'
import { addCounts, formatCounts, noCounts } from './test/results.ts'
import { buildTap, formatTimes, runTap } from './test/run-tap.ts'
import { runQueue } from './test/schedule.ts'
import {
  environmentOf,
  isAmong,
  needsCommand,
  ownerOf,
  runsNpm,
  selectFiles,
} from './test/selection.ts'
import { describeMissingTool, missingTool } from './test/tools.ts'

/** Many short processes share few cores, so V8's background threads cost more than they save. */
const SHORT_LIVED = [
  '--min-semi-space-size=16',
  '--initial-old-space-size=512',
  '--single-threaded-gc',
]
/** kafkajs 2.2 sets timers with negative delays, which Node warns about. */
const QUIET = '--disable-warning=TimeoutNegativeWarning'
const PROGRESS_MS = 15_000
/** The total weight of concurrent parts. Most parts also wait, so it exceeds the number of cores. */
const CAPACITY = Math.min(availableParallelism() + 1, 6)
const USAGE = `Usage: npm test -- [OPTION]... [PART | FILE | FOLDER | PATH FRAGMENT]...

  --ci          Run the parts that .ci/run adds to the quick ones
  --all         Run those, and the parts of .ci/run --full
  --soak        Run the soak suite, or the given parts at their full size
  --install     Install missing tools instead of skipping their parts (default if CI=true)
  --jobs N      Number of parts to run concurrently (default: by their weights; 1 with --soak)
  --coverage    Report coverage
  --no-compile  Use build/ as it is`

function parseArguments() {
  try {
    return parseArgs({
      options: {
        ci: { type: 'boolean' },
        all: { type: 'boolean' },
        soak: { type: 'boolean' },
        install: { type: 'boolean' },
        coverage: { type: 'boolean' },
        'no-compile': { type: 'boolean' },
        jobs: { type: 'string' },
        help: { type: 'boolean', short: 'h' },
      },
      allowPositionals: true,
    })
  } catch (error) {
    return usageError(`${error.message}\n\n${USAGE}`)
  }
}

const partsOf = (...tiers) => parts.filter(({ tier }) => tiers.includes(tier))

function printHelp() {
  console.log(USAGE)
  const sections = {
    'Quick parts (default)': partsOf('quick'),
    'Parts of every CI run (--ci, --all)': partsOf('ci'),
    'Parts of a full CI run (--all)': partsOf('full'),
    'Soak parts (--soak)': partsOf('soak'),
  }
  for (const [title, listed] of Object.entries(sections)) {
    const rows = listed.map(({ name, files, slow }) => {
      return `  ${name.padEnd(35)}${files.join(', ')}${slow ? ' (*.slow.test.ts)' : ''}`
    })
    console.log(`\n${title}:\n${rows.sort().join('\n')}`)
  }
}

const { values: flags, positionals: names } = parseArguments()
if (flags.help) {
  printHelp()
  process.exit(0)
}
const mayInstall = flags.install || process.env.CI === 'true'
const testSources = listFiles('test').filter((file) => file.endsWith('.test.ts'))
const testFiles = testSources.map(outputOf).sort()

/** @returns {never} */
function usageError(message) {
  console.error(message)
  process.exit(2)
}

const filesOf = (part) => selectFiles(part, testFiles)

/** Finds the test files for a file or folder in test/, or for a fragment of a path. */
function filesMatching(name) {
  const isPath = existsSync(name) && /^test($|[\\/])/.test(relative('.', name))
  const pattern = (isPath ? relative('.', name) : name)
    .replaceAll('\\', '/')
    .replace(/\.ts$/, '.js')
  const found = testFiles.filter((file) =>
    isPath ? `${file}/`.startsWith(`build/${pattern}/`) : file.includes(pattern),
  )
  return found.length > 0 ? found : usageError(`No part or test file matches "${name}".`)
}

/** Combines the files of quick parts into one part. */
function batch(name, paths, jobs) {
  return { name, paths, timeoutSeconds: 600, jobs }
}

function selectParts() {
  const select = (selected) => selected.map((part) => ({ ...part, paths: filesOf(part) }))
  if (names.length > 0) {
    const named = select(parts.filter((part) => names.includes(part.name)))
    const others = names.filter((name) => !named.some((part) => part.name === name))
    const files = [...new Set(others.flatMap(filesMatching))]
    const quick = files.filter((file) => ownerOf(file).tier === 'quick')
    const owners = [...new Set(files.map(ownerOf))].filter((part) => part.tier !== 'quick')
    return [
      ...named,
      ...owners.map((part) => ({ ...part, paths: files.filter((file) => ownerOf(file) === part) })),
      ...(quick.length > 0 ? [batch('selected', quick, 2)] : []),
    ]
  }
  if (flags.soak) {
    const scalable = testSources
      .filter((file) => readFileSync(file, 'utf8').includes("/support/soak.js'"))
      .map(outputOf)
    const fullSize = select(partsOf('quick', 'ci', 'full'))
      .map((part) => ({ ...part, paths: part.paths.filter((file) => scalable.includes(file)) }))
      .filter(({ paths }) => paths.length > 0)
    return [...select(partsOf('soak')), ...fullSize]
  }
  if (flags.all) return select(partsOf('ci', 'full'))
  if (flags.ci) return select(partsOf('ci'))
  return [batch('quick', partsOf('quick').flatMap(filesOf), 4)]
}

/** Runs a part and returns its counts and CPU time. Without --install, a missing tool skips each of its files. */
async function runPart(part, missing) {
  if (part.paths.length === 0) {
    console.log(`not ok ${part.name} has no test files`)
    return { counts: { ...noCounts(), failed: 1 }, cpuSeconds: 0 }
  }
  if (missing !== undefined) {
    console.log(`${mayInstall ? 'not ok' : '# skip'} ${describeMissingTool(part, missing)}`)
    const counts = { ...noCounts(), [mayInstall ? 'failed' : 'skipped']: part.paths.length }
    return { counts, cpuSeconds: 0 }
  }
  return runTap(part.paths, {
    env: {
      ...environmentOf(part),
      // Node reads these certificates at every start, which can take longer than a command does.
      ...(!part.paths.some(runsNpm) && { NODE_EXTRA_CA_CERTS: undefined }),
      ...(flags.soak && { SAMSA_TEST_SOAK: '1' }),
      ...(flags.coverage && { NODE_V8_COVERAGE: resolve(COVERAGE_DATA) }),
    },
    timeoutSeconds: part.timeoutSeconds,
    jobs: part.jobs ?? (part.timeoutSeconds ? 1 : 4),
    sandbox: part.sandbox,
    nodeFlags: [QUIET, ...(flags.soak || part.tier === 'soak' ? [] : SHORT_LIVED)],
  })
}

// Soak parts keep all cores busy.
const jobs = flags.jobs ?? (flags.soak ? 1 : undefined)
const capacity = Number(jobs ?? CAPACITY)
const weightOf = (part) => (jobs === undefined ? (part.weight ?? 1) : 1)
if (!Number.isInteger(capacity) || capacity < 1) {
  usageError(`--jobs must be a positive integer, not "${flags.jobs}".`)
}
// Heavy parts start first, because lighter ones would keep taking the capacity that they need.
const queue = selectParts().sort((a, b) => weightOf(b) - weightOf(a))

const withCommand = queue.some(({ paths }) => paths.some((file) => needsCommand(file)))
const missingTools = new Map()
async function prepareTools() {
  for (const part of queue) missingTools.set(part, await missingTool(part, mayInstall))
}
await Promise.all([buildTap(), flags['no-compile'] || compile({ withCommand }), prepareTools()])
console.log(`# compilation and tools: ${Math.round(process.uptime())} s`)
if (flags.coverage) rmSync(COVERAGE, { recursive: true, force: true })

const totals = noCounts()
if (names.length === 0) {
  const assigned = new Set(parts.flatMap(filesOf))
  for (const file of testFiles.filter((file) => !assigned.has(file))) {
    console.log(`not ok ${file} never runs: add it to a part in scripts/test/parts.ts`)
    totals.failed++
  }
  for (const path of parts.flatMap(({ files }) => files)) {
    if (testFiles.some((file) => isAmong([path], file))) continue
    console.log(`not ok scripts/test/parts.ts lists ${path}, which matches no test file`)
    totals.failed++
  }
}

const finished = []
const running = new Set()
const progress = setInterval(() => {
  const seconds = Math.round(process.uptime())
  console.log(`# ${seconds} s: running ${[...running].join(', ')}; ${queue.length} parts queued`)
}, PROGRESS_MS)

async function runAndReport(part) {
  const startedMs = Date.now()
  running.add(part.name)
  const { counts, cpuSeconds } = await runPart(part, missingTools.get(part))
  running.delete(part.name)
  addCounts(totals, counts)
  const seconds = (Date.now() - startedMs) / 1000
  const line = `${part.name}: ${formatCounts(counts)}, ${formatTimes(seconds, cpuSeconds)}`
  console.log(`# ${line}`)
  finished.push({ seconds, line })
}
await runQueue(queue, capacity, runAndReport, weightOf)
clearInterval(progress)

if (finished.length > 1) {
  console.log('# Parts by duration:')
  for (const { line } of finished.sort((a, b) => b.seconds - a.seconds)) console.log(`#   ${line}`)
}
if (flags.ci && !flags.all && names.length === 0) {
  const omitted = partsOf('full').map(({ name }) => name)
  console.log(`# Omitted parts, which .ci/run --full includes: ${omitted.sort().join(', ')}`)
}
if (flags.coverage) reportCoverage()
if (totals.todo > 0) console.log(`# ${totals.todo} of the skipped tests are marked todo`)
console.log(formatCounts(totals))
process.exitCode = totals.failed === 0 ? 0 : 1
