// Runs compiled test files under tap and counts what passed, files that could not run among it.
import { spawn } from 'node:child_process'
import { Parser } from 'tap-parser'

const PROGRESS_MS = 5000
/** kafkajs 2.2 sets timers to times that have passed, of which Node 24 warns; samsa's clocks don't. */
const QUIET = ['--disable-warning=TimeoutNegativeWarning'].filter((flag) =>
  process.allowedNodeEnvironmentFlags.has(flag.split('=')[0]),
)

/**
 * Many short processes share few cores: V8's threads would take a fifth of them to collect garbage, and to optimise what
 * is soon over.
 */
export const FRUGAL = [
  '--min-semi-space-size=16',
  '--single-threaded-gc',
  ...(process.versions.node.startsWith('20.') ? ['--interrupt-budget=1000000'] : []),
]

/** Counts the assertions of a file or block, and of the blocks in it, into `tally`. */
function count(parser, path, tally) {
  let block
  parser.on('child', (child) => {
    block = { failedBefore: tally.failed }
    count(child, [...path, child.name], tally)
  })
  parser.on('assert', (result) => {
    // The line that closes a block repeats what was in it, unless it says that it could not run.
    const repeats = block && (result.ok || tally.failed > block.failedBefore)
    block = undefined
    if (repeats) return
    if (result.ok || result.todo || result.skip) tally.passed++
    else {
      tally.failed++
      tally.failures.push({ title: [...path, result.name].join(' > '), details: result.diag })
    }
  })
}

function print({ title, details }) {
  console.log(`not ok ${title}`)
  if (!details) return
  const { stack, source, at, diff, ...rest } = details
  if (diff) console.log(diff)
  // Near the end of a file, its source map would be quoted, too.
  if (source) console.log(source.replace(/^\/\/# sourceMappingURL=.*$/m, ''))
  for (const [key, value] of Object.entries(rest)) {
    const text = typeof value === 'string' ? value : JSON.stringify(value)
    console.log(`  ${key}: ${text?.slice(0, 4000)}`)
  }
  if (stack) console.log(stack)
}

/** Says every few seconds how far it is. @returns what ends that */
function tellProgress(files, running, times, tally) {
  const startedMs = Date.now()
  const timer = setInterval(() => {
    const names = [...running].map((file) => file.replace(/^build\/test\/|\.test\.js$/g, ''))
    const seconds = Math.round((Date.now() - startedMs) / 1000)
    console.log(
      `# ${seconds} s: ${times.length} of ${files.length} files, ${tally.failed} failed; now ${names.join(', ')}`,
    )
  }, PROGRESS_MS)
  return () => clearInterval(timer)
}

/** Files by process: those of a folder of unit tests share one, whose start costs more than most. */
function byProcess(files) {
  const processes = new Map()
  for (const file of files) {
    const key = /^build\/test\/unit\/[^/]+\//.exec(file)?.[0] ?? file
    processes.set(key, [...(processes.get(key) ?? []), file])
  }
  return [...processes.values()]
}

/** Runs files in one process, and counts them into `tally`. `goOn` is told which one begins. */
function runFiles(files, tally, goOn, { env, timeoutSeconds, node, flags }) {
  return new Promise((resolve) => {
    const failedBefore = tally.failed
    const path = []
    const fail = (title) => {
      tally.failed++
      tally.failures.push({ title: `${path[0] ?? files[0]} ${title}` })
    }
    const child = spawn(node, [...QUIET, ...flags, 'scripts/tap-files.mjs', ...files], {
      env: { ...process.env, ...env, TAP: '1', TAP_TIMEOUT: `${timeoutSeconds}` },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    // tap ends a file in time by itself, unless something holds its process.
    let timer
    const limitTime = () => {
      clearTimeout(timer)
      timer = setTimeout(() => child.kill('SIGKILL'), (timeoutSeconds + 5) * 1000)
    }
    limitTime()
    const parser = new Parser()
    parser.on('child', ({ name }) => {
      if (!files.includes(name)) return
      path[0] = name
      goOn(name)
      limitTime()
    })
    count(parser, path, tally)
    parser.on('bailout', (reason) => fail(`bailed out: ${reason}`))
    child.stdout.pipe(parser)
    child.on('close', (status, signal) => {
      clearTimeout(timer)
      if (status !== 0 && tally.failed === failedBefore) fail(`ended with ${signal ?? status}`)
      for (const failure of tally.failures.splice(0)) print(failure)
      resolve()
    })
  })
}

/** @returns `{ passed, failed, slowest }`; failures are printed as files end */
export async function runTap(
  files,
  { env = {}, timeoutSeconds = 300, jobs = 2, node = process.execPath, flags = [] } = {},
) {
  const tally = { passed: 0, failed: 0, failures: [] }
  const times = []
  const running = new Set()
  const endProgress = tellProgress(files, running, times, tally)
  const waiting = byProcess(files)
  const work = async () => {
    let current
    let startedMs
    const goOn = (file) => {
      if (current) times.push({ file: current, seconds: (Date.now() - startedMs) / 1000 })
      running.delete(current)
      current = file
      startedMs = Date.now()
      if (file) running.add(file)
    }
    for (let some = waiting.shift(); some !== undefined; some = waiting.shift()) {
      await runFiles(some, tally, goOn, { env, timeoutSeconds, node, flags })
      goOn(undefined)
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  endProgress()
  const slowest = times.sort((a, b) => b.seconds - a.seconds).slice(0, 5)
  return { passed: tally.passed, failed: tally.failed, slowest }
}
