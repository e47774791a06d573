import { brokerConfigs } from '../../../src/metadata/config/broker-configs.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { RequestOptions, Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const BROKER = 4
const BROKER_LOGGER = 8
const SET = 0
const DELETE = 1
const APPEND = 2
const SUBTRACT = 3

/** Settings whose values differ between the two test brokers. */
const INSTANCE_SPECIFIC = new Set([
  'advertised.listeners',
  'controller.quorum.voters',
  'inter.broker.listener.name',
  'listener.security.protocol.map',
  'listeners',
  'log.dirs',
])

/** Describing all broker settings, and valid and invalid dynamic changes. */
export const brokerConfigurations: Script = {
  name: 'broker-configs',
  async run(t) {
    for (const version of versionsOf(ApiKey.DescribeConfigs)) {
      await describe(t, `all settings`, version, '1')
    }
    await change(t)
    for (const [label, name, ...configs] of CHANGES) await alter(t, label, name, configs)
    const deviation = 'clearer-errors'
    await alter(
      t,
      'a value below the minimum [INVALID_REQUEST]',
      '1',
      [[SET, 'log.roll.ms', '0']],
      { deviation },
    )
    for (const [key, value] of REJECTED) {
      await alter(t, `${key}=${value} [INVALID_REQUEST]`, '', [[SET, key, value]], { deviation })
    }
    for (const threads of ['1', '100']) {
      const deviation = 'no-thread-pools'
      const op: Op = [SET, 'num.io.threads', threads]
      await alter(t, `${threads} threads [INVALID_REQUEST]`, '1', [op], { deviation })
    }
    await replaceAll(t)
    await loggers(t)
  },
}

async function describe(
  t: Session,
  label: string,
  version: number,
  resourceName: string,
  expected: readonly string[] = [],
): Promise<void> {
  const configurationKeys = Object.keys(brokerConfigs).filter(
    (name) => !INSTANCE_SPECIFIC.has(name),
  )
  const resources = [{ resourceType: BROKER, resourceName, configurationKeys }]
  const body = { resources, includeSynonyms: true }
  await t.request(label, ApiKey.DescribeConfigs, version, body, {
    unordered: true,
    until: ({ results }) =>
      expected.every((value) =>
        results[0].configs.some((it: { value: string }) => it.value === value),
      ),
  })
}

type Op = readonly [operation: number, name: string, value: string | null]

function alter(
  t: Session,
  label: string,
  resourceName: string,
  ops: readonly Op[],
  { validateOnly = true, ...options }: RequestOptions & { readonly validateOnly?: boolean } = {},
) {
  const configs = ops.map(([configOperation, name, value]) => ({ configOperation, name, value }))
  const resources = [{ resourceType: BROKER, resourceName, configs }]
  return t.request(label, ApiKey.IncrementalAlterConfigs, 1, { resources, validateOnly }, options)
}

async function change(t: Session): Promise<void> {
  const brokerOps: Op[] = [
    [SET, 'log.cleaner.threads', '2'],
    [SET, 'log.retention.ms', '123456'],
    [SET, 'sasl.jaas.config', 'secret'],
    [SET, 'no.such', 'setting'],
    [SET, 'listener.name.plaintext.max.connections', '10'],
  ]
  const clusterOps: Op[] = [
    [SET, 'message.max.bytes', '2000000'],
    [SET, 'log.retention.ms', '654321'],
    [APPEND, 'log.cleanup.policy', 'compact'],
  ]
  await alter(t, 'this broker', '1', brokerOps, { validateOnly: false })
  await alter(t, 'all brokers', '', clusterOps, { validateOnly: false })
  await describe(t, 'dynamic configs of this broker', 4, '1', ['2', '123456', '2000000'])
  await describe(t, 'dynamic cluster defaults', 4, '', ['2000000', '654321'])
  const undo = (ops: Op[]): Op[] => ops.map(([, name]) => [DELETE, name, null])
  await alter(t, 'this broker, undone', '1', undo(brokerOps), { validateOnly: false })
  await alter(t, 'all brokers, undone', '', undo(clusterOps), { validateOnly: false })
}

