import { t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { Admin } from '../../../../../src/tools/admin/admin.ts'
import { messagePage } from '../../../../../src/tools/console/topics/message-page.ts'
import { topicDetail, topicsOverview } from '../../../../../src/tools/console/topics/topic-views.ts'
import { displayBytes } from '../../../../../src/tools/record-io/display/display-bytes.ts'
import { exportedLine } from '../../../../../src/tools/record-io/display/export-lines.ts'
import { parseJsonLines } from '../../../../../src/tools/record-io/json/json-lines.ts'
import { PackedRecords } from '../../../../../src/tools/record-io/write/packed-records.ts'
import {
  produceRecords,
  writeAll,
} from '../../../../../src/tools/record-io/write/produce-records.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import {
  produceTo,
  readTopic,
  startKafka,
  startKafkaCluster,
} from '../../../../support/client/kafka-fixture.ts'

t.test('describes and alters topics', async (t) => {
  const { kafka } = await startKafkaCluster(t, { brokers: 2 })
  const { brokers } = kafka
  const admin = new Admin(() => brokers)
  const configs = new Map([['retention.ms', '1000000']])
  await admin.createTopics([{ name: 'orders', partitions: 2, replicationFactor: 2, configs }])
  await produceTo(kafka, 'orders', [{ value: 'a' }, { value: 'b' }, { value: 'c' }])
  const { total, topics } = await topicsOverview(brokers, 'ORD')
  t.equal(total, 1)
  assertMatch(t, topics, [
    { name: 'orders', partitions: 2, replicas: 2, messages: 3, isInternal: false },
  ])
  t.ok(topics[0]!.bytes > 2 * 61, 'two batches')

  await admin.createPartitions('orders', 3)
  await admin.setTopicConfigs('orders', new Map([['segment.bytes', '1048576']]), ['retention.ms'])
  await admin.purge('orders', [0, 1])
  const detail = await topicDetail(brokers, 'orders')
  t.strictSame(
    detail.partitions.map(({ start, end }) => end - start),
    [0, 0, 0],
  )
  const config = (name: string) => detail.configs.find((each) => each.name === name)
  t.match(config('segment.bytes'), { value: '1048576', source: 'DYNAMIC_TOPIC_CONFIG' })
  t.match(config('retention.ms'), { source: 'DEFAULT_CONFIG', documentation: /./ })
  await t.rejects(topicDetail(brokers, 'nothing'), { message: 'there is no topic nothing' })
})

t.test('detects the format of bytes and truncates at character boundaries', async (t) => {
  const display = (bytes: Buffer | string | null, max = 100) => {
    const { kind, text } = displayBytes(typeof bytes === 'string' ? Buffer.from(bytes) : bytes, max)
    return [kind, text]
  }
  t.strictSame(display(null), ['none', ''])
  t.strictSame(display(''), ['text', ''])
  t.strictSame(display('{"a":1}\n'), ['json', '{"a":1}\n'])
  t.strictSame(display('{a}'), ['text', '{a}'])
  t.strictSame(display(`{"a":"${'x'.repeat(200)}"}`, 4), ['json', '{"a"'])
  t.strictSame(display('12'), ['text', '12'])
  t.strictSame(display('a😀', 3), ['text', 'a'])
  t.strictSame(display(Buffer.of(0, 0, 0, 1, 2)), ['bytes', 'AAAAAQI='])
  t.strictSame(display(Buffer.of(0xff, 0xfe), 1), ['bytes', '/w=='])
  t.strictSame(display('\u001b[31mred'), ['text', '\u001b[31mred'])
})

t.test('export and import preserve records byte for byte', async (t) => {
  const { kafka } = await startKafka(t, { seed: { topics: { from: {}, to: {} } } })
  const { brokers } = kafka
  const records = [
    { key: 'a\nb', value: '{"id":1,"of":["x"]}', headers: { trace: 'é', none: null } },
    { key: null, value: null },
    { key: { base64: '/w==' }, value: '{ "spaced": 1 }' },
    { value: '{"id":9007199254740993}' },
    { value: '{"base64":"eA=="}' },
    { value: '', headers: [1, 2].map((n) => ({ name: 'twice', value: `${n}` })) },
  ].map((record, i) => ({ ...record, timestamp: 1000 + i }))
  await produceRecords(brokers, { name: 'from', partitions: 1 }, records, () => 0)
  const lines = async (topic: string) => {
    const query = { topic, partitions: [0], max: 100, at: { offset: 0 }, direction: 'after' }
    const page = await messagePage(brokers, systemClock, query as never, (stored) => {
      const { offset, timestamp: timestampMs } = stored.record
      return { offset, timestampMs, ...exportedLine(stored) }
    })
    return page.rows.map(({ line }) => line)
  }
  const exported = await lines('from')
  assertMatch(t, JSON.parse(exported[0]!), { key: 'a\nb', value: { id: 1, of: ['x'] } })
  const parse = (lines: string, firstLine = 1) =>
    parseJsonLines({ lines, firstLine }, () => 'to').map(({ record }) => record)
  const packed = PackedRecords.of(parse(exported.join('\r\n')))
  const produced = await writeAll(brokers, { name: 'to', partitions: 1 }, packed, {
    nowMs: () => 0,
  })
  t.strictSame(produced, [{ partition: 0, offset: 0, count: 6 }])
  t.strictSame(await lines('to'), exported)

  const printed = JSON.stringify((await readTopic(kafka, 'from'))[2])
  assertMatch(t, parse(printed), [{ key: Buffer.of(0xff), timestamp: 1002 }])
  t.throws(() => parse('{"value":1}\n{"valeu":1}', 7), { message: /^line 8: .*valeu/ })
})
