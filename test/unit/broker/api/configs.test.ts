import { t } from '#tap'
import { alterConfigs } from '../../../../src/broker/api/alter-configs.ts'
import { describeConfigs } from '../../../../src/broker/api/describe-configs.ts'
import { incrementalAlterConfigs } from '../../../../src/broker/api/incremental-alter-configs.ts'
import { listConfigResources } from '../../../../src/broker/api/list-config-resources.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { AclOperation } from '../../../../src/security/authorizer.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  type Body,
  broker,
  configOf,
  denyingAuthorizer,
  ScriptedController,
  sendRequest,
  servicesOf,
  setting,
  stateOf,
  TOPIC_A,
  topic,
} from '../admin-fixtures.ts'

const TOPIC = 2
const BROKER = 4
const BROKER_LOGGER = 8
const CLIENT_METRICS = 16
const GROUP = 32

const { INVALID_REQUEST, INVALID_CONFIG } = ErrorCode

const state = () =>
  stateOf(
    broker(1),
    ...topic('a', TOPIC_A, [[1]]),
    setting(TOPIC, 'a', 'retention.ms', '5000'),
    setting(BROKER, '', 'log.retention.ms', '7000'),
    setting(BROKER, '1', 'log.cleaner.threads', '2'),
    setting(BROKER, '1', 'sasl.jaas.config', 'secret'),
    setting(GROUP, 'g', 'consumer.session.timeout.ms', '50000'),
    setting(CLIENT_METRICS, 'm', 'interval.ms', '1000'),
  )

/** Returns the services of a broker that has applied its dynamic configs. */
function brokerServices(authorizer = denyingAuthorizer(() => false)) {
  const config = configOf({ 'log.retention.hours': '24', 'num.io.threads': '3' })
  const image = state()
  config.update(image)
  const controller = new ScriptedController(({ resources }) => ({
    responses: resources.map(({ resourceType, resourceName }: Body) => ({
      errorCode: 0,
      errorMessage: null,
      resourceType,
      resourceName,
    })),
  }))
  return { ...servicesOf({ state: image, config, controller, authorizer }), controller }
}

