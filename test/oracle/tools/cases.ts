/**
 * Command lines without `--bootstrap-server`, each with an optional stdin in Latin-1. Words are separated by
 * spaces, and `·` is a space within a word. They run in order, and later ones depend on earlier ones.
 */
export type Case = string | readonly [command: string, stdin: string]

const SERIALIZATION = 'org.apache.kafka.common.serialization'

const plan = (...partitions: (readonly [topic: string, partition: number, replicas: number[]])[]) =>
  JSON.stringify({
    version: 1,
    partitions: partitions.map(([topic, partition, replicas]) => ({ topic, partition, replicas })),
  })

export const FILES: Readonly<Record<string, string>> = {
  'reader.properties': 'parse.key=true\nkey.separator=|\n',
  'formatter.properties': 'print.key=true\nkey.separator=|\n',
  'consumer.properties': 'group.id=from-file\nauto.offset.reset=earliest\n',
  'topic.properties': 'retention.ms=7000\ncleanup.policy=compact,delete\n',
  'move.json': plan(['orders', 1, [0, 1]], ['orders', 0, [1]], ['audit', 0, [1, 0]]),
  'one.json': plan(['audit', 0, [0, 1]]),
  'empty.json': plan(),
  'no-topic.json': plan(['missing', 0, [0]]),
  'deleted.json': plan(['a', 0, [0]], ['orders', 0, [1]], ['missing', 0, [0]]),
  'no-partition.json': plan(['orders', 9, [0]]),
  'no-broker.json': plan(['orders', 0, [9]]),
  'no-replicas.json': plan(['orders', 0, []]),
  'same-replica.json': plan(['orders', 0, [0, 0]]),
  'same-partition.json': plan(['orders', 0, [0]], ['orders', 0, [1]]),
  'topics.json': '{"topics": [{"topic": "orders"}, {"topic": "audit"}], "version": 1}',
  'one-group.csv': 'letters,0,2\n',
  'groups.csv': 'g,letters,0,1\nother,letters,0,3\n',
}

const each = (prefix: string, rests: readonly string[]): string[] =>
  rests.map((rest) => `${prefix} ${rest}`)

const topics = each('topics', [
  '--version',
  '--help',
  '--list',
  '--describe',
  '--list --create',
  '--list --no-such',
  '--create --topic orders --partitions 3 --replication-factor 1',
  '--create --topic orders',
  '--create --topic orders --if-not-exists',
  '-create -topic=a.b --config retention.ms·=·1000 --config cleanup.policy=compact,delete',
  '--cre --topic manual',
  '--create --topic manual --replica-assignment 1,1 stray',
  ...each('--create --topic bad', [
    '--config no.such=1',
    '--config retention.ms',
    '--config retention.ms=x',
    '--partitions 0',
    '--partitions -1',
    '--partitions x',
    '--replication-factor 0',
    '--replication-factor 2',
    '--replica-assignment 1:1',
    '--replica-assignment 1,1:2',
    '--replica-assignment 1 --partitions 1',
    '--if-exists',
    '--exclude-internal',
  ]),
  '--create --topic a/b',
  '--list',
  '--list --topic o.*,·manual',
  '--list --topic (?!o).*',
  '--list --topic *',
  '--list --topic \\Qa.b\\E',
  '--list --topic none',
  '--describe',
  '--describe --topic none',
  ...each('--describe', [
    '--topic none --if-exists',
    '--if-exists',
    '--topics-with-overrides',
    '--under-replicated-partitions',
    '--unavailable-partitions',
    '--at-min-isr-partitions',
    '--under-min-isr-partitions',
    '--topic orders --partition-size-limit-per-response 1',
    '--topic-id AAAAAAAAAAAAAAAAAAAABQ',
  ]),
  ...each('--alter --topic', [
    'orders --partitions 3',
    'orders --partitions 2',
    'orders --partitions 4',
    'orders',
    'manual --partitions 3 --replica-assignment 1,1,1',
    'none --partitions 2 --if-exists',
    'orders --partitions 5 --config retention.ms=1',
  ]),
  ...each('--delete --topic', ['none', 'none --if-exists', 'a.*']),
  '--describe --exclude-internal',
])

const ALL_FIELDS = ['partition', 'offset', 'headers', 'key', 'epoch', 'delivery']
  .map((name) => `--formatter-property print.${name}=true`)
  .join(' ')

/** Produces lines to a new topic, and prints the given number of records with all their fields. */
function roundTrip(topic: string, options: string, stdin: string, count: number): Case[] {
  const consumer = `console-consumer --topic ${topic} --partition 0 --offset earliest`
  return [
    `topics --create --topic ${topic}`,
    [`console-producer --topic ${topic} ${options}`.trim(), stdin],
    `get-offsets --topic ${topic}`,
    `${consumer} --max-messages ${count} ${ALL_FIELDS} --formatter-property null.literal=<none>`,
  ]
}

