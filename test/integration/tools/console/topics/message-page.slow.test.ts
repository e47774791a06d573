import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import type { Brokers } from '../../../../../src/tools/cluster-client/brokers.ts'
import {
  type MessagePage,
  messagePage,
  type PageQuery,
} from '../../../../../src/tools/console/topics/message-page.ts'
import {
  messageRow,
  type StoredRecord,
} from '../../../../../src/tools/record-io/display/message-row.ts'
import { recordFilter } from '../../../../../src/tools/record-io/display/record-filter.ts'
import { produceTo, startKafka } from '../../../../support/client/kafka-fixture.ts'

const NEWEST = { at: { edge: 'newest' }, direction: 'before' } as const
const OLDEST = { at: { edge: 'oldest' }, direction: 'after' } as const
const preview = (stored: StoredRecord) => messageRow(stored, 400)
const valuesOf = ({ rows }: MessagePage) => rows.map((row) => row.value.text)

type Query = Partial<PageQuery> & Pick<PageQuery, 'at' | 'direction'>
const reader =
  (brokers: Brokers, topic: string, partitions: readonly number[]) =>
  (query: Query, budget = { bytes: 64_000_000, ms: 60_000 }) =>
    messagePage(brokers, systemClock, { topic, partitions, max: 100, ...query }, preview, budget)

/** Reads all values page by page. */
async function readAll(read: ReturnType<typeof reader>, first: Query): Promise<string[]> {
  const { direction } = first
  const values: string[] = []
  let query = first
  for (;;) {
    const page = await read(query)
    const isForward = direction === 'after'
    if (isForward) values.push(...valuesOf(page))
    else values.unshift(...valuesOf(page))
    const [offsets, ends] = isForward ? [page.after, page.ends] : [page.before, page.starts]
    if (Object.keys(ends).every((each) => offsets[+each] === ends[+each])) return values
    query = { ...query, at: { offsets } }
  }
}

t.test('pages through partitions in timestamp order in both directions', async (t) => {
  const records = Array.from({ length: 500 }, (_, i) => ({
    value: `v${i}`,
    partition: i % 7 === 0 ? 1 : i % 3 === 0 ? 2 : 0,
    timestamp: 1_000_000 + i,
  }))
  const topics = { orders: { partitions: 3, records } }
  const { kafka } = await startKafka(t, { seed: { topics } })
  const read = reader(kafka.brokers, 'orders', [0, 1, 2])
  const inOrder = records.map(({ value }) => value)
  t.strictSame(await readAll(read, { ...OLDEST, max: 33 }), inOrder)
  t.strictSame(await readAll(read, { ...NEWEST, max: 33 }), inOrder)

  t.strictSame(valuesOf(await read({ ...NEWEST, max: 2 })), ['v498', 'v499'])
  const since = { at: { timeMs: 1_000_250 }, direction: 'after', max: 3 } as const
  t.strictSame(valuesOf(await read(since)), ['v250', 'v251', 'v252'])
  const middle = await read({ at: { part: 0.5 }, direction: 'after', max: 3 })
  const [first] = middle.rows
  t.ok(Math.abs(first!.timestampMs - 1_000_250) < 10, `${first!.timestampMs} is in the middle`)
  const offset = await read({ at: { offset: 10 }, direction: 'after', partitions: [1], max: 1 })
  t.strictSame(valuesOf(offset), ['v70'])
})

t.test('a filtered scan stops at its budget and resumes from there', async (t) => {
  const records = Array.from({ length: 3000 }, (_, i) => ({
    value: { n: i, text: 'x'.repeat(1000) },
    partition: 0,
  }))
  const { kafka } = await startKafka(t, { seed: { topics: { orders: { records } } } })
  const read = reader(kafka.brokers, 'orders', [0])
  const filter = recordFilter([{ place: 'json', name: 'n', operator: 'is', text: '2900' }])
  const smallBudget = { bytes: 1024 * 1024, ms: 60_000 }
  const page = await read({ ...OLDEST, filter }, smallBudget)
  t.strictSame(page.rows, [])
  t.ok(page.after[0]! > 900 && page.after[0]! < 2000, `looked at ${page.looked.records}`)
  const search = async (query: Query) => {
    for (let requests = 1; ; requests++) {
      const { rows, before, after } = await read(query, smallBudget)
      if (rows.length > 0) return { requests, offset: rows[0]!.offset }
      query = { ...query, at: { offsets: query.direction === 'after' ? after : before } }
    }
  }
  t.match(await search({ ...OLDEST, filter, max: 1 }), { offset: 2900 })
  t.strictSame(await search({ ...NEWEST, filter, max: 1 }), { offset: 2900, requests: 1 })
})

