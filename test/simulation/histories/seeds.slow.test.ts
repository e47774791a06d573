// @timeout 3600

import { t } from '#tap'
import { selectSeeds } from '../../support/seed-ranges.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { runHistory, STEP_NAMES } from './history.ts'
import { createTemplates } from './templates.ts'

const EVENTS = [
  ...STEP_NAMES,
  'broker in memory',
  'broker in a directory',
  'cluster in a directory',
  ...['start', 'reset', 'restore', 'undo'].map((operation) => `interrupted ${operation}`),
  'start with a clone',
  'refused clone',
]

/**
 * Clone replicas, offsets in a removed load, a restore's undo, a load's transaction, the start offsets of followers,
 * a repeated commit, equal clones, a producer that expires by the broker's clock, a producer's start between two
 * resets, the followers of an empty partition, and a clone during a transaction.
 */
const FORMER_FAILURES = [32, 69, 87, 159, 266, 778, 77623, 77670, 77861, 88148, 88285, 88529]

const { source, ranges } = selectSeeds({
  name: 'histories',
  fixed: [[1, ciOrSoak(25, 1000)]],
  daily: [{ count: 500 }],
})
const [from, to] = ranges[0]!
const omitted = process.env.HISTORY_OMIT?.split(',').map(Number)

const templates = await createTemplates(t)

t.test(`no acknowledged record is lost, seeds ${from} to ${to}`, async (t) => {
  const seen = new Set<string>()
  const range = Array.from({ length: to - from + 1 }, (_, index) => from + index)
  for (const seed of new Set([...range, ...(source === 'fixed' ? FORMER_FAILURES : [])])) {
    try {
      for (const event of await runHistory(seed, templates, omitted)) seen.add(event)
      t.pass(`seed ${seed}`)
    } catch (error) {
      t.fail(`seed ${seed}`, { steps: (error as Error).message })
    }
  }
  if (source !== 'fixed') return
  t.strictSame(
    EVENTS.filter((name) => !seen.has(name)),
    [],
    'the seeds include every event',
  )
})
