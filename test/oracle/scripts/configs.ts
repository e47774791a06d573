import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

const TOPIC = 2
const BROKER = 4
const BROKER_LOGGER = 8
const CLIENT_METRICS = 16
const GROUP = 32
const SET = 0
const DELETE = 1
const APPEND = 2
const SUBTRACT = 3
/** The ConfigSource of a topic-level override. */
const TOPIC_CONFIG = 1

/** Describing and altering the configs of topics, brokers and groups, including invalid requests. */
export const configs: Script = {
  name: 'configs',
  async run(t) {
    for (const version of versionsOf(ApiKey.DescribeConfigs)) await describe(t, version)
    for (const version of versionsOf(ApiKey.AlterConfigs)) await alter(t, version)
    for (const version of versionsOf(ApiKey.IncrementalAlterConfigs)) {
      await alterIncrementally(t, version)
    }
    for (const version of versionsOf(ApiKey.ListConfigResources)) await list(t, version)
  },
}

async function describe(t: Session, version: number): Promise<void> {
  const name = topicName('described', version)
  await createTopic(t, name, 1, { 'retention.ms': '5000' })
  const request = (label: string, resources: object[], includeSynonyms = true, options = {}) =>
    t.request(
      label,
      ApiKey.DescribeConfigs,
      version,
      { resources, includeSynonyms },
      { unordered: true, ...options },
    )
  const resource = (resourceType: number, resourceName: string, keys: string[] | null = null) => ({
    resourceType,
    resourceName,
    configurationKeys: keys,
  })
  await request('a topic', [resource(TOPIC, name)])
  await request('a topic without synonyms', [resource(TOPIC, name)], false)
  await request('two keys of a topic', [resource(TOPIC, name, ['retention.ms', 'no.such'])])
  await request('no keys', [resource(TOPIC, name, [])])
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', [resource(TOPIC, `${name}-no`)])
  await request('a bad topic name [INVALID_TOPIC_EXCEPTION]', [resource(TOPIC, 'a b')])
  await request('selected broker configs', [
    resource(BROKER, '1', [
      'num.io.threads',
      'log.retention.ms',
      'log.retention.hours',
      'message.max.bytes',
      'node.id',
      'compression.type',
      'ssl.keystore.password',
      'group.initial.rebalance.delay.ms',
      'offsets.topic.replication.factor',
    ]),
  ])
  await request('the default of all brokers', [resource(BROKER, '')])
  await request('another broker [INVALID_REQUEST]', [resource(BROKER, '9')])
  await request('a non-numeric broker id [INVALID_REQUEST]', [resource(BROKER, 'x')])
  await request('loggers of another broker [INVALID_REQUEST]', [resource(BROKER_LOGGER, '9')])
  await request('loggers of an empty broker id [INVALID_REQUEST]', [resource(BROKER_LOGGER, '')])
  await request('client metrics', [resource(CLIENT_METRICS, 'm')])
  await request('a group', [resource(GROUP, 'g')])
  await request('an unknown type [INVALID_REQUEST]', [resource(77, 'x')], true, {
    deviation: 'clearer-errors',
  })
  await request('resources without a name [INVALID_TOPIC_EXCEPTION and INVALID_REQUEST]', [
    resource(TOPIC, ''),
    resource(CLIENT_METRICS, ''),
    resource(GROUP, ''),
  ])
  if (version >= 3) {
    await t.request(
      'with documentation',
      ApiKey.DescribeConfigs,
      version,
      {
        resources: [resource(TOPIC, name, ['retention.ms']), resource(CLIENT_METRICS, 'm')],
        includeDocumentation: true,
      },
      { unordered: true },
    )
  }
  await request('a duplicate entry', [
    resource(TOPIC, name, ['retention.ms']),
    resource(TOPIC, name, ['retention.ms']),
  ])
  await request('an empty request', [])
}

