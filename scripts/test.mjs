// Runs the tests; see USAGE. The last line is `N passed, N failed`, followed by `, N skipped` if any were.

import { existsSync, readFileSync, rmSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { compile, listFiles, outputOf } from './test/compile.mjs'
import { COVERAGE, COVERAGE_DATA, reportCoverage } from './test/coverage.mjs'
import { parts } from './test/parts.mjs'
import { formatCounts, noCounts } from './test/results.mjs'
import { buildTap, runTap } from './test/run-tap.mjs'
import { runQueue } from './test/schedule.mjs'
import { environmentOf, isAmong, needsCommand, ownerOf } from './test/selection.mjs'
import { describeMissingTool, missingTool, nodeBinary } from './test/tools.mjs'

/** Many short processes share few cores, so V8's background threads cost more than they save. */
const SHORT_LIVED = [
  '--min-semi-space-size=16',
  '--initial-old-space-size=512',
  '--single-threaded-gc',
  ...(process.versions.node.startsWith('20.') ? ['--interrupt-budget=1000000'] : []),
]
/** kafkajs 2.2 sets timers with negative delays, which Node 24 warns about. */
const QUIET = process.allowedNodeEnvironmentFlags.has('--disable-warning')
  ? ['--disable-warning=TimeoutNegativeWarning']
  : []
const PROGRESS_MS = 15_000
const USAGE = `Usage: npm test -- [OPTION]... [PART | FILE | FOLDER | PATH FRAGMENT]...

  --all         Run the parts of CI that are not quick
  --soak        Run the soak suite, or the given parts at their full size
  --install     Install missing tools instead of skipping their parts (default if CI=true)
  --jobs N      Number of parts to run concurrently (default: 2 to 5, by CPU load; 1 with --soak)
  --shard I/N   Run every Nth part, starting with the Ith
  --coverage    Report coverage
  --no-compile  Use build/ as it is`

function parseArguments() {
  try {
    return parseArgs({
      options: {
        all: { type: 'boolean' },
        soak: { type: 'boolean' },
        install: { type: 'boolean' },
        coverage: { type: 'boolean' },
        'no-compile': { type: 'boolean' },
        jobs: { type: 'string' },
        shard: { type: 'string' },
        help: { type: 'boolean', short: 'h' },
      },
      allowPositionals: true,
    })
  } catch (error) {
    return usageError(`${error.message}\n\n${USAGE}`)
  }
}

function printHelp() {
  console.log(USAGE)
  const sections = {
    'Quick parts (default)': parts.filter(({ quick }) => quick),
    'Other parts of CI (--all)': parts.filter(({ quick, soak }) => !quick && !soak),
    'Soak parts (--soak)': parts.filter(({ soak }) => soak),
  }
  for (const [title, listed] of Object.entries(sections)) {
    const rows = listed.map(({ name, files }) => `  ${name.padEnd(35)}${files.join(', ')}`)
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

const filesOf = ({ files, without = [] }) =>
  files.flatMap((path) =>
    testFiles.filter((file) => isAmong([path], file) && !isAmong(without, file)),
  )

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
  const select = (test) => parts.filter(test).map((part) => ({ ...part, paths: filesOf(part) }))
  if (names.length > 0) {
    const named = select((part) => names.includes(part.name))
    const others = names.filter((name) => !named.some((part) => part.name === name))
    const files = [...new Set(others.flatMap(filesMatching))]
    const quick = files.filter((file) => ownerOf(file).quick)
    const owners = [...new Set(files.map(ownerOf))].filter((part) => !part.quick)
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
    const fullSize = select((part) => !part.soak)
      .map((part) => ({ ...part, paths: part.paths.filter((file) => scalable.includes(file)) }))
      .filter(({ paths }) => paths.length > 0)
    return [...select((part) => part.soak), ...fullSize]
  }
  if (flags.all) return select((part) => !part.soak && !part.quick)
  return [batch('quick', parts.filter((part) => part.quick).flatMap(filesOf), 4)]
}

/** Runs a part and returns its counts. Without --install, a missing tool skips each of its files. */
async function runPart(part) {
  if (part.paths.length === 0) {
    console.log(`not ok ${part.name} has no test files`)
    return { ...noCounts(), failed: 1 }
  }
  const missing = await missingTool(part, mayInstall)
  if (missing !== undefined) {
    console.log(`${mayInstall ? 'not ok' : '# skip'} ${describeMissingTool(part, missing)}`)
    return { ...noCounts(), [mayInstall ? 'failed' : 'skipped']: part.paths.length }
  }
  return runTap(part.paths, {
    env: {
      ...environmentOf(part),
      ...(flags.soak && { SAMSA_TEST_SOAK: '1' }),
      ...(flags.coverage && { NODE_V8_COVERAGE: resolve(COVERAGE_DATA) }),
    },
    timeoutSeconds: part.timeoutSeconds,
    jobs: part.jobs ?? (part.timeoutSeconds ? 1 : 4),
    sandbox: part.sandbox,
    node: part.node && nodeBinary(part.node),
    nodeFlags: [...QUIET, ...(flags.soak || part.soak || part.node ? [] : SHORT_LIVED)],
  })
}

// Soak parts keep all cores busy.
const jobs = flags.jobs ?? (flags.soak ? 1 : undefined)
const concurrency = { min: Number(jobs ?? 2), max: Number(jobs ?? 5) }
if (!Number.isInteger(concurrency.min) || concurrency.min < 1) {
  usageError(`--jobs must be a positive integer, not "${flags.jobs}".`)
}
const [shard, shards] = (flags.shard ?? '1/1').split('/').map(Number)
if (![shard, shards].every(Number.isInteger) || shard < 1 || shard > shards) {
  usageError(`--shard must be like 1/3, not "${flags.shard}".`)
}
const queue = selectParts().filter((_, index) => index % shards === shard - 1)
const withCommand = queue.some(({ paths }) => paths.some((file) => needsCommand(file)))
await Promise.all([buildTap(), flags['no-compile'] || compile({ withCommand })])
if (flags.coverage) rmSync(COVERAGE, { recursive: true, force: true })

const totals = noCounts()
if (names.length === 0) {
  const assigned = new Set(parts.flatMap(filesOf))
  for (const file of testFiles.filter((file) => !assigned.has(file))) {
    console.log(`not ok ${file} never runs: add it to a part in scripts/test/parts.mjs`)
    totals.failed++
  }
  for (const path of parts.flatMap(({ files, without = [] }) => [...files, ...without])) {
    if (testFiles.some((file) => isAmong([path], file))) continue
    console.log(`not ok scripts/test/parts.mjs lists ${path}, which matches no test file`)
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
  const counts = await runPart(part)
  running.delete(part.name)
  for (const key of Object.keys(totals)) totals[key] += counts[key]
  const seconds = Math.round((Date.now() - startedMs) / 1000)
  const line = `${part.name}: ${formatCounts(counts)}, ${seconds} s`
  console.log(`# ${line}`)
  finished.push({ seconds, line })
}
await runQueue(queue, runAndReport, concurrency)
clearInterval(progress)

if (finished.length > 1) {
  console.log('# Parts by duration:')
  for (const { line } of finished.sort((a, b) => b.seconds - a.seconds)) console.log(`#   ${line}`)
}
if (flags.coverage) reportCoverage()
if (totals.todo > 0) console.log(`# ${totals.todo} of the skipped tests are marked todo`)
console.log(formatCounts(totals))
process.exitCode = totals.failed === 0 ? 0 : 1
