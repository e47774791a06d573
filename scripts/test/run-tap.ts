// Runs compiled test files in processes of their own. `tap run` would add 3 s to each part.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { promisify } from 'node:util'
import { addCounts, noCounts, Results } from './results.ts'
import { runQueue } from './schedule.ts'

const TAP = 'node_modules/tap/dist/esm/run.mjs'
const SANDBOX = 'test/support/sandbox.sh'
const BUILT_FROM = 'node_modules/.tap-plugins'
const LOAD_FILES = new URL('load-files.ts', import.meta.url).href
const NODE_FLAGS = ['--enable-source-maps', '--require=./scripts/test/preload.cjs']
/** A test process reports its own timeout. It is killed this much later if it is blocked or does not exit. */
const KILL_AFTER_SECONDS = 60
/** Time in ms for which an exited process's output is read. A child that it left can keep the pipe open. */
const DRAIN_MS = 10_000

/** Generates tap's Test class from the plugins in .taprc, so that concurrent runs do not race to. */
export async function buildTap() {
  const config = readFileSync('.taprc', 'utf8')
  if (existsSync(BUILT_FROM) && readFileSync(BUILT_FROM, 'utf8') === config) return
  await promisify(execFile)(process.execPath, [TAP, 'build'])
  writeFileSync(BUILT_FROM, config)
}

/** The unit tests are too long for one process, so these folders share a second one. */
const DATA_PATH = /^unit\/(broker|protocol|storage)\//
const SHARED_PROCESS = /^(?:.*\/)?(unit|integration|compat\/kafkajs)(?=\/)/

/**
 * Writes one entry file for each process. Short tests share a process, because loading the sources
 * costs more than most of them do.
 */
function writeEntries(folder, files, timeoutMs) {
  const groups = new Map()
  for (const file of files) {
    const path = file.replace(/^build\/test\/|\.test\.js$/g, '')
    const label = DATA_PATH.test(path)
      ? 'unit (data path)'
      : (SHARED_PROCESS.exec(path)?.[0] ?? path)
    groups.set(label, [...(groups.get(label) ?? []), file])
  }
  return [...groups].map(([label, files], index) => {
    const path = `${folder}/${index}.mjs`
    const cpuFile = resolve(folder, `${index}.cpu`)
    const call = `await loadFiles(${JSON.stringify({ files, timeoutMs, cpuFile })})`
    writeFileSync(path, `import { loadFiles } from ${JSON.stringify(LOAD_FILES)}\n${call}\n`)
    return { label, files, path, cpuFile }
  })
}

function environmentWith(variables) {
  // load-files.ts sets the timeout.
  const env = { ...process.env, ...variables, TAP_TIMEOUT: '0' }
  // The filter must also match the tests that load the files.
  env.TAP_GREP &&= env.TAP_GREP.replace(/^\/?/, '$&^build.test.|')
  return env
}

export const formatTimes = (wallSeconds, cpuSeconds) =>
  `${Math.round(wallSeconds)} s, ${Math.round(cpuSeconds)} s CPU`

async function runEntry(entry, options) {
  const { nodeFlags = [], print = console.log } = options
  const { timeoutSeconds, killAfterSeconds = KILL_AFTER_SECONDS } = options
  const startedMs = performance.now()
  const [command, ...args] = options.sandbox ? [SANDBOX, process.execPath] : [process.execPath]
  const child = spawn(command, [...args, ...NODE_FLAGS, ...nodeFlags, entry.path], {
    env: environmentWith(options.env),
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: (timeoutSeconds + killAfterSeconds) * 1000,
    killSignal: 'SIGKILL',
  })
  const results = new Results(entry, print)
  child.stdout.setEncoding('utf8').on('data', (text) => results.write(text))
  child.on('exit', () => setTimeout(() => child.stdout.destroy(), DRAIN_MS).unref())
  const [status, signal] = await once(child, 'close')

  const counts = results.finish(signal ?? status)
  const cpuSeconds = existsSync(entry.cpuFile) ? Number(readFileSync(entry.cpuFile, 'utf8')) : 0
  const times = formatTimes((performance.now() - startedMs) / 1000, cpuSeconds)
  print(`#   ${entry.label}: ${counts.failed > 0 ? 'FAILED' : 'ok'}, ${times}`)
  return { counts, cpuSeconds }
}

/**
 * Runs test files and prints failures as tap reports them. `timeoutSeconds` limits each process.
 *
 * @param {string[]} files paths relative to the project, with `/` as the separator
 */
export async function runTap(files, options = {}) {
  const { timeoutSeconds = 300, jobs = 2 } = options
  mkdirSync('build/entries', { recursive: true })
  const folder = mkdtempSync('build/entries/run-')
  const totals = { counts: noCounts(), cpuSeconds: 0 }
  await runQueue(writeEntries(folder, files, timeoutSeconds * 1000), jobs, async (entry) => {
    const { counts, cpuSeconds } = await runEntry(entry, { ...options, timeoutSeconds })
    addCounts(totals.counts, counts)
    totals.cpuSeconds += cpuSeconds
  })
  rmSync(folder, { recursive: true, force: true })
  return totals
}