t.test('DescribeConfigs', async (t) => {
  const describe = async (resourceType: number, resourceName: string, keys?: string[]) => {
    const resource = { resourceType, resourceName, configurationKeys: keys ?? null }
    const request = { resources: [resource], includeSynonyms: true }
    const { results } = await sendRequest(describeConfigs(brokerServices()), 4, request)
    return results[0] as Body
  }

  t.test("returns configs in Kafka's HashMap order", async (t) => {
    const names = async (type: number, name: string) =>
      (await describe(type, name)).configs.map((config: Body) => config.name)
    const ofTopic = await names(TOPIC, 'a')
    t.strictSame(ofTopic.slice(0, 3), [
      'compression.type',
      'errors.deadletterqueue.group.enable',
      'remote.copy.lag.bytes',
    ])
    const sameBucket = ['segment.bytes', 'retention.ms', 'compression.gzip.level']
    t.strictSame(
      ofTopic.filter((name: string) => sameBucket.includes(name)),
      sameBucket,
      'definition order within a bucket',
    )
    t.strictSame((await names(GROUP, 'g')).slice(0, 3), [
      'consumer.session.timeout.ms',
      'streams.assignor.name',
      'consumer.assignment.interval.ms',
    ])
    t.strictSame((await names(BROKER, '1')).slice(0, 2), [
      'log.cleaner.min.compaction.lag.ms',
      'offsets.topic.num.partitions',
    ])
  })

  t.test('reports the source of each topic config', async (t) => {
    const { configs, ...rest } = await describe(TOPIC, 'a', ['retention.ms', 'segment.bytes'])
    t.match(rest, { errorCode: 0, errorMessage: '', resourceType: TOPIC, resourceName: 'a' })
    t.strictSame(configs, [
      {
        name: 'segment.bytes',
        value: '1073741824',
        readOnly: false,
        isDefault: false,
        configSource: 5,
        isSensitive: false,
        synonyms: [{ name: 'log.segment.bytes', value: '1073741824', source: 5 }],
        configType: 3,
        documentation: null,
      },
      {
        name: 'retention.ms',
        value: '5000',
        readOnly: false,
        isDefault: false,
        configSource: 1,
        isSensitive: false,
        synonyms: [
          { name: 'retention.ms', value: '5000', source: 1 },
          { name: 'log.retention.ms', value: '7000', source: 3 },
          { name: 'log.retention.hours', value: '24', source: 4 },
          { name: 'log.retention.hours', value: '168', source: 5 },
        ],
        configType: 5,
        documentation: null,
      },
    ])
  })

  t.test('includes documentation on request', async (t) => {
    for (const [resourceType, resourceName] of [
      [TOPIC, 'a'],
      [BROKER, '1'],
      [CLIENT_METRICS, 'm'],
      [GROUP, 'g'],
    ] as const) {
      const resource = { resourceType, resourceName, configurationKeys: null }
      const request = { resources: [resource], includeDocumentation: true }
      const { results } = await sendRequest(describeConfigs(brokerServices()), 4, request)
      const { configs } = results[0]
      const undocumented = configs.filter(({ documentation }: Body) => !documentation)
      t.ok(configs.length > 0)
      t.strictSame(
        undocumented.map(({ name }: Body) => name),
        [],
      )
    }
    const keys = [
      'group.share.max.size',
      'log.retention.ms',
      'group.consumer.min.session.timeout.ms',
    ]
    const resource = { resourceType: BROKER, resourceName: '1', configurationKeys: keys }
    const request = { resources: [resource], includeDocumentation: true }
    const { results } = await sendRequest(describeConfigs(brokerServices()), 4, request)
    assertMatch(t, results[0].configs, [
      { documentation: /Minimum allowed value of the group setting consumer.session.timeout.ms/ },
      { documentation: /Default for the topic setting retention.ms/ },
      { documentation: /share group/ },
    ])
  })

  t.test('reports the source of each broker config and hides secrets', async (t) => {
    const keys = ['log.cleaner.threads', 'num.io.threads', 'node.id', 'sasl.jaas.config']
    assertMatch(t, (await describe(BROKER, '1', keys)).configs, [
      { name: 'log.cleaner.threads', value: '2', configSource: 2, readOnly: false },
      { name: 'node.id', value: '1', configSource: 4, readOnly: true },
      { name: 'num.io.threads', value: '3', configSource: 4, readOnly: false },
      {
        name: 'sasl.jaas.config',
        value: null,
        isSensitive: true,
        configSource: 2,
        synonyms: [{ value: null, source: 2 }],
        configType: 9,
      },
    ])
  })

  t.test('returns cluster-wide defaults for the empty name', async (t) => {
    assertMatch(t, (await describe(BROKER, '')).configs, [
      { name: 'log.retention.ms', value: '7000', configSource: 3 },
    ])
  })

  t.test('supports groups and client metrics, but not loggers', async (t) => {
    const key = 'consumer.session.timeout.ms'
    assertMatch(t, (await describe(GROUP, 'g', [key])).configs, [
      { name: key, value: '50000', configSource: 8 },
    ])
    assertMatch(t, (await describe(CLIENT_METRICS, 'm')).configs, [
      { name: 'interval.ms', value: '1000', configSource: 7 },
      { name: 'match', value: '', configSource: 5 },
      { name: 'metrics', value: '', configSource: 5 },
    ])
    assertMatch(t, await describe(BROKER_LOGGER, '1'), { errorCode: 0, configs: [] })
  })

  t.test('reports invalid resources', async (t) => {
    for (const [type, name, errorCode, errorMessage] of [
      [TOPIC, 'no', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ''],
      [
        TOPIC,
        '..',
        ErrorCode.INVALID_TOPIC_EXCEPTION,
        "Topic name is invalid: '..' is not allowed",
      ],
      [BROKER, 'x', INVALID_REQUEST, 'Broker id must be an integer, but it is: x'],
      [BROKER_LOGGER, '9', INVALID_REQUEST, 'Unexpected broker id, expected 1 but received 9'],
      [GROUP, '', INVALID_REQUEST, 'Group name must not be empty'],
      [77, 'x', INVALID_REQUEST, 'Unexpected resource type 77 for resource x'],
    ] as const) {
      assertMatch(t, await describe(type, name), { errorCode, errorMessage, configs: [] })
    }
  })

  t.test('requires permission to describe the resource', async (t) => {
    const services = brokerServices(
      denyingAuthorizer((_, __, name) => name === 'a' || name === 'kafka-cluster'),
    )
    const resources = [TOPIC, BROKER, GROUP].map((resourceType) => ({
      resourceType,
      resourceName: resourceType === BROKER ? '1' : 'a',
      configurationKeys: null,
    }))
    const { results } = await sendRequest(describeConfigs(services), 1, { resources })
    assertMatch(t, results, [
      { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED },
      { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED },
      { errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED },
    ])
  })
})

