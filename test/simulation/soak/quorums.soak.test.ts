// @timeout 5400

import { t } from '#tap'
import { selectSeeds } from '../../support/seed-ranges.ts'
import { simulate } from '../raft/simulation.ts'

const { ranges } = selectSeeds({ name: 'quorums', fixed: [[1, 2_000]], daily: [{ count: 500 }] })
const [from, to] = ranges[0]!

t.test(`quorums, seeds ${from} to ${to}`, async (t) => {
  const failures: string[] = []
  /** The number of voter changes of each kind. */
  const changes = new Map<string, number>()
  for (let seed = from; seed <= to; seed++) {
    const outcome = await simulate(seed).catch((error: Error) => failures.push(error.message))
    if (typeof outcome === 'number') continue
    for (const [kind, count] of Object.entries(outcome.changes ?? {})) {
      changes.set(kind, (changes.get(kind) ?? 0) + count)
    }
  }
  t.comment(`voter changes: ${JSON.stringify(Object.fromEntries(changes))}`)
  t.strictSame(failures, [])
})
