import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as Samsa from '../../src/index.ts'
import { caseNamed, optionsOf } from '../../test/support/explore-cases.ts'
import type { Benchmark } from '../support/benchmark.ts'

/** Measures `samsa explore --quick` on a correct kafkajs service. It mostly waits, so it has no warm-up. */
export const shortSearch: Benchmark = async ({ builds, rounds, report, amount }) => {
  const options = optionsOf(caseNamed('commit-before-processing'), 'correct')
  const only = ['lose-response'].slice(0, amount(0, 1))
  for (let round = 0; round < rounds; round++) {
    for (const { name, dist } of builds) {
      if (dist === undefined) continue
      const { explore }: typeof Samsa = await import(pathToFileURL(join(dist, 'index.js')).href)
      const { outcome, trials, durationMs } = await explore({ ...options, quick: true, only })
      if (outcome !== 'passed')
        throw new Error(`The search of a correct service ended as ${outcome}`)
      report.add(name, {
        'short search, s': durationMs / 1000,
        'multiple of the undisturbed run': durationMs / trials[0]!.durationMs,
        trials: trials.length,
      })
    }
  }
}
