import { t } from '#tap'
import { createPartitions } from '../../../../src/broker/api/create-partitions.ts'
import { createTopics } from '../../../../src/broker/api/create-topics.ts'
import { deleteTopics } from '../../../../src/broker/api/delete-topics.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { AclOperation, ResourceType } from '../../../../src/security/authorizer.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  type Body,
  broker,
  configOf,
  denyingAuthorizer,
  peer,
  ScriptedController,
  sendRequest,
  servicesOf,
  stateOf,
  TOPIC_A,
  TOPIC_B,
  topic,
} from '../admin-fixtures.ts'

const { INVALID_REQUEST, TOPIC_AUTHORIZATION_FAILED, REQUEST_TIMED_OUT } = ErrorCode
const { CREATE, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER } = AclOperation

const byName = (topics: Body[]): Body[] => [...topics].sort((a, b) => (a.name < b.name ? -1 : 1))

const creation = (names: string[], timeoutMs = 1000) => ({
  topics: names.map((name) => ({
    name,
    numPartitions: 2,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  })),
  timeoutMs,
  validateOnly: false,
})

const creator = () =>
  new ScriptedController(({ topics }) => ({
    topics: topics.map(({ name, numPartitions }: Body) => ({
      name,
      topicId: TOPIC_A,
      errorCode: 0,
      errorMessage: null,
      numPartitions,
      replicationFactor: 1,
      configs: [
        { name: 'retention.ms', value: '1', readOnly: false, configSource: 1, isSensitive: false },
      ],
    })),
  }))

t.test('CreateTopics', async (t) => {
  t.test('forwards valid requests to the controller', async (t) => {
    const controller = creator()
    const body = await sendRequest(createTopics(servicesOf({ controller })), 7, creation(['a']))
    assertMatch(t, body.topics, [
      { name: 'a', topicId: TOPIC_A, errorCode: 0, numPartitions: 2, configs: [{ value: '1' }] },
    ])
    assertMatch(t, controller.requests, [
      { api: 'CreateTopics', version: 7, principal: 'User:ANONYMOUS' },
    ])
  })

  t.test('rejects duplicate names and the metadata topic', async (t) => {
    const controller = creator()
    const request = creation(['twice', 'a', '__cluster_metadata', 'twice'])
    const body = await sendRequest(createTopics(servicesOf({ controller })), 7, request)
    assertMatch(t, byName(body.topics), [
      {
        name: '__cluster_metadata',
        errorCode: INVALID_REQUEST,
        errorMessage: 'Creation of internal topic __cluster_metadata is prohibited.',
      },
      { name: 'a', errorCode: 0 },
      { name: 'twice', errorCode: INVALID_REQUEST, errorMessage: 'Duplicate topic name.' },
    ])
    assertMatch(t, controller.requests, [{ request: { topics: [{ name: 'a' }] } }])
  })

  t.test('requires CREATE on the topic or the cluster', async (t) => {
    const creates = (isForbidden: Parameters<typeof denyingAuthorizer>[0]) =>
      sendRequest(
        createTopics(
          servicesOf({ controller: creator(), authorizer: denyingAuthorizer(isForbidden) }),
        ),
        7,
        creation(['a']),
      )
    const { topics } = await creates((operation) => operation === CREATE)
    assertMatch(t, topics, [{ errorCode: TOPIC_AUTHORIZATION_FAILED, topicId: ZERO_UUID }])
    for (const allowed of [ResourceType.CLUSTER, ResourceType.TOPIC]) {
      const body = await creates((operation, type) => operation === CREATE && type !== allowed)
      assertMatch(t, body.topics, [{ errorCode: 0 }])
    }
  })

  t.test('hides configs from unauthorized clients', async (t) => {
    const authorizer = denyingAuthorizer((operation) => operation === DESCRIBE_CONFIGS)
    const services = servicesOf({ controller: creator(), authorizer })
    assertMatch(t, (await sendRequest(createTopics(services), 7, creation(['a']))).topics, [
      {
        errorCode: 0,
        topicConfigErrorCode: TOPIC_AUTHORIZATION_FAILED,
        numPartitions: -1,
        replicationFactor: -1,
        configs: [],
      },
    ])
  })
})