const CHANGES: readonly (readonly [label: string, name: string, ...ops: Op[]])[] = [
  ['a non-numeric value [INVALID_REQUEST]', '1', [SET, 'log.cleaner.threads', 'x']],
  ['out of range [INVALID_REQUEST]', '1', [SET, 'log.cleaner.threads', '-1']],
  ['an unknown setting', '1', [SET, 'no.such', 'x']],
  ['an unknown setting of a listener', '1', [SET, 'listener.name.plaintext.no.such', 'x']],
  ['append to a list', '1', [APPEND, 'log.cleanup.policy', 'compact']],
  ['subtract from a list', '1', [SUBTRACT, 'log.cleanup.policy', 'delete']],
  ['append to a non-list [INVALID_CONFIG]', '1', [APPEND, 'num.io.threads', '1']],
  ['subtract from a non-list [INVALID_CONFIG]', '1', [SUBTRACT, 'num.io.threads', '1']],
  ['append to an unknown setting [INVALID_CONFIG]', '1', [APPEND, 'no.such', '1']],
  ['an unknown operation [INVALID_REQUEST]', '1', [9, 'num.io.threads', '1']],
  ['a read-only setting [INVALID_REQUEST]', '1', [SET, 'node.id', '1']],
  ['delete a read-only setting [NONE]', '1', [DELETE, 'node.id', null]],
  ['TLS without a listener [INVALID_REQUEST]', '1', [SET, 'ssl.keystore.password', 'x']],
  [
    'listener TLS as a cluster default [INVALID_REQUEST]',
    '',
    [SET, 'listener.name.plaintext.ssl.keystore.password', 'x'],
  ],
  ['TLS of a listener', '1', [SET, 'listener.name.plaintext.ssl.keystore.location', 'x']],
  [
    'a listener connection limit as a cluster default',
    '',
    [SET, 'listener.name.plaintext.max.connections', '9'],
  ],
  [
    'a non-numeric listener setting [INVALID_REQUEST]',
    '1',
    [SET, 'listener.name.plaintext.max.connections', 'x'],
  ],
  ['a null value [INVALID_REQUEST]', '1', [SET, 'log.roll.ms', null]],
  ['min.insync.replicas [INVALID_CONFIG]', '1', [SET, 'min.insync.replicas', '2']],
  ['min.insync.replicas of all brokers', '', [SET, 'min.insync.replicas', '2']],
  [
    'min.insync.replicas of all brokers, deleted [INVALID_CONFIG]',
    '',
    [DELETE, 'min.insync.replicas', null],
  ],
  ['a non-numeric broker id [INVALID_REQUEST]', 'x', [SET, 'num.io.threads', '8']],
  ...['consumer', 'share', 'streams'].map(
    (kind) =>
      [
        `${kind} [INVALID_REQUEST]`,
        '',
        [SET, `group.${kind}.assignment.interval.ms`, '15001'],
      ] as const,
  ),
]

/** Values that both brokers reject, with different messages. */
const REJECTED: readonly (readonly [name: string, value: string])[] = [
  ['log.cleaner.threads', '0'],
  ['log.local.retention.ms', '-1'],
  ['log.local.retention.ms', '604800001'],
  ['max.connections', '0'],
  ['max.connection.creation.rate', '0'],
  ['max.connections.per.ip.overrides', '5'],
]

async function replaceAll(t: Session): Promise<void> {
  const request = (label: string, resourceName: string, configs: object[], resourceType = BROKER) =>
    t.request(label, ApiKey.AlterConfigs, 2, {
      resources: [{ resourceType, resourceName, configs }],
      validateOnly: true,
    })
  await request('a non-numeric value [INVALID_REQUEST]', '1', [
    { name: 'log.cleaner.threads', value: 'x' },
  ])
  await request('a read-only setting [INVALID_REQUEST]', '1', [{ name: 'node.id', value: '1' }])
  await request('a setting twice [INVALID_REQUEST]', '1', [
    { name: 'a', value: '1' },
    { name: 'a', value: '1' },
  ])
  await request('a null value [INVALID_REQUEST]', '1', [{ name: 'a', value: null }])
  await request('loggers [INVALID_REQUEST]', '1', [{ name: 'root', value: 'INFO' }], BROKER_LOGGER)
}

async function loggers(t: Session): Promise<void> {
  const deviation = 'no-loggers'
  const resources = [{ resourceType: BROKER_LOGGER, resourceName: '1', configurationKeys: null }]
  await t.request('loggers', ApiKey.DescribeConfigs, 4, { resources }, { deviation })
  const request = (label: string, resourceName: string, op?: Op, options = {}) => {
    const configs = op ? [{ configOperation: op[0], name: op[1], value: op[2] }] : []
    return t.request(
      label,
      ApiKey.IncrementalAlterConfigs,
      1,
      { resources: [{ resourceType: BROKER_LOGGER, resourceName, configs }], validateOnly: true },
      options,
    )
  }
  await request('an unknown logger [INVALID_CONFIG]', '1', [SET, 'no.such', 'INFO'])
  await request('an unknown logger, deleted [INVALID_CONFIG]', '1', [DELETE, 'no.such', null])
  await request('append to a logger [INVALID_REQUEST]', '1', [APPEND, 'root', 'INFO'])
  await request('subtract from a logger [INVALID_REQUEST]', '1', [SUBTRACT, 'root', 'INFO'])
  await request('the root logger', '1', [SET, 'root', 'INFO'])
  await request('no changes of loggers', '1')
  await request('loggers of another broker [INVALID_REQUEST]', '9')
  await request('loggers of an empty broker id [INVALID_REQUEST]', '')
  await request('loggers of a non-numeric broker id [INVALID_REQUEST]', 'x')
}
