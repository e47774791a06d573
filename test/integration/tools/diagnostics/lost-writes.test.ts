// The diagnosis reports exactly the acknowledged batches that a partition has discarded with other records, and
// the rejected records that their topic has not received since.

import { type Test, t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { systemClock } from '../../../../src/env/time/clock.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import { isOpen } from '../../../../src/tools/diagnostics/diagnosis/evidence/history-view.ts'
import type { Problem } from '../../../../src/tools/diagnostics/diagnosis/report/problems.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, Fixture } from '../../../support/broker-fixture.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { until } from '../../../support/until.ts'
import { historyOf } from './scripted-client.ts'

/** Longer than the time for which a client may still be retrying. */
const QUIET_MS = 6000
const topics = {
  orders: { partitions: 2 },
  zipped: { configs: { 'compression.type': 'gzip' } },
  stamped: { configs: { 'message.timestamp.type': 'LogAppendTime' } },
}

interface Write {
  readonly topic?: string
  readonly partition?: number
  readonly transactionalId?: string
  readonly [batchField: string]: unknown
}

/** Converts `KEY:VALUE`, in which `-` is null. */
function recordOf(text: string) {
  const [key, value] = text.split(':').map((each) => (each === '-' ? null : Buffer.from(each)))
  return { key: key!, value: value! }
}

/** The history cannot order the events of one millisecond. */
async function nextMillisecond(): Promise<void> {
  const nowMs = systemClock.monotonicMs()
  await until(() => systemClock.monotonicMs() > nowMs)
}

async function setUp(t: Test) {
  const fixture = await Fixture.start(t, { seed: { topics } })
  const { broker } = fixture
  let client = fixture.client('shop')
  /** Returns the partition's response, or undefined after a disconnect. */
  const write = async (records: readonly string[], options: Write = {}) => {
    const { topic = 'orders', partition = 0, transactionalId = null, ...fields } = options
    const batch = buildBatch({ timestamp: Date.now(), records: records.map(recordOf), ...fields })
    const topicData = [{ name: topic, partitionData: [{ index: partition, records: batch }] }]
    const body = { transactionalId, acks: -1, timeoutMs: 10_000, topicData }
    const outcome = await client.send('Produce', 12, body)
    if (outcome.kind === 'response')
      return (outcome.body as Body).responses[0].partitionResponses[0]
    client = fixture.client('shop')
    return undefined
  }
  const reject = async (records: readonly string[], options: Write = {}) => {
    broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER').once()
    await write(records, options)
  }
  const find = async (rule: string, laterMs = 0): Promise<readonly Problem[]> => {
    const { problems, notes } = await diagnoseLater(broker, laterMs)
    return [...problems, ...notes].filter((each) => each.rule === rule)
  }
  return { fixture, broker, write, reject, find }
}

const first = (producerId: number) => ({ producerId, producerEpoch: 0, baseSequence: 0 })

t.test(
  'a discarded batch with other records is a problem with an unchanged response',
  async (t) => {
    const { broker, write, find } = await setUp(t)
    await write(['a:secret', 'b:2'], first(1))
    t.match(await write(['a:private', 'b:2'], first(1)), { errorCode: 0, baseOffset: 0 })
    const problems = await find('discarded-write')
    assertMatch(t, problems, [
      {
        id: 'discarded-write:topic:orders',
        tone: 'warn',
        remedy: /new producer/,
        findings: [{ clientId: 'shop', text: /2 records for `orders-0` from client shop/ }],
      },
    ])
    t.notMatch(JSON.stringify(problems), /secret|private/)
    t.match(await broker.report(), /2 records for `orders-0` from client shop.*new producer/)
    t.strictSame(await find('discarded-write', 11 * 60_000), [], 'it expires')
    await broker.reset()
    t.strictSame(await find('discarded-write'), [], 'a reset clears it')
  },
)

t.test('generated retries and reused sequence numbers are counted exactly', async (t) => {
  const { broker, write, find } = await setUp(t)
  const random = seededRandom(1)
  const pick = <T>(all: readonly T[]): T => all[random.int(all.length)]!
  const field = (): string => pick(['a', 'b', '', '-'])
  const lost = { orders: 0, zipped: 0 }
  for (let producerId = 1; producerId <= 60; producerId++) {
    const topic = pick(['orders', 'zipped'] as const)
    const attempt = () => ({
      ...first(producerId),
      topic,
      compression: random.int(3),
      timestamp: Date.now() - random.int(1000),
    })
    const original = Array.from({ length: 1 + random.int(3) }, () => `${field()}:${field()}`)
    await write(original, attempt())
    const second = original.map((each) => (random.int(4) === 0 ? `${field()}:${field()}` : each))
    const isAnswered = random.int(4) > 0
    if (!isAnswered) broker.faults.disconnect('Produce', 'after').once()
    await write(second, attempt())
    if (isAnswered && random.int(2) === 0) await write(second, attempt())
    if (isAnswered && second.join() !== original.join()) lost[topic] += second.length
  }
  assertMatch(
    t,
    await find('discarded-write'),
    Object.entries(lost).map(([name, count]) => ({
      name,
      findings: [{ text: new RegExp(` ${count} records for`) }],
    })),
  )
})

t.test('neither rule fires an injected read fault', async (t) => {
  const { broker, write, reject, find } = await setUp(t)
  await write(['a:1'], first(1))
  await reject(['b:2'])
  const fault = broker.faults.ioError({ operation: 'read' })
  await write(['a:1'], first(1))
  await find('write-not-repeated', QUIET_MS)
  t.equal(fault.hits, 0)
  await fault.stop()
  t.match(await write(['c:3']), { errorCode: 0 })
})

t.test('nothing is reported if the original has been deleted', async (t) => {
  const { fixture, write, find } = await setUp(t)
  await write(['a:1', 'b:2'], first(1))
  await fixture.client().request('DeleteRecords', 2, {
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 1 }] }],
    timeoutMs: 10_000,
  })
  t.match(await write(['a:3', 'b:4'], first(1)), { errorCode: 0, baseOffset: 0 })
  t.strictSame(await find('discarded-write'), [])
})