const reader = (...properties: string[]): string => each('--property', properties).join(' ')

const producer: Case[] = [
  ...roundTrip('letters', '', 'a\nb\r\nc\rd\n\ne', 6),
  ...roundTrip(
    'bytes',
    '',
    '\xef\xbb\xbfx\xe2\x80\xa8y\xe2\x80\xa9\0\n\xff\xc3(\xed\xa0\x80\xf0\x9f\n',
    2,
  ),
  ...roundTrip(
    'nulls',
    reader('parse.key=true', 'key.separator=:', 'null.marker=NULL'),
    'a:NULL\nNULL:b\n:\nk:v:w\n',
    4,
  ),
  ...roundTrip('spaces', reader('parse.key=TRUE', 'key.separator=·'), 'apple red fruit\n', 1),
  ...roundTrip('headers', reader('parse.headers=true'), 'source:web,trace:a:b,\thello\n', 1),
  ...roundTrip(
    'custom',
    reader(
      'parse.headers=true',
      'parse.key=true',
      'headers.delimiter=##',
      'headers.separator=[;|]',
      'headers.key.separator==',
      'null.marker=-',
    ),
    'a=1;b=-|a=2##k\tv\n-##-\t-\n',
    2,
  ),
  ...roundTrip(
    'lenient',
    reader('parse.headers=true', 'parse.key=true', 'ignore.error=true'),
    'plain\nh\tv\n\tk\tv\n',
    3,
  ),
  ...roundTrip('strict', reader('parse.key=true'), 'k\tv\nno separator\nk\tlater\n', 1),
  ...roundTrip('file', '--reader-config reader.properties --sync', 'k|v\n', 1),
  ...roundTrip('gzip', '--compression-codec --request-required-acks 1', 'a\nb\n', 2),
  ...['snappy', 'lz4', 'zstd'].flatMap((codec) =>
    roundTrip(codec, `--compression-codec ${codec}`, 'a\nb\n', 2),
  ),
  [
    `console-producer --topic orders ${reader('parse.key=true')}`,
    'a\t1\nb\t2\nc\t3\nd\t4\ne\t5\n\t6\n',
  ],
  ...each('console-producer --topic letters', [
    reader('null.marker=,'),
    reader('headers.separator=:'),
    '--compression-codec x',
    '--producer-property acks=2',
    '--producer.config missing.properties',
  ]),
  [
    'console-producer --topic letters --sync --command-property max.request.size=100',
    'x'.repeat(200),
  ],
]

const consumer = [
  ...each('console-consumer --topic nulls --from-beginning --max-messages 4', [
    '--property print.key=true --property key.separator=·-·',
    '--property print.value=false --property print.offset=true --property line.separator=;',
    '--property print.value=false',
    '--formatter-config formatter.properties',
    '--formatter org.apache.kafka.tools.consumer.NoOpMessageFormatter',
    `--key-deserializer ${SERIALIZATION}.StringDeserializer --property print.key=true`,
  ]),
  'console-consumer --topic custom --from-beginning --max-messages 1 --property print.headers=true --property headers.separator=;',
  ...['String', 'Bytes', 'Short', 'Integer', 'Long', 'Float', 'Double', 'Boolean', 'UUID'].map(
    (type) =>
      `console-consumer --topic binary --partition 0 --offset 0 --max-messages 9 --skip-message-on-error --value-deserializer ${SERIALIZATION}.${type}Deserializer`,
  ),
  ...each('console-consumer --topic binary --from-beginning --max-messages 9', [
    '--property print.timestamp=true',
    `--property print.offset=true --property value.deserializer=${SERIALIZATION}.LongDeserializer`,
  ]),
  'console-consumer --include sp.* --from-beginning --max-messages 1',
  ...each('console-consumer --topic letters', [
    '--partition 0 --offset 3 --max-messages 1',
    '--timeout-ms 100',
    '--offset 1',
    '--partition 0 --offset 99 --max-messages 1 --consumer-property auto.offset.reset=earliest',
    '--partition 0 --group g',
    '--partition 0 --offset -3',
    '--include x',
    '--group a --consumer-property group.id=b',
    '--isolation-level x',
    '--from-beginning --consumer-property auto.offset.reset=latest',
    '--consumer-property auto.offset.reset=none',
    '--max-messages 1 --consumer-property auto.offset.reset=by_duration:PT1H',
    '--group g --from-beginning --max-messages 2',
    '--group g --from-beginning --max-messages 1',
    '--consumer.config consumer.properties --max-messages 4',
    '--group uncommitted --from-beginning --max-messages 1 --consumer-property enable.auto.commit=false',
  ]),
]

