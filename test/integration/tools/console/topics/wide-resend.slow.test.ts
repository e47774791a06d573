// The console's resend of a topic with many partitions.
import { t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { queryOf } from '../../../../../src/tools/console/topics/page-query.ts'
import { selectForResend } from '../../../../../src/tools/console/topics/resend.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { startKafka } from '../../../../support/client/kafka-fixture.ts'

const PARTITIONS = 300
/** More than a page reads of each partition. */
const RECORDS_PER_PARTITION = 25

const records = Array.from({ length: PARTITIONS * RECORDS_PER_PARTITION }, (_, i) => ({
  partition: i % PARTITIONS,
  value: i < PARTITIONS ? 'first' : 'later',
}))
const { broker, kafka } = await startKafka(t, {
  seed: { topics: { wide: { partitions: PARTITIONS, records } } },
})
const schemas = () => Promise.reject(new Error('No record has a schema'))
const context = { brokers: () => kafka.brokers, schemas, logger: silentLogger }
const { topicId } = await kafka.brokers.requireTopic('wide')

async function preview(selection: object, until?: Record<number, number>, signal?: AbortSignal) {
  const request = { ...selection, at: { edge: 'oldest' }, direction: 'after' } as const
  const query = { ...(await queryOf(context, 'wide', request)), topicId, until }
  return (await selectForResend(context as never, query, signal ?? new AbortController().signal))
    .preview
}

t.test('the partitions are read once, and share their requests', async (t) => {
  const after = broker.journal.lastNumber
  t.equal((await preview({})).count, records.length)
  const requests = broker.journal.entries({ after }).length
  t.ok(requests < 20, `${requests} requests`)
})

t.test('the selection has its filter and its bounds', async (t) => {
  const conditions = [{ place: 'value', operator: 'contains', text: 'first' }]
  t.equal((await preview({ conditions })).count, PARTITIONS)
  const until = { 0: 10, 7: 1000, 299: 2 }
  t.match(await preview({ floor: { 0: 4, 299: 5 } }, until), { count: 6 + 25, until })
  await t.rejects(preview({}, undefined, AbortSignal.abort()), { message: /cancelled/ })
})

t.test('a listed record that no longer exists causes a warning', async (t) => {
  const listed = (offsets: string) => preview({ only: { topicId, offsets: { 3: offsets } } })
  t.strictSame((await listed('0,24')).warnings, [])
  assertMatch(t, await listed('0,25'), { count: 1, warnings: [/lacks keys of wide/] })
})
