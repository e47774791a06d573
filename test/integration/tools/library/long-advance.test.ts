// A virtual clock skips the periodic checks that have no work, which must change no result.

import { type Test, t } from '#tap'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.ts'
import { type RecordView, type RunningBroker, startCluster } from '../../../../src/index.ts'
import { buildBatch } from '../../../../src/protocol/records/index.ts'
import { KAFKA_EXPIRATION } from '../../../../src/tools/embedded/options/expiration.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, Fixture } from '../../../support/broker-fixture.ts'
import { ShareMember } from '../../../support/share-member.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const minutes = (count: number): string => String(count * 60_000)

/** Everything expires within two hours, which a clock covers quickly even without skipping. */
const CONFIG = {
  'log.retention.check.interval.ms': minutes(5),
  'log.cleaner.backoff.ms': '45000',
  'offsets.retention.minutes': '47',
  'offsets.retention.check.interval.ms': minutes(3),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '25000',
  'transactional.id.expiration.ms': minutes(56),
  'transaction.remove.expired.transaction.cleanup.interval.ms': minutes(7),
  'producer.id.expiration.ms': minutes(33),
  'producer.id.expiration.check.interval.ms': minutes(2),
  'share.coordinator.cold.partition.snapshot.interval.ms': minutes(17),
  'share.coordinator.state.topic.prune.interval.ms': minutes(4),
}
const SEGMENTS = { 'segment.ms': '1000' }
const COMPACT = {
  ...SEGMENTS,
  'min.cleanable.dirty.ratio': '0.01',
  'min.compaction.lag.ms': minutes(11),
  'delete.retention.ms': minutes(26),
}
const TOPICS = {
  retained: { configs: { ...SEGMENTS, 'retention.ms': minutes(22) } },
  compacted: { configs: { ...COMPACT, 'cleanup.policy': 'compact' } },
  both: {
    configs: { ...COMPACT, 'cleanup.policy': 'compact,delete', 'retention.ms': minutes(71) },
  },
  overdue: {
    configs: {
      ...SEGMENTS,
      'cleanup.policy': 'compact',
      'min.cleanable.dirty.ratio': '1',
      'max.compaction.lag.ms': minutes(39),
    },
  },
  orders: {},
  jobs: {},
}
const SEED = {
  topics: TOPICS,
  groups: { billing: { offsets: { orders: 0 } } },
  shareGroups: { workers: { offsets: { jobs: 0 } } },
}
const INTERNAL = ['__consumer_offsets', '__transaction_state', '__share_group_state']
const COMPLETE_ABORT_OFFSET = 3

/** Counts the timers of all virtual clocks, and optionally disables skipping. */
function countRuns(t: Test, skips = true): () => number {
  const { prototype } = VirtualClock
  const { runNext, skipIdleChecks } = prototype
  let runs = 0
  prototype.runNext = function () {
    runs++
    return runNext.call(this)
  }
  if (!skips) prototype.skipIdleChecks = () => {}
  t.teardown(() => void Object.assign(prototype, { runNext, skipIdleChecks }))
  return () => runs
}

async function writeKeys(broker: RunningBroker): Promise<void> {
  for (const [key, value] of [
    ['a', 'old'],
    ['b', 'deleted'],
    ['a', 'new'],
    ['b', null],
    ['c', 'last'],
  ]) {
    for (const name of ['retained', 'compacted', 'both', 'overdue'])
      await broker.topic(name).produce({ key, value })
    await broker.clock.advance('2s')
  }
}

async function leaveTransactionOpen(fixture: Fixture): Promise<void> {
  const { producerId, producerEpoch } = await fixture.initTransactions('shop')
  const records = buildBatch({
    timestamp: fixture.broker.clock.now(),
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true,
    records: [{ key: null, value: Buffer.from('open') }],
  })
  await fixture.client().request('Produce', 12, {
    transactionalId: 'shop',
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
  })
}

async function leaveRecordLocked(fixture: Fixture): Promise<void> {
  await fixture.broker.topic('jobs').produce('done', 'locked')
  const member = new ShareMember(fixture.client(), 'workers', 'a', ['jobs'])
  await member.join()
  await member.fetch({ maxWaitMs: 5000 })
  await member.acknowledge({ topic: 'jobs', first: 0 })
}

/** Returns the state after each step. The coordinators' records show the time of each expiration. */
async function run(t: Test, stepsMinutes: readonly number[]) {
  const fixture = await Fixture.start(t, { clock: 'virtual', config: CONFIG, seed: SEED })
  const { broker } = fixture
  const client = fixture.client()
  const startMs = broker.clock.now()
  const logOf = async (name: string) => {
    const topic = broker.topic(name)
    const records = await topic.records({ isolation: 'read_uncommitted', decode: false })
    // The clock continues while the markers of an abort are written.
    const timeOf = ({ offset, timestampMs }: RecordView) =>
      name === '__transaction_state' && offset === COMPLETE_ABORT_OFFSET
        ? 'any time'
        : timestampMs - startMs
    return {
      offsets: topic.partitions().map((each) => `${each.logStartOffset}..${each.logEndOffset}`),
      records: records.map((each) => `${each.offset} at ${timeOf(each)}`),
    }
  }
  const observe = async () => {
    const logs: Record<string, unknown> = {}
    for (const name of [...Object.keys(TOPICS), ...INTERNAL]) logs[name] = await logOf(name)
    const topics = [{ name: 'orders', partitionIndexes: [0] }]
    const described: Body = await client.request('DescribeProducers', 0, { topics })
    return {
      logs,
      groups: (await broker.groups()).toSorted(),
      transactions: (await broker.transactions()).map(({ state }) => state),
      producers: described.topics[0].partitions[0].activeProducers.length,
      shared: (await broker.shareGroup('workers').records()).map(({ state }) => state),
    }
  }
  await writeKeys(broker)
  await leaveTransactionOpen(fixture)
  await leaveRecordLocked(fixture)
  const states = [await observe()]
  for (const step of stepsMinutes) {
    await broker.clock.advance(Number(minutes(step)))
    states.push(await observe())
  }
  // Only a later cleaning removes a tombstone.
  await broker.topic('compacted').produce({ key: 'c', value: 'again' })
  await broker.clock.advance('1m')
  states.push(await observe())
  return states
}