const offsets = each('get-offsets', [
  '--topic orders',
  '--topic orders --partitions 0,2 --time earliest',
  '--topic none',
  '--topic-partitions orders:1-3,letters:0,n.*',
  '--topic-partitions :3-',
  '--time x',
  ...each('--topic binary --time', ['-3', '1004', '5000', 'earliest-local', 'latest-tiered']),
  '--exclude-internal-topics',
])

const groups = each('consumer-groups', [
  '--list',
  '--list --state',
  '--list --type --state empty,STABLE',
  '--list --state x',
  '--list --type consumer',
  '--describe',
  '--describe --all-groups',
  '--list --members',
  ...each('--describe --group', ['none', 'g --state', 'g --members', 'g --members --verbose']),
  ...each('--describe --group g', ['--state --verbose', '--state --members', '--all-groups']),
  ...each('--reset-offsets --group g', [
    '--topic letters --to-earliest',
    '--all-topics --to-latest --dry-run',
    '--to-latest',
    '--topic letters --shift-by -1 --execute',
    '--topic letters --shift-by 99 --export',
    '--topic orders --shift-by 1',
    '--topic orders:0,2 --topic letters --to-offset 1 --execute',
    '--topic orders --to-current',
    '--topic none --to-latest',
    '--topic letters',
    '--topic binary --to-datetime 1970-01-01T00:00:01.004',
    '--topic binary --to-datetime 1970-01-01T01:00:01.002+01:00',
    '--topic binary --topic letters --by-duration PT1H',
    '--from-file one-group.csv --execute',
    '--group other --from-file groups.csv --execute',
    '--all-topics --to-latest --to-earliest',
    '--group a·group --group a-group-with-a-rather-long-name --topic letters --to-earliest --export',
  ]),
  '--describe --group g --group other --verbose',
  ...each('--delete-offsets --group', [
    'g --topic orders:0 --topic letters',
    'g --topic none',
    'none --topic letters',
  ]),
  '--describe --group g',
  ...each('--delete --group', ['g --group other', 'none --group from-file']),
  '--delete --all-groups',
  '--describe --all-groups',
  '--list',
  '--validate-regex a.*',
  '--validate-regex (a',
])

const configs = each('configs', [
  ...each('--alter --topic orders', [
    '--add-config retention.ms=5000,cleanup.policy=[compact,delete]',
    '--add-config x',
    '--add-config no.such=1',
    '--add-config a·b=1',
    '--delete-config cleanup.policy,flush.ms',
  ]),
  '--alter --topic letters --add-config-file topic.properties',
  '--alter --topic letters',
  '--alter --entity-type topics --add-config retention.ms=1',
  '--describe --entity-type topics',
  '--describe --topic none',
  '--describe --all --topic orders',
  '--alter --broker 1 --add-config log.retention.ms=9000000',
  '--describe --broker 9',
  '--alter --broker-defaults --add-config log.retention.ms=8000000',
  '--describe --broker x',
  '--describe --entity-type brokers',
  '--describe --entity-type brokers --entity-default',
  '--alter --entity-type users --entity-name app --add-config producer_byte_rate=1024,consumer_byte_rate=20000000',
  '--alter --entity-type users --entity-default --add-config request_percentage=12.5',
  '--alter --entity-type clients --entity-name c --entity-type users --entity-default --add-config consumer_byte_rate=1',
  '--alter --user app --client c --add-config producer_byte_rate=5',
  '--alter --user bob --add-config producer_byte_rate=7',
  '--alter --client c --add-config controller_mutation_rate=3',
  '--alter --ip-defaults --add-config connection_creation_rate=1000',
  '--alter --ip 127.0.0.2 --add-config connection_creation_rate=5',
  ...each('--alter --user app', [
    '--add-config SCRAM-SHA-256=[iterations=8192,password=a=b],SCRAM-SHA-512=[password=x]',
    '--add-config SCRAM-SHA-256=[password=x],producer_byte_rate=1',
    '--add-config x=1',
    '--add-config producer_byte_rate=x',
    '--delete-config request_percentage',
  ]),
  ...each('--describe --entity-type', [
    'users',
    'clients',
    'ips',
    'users --entity-type clients',
    'x',
  ]),
  '--describe --user app',
  '--describe --user-defaults',
  '--describe --user none',
  '--alter --user app --delete-config producer_byte_rate',
  '--describe --user app',
  '--alter --group g --add-config consumer.session.timeout.ms=50000',
  '--alter --client-metrics m --add-config interval.ms=1000,metrics=[a,b]',
  '--describe --entity-type groups',
  '--describe --group none',
  '--describe --client-metrics m',
  ...each('--alter --broker-logger 1', [
    '--add-config root=WARN',
    '--add-config root=loud',
    '--add-config no.such=INFO',
    '--delete-config root',
  ]),
  '--describe --broker-logger 1',
  '--describe --entity-type broker-loggers',
])

