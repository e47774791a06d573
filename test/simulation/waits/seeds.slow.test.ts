// @timeout 3600

import { t } from '#tap'
import { selectSeeds } from '../../support/seed-ranges.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { simulateSuite } from './simulation.ts'

const EVENTS = [
  ...['distinct', 'shared', 'null', 'second'].map((each) => `${each} client id`),
  ...['stall', 'reconnect', 'close', 'kill', 'seek', 'deliberate offsets', 'transaction'],
  ...['JoinGroup', 'SyncGroup', 'OffsetFetch', 'Fetch'].map((api) => `reset before ${api}`),
  ...['success', 'warning', 'SkippedRecordsError', 'WaitTimeoutError'],
  ...['record', 'shared seed', 'seed of the test', 'unread input'].map(
    (each) => `rejected ${each}`,
  ),
]

const { source, ranges } = selectSeeds({
  name: 'waits',
  fixed: [[1, ciOrSoak(120, 3000)]],
  daily: [{ count: 500 }],
})
const [from, to] = ranges[0]!

t.test(`a wait is right or says that it is unsure, seeds ${from} to ${to}`, async (t) => {
  const seen = new Set<string>()
  const failures: string[] = []
  for (let seed = from; seed <= to; seed++) {
    try {
      for (const event of await simulateSuite(seed)) seen.add(event)
    } catch (error) {
      failures.push((error as Error).message)
    }
  }
  t.strictSame(failures, [])
  if (source !== 'fixed') return
  t.strictSame(
    EVENTS.filter((name) => !seen.has(name)),
    [],
    'the seeds include every event',
  )
})

const FORMER_FAILURES = {
  'two tests in a row get the same warning': 130,
  'a fetch session continues on a new connection': 141,
  'a consumer after assign() shares its client id with a member': 174,
  'an admin client moves a group whose consumer has exited': 233,
  "a removed member's fetch follows another member's join": 507,
  'a test sets an offset that a failed commit had requested': 957,
  'a consumer reconnects, and commits its obsolete position': 1451,
  'a removed member reconnects, and commits without its id': 1862,
  "an admin client sets an exited consumer's old position": 1987,
  'a group is stable before a member has its assignment': 4153,
  'the order of connections misleads': 4300,
  'a session expires before the first commit for one topic': 5330,
  'a rejected commit has no member id': 5334,
  'a member reconnects before its first fetch': 200244,
  "a new member's reader opens while another group lacks one": 200520,
  'an admin client sets an offset that was once obsolete': 201967,
  'a session expires before the first fetch from one topic': 204271,
  'an obsolete commit precedes the first fetch from the new topic': 204329,
  "an exited member's second client id resembles that of a consumer after assign()": 204858,
  'a consumer after assign() restarts at the end of a seeded partition': 300368,
  'a reader opens while its member is reconnecting': 300695,
  "an admin client repeats an exited consumer's obsolete commit": 302228,
  'a rebalance hides a subscribed topic without a commit': 311668,
  "a test sets one topic's offsets, and another's are obsolete": 312348,
  'a consumer after assign() fetches and commits on a new connection': 313890,
  "a consumer after assign() reconnects after a reset, with another group's client id": 800014,
}
for (const [name, seed] of Object.entries(FORMER_FAILURES)) {
  t.test(name, (t) => t.resolves(simulateSuite(seed, false)))
}
