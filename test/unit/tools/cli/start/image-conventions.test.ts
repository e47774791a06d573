import { dirname } from 'node:path'
import { t } from '#tap'
import { BrokerConfig } from '../../../../../src/metadata/config/broker-config.ts'
import { parseProperties } from '../../../../../src/protocol/java/properties.ts'
import { serverModules } from '../../../../../src/security/sasl/server-config.ts'
import type { Environment } from '../../../../../src/tools/cli/parsing/environment.ts'
import { buildConfiguration } from '../../../../../src/tools/cli/start/options/configuration.ts'
import {
  containerLogLevel,
  selectClusterId,
} from '../../../../../src/tools/cli/start/options/container.ts'
import { assertMatch, containing } from '../../../../support/assert-match.ts'
import { parseStart } from './start-arguments.ts'

const CERTS = '/opt/bitnami/kafka/config/certs'
const ZOOKEEPER = { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' }

/** Builds and validates the configuration of a container with these variables and mounted files. */
function container(
  environment: Environment,
  files: Readonly<Record<string, string>> = {},
  ...options: string[]
) {
  const { disk, args } = parseStart('--container', '--data-dir', '/data', ...options)
  for (const [path, content] of Object.entries(files)) {
    disk.makeDirectory(dirname(path))
    disk.writeFile(path, Buffer.from(content))
  }
  const built = buildConfiguration(args, disk, disk, environment)
  const config = new BrokerConfig(built.properties)
  return {
    disk,
    config,
    warnings: built.warnings,
    settings: Object.fromEntries(built.properties),
    clusterId: selectClusterId(environment, built, disk),
    scramUsers: built.initialUsers!.map(({ data }) => (data as { name: string }).name),
    jaas: (listener: string, mechanism = 'PLAIN') =>
      Object.fromEntries(serverModules(config, listener, mechanism)[0]!.options),
  }
}

t.test('a lone broker of ZooKeeper mode refuses a replication factor above 1', async (t) => {
  const withReplicas = (count: number, more = {}) =>
    container({ ...ZOOKEEPER, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: `${count}`, ...more })
  t.throws(() => withReplicas(2), {
    message:
      /does NOT join .*factor=2 needs 2 brokers\. With one broker, set it to 1\..*QUORUM_VOTERS/,
  })
  assertMatch(t, withReplicas(1).warnings, [/does NOT join .* With one broker, ignore this/])
  const voters = { KAFKA_BROKER_ID: '1', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9093,2@b:9093' }
  t.equal(withReplicas(2, voters).config.quorumVoters.length, 2)
})

t.test('settings of ZooKeeper mode and Kafka 3 are converted', async (t) => {
  const { settings, warnings, config } = container({
    ...ZOOKEEPER,
    KAFKA_BROKER_ID: '-1',
    KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
    KAFKA_LOG_SEGMENT_BYTES: '1000',
  })
  t.has(settings, {
    'node.id': '1',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'log.segment.bytes': '1048576',
  })
  assertMatch(t, warnings, [
    /log.segment.bytes=1000/,
    /ZooKeeper is not used.*CONTROLLER_QUORUM_VOTERS/,
  ])
  t.strictSame(config.unknownNames(), [])
  const voter = container({ KAFKA_CFG_NODE_ID: '0', KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@:9093' })
  t.strictSame(voter.config.quorumVoters, [{ id: 0, host: 'localhost', port: 9093 }])
})

t.test('legacy addresses and JMX cause a warning only if they have no effect', async (t) => {
  const legacy = { KAFKA_ADVERTISED_HOST_NAME: 'kafka', KAFKA_ADVERTISED_PORT: '9094' }
  for (const [environment, expected] of [
    [legacy, []],
    [
      { ...legacy, KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://a:9092' },
      [/^Ignoring advertised.host.name, advertised.port,/],
    ],
    [{ JMX_PORT: '5555', KAFKA_OPTS: '-javaagent:/a.jar' }, [/^JMX_PORT, KAFKA_OPTS: .*JMX/]],
    [{ JMX_PORT: '', KAFKA_OPTS: '-Xmx1g' }, []],
  ] as const) {
    const { warnings, config } = container(environment)
    assertMatch(t, warnings, expected)
    t.strictSame(config.unknownNames(), [])
  }
})

t.test('a list of voters is enough to join brokers of ZooKeeper mode', async (t) => {
  const broker = (id: string, files = {}) =>
    container(
      {
        ...ZOOKEEPER,
        KAFKA_BROKER_ID: id,
        KAFKA_ADVERTISED_LISTENERS: `IN://kafka${id}:9092`,
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'IN:PLAINTEXT',
        KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka1:9099,2@kafka2:9099',
      },
      files,
    )
  t.has(broker('2').settings, {
    'process.roles': 'broker,controller',
    listeners: 'IN://0.0.0.0:9092,CONTROLLER://:9099',
  })
  t.has(broker('3').settings, { 'process.roles': 'broker', listeners: 'IN://0.0.0.0:9092' })
  t.strictSame(broker('1').warnings, [])
  const formatted = { '/data/meta.properties': 'version=1\nnode.id=2\ncluster.id=a\n' }
  t.equal(broker('', formatted).settings['node.id'], '2', 'an empty ID is read from the volume')
  t.equal(broker('1').clusterId, '5L6g3nShT-eMCtK--X86sw')
  t.equal(
    broker('1', { '/data/meta.properties': '' }).clusterId,
    undefined,
    'a volume keeps its ID',
  )
})

const VOTERS = { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka1:9099,2@kafka2:9099' }
const SECURED = {
  ...ZOOKEEPER,
  KAFKA_BROKER_ID: '1',
  KAFKA_ADVERTISED_LISTENERS: 'SASL_PLAINTEXT://kafka1:9092',
  KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
  KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256',
  KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
  KAFKA_SUPER_USERS: 'User:admin',
}

t.test('secured brokers of ZooKeeper mode get the complete change', async (t) => {
  t.match(
    container(SECURED).warnings[0],
    /BROKER_ID.*QUORUM_VOTERS.*SAMSA_CONTROLLER_PASSWORD.*SAMSA_SCRAM_USERS.*empty volumes/,
  )
  t.notMatch(container(ZOOKEEPER).warnings[0], /SAMSA_/)
  t.throws(() => container({ ...SECURED, ...VOTERS }), /set SAMSA_CONTROLLER_PASSWORD/)
  t.throws(() => container({ ...ZOOKEEPER, ...VOTERS }), /need fixed IDs: set KAFKA_BROKER_ID/)
  const { settings, warnings, scramUsers, jaas } = container({
    ...SECURED,
    ...VOTERS,
    SAMSA_CONTROLLER_PASSWORD: 'a"b',
    SAMSA_SCRAM_USERS:
      'SCRAM-SHA-256=[name=admin,password=a;b]; SCRAM-SHA-512=[name=b,password=c];',
  })
  t.strictSame([warnings, scramUsers], [[], ['admin', 'b']])
  t.equal(settings['super.users'], 'User:admin;User:samsa-controller')
  t.match(settings['listener.security.protocol.map'], /CONTROLLER:SASL_PLAINTEXT/)
  t.equal(jaas('CONTROLLER')['user_samsa-controller'], 'a"b')
  t.throws(() => container({ SAMSA_SCRAM_USERS: 'a:b' }), /SAMSA_SCRAM_USERS: expected/)
  assertMatch(t, container({ SAMSA_CONTROLLER_PASSWORD: 'a' }).warnings, [/has no effect/])
})

t.test('overrides on the command line are converted too', async (t) => {
  const overrides = ['zookeeper.connect=zk:2181', 'broker.id=3'].flatMap((each) => ['--set', each])
  const { settings, config } = container({ ...VOTERS, KAFKA_BROKER_ID: '1' }, {}, ...overrides)
  t.has(settings, { 'process.roles': 'broker', 'advertised.listeners': 'PLAINTEXT://:9092' })
  t.strictSame(config.unknownNames(), [])
})

t.test("Kubernetes' service variables are not settings", async (t) => {
  const { config } = container({
    KAFKA_PORT: 'tcp://10.0.0.1:9092',
    KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1',
    KAFKA_SERVICE_HOST: '10.0.0.1',
    KAFKA_0_SERVICE_PORT_CLIENT: '9092',
  })
  t.strictSame(config.unknownNames(), [])
})

t.test('an authorizer that denies every client is reported', async (t) => {
  const closed = {
    KAFKA_LISTENERS: 'PLAINTEXT://:9092',
    KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.auth.SimpleAclAuthorizer',
  }
  assertMatch(t, container(closed).warnings, [/every client is User:ANONYMOUS/])
  t.strictSame(container({ ...closed, KAFKA_SUPER_USERS: 'User:ANONYMOUS' }).warnings, [])
})

t.test('an inter-broker protocol without a listener is reported by its name', async (t) => {
  const environment = {
    KAFKA_ADVERTISED_LISTENERS: 'SASL_SSL://kafka:9092',
    KAFKA_SECURITY_INTER_BROKER_PROTOCOL: 'SSL',
  }
  t.throws(() => container(environment), /protocol=SSL is not .* set to one of SASL_SSL$/)
})

t.test('only CLUSTER_ID must match an existing volume', async (t) => {
  const volume = { '/data/meta.properties': 'version=1\nnode.id=1\ncluster.id=old' }
  t.equal(container({}).clusterId, undefined)
  t.equal(container({ KAFKA_CLUSTER_ID: 'new' }).clusterId, 'new')
  t.equal(container({ KAFKA_KRAFT_CLUSTER_ID: 'new' }, volume).clusterId, undefined)
  t.equal(container({ CLUSTER_ID: 'new' }, volume).clusterId, 'new')
})

const SASL = {
  KAFKA_CFG_PROCESS_ROLES: 'broker,controller',
  KAFKA_CFG_LISTENERS: 'CLIENT://:9092,INTERNAL://:9094,CONTROLLER://:9093',
  KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
    'CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
}

t.test("Bitnami's users are accepted on their own listeners", async (t) => {
  const { jaas, scramUsers, warnings, config, disk } = container(
    {
      ...SASL,
      KAFKA_CLIENT_USERS: 'app,me@example.com',
      KAFKA_CLIENT_PASSWORDS_FILE: '/run/secrets/passwords',
      KAFKA_INTER_BROKER_USER: 'broker',
      KAFKA_INTER_BROKER_PASSWORD: 'b" user_x="y',
      KAFKA_CONTROLLER_USER: 'controller',
      KAFKA_CONTROLLER_PASSWORD: 'c',
    },
    { '/run/secrets/passwords': '1\\n;2\n', [`${CERTS}/unused`]: '' },
  )
  const clients = { user_app: '1\\n', 'user_me@example.com': '2' }
  const password = 'b" user_x="y'
  t.strictSame(jaas('CLIENT'), clients)
  t.strictSame(jaas('INTERNAL'), {
    username: 'broker',
    password,
    ...clients,
    user_broker: password,
  })
  t.strictSame(jaas('CONTROLLER'), { username: 'controller', password: 'c', user_controller: 'c' })
  const names = ['app', 'me@example.com', 'broker']
  t.strictSame(scramUsers, [...names, ...names])
  t.strictSame([warnings, config.unknownNames()], [[], []])
  const client = disk.readFile('/opt/bitnami/kafka/config/producer.properties')!.toString()
  t.match(Object.fromEntries(parseProperties(client)), {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': /ScramLoginModule required username="app"/,
  })
  t.throws(() => container({ ...SASL, KAFKA_CLIENT_USERS: 'a,b' }), /one password for each user/)
})

t.test("Bitnami's default user exists only without other users, and is reported", async (t) => {
  const plain = { ...SASL, KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN' }
  t.strictSame(container(plain).jaas('CLIENT'), { user_user: 'bitnami' })
  assertMatch(t, container(plain).warnings, [/default password.*: user, controller_user\./])
  const mounted = container(SASL, { '/bitnami/kafka/config/kafka_jaas.conf': '' })
  t.equal(mounted.config.jaasFile, '/bitnami/kafka/config/kafka_jaas.conf')
  t.notMatch(Object.keys(mounted.settings).join(), /jaas.config/)
  t.strictSame(mounted.scramUsers, [])
  const own = container({
    KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:9092',
    KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
    KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_SCRAM_SHA_256_SASL_JAAS_CONFIG:
      'org.apache.kafka.common.security.scram.ScramLoginModule required username="own";',
  })
  t.strictSame(own.jaas('SASL_PLAINTEXT', 'SCRAM-SHA-256'), { username: 'own' })
  t.strictSame([own.scramUsers, own.warnings], [[], []])
  const chart = container({
    KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:9092',
    KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
    KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_SCRAM_SHA_256_SASL_JAAS_CONFIG:
      'org.apache.kafka.common.security.scram.ScramLoginModule required username="node";',
    KAFKA_INTER_BROKER_USER: 'node',
    KAFKA_INTER_BROKER_PASSWORD: 'secret',
  })
  t.strictSame(chart.scramUsers, ['node'])
  const apache = container({ KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092' })
  t.throws(() => apache.jaas('SASL_PLAINTEXT'), /Could not find a 'KafkaServer'/)
})

t.test("Bitnami's certificates are found by their names", async (t) => {
  const tls = { KAFKA_CFG_LISTENERS: 'SSL://:9092', KAFKA_CERTIFICATE_PASSWORD: 'secret' }
  const jks = { [`${CERTS}/kafka.keystore.jks`]: '', [`${CERTS}/kafka.truststore.jks`]: '' }
  t.has(container({ ...tls, KAFKA_TLS_SSL_CLIENT_AUTH: 'none' }, jks).settings, {
    'ssl.keystore.location': `${CERTS}/kafka.keystore.jks`,
    'ssl.truststore.password': 'secret',
    'ssl.client.auth': 'required',
    'listener.name.ssl.ssl.client.auth': 'none',
  })
  const pem = Object.fromEntries(
    ['keystore.key', 'keystore.pem', 'truststore.pem'].map((name) => [
      `/bitnami/kafka/config/certs/kafka.${name}`,
      name,
    ]),
  )
  t.has(container({ ...tls, KAFKA_TLS_TYPE: 'PEM' }, pem).settings, {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': 'keystore.key',
    'ssl.keystore.certificate.chain': 'keystore.pem',
    'ssl.keystore.password': undefined,
  })
  t.throws(() => container(tls), {
    message: containing(`kafka.keystore.jks: mount it in ${CERTS}`),
  })
  const elsewhere = container({ ...tls, KAFKA_CFG_SSL_KEYSTORE_LOCATION: '/a/b' }, { '/a/b': '' })
  t.has(elsewhere.settings, { 'ssl.keystore.location': '/a/b', 'ssl.client.auth': undefined })
})

t.test("Bitnami's defaults apply", async (t) => {
  const bare = container({ ALLOW_PLAINTEXT_LISTENER: 'yes' })
  t.equal(bare.settings['advertised.listeners'], 'PLAINTEXT://:9092')
  const old = container({ ALLOW_PLAINTEXT_LISTENER: 'yes', KAFKA_MAX_MESSAGE_BYTES: '5000' })
  t.equal(old.settings['message.max.bytes'], '5000')
  const { settings } = container({
    KAFKA_CFG_NODE_ID: '1',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_INITIAL_CONTROLLERS: '0@a:9093:bcdefghijklmnopqrstuvw,1@b:9093:cdefghijklmnopqrstuvwx',
  })
  t.has(settings, {
    'controller.quorum.voters': '0@a:9093,1@b:9093',
    'offsets.topic.replication.factor': '1',
  })
})

t.test('secret variables that the other images would not read are ignored', async (t) => {
  const { settings } = container({
    KAFKA_ADVERTISED_LISTENERS: 'SECURE://kafka:9092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'SECURE:SSL',
    KAFKA_SSL_KEYSTORE_LOCATION: '/certs/kafka.jks',
    KAFKA_SSL_KEYSTORE_FILENAME: 'missing.jks',
    KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'missing',
  })
  t.has(settings, { 'ssl.keystore.location': '/certs/kafka.jks' })
  const stale = (KAFKA_ADVERTISED_LISTENERS: string) =>
    container({
      KAFKA_ADVERTISED_LISTENERS,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,SECURE:SSL,SSL:SSL',
      KAFKA_SSL_KEYSTORE_CREDENTIALS: 'missing',
    }).warnings
  t.strictSame(stale('PLAINTEXT://kafka:9092'), [])
  assertMatch(t, stale('SECURE://kafka:9092'), [/Ignored KAFKA_SSL_KEYSTORE_CREDENTIALS/])
  t.throws(() => stale('SSL://kafka:9092'), /missing does not exist/)
})

t.test('Java options and the log level are read', async (t) => {
  const EXTRA_ARGS = '-Djava.security.auth.login.config="/etc/jaas.conf"'
  t.equal(container({ EXTRA_ARGS }).config.jaasFile, '/etc/jaas.conf')
  const levels = ['WARN', 'OFF', 'other'].map((level) =>
    containerLogLevel({ KAFKA_LOG4J_ROOT_LOGLEVEL: level }),
  )
  t.strictSame(levels, ['warn', 'silent', undefined])
})