t.test('a rejected write is a note from the end of its retries until it is repeated', async (t) => {
  const { broker, write, reject, find } = await setUp(t)
  await write(['a:secret'], { timestamp: Date.now() - 60_000 })
  const startMs = performance.now()
  await reject(['a:secret', 'b:2'])
  await reject(['a:secret', 'b:2'])
  await reject(['a:secret', 'b:2', 'c:3'])
  const sinceRejectionMs = performance.now() - startMs
  t.strictSame(await find('write-not-repeated', -sinceRejectionMs), [], 'it may still retry')
  await write(['b:2'])
  const notes = await find('write-not-repeated', QUIET_MS)
  const text = /client shop .* NOT_LEADER_OR_FOLLOWER .* not received 2 records for `orders-0`/
  assertMatch(t, notes, [{ tone: 'info', name: 'orders', findings: [{ text }] }])
  t.notMatch(JSON.stringify(notes), /secret/)
  await write(['c:3', 'd:4', 'a:secret'], { partition: 1, compression: 1 })
  t.strictSame(await find('write-not-repeated', QUIET_MS), [], 'in another batch and partition')
  await reject(['e:5'])
  await broker.reset()
  t.strictSame(await find('write-not-repeated', QUIET_MS), [], 'a reset clears it')
})

t.test('one sentence counts all missing records of a client', async (t) => {
  const { broker, write, reject, find } = await setUp(t)
  for (let i = 0; i < 10; i++) await reject([`a:${i}`])
  broker.faults.error('Produce', 'REQUEST_TIMED_OUT').once()
  await write(['b:1'], { partition: 1 })
  const text = /10 records for `orders-0` and 1 record for `orders-1`/
  assertMatch(t, await find('write-not-repeated', QUIET_MS), [{ findings: [{ text }] }])
})

t.test('a rejected write is a note as soon as its client has disconnected', async (t) => {
  const { fixture, broker, write, reject, find } = await setUp(t)
  await reject(['a:1'])
  // The rejected write's own connection is closed by the broker.
  broker.faults.disconnect('Produce', 'after').once()
  await write(['b:2'])
  await until(() => !historyOf(broker).connections.some(isOpen))
  await nextMillisecond()
  await write(['c:3'])
  fixture.disconnect()
  await until(() => !historyOf(broker).connections.some(isOpen))
  t.equal((await find('write-not-repeated')).length, 1)
  t.match(await broker.report(), /Rejected writes that were not repeated:\n.*`orders-0`/)
})

t.test('no note appears if the records are stored, or may have been', async (t) => {
  const { fixture, broker, write, reject, find } = await setUp(t)
  broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { when: 'after' }).once()
  await write(['stored:1'])
  t.strictSame(await find('write-not-repeated', QUIET_MS), [], 'an error after the append')

  await write(['attempt:1'], { timestamp: Date.now() - 1000 })
  await reject(['attempt:1'])
  t.strictSame(await find('write-not-repeated', QUIET_MS), [], 'an earlier attempt')

  const future = { topic: 'stamped', timestamp: Date.now() + 60_000 }
  await reject(['a:1'], future)
  await write(['a:1'], future)
  t.strictSame(await find('write-not-repeated', QUIET_MS), [], 'a replaced timestamp')

  await reject(['deleted:1'])
  await write(['deleted:1'])
  await write(['later:1'])
  await fixture.client().request('DeleteRecords', 2, {
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 3 }] }],
    timeoutMs: 10_000,
  })
  t.strictSame(await find('write-not-repeated', QUIET_MS), [], 'a deleted repetition')
})