for (const steps of [[120], [0.5, 5, 5, 1, 13, 0.5, 9, 0.5, 3, 1, 2, 7, 1, 14, 1, 8, 1, 4, 43.5]]) {
  t.test(
    `two hours in ${steps.length} steps have the same results as without skipping`,
    async (t) => {
      const results: { states: Awaited<ReturnType<typeof run>>; runs: number }[] = []
      for (const skips of [false, true]) {
        await t.test(`skipping: ${skips}`, async (t) => {
          const runs = countRuns(t, skips)
          results.push({ states: await run(t, steps), runs: runs() })
        })
      }
      const [expected, found] = [results[0]!, results[1]!]
      t.strictSame(found.states, expected.states)
      t.ok(found.runs < expected.runs / 5, `${found.runs} of ${expected.runs} runs remain`)
      assertMatch(t, found.states[0], {
        groups: ['billing', 'workers'],
        transactions: ['Ongoing'],
        producers: 1,
        shared: ['acknowledged', 'acquired'],
      })
      assertMatch(t, found.states.at(-1), {
        logs: {
          retained: { offsets: ['5..5'] },
          compacted: { records: ['2 at 4000', '4 at 8000', '5 at 7210000'] },
          both: { offsets: ['5..5'] },
          overdue: { records: ['2 at 4000', '3 at 6000', '4 at 8000'] },
          __share_group_state: { records: [String] },
        },
        groups: ['workers'],
        transactions: [],
        producers: 0,
        shared: ['acknowledged', 'available'],
      })
    },
  )
}

t.test('a long advance compacts a segment that is still being synced', async (t) => {
  const configs = { ...SEGMENTS, 'cleanup.policy': 'compact' }
  const { broker } = await Fixture.start(t, {
    clock: 'virtual',
    directory: temporaryDirectory(t),
    seed: { topics: { prices: { configs } } },
  })
  const prices = broker.topic('prices')
  await prices.produce({ key: 'a', value: 'old' }, { key: 'a', value: 'new' })
  await broker.clock.advance('1h')
  await prices.produce({ key: 'b', value: 'rolls the segment' })
  await broker.clock.advance('365d')
  t.equal(await prices.count(), 2)
})

t.test("the duration of a compaction does not shift the cleaner's rounds", async (t) => {
  const configs = { ...SEGMENTS, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' }
  for (const size of [1, 300_000]) {
    const { broker } = await Fixture.start(t, {
      clock: 'virtual',
      seed: { topics: { prices: { configs } } },
    })
    const prices = broker.topic('prices')
    const write = () =>
      prices.produce({ key: 'a', value: 'x'.repeat(size) }, { key: 'a', value: 'new' })
    for (let i = 0; i < 3; i++) {
      await write()
      await broker.clock.advance('2h')
    }
    await write()
    await broker.clock.advance(14_999)
    t.equal(await prices.count(), 5, 'before the round')
    await broker.clock.advance(1)
    t.equal(await prices.count(), 3, 'after it')
  }
})

t.test('one advance aborts a transaction, and expires its id', async (t) => {
  const fixture = await Fixture.start(t, { clock: 'virtual', seed: { topics: { orders: {} } } })
  await leaveTransactionOpen(fixture)
  await fixture.broker.clock.advance('8d')
  t.strictSame(await fixture.broker.transactions(), [])
})

const YEAR = {
  clock: 'virtual',
  config: KAFKA_EXPIRATION,
  seed: {
    topics: { orders: { partitions: 3, records: [{ value: 'a' }] } },
    groups: { billing: { offsets: { orders: { 0: 0 } } } },
  },
} as const

t.test('a year runs only the timers that have work', async (t) => {
  const { broker } = await Fixture.start(t, YEAR)
  const runs = countRuns(t)
  await broker.clock.advance('365d')
  t.strictSame([await broker.topic('orders').count(), await broker.groups()], [0, []])
  t.ok(runs() < 20, `${runs()} runs`)
})

t.test('so does a year in a cluster', async (t) => {
  await using cluster = await startCluster(YEAR)
  const runs = countRuns(t)
  await cluster.clock.advance('365d')
  t.ok(runs() < 60, `${runs()} runs`)
  await until(async () => (await cluster.groups()).length === 0, 'the group to expire')
  t.equal(await cluster.topic('orders').count(), 0)
})