const op = (configOperation: number, name: string, value: string | null = null) => ({
  configOperation,
  name,
  value,
})
const resourceOf = (resourceType: number, resourceName: string, ...configs: object[]) => ({
  resourceType,
  resourceName,
  configs,
})
const outcomes = ({ responses }: Body) =>
  responses.map(({ errorCode, errorMessage }: Body) => [errorCode, errorMessage])
const OK = [0, null]
const invalidRequest = (message: string) => [INVALID_REQUEST, message]

t.test('IncrementalAlterConfigs', async (t) => {
  const alter = async (resources: object[], services = brokerServices()) => {
    const handler = incrementalAlterConfigs(services)
    const body = await sendRequest(handler, 1, { resources, validateOnly: false })
    return { outcomes: outcomes(body), requests: services.controller.requests }
  }

  t.test('forwards valid changes and responds in request order', async (t) => {
    const { outcomes, requests } = await alter([
      resourceOf(TOPIC, 'a', op(0, 'retention.ms', null)),
      resourceOf(TOPIC, 'b', op(1, 'retention.ms')),
      resourceOf(BROKER, '1', op(0, 'log.cleaner.threads', '3')),
    ])
    t.strictSame(outcomes, [invalidRequest('Null value not supported for : retention.ms'), OK, OK])
    assertMatch(t, requests, [
      { api: 'IncrementalAlterConfigs', request: { resources: [{ resourceName: 'b' }, {}] } },
    ])
  })

  t.test('rejects duplicate resources and config names', async (t) => {
    const twice = invalidRequest('Each resource must appear at most once.')
    t.strictSame((await alter([resourceOf(TOPIC, 'a'), resourceOf(TOPIC, 'a')])).outcomes, [
      twice,
      twice,
    ])
    const keys = [op(0, 'retention.ms', '1'), op(0, 'retention.ms', '2')]
    const { outcomes, requests } = await alter([resourceOf(TOPIC, 'a', ...keys)])
    t.strictSame(outcomes, [invalidRequest('Error due to duplicate config keys')])
    t.equal(requests.length, 0)
  })

  t.test('validates the resulting broker configuration', async (t) => {
    const notDynamic = 'Cannot update these configs dynamically: [node.id, process.roles]'
    const perBrokerOnly =
      'Cannot update these configs at default cluster level, broker id must be specified: [listeners]'
    const needsPrefix =
      'These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.password]'
    const invalidThreads =
      'Invalid value x for configuration num.io.threads: Not a number of type INT'
    const invalidConnections =
      'Invalid value x for configuration max.connections: Not a number of type INT'
    const invalidRate =
      'Invalid value -1 for configuration leader.replication.throttled.rate: Value must be at least 0'
    const notAList = 'Config value append is not allowed for config key: num.io.threads'
    for (const [name, change, expected] of [
      ['1', [op(0, 'node.id', '1'), op(0, 'process.roles', 'x')], invalidRequest(notDynamic)],
      ['1', [op(1, 'node.id')], OK],
      ['', [op(0, 'listeners', 'PLAINTEXT://:1')], invalidRequest(perBrokerOnly)],
      ['2', [], invalidRequest('Unexpected broker id, expected 1, but received 2')],
      ['x', [], invalidRequest('Node id must be an integer, but it is: x')],
      ['1', [op(0, 'ssl.keystore.password', 'x')], invalidRequest(needsPrefix)],
      ['1', [op(0, 'num.io.threads', 'x')], invalidRequest(invalidThreads)],
      [
        '1',
        [op(0, 'listener.name.plaintext.max.connections', 'x')],
        invalidRequest(invalidConnections),
      ],
      ['1', [op(0, 'leader.replication.throttled.rate', '-1')], invalidRequest(invalidRate)],
      ['', [op(0, 'follower.replication.throttled.rate', '0')], OK],
      ['1', [op(2, 'num.io.threads', '1')], [INVALID_CONFIG, notAList]],
      ['1', [op(3, 'no.such', '1')], [INVALID_CONFIG, 'Unknown config name: no.such']],
      ['1', [op(2, 'log.cleanup.policy', 'compact')], OK],
      ['1', [op(3, 'log.cleanup.policy', 'delete')], OK],
      ['1', [op(9, 'num.io.threads', '1')], invalidRequest('Unknown operations type 9')],
      ['1', [op(0, 'no.such', 'x')], OK],
    ] as [string, object[], unknown[]][]) {
      const { outcomes } = await alter([resourceOf(BROKER, name, ...change)])
      t.strictSame(outcomes, [expected])
    }
  })

  t.test('has no loggers unless the logger is adjustable', async (t) => {
    for (const [change, expected] of [
      [op(0, 'root', 'DEBUG'), [INVALID_CONFIG, 'Logger root does not exist!']],
      [
        op(2, 'root', 'DEBUG'),
        invalidRequest('APPEND operation is not allowed for the BROKER_LOGGER resource'),
      ],
    ] as [object, unknown[]][]) {
      const { outcomes } = await alter([resourceOf(BROKER_LOGGER, '1', change)])
      t.strictSame(outcomes, [expected])
    }
    const { outcomes, requests } = await alter([resourceOf(BROKER_LOGGER, '1')])
    t.strictSame(outcomes, [OK])
    t.equal(requests.length, 0)
    const other = invalidRequest('Unexpected node id. Expected 1, but received 2')
    t.strictSame((await alter([resourceOf(BROKER_LOGGER, '2')])).outcomes, [other])
  })

  t.test('requires authorization', async (t) => {
    const services = brokerServices(
      denyingAuthorizer((operation) => operation === AclOperation.ALTER_CONFIGS),
    )
    const { outcomes, requests } = await alter(
      [
        resourceOf(TOPIC, 'a'),
        resourceOf(GROUP, 'g'),
        resourceOf(BROKER_LOGGER, '1', op(0, 'no.such', 'DEBUG')),
      ],
      services,
    )
    t.strictSame(outcomes, [
      [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.'],
      [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'Group authorization failed.'],
      [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, null],
    ])
    t.equal(requests.length, 0)
  })
})

t.test('AlterConfigs', async (t) => {
  const services = brokerServices()
  const resources = [
    resourceOf(TOPIC, 'a', { name: 'retention.ms', value: '1' }),
    resourceOf(BROKER, '1', { name: 'num.io.threads', value: '-1' }),
    resourceOf(BROKER_LOGGER, '1'),
    resourceOf(77, 'x'),
  ]
  const body = await sendRequest(alterConfigs(services), 2, { resources, validateOnly: true })
  t.strictSame(outcomes(body), [
    OK,
    invalidRequest('Invalid value -1 for configuration num.io.threads: Value must be at least 1'),
    invalidRequest('Unknown resource type 8'),
    invalidRequest('Unknown resource type 77'),
  ])
  assertMatch(t, services.controller.requests, [
    { api: 'AlterConfigs', request: { resources: [{ resourceName: 'a' }], validateOnly: true } },
  ])
})

t.test('ListConfigResources', async (t) => {
  const list = async (version: number, body: object) => {
    const { errorCode, configResources } = await sendRequest(
      listConfigResources(brokerServices()),
      version,
      body,
    )
    return [errorCode, ...configResources.map((it: Body) => [it.resourceType, it.resourceName])]
  }
  t.strictSame(await list(0, {}), [0, [CLIENT_METRICS, 'm']])
  t.strictSame(await list(1, { resourceTypes: [] }), [
    0,
    [TOPIC, 'a'],
    [BROKER, '1'],
    [BROKER_LOGGER, '1'],
    [CLIENT_METRICS, 'm'],
    [GROUP, 'g'],
  ])
  t.strictSame(await list(1, { resourceTypes: [GROUP] }), [0, [GROUP, 'g']])
  t.strictSame(await list(1, { resourceTypes: [TOPIC, 77] }), [ErrorCode.UNSUPPORTED_VERSION])
})

t.test('ListConfigResources includes a broker that is down', async (t) => {
  const services = servicesOf({ state: stateOf(broker(1), broker(2, true)) })
  const request = { resourceTypes: [BROKER, BROKER_LOGGER] }
  const { configResources } = await sendRequest(listConfigResources(services), 1, request)
  t.strictSame(
    configResources.map((it: Body) => it.resourceName),
    ['1', '2', '1', '2'],
  )
})
