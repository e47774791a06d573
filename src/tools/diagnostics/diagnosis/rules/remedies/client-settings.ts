// Each library's name for the client settings in remedies. A key is the name in the Java client,
// with the value if a remedy needs one.

import type { Library } from '../../evidence/libraries.ts'

/** A library without an entry has no such setting. NestJS and Spring Boot add to kafkajs and Java. */
export type SettingNames = Readonly<
  Partial<Record<Exclude<Library, 'Java'> | 'Spring Boot', string>>
>

const CONSUMER_SETTINGS = {
  'auto.offset.reset=earliest': {
    librdkafka: 'auto.offset.reset=earliest',
    kafkajs: 'fromBeginning: true',
    '@platformatic/kafka': "mode: 'committed', fallbackMode: 'earliest'",
    'kafka-python': "auto_offset_reset='earliest'",
    aiokafka: "auto_offset_reset='earliest'",
    Sarama: 'Consumer.Offsets.Initial = sarama.OffsetOldest',
    'franz-go': 'kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())',
    'kafka-go': 'StartOffset: kafka.FirstOffset',
    'Spring Boot': 'spring.kafka.consumer.auto-offset-reset=earliest',
    NestJS: 'subscribe: { fromBeginning: true }',
  },
  'enable.auto.commit=true': {
    librdkafka: 'enable.auto.commit=true',
    kafkajs: 'autoCommit: true',
    '@platformatic/kafka': 'autocommit: true',
    'kafka-python': 'enable_auto_commit=True',
    aiokafka: 'enable_auto_commit=True',
    Sarama: 'Consumer.Offsets.AutoCommit.Enable = true',
    NestJS: 'run: { autoCommit: true }',
  },
  'fetch.min.bytes': {
    librdkafka: 'fetch.min.bytes',
    kafkajs: 'minBytes',
    '@platformatic/kafka': 'minBytes',
    'kafka-python': 'fetch_min_bytes',
    aiokafka: 'fetch_min_bytes',
    Sarama: 'Consumer.Fetch.Min',
    'franz-go': 'kgo.FetchMinBytes',
    'kafka-go': 'MinBytes',
    'Spring Boot': 'spring.kafka.consumer.fetch-min-size',
  },
  'group.instance.id': {
    librdkafka: 'group.instance.id',
    '@platformatic/kafka': 'groupInstanceId',
    'kafka-python': 'group_instance_id',
    aiokafka: 'group_instance_id',
    Sarama: 'Consumer.Group.InstanceId',
    'franz-go': 'kgo.InstanceID',
  },
  'isolation.level=read_committed': {
    librdkafka: 'isolation.level=read_committed',
    kafkajs: 'readUncommitted: false',
    '@platformatic/kafka': 'isolationLevel: 1',
    'kafka-python': "isolation_level='read_committed'",
    aiokafka: "isolation_level='read_committed'",
    Sarama: 'Consumer.IsolationLevel = sarama.ReadCommitted',
    'franz-go': 'kgo.FetchIsolationLevel(kgo.ReadCommitted())',
    'kafka-go': 'IsolationLevel: kafka.ReadCommitted',
    'Spring Boot': 'spring.kafka.consumer.isolation-level=read_committed',
  },
  'max.poll.interval.ms': {
    librdkafka: 'max.poll.interval.ms',
    'kafka-python': 'max_poll_interval_ms',
    aiokafka: 'max_poll_interval_ms',
    'Spring Boot': 'spring.kafka.consumer.properties.max.poll.interval.ms',
  },
  'max.poll.records': {
    'kafka-python': 'max_poll_records',
    aiokafka: 'max_poll_records',
    'Spring Boot': 'spring.kafka.consumer.max-poll-records',
  },
  'metadata.max.age.ms': {
    librdkafka: 'topic.metadata.refresh.interval.ms',
    'kafka-python': 'metadata_max_age_ms',
    aiokafka: 'metadata_max_age_ms',
    Sarama: 'Metadata.RefreshFrequency',
    'franz-go': 'kgo.MetadataMaxAge',
  },
  'partition.assignment.strategy': {
    librdkafka: 'partition.assignment.strategy',
    kafkajs: 'partitionAssigners',
    '@platformatic/kafka': 'protocols',
    'kafka-python': 'partition_assignment_strategy',
    aiokafka: 'partition_assignment_strategy',
    Sarama: 'Consumer.Group.Rebalance.GroupStrategies',
    'franz-go': 'kgo.Balancers',
    'kafka-go': 'GroupBalancers',
  },
  'session.timeout.ms': {
    librdkafka: 'session.timeout.ms',
    kafkajs: 'sessionTimeout',
    '@platformatic/kafka': 'sessionTimeout',
    'kafka-python': 'session_timeout_ms',
    aiokafka: 'session_timeout_ms',
    Sarama: 'Consumer.Group.Session.Timeout',
    'franz-go': 'kgo.SessionTimeout',
    'kafka-go': 'SessionTimeout',
    'Spring Boot': 'spring.kafka.consumer.properties.session.timeout.ms',
  },
} satisfies Record<string, SettingNames>

