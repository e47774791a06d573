import t from 'tap'
import { ciOrSoak } from '../../support/soak.js'
import { HARMLESS, OUTAGES, READ_FAULTS, TOPIC_CHANGES, WRITE_FAULTS } from './disturbances.js'
import { simulateCommand } from './simulation.js'

const chosen = process.env.SOAK_SEEDS?.split('-').map(Number)
const [from = 1, to = from] = chosen ?? [1, ciOrSoak(90, 2000)]

t.test(`commands are exact or report the difference, seeds ${from} to ${to}`, async (t) => {
  const seen = new Set<string>()
  const failures: string[] = []
  for (let seed = from; seed <= to; seed++) {
    try {
      for (const event of await simulateCommand(seed)) seen.add(event)
    } catch (error) {
      failures.push((error as Error).message)
    }
  }
  t.strictSame(failures, [])
  if (chosen !== undefined) return
  const names = [HARMLESS, OUTAGES, READ_FAULTS, TOPIC_CHANGES, WRITE_FAULTS].flatMap(Object.keys)
  const unseen = names.filter((name) => !seen.has(name))
  t.strictSame(unseen, [], 'the seeds include every disturbance')
})
