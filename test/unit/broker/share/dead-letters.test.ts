import { t } from '#tap'
import { DeadLetterQueue } from '../../../../src/broker/share/dead-letter-queue.ts'
import type { DeadLetters } from '../../../../src/broker/share/dead-letter-records.ts'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.ts'
import { RecordState } from '../../../../src/broker/share/run-list.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { DataPlane } from '../../../support/broker/data-plane-fixture.ts'
import { until } from '../../../support/until.ts'
import { acks, acquire, batchesFrom, SETTINGS, shareFixture } from './share-fixture.ts'

const { ACCEPT, REJECT } = AcknowledgeType
const { ACKNOWLEDGED, ARCHIVED, ARCHIVING } = RecordState
const settings = { ...SETTINGS, deadLetterTopic: 'dlq.topic' }

t.test('without a dead-letter topic, the state ARCHIVING is never written', async (t) => {
  const fixture = await shareFixture()
  acquire(fixture, 'a', batchesFrom(0, 1))
  await fixture.partition.acknowledge('a', acks(0, 0, REJECT))
  assertMatch(t, fixture.persister.writes, [{ stateBatches: [{ deliveryState: ARCHIVED }] }])
})

t.test('the next leader writes the dead letters that a stopped broker did not', async (t) => {
  const first = await shareFixture({ settings, writeDeadLetters: async () => false })
  const { persister } = first
  acquire(first, 'a', batchesFrom(0, 2))
  await first.partition.acknowledge('a', acks(0, 1, REJECT, ACCEPT))
  const states = () =>
    persister.writes.map(({ stateBatches }) => stateBatches.map((each) => each.deliveryState))
  t.strictSame(states(), [[ARCHIVING, ACKNOWLEDGED]])
  t.equal(first.partition.startOffset, 0)

  const written: DeadLetters[] = []
  const writeDeadLetters = async (ranges: readonly DeadLetters[]) => written.push(...ranges) > 0
  const { partition } = await shareFixture({ settings, persister, writeDeadLetters })
  await until(async () => partition.startOffset === 2, 'the record to be archived')
  assertMatch(t, written, [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1, isRejected: true }])
  t.strictSame(states(), [[ARCHIVING, ACKNOWLEDGED], [ARCHIVED]])
})

t.test('a write that a shutdown interrupts is unfinished, unlike one that fails', async (t) => {
  const plane = await DataPlane.start(t)
  plane.createTopic('dlq.remote', 1, { 'errors.deadletterqueue.group.enable': 'true' }, 2)
  let attempts = 0
  const queue = new DeadLetterQueue({
    ...plane,
    brokers: { to: () => void attempts++ },
    controller: { request: () => Promise.reject(new Error('unexpected controller request')) },
  })
  const source = { groupId: 'g', topic: 'jobs', partition: 0, replica: undefined }
  const ranges = [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1, isRejected: true }]
  t.equal(await queue.write('dlq.missing', source, ranges), true)

  const interrupted = queue.write('dlq.remote', source, ranges)
  await until(() => attempts > 0, 'an attempt to reach the leader')
  queue.close()
  plane.clock.advance(1000)
  t.equal(await interrupted, false)
})
