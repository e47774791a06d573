import { t } from '#tap'
import { describeCluster } from '../../../../src/broker/api/describe-cluster.ts'
import { describeTopicPartitions } from '../../../../src/broker/api/describe-topic-partitions.ts'
import { metadata } from '../../../../src/broker/api/metadata.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { AclOperation, ResourceType } from '../../../../src/security/authorizer.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  type Body,
  broker,
  configOf,
  denyingAuthorizer,
  peer,
  replay,
  ScriptedController,
  sendRequest,
  servicesOf,
  stateOf,
  TOPIC_A,
  TOPIC_B,
  topic,
} from '../admin-fixtures.ts'

const AUTHORIZED_OPERATIONS_OMITTED = -(2 ** 31)
const outcomes = ({ topics }: Body) => topics.map((it: Body) => [it.name, it.errorCode])
const UNKNOWN = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION

t.test('Metadata', async (t) => {
  const state = () =>
    stateOf(
      broker(1),
      broker(2, true),
      broker(3, false, 'OTHER'),
      ...topic('a', TOPIC_A, [[1], [2, 1], [3, 1], [9]]),
      ...topic('b', TOPIC_B, [[1]]),
    )

  t.test('returns the leader, or the reason why none is available', async (t) => {
    const handler = metadata(servicesOf({ state: state() }))
    const body = await sendRequest(handler, 13, { topics: [{ name: 'a' }] })
    assertMatch(t, body, {
      brokers: [{ nodeId: 1, host: 'host-1', port: 9092, rack: null }],
      clusterId: 'cluster-of-the-tests-A',
      controllerId: 1,
      errorCode: 0,
      topics: [
        { name: 'a', topicId: TOPIC_A, topicAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED },
      ],
    })
    assertMatch(t, body.topics[0].partitions, [
      { errorCode: 0, leaderId: 1, leaderEpoch: 5, replicaNodes: [1], offlineReplicas: [] },
      { errorCode: 0, leaderId: 2, replicaNodes: [2, 1], isrNodes: [2, 1], offlineReplicas: [2] },
      { errorCode: ErrorCode.LISTENER_NOT_FOUND, leaderId: -1, offlineReplicas: [3] },
      { errorCode: ErrorCode.LEADER_NOT_AVAILABLE, leaderId: -1, offlineReplicas: [9] },
    ])
  })

  t.test('does not report a missing listener before version 6', async (t) => {
    const body = await sendRequest(metadata(servicesOf({ state: state() })), 5, {
      topics: [{ name: 'a' }],
    })
    t.equal(body.topics[0].partitions[2].errorCode, ErrorCode.LEADER_NOT_AVAILABLE)
  })

  t.test('omits unavailable replicas in version 0', async (t) => {
    const body = await sendRequest(metadata(servicesOf({ state: state() })), 0, {
      topics: [{ name: 'a' }],
    })
    assertMatch(t, body.topics[0].partitions[1], {
      errorCode: ErrorCode.REPLICA_NOT_AVAILABLE,
      replicaNodes: [1],
      isrNodes: [1],
    })
  })

  t.test('returns all topics for null, or for an empty list in version 0', async (t) => {
    const handler = metadata(servicesOf({ state: state() }))
    for (const [version, topics, expected] of [
      [0, [], ['a', 'b']],
      [1, null, ['a', 'b']],
      [1, [], []],
      [13, null, ['a', 'b']],
    ] as const) {
      const body = await sendRequest(handler, version, { topics })
      t.strictSame(
        body.topics.map((it: Body) => it.name),
        expected,
      )
    }
  })

  t.test('looks up topics by id and then ignores names', async (t) => {
    const handler = metadata(servicesOf({ state: state() }))
    const byId = (topicId: string) => ({ topicId, name: null })
    const topics = [byId(TOPIC_B), byId('dddddddddddddddddddddA'), { name: 'a' }]
    t.strictSame(outcomes(await sendRequest(handler, 12, { topics })), [
      [null, ErrorCode.UNKNOWN_TOPIC_ID],
      ['b', 0],
    ])
    assertMatch(t, await sendRequest(handler, 10, { topics: [byId(TOPIC_B)] }), {
      brokers: [],
      clusterId: null,
      topics: [{ name: '', topicId: TOPIC_B, errorCode: ErrorCode.INVALID_REQUEST }],
    })
    assertMatch(t, await sendRequest(handler, 13, { topics: [{ name: null }] }), {
      topics: [{ name: '', errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }],
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
    })
  })

  t.test('returns authorized operations', async (t) => {
    const authorizer = denyingAuthorizer((operation) => operation === AclOperation.WRITE)
    const handler = metadata(servicesOf({ state: state(), authorizer }))
    const options = {
      includeTopicAuthorizedOperations: true,
      includeClusterAuthorizedOperations: true,
    }
    const body = await sendRequest(handler, 10, { topics: [{ name: 'a' }], ...options })
    t.equal(body.topics[0].topicAuthorizedOperations, 3576 - (1 << AclOperation.WRITE))
    t.equal(body.clusterAuthorizedOperations, 8096)
  })

  t.test('hides topics from unauthorized clients', async (t) => {
    const authorizer = denyingAuthorizer(
      (operation, type, name) =>
        operation === AclOperation.DESCRIBE && type === ResourceType.TOPIC && name === 'a',
    )
    const handler = metadata(servicesOf({ state: state(), authorizer }))
    t.strictSame(outcomes(await sendRequest(handler, 13, { topics: null })), [['b', 0]])
    assertMatch(t, await sendRequest(handler, 13, { topics: [{ name: 'a' }] }), {
      topics: [{ name: 'a', topicId: ZERO_UUID, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }],
    })
    assertMatch(t, await sendRequest(handler, 13, { topics: [{ name: null, topicId: TOPIC_A }] }), {
      topics: [{ name: null, topicId: TOPIC_A, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }],
    })
  })
})

