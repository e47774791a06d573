import { t } from '#tap'
import type { ShareRecordView } from '../../../../src/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { Fixture, FixtureClient } from '../../../support/broker-fixture.ts'
import { startCluster } from '../../../support/full-waits.ts'
import { ControlFixture } from '../../../support/harness/control/control-fixture.ts'
import { ShareMember } from '../../../support/share-member.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'

const RELEASE = 2
const REJECT = 3
const GROUP = 'workers'

const seed = {
  topics: { jobs: { partitions: 1, records: ['a', 'b', 'c'].map((value) => ({ value })) } },
  shareGroups: { [GROUP]: { configs: { 'share.auto.offset.reset': 'earliest' } } },
}

async function startWorker(t: Teardown, options: object = {}, topics = ['jobs']) {
  const fixture = await Fixture.start(t, { seed, ...options })
  const member = new ShareMember(fixture.client('one'), GROUP, 'm1', topics)
  await member.join()
  const { broker } = fixture
  return { fixture, broker, group: broker.shareGroup(GROUP), member }
}

const summarize = (records: readonly ShareRecordView[]) =>
  records.map(({ value, state, deliveryCount }) => `${value} ${state} ${deliveryCount}`)

t.test('shows the delivery state of each record', async (t) => {
  const { broker, group, member } = await startWorker(t)
  assertMatch(t, await group.describe(), {
    type: 'share',
    state: 'Stable',
    members: [{ clientId: 'one', assignment: [{ topic: 'jobs', partitions: [0] }] }],
  })
  t.strictSame(summarize(await group.records()), [
    'a available 0',
    'b available 0',
    'c available 0',
  ])
  t.equal(await group.lag(), 3)

  t.strictSame(await member.fetch(), [0, 1, 2])
  const [first] = await group.records()
  t.match(first, { topic: 'jobs', offset: 0, value: 'a', state: 'acquired', memberId: 'm1' })
  t.equal(first!.lockedUntilMs! > Date.now(), true)

  const acknowledgements = [{ first: 0 }, { first: 1, type: REJECT }, { first: 2, type: RELEASE }]
  t.strictSame(
    await member.acknowledge(...acknowledgements.map((each) => ({ topic: 'jobs', ...each }))),
    [0, 0, 0],
  )
  const after = ['a acknowledged 1', 'b archived 1', 'c available 1']
  t.strictSame(summarize(await group.records()), after)
  t.strictSame(summarize(await group.records({ state: 'archived' })), ['b archived 1'])
  await broker.createTopic('others')
  t.strictSame(summarize(await group.records({ topic: 'others' })), [])
  assertMatch(t, await group.offsets(), [{ topic: 'jobs', partition: 0, offset: 2, lag: 1 }])
  t.equal(await broker.group(GROUP).lag(), 1)
})

t.test('finds records that are far apart', async (t) => {
  const records = Array.from({ length: 1500 }, (_, i) => ({ value: `${i}` }))
  const topics = { jobs: { partitions: 1, records } }
  const { group, member } = await startWorker(t, { seed: { ...seed, topics } })
  await member.fetch()
  const last = (await member.fetch()).at(-1)!
  t.equal(last, 1499)
  const rejected = [0, last].map((first) => ({ topic: 'jobs', first, type: REJECT }))
  t.strictSame(await member.acknowledge(...rejected), [0, 0])
  t.strictSame(summarize(await group.records({ state: 'archived' })), [
    '0 archived 1',
    '1499 archived 1',
  ])
  const acquired = await group.records({ state: 'acquired', max: 1200 })
  t.strictSame([acquired.length, acquired.at(-1)?.offset], [1200, 1200])
})

