import { t } from '#tap'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { metadataBody } from '../../../../support/broker-fixture.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'
import { until } from '../../../../support/until.ts'

t.test('the control API has the port of the console, and is disabled with it', async (t) => {
  const { broker } = await ControlFixture.start(t, { controlPort: undefined as never })
  t.equal(`${broker.controlUrl}/console/`, broker.consoleUrl)
  const closed = await ControlFixture.start(t, {
    controlPort: undefined as never,
    consolePort: false,
  })
  t.equal(closed.broker.controlUrl, undefined)
})

t.test('health, and a failed broker', async (t) => {
  const control = await ControlFixture.start(t)
  const { broker } = control
  t.strictSame(await control.get('/health'), {
    status: 'ok',
    bootstrapServers: broker.bootstrapServers,
    clusterId: broker.clusterId,
    nodeId: broker.nodeId,
    profile: 'test',
  })
  await control.fixture.createTopic('orders')
  broker.faults.diskFull({ path: '/orders-0/' })
  await control.fixture.client().produce({ orders: [0] })
  const { status, body } = await until(async () => {
    const response = await control.request('GET', '/health')
    return response.status === 200 ? undefined : response
  }, 'the failure')
  t.match({ status, body }, { status: 503, body: { error: { code: 'BROKER_FAILED' } } })
  t.match(await control.post('/restart'), { done: true })
  t.equal((await control.request('GET', '/health')).status, 200)
})

t.test('topics and records', async (t) => {
  const control = await ControlFixture.start(t)
  const created = await control.post('/topics', {
    name: 'orders',
    partitions: 2,
    configs: { 'retention.ms': 1000 },
  })
  assertMatch(t, created, {
    name: 'orders',
    configs: { 'retention.ms': '1000' },
    partitions: [{ partition: 0 }, { partition: 1 }],
  })
  t.strictSame(
    await control.post('/topics/orders/records', {
      records: [
        { partition: 1, key: 'k', value: { total: 3 }, headers: { trace: 'x' }, timestamp: 5 },
        { partition: 1, key: null, value: { base64: '//8=' } },
        { partition: 0, value: null },
      ],
    }),
    { produced: 3 },
  )
  const { records } = await control.get('/topics/orders/records?partition=1')
  assertMatch(t, records, [
    { offset: 0, key: 'k', value: '{"total":3}', timestampMs: 5, headers: [{ name: 'trace' }] },
    { offset: 1, key: null, valueBase64: '//8=' },
  ])
  t.notOk('valueBase64' in records[0])
  t.match((await control.get('/topics/orders/records?partition=1&from=1')).records, { length: 1 })
  t.match((await control.get('/topics/orders/records?max=1')).records, { length: 2 })
  t.strictSame((await control.get('/topics/orders/records?max=1')).next, [
    { partition: 1, from: 1 },
  ])
  t.notOk('next' in (await control.get('/topics/orders/records?max=2')))
  t.strictSame(await control.get('/topics'), {
    topics: [{ name: 'orders', partitionCount: 2, messageCount: 3 }],
  })
  assertMatch(t, await control.get('/topics/orders'), {
    partitions: [{ highWatermark: 1 }, { highWatermark: 2 }],
  })
  await control.post('/topics/new/records', { records: [{ value: 'creates the topic' }] })
  t.match(await control.get('/topics/new'), { name: 'new' })
  t.match(await control.request('POST', '/topics', { name: 'orders' }), {
    status: 409,
    body: { error: { code: 'TOPIC_ALREADY_EXISTS' } },
  })
  t.match(await control.request('DELETE', '/topics/orders'), { status: 200 })
  for (const path of ['/topics/orders', '/topics/orders/records', '/topics/toString']) {
    t.match(await control.request('GET', path), {
      status: 404,
      body: { error: { code: 'UNKNOWN_TOPIC_OR_PARTITION' } },
    })
  }
})

t.test('producing requires an existing topic when auto-creation is off', async (t) => {
  const config = { 'auto.create.topics.enable': 'false' }
  const control = await ControlFixture.start(t, { config })
  const response = await control.request('POST', '/topics/new/records', {
    records: [{ value: 'x' }],
  })
  t.match(response, { status: 404, body: { error: { code: 'UNKNOWN_TOPIC_OR_PARTITION' } } })
})

