import { t } from '#tap'
import type { Environment } from '../../../../../src/tools/cli/parsing/environment.ts'
import { buildConfiguration } from '../../../../../src/tools/cli/start/options/configuration.ts'
import {
  containerClusterId,
  containerProperties,
} from '../../../../../src/tools/cli/start/options/container.ts'
import { parseStart } from './start-arguments.ts'

function propertiesFor(environment: Environment, ...args: string[]): ReadonlyMap<string, string> {
  const { disk, args: all } = parseStart('--container', '--data-dir', '/data', ...args)
  return buildConfiguration(all, disk, disk, environment).properties
}

t.test('variables map to configs as in the Apache Kafka image', (t) => {
  const properties = containerProperties({
    KAFKA_LOG_RETENTION_MS: '1000',
    KAFKA_LISTENER_NAME_A__B_SSL_KEY: 'x',
    KAFKA_CONFIG_WITH___DASH: 'y',
    KAFKA_HEAP_OPTS: '-Xmx1g',
    KAFKA_CREATE_TOPICS: 'a:1:1',
    PATH: '/bin',
  })
  t.strictSame(
    [...properties],
    [
      ['log.retention.ms', '1000'],
      ['listener.name.a_b.ssl.key', 'x'],
      ['config.with-dash', 'y'],
    ],
  )
  t.end()
})

t.test('KAFKA_OPTS may name a JAAS file', async (t) => {
  const name = 'java.security.auth.login.config'
  const KAFKA_OPTS = `-Xmx1g -D${name}=/etc/kafka/jaas.conf -Dother=1`
  t.equal(propertiesFor({ KAFKA_OPTS }).get(name), '/etc/kafka/jaas.conf')
  t.equal(propertiesFor({ KAFKA_OPTS: '-Dother=1' }).get(name), undefined)
})

