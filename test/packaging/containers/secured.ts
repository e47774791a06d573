import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import type { Engine } from './engine.ts'

const SECRETS = '/etc/kafka/secrets'
const JAAS = `KafkaServer {
  org.apache.kafka.common.security.plain.PlainLoginModule required
  username="admin" password="admin-secret"
  user_admin="admin-secret" user_alice="alice-secret";
};
`
const login = (kind: string, name: string) =>
  `org.apache.kafka.common.security.${kind}LoginModule required username="${name}" password="${name}-secret";`

/** Typical Compose variables of a secured Apache Kafka. */
const VARIABLES = {
  KAFKA_NODE_ID: '1',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_LISTENERS: 'SASL_SSL://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093',
  KAFKA_ADVERTISED_LISTENERS: 'SASL_SSL://localhost:9092',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'SASL_SSL',
  KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN,SCRAM-SHA-512',
  KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
  KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___512_SASL_JAAS_CONFIG:
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
  KAFKA_SSL_KEYSTORE_FILENAME: 'kafka.jks',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
  KAFKA_SSL_KEY_CREDENTIALS: 'password',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'kafka.jks',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'password',
  KAFKA_OPTS: `-Djava.security.auth.login.config=${SECRETS}/jaas.conf`,
  KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  KAFKA_SUPER_USERS: 'User:admin;User:ANONYMOUS',
}

/** Writes a key store, a JAAS file and client configs. Returns the folder. */
function writeSecrets(folder: string): string {
  const store = ['-keystore', join(folder, 'kafka.jks'), '-storepass', 'changeit']
  const pair = ['-genkeypair', '-alias', 'kafka', '-keyalg', 'RSA', '-dname', 'CN=localhost']
  const host = ['-ext', 'SAN=dns:localhost', '-storetype', 'JKS', '-keypass', 'changeit']
  execFileSync('keytool', [...pair, ...host, ...store], { stdio: 'ignore' })
  const files = {
    password: 'changeit\n',
    'jaas.conf': JAAS,
    'admin.properties': ['PLAIN', login('plain.Plain', 'admin')],
    'alice.properties': ['PLAIN', login('plain.Plain', 'alice')],
    'bob.properties': ['SCRAM-SHA-512', login('scram.Scram', 'bob')],
    'carol.properties': ['SCRAM-SHA-512', login('scram.Scram', 'carol')],
  }
  for (const [name, content] of Object.entries(files)) {
    const text =
      typeof content === 'string'
        ? content
        : [
            'security.protocol=SASL_SSL',
            `ssl.truststore.location=${SECRETS}/kafka.jks`,
            'ssl.truststore.password=changeit',
            `sasl.mechanism=${content[0]}`,
            `sasl.jaas.config=${content[1]}`,
          ].join('\n')
    writeFileSync(join(folder, name), text)
  }
  return folder
}

/** Tests the image with TLS, SASL and ACLs. */
export function testSecuredImage(t: Test, engine: Engine, image: string): void {
  t.test(
    'a secured broker passes its health check and gets users and ACLs from startup scripts',
    async (t) => {
      const secrets = writeSecrets(temporaryDirectory(t))
      await engine.must([
        'run',
        '--rm',
        '--user=0',
        '-v',
        `${secrets}:/s`,
        image,
        'chmod',
        '-R',
        'a+rX',
        '/s',
      ])
      const environment = Object.entries(VARIABLES).flatMap((each) => ['--env', each.join('=')])
      const format =
        "kafka-storage format -t MkU3OEVBNTcwNTJENDM2Qg -c /etc/kafka/kafka.properties --add-scram 'SCRAM-SHA-512=[name=bob,password=bob-secret]'"
      const command = ['bash', '-c', `${format} && exec /etc/confluent/docker/run`]
      const mounted = ['-v', `${secrets}:${SECRETS}`, ...environment]
      const id = await engine.must(['run', '--detach', ...mounted, image, ...command])
      t.teardown(() => engine.run(['rm', '--force', '--volumes', id]))

      const server = ['--bootstrap-server', 'localhost:9092', '--command-config']
      const as = (user: string, tool: string, ...args: string[]) =>
        engine.must(['exec', id, tool, ...server, `${SECRETS}/${user}.properties`, ...args])
      const ready = ['cub', 'kafka-ready', '-b', 'localhost:9092', '1', '60', '-c']
      await engine.must(['exec', id, ...ready, `${SECRETS}/admin.properties`])
      await until(
        async () => (await engine.run(['exec', id, 'samsa-health'])).code === 0,
        'the health check',
      )
      await as('admin', 'kafka-topics', '--create', '--topic', 'orders')
      t.equal(await as('alice', 'kafka-topics', '--list'), '', 'without an ACL')
      const bobAndAlice = ['--allow-principal', 'User:alice', '--allow-principal', 'User:bob']
      await as(
        'admin',
        'kafka-acls',
        '--add',
        ...bobAndAlice,
        '--consumer',
        '--topic=orders',
        '--group=g',
      )
      t.equal(await as('alice', 'kafka-topics', '--list'), 'orders')
      t.equal(await as('bob', 'kafka-topics', '--list'), 'orders', 'a user from --add-scram')
      const added = ['--alter', '--add-config', 'SCRAM-SHA-512=[password=carol-secret]']
      await as('admin', 'kafka-configs', ...added, '--entity-type=users', '--entity-name=carol')
      t.equal(await as('carol', 'kafka-topics', '--list'), '')
      await engine.must(['restart', id])
      await engine.must(['exec', id, ...ready, `${SECRETS}/carol.properties`])
    },
  )
}