t.test('a request for the controller', async (t) => {
  t.test('is retried while there is no active controller', async (t) => {
    const controller = creator()
    const absent = [1, 2, 3]
    const request: typeof controller.request = async (...args) => {
      if (absent.pop()) throw new KafkaError(ErrorCode.NOT_CONTROLLER)
      return ScriptedController.prototype.request.apply(controller, args) as never
    }
    const services = servicesOf({ controller: { request } })
    const { topics } = await sendRequest(createTopics(services), 7, creation(['a']))
    assertMatch(t, topics, [{ errorCode: 0 }])
  })

  t.test('times out if no controller becomes active', async (t) => {
    const request = () => Promise.reject(new KafkaError(ErrorCode.NOT_CONTROLLER))
    const services = servicesOf({ controller: { request } })
    const { topics } = await sendRequest(createTopics(services), 7, creation(['a'], 500))
    assertMatch(t, topics, [{ errorCode: REQUEST_TIMED_OUT, errorMessage: null }])
    t.equal(services.clocks.pacing.now(), 500)
  })

  t.test('is abandoned when the client disconnects', async (t) => {
    const request = () => {
      for (const listener of peer.endListeners) listener()
      return Promise.reject(new KafkaError(ErrorCode.NOT_CONTROLLER))
    }
    const services = servicesOf({ controller: { request } })
    await sendRequest(createTopics(services), 7, creation(['a'], 500))
    t.ok(services.clocks.pacing.now() < 500)
    t.equal(peer.endListeners.size, 0)
  })

  t.test('is not sent if its timeout has elapsed', async (t) => {
    const controller = creator()
    for (const timeoutMs of [0, -1]) {
      const services = servicesOf({ controller })
      const { topics } = await sendRequest(createTopics(services), 7, creation(['a'], timeoutMs))
      assertMatch(t, topics, [{ errorCode: REQUEST_TIMED_OUT }])
    }
    t.equal(controller.requests.length, 0)
  })

  t.test("fails with the controller's error", async (t) => {
    const request = () => Promise.reject(new Error('broken'))
    const services = servicesOf({ controller: { request } })
    const { topics } = await sendRequest(createTopics(services), 7, creation(['a']))
    assertMatch(t, topics, [
      { name: 'a', errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null },
    ])
  })
})

t.test('CreatePartitions', async (t) => {
  const controller = new ScriptedController(({ topics }) => ({
    results: topics.map(({ name }: Body) => ({ name, errorCode: 0, errorMessage: null })),
  }))
  const authorizer = denyingAuthorizer((operation, _, name) => operation === ALTER && name === 'b')
  const topics = ['a', 'b', 'c', 'c'].map((name) => ({ name, count: 3, assignments: null }))
  const request = { topics, timeoutMs: 1000, validateOnly: true }
  const body = await sendRequest(
    createPartitions(servicesOf({ controller, authorizer })),
    3,
    request,
  )
  assertMatch(t, byName(body.results), [
    { name: 'a', errorCode: 0 },
    { name: 'b', errorCode: TOPIC_AUTHORIZATION_FAILED },
    { name: 'c', errorCode: INVALID_REQUEST, errorMessage: 'Duplicate topic name.' },
  ])
  assertMatch(t, controller.requests, [
    { request: { topics: [{ name: 'a' }], validateOnly: true } },
  ])
})