t.test('by default, the broker listens on all interfaces and advertises localhost', (t) => {
  const properties = propertiesFor({})
  t.equal(properties.get('listeners'), 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://localhost:9093')
  t.equal(properties.get('advertised.listeners'), 'PLAINTEXT://localhost:9092')
  t.equal(properties.get('log.dirs'), '/data')
  t.end()
})

t.test('listener ports are derived from advertised listeners', (t) => {
  const properties = propertiesFor({
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092,EXTERNAL://[::1]:19092',
  })
  t.equal(
    properties.get('listeners'),
    'PLAINTEXT://0.0.0.0:9092,EXTERNAL://0.0.0.0:19092,CONTROLLER://localhost:9093',
  )
  t.equal(properties.get('advertised.listeners'), 'PLAINTEXT://kafka:9092,EXTERNAL://[::1]:19092')
  t.end()
})

t.test('the legacy host and port variables are supported', (t) => {
  const addresses = (environment: Environment): (string | undefined)[] => {
    const properties = propertiesFor({ KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181', ...environment })
    return ['listeners', 'advertised.listeners'].map((name) => properties.get(name))
  }
  const controller = 'CONTROLLER://localhost:9093'
  const host = { KAFKA_ADVERTISED_HOST_NAME: 'kafka' }
  t.strictSame(addresses(host), [
    `PLAINTEXT://0.0.0.0:9092,${controller}`,
    'PLAINTEXT://kafka:9092',
  ])
  const ports = { KAFKA_PORT: '19092', KAFKA_ADVERTISED_PORT: '29092' }
  t.strictSame(addresses({ ...host, ...ports }), [
    `PLAINTEXT://0.0.0.0:19092,${controller}`,
    'PLAINTEXT://kafka:29092',
  ])
  t.strictSame(
    addresses({ ...host, KAFKA_PORT: 'tcp://10.0.0.1:9092' }),
    addresses(host),
    'a Kubernetes service variable is ignored',
  )
  const listeners = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://other:9092' }
  t.strictSame(
    addresses({ ...host, ...listeners }),
    addresses(listeners),
    'listeners take precedence',
  )
  t.end()
})

t.test('the variables of the Bitnami image are supported', (t) => {
  const properties = propertiesFor({
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
  })
  t.equal(properties.get('node.id'), '0')
  t.equal(properties.get('listeners'), 'PLAINTEXT://:9092,CONTROLLER://:9093')
  t.equal(properties.get('advertised.listeners'), 'PLAINTEXT://kafka:9092')
  t.equal(containerClusterId({ KAFKA_KRAFT_CLUSTER_ID: 'a' }), 'a')
  const both = { KAFKA_NUM_PARTITIONS: '1', KAFKA_CFG_NUM_PARTITIONS: '3' }
  t.equal(
    propertiesFor(both).get('num.partitions'),
    '1',
    "Apache Kafka's variables take precedence",
  )
  t.end()
})

t.test('without roles, the controller listener is added to the protocol map', (t) => {
  const properties = propertiesFor({
    KAFKA_ADVERTISED_LISTENERS: 'INSIDE://kafka:9092,OUTSIDE://localhost:19092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'INSIDE',
  })
  t.equal(
    properties.get('listener.security.protocol.map'),
    'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
  )
  const whole = 'PLAINTEXT:PLAINTEXT, CONTROLLER:PLAINTEXT'
  const unchanged = propertiesFor({ KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: whole })
  t.equal(unchanged.get('listener.security.protocol.map'), whole)
  t.end()
})

t.test('values are parsed as in a properties file', (t) => {
  const properties = containerProperties({ KAFKA_A: ' b c ', KAFKA_D: 'e\\tf', KAFKA_G: '' })
  t.strictSame(
    [...properties],
    [
      ['a', 'b c '],
      ['d', 'e\tf'],
      ['g', ''],
    ],
  )
  t.end()
})

t.test('the node id is also used for the quorum', (t) => {
  for (const name of ['KAFKA_NODE_ID', 'KAFKA_BROKER_ID']) {
    const properties = propertiesFor({ [name]: '7' })
    t.equal(properties.get('node.id'), '7', name)
    t.equal(properties.get('controller.quorum.voters'), '7@localhost:9093', name)
  }
  t.end()
})

t.test('an empty CLUSTER_ID is treated as unset', (t) => {
  t.equal(containerClusterId({ CLUSTER_ID: '' }), undefined)
  t.equal(containerClusterId({ CLUSTER_ID: 'a' }), 'a')
  t.end()
})

t.test('listeners are advertised unchanged by default', (t) => {
  const properties = propertiesFor({ KAFKA_LISTENERS: 'PLAINTEXT://:29092' })
  t.equal(properties.get('listeners'), 'PLAINTEXT://:29092,CONTROLLER://localhost:9093')
  t.equal(properties.has('advertised.listeners'), false)
  t.end()
})

t.test("an environment with roles defaults to Kafka's data directory", (t) => {
  const roles = { KAFKA_PROCESS_ROLES: 'broker,controller' }
  const { disk, args } = parseStart('--container')
  t.strictSame(buildConfiguration(args, disk, disk, roles).directories, ['/tmp/kafka-logs'])
  t.equal(propertiesFor(roles).get('log.dirs'), '/data')
  const elsewhere = propertiesFor({ ...roles, KAFKA_LOG_DIRS: '/mnt/a, /mnt/b' })
  t.equal(elsewhere.get('log.dirs'), '/mnt/a,/mnt/b')
  t.end()
})

t.test('a container serves legacy clients unless that is disabled', (t) => {
  const legacy = 'samsa.legacy.api.versions.enable'
  t.equal(propertiesFor({}).get(legacy), 'true')
  t.equal(propertiesFor({ KAFKA_SAMSA_LEGACY_API_VERSIONS_ENABLE: 'false' }).get(legacy), 'false')
  t.end()
})

t.test('the command line overrides the environment', (t) => {
  const properties = propertiesFor({ KAFKA_NUM_PARTITIONS: '3' }, '--set', 'num.partitions=5')
  t.equal(properties.get('num.partitions'), '5')
  t.end()
})

t.test('a container finds keystores and their passwords by file name', (t) => {
  const { disk, args } = parseStart('--container', '--data-dir', '/data')
  const environment = {
    KAFKA_ADVERTISED_LISTENERS: 'SSL://kafka:9092',
    KAFKA_SSL_KEYSTORE_FILENAME: 'kafka.keystore.jks',
    KAFKA_SSL_KEYSTORE_CREDENTIALS: 'creds',
    KAFKA_SSL_KEY_CREDENTIALS: 'creds',
  }
  disk.makeDirectory('/etc/kafka/secrets')
  disk.writeFile('/etc/kafka/secrets/kafka.keystore.jks', Buffer.from('…'))
  t.throws(() => buildConfiguration(args, disk, disk, environment), {
    message: 'KAFKA_SSL_KEYSTORE_CREDENTIALS: file /etc/kafka/secrets/creds does not exist',
  })
  disk.writeFile('/etc/kafka/secrets/creds', Buffer.from('a secret\n'))
  const { properties } = buildConfiguration(args, disk, disk, environment)
  t.equal(properties.get('ssl.keystore.location'), '/etc/kafka/secrets/kafka.keystore.jks')
  t.equal(properties.get('ssl.keystore.password'), 'a secret')
  t.equal(properties.get('ssl.key.password'), 'a secret')
  t.notOk(properties.has('ssl.keystore.credentials'))
  t.end()
})

t.test('empty entries of lists are dropped', async (t) => {
  const properties = propertiesFor({
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092,',
    KAFKA_LOG_CLEANUP_POLICY: ',compact,,delete',
    KAFKA_LISTENER_NAME_A_SASL_ENABLED_MECHANISMS: 'PLAIN,',
    KAFKA_BROKER_RACK: 'a,',
  })
  t.equal(properties.get('advertised.listeners'), 'PLAINTEXT://localhost:9092')
  t.equal(properties.get('log.cleanup.policy'), 'compact,delete')
  t.equal(properties.get('listener.name.a.sasl.enabled.mechanisms'), 'PLAIN')
  t.equal(properties.get('broker.rack'), 'a,')
})

t.test('empty variables for directories and listeners count as unset', async (t) => {
  const names = ['LOG_DIRS', 'LOG_DIR', 'METADATA_LOG_DIR', 'CONTROLLER_LISTENER_NAMES']
  for (const name of [...names, 'INTER_BROKER_LISTENER_NAME', 'LISTENER_SECURITY_PROTOCOL_MAP'])
    t.strictSame(propertiesFor({ [`KAFKA_${name}`]: '' }), propertiesFor({}), name)
  const properties = propertiesFor({ KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: '' })
  t.equal(properties.get('ssl.endpoint.identification.algorithm'), '')
})
