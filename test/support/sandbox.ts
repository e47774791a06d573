import { dirname, resolve } from 'node:path'
import { type RunResult, run } from './run.ts'

const SANDBOX = resolve('test/support/sandbox.sh')
const TIMEOUT_MS = 400_000

/** Runs a command with `sandbox.sh`, in a new home directory and without the caller's environment. */
export function runInSandbox(
  home: string,
  command: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<RunResult> {
  const variables = Object.entries({
    HOME: home,
    TMPDIR: home,
    PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
    XDG_CACHE_HOME: resolve('build/cache'),
    ...environment,
  }).map(([name, value]) => `${name}=${value}`)
  return run('env', ['-i', ...variables, SANDBOX, ...command], { cwd: home, timeoutMs: TIMEOUT_MS })
}