t.test('waits for delivery, redelivery and completion', async (t) => {
  const { fixture, broker, member } = await startWorker(t)
  const allAcquired = broker.waitForShareRecords(GROUP, 3, { state: 'acquired' })
  const assigned = broker.waitForAssignment(GROUP)
  t.strictSame(await member.fetch({ maxRecords: 3 }), [0, 1, 2])
  assertMatch(t, await allAcquired, [{ offset: 0 }, { offset: 1 }, { offset: 2 }])
  t.match(await assigned, { type: 'share' })

  const redelivered = broker.waitForShareRecords(GROUP, 1, { topic: 'jobs', deliveryCount: 2 })
  await member.acknowledge(
    { topic: 'jobs', first: 0, last: 1 },
    { topic: 'jobs', first: 2, type: RELEASE },
  )
  const processed = broker.waitForProcessed(GROUP)
  const other = new ShareMember(fixture.client('two'), GROUP, 'm2', ['jobs'])
  await other.join()
  t.strictSame(await other.fetch(), [2])
  assertMatch(t, await redelivered, [{ value: 'c', memberId: 'm2', deliveryCount: 2 }])
  await other.acknowledge({ topic: 'jobs', first: 2 })
  await processed

  const never = broker.waitForShareRecords(GROUP, 1, { state: 'archived', timeoutMs: 50 })
  await t.rejects(never, {
    message:
      `waited 50 ms for 1 archived record in share group ${GROUP}, and saw instead: ` +
      'jobs-0@0 a acknowledged, delivered 1 time; jobs-0@1 b acknowledged, delivered 1 time; ' +
      'jobs-0@2 c acknowledged, delivered 2 times',
  })
})

t.test('expires locks on demand, even with a virtual clock', async (t) => {
  const { broker, group, member } = await startWorker(t, { clock: 'virtual' })
  await member.fetch()
  t.equal(await broker.faults.expireLocks(GROUP, { topic: 'jobs', partition: 0, offset: 1 }), 1)
  t.strictSame(summarize(await group.records()), ['a acquired 1', 'b available 1', 'c acquired 1'])
  t.strictSame(await member.acknowledge({ topic: 'jobs', first: 1 }), [121], 'the lock has expired')
  t.equal(await broker.faults.expireLocks(GROUP), 2)
  t.equal(await broker.faults.expireLocks(GROUP), 0)
  await t.rejects(broker.faults.expireLocks('missing'), /Group missing does not exist/)
  while ((await group.lag()) > 0) {
    const offsets = await member.fetch()
    t.equal(await broker.faults.expireLocks(GROUP, { topic: 'jobs' }), offsets.length)
  }
  t.strictSame(summarize(await group.records()), ['a archived 5', 'b archived 5', 'c archived 5'])
})

t.test('a reset restores the seeded share group state', async (t) => {
  const shareGroups = { [GROUP]: { ...seed.shareGroups[GROUP], offsets: { jobs: 1 } } }
  const { broker, group, member } = await startWorker(t, { seed: { ...seed, shareGroups } })
  t.strictSame(await member.fetch(), [1, 2])
  await member.acknowledge({ topic: 'jobs', first: 1, last: 2 })
  t.equal(await group.lag(), 0)
  await broker.reset()
  t.strictSame(await broker.groups(), [GROUP])
  t.strictSame(summarize(await group.records()), ['b available 0', 'c available 0'])

  const { errorCode } = await member.heartbeat()
  t.equal(errorCode, 25, 'an existing member must rejoin')
  member.memberEpoch = 0
  await member.join()
  t.equal(await group.lag(), 2)
})

t.test('a snapshot includes share group state', async (t) => {
  const { broker, group, member } = await startWorker(t)
  await member.fetch()
  await member.acknowledge({ topic: 'jobs', first: 1 })
  const snapshot = await broker.snapshot()
  await member.acknowledge({ topic: 'jobs', first: 0 }, { topic: 'jobs', first: 2 })
  t.equal(await group.lag(), 0)

  await broker.restore(snapshot)
  const records = ['a available 1', 'b acknowledged 1', 'c available 1']
  t.strictSame(summarize(await group.records()), records)
  assertMatch(t, await group.offsets(), [{ topic: 'jobs', partition: 0, offset: 0, lag: 2 }])
  const other = await Fixture.start(t)
  await other.broker.restore(snapshot)
  t.strictSame(summarize(await other.broker.shareGroup(GROUP).records()), records)
})

