// Runs test files in a process of their own. `tap run` would add 3 s to each.
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import type { TestProcess } from './processes.ts'
import { type Counts, Results } from './results.ts'
import { SANDBOX } from './tools.ts'

const LOAD_FILES = 'scripts/test/load-files.ts'
/** A test process reports its own timeout. It is killed this much later if it is blocked or does not exit. */
const KILL_AFTER_SECONDS = 60
/** Time in ms for which an exited process's output is read. A child that it left can keep the pipe open. */
const DRAIN_MS = 10_000

export interface RunOptions {
  readonly env?: NodeJS.ProcessEnv
  readonly nodeFlags?: readonly string[]
  readonly killAfterSeconds?: number
  readonly print?: (line: string) => void
}

export interface ProcessResult {
  readonly counts: Counts
  readonly wallSeconds: number
  readonly cpuSeconds: number
}

/** Prints failures as tap reports them. */
export async function runProcess(tests: TestProcess, options: RunOptions): Promise<ProcessResult> {
  const { nodeFlags = [], killAfterSeconds = KILL_AFTER_SECONDS, print = console.log } = options
  const startedMs = performance.now()
  const env: NodeJS.ProcessEnv = {
    ...process.env,
    ...options.env,
    SAMSA_TEST_PROCESS: JSON.stringify(tests),
  }
  // The filter must also match the tests that load the files.
  env.TAP_GREP &&= env.TAP_GREP.replace(/^\/?/, '$&\\.test\\.ts$|')
  // tap names the folder of `t.testdir()` after the arguments, and processes must not share it.
  const node = [process.execPath, ...nodeFlags, LOAD_FILES, randomUUID()]
  const [command, ...args] = tests.tools.includes('sandbox') ? [SANDBOX, ...node] : node
  const child = spawn(command!, args, {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: (tests.timeoutSeconds + killAfterSeconds) * 1000,
    killSignal: 'SIGKILL',
  })
  const results = new Results(tests, print)
  child.stdout.setEncoding('utf8').on('data', (text: string) => results.write(text))
  child.on('exit', () => setTimeout(() => child.stdout.destroy(), DRAIN_MS).unref())
  const [status, signal] = await once(child, 'close')
  return {
    counts: results.finish(signal ?? status),
    wallSeconds: (performance.now() - startedMs) / 1000,
    cpuSeconds: results.cpuSeconds,
  }
}