t.test('groups and committed offsets', async (t) => {
  const control = await ControlFixture.start(t)
  await control.post('/topics/orders/records', { records: [{ value: 'a' }, { value: 'b' }] })
  t.match(await control.request('GET', '/groups/billing'), {
    status: 404,
    body: { error: { code: 'GROUP_ID_NOT_FOUND' } },
  })
  const put = await control.request('PUT', '/groups/a%2Fb/offsets', {
    offsets: { orders: { 0: 1 } },
  })
  assertMatch(t, put, {
    status: 200,
    body: { lag: 1, offsets: [{ topic: 'orders', offset: 1, lag: 1 }] },
  })
  assertMatch(t, await control.get('/groups'), { groups: [{ groupId: 'a/b', state: 'Empty' }] })
  assertMatch(t, await control.get('/groups/a%2Fb'), { groupId: 'a/b', members: [] })
  for (const [path, code, message] of [
    ['groups/a%2Fb/offsets?topic=odrers', 'UNKNOWN_TOPIC_OR_PARTITION', /did you mean orders/],
    ['topics/odrers/records', 'UNKNOWN_TOPIC_OR_PARTITION', /did you mean orders/],
    ['groups/a%2Fc/offsets', 'GROUP_ID_NOT_FOUND', /did you mean a\/b/],
  ] as const) {
    const response = await control.request('GET', `/${path}`)
    assertMatch(t, response, { status: 404, body: { error: { code, message } } })
  }
  await control.fixture.createTopic('other')
  assertMatch(t, await control.get('/groups/a%2Fb/offsets?topic=other'), { offsets: [], lag: 0 })
  t.match(await control.request('PUT', '/groups/x/offsets', { offsets: { orders: -1 } }), {
    status: 400,
  })
  t.match(await control.request('DELETE', '/groups/a%2Fb'), { status: 200 })
  t.strictSame(await control.get('/groups'), { groups: [] })
})

t.test('transactions and producer fencing', async (t) => {
  const control = await ControlFixture.start(t)
  t.strictSame(await control.get('/transactions'), { transactions: [] })
  assertMatch(t, await control.request('POST', '/transactions/payer/fence'), {
    status: 404,
    body: { error: { code: 'TRANSACTIONAL_ID_NOT_FOUND' } },
  })
  const { producerEpoch } = await control.fixture.initTransactions('payer')
  const fenced = await control.post('/transactions/payer/fence')
  t.match(fenced, { producerEpoch: producerEpoch + 1 })
  assertMatch(t, await control.get('/transactions'), {
    transactions: [{ transactionalId: 'payer', state: 'Empty', producerId: fenced.producerId }],
  })
})

t.test('the journal', async (t) => {
  const control = await ControlFixture.start(t)
  const client = control.fixture.client('shop')
  await client.request('Metadata', 9, metadataBody(['none']))
  await client.request('ApiVersions', 0, {})
  const { entries, lastNumber } = await control.get('/journal')
  t.equal(lastNumber, 2)
  assertMatch(t, entries, [
    { number: 1, api: 'Metadata', version: 9, clientId: 'shop', outcome: 'answered' },
    { number: 2, api: 'ApiVersions', response: { errorCode: 0 } },
  ])
  t.strictSame(
    (await control.get('/journal?bodies=false')).entries,
    entries.map((entry: object) => ({ ...entry, request: {}, response: null })),
  )
  const filtered = async (query: string) => {
    return (await control.get(`/journal?${query}`)).entries.map((e: { number: number }) => e.number)
  }
  t.strictSame(await filtered('api=Metadata'), [1])
  t.strictSame(await filtered('after=1'), [2])
  t.strictSame(await filtered('max=1'), [2])
  t.strictSame(await filtered('clientId=%2F%5Esh%2F'), [1, 2])
  t.strictSame(await filtered('error=UNKNOWN_TOPIC_OR_PARTITION'), [1])
  t.match(await control.request('GET', '/journal?api=Nope'), { status: 400 })
  t.match(await control.request('GET', '/journal?clientId=%2F(%2F'), { status: 400 })
  t.match(await control.request('DELETE', '/journal'), { status: 200 })
  t.strictSame(await filtered(''), [])
})

