// The reasons of consumers' rejections reach the log, the journal, the inspector, the report and the diagnosis.

import { type Test, t } from '#tap'
import { type BrokerOptions, type RunningBroker, startCluster } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/field.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { describeExchange } from '../../../../src/tools/capture/explain/story/story.ts'
import type { Instruments } from '../../../../src/tools/embedded/nodes/instruments.ts'
import { assertMatch, containing } from '../../../support/assert-match.ts'
import { type Body, Fixture } from '../../../support/broker-fixture.ts'
import { commandLine } from '../../../support/command-line.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { ShareMember } from '../../../support/share-member.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'

const ACCEPT = 1
const RENEW = 4
const LATER_MS = 6000
const seed = {
  topics: { jobs: { records: ['a', 'b', 'c', 'd'].map((value) => ({ value })) } },
  shareGroups: { workers: { offsets: { jobs: 0 } } },
}

async function setUp(t: Test) {
  const logged: string[] = []
  const log = (_fields: object, message: string) => void logged.push(message)
  const logger = { debug: () => {}, info: log, warn: log, error: log } as BrokerOptions['logger']
  const fixture = await Fixture.start(t, { seed, logger })
  const { broker } = fixture
  instrumentsOf(broker).recording.begin()
  const client = fixture.client('shop')
  const { topicId } = (await client.request('Metadata', 12, { topics: [{ name: 'jobs' }] }))
    .topics[0]
  const fetch = (fields: object = {}, partition: object = {}, id = topicId): Promise<Body> => {
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000, ...partition }]
    const topics = [{ topicId: id, partitions }]
    return client.request('Fetch', 17, { topics, forgottenTopicsData: [], ...fields })
  }
  /** Each entry has the ranges of one partition, as `[first, last, type]`. */
  const shareFetch = (fields: object, ...entries: number[][][]): Promise<Body> => {
    const partitions = entries.map((ranges) => ({
      partitionIndex: 0,
      acknowledgementBatches: ranges.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes,
      })),
    }))
    const member = { groupId: 'workers', memberId: 'anna', shareSessionEpoch: 1 }
    const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 1000, maxRecords: 10, batchSize: 10 }
    const topics = [{ topicId, partitions }]
    return client.request('ShareFetch', 2, {
      ...member,
      ...limits,
      topics,
      forgottenTopicsData: [],
      ...fields,
    })
  }
  const member = new ShareMember(client, 'workers', 'anna', ['jobs'])
  await member.join()
  const acquire = () => member.fetch({ maxWaitMs: 5000 })
  const rejectionsLogged = () => logged.filter((line) => /^(Rejected|Accepted)/.test(line))
  return { fixture, broker, client, fetch, shareFetch, acquire, rejectionsLogged }
}

type Stage = Awaited<ReturnType<typeof setUp>>

const instrumentsOf = (broker: RunningBroker): Instruments =>
  (broker as unknown as { parts: { instruments: Instruments } }).parts.instruments

function inspected(broker: RunningBroker) {
  const exchange = instrumentsOf(broker).recording.capture.exchanges.at(-1)!
  return describeExchange(exchange, { topicName: (topic) => topic })
}

async function repeat(times: number, send: () => Promise<unknown>): Promise<void> {
  for (let i = 0; i < times; i++) await send()
}