t.test('sets the start offsets of a group without members', async (t) => {
  const { broker, group, member } = await startWorker(t)
  await t.rejects(group.setOffsets({ jobs: 2 }), { code: 68 })
  await member.leave()
  await group.setOffsets({ jobs: { 0: 2 } })
  t.strictSame(summarize(await group.records()), ['c available 0'])
  await t.rejects(group.setOffsets({ jobs: -1 }), TypeError)
  await broker.shareGroup('new').setOffsets({ jobs: 0 })
  t.equal(await broker.shareGroup('new').lag(), 3)
})

t.test('faults select share groups by group, topic and client', async (t) => {
  const { fixture, broker, member } = await startWorker(t)
  await member.fetch()
  broker.faults.error('ShareFetch', 'GROUP_AUTHORIZATION_FAILED', { group: GROUP }).once()
  await t.rejects(member.fetch(), /^30/)
  const lost = broker.faults.error('ShareFetch', 'NOT_LEADER_OR_FOLLOWER', { topic: 'jobs' }).once()
  const others = [{ topic: 'others' }, { group: 'others', topic: 'jobs' }].map((where) =>
    broker.faults.error('ShareFetch', 'NOT_LEADER_OR_FOLLOWER', where),
  )
  t.strictSame(await member.fetch(), [])
  await lost.waitForHits()
  t.strictSame(
    others.map(({ hits }) => hits),
    [0, 0],
  )
  for (const fault of others) await fault.stop()
  const bad = broker.faults.corrupt('jobs').once()
  const other = new ShareMember(fixture.client('two'), GROUP, 'm2', ['jobs'])
  await other.join()
  await broker.faults.expireLocks(GROUP)
  t.strictSame(await other.fetch(), [0, 1, 2])
  await bad.waitForHits()
  const errors = broker.journal.entries({ api: 'ShareFetch' }).flatMap((entry) => entry.errors)
  t.strictSame(errors, ['GROUP_AUTHORIZATION_FAILED', 'NOT_LEADER_OR_FOLLOWER'])
})

t.test('the control API exposes share groups, and metrics use Kafka names', async (t) => {
  const control = await ControlFixture.start(t, { seed })
  const member = new ShareMember(control.fixture.client('one'), GROUP, 'm1', ['jobs'])
  await member.join()
  const allAcquired = control.post('/wait/share-records', {
    groupId: GROUP,
    count: 3,
    state: 'acquired',
  })
  await member.fetch()
  assertMatch(t, await allAcquired, { records: [{ value: 'a', memberId: 'm1' }, {}, {}] })
  await member.acknowledge({ topic: 'jobs', first: 0 })
  const at = `/share-groups/${GROUP}`
  const where = { topic: 'jobs', partition: 0, offset: 1 }
  t.strictSame(await control.post(`${at}/expire-locks`, where), { expired: 1 })
  const { records } = await control.get(`${at}/records?state=available&max=1`)
  assertMatch(t, records, [{ value: 'b', deliveryCount: 1, lockedUntilMs: null }])
  assertMatch(t, await control.get(`/groups/${GROUP}/offsets`), {
    offsets: [{ offset: 1 }],
    lag: 2,
  })
  assertMatch(t, await control.get('/groups'), { groups: [{ groupId: GROUP, type: 'share' }] })

  const { text } = await control.request('GET', '/metrics')
  const labels = `{group="${GROUP}",topic="jobs",partition="0"}`
  for (const line of [
    'kafka_server_group_coordinator_metrics_group_count{protocol="share"} 1',
    'kafka_server_group_coordinator_metrics_share_group_count{state="Stable"} 1',
    'kafka_server_sharegroupmetrics_recordacknowledgements_total{ackType="Accept"} 1',
    'kafka_server_sharesessioncache_sharesessionscount 1',
    'kafka_server_sharesessioncache_sharepartitionscount 1',
    `kafka_server_sharepartitionmetrics_inflightmessagecount${labels} 2`,
    `kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total${labels} 1`,
  ]) {
    t.ok(text.includes(`\n${line}\n`), line)
  }
  await member.leave()
  const { body } = await control.request('PUT', `${at}/offsets`, { offsets: { jobs: 0 } })
  t.match(body, { lag: 3 })
})