t.test('a requested topic that does not exist', async (t) => {
  const setUpAutoCreation = () => {
    const state = stateOf(broker(1))
    const controller = new ScriptedController(({ topics }) => {
      const created = topics.filter(({ name }: Body) => name !== 'refused')
      for (const { name } of created) replay(state, ...topic(name, TOPIC_A, [[1]]))
      return {
        topics: topics.map(({ name }: Body) => ({
          name,
          errorCode: name === 'refused' ? ErrorCode.INVALID_REPLICATION_FACTOR : 0,
        })),
      }
    })
    return { state, controller }
  }

  t.test("uses the broker's explicit defaults, and otherwise the controller's", async (t) => {
    const settings = { 'num.partitions': '1', 'default.replication.factor': '3' }
    for (const [set, expected] of [
      [{}, { numPartitions: -1, replicationFactor: -1 }],
      [settings, { numPartitions: 1, replicationFactor: 3 }],
    ] as const) {
      const { state, controller } = setUpAutoCreation()
      const handler = metadata(servicesOf({ state, controller, config: configOf(set) }))
      await sendRequest(handler, 4, { topics: [{ name: 'new' }], allowAutoTopicCreation: true })
      assertMatch(t, controller.requests, [{ request: { topics: [{ name: 'new', ...expected }] } }])
    }
  })

  t.test('is created and usable when the response arrives', async (t) => {
    const { state, controller } = setUpAutoCreation()
    const config = configOf({ 'num.partitions': '4' })
    const handler = metadata(servicesOf({ state, controller, config }))
    const body = await sendRequest(handler, 4, {
      topics: [{ name: 'new' }],
      allowAutoTopicCreation: true,
    })
    assertMatch(t, body.topics, [{ name: 'new', errorCode: 0, partitions: [{ leaderId: 1 }] }])
    assertMatch(t, controller.requests, [
      {
        api: 'CreateTopics',
        principal: 'User:ANONYMOUS',
        request: { topics: [{ name: 'new', numPartitions: 4, replicationFactor: -1 }] },
      },
    ])
  })

  t.test('is created once for concurrent requests', async (t) => {
    const { state, controller } = setUpAutoCreation()
    const handler = metadata(servicesOf({ state, controller }))
    const topics = [{ name: 'new' }]
    const bodies = await Promise.all([
      sendRequest(handler, 13, { topics }),
      sendRequest(handler, 13, { topics }),
    ])
    for (const body of bodies) t.strictSame(outcomes(body), [['new', 0]])
    t.equal(controller.requests.length, 1)
  })

  t.test('is reported as unknown once to the client that just deleted it', async (t) => {
    const { state, controller } = setUpAutoCreation()
    const services = servicesOf({ state, controller })
    services.deletedTopics.add(peer, 'new')
    const [handler, topics] = [metadata(services), [{ name: 'new' }]]
    t.strictSame(outcomes(await sendRequest(handler, 13, { topics })), [['new', UNKNOWN]])
    t.equal(controller.requests.length, 1, 'the topic is still created')
    t.strictSame(outcomes(await sendRequest(handler, 13, { topics })), [['new', 0]])
  })

  t.test('is unknown if it cannot be created', async (t) => {
    const { state, controller } = setUpAutoCreation()
    const handler = metadata(servicesOf({ state, controller }))
    t.strictSame(outcomes(await sendRequest(handler, 13, { topics: [{ name: 'refused' }] })), [
      ['refused', UNKNOWN],
    ])
    t.strictSame(outcomes(await sendRequest(handler, 13, { topics: [{ name: 'not legal' }] })), [
      ['not legal', ErrorCode.INVALID_TOPIC_EXCEPTION],
    ])
    t.equal(controller.requests.length, 1, 'an invalid name is not forwarded')
  })

  t.test('is unknown if auto-creation is disabled', async (t) => {
    const { state, controller } = setUpAutoCreation()
    const topics = [{ name: 'new' }]
    const off = configOf({ 'auto.create.topics.enable': 'false' })
    const authorizer = denyingAuthorizer((operation) => operation === AclOperation.CREATE)
    const forbidden = metadata(servicesOf({ state, controller, authorizer }))
    for (const [handler, allowAutoTopicCreation, code] of [
      [metadata(servicesOf({ state, controller })), false, UNKNOWN],
      [metadata(servicesOf({ state, controller, config: off })), true, UNKNOWN],
      [forbidden, true, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
    ] as const) {
      const body = await sendRequest(handler, 13, { topics, allowAutoTopicCreation })
      t.strictSame(outcomes(body), [['new', code]])
    }
    t.equal(controller.requests.length, 0)
  })

  t.test('gets dedicated settings if it is internal', async (t) => {
    const { state, controller } = setUpAutoCreation()
    const handler = metadata(servicesOf({ state, controller }))
    const body = await sendRequest(handler, 13, { topics: [{ name: '__consumer_offsets' }] })
    assertMatch(t, body.topics, [{ isInternal: true, errorCode: 0 }])
    const { request } = controller.requests[0]!
    assertMatch(t, request.topics, [{ numPartitions: 50, replicationFactor: 1 }])
    assertMatch(t, request.topics[0].configs, [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'producer' },
      { name: 'segment.bytes', value: '104857600' },
    ])
  })
})