const MISTAKES: [name: string, reason: string, make: (stage: Stage) => Promise<unknown>][] = [
  [
    'a repeated fetch session epoch',
    'expected session epoch 2, but received 1',
    async ({ fetch }) => {
      const { sessionId } = await fetch({ sessionEpoch: 0 })
      await repeat(4, () => fetch({ sessionId, sessionEpoch: 1 }))
    },
  ],
  [
    'a repeated share session epoch',
    'expected session epoch 2, but received 1',
    async ({ acquire, shareFetch }) => {
      await acquire()
      await repeat(4, () => shareFetch({}))
    },
  ],
  [
    'overlapping acknowledgements in a ShareFetch',
    'firstOffset must be after the end of the previous range (2), but is 1',
    async ({ acquire, shareFetch }) => {
      await acquire()
      await shareFetch({}, [
        [0, 2, ACCEPT],
        [1, 3, ACCEPT],
      ])
    },
  ],
  [
    'an offset in two ranges',
    'the member acknowledges offset 2, which has just been acknowledged',
    async ({ acquire, shareFetch }) => {
      await acquire()
      await shareFetch({}, [
        [0, 2, ACCEPT],
        [2, 3, ACCEPT],
      ])
    },
  ],
  [
    'an exclusive last offset',
    'lastOffset must be at most 3, the last offset that the group has acquired, but is 4',
    async ({ acquire, shareFetch }) => {
      await acquire()
      await shareFetch({}, [[0, 4, ACCEPT]])
    },
  ],
  [
    'a renewal that also fetches',
    'minBytes must be 0 with isRenewAck',
    async ({ acquire, shareFetch }) => {
      await acquire()
      await shareFetch({ isRenewAck: true }, [[0, 3, RENEW]])
    },
  ],
  [
    'a ShareFetch before the assignment',
    'fetch it only after a heartbeat has assigned it',
    ({ shareFetch }) => shareFetch({ groupId: 'other', shareSessionEpoch: 0, maxWaitMs: 5000 }, []),
  ],
  [
    'a first heartbeat with the epoch 1',
    'group billing does not exist, but the request has the epoch 1',
    ({ client }) =>
      client.request('ConsumerGroupHeartbeat', 1, {
        groupId: 'billing',
        memberId: 'anna',
        memberEpoch: 1,
      }),
  ],
  [
    'an unknown isolation level',
    'isolationLevel must be 0 or 1, but is 2',
    ({ fetch }) => fetch({ isolationLevel: 2 }),
  ],
  [
    'an offset beyond the log',
    "offset 9 is outside the log's range of 0 to 4",
    ({ fetch }) => fetch({}, { fetchOffset: 9 }),
  ],
]

for (const [name, reason, make] of MISTAKES) {
  t.test(`${name} has its reason everywhere`, async (t) => {
    const stage = await setUp(t)
    const { broker, rejectionsLogged } = stage
    await make(stage)
    const expected = containing(reason)
    assertMatch(t, broker.journal.entries().at(-1)!.reasons, [{ message: expected }])
    assertMatch(t, rejectionsLogged(), [expected])
    t.match(rejectionsLogged()[0], /^Rejected a \w+ request: /)
    t.match(inspected(broker).causes[0], expected)
    t.match(await broker.report(), expected)
    const { problems } = await diagnoseLater(broker, 2 * LATER_MS)
    assertMatch(t, problems, [{ findings: [{ text: expected }] }])
    t.notMatch(problems[0]!.cause, /bug in the broker/)
  })
}

const heartbeat = ({ client }: Stage, fields: object): Promise<Body> =>
  client.request('ConsumerGroupHeartbeat', 1, {
    groupId: 'billing',
    memberId: 'bo',
    memberEpoch: 0,
    rebalanceTimeoutMs: 50,
    subscribedTopicNames: ['jobs'],
    topicPartitions: [],
    ...fields,
  })