t.test('share group operations work in a cluster, whichever broker leads', async (t) => {
  const records = [0, 1, 2].map((partition) => ({ value: `${partition}`, partition }))
  const cluster = await startCluster({
    seed: {
      topics: { jobs: { partitions: 3, records } },
      shareGroups: { [GROUP]: { offsets: { jobs: 0 } } },
    },
  })
  t.teardown(() => cluster.close())
  const leaders = new Set([0, 1, 2].map((partition) => cluster.leaderOf('jobs', partition)?.nodeId))
  t.ok(leaders.size > 1)
  const group = cluster.shareGroup(GROUP)
  t.strictSame(summarize(await group.records()), [
    '0 available 0',
    '1 available 0',
    '2 available 0',
  ])
  t.equal(await group.lag(), 3)
  await cluster.reset()
  t.equal(await group.lag(), 3)
})

t.test('a held partition is not acquired until the fault stops', async (t) => {
  const topics = { ...seed.topics, mails: { partitions: 1, records: [{ value: 'm' }] } }
  const { broker, group, member } = await startWorker(t, { seed: { ...seed, topics } }, [
    'jobs',
    'mails',
  ])
  const hold = broker.faults.hold('jobs')
  t.strictSame(await member.fetch(), [0])
  t.strictSame(summarize(await group.records({ state: 'acquired' })), ['m acquired 1'])

  const waiting = member.fetch({ maxWaitMs: 60_000 })
  await hold.waitForHits(2)
  await hold.stop()
  t.strictSame(await waiting, [0, 1, 2])
})

t.test('writes dead letters to a partition on another broker', async (t) => {
  const configs = {
    'errors.deadletterqueue.topic.name': 'dlq.jobs',
    'errors.deadletterqueue.copy.record.enable': 'true',
  }
  const cluster = await startCluster({
    seed: { ...seed, shareGroups: { [GROUP]: { offsets: { jobs: 0 }, configs } } },
  })
  t.teardown(() => cluster.close())
  const leader = cluster.leaderOf('jobs')!
  const connection = WireClient.to(leader.address)
  t.teardown(() => connection.close())
  const client = new FixtureClient(connection, 'one')

  const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 2, upgradeType: 1 }]
  await client.request('UpdateFeatures', 2, { featureUpdates, timeoutMs: 10_000 })
  const other = cluster.brokers.find((each) => each !== leader)!
  const topic = {
    name: 'dlq.jobs',
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [other.nodeId] }],
    configs: [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }],
  }
  await client.request('CreateTopics', 7, {
    topics: [topic],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  // A broker that has the topic also has the earlier feature level.
  await until(async () => {
    const body = { topics: [{ name: topic.name }], allowAutoTopicCreation: false }
    return (await client.request('Metadata', 12, body)).topics[0].errorCode === 0
  }, 'the topic')

  const member = new ShareMember(client, GROUP, 'm1', ['jobs'])
  t.strictSame(await member.fetch({ maxWaitMs: 10_000 }), [0, 1, 2])
  t.strictSame(await member.acknowledge({ topic: 'jobs', first: 1, type: REJECT }), [0])
  const [letter] = await cluster.waitForMessages(topic.name, 1)
  t.equal(letter!.value, 'b')
  t.equal(letter!.headers.find(({ name }) => name === '__dlq.errors.offset')?.value, '1')
})

t.test('assignments list partitions in ascending order', async (t) => {
  const fixture = await Fixture.start(t, { seed: { topics: { jobs: { partitions: 6 } } } })
  const client = fixture.client()
  const assigned = await new ShareMember(client, GROUP, 'm1', ['jobs']).join()
  const { groups } = await client.request('ShareGroupDescribe', 1, {
    groupIds: [GROUP],
    includeAuthorizedOperations: false,
  })
  for (const { topicPartitions } of [assigned, groups[0].members[0].assignment]) {
    t.strictSame(topicPartitions[0].partitions, [0, 1, 2, 3, 4, 5])
  }
})