for (const ends of [[], ['commit'], ['abort', 'commit'], ['init', 'commit']]) {
  t.test(`a rejected write of a transaction, followed by [${ends}]`, async (t) => {
    const { fixture, write, reject, find } = await setUp(t)
    const coordinator = fixture.client('shop')
    const transactionalId = 'shop'
    let producer = { producerId: -1, producerEpoch: -1 }
    const send = (api: 'InitProducerId' | 'EndTxn', body: object) =>
      until(async () => {
        const response = await coordinator.request(api, 5, { transactionalId, ...body })
        if (response.errorCode !== 0) return false
        producer = { producerId: response.producerId, producerEpoch: response.producerEpoch }
        return true
      })
    const init = () => send('InitProducerId', { transactionTimeoutMs: 60_000 })
    const inTransaction = () => ({ ...producer, transactionalId, transactional: true })
    await coordinator.request('FindCoordinator', 1, { key: transactionalId, keyType: 1 })
    await init()
    await nextMillisecond()
    await reject(['lost:1'], { ...inTransaction(), baseSequence: 0 })
    await nextMillisecond()
    for (const end of ends) {
      const options = { ...inTransaction(), baseSequence: 0, partition: 1 }
      await until(async () => (await write(['other:1'], options)).errorCode === 0)
      await (end === 'init' ? init() : send('EndTxn', { ...producer, committed: end === 'commit' }))
    }
    const notes = await find('write-not-repeated', QUIET_MS)
    assertMatch(t, notes, ends[0] === 'commit' ? [{ findings: [{ text: /committed/ }] }] : [])
  })
}

const numbered = (count: number): string[] => Array.from({ length: count }, (_, i) => `k:${i}`)

t.test('only the first 100 records of a batch and the last 100 batches are sought', async (t) => {
  const { broker, reject, find } = await setUp(t)
  const textOf = async () => (await find('write-not-repeated', QUIET_MS))[0]!.findings[0]!.text
  await reject(numbered(100))
  t.match(await textOf(), /not received 100 records/)
  await reject(numbered(101), { partition: 1 })
  t.match(await textOf(), /not received at least 100 records/)
  await broker.reset()
  for (const record of numbered(101)) await reject([record])
  t.match(await textOf(), /not received 100 records/)
})

t.test('a request records at most 20 rejected batches, and 1 MiB of their records', async (t) => {
  const { fixture, broker, find } = await setUp(t)
  await broker.seed({ topics: { wide: { partitions: 21 } } })
  const rejectAll = async (count: number, value: string): Promise<string> => {
    const partitionData = Array.from({ length: count }, (_, index) => ({
      index,
      records: buildBatch({ timestamp: Date.now(), records: [recordOf(`${index}:${value}`)] }),
    }))
    const client = fixture.client(`shop-${count}`)
    broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER').once()
    const topicData = [{ name: 'wide', partitionData }]
    await client.send('Produce', 12, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 10_000,
      topicData,
    })
    const [note] = await find('write-not-repeated', QUIET_MS)
    return note!.findings.find(({ clientId }) => clientId === `shop-${count}`)!.text
  }
  await rejectAll(21, 'a')
  t.equal(historyOf(broker).rejectedWrites.all.length, 20)
  t.match(
    await rejectAll(3, 'x'.repeat(600_000)),
    /1 record for `wide-0` and 1 record for `wide-1` since/,
  )
})

t.test('no note appears if the topic has more new records than a diagnosis reads', async (t) => {
  const { write, reject, find } = await setUp(t)
  await reject(['lost:1'])
  await write(numbered(10_000))
  t.equal((await find('write-not-repeated', QUIET_MS)).length, 1)
  await write(['k:last'])
  t.strictSame(await find('write-not-repeated', QUIET_MS), [])
})

t.test('the search starts at the oldest rejected write', async (t) => {
  const { write, reject, find } = await setUp(t)
  const earlier = { timestamp: Date.now() - 30_000 }
  await reject(['repeated:1'], earlier)
  await write(['repeated:1'], earlier)
  await write(numbered(150), earlier)
  await reject(['lost:1'])
  const text = /not received 1 record for/
  assertMatch(t, await find('write-not-repeated', QUIET_MS), [{ findings: [{ text }] }])
})

t.test('a client may still retry after the broker has closed its connection', async (t) => {
  const { broker, write, reject, find } = await setUp(t)
  const startMs = performance.now()
  await reject(['a:1'])
  broker.faults.disconnect('Produce', 'after').once()
  await write(['b:2'])
  await until(() => !historyOf(broker).connections.some(isOpen))
  t.strictSame(await find('write-not-repeated', startMs - performance.now()), [])
  t.equal((await find('write-not-repeated', QUIET_MS)).length, 1)
})

t.test('a corrupt batch gets no advice about retries', async (t) => {
  const { fixture, find } = await setUp(t)
  const batch = buildBatch({ timestamp: Date.now(), records: [recordOf('a:1')] })
  const crcOffset = 17
  batch[crcOffset]! ^= 1
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batch }] }]
  await fixture.client('shop').send('Produce', 12, { acks: -1, timeoutMs: 10_000, topicData })
  const notes = await find('write-not-repeated', QUIET_MS)
  assertMatch(t, notes, [{ cause: /corrupt/, remedy: /^Correct the mistake/ }])
  t.notMatch(JSON.stringify(notes), /kafkajs/)
})