const commit = ({ client }: Stage, fields: object): Promise<Body> =>
  client.request('OffsetCommit', 9, {
    groupId: 'billing',
    topics: [{ name: 'jobs', partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
    ...fields,
  })

/** Correct clients also get these errors once, so they need not be problems. */
const SINGLE_ERRORS: typeof MISTAKES = [
  [
    'a fetch session without its id',
    'sessionId must be that of the first response, with an epoch above 0, but is 0',
    ({ fetch }) => fetch({ sessionId: 0, sessionEpoch: 1 }),
  ],
  [
    'a closed fetch session',
    'has ended, because a request with the epoch 0 or -1 closed it',
    async ({ fetch }) => {
      const { sessionId } = await fetch({ sessionEpoch: 0 })
      await fetch({ sessionId, sessionEpoch: -1 })
      await fetch({ sessionId, sessionEpoch: 1 })
    },
  ],
  [
    'an empty fetch session',
    'has ended, because a request removed its last partition',
    async ({ fetch }) => {
      const { sessionId, responses } = await fetch({ sessionEpoch: 0 })
      const forgottenTopicsData = [{ topicId: responses[0].topicId, partitions: [0] }]
      await fetch({ sessionId, sessionEpoch: 1, topics: [], forgottenTopicsData })
      await fetch({ sessionId, sessionEpoch: 2 })
    },
  ],
  [
    'a wrong leader epoch in a fetch session',
    'expected leader epoch 0, but received 1',
    async ({ fetch }) => {
      const { sessionId } = await fetch({ sessionEpoch: 0 })
      await fetch({ sessionId, sessionEpoch: 1 }, { currentLeaderEpoch: 1 })
    },
  ],
  [
    'a closed share session',
    'the share session of member anna in group workers has ended, because a request with the epoch -1',
    async ({ acquire, shareFetch }) => {
      await acquire()
      await shareFetch({ shareSessionEpoch: -1 })
      await shareFetch({})
    },
  ],
  [
    'a share session of a closed connection',
    'has ended, because the connection that opened it was closed',
    async ({ fixture, shareFetch }) => {
      const other = fixture.client('other')
      await new ShareMember(other, 'workers', 'anna', ['jobs']).fetch({ maxWaitMs: 0 })
      other.close()
      const isEnded = ({ errorCode }: Body) => errorCode === ErrorCode.SHARE_SESSION_NOT_FOUND
      await until(async () => isEnded(await shareFetch({ shareSessionEpoch: 9 })))
    },
  ],
  [
    'a share session of another group',
    'no share session of member anna in group jobs',
    async ({ acquire, shareFetch }) => {
      await acquire()
      await shareFetch({ groupId: 'jobs' })
    },
  ],
  [
    'a first heartbeat without partitions',
    'topicPartitions must be an empty array with the epoch 0, but is null',
    (stage) => heartbeat(stage, { topicPartitions: null }),
  ],
  [
    'a commit without a member id',
    'memberId must be the id of a member of group billing, but is ""',
    async (stage) => {
      await heartbeat(stage, {})
      await commit(stage, { memberId: '', generationIdOrMemberEpoch: -1 })
    },
  ],
  [
    'an OffsetFetch with an empty member id',
    'memberId must be null or the id of a member, but is ""',
    async (stage) => {
      await heartbeat(stage, {})
      const groups = [{ groupId: 'billing', memberId: '', memberEpoch: -1, topics: null }]
      await stage.client.request('OffsetFetch', 9, { groups })
    },
  ],
  [
    'a revocation that is not acknowledged',
    'group billing has removed member "bo", because it did not acknowledge a revocation',
    async (stage) => {
      const { memberEpoch, assignment } = await heartbeat(stage, {})
      const { topicPartitions } = assignment
      const change = { memberEpoch, topicPartitions, subscribedTopicNames: ['other'] }
      await until(async () => (await heartbeat(stage, change)).errorCode !== 0)
    },
  ],
  [
    'an acknowledgement without a record',
    'the member holds no records of the partition',
    async ({ client, shareFetch }) => {
      await shareFetch({ shareSessionEpoch: 0, topics: [] })
      const { topics } = await client.request('Metadata', 12, { topics: [{ name: 'jobs' }] })
      const acknowledgementBatches = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [ACCEPT] }]
      const partitions = [{ partitionIndex: 0, acknowledgementBatches }]
      await client.request('ShareAcknowledge', 2, {
        groupId: 'workers',
        memberId: 'anna',
        shareSessionEpoch: 1,
        topics: [{ topicId: topics[0].topicId, partitions }],
      })
    },
  ],
  [
    'a classic member that has left',
    'because a LeaveGroup request named it',
    async ({ client }) => {
      const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }]
      const group = { groupId: 'classic', sessionTimeoutMs: 10_000, protocolType: 'any', protocols }
      const { memberId } = await client.request('JoinGroup', 0, { ...group, memberId: '' })
      await client.request('LeaveGroup', 0, { groupId: 'classic', memberId })
      await client.request('OffsetCommit', 8, {
        groupId: 'classic',
        memberId,
        generationIdOrMemberEpoch: 1,
        topics: [{ name: 'jobs', partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
      })
    },
  ],
]

