import { t } from '#tap'
import { simulateStorage } from './simulation.ts'

const EXPECTED_EVENTS = [
  'aborted records read',
  'crash during recovery',
  'delete records',
  'delete topic',
  'disk failure',
  'kill',
  'power loss',
  'read overtaken by retention',
  'records compacted',
  'region of a removed segment read',
  'region read',
  'region truncated',
  'retention',
  'truncate fully',
  'truncated',
  'Truncated log at an incomplete batch',
  'Truncated log at an incomplete segment',
  'unflushed records lost',
]

t.test('logs match their model under random operations and crashes', async (t) => {
  const { failures, events } = await simulateStorage(1, 60)
  t.strictSame(failures, [])
  t.strictSame(
    EXPECTED_EVENTS.filter((event) => !events.has(event)),
    [],
    'the seeds cover every kind of event',
  )
})

for (const platform of ['windows', 'macos'] as const) {
  t.test(`logs match their model on the file system of ${platform}`, async (t) => {
    const { failures, events } = await simulateStorage(1, 15, platform)
    t.strictSame(failures, [])
    const expected = ['delete topic', 'power loss', 'records compacted', 'retention', 'truncated']
    t.strictSame(
      expected.filter((event) => !events.has(event)),
      [],
    )
  })
}

t.test('a transaction stays complete after compaction has removed its marker', async (t) => {
  for (const seed of [200_693, 200_801, 201_839]) {
    t.strictSame((await simulateStorage(seed, seed, 'linux', false)).failures, [])
  }
})
