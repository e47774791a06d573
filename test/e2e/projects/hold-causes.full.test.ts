// @timeout 900

// The changes of a project file that hold a topic.
import { t } from '#tap'
import { Machine } from './machine.ts'
import {
  A,
  awaitRetention,
  COMPACT,
  CONFIRM,
  countRecords,
  hold,
  KEEP,
  project,
  writeOldRecords,
  YEAR,
} from './retention-project.ts'

const CHANGES: readonly (readonly [before: string, after: string, cause: string])[] = [
  [project(KEEP), project(''), 'log.retention.ms has changed from -1 to 604800000'],
  [project(KEEP), project('log.retention.minutes: 60'), 'log.retention.ms .* -1 to 3600000'],
  [project(KEEP), project(KEEP, 'retention.ms: 1000'), 'the topic config retention.ms'],
  [project(KEEP), project(`${KEEP}, log.retention.bytes: 0`), 'log.retention.bytes'],
  [project(KEEP), project(KEEP, COMPACT), 'the topic config cleanup.policy'],
  [
    project('log.cleanup.policy: compact, log.cleaner.enable: false'),
    project(''),
    'log.cleanup.policy',
  ],
  [project('log.cleaner.enable: false', COMPACT), project('', COMPACT), 'log.cleaner.enable'],
  [
    project(`log.cleaner.min.compaction.lag.ms: ${YEAR}`, COMPACT),
    project('', COMPACT),
    'log.cleaner.min.compaction.lag.ms',
  ],
  [project(KEEP, '', 'brokers: 2'), project('', '', 'brokers: 2'), 'log.retention.ms'],
  [project(KEEP, '', 'users: { a: b }'), project('', '', 'users: { a: b }'), 'log.retention.ms'],
]

for (const [before, after, cause] of CHANGES) {
  t.test(
    `up holds a topic, also after a kill, until its earlier value returns: ${cause}`,
    async (t) => {
      await using machine = new Machine(t, { [A]: before })
      await machine.run('a', 'up')
      await writeOldRecords(machine, 10)
      machine.write({ [A]: after })
      t.match(await machine.run('a', 'up'), hold(cause))
      await machine.killBrokers()
      t.match(await machine.run('a', 'up'), hold(cause))
      await awaitRetention(machine)
      machine.write({ [A]: before })
      const { exitCode, stderr } = await machine.run('a', 'up')
      t.equal(exitCode, 0)
      t.notMatch(stderr, CONFIRM)
      t.equal(await countRecords(machine), 2)
    },
  )
}