for (const [name, reason, make] of SINGLE_ERRORS) {
  t.test(`${name} has its reason in the journal, the report and the diagnosis`, async (t) => {
    const stage = await setUp(t)
    const { broker } = stage
    await make(stage)
    const expected = containing(reason)
    assertMatch(t, broker.journal.entries().at(-1)!.reasons, [{ message: expected }])
    const report = await broker.report()
    t.match(report, expected)
    t.notMatch(report, /Offset(Commit|Fetch) from shop( for group )?:/, 'it names the group')
    const { recentFailures } = await diagnoseLater(broker)
    t.match(recentFailures.map(({ detail }) => detail).join('\n'), expected)
  })
}

const OTHER_GROUP_TYPE: Record<string, (stage: Stage) => Promise<unknown>> = {
  heartbeat: (stage) => heartbeat(stage, { groupId: 'workers' }),
  commit: (stage) =>
    commit(stage, { groupId: 'workers', memberId: 'anna', generationIdOrMemberEpoch: 1 }),
}

for (const [name, send] of Object.entries(OTHER_GROUP_TYPE)) {
  t.test(`a consumer's ${name} for a share group is not blamed on a missing group`, async (t) => {
    const stage = await setUp(t)
    await send(stage)
    const { problems, recentFailures } = await diagnoseLater(stage.broker, LATER_MS)
    assertMatch(t, recentFailures, [{ isResolved: false }])
    assertMatch(t, problems, [
      {
        cause: /the reason that the evidence names/,
        findings: [{ text: /workers is (not a consumer|a share) group/ }],
      },
    ])
  })
}

t.test('a used instance id is not blamed on two running consumers', async (t) => {
  const stage = await setUp(t)
  for (const memberId of ['bo', 'cy']) await heartbeat(stage, { memberId, instanceId: 'one' })
  assertMatch(t, (await diagnoseLater(stage.broker)).problems, [
    { title: 'Instance id is still in use', cause: /epoch -2/ },
  ])
})

t.test('a recreated topic is named with its new id, and its consumer gets no note', async (t) => {
  const stage = await setUp(t)
  const { broker, client, fixture, fetch } = stage
  await heartbeat(stage, {})
  await client.request('DeleteTopics', 4, { topicNames: ['jobs'], timeoutMs: 9000 })
  await fixture.createTopic('jobs')
  await fetch()
  const { recentFailures, notes } = await diagnoseLater(broker)
  assertMatch(t, recentFailures, [{ detail: /was deleted, and created again with the id \S{22}$/ }])
  t.notOk(notes.some(({ rule }) => rule === 'no-assignment'))
})

t.test('an offset out of range does not change where a consumer started', async (t) => {
  const { broker, fetch } = await setUp(t)
  for (const fetchOffset of [0, 99, 4]) await fetch({}, { fetchOffset })
  t.match(JSON.stringify((await diagnoseLater(broker)).activity), /start offset 0, received 4/)
})

t.test(
  'doctor uses --control beside an address, and names the session config of the group',
  async (t) => {
    const config = {
      'group.consumer.min.session.timeout.ms': '200',
      'group.consumer.session.timeout.ms': '200',
      'group.consumer.min.heartbeat.interval.ms': '50',
      'group.consumer.heartbeat.interval.ms': '50',
    }
    const fixture = await Fixture.start(t, { seed, config, controlPort: 0 })
    const { bootstrapServers, controlUrl } = fixture.broker
    const client = fixture.client('shop')
    await until(async () => (await heartbeat({ client } as Stage, {})).errorCode === 0)
    const problem = await until(async () => {
      const { problems } = await commandLine(t).run([
        'doctor',
        '-b',
        bootstrapServers,
        '--control',
        controlUrl!,
      ])
      return problems.find(({ rule }: { rule: string }) => rule === 'session-expired')
    })
    t.match(problem.remedy, /group config `consumer.session.timeout.ms`/)
  },
)

