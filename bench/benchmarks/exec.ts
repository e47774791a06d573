import { execFile } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Benchmark } from '../support/benchmark.ts'
import { ENVIRONMENT } from '../support/brokers.ts'
import { runRounds } from '../support/rounds.ts'

/** Compares the whole run of `samsa exec -- true` with the start that the benchmark `start` measures. */
export const wrappedCommand: Benchmark = async (options) => {
  const { builds, directory, starters } = options
  await runRounds(builds.slice(0, 1), options, async ({ command }) => {
    const { startMs, stop } = await starters[0]!(mkdtempSync(join(directory, 'broker-')))
    await stop()
    const args = [command, 'exec', '--', 'true']
    const startedMs = performance.now()
    await promisify(execFile)(process.execPath, args, { cwd: directory, env: ENVIRONMENT })
    const execMs = performance.now() - startedMs
    return {
      'start to first Metadata, ms': startMs,
      'samsa exec -- true, ms': execMs,
      'exec / start': execMs / startMs,
    }
  })
}