const OTHER_SETTINGS = {
  'acks=all': {
    librdkafka: 'acks=all',
    kafkajs: 'acks: -1',
    '@platformatic/kafka': 'acks: -1',
    'kafka-python': "acks='all'",
    aiokafka: "acks='all'",
    Sarama: 'Producer.RequiredAcks = sarama.WaitForAll',
    'franz-go': 'kgo.RequiredAcks(kgo.AllISRAcks())',
    'kafka-go': 'RequiredAcks: kafka.RequireAll',
    'Spring Boot': 'spring.kafka.producer.acks=all',
  },
  'client.id': {
    librdkafka: 'client.id',
    kafkajs: 'clientId',
    '@platformatic/kafka': 'clientId',
    'kafka-python': 'client_id',
    aiokafka: 'client_id',
    Sarama: 'ClientID',
    'franz-go': 'kgo.ClientID',
    'kafka-go': 'Dialer.ClientID',
    'Spring Boot': 'spring.kafka.client-id',
  },
  'enable.idempotence=true': {
    librdkafka: 'enable.idempotence=true',
    kafkajs: 'idempotent: true',
    '@platformatic/kafka': 'idempotent: true',
    'kafka-python': 'enable_idempotence=True',
    aiokafka: 'enable_idempotence=True',
    Sarama: 'Producer.Idempotent = true',
  },
  'max.in.flight.requests.per.connection=1': {
    librdkafka: 'max.in.flight.requests.per.connection=1',
    kafkajs: 'maxInFlightRequests: 1',
    '@platformatic/kafka': 'maxInflights: 1',
    'kafka-python': 'max_in_flight_requests_per_connection=1',
    Sarama: 'Net.MaxOpenRequests = 1',
  },
  'sasl.mechanism': {
    librdkafka: 'sasl.mechanism',
    kafkajs: 'sasl.mechanism',
    '@platformatic/kafka': 'sasl.mechanism',
    'kafka-python': 'sasl_mechanism',
    aiokafka: 'sasl_mechanism',
    Sarama: 'Net.SASL.Mechanism',
    'franz-go': 'kgo.SASL',
    'kafka-go': 'Dialer.SASLMechanism',
    'Spring Boot': 'spring.kafka.properties.sasl.mechanism',
  },
  'security.protocol=SASL_PLAINTEXT': {
    librdkafka: 'security.protocol=SASL_PLAINTEXT',
    kafkajs: 'sasl',
    '@platformatic/kafka': 'sasl',
    'kafka-python': "security_protocol='SASL_PLAINTEXT'",
    aiokafka: "security_protocol='SASL_PLAINTEXT'",
    Sarama: 'Net.SASL.Enable = true',
    'franz-go': 'kgo.SASL',
    'kafka-go': 'Dialer.SASLMechanism',
    'Spring Boot': 'spring.kafka.security.protocol=SASL_PLAINTEXT',
  },
  'security.protocol=SSL': {
    librdkafka: 'security.protocol=SSL',
    kafkajs: 'ssl',
    '@platformatic/kafka': 'tls',
    'kafka-python': "security_protocol='SSL'",
    aiokafka: "security_protocol='SSL'",
    Sarama: 'Net.TLS.Enable = true',
    'franz-go': 'kgo.DialTLSConfig',
    'kafka-go': 'Dialer.TLS',
    'Spring Boot': 'spring.kafka.security.protocol=SSL',
  },
  'ssl.truststore.location': {
    librdkafka: 'ssl.ca.location',
    kafkajs: 'ssl.ca',
    '@platformatic/kafka': 'tls.ca',
    'kafka-python': 'ssl_cafile',
    aiokafka: 'ssl_context',
    Sarama: 'Net.TLS.Config',
    'franz-go': 'kgo.DialTLSConfig',
    'kafka-go': 'Dialer.TLS',
    'Spring Boot': 'spring.kafka.ssl.trust-store-location',
  },
  'transaction.timeout.ms': {
    librdkafka: 'transaction.timeout.ms',
    kafkajs: 'transactionTimeout',
    '@platformatic/kafka': 'timeout',
    'kafka-python': 'transaction_timeout_ms',
    aiokafka: 'transaction_timeout_ms',
    Sarama: 'Producer.Transaction.Timeout',
    'franz-go': 'kgo.TransactionTimeout',
    'Spring Boot': 'spring.kafka.producer.properties.transaction.timeout.ms',
  },
  'transactional.id': {
    librdkafka: 'transactional.id',
    kafkajs: 'transactionalId',
    '@platformatic/kafka': 'transactionalId',
    'kafka-python': 'transactional_id',
    aiokafka: 'transactional_id',
    Sarama: 'Producer.Transaction.ID',
    'franz-go': 'kgo.TransactionalID',
    'Spring Boot': 'spring.kafka.producer.transaction-id-prefix',
  },
} satisfies Record<string, SettingNames>

export type ClientSetting = keyof typeof CONSUMER_SETTINGS | keyof typeof OTHER_SETTINGS

export const CLIENT_SETTINGS: Readonly<Record<ClientSetting, SettingNames>> = {
  ...CONSUMER_SETTINGS,
  ...OTHER_SETTINGS,
}

/** Returns undefined if the library has no such setting. */
export function settingName(setting: ClientSetting, library: Library): string | undefined {
  const names = CLIENT_SETTINGS[setting]
  if (library === 'Java') return setting
  return library === 'NestJS' ? (names.NestJS ?? names.kafkajs) : names[library]
}

/** Names a setting in backticks, for the user of a library. */
export function settingText(setting: ClientSetting, library: Library | undefined): string {
  // The broker cannot distinguish Spring from Java, and recognizes kafkajs reliably only in a group.
  if (library === 'Java') return withAlternative(setting, 'Spring Boot')
  if (library !== undefined) return `\`${settingName(setting, library) ?? setting}\``
  return setting in CONSUMER_SETTINGS ? `\`${setting}\`` : withAlternative(setting, 'kafkajs')
}

function withAlternative(setting: ClientSetting, other: keyof SettingNames): string {
  const name = CLIENT_SETTINGS[setting][other] ?? setting
  return name === setting ? `\`${setting}\`` : `\`${setting}\` (${other}: \`${name}\`)`
}