t.test("a command's search for the leader is no failure, but its other errors are", async (t) => {
  await using cluster = await startCluster({ controlPort: 0 })
  await cluster.createTopic('orders', { replicas: 1 })
  const leader = await cluster.waitForLeader('orders')
  const other = WireClient.to(cluster.brokers.find((each) => each !== leader)!.address)
  t.teardown(() => other.close())
  for (const name of ['orders', 'missing']) {
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] }]
    await other.send(ApiKey.ListOffsets, 7, { replicaId: -1, topics }, { clientId: 'samsa' })
  }
  const { recentFailures } = await commandLine(t).run(['doctor', '--control', cluster.controlUrl!])
  assertMatch(t, recentFailures, [{ error: 'UNKNOWN_TOPIC_OR_PARTITION' }])
  const report = await cluster.report()
  t.match(report, /UNKNOWN_TOPIC_OR_PARTITION/)
  t.notMatch(report, /NOT_LEADER_OR_FOLLOWER/)
})

t.test('each topic id of a Fetch has its own reason', async (t) => {
  const { broker, client } = await setUp(t)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }]
  const topics = [ZERO_UUID, 'ESIzRFVmd4iZqrvM3e7_EA'].map((topicId) => ({ topicId, partitions }))
  await client.request('Fetch', 17, { topics, forgottenTopicsData: [] })
  t.strictSame((await diagnoseLater(broker)).recentFailures.map(({ detail }) => detail).sort(), [
    'no topic has the id ESIzRFVmd4iZqrvM3e7_EA',
    'topicId must be the id that Metadata returns, but is the zero UUID',
  ])
})

t.test('a session error is no problem, unless the client repeats it', async (t) => {
  const { broker, fetch } = await setUp(t)
  await repeat(2, () => fetch({ sessionId: 5, sessionEpoch: 1 }))
  const { problems, recentFailures } = await diagnoseLater(broker, LATER_MS)
  t.strictSame(problems, [])
  assertMatch(t, recentFailures, [{ detail: /no fetch session 5/ }])
  await fetch({ sessionId: 5, sessionEpoch: 1 })
  assertMatch(t, (await diagnoseLater(broker, LATER_MS)).problems, [
    { title: 'Fetch session does not exist' },
  ])
  await until(async () => {
    await fetch({ sessionEpoch: 0 })
    return (await diagnoseLater(broker, LATER_MS)).problems.length === 0
  })
})

t.test('correct requests and lookups are not logged', async (t) => {
  const { fixture, broker, client, fetch, acquire, shareFetch, rejectionsLogged } = await setUp(t)
  await fixture.createTopic('orders', 2)
  await client.produce({ jobs: [0], orders: [1, 0] })
  await fetch()
  await acquire()
  await shareFetch({}, [
    [0, 1, ACCEPT],
    [2, 3, ACCEPT],
  ])
  t.notOk(broker.journal.entries().some(({ reasons }) => reasons))
  const admin = fixture.client('admin')
  await admin.request('Metadata', 12, {
    topics: [{ name: 'none' }],
    allowAutoTopicCreation: false,
  })
  await admin.request('DescribeGroups', 6, { groups: ['none'] })
  await t.rejects(fixture.createTopic('orders'))
  t.strictSame(rejectionsLogged(), [])
  t.strictSame((await diagnoseLater(broker, LATER_MS)).problems, [])
})

const REPETITIONS: Record<string, (stage: Stage) => Promise<unknown>> = {
  Produce: ({ client }) => client.produce({ jobs: [0, 0, 0] }),
  ShareFetch: async ({ acquire, shareFetch }) => {
    await acquire()
    await shareFetch({}, [[0, 0, ACCEPT]], [[1, 1, ACCEPT]], [[2, 2, ACCEPT]])
  },
}