async function alter(t: Session, version: number): Promise<void> {
  const name = topicName('altered', version)
  await createTopic(t, name, 1, { 'retention.ms': '5000' })
  const request = (label: string, resources: object[], validateOnly = false) =>
    t.request(label, ApiKey.AlterConfigs, version, { resources, validateOnly }, { unordered: true })
  const topic = (configs: object[], resourceName = name) => ({
    resourceType: TOPIC,
    resourceName,
    configs,
  })
  await request('validate only', [topic([{ name: 'retention.ms', value: '1' }])], true)
  await request('replaces all', [topic([{ name: 'segment.bytes', value: '2000000' }])])
  await recordConfigs(t, name, 'segment.bytes', '2000000')
  await request('a bad value [INVALID_CONFIG]', [topic([{ name: 'retention.ms', value: 'soon' }])])
  await request('an unknown key [INVALID_CONFIG]', [topic([{ name: 'no.such', value: '1' }])])
  await request('a null value [INVALID_REQUEST]', [topic([{ name: 'retention.ms', value: null }])])
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', [
    topic([{ name: 'retention.ms', value: '1' }], `${name}-no`),
  ])
  await request('a bad name [INVALID_TOPIC_EXCEPTION]', [topic([], 'a b')])
  await request('another broker [INVALID_REQUEST]', [
    { resourceType: BROKER, resourceName: '9', configs: [] },
  ])
  await request('an unknown type [INVALID_REQUEST]', [
    { resourceType: 77, resourceName: 'x', configs: [] },
  ])
  await t.request(
    'twice [SILENCE]',
    ApiKey.AlterConfigs,
    version,
    { resources: [topic([]), topic([])], validateOnly: false },
    { on: 'altered twice', timeoutMs: 3_000, deviation: 'unanswered-requests' },
  )
  await request('an empty request', [])
}

/** Records the topic's configs once `key` equals `value`, or is unset if `value` is null. */
async function recordConfigs(
  t: Session,
  name: string,
  key: string,
  value: string | null,
): Promise<void> {
  const settled = ({ results }: Body) => {
    const config = results[0].configs.find((each: { name: string }) => each.name === key)
    return value === null ? config.configSource !== TOPIC_CONFIG : config.value === value
  }
  await t.request(
    'now',
    ApiKey.DescribeConfigs,
    4,
    {
      resources: [
        {
          resourceType: TOPIC,
          resourceName: name,
          configurationKeys: ['retention.ms', 'segment.bytes', 'cleanup.policy'],
        },
      ],
      includeSynonyms: true,
    },
    { unordered: true, until: settled },
  )
}

