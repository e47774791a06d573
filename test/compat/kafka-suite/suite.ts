import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type JvmOptions, type Report, runJvm } from './jvm.ts'
import { isUnexplained, type Result } from './results.ts'

export interface SuiteOptions extends JvmOptions {
  /** The number of times that a failure without a known reason is retried. */
  readonly retries: number
}

export interface Attempt extends Result {
  /** The first line of the first failure, or an empty string. */
  readonly error: string
  readonly willRetry: boolean
}

export const DEFAULT_OPTIONS: SuiteOptions = {
  broker: 'shared',
  threads: 4,
  retries: 2,
  isolated: true,
  logDirectory: resolve('build/kafka-suite'),
}

/** Returns the last commit that changed `src`, with the suffix `-dirty` if there are later changes. */
export function productCommit(): string {
  const git = (...args: string[]): string =>
    execFileSync('git', [...args, '--', 'src'], { encoding: 'utf8', stdio: 'pipe' })
  try {
    return git('log', '-1', '--format=%H').slice(0, 8) + (git('status', '--porcelain') && '-dirty')
  } catch {
    return 'unversioned-dirty'
  }
}

/**
 * Runs the methods. Many tests assume short latencies or a JVM of their own, so retries run one at a
 * time, with a process for each node.
 */
export async function* runSuite(
  methods: readonly string[],
  options: SuiteOptions,
): AsyncGenerator<Attempt> {
  const { broker, retries, logDirectory } = options
  const retryOptions: JvmOptions = {
    ...options,
    threads: 1,
    broker: broker === 'kafka' ? broker : 'processes',
  }
  const commit = productCommit()
  const pending = new Set(methods)
  mkdirSync(logDirectory, { recursive: true })
  for (let retry = 0; retry <= retries; retry++) {
    for await (const report of runEach(pending, retry === 0 ? options : retryOptions)) {
      const { method, omittedSets, failures } = report
      for (const trace of failures)
        appendFileSync(join(logDirectory, 'failures.log'), `${method}\n${trace}\n\n`)
      const result = { method, outcome: outcomeOf(report, retry > 0), commit, omittedSets }
      const willRetry = retry < retries && isUnexplained(result)
      if (!willRetry) pending.delete(method)
      yield { ...result, willRetry, error: failures[0]?.split('\n')[0] ?? '' }
    }
  }
}

/** Starts JVMs until every method has a report. */
async function* runEach(methods: Iterable<string>, options: JvmOptions): AsyncGenerator<Report> {
  const remaining = new Set(methods)
  while (remaining.size > 0) {
    const countBefore = remaining.size
    for await (const report of runJvm([...remaining], options)) {
      remaining.delete(report.method)
      yield report
    }
    if (remaining.size === countBefore) {
      throw new Error(`The JVM exited without a result. See ${options.logDirectory}/nodes.log.`)
    }
  }
}

function outcomeOf({ passed, failures }: Report, isRetry: boolean): Result['outcome'] {
  if (failures.length > 0) return 'fail'
  if (passed === 0) return 'skip'
  return isRetry ? 'pass-on-retry' : 'pass'
}