for (const [api, send] of Object.entries(REPETITIONS)) {
  t.test(`a partition with several entries in a ${api} succeeds, and is a problem`, async (t) => {
    const stage = await setUp(t)
    const { broker, rejectionsLogged, client } = stage
    await send(stage)
    const expected =
      /partition 0 has 3 entries in the request, and Apache Kafka applies only the last/
    assertMatch(t, broker.journal.entries().at(-1), {
      errors: [],
      reasons: [{ message: expected, topic: 'jobs' }],
    })
    assertMatch(t, rejectionsLogged(), [expected])
    t.match(rejectionsLogged()[0], /^Accepted a \w+ request that loses data on Apache Kafka: /)
    assertMatch(t, inspected(broker), { tone: 'warn', causes: [expected] })
    t.match(await broker.report(), expected)
    await client.produce({ jobs: [0] })
    assertMatch(t, (await diagnoseLater(broker)).problems, [
      { rule: 'repeated-partition', name: 'shop' },
    ])
    t.strictSame((await diagnoseLater(broker, 11 * 60_000)).problems, [])
    await broker.reset()
    t.strictSame((await diagnoseLater(broker)).problems, [])
  })
}

t.test('an injected error has no reason', async (t) => {
  const { broker, shareFetch } = await setUp(t)
  broker.faults.error('ShareFetch', 'FENCED_LEADER_EPOCH', { topic: 'jobs' })
  await shareFetch({ shareSessionEpoch: 0 }, [])
  const { errors, reasons } = broker.journal.entries().at(-1)!
  t.strictSame([errors, reasons], [['FENCED_LEADER_EPOCH'], undefined])
})

t.test('a batch size of 0 acquires each record once', async (t) => {
  const { shareFetch } = await setUp(t)
  const { responses } = await shareFetch(
    { shareSessionEpoch: 0, batchSize: 0, maxWaitMs: 5000 },
    [],
  )
  assertMatch(t, responses[0].partitions[0].acquiredRecords, [
    { firstOffset: 0, lastOffset: 3, deliveryCount: 1 },
  ])
})

t.test('a transaction with only offsets is named while it blocks a consumer', async (t) => {
  const { fixture, broker, client } = await setUp(t)
  const { producerId, producerEpoch } = await fixture.initTransactions('invoices')
  const producer = { transactionalId: 'invoices', producerId, producerEpoch }
  const topics = [
    {
      name: 'jobs',
      partitions: [{ partitionIndex: 0, committedOffset: 1n }],
      partitionIndexes: [0],
    },
  ]
  await client.request('TxnOffsetCommit', 5, { ...producer, groupId: 'billing', topics })
  await client.request('OffsetFetch', 7, { groupId: 'billing', topics, requireStable: true })
  t.strictSame((await diagnoseLater(broker)).problems, [])
  const [failure] = instrumentsOf(broker).histories()[0]!.failures.all
  Object.assign(failure!, { sinceMs: failure!.sinceMs - LATER_MS })
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    {
      rule: 'blocking-transaction',
      name: 'invoices',
      groups: ['billing'],
      remedy: /fence invoices/,
    },
  ])
  await client.request('EndTxn', 5, { ...producer, committed: true })
  t.strictSame((await diagnoseLater(broker)).problems, [])
})

t.test('a reason never quotes a password, and is short', async (t) => {
  const { broker, client } = await setUp(t)
  const alter = async (
    resourceType: number,
    resourceName: string,
    configs: Record<string, string>,
  ) => {
    const entries = Object.entries(configs).map(([name, value]) => ({ name, value }))
    await client.request('AlterConfigs', 2, {
      resources: [{ resourceType, resourceName, configs: entries }],
    })
    return broker.journal.entries().at(-1)!.reasons![0]!.message
  }
  t.match(await alter(4, '', { 'ssl.key.password': 'secret' }), /^see the message of the response/)
  t.match(
    await alter(2, 'jobs', { 'retention.ms': 'x'.repeat(5000) }),
    /^Invalid value x{200,300}…$/,
  )
})