t.test('reports transaction states and optionally includes markers', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} } } })
  const client = new Kafka(broker.clients.kafkajs())
  const begin = async (transactionalId: string) => {
    const producer = client.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    t.teardown(() => producer.disconnect())
    const transaction = await producer.transaction()
    const messages = [{ value: transactionalId }]
    await transaction.send({ topic: 'orders', messages })
    return transaction
  }
  await (await begin('one')).commit()
  await (await begin('two')).abort()
  const open = await begin('three')
  await (await begin('four')).commit()
  await (await begin('five')).abort()
  const read = reader(kafka.brokers, 'orders', [0])
  const states = ({ rows }: MessagePage) =>
    rows.map((row) => [row.value.text, row.transaction ?? row.control])
  const expected = [
    ['one', 'committed'],
    ['two', 'aborted'],
    ['three', 'open'],
    ['four', 'committed'],
    ['five', 'aborted'],
  ]
  t.strictSame(states(await read(OLDEST)), expected)
  t.strictSame(states(await read(NEWEST)), expected)
  const markers = (await read({ ...OLDEST, withControl: true })).rows.filter((row) => row.control)
  t.strictSame(
    markers.map(({ offset, control }) => [offset, control]),
    [
      [1, 'COMMIT'],
      [3, 'ABORT'],
      [6, 'COMMIT'],
      [8, 'ABORT'],
    ],
  )
  await open.abort()
})

t.test('skips compaction gaps in both directions', async (t) => {
  const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0, 'segment.ms': 1 }
  const records = Array.from({ length: 4000 }, (_, i) => ({ key: i < 20 ? `${i}` : 'k', value: i }))
  const { kafka } = await startKafka(t, {
    seed: { topics: { states: { configs } } },
    config: { 'log.cleaner.backoff.ms': '100' },
  })
  await produceTo(kafka, 'states', records)
  await new Promise((resolve) => setTimeout(resolve, 10))
  await produceTo(kafka, 'states', [{ key: 'last', value: 'last', partition: 0 }])
  const read = reader(kafka.brokers, 'states', [0])
  const expected = [...Array.from({ length: 20 }, (_, i) => `${i}`), '3999', 'last']
  let values: string[] = []
  while (values.length !== expected.length) {
    await new Promise((resolve) => setTimeout(resolve, 100))
    values = await readAll(read, { ...OLDEST, max: 1000 })
  }
  t.strictSame(values, expected)
  t.strictSame(await readAll(read, { ...NEWEST, max: 3 }), expected)
})

t.test('truncates large values and reads them individually when paging backwards', async (t) => {
  const configs = { 'max.message.bytes': 20_000_000 }
  const { kafka } = await startKafka(t, { seed: { topics: { files: { configs } } } })
  for (const letter of 'abc') {
    await produceTo(kafka, 'files', [{ value: letter.repeat(8_000_000), partition: 0 }])
  }
  const read = reader(kafka.brokers, 'files', [0])
  for (const query of [OLDEST, NEWEST]) {
    const { rows } = await read(query)
    t.strictSame(
      rows.map(({ value }) => [value.text.length, value.text[0], value.length]),
      [...'abc'].map((letter) => [400, letter, 8_000_000]),
    )
  }
})

t.test('a page omits the untested records that the next page scans again', async (t) => {
  const records = [0, 1, 0, 1].map((partition, i) => ({ value: `v${i}`, partition }))
  const { kafka } = await startKafka(t, { seed: { topics: { a: { partitions: 2, records } } } })
  const read = reader(kafka.brokers, 'a', [0, 1])
  for (const start of [OLDEST, NEWEST]) {
    const { untested } = await read({
      ...start,
      max: 2,
      filter: () => true,
      decode: async (all) => all.map(() => ({})),
      findObstacle: () => 'truncated',
    })
    t.equal(untested!.matched, 2, start.direction)
  }
})
