import { type Test, t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { type Random, seededRandom } from '../../../../../src/env/random.ts'
import { type BrokerOptions, startBroker, startCluster } from '../../../../../src/index.ts'
import { writeMessageSet } from '../../../../../src/protocol/records/legacy/message-set.ts'
import type { FetchRequest, FetchResponse } from '../../../../../src/protocol/schema/fetch.ts'
import { planReset } from '../../../../../src/tools/console/groups/reset.ts'
import type {
  GroupsResponse,
  SearchedTopics,
} from '../../../../../src/tools/console/search/routes.ts'
import { type SearchPage, searchStep } from '../../../../../src/tools/console/search/search-step.ts'
import { queryOf } from '../../../../../src/tools/console/topics/page-query.ts'
import { selectForResend } from '../../../../../src/tools/console/topics/resend.ts'
import {
  recordId,
  SearchResults,
} from '../../../../../src/tools/console/web/search/search-results.ts'
import type { Condition } from '../../../../../src/tools/record-io/display/record-filter.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { Fixture } from '../../../../support/broker-fixture.ts'
import { kafkaAt, startKafka } from '../../../../support/client/kafka-fixture.ts'
import { ShareMember } from '../../../../support/share-member.ts'

const HIT: Condition = { place: 'any', operator: 'contains', text: 'hit' }

/** Runs searches as the page does. */
class SearchClient {
  private readonly controlUrl: string

  constructor(controlUrl: string) {
    this.controlUrl = controlUrl
  }

  async send<T>(path: string, body?: object): Promise<T> {
    const headers = { 'content-type': 'application/json' }
    const init = body && { method: 'POST', headers, body: JSON.stringify(body) }
    const response = await fetch(`${this.controlUrl}/console/api/search/${path}`, init)
    if (!response.ok) throw new Error(`${response.status} ${await response.text()}`)
    return (await response.json()) as T
  }

  topics(search = ''): Promise<SearchedTopics> {
    return this.send(`topics?${new URLSearchParams({ search })}`)
  }

  async search(condition: Condition, afterStep?: () => Promise<void>): Promise<SearchResults> {
    const results = new SearchResults(await this.topics(), 0)
    while (results.unfinishedTopics > 0) {
      const body = { cursors: results.nextCursors, conditions: [condition] }
      results.add(await this.send<SearchPage[]>('records', body))
      await afterStep?.()
    }
    return results
  }
}

async function start(t: Test, seed: NonNullable<BrokerOptions['seed']>) {
  const broker = await startBroker({ controlPort: 0, seed })
  t.teardown(() => broker.close())
  return { broker, client: new SearchClient(broker.controlUrl!) }
}

function generateTopic(random: Random) {
  const partitions = [1, 2, 3, 12][random.int(4)]!
  const hitShare = [0, 0.02, 0.5, 1][random.int(4)]!
  const records = Array.from({ length: [0, 5, 150, 700][random.int(4)]! }, (_, i) => ({
    partition: random.int(partitions),
    value: random.fraction() < hitShare ? 'hit' : 'miss',
    timestamp: 1000 + i + random.int(50),
  }))
  return { partitions, records, configs: { 'retention.ms': '-1' } }
}

for (let seed = 1; seed <= Number(process.env.SEARCH_HISTORIES ?? 5); seed++) {
  t.test(`finds each match once, or reports its topic (seed ${seed})`, async (t) => {
    const random = seededRandom(seed)
    const names = Array.from({ length: 2 + random.int(6) }, (_, i) => `t${i}`)
    const topics = Object.fromEntries(names.map((name) => [name, generateTopic(random)]))
    // Faults affect only clients that connect over the network, as the console of a tap does.
    const { broker, kafka } = await startKafka(t, { seed: { topics } })
    const broken = random.int(2) === 0 ? undefined : { topic: 't0', partition: 0 }
    const expected: string[] = []
    let isBroken = false
    for (const [topic, { partitions, records }] of Object.entries(topics)) {
      for (let partition = 0; partition < partitions; partition++) {
        const own = records.filter((each) => each.partition === partition)
        if (topic === broken?.topic && partition === broken.partition) {
          isBroken = own.length > 0
          continue
        }
        for (const [offset, { value }] of own.entries()) {
          if (value === 'hit') expected.push(recordId({ topic, partition, offset }))
        }
      }
    }
    if (isBroken) broker.faults.error('Fetch', 'TOPIC_AUTHORIZATION_FAILED', broken)
    const schemas = () => Promise.reject(new Error('No record has a schema'))
    const context = { brokers: () => kafka.brokers, schemas, logger: silentLogger }
    const results = new SearchResults({ topics: names, omitted: [] }, 0)
    while (results.unfinishedTopics > 0) {
      // A cancelled step ends after its current page.
      const isCancelled = random.int(3) === 0
      const signal = isCancelled ? AbortSignal.abort() : new AbortController().signal
      const pages = await searchStep(context, results.nextCursors, { conditions: [HIT] }, signal)
      if (isCancelled) t.equal(pages.length, 1)
      results.add(pages)
      // New records must not shift the pages.
      await broker.topic('t1').produce('miss')
    }
    const byPartition = results.rows.toSorted(
      (a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition,
    )
    t.strictSame(byPartition.map(recordId), expected, "each once, in its partition's order")
    t.strictSame(
      results.warnings.map(({ topic }) => topic),
      isBroken ? ['t0'] : [],
    )
    t.equal(results.failedTopics, Number(isBroken))
  })
}

t.test('decodes each topic with its schema, and reads internal topics by name', async (t) => {
  const nowMs = Date.now()
  const record = (type: string) => ({ type: 'record', name: 'R', fields: [{ name: 'id', type }] })
  const { broker, client } = await start(t, {
    schemas: {
      'a-value': { versions: [{ schema: record('long') }] },
      'b-value': { versions: [{ schema: record('string') }] },
    },
    topics: {
      a: { valueSchema: 'a-value', records: [{ value: { id: 42 }, timestamp: nowMs }] },
      b: { valueSchema: 'b-value', records: [{ value: { id: '42' }, timestamp: nowMs - 9 }] },
    },
    groups: { behind: { offsets: { a: 0 } }, past: { offsets: { a: 1 } } },
  })
  const id: Condition = { place: 'json', name: 'id', operator: 'is', text: '42' }
  const { rows, warnings } = await client.search(id)
  assertMatch(t, rows, [
    { topic: 'b', matches: [{ name: 'id', text: '42' }] },
    { topic: 'a', value: { decoded: { json: '{"id":42}' } } },
  ])
  t.strictSame(warnings, [])
  const records = rows.map(({ topic, partition, offset }) => ({ topic, partition, offset }))
  t.strictSame(await client.send<GroupsResponse>('groups', { records }), {
    records: [
      { committedBy: [], notCommittedBy: [], startedAfter: [] },
      { committedBy: ['past'], notCommittedBy: ['behind'], startedAfter: [] },
    ],
    warnings: [],
  })

  const omitted = ['__consumer_offsets', '_schemas']
  t.strictSame(await client.topics(), { topics: ['a', 'b'], omitted })
  t.strictSame(await client.topics('b, _schemas,'), { topics: ['b', '_schemas'], omitted: [] })
  t.strictSame(await client.topics('_*'), { topics: [], omitted })
  t.strictSame(await client.topics('_schemas'), { topics: ['_schemas'], omitted: [] })

  await broker.topic('a').produce({ value: Buffer.from([0, 0, 0, 0, 99, 2]) })
  const undecoded = await client.search(id)
  t.equal(undecoded.failedTopics, 1)
  assertMatch(t, undecoded.warnings, [{ topic: 'a', message: /schema 99 was not found/ }])
  await t.rejects(client.search({ ...HIT, operator: 'matches', text: '(' }), {
    message: /^400 .*not a valid regular expression/,
  })
})

t.test('reports a topic that is recreated during the search', async (t) => {
  const records = Array.from({ length: 150 }, () => ({ value: 'hit' }))
  const { broker, client } = await start(t, { topics: { a: { records } } })
  const results = await client.search(HIT, async () => {
    await fetch(`${broker.controlUrl}/console/api/topics/a`, { method: 'DELETE' })
    await broker.createTopic('a')
  })
  assertMatch(t, results.warnings, [{ topic: 'a', message: /was deleted and recreated/ }])
})

t.test('searches the partitions that have a leader, and reports the others', async (t) => {
  const records = [0, 1].map((partition) => ({ partition, value: 'hit' }))
  const cluster = await startCluster({ controlPort: 0, brokers: 2 })
  t.teardown(() => cluster.close())
  await (await cluster.createTopic('a', { partitions: 2, replicas: 1 })).produce(...records)
  await cluster.brokers[1]!.stop()
  const results = await new SearchClient(cluster.controlUrl!).search(HIT)
  t.equal(results.rows.length, 1)
  assertMatch(t, results.warnings, [
    { topic: 'a', message: /a-\d could not be read, because there was no leader/ },
  ])
})

t.test('reports the records in a format from before Kafka 0.11', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { a: {} } } })
  for (const value of ['old', 'old', 'hit']) await broker.topic('a').produce(value)
  // Only Apache Kafka can have such records.
  const old = [0, 1].map((offset) => ({ offset, timestamp: 0, key: null, value: null }))
  const messageSet = writeMessageSet({ magic: 1, compression: 0, timestampType: 0 }, old)
  const { brokers } = kafka
  const leaderOf = brokers.leader.bind(brokers)
  brokers.leader = (...route) => ({
    send: async (...request) => {
      const response = await leaderOf(...route).send(...request)
      const isOld =
        request[0].name === 'FetchRequest' &&
        (request[3] as FetchRequest).topics[0]!.partitions[0]!.fetchOffset < old.length
      const fetched = isOld && (response as FetchResponse).responses[0]!.partitions[0]
      if (fetched) Object.assign(fetched, { records: messageSet })
      return response
    },
  })
  const schemas = () => Promise.reject(new Error('No record has a schema'))
  const context = { brokers: () => brokers, schemas, logger: silentLogger }
  const { signal } = new AbortController()
  const results = new SearchResults({ topics: ['a'], omitted: [] }, 0)
  results.add(await searchStep(context, results.nextCursors, { conditions: [HIT] }, signal))
  t.strictSame([results.rows.length, results.failedTopics], [1, 1])
  assertMatch(t, results.warnings, [{ topic: 'a', message: /a-0 .*before Kafka 0.11/ }])

  const previewAt = async (offset: number) => {
    const query = await queryOf(context, 'a', {
      floor: { 0: offset },
      at: { edge: 'oldest' },
      direction: 'after',
    })
    const topicId = brokers.knownTopicId('a')
    return (await selectForResend(context as never, { ...query, topicId }, signal)).preview
  }
  assertMatch(t, await previewAt(0), { count: 1, warnings: [/before Kafka 0.11/] })
  t.strictSame((await previewAt(2)).warnings, [])
})

