import { dirname } from 'node:path'
import t from 'tap'
import { run } from '../support/run.js'
import { MAIN } from '../support/samsa-command.js'

const WITHIN_MS = 500_000

t.test('every benchmark works', async (t) => {
  const { stdout, stderr } = await run(process.execPath, ['scripts/bench.mjs', '--smoke'], {
    env: { BENCH_DIST: dirname(MAIN) },
    timeoutMs: WITHIN_MS,
  })
  const outcomes = [...stdout.matchAll(/^(\w+) (works|is broken: .*)/gm)]
  t.ok(outcomes.length > 0, 'some were tried', { stdout, stderr })
  for (const [, name, outcome] of outcomes) t.equal(outcome, 'works', name!)
})