async function alterIncrementally(t: Session, version: number): Promise<void> {
  const name = topicName('incremental', version)
  await createTopic(t, name, 1, { 'retention.ms': '5000' })
  const request = (label: string, resources: object[], validateOnly = false) =>
    t.request(
      label,
      ApiKey.IncrementalAlterConfigs,
      version,
      { resources, validateOnly },
      { unordered: true },
    )
  const op = (configOperation: number, key: string, value: string | null) => ({
    name: key,
    configOperation,
    value,
  })
  const topic = (...configs: object[]) => ({ resourceType: TOPIC, resourceName: name, configs })
  await request('validate only', [topic(op(SET, 'retention.ms', '9'))], true)
  await request('set', [topic(op(SET, 'segment.bytes', '3000000'))])
  await request('append', [topic(op(APPEND, 'cleanup.policy', 'compact'))])
  await recordConfigs(t, name, 'cleanup.policy', 'delete,compact')
  await request('append again', [topic(op(APPEND, 'cleanup.policy', 'compact'))])
  await request('subtract', [topic(op(SUBTRACT, 'cleanup.policy', 'delete'))])
  await recordConfigs(t, name, 'cleanup.policy', 'compact')
  await request('delete', [topic(op(DELETE, 'retention.ms', null))])
  await request('delete an unset key', [topic(op(DELETE, 'flush.ms', null))])
  await recordConfigs(t, name, 'retention.ms', null)
  await request('append to a non-list [INVALID_CONFIG]', [topic(op(APPEND, 'retention.ms', '1'))])
  await request('subtract from a non-list [INVALID_CONFIG]', [
    topic(op(SUBTRACT, 'retention.ms', '1')),
  ])
  await request('set null [INVALID_REQUEST]', [topic(op(SET, 'retention.ms', null))])
  await request('an unknown operation [UNKNOWN_SERVER_ERROR]', [topic(op(9, 'retention.ms', '1'))])
  await request('a valid and an unknown operation [UNKNOWN_SERVER_ERROR]', [
    topic(op(SET, 'retention.ms', '3')),
    {
      resourceType: GROUP,
      resourceName: name,
      configs: [op(9, 'consumer.session.timeout.ms', '1')],
    },
  ])
  await recordConfigs(t, name, 'retention.ms', null)
  await request('an unknown operation on a logger [INVALID_REQUEST]', [
    { resourceType: BROKER_LOGGER, resourceName: '1', configs: [op(9, 'root', 'INFO')] },
  ])
  await request('whitespace as a number [INVALID_CONFIG]', [topic(op(SET, 'retention.ms', ' '))])
  await request('an invalid boolean with whitespace [INVALID_CONFIG]', [
    topic(op(SET, 'preallocate', ' yes ')),
  ])
  await request('an invalid double with whitespace [INVALID_CONFIG]', [
    topic(op(SET, 'min.cleanable.dirty.ratio', ' x ')),
  ])
  await request('a key twice [INVALID_REQUEST]', [
    topic(op(SET, 'retention.ms', '1'), op(SET, 'retention.ms', '2')),
  ])
  await request('an unknown key [INVALID_CONFIG]', [topic(op(SET, 'no.such', '1'))])
  await request('a bad value [INVALID_CONFIG]', [topic(op(SET, 'segment.bytes', 'many'))])
  await request('out of range [INVALID_CONFIG]', [topic(op(SET, 'segment.bytes', '1'))])
  await request('resources twice [INVALID_REQUEST]', [topic(op(SET, 'retention.ms', '1')), topic()])
  const broker = (resourceName: string, ...configs: object[]) => ({
    resourceType: BROKER,
    resourceName,
    configs,
  })
  await request('a dynamic broker config', [broker('1', op(SET, 'log.cleaner.threads', '2'))])
  await request('a dynamic cluster default', [broker('', op(SET, 'message.max.bytes', '2000000'))])
  await request('read-only [INVALID_REQUEST]', [broker('1', op(SET, 'node.id', '2'))])
  await request('per broker only [INVALID_REQUEST]', [
    broker('', op(SET, 'listeners', 'PLAINTEXT://:1')),
  ])
  await request('another broker [INVALID_REQUEST]', [
    broker('9', op(SET, 'log.cleaner.threads', '2')),
  ])
  await request('undone', [
    broker('1', op(DELETE, 'log.cleaner.threads', null)),
    broker('', op(DELETE, 'message.max.bytes', null)),
  ])
  await request('a group', [
    {
      resourceType: GROUP,
      resourceName: name,
      configs: [op(SET, 'consumer.session.timeout.ms', '50000')],
    },
  ])
  await request('a group, out of range [INVALID_CONFIG]', [
    {
      resourceType: GROUP,
      resourceName: name,
      configs: [op(SET, 'consumer.session.timeout.ms', '1')],
    },
  ])
}

async function list(t: Session, version: number): Promise<void> {
  const request = (label: string, body: object) =>
    t.request(label, ApiKey.ListConfigResources, version, body, { unordered: true })
  // The broker applies config changes asynchronously.
  const isListed = (name: string) => (body: Body) =>
    body.configResources.some((it: { resourceName: string }) => it.resourceName === name)
  await t.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, {
    resources: [
      {
        resourceType: CLIENT_METRICS,
        resourceName: `metrics-v${version}`,
        configs: [{ name: 'interval.ms', configOperation: SET, value: '60000' }],
      },
    ],
    validateOnly: false,
  })
  const { ListConfigResources } = ApiKey
  const listed = { until: isListed(`metrics-v${version}`) }
  await t.requestUnrecorded(ListConfigResources, version, { resourceTypes: [] }, listed)
  if (version === 0) return void (await request('client metrics', {}))
  const body = { resourceTypes: [GROUP] }
  await t.requestUnrecorded(ListConfigResources, version, body, {
    until: isListed('incremental-v1'),
  })
  for (const resourceTypes of [
    [TOPIC],
    [BROKER],
    [BROKER_LOGGER],
    [CLIENT_METRICS],
    [GROUP],
    [GROUP, BROKER],
    [BROKER, BROKER],
    [0],
    [1],
    [77],
    [TOPIC, 77],
  ]) {
    await request(`type ${resourceTypes}`, { resourceTypes })
  }
  await request('all', { resourceTypes: [] })
}
