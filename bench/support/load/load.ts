import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { killOnExit } from '../children.ts'

const LOAD = new URL('./load.js', import.meta.url).pathname

/** The ports of the baseline servers, whose work cannot be verified. */
export const baselinePorts = new Set<number>()

/** Runs a load from `main.ts` in a separate process and returns its results. */
export function load<Result>(
  port: number,
  name: string,
  topic: string,
  ...numbers: readonly number[]
): Promise<Result> {
  return run(port, name, topic, numbers, {})
}

/** Like {@link load}, over TLS. */
export function loadOverTls<Result>(
  port: number,
  name: string,
  topic: string,
  ...numbers: readonly number[]
): Promise<Result> {
  return run(port, name, topic, numbers, { BENCH_TLS: '1' })
}

async function run<Result>(
  port: number,
  name: string,
  topic: string,
  numbers: readonly number[],
  env: NodeJS.ProcessEnv,
): Promise<Result> {
  const args = [LOAD, name, String(port), topic, ...numbers.map(String)]
  const running = promisify(execFile)(process.execPath, args, {
    env: { ...process.env, ...env, BENCH_BASELINE: baselinePorts.has(port) ? '1' : '0' },
    maxBuffer: 64 * 1024 * 1024,
  })
  killOnExit(running.child)
  const { stdout } = await running
  return JSON.parse(stdout) as Result
}
