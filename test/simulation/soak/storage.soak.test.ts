// @timeout 5400

import { t } from '#tap'
import { selectSeeds } from '../../support/seed-ranges.ts'
import { simulateStorage } from '../storage/simulation.ts'

const { ranges } = selectSeeds({ name: 'storage', fixed: [[1, 5_000]], daily: [{ count: 500 }] })
const [from, to] = ranges[0]!

for (const platform of ['linux', 'windows', 'macos'] as const) {
  t.test(`storage on ${platform}, seeds ${from} to ${to}`, async (t) => {
    t.strictSame((await simulateStorage(from, to, platform)).failures, [])
  })
}
