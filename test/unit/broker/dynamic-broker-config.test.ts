// A new instance reads all stored configs at once, as a node does that starts from a snapshot.
import { t } from '#tap'
import { DynamicBrokerConfig } from '../../../src/broker/config/dynamic-broker-config.ts'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { warningLog } from '../../support/warning-log.ts'
import { setting, stateOf } from './admin-fixtures.ts'

const [NODE, CLUSTER] = ['1', '']
type Entry = readonly [resource: string, name: string, value: string]

function startWith(...entries: Entry[]) {
  const { logger, warnings } = warningLog()
  const config = new DynamicBrokerConfig(new Map(singleNodeProperties), logger)
  config.update(stateOf(...entries.map((each) => setting(ConfigResourceType.BROKER, ...each))))
  return { config, warnings }
}

const UNUSABLE: readonly (readonly [Entry, RegExp])[] = [
  [[NODE, 'log.cleaner.threads', 'two'], /log.cleaner.threads of broker 1: .*Not a number/],
  [[NODE, 'auto.create.topics.enable', 'false'], /cannot be updated dynamically/],
  [[NODE, 'ssl.keystore.type', 'PEM'], /needs the prefix of a listener/],
  [
    [CLUSTER, 'listener.name.plaintext.ssl.keystore.type', 'PEM'],
    /of the cluster: it cannot be a default/,
  ],
  // These are valid values, which only the rules of the whole configuration reject.
  [[NODE, 'log.retention.ms', '0'], /must be unlimited/],
  [[CLUSTER, 'max.connections.per.ip', '0'], /can be set to zero only/],
  [[NODE, 'samsa.schema.validation.enable', 'perhaps'], /samsa.schema.validation.enable/],
]
const BEFORE: Entry = [CLUSTER, 'log.retention.ms', '-1']
const AFTER: Entry = [NODE, 'message.max.bytes', '900000']

for (const [entry, reason] of UNUSABLE) {
  t.test(`only the stored ${entry[1]}=${entry[2]} is ignored`, async (t) => {
    const { config, warnings } = startWith(BEFORE, entry, AFTER)
    t.equal(config.current.logRetentionMs, -1)
    t.equal(config.current.get('message.max.bytes'), 900_000)
    t.strictSame([...config.ofAllBrokers, ...config.ofBroker], [BEFORE.slice(1), AFTER.slice(1)])
    t.equal(warnings.length, 1)
    t.match(warnings[0], reason)
    t.doesNotThrow(() =>
      config.validate(new Map(config.ofAllBrokers).set('log.roll.ms', '5'), false),
    )
  })
}

t.test('an entry that depends on a later one applies beside a conflict', async (t) => {
  const { config, warnings } = startWith(
    [NODE, 'log.retention.ms', '0'],
    [NODE, 'max.connections.per.ip', '0'],
    [NODE, 'max.connections.per.ip.overrides', 'localhost:5'],
  )
  t.equal(config.current.get('max.connections.per.ip'), 0)
  t.equal(warnings.length, 1)
})

t.test('a conflict does not keep an entry that has been deleted', async (t) => {
  const { config } = startWith(AFTER)
  config.update(stateOf(setting(ConfigResourceType.BROKER, NODE, 'log.retention.ms', '0')))
  t.strictSame([...config.ofBroker], [])
})

t.test('entries that a released broker has accepted apply without being reported', async (t) => {
  const entries: Entry[] = [
    [NODE, 'group.streams.num.warmup.replicas', '3'],
    [NODE, 'log.cleanup.policy', 'compact,compact'],
    [NODE, 'no.such', 'setting'],
    [NODE, 'listener.name.plaintext.ssl.keystore.type', 'PEM'],
    [CLUSTER, 'leader.replication.throttled.rate', '1000'],
  ]
  const { config, warnings } = startWith(...entries)
  t.equal(config.ofBroker.size + config.ofAllBrokers.size, entries.length)
  t.equal(config.current.get('group.streams.num.warmup.replicas'), 3)
  t.strictSame(warnings, [])
})

t.test('topics without overrides share a config until the defaults change', async (t) => {
  const { config } = startWith()
  t.equal(config.topicConfig(new Map()), config.topicConfig(new Map()))
  t.equal(config.topicConfig(new Map([['retention.ms', '5']])).get('retention.ms'), 5)
  config.update(stateOf(setting(ConfigResourceType.BROKER, ...BEFORE)))
  t.equal(config.topicConfig(new Map()).get('retention.ms'), -1)
})