const acls = each('acls', [
  ...each('--add --allow-principal User:app', [
    '--operation Read --operation DescribeConfigs --topic a --topic b --allow-host 10.0.0.1',
    '--operation Read --operation Write --topic a --allow-host 10.0.0.1',
    '--producer --topic p --transactional-id tx --idempotent',
    '--consumer --topic or --group g --resource-pattern-type prefixed',
    '--cluster --operation ClusterAction',
    '--delegation-token t --operation Describe',
    '--user-principal User:joe --operation CreateTokens',
    '--group g --operation Write',
    '--topic a --resource-pattern-type match',
    '--consumer --topic a',
    '--operation x --topic a',
  ]),
  '--add --deny-principal User:* --topic secret',
  '--add --topic a',
  '--list',
  '--list --topic order --resource-pattern-type match',
  '--list --principal User:* --principal User:none',
  ...each('--remove --force', [
    '--allow-principal User:app --operation Read --topic a',
    '--allow-principal User:app --operation Read --topic b --allow-host 10.0.0.1',
    '--allow-principal User:app --producer --topic p',
    '--topic secret',
    '--cluster',
    '--topic order --resource-pattern-type match',
  ]),
  '--remove --topic a',
  '--list',
])

export const CASES: Readonly<Record<string, readonly Case[]>> = {
  topics,
  'console-producer': producer,
  'console-consumer': consumer,
  'get-offsets': offsets,
  'consumer-groups': groups,
  configs,
  acls,
  cluster: each('cluster', [
    'cluster-id',
    'list-endpoints',
    'list-endpoints --include-fenced-brokers',
    'unregister --id 9',
  ]),
}

const PLAN = '--reassignment-json-file'
const THROTTLES = each('configs --describe', ['--topic orders', '--topic audit', '--broker 1'])

/** Cases for two brokers, first while broker 1 cannot replicate, and then after it has caught up. */
export const REASSIGNMENTS = {
  stalled: [
    ...each('reassign-partitions', [
      '--list',
      '--execute',
      '--list --additional',
      ...each('--generate --topics-to-move-json-file', [
        'topics.json --broker-list 1',
        'topics.json --broker-list 1,9',
        'topics.json --broker-list 1,1',
        'topics.json --broker-list 9',
        'move.json --broker-list 1',
      ]),
      ...each(`--execute ${PLAN}`, [
        'empty.json',
        'no-topic.json',
        'no-partition.json',
        'no-broker.json',
        'no-replicas.json',
        'same-replica.json',
        'same-partition.json',
        'groups.csv',
        'one.json --disallow-replication-factor-change',
      ]),
      ...each(`--verify ${PLAN}`, ['move.json', 'no-topic.json', 'no-partition.json']),
      `--cancel ${PLAN} one.json`,
      `--execute ${PLAN} one.json`,
      `--execute ${PLAN} move.json`,
      `--cancel ${PLAN} move.json --preserve-throttles`,
      `--execute ${PLAN} move.json --throttle 1000000`,
      `--execute ${PLAN} one.json --additional --throttle 2000000`,
      '--list',
      `--verify ${PLAN} move.json`,
    ]),
    ...THROTTLES,
  ],
  completed: ['deleted.json', 'move.json'].flatMap((file) => [
    `reassign-partitions --verify ${PLAN} ${file}`,
    ...THROTTLES,
  ]),
}

/** The causes for which `kafka-reassign-partitions` fails. Each pattern matches Kafka's message and samsa's. */
export const REASSIGNMENT_ERRORS = [
  /Missing required argument "\[reassignment-json-file]"/,
  /can't be used with/,
  /broker.list contains duplicate entries: \[?1/i,
  /All brokers are currently fenced|only 0 running broker/,
  /Partition reassignment list cannot be empty/,
  /Topic missing not found|there is no topic missing/,
  /The topic '\w+' does not exist/,
  /Unable to find partition: orders-9/,
  /Unknown broker id 9/,
  /replica list.* cannot be empty/,
  /replica list.* duplicate entries/,
  /duplicate (topic partitions|entries): orders-0/,
  /token 'g'/,
  /audit-0: The replication factor is changed from 1 to 2/,
  /(Use|add) --additional/,
]

/** The values of the topic `binary`, as hexadecimal. */
export const BINARY_VALUES = [
  '000000000000002a',
  '8000000000000001',
  '3dcccccd',
  '4b3c614e',
  'fffe',
  '01',
  '5c0aeda080',
  Buffer.from('123E4567-e89b-12d3-a456-426614174000').toString('hex'),
  null,
]
