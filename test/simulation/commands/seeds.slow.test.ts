// @timeout 1800

import { t } from '#tap'
import { selectSeeds } from '../../support/seed-ranges.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { ARCHIVE_SELECTIONS } from './archive.ts'
import { CommandCluster } from './cluster.ts'
import { HARMLESS, OUTAGES, READ_FAULTS, TOPIC_CHANGES, WRITE_FAULTS } from './disturbances.ts'
import { simulatePacedWrite } from './paced-writes.ts'
import { PARTIAL_FAULTS } from './partial-writes.ts'
import { UNREADABLE_TOPICS } from './several-topics.ts'
import { simulateCommand } from './simulation.ts'

const { source, ranges } = selectSeeds({
  name: 'commands',
  fixed: [[1, ciOrSoak(90, 2000)]],
  daily: [{ count: 500 }],
})
const [from, to] = ranges[0]!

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
  if (source !== 'fixed') return
  const names = [
    HARMLESS,
    OUTAGES,
    READ_FAULTS,
    TOPIC_CHANGES,
    WRITE_FAULTS,
    PARTIAL_FAULTS,
    UNREADABLE_TOPICS,
    ARCHIVE_SELECTIONS,
  ].flatMap(Object.keys)
  const unseen = names.filter((name) => !seen.has(name))
  t.strictSame(unseen, [], 'the seeds include every disturbance')
})

const FORMER_FAILURES = {
  'the first connection is closed': 185,
  'the bootstrap broker stops responding': 237,
  'a resume token covers the whole input': 339,
  'the retry of an appended batch is rejected': 341,
  'Ctrl-C closes the connections of a poll': 446,
  "records are deleted before a group's first fetch": 491,
  'a retry goes to a broker that has stopped responding': 595,
  'the first request to every broker fails': 20954,
  'the bootstrap broker dies after a Metadata response without brokers': 30996,
}
for (const [name, seed] of Object.entries(FORMER_FAILURES)) {
  t.test(name, (t) => t.resolves(simulateCommand(seed, false)))
}

const FORMER_VARIED_FAILURES = {
  'the probes of the other brokers lose their responses': 700699,
  'a failed import has created its topic': 700756,
  'records are deleted during the search in another partition': 700823,
  'another failed import has created its topic': 700945,
  'a paused broker delays the retry of Metadata': 720535,
  'a kill restores deleted records': 730143,
  'both a read and its commit fail': 730156,
  'records expire while an export waits for a transaction': 900009,
  'a request is sent during the search for a responsive broker': 7100526,
  'a commit fails after its topic has been recreated': 7200958,
}
for (const [name, seed] of Object.entries(FORMER_VARIED_FAILURES)) {
  t.test(name, (t) => t.resolves(simulateCommand(seed)))
}

t.test('the advice for an incomplete selection works', async (t) => {
  for (const [seed, command] of [
    [225, 'export'],
    [234, 'export'],
    [297, 'export'],
    [503, 'resend'],
  ] as const) {
    t.ok((await simulateCommand(seed)).includes(`an incomplete ${command}`), `seed ${seed}`)
  }
})

t.test('a broker pauses while generate looks for a subject', (t) =>
  t.resolves(CommandCluster.run(1012, simulatePacedWrite)),
)