t.test('DeleteTopics', async (t) => {
  const state = stateOf(broker(1), ...topic('a', TOPIC_A, [[1]]), ...topic('b', TOPIC_B, [[1]]))
  const deleter = () =>
    new ScriptedController(({ topics, topicNames }) => ({
      responses: [...topics, ...topicNames.map((name: string) => ({ name }))].map((it: Body) => ({
        ...it,
        errorCode: 0,
        errorMessage: null,
      })),
    }))
  const remove = async (topics: Body[], authorizer = denyingAuthorizer(() => false)) => {
    const controller = deleter()
    const handler = deleteTopics(servicesOf({ state, controller, authorizer }))
    const request = { topics, timeoutMs: 1000 }
    const { responses } = await sendRequest(handler, 6, request)
    return { responses, requests: controller.requests.flatMap(({ request }) => request.topics) }
  }
  const named = (name: string) => ({ name, topicId: ZERO_UUID })
  const byId = (topicId: string) => ({ name: null, topicId })

  t.test('accepts names and ids, and forwards ids to the controller', async (t) => {
    const { responses, requests } = await remove([named('a'), byId(TOPIC_B)])
    assertMatch(t, byName(responses), [
      { name: 'a', topicId: TOPIC_A, errorCode: 0 },
      { name: 'b', topicId: TOPIC_B, errorCode: 0 },
    ])
    t.strictSame(requests.map(({ topicId }: Body) => topicId).sort(), [TOPIC_A, TOPIC_B])
  })

  t.test('remembers which topics a client has deleted', async (t) => {
    const services = servicesOf({ state, controller: deleter() })
    await sendRequest(deleteTopics(services), 6, {
      topics: [named('a'), named('no')],
      timeoutMs: 1000,
    })
    const { deletedTopics } = services
    t.notOk(deletedTopics.take(peer, 'no'))
    t.notOk(deletedTopics.take({ ...peer }, 'a'), 'other clients are unaffected')
    t.ok(deletedTopics.take(peer, 'a'))
    t.notOk(deletedTopics.take(peer, 'a'), 'once')
    for (let n = 0; n <= 1000; n++) deletedTopics.add(peer, `t${n}`)
    t.notOk(deletedTopics.take(peer, 't0'), 'the oldest entry is evicted')
    t.ok(deletedTopics.take(peer, 't1'))
  })

  t.test('accepts and forwards only names before version 6', async (t) => {
    const controller = deleter()
    const handler = deleteTopics(servicesOf({ state, controller }))
    const { responses } = await sendRequest(handler, 5, {
      topicNames: ['a', 'no'],
      timeoutMs: 1000,
    })
    assertMatch(t, byName(responses), [
      { name: 'a', errorCode: 0, errorMessage: null },
      { name: 'no', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
    ])
    assertMatch(t, controller.requests, [{ request: { topics: [], topicNames: ['a'] } }])
  })

  t.test('rejects missing or ambiguous topic references', async (t) => {
    const unknownId = 'dddddddddddddddddddddA'
    for (const [topics, expected] of [
      [[named('no')], { name: 'no', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }],
      [
        [byId(unknownId)],
        { name: null, topicId: unknownId, errorCode: ErrorCode.UNKNOWN_TOPIC_ID },
      ],
      [[byId(ZERO_UUID)], { name: null, errorCode: INVALID_REQUEST }],
      [[{ name: 'a', topicId: TOPIC_A }], { name: 'a', errorCode: INVALID_REQUEST }],
      [[named('a'), named('a')], { name: 'a', errorCode: INVALID_REQUEST }],
      [[byId(TOPIC_A), byId(TOPIC_A)], { name: null, errorCode: INVALID_REQUEST }],
      [[byId(TOPIC_A), named('a')], { name: 'a', topicId: TOPIC_A, errorCode: INVALID_REQUEST }],
    ] as [Body[], Body][]) {
      const { responses, requests } = await remove(topics)
      assertMatch(t, responses, [expected])
      t.equal(responses.length, 1)
      t.strictSame(requests, [])
    }
  })

  t.test('reveals nothing about topics to unauthorized clients', async (t) => {
    const denyAll = denyingAuthorizer((_, type) => type === ResourceType.TOPIC || type === 4)
    const code = TOPIC_AUTHORIZATION_FAILED
    for (const [given, expected] of [
      [named('a'), { name: 'a', topicId: ZERO_UUID }],
      [named('no'), { name: 'no', topicId: ZERO_UUID }],
      [byId(TOPIC_A), { name: null, topicId: TOPIC_A }],
    ] as [Body, Body][]) {
      assertMatch(t, (await remove([given], denyAll)).responses, [{ ...expected, errorCode: code }])
    }
    const denyDelete = denyingAuthorizer((operation) => operation === DELETE)
    assertMatch(t, (await remove([byId(TOPIC_A)], denyDelete)).responses, [
      { name: 'a', errorCode: code },
    ])
    const mayDeleteAll = denyingAuthorizer(
      (operation, type) =>
        (operation === DELETE || operation === DESCRIBE) && type === ResourceType.TOPIC,
    )
    assertMatch(t, (await remove([byId(TOPIC_A)], mayDeleteAll)).responses, [{ errorCode: 0 }])
  })

  t.test('can be disabled', async (t) => {
    const config = configOf({ 'delete.topic.enable': 'false' })
    const handler = deleteTopics(servicesOf({ state, controller: deleter(), config }))
    for (const [version, errorCode] of [
      [2, INVALID_REQUEST],
      [3, ErrorCode.TOPIC_DELETION_DISABLED],
    ] as const) {
      const { responses } = await sendRequest(handler, version, {
        topicNames: ['a'],
        timeoutMs: 1000,
      })
      assertMatch(t, responses, [{ name: 'a', errorCode }])
    }
  })
})