t.test('faults', async (t) => {
  const control = await ControlFixture.start(t)
  await control.fixture.createTopic('orders')
  const spec = { kind: 'error', api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', topic: '/^ord/' }
  t.match(await control.post('/faults', { ...spec, times: 1 }), { id: 1, spec, isActive: true })
  const client = control.fixture.client()
  const { responses } = await client.produce({ orders: [0] })
  assertMatch(t, responses, [{ partitionResponses: [{ errorCode: 6 }] }])
  assertMatch(t, await control.get('/faults'), { faults: [] })
  t.match(await control.get('/faults/1'), { id: 1, calls: 1, hits: 1, isActive: false })
  control.broker.faults.blackhole(/missing/)
  assertMatch(t, await control.get('/faults'), {
    faults: [{ id: 2, spec: { clientId: '/missing/' } }],
  })
  t.match(await control.request('DELETE', '/faults/2'), { status: 200, body: { isActive: false } })
  t.match(await control.get('/faults/2'), { id: 2, hits: 0 }, 'a stopped fault can still be read')
  t.match(await control.post('/wait/fault', { id: 1 }), { id: 1, hits: 1 })
  t.match(await control.request('POST', '/wait/fault', { id: 1, hits: 2, timeoutMs: 1 }), {
    status: 408,
    body: { error: { message: /fired 1 of 2 times .*recent requests: .*Produce/ } },
  })
  await control.post('/faults', { kind: 'down' })
  t.match(await client.send('Metadata', 9, metadataBody([])), { kind: 'closed' })
  t.match(await control.request('DELETE', '/faults'), { status: 200 })
  await control.fixture.client().produce({ orders: [0] })
  for (const [wrong, message] of [
    [{}, /requires kind/],
    [{ kind: 'errors' }, /kind must be one of error, delay/],
    [{ kind: 'error', api: 'Produce', error: 'NOPE' }, /error must be .*, got NOPE/],
    [{ kind: 'delay', api: 'Produce' }, /ms is required/],
    [{ kind: 'down', topic: 'orders' }, /unknown option topic/],
    [{ kind: 'drop', api: '*', topic: '/(/' }, /./],
    [{ kind: 'drop', api: '*', constructor: 1 }, /constructor/],
  ] as const) {
    const { status, body } = await control.request('POST', '/faults', wrong)
    t.match({ status, body }, { status: 400, body: { error: { message } } }, JSON.stringify(wrong))
  }
  t.match(await control.request('GET', '/faults/9'), { status: 404 })
  t.match(await control.request('GET', '/faults/x'), { status: 400 })
})

t.test('the clock', async (t) => {
  const control = await ControlFixture.start(t, { clock: 'virtual' })
  const { nowMs } = await control.get('/clock')
  t.match(await control.post('/clock', { advance: '45s' }), {
    isVirtual: true,
    nowMs: nowMs + 45_000,
  })
  t.match(await control.post('/clock', { advance: 500 }), { nowMs: nowMs + 45_500 })
  t.match(await control.request('POST', '/clock', { advance: 'soon' }), { status: 400 })
  t.match(await control.request('POST', '/clock', { advance: null }), { status: 400 })
  for (const advance of ['36526d', Number.MAX_VALUE, {}]) {
    t.match(
      await control.request('POST', '/clock', { advance }),
      { status: 400 },
      'an excessive or invalid duration',
    )
  }
  const real = await ControlFixture.start(t)
  t.match(await real.get('/clock'), { isVirtual: false })
  t.match(await real.request('POST', '/clock', { advance: 1 }), {
    status: 409,
    body: { error: { code: 'CLOCK_NOT_VIRTUAL' } },
  })
})

t.test('waits', async (t) => {
  const control = await ControlFixture.start(t)
  const waiting = control.post('/wait/messages', { topic: 'orders', count: 2 })
  await control.post('/topics/orders/records', { records: [{ value: 'a' }] })
  await control.post('/topics/orders/records', { records: [{ value: 'b' }] })
  assertMatch(t, (await waiting).records, [{ value: 'a' }, { value: 'b' }])
  const commit = control.post('/wait/commit', { groupId: 'g', topic: 'orders', offset: 1 })
  await control.request('PUT', '/groups/g/offsets', { offsets: { orders: 2 } })
  t.match(await commit, { topic: 'orders', partition: 0, offset: 2, lag: 0 })
  t.match(await control.post('/wait/group', { groupId: 'g', members: 0 }), { state: 'Empty' })
  const request = control.post('/wait/request', { api: 'Metadata', clientId: 'late' })
  await control.fixture.client('early').request('Metadata', 9, metadataBody([]))
  await control.fixture.client('late').request('Metadata', 9, metadataBody([]))
  t.match(await request, { api: 'Metadata', clientId: 'late', outcome: 'answered' })
})

t.test('a timed-out wait reports the observed state', async (t) => {
  const control = await ControlFixture.start(t)
  await control.post('/topics/orders/records', { records: [{ value: 'a' }] })
  await control.fixture.client('shop').request('Metadata', 9, metadataBody([]))
  const cases: [path: string, body: object, message: RegExp, saw: unknown][] = [
    ['messages', { topic: 'orders', count: 2 }, /for 2 messages in orders.*a$/, [{ value: 'a' }]],
    ['messages', { topic: 'none', count: 1 }, /the topic does not exist/, null],
    ['group', { groupId: 'g', state: 'Stable' }, /the group does not exist/, { state: 'Dead' }],
    ['assignment', { groupId: 'g', topics: ['orders'] }, /an assignment of orders/, {}],
    ['commit', { groupId: 'g', topic: 'orders' }, /nothing committed/, []],
    ['request', { api: 'Produce' }, /Metadata from shop/, [{ api: 'Metadata' }]],
  ]
  for (const [what, body, message, saw] of cases) {
    const response = await control.request('POST', `/wait/${what}`, { ...body, timeoutMs: 30 })
    t.match(
      response,
      { status: 408, body: { error: { code: 'WAIT_TIMEOUT', message, saw } } },
      what,
    )
  }
  t.match(await control.request('POST', '/wait/group', { groupId: 'g', timeoutMs: 1e9 }), {
    status: 400,
  })
})

t.test('an assignment wait includes fetching unless that is disabled', async (t) => {
  const control = await ControlFixture.start(t)
  await control.fixture.createTopic('orders')
  const paused = control.fixture.client('paused')
  await paused.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
  const joining = {
    groupId: 'g',
    memberId: 'm',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['orders'],
    topicPartitions: [],
  }
  await until(async () => {
    const { errorCode } = await paused.request('ConsumerGroupHeartbeat', 1, joining)
    return errorCode === 0 || undefined
  }, 'a member')
  const assigned = [{ clientId: 'paused', assignment: [{ topic: 'orders', partitions: [0] }] }]
  const waiting = { groupId: 'g', fetching: false }
  assertMatch(t, await control.post('/wait/assignment', waiting), { members: assigned })
  const message = /not yet fetching from orders-0\. .*poll\(\)/
  const timedOut = { status: 408, body: { error: { code: 'WAIT_TIMEOUT', message } } }
  t.match(
    await control.request('POST', '/wait/assignment', { groupId: 'g', timeoutMs: 30 }),
    timedOut,
  )
  const url = control.broker.controlUrl!
  const output = await runCommand('wait', ['assignment', 'g', '--assigned', '--control', url], {})
  t.match(output.join('\n'), /paused .*orders-\[0\]/)
})

t.test('a wait can be aborted', async (t) => {
  const { broker } = await ControlFixture.start(t)
  const controller = new AbortController()
  const waiting = broker.waitForGroup('missing', { signal: controller.signal })
  controller.abort(new Error('enough'))
  await t.rejects(waiting, /enough/)
  const { signal } = controller
  await t.rejects(broker.waitForMessages('none', 1, { signal }), /enough/)
})

t.test('a wait ends when its client disconnects or the broker closes', async (t) => {
  const control = await ControlFixture.start(t)
  const body = JSON.stringify({ topic: 'orders', count: 1, timeoutMs: 200_000 })
  const head = `Host: localhost\r\nContent-Type: application/json\r\nContent-Length: ${body.length}`
  const request = `POST /wait/messages HTTP/1.1\r\n${head}\r\n\r\n${body}`
  const disconnected = await control.raw()
  disconnected.send(request)
  disconnected.close()
  const connected = await control.raw()
  connected.send(request)
  t.match(await control.get('/health'), { status: 'ok' })
  await control.broker.close()
  await until(() => connected.isClosed, 'the connection to be closed')
})

t.test('seeds in every format, resets and snapshots', async (t) => {
  const control = await ControlFixture.start(t)
  const seed = (type: string, text: string, query = '') =>
    control.request('POST', `/seed${query}`, text, { 'content-type': type })
  const values = async (topic: string) =>
    (await control.get(`/topics/${topic}/records`)).records.map((r: { value: string }) => r.value)
  await seed('application/json', '{"topics":{"a":{"partitions":2,"records":[{"value":"json"}]}}}')
  await seed(
    'application/yaml; charset=utf-8',
    'topics:\n  b:\n    records:\n      - value: yaml\n',
  )
  await seed('application/x-ndjson', '{"topic":"c","value":"one"}\n{"value":"two"}\n', '?topic=c')
  await seed('text/csv', 'key,value\nk,csv\n', '?topic=d.e')
  t.strictSame(await Promise.all(['a', 'b', 'c', 'd.e'].map(values)), [
    ['json'],
    ['yaml'],
    ['one', 'two'],
    ['csv'],
  ])
  await control.post('/topics/a/records', { records: [{ value: 'later' }] })
  const snapshot = await control.post('/snapshots')
  t.match(snapshot, { topics: 4, groups: 0, bytes: Number })
  t.match(await control.post('/reset'), { done: true })
  t.strictSame(await values('a'), ['json'])
  t.match(await control.post(`/snapshots/${snapshot.id}/restore`), { id: snapshot.id })
  t.strictSame(await values('a'), ['json', 'later'])
  assertMatch(t, await control.get('/snapshots'), { snapshots: [{ id: snapshot.id }] })
  t.match(await control.request('DELETE', `/snapshots/${snapshot.id}`), { status: 200 })
  t.match(await control.request('POST', `/snapshots/${snapshot.id}/restore`), { status: 404 })
})

t.test('concurrent changes run one at a time', async (t) => {
  const control = await ControlFixture.start(t)
  const seed = (n: number) => control.request('POST', '/seed', { topics: { [`t${n}`]: null } })
  const results = await Promise.all([
    ...[1, 2, 3, 4].map(seed),
    control.request('POST', '/snapshots'),
    control.request('POST', '/restart'),
    control.request('POST', '/restart'),
    control.request('POST', '/reset'),
  ])
  t.ok(
    results.every(({ status }) => status === 200),
    results.map(({ text }) => text).join(),
  )
  t.equal((await control.get('/topics')).topics.length, 4)
})

t.test('sets the advertised address', async (t) => {
  const control = await ControlFixture.start(t)
  const advertisedBroker = async () =>
    (await control.fixture.client().request('Metadata', 9, metadataBody([]))).brokers[0]
  t.match(await control.request('PUT', '/advertised-listeners', { address: 'kafka.test:19092' }), {
    status: 200,
  })
  t.equal((await control.get('/health')).bootstrapServers, 'kafka.test:19092')
  t.match(await control.request('PUT', '/advertised-listeners', { address: 'nonsense' }), {
    status: 400,
  })
  await control.request('PUT', '/advertised-listeners', { address: null })
  t.match(await advertisedBroker(), { host: '127.0.0.1' })
})

t.test('reports a port that is in use', async (t) => {
  const { port } = await ControlFixture.start(t)
  const second = ControlFixture.start(t, { controlPort: port })
  await t.rejects(second, new RegExp(`Cannot open the control API: port ${port} is in use`))
})
