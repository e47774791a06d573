import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { startBareListener } from '../support/baselines/start.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { residentBytes } from '../support/process-stats.ts'

/** Measures the time from launch to the first response, and the memory at that moment, with an empty directory. */
export const start: Benchmark = async (options) => {
  const { directory, rounds, amount, report, starters, tunedKafka } = options
  // The last one is the baseline for any Node server.
  const timed = [...starters, ...(tunedKafka ? [tunedKafka] : []), startBareListener]
  // Round 0 fills the page cache, samsa's compile cache and the JVM's class archive.
  for (let round = amount(0, 1); round <= rounds; round++) {
    for (const starter of timed) {
      const { name, startMs, pid, stop } = await starter(mkdtempSync(join(directory, 'broker-')))
      const figures = {
        'start to first Metadata, ms': startMs,
        'resident memory, MB': residentBytes(pid) / 1e6,
      }
      await stop()
      if (round > 0) report.add(name, figures)
    }
  }
}
