import { join } from 'node:path'
import { t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { binaryInteger } from '../../../../../src/tools/record-io/write/dead-letter-headers.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { contentsOf, send, springHeaders } from '../../../../support/clients/dead-letters.ts'
import { WITHOUT_NOTES } from '../../../../support/stderr.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

/** Runs a command, and returns its notices and output. */
async function run(broker: RunningBroker, command: string, ...args: string[]): Promise<string[]> {
  const output: string[] = []
  const print = (line: string) => void output.push(line)
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const lines = await runCommand(command, args, environment, print, {
    ...WITHOUT_NOTES,
    write: async () => {},
    notify: print,
  })
  return [...output, ...lines]
}

const resend = (broker: RunningBroker, ...args: string[]) => run(broker, 'resend', 'dlt', ...args)

t.test('a resend and an import by key write the same records as kafkajs', async (t) => {
  const seven = { partitions: 7 }
  const topics = { dlt: {}, expected: seven, resent: seven, imported: seven }
  await using broker = await startBroker({ seed: { topics } })
  const messages = Array.from({ length: 60 }, (_, i) => ({
    key: i % 2 === 0 ? `d${i}` : Buffer.alloc(i, 0xff - i),
    value: [null, '', '{ "n": 1.0 }', Buffer.from([0, 0xff, i])][i % 4]!,
    headers: { ...springHeaders('orders', 200), repeated: ['a', 'b'] },
    timestamp: String(Date.now() - 60_000),
  }))
  for (const topic of ['dlt', 'expected']) await send(broker, topic, messages)
  const expected = await contentsOf(broker, 'expected')
  t.equal(new Set(expected.map(({ partition }) => partition)).size, 7)

  t.strictSame(await resend(broker, '--to', 'resent', '--dry-run'), ['would resend 60 to resent'])
  t.strictSame(await resend(broker, '--to', 'resent'), ['resent 60 to resent'])
  t.strictSame(await contentsOf(broker, 'resent'), expected)
  const [first] = await broker.topic('resent').records()
  t.ok(first!.timestampMs > Number(messages.at(-1)!.timestamp))

  const file = join(temporaryDirectory(t), 'dlt.jsonl')
  await run(broker, 'export', 'dlt', file)
  const output = await run(broker, 'import', 'imported', file, '--partition-by-key', '--json')
  t.strictSame(JSON.parse(output.join('')), { imported: 60, warnings: [] })
  t.strictSame(await contentsOf(broker, 'imported'), expected)
})

t.test('records without a key are distributed round-robin, whatever their offsets', async (t) => {
  const records = ['x', 'a1', 'x', 'a2', 'x', 'a3', 'x', 'a4'].map((value) => ({ value }))
  const topics = { dlt: { records }, orders: { partitions: 2 } }
  await using broker = await startBroker({ seed: { topics } })
  await resend(broker, '--to', 'orders', '--search', 'a')
  const resent = await broker.topic('orders').records()
  t.strictSame(resent.map(({ value, partition }) => `${value} ${partition}`).sort(), [
    'a1 0',
    'a2 1',
    'a3 0',
    'a4 1',
  ])
})

t.test('records return to their original topics, or none is written', async (t) => {
  const topics = { dlt: {}, orders: { partitions: 3 }, rides: {} }
  await using broker = await startBroker({ seed: { topics } })
  await send(broker, 'dlt', [
    { key: 'd3', value: 'retry', headers: springHeaders('orders', 0) },
    { key: 'b', value: 'retry', headers: { '__connect.errors.topic': ['earlier', 'rides'] } },
    { key: 'c', value: 'other', headers: springHeaders('deleted', 0) },
    { key: 'd', value: 'other' },
  ])
  await t.rejects(resend(broker), /offset 3 of dlt-0 has no header.*--to TOPIC/)
  await t.rejects(resend(broker, '--max', '3'), /there is no topic deleted/)
  assertMatch(t, await resend(broker, '--search', 'retry'), [
    'resent 1 to orders',
    'resent 1 to rides',
  ])
  assertMatch(t, await broker.topic('orders').records(), [{ key: 'd3', partition: 0 }])
  assertMatch(t, await broker.topic('rides').records(), [{ key: 'b' }])
})

t.test('a key selects the partition only if the original one does not apply', async (t) => {
  const three = { partitions: 3 }
  await using broker = await startBroker({
    seed: { topics: { dlt: {}, orders: three, other: three } },
  })
  // The Java client's hash selects partition 2 for this key.
  const messages = [0, 1, 3].map((partition) => ({
    key: 'd3',
    value: `from ${partition}`,
    headers: springHeaders('orders', partition),
  }))
  await send(broker, 'dlt', messages)
  const placesIn = async (topic: string) =>
    (await broker.topic(topic).records()).map(({ value, partition }) => `${value} to ${partition}`)
  const [warning, ...result] = await resend(broker)
  t.match(warning, /original partition of 1 record does not exist/)
  t.strictSame(result, ['resent 3 to orders'])
  t.strictSame(await placesIn('orders'), ['from 0 to 0', 'from 1 to 1', 'from 3 to 2'])
  await resend(broker, '--to', 'other')
  t.strictSame(await placesIn('other'), ['from 0 to 2', 'from 1 to 2', 'from 3 to 2'])
})

t.test('decimal text in a Spring header is not read as a binary integer', async (t) => {
  const key = 'kafka_dlt-original-offset'
  t.equal(binaryInteger({ key, value: Buffer.from('12345678') }), undefined)
  t.equal(binaryInteger({ key, value: Buffer.alloc(8, 0xff) }), -1n)
})

t.test('a record without a key returns to its original partition', async (t) => {
  await using broker = await startBroker({
    seed: { topics: { dlt: {}, orders: { partitions: 7 } } },
  })
  const messages = [5, 3].map((partition) => ({
    value: `${partition}`,
    headers: springHeaders('orders', partition),
  }))
  await send(broker, 'dlt', messages)
  await resend(broker)
  const records = await broker.topic('orders').records()
  t.strictSame(
    records.map(({ partition, value }) => `${value} in ${partition}`),
    ['3 in 3', '5 in 5'],
  )
})

t.test('the headers of Kafka Streams take precedence over older ones', async (t) => {
  await using broker = await startBroker({
    seed: { topics: { dlt: {}, orders: { partitions: 7 } } },
  })
  const streams = { '__streams.errors.topic': 'orders', '__streams.errors.partition': '5' }
  await send(broker, 'dlt', [
    { value: 'a', headers: streams },
    { value: 'b', headers: { ...springHeaders('older', 1), ...streams } },
  ])
  t.strictSame(await resend(broker), ['resent 2 to orders'])
  assertMatch(t, await broker.topic('orders').records(), [{ partition: 5 }, { partition: 5 }])
})

t.test("a share group's dead letter without a copy is read from its original offset", async (t) => {
  const records = Array.from({ length: 1500 }, (_, i) => ({
    key: `k${i}`,
    value: `v${i}`,
    headers: { trace: `${i}` },
  }))
  await using broker = await startBroker({
    seed: { topics: { dlt: {}, copy: {}, orders: { records } } },
  })
  const letter = (offset: number, value: string | null = null) => ({
    value,
    headers: {
      '__dlq.errors.topic': 'orders',
      '__dlq.errors.partition': '0',
      '__dlq.errors.offset': `${offset}`,
    },
  })
  await send(broker, 'dlt', [
    letter(9000),
    letter(1400),
    letter(3),
    letter(3),
    letter(9000, 'copied'),
  ])
  await t.rejects(
    resend(broker),
    /offset 0 of dlt-0 has only headers.*offset 9000 of orders-0.*later records/,
  )
  assertMatch(t, await resend(broker, '--from=1', '--to=copy'), [
    /For 3 .*only headers/,
    'resent 4 to copy',
  ])
  const resent = await broker.topic('copy').records()
  t.strictSame(
    resent.map(({ key, value }) => `${key} ${value}`),
    ['k1400 v1400', 'k3 v3', 'k3 v3', 'null copied'],
  )
  t.match(JSON.stringify(resent[0]!.headers), /trace.*__dlq/)
  t.strictSame(await resend(broker, '--from=4'), ['resent 1 to orders'])
})

t.test("the attempts of Spring's retry topics cause a warning", async (t) => {
  await using broker = await startBroker({ seed: { topics: { dlt: {}, orders: {} } } })
  const headers = { ...springHeaders('orders', 0), 'retry_topic-attempts': Buffer.of(0, 0, 0, 4) }
  await send(broker, 'dlt', [{ value: 'a', headers }])
  assertMatch(t, await resend(broker), [/Spring may not retry them/, 'resent 1 to orders'])
})

t.test('a dead letter whose original is gone can be copied to another topic', async (t) => {
  const records = ['orders', 'deleted'].map((topic) => ({
    value: null,
    headers: {
      '__dlq.errors.topic': topic,
      '__dlq.errors.partition': '0',
      '__dlq.errors.offset': '9',
    },
  }))
  await using broker = await startBroker({
    seed: { topics: { dlt: { records }, archive: {}, orders: {} } },
  })
  assertMatch(t, await resend(broker, '--to=archive'), [
    /For 2 .*no longer exists/,
    'resent 2 to archive',
  ])
  await t.rejects(resend(broker, '--to=orders'), /offset 9 of orders-0, no longer exists/)
})
