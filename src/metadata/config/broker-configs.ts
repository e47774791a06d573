import { coordinatorConfigs } from './broker/coordinator.ts'
import { logConfigs } from './broker/log.ts'
import { networkConfigs } from './broker/network.ts'
import { quorumConfigs } from './broker/quorum.ts'
import { remoteStorageConfigs } from './broker/remote-storage.ts'
import { samsaSecurityConfigs, securityConfigs } from './broker/security.ts'
import { bool, int, LONG_MAX, list, long, string } from './config-def.ts'
import { atLeast, kafkaRelease } from './validators.ts'

// With a null prototype, V8 starts with a hash table instead of creating a hidden class for each of several
// hundred keys.
const table = Object.assign(
  Object.create(null) as object,
  quorumConfigs,
  networkConfigs,
  logConfigs,
)

/** All node settings (Kafka's `AbstractKafkaConfig.CONFIG_DEF`). */
export const brokerConfigs = Object.assign(
  table,
  coordinatorConfigs,
  remoteStorageConfigs,
  securityConfigs,
)

export type BrokerConfigName = keyof typeof brokerConfigs

/** Settings that Kafka's authorizer reads directly; they are not part of the broker's `ConfigDef`. */
export const authorizerConfigs = {
  'allow.everyone.if.no.acl.found': string('false', 'MEDIUM', {
    description: 'Whether the authorizer allows every user to access a resource that has no ACLs.',
  }),
  'super.users': string('', 'MEDIUM', {
    description: 'Semicolon-separated principals that the authorizer allows to do everything.',
  }),
} as const

/** Node settings that Apache Kafka does not have. */
export const samsaConfigs = {
  'samsa.kafka.release': string(null, 'LOW', {
    description:
      'A release before 4.0, such as 3.7, selects its config defaults and limits, the feature levels of a new directory, and legacy API versions. --as-version sets this, and also hides newer API versions.',
    validator: kafkaRelease,
  }),
  'samsa.schema.registry.anonymous.enable': bool(false, 'LOW', {
    description:
      'Whether the schema registry treats a client without credentials as User:ANONYMOUS although a listener requires SASL. ACLs and TLS still apply.',
  }),
  ...samsaSecurityConfigs,
  'samsa.legacy.api.versions.enable': bool(false, 'LOW', {
    description:
      'Whether to serve the API versions that Apache Kafka 3.9 had and 4.0 removed (KIP-896), and to accept the SCRAM messages of librdkafka before 2.6.1.',
  }),
  'samsa.fetch.idle.wait.ms': int(-1, 'LOW', {
    description:
      "Time after which a consumer's Fetch or ShareFetch returns without records, unless it requests more than 1 byte. A Fetch must continue a fetch session, or a group member must consume one of its topics. The time grows to 750 ms while the connection stays idle. -1 waits as long as the client requests.",
    validator: atLeast(-1),
  }),
  'samsa.group.disconnected.member.timeout.ms': int(-1, 'LOW', {
    description:
      'Time after its client has closed its connections from which a group member is removed when another member joins. A static member that returns removes no other static member. -1 waits for the session timeout.',
    validator: atLeast(-1),
  }),
  'samsa.group.join.heartbeat.interval.ms': int(-1, 'LOW', {
    description:
      "Heartbeat interval of a consumer, share or streams group after a member joins. It then grows to the group's configured interval. -1 always uses the configured interval.",
    validator: atLeast(-1),
  }),
  'samsa.producer.id.random.enable': bool(false, 'LOW', {
    description:
      'Whether the producer ids of a new cluster start at a random number. Enabled at a fixed or remembered port, except with a properties file and in the image.',
  }),
  'samsa.topic.rules': string(null, 'LOW', {
    description:
      'Path of a file with rules for new topics and topic configs, or confluent-cloud. The controller enforces them.',
  }),
  'samsa.reduce.replication.factor': bool(false, 'LOW', {
    description:
      'Whether the controller reduces the replication factor of a new topic to the number of brokers.',
  }),
  'samsa.schema.validation.enable': bool(false, 'LOW', {
    description:
      "Whether the node accepts and enforces Confluent's schema validation topic configs. --schema-registry sets this.",
  }),
  'samsa.schema.validation.payload.enable': bool(false, 'LOW', {
    description: 'Whether schema validation also decodes each key or value with its schema.',
  }),
  'samsa.lost.log.dirs': list([], 'LOW', {
    description:
      'IDs of log directories whose missing partitions may start empty, or * for any directory.',
  }),
  'java.security.auth.login.config': string(null, 'LOW', {
    description:
      'Path of a JAAS file, for listeners without sasl.jaas.config. In Apache Kafka, this is a Java system property.',
  }),
} as const

/**
 * Broker settings that can only be set dynamically, and are described only when set (Kafka's
 * `QuotaConfig.brokerQuotaConfigs`). In bytes per second.
 */
export const brokerQuotaConfigs = {
  'leader.replication.throttled.rate': long(LONG_MAX, 'MEDIUM', {
    description: 'Maximum bytes per second that the broker sends for throttled replicas.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'follower.replication.throttled.rate': long(LONG_MAX, 'MEDIUM', {
    description: 'Maximum bytes per second that the broker fetches for throttled replicas.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'replica.alter.log.dirs.io.max.bytes.per.second': long(LONG_MAX, 'MEDIUM', {
    description: 'Maximum bytes per second moved between log directories.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
}
