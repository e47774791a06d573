import { appendFileSync, writeFileSync } from 'node:fs'
import t from 'tap'
import { addCounts, newCounters } from './counters.js'
import { scenarioOf } from './scenario.js'
import { simulateCluster } from './simulation.js'

/** The seeds that `npm test` runs. They do not overlap with those of the soak test. */
const SEEDS = [1_000_006, 1_000_007]

const chosen = process.env.CLUSTER_SEED
if (chosen) {
  t.test(`seed ${chosen}`, async (t) => {
    const path = process.env.CLUSTER_TRACE
    if (path) writeFileSync(path, '')
    const write = path ? (line: string) => appendFileSync(path, `${line}\n`) : undefined
    t.comment(JSON.stringify(await simulateCluster(Number(chosen), write)))
  })
}

t.test('clusters keep their invariants on the file systems of Windows and macOS', async (t) => {
  for (const [seed, platform] of [
    [1_000_008, 'windows'],
    [1_000_009, 'macos'],
  ] as const) {
    t.equal(scenarioOf(seed).platform, platform)
    await t.resolves(simulateCluster(seed))
  }
})

t.test('clusters keep their invariants under all faults', async (t) => {
  const stories: string[][] = []
  const totals: Record<string, number> = {}
  // The first seed runs twice, to check determinism.
  for (const seed of [...SEEDS, SEEDS[0]!]) {
    const story: string[] = []
    const { troubles, counters } = await simulateCluster(seed, (line) => story.push(line))
    addCounts(totals, { ...troubles, ...counters })
    stories.push(story)
  }
  for (const name of [...Object.keys(newCounters()), 'kill', 'power failure']) {
    t.ok(totals[name], `the sample includes: ${name}`)
  }
  t.strictSame(stories.at(-1), stories[0], 'the same seed produces the same trace')
})