t.test('DescribeTopicPartitions', async (t) => {
  const state = stateOf(
    broker(1),
    ...topic('b', TOPIC_B, [[1], [1]]),
    ...topic('a', TOPIC_A, [[1], [1], [1]]),
  )
  const page = async (body: object, authorizer = denyingAuthorizer(() => false)) => {
    const handler = describeTopicPartitions(servicesOf({ state, authorizer }))
    const { topics, nextCursor } = await sendRequest(handler, 0, body)
    const indexes = topics.map(({ name, partitions }: Body) => [
      name,
      ...partitions.map(({ partitionIndex }: Body) => partitionIndex),
    ])
    return { topics, indexes, nextCursor }
  }
  const cursor = (topicName: string, partitionIndex: number) => ({ topicName, partitionIndex })

  t.test('returns topics in name order', async (t) => {
    const { indexes, topics, nextCursor } = await page({ topics: [] })
    t.strictSame(indexes, [
      ['a', 0, 1, 2],
      ['b', 0, 1],
    ])
    t.equal(nextCursor, null)
    t.match(topics[0], { topicId: TOPIC_A, topicAuthorizedOperations: 3576 })
    assertMatch(t, topics[0].partitions[0], { eligibleLeaderReplicas: [], lastKnownElr: [] })
  })

  t.test('stops at the limit and resumes from the cursor', async (t) => {
    const first = await page({ topics: [], responsePartitionLimit: 2 })
    assertMatch(t, first, { indexes: [['a', 0, 1]], nextCursor: cursor('a', 2) })
    const next = { topics: [], responsePartitionLimit: 2, cursor: first.nextCursor }
    assertMatch(t, await page(next), {
      indexes: [
        ['a', 2],
        ['b', 0],
      ],
      nextCursor: cursor('b', 1),
    })
    const exact = { topics: [], responsePartitionLimit: 3 }
    assertMatch(t, await page(exact), { indexes: [['a', 0, 1, 2]], nextCursor: cursor('b', 0) })
  })

  t.test('rejects a cursor outside the requested topics', async (t) => {
    for (const wrong of [cursor('a', 0), cursor('b', -1)]) {
      const { topics } = await page({ topics: [{ name: 'b' }], cursor: wrong })
      assertMatch(t, topics, [{ name: 'b', errorCode: ErrorCode.INVALID_REQUEST }])
    }
  })

  t.test('reports unknown topics', async (t) => {
    const { topics } = await page({ topics: [{ name: 'no' }, { name: 'no such' }] })
    assertMatch(t, topics, [
      { name: 'no', errorCode: UNKNOWN },
      { name: 'no such', errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION },
    ])
  })

  t.test('hides unauthorized topics', async (t) => {
    const secret = denyingAuthorizer((_, __, name) => name === 'a')
    t.strictSame((await page({ topics: [] }, secret)).indexes, [['b', 0, 1]])
    const { topics } = await page({ topics: [{ name: 'a' }] }, secret)
    assertMatch(t, topics, [{ name: 'a', errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }])
  })
})

t.test('DescribeCluster', async (t) => {
  const state = stateOf(broker(1), broker(2, true), broker(3, false, 'OTHER'))
  const handler = describeCluster(servicesOf({ state }))
  const ids = ({ brokers }: Body) => brokers.map((it: Body) => [it.brokerId, it.isFenced])
  const body = await sendRequest(handler, 2, { includeClusterAuthorizedOperations: true })
  t.match(body, { errorCode: 0, endpointType: 1, controllerId: 1 })
  t.equal(body.clusterAuthorizedOperations, 8096)
  t.strictSame(ids(body), [[1, false]])
  const all = { includeClusterAuthorizedOperations: false, includeFencedBrokers: true }
  t.strictSame(ids(await sendRequest(handler, 2, all)), [
    [1, false],
    [2, true],
  ])
  for (const [endpointType, errorCode] of [
    [2, ErrorCode.MISMATCHED_ENDPOINT_TYPE],
    [9, ErrorCode.UNSUPPORTED_ENDPOINT_TYPE],
  ]) {
    const wrong = { includeClusterAuthorizedOperations: false, endpointType }
    assertMatch(t, await sendRequest(handler, 1, wrong), { errorCode, brokers: [], clusterId: '' })
  }
})