t.test('a share group has committed past the records that it has accepted', async (t) => {
  const seed = {
    topics: { jobs: { records: [{ value: 'a' }, { value: 'b' }] } },
    shareGroups: { workers: { offsets: { jobs: 0 } } },
  }
  const fixture = await Fixture.start(t, { seed, controlPort: 0 })
  const notCommittedBy = async (offset: number) => {
    const records = [{ topic: 'jobs', partition: 0, offset }]
    const search = new SearchClient(fixture.broker.controlUrl!)
    return (await search.send<GroupsResponse>('groups', { records })).records[0]!.notCommittedBy
  }
  const member = new ShareMember(fixture.client('worker'), 'workers', 'anna', ['jobs'])
  await member.join()
  await member.fetch({ maxWaitMs: 5000 })
  t.strictSame(await notCommittedBy(1), ['workers'])
  await member.acknowledge({ topic: 'jobs', first: 0, last: 1 })
  t.strictSame(await notCommittedBy(1), [])
  t.strictSame(await notCommittedBy(2), ['workers'], 'a later record')
  const { brokers } = await kafkaAt(t, fixture.broker.bootstrapServers)
  const steps = await planReset(brokers, 'workers', 'jobs', undefined, { offset: 1 })
  assertMatch(t, steps, [{ from: 2, to: 1 }], 'the preview of a reset shows its direction')
})
