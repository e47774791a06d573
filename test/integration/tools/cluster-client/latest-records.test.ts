import { t } from '#tap'
import { Admin } from '../../../../src/tools/admin/admin.ts'
import { LatestRecords } from '../../../../src/tools/cluster-client/consumer/latest-records.ts'
import { TopicReader } from '../../../../src/tools/cluster-client/consumer/topic-reader.ts'
import { startKafka } from '../../../support/client/kafka-fixture.ts'

t.test('the limit counts keys, and not records', async (t) => {
  const latest = new LatestRecords('t', 2, 'Select less')
  const add = (key: string, offset: number) => {
    const record = {
      key: Buffer.from(key),
      value: Buffer.of(),
      headers: [],
      timestamp: 0,
      sequence: -1,
    }
    latest.add(0, { ...record, offset })
  }
  for (const [offset, key] of [...'abba'].entries()) add(key, offset)
  t.strictSame([...latest.offsets()], [[0, [2, 3]]])
  t.throws(() => add('c', 4), /limit of 2 keys or 128 MiB. Select less/)
})

t.test('a restricted read reports the records that are gone', async (t) => {
  const records = [...'abcd'].map((value) => ({ value }))
  const { kafka } = await startKafka(t, { seed: { topics: { t: { records } } } })
  const warnings: string[] = []
  const reader = await TopicReader.open(kafka.brokers, {
    topic: 't',
    partition: 0,
    isolation: 'read_committed',
    onDamage: () => 'skip',
    warn: (warning) => warnings.push(warning),
  })
  reader.restrictTo(new Map([[0, [0, 1, 3]]]))
  await new Admin(() => kafka.brokers).deleteRecords('t', 0, 2)
  const offsets: number[] = []
  const range = { topic: 't', partition: 0, from: 1, to: 4 }
  await reader.read(range, (_batch, _at, { offset }) => offsets.push(offset) > 0)
  t.strictSame(offsets, [3])
  t.match(warnings.at(-1), /t-0 has lost 1 selected record during the read/)
})
