import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import {
  kafkaReadyLines,
  serverStartArguments,
} from '../../../../../src/tools/cli/kafka-tools/server-start.ts'
import { parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import { containing } from '../../../../support/assert-match.ts'
import { runOwnTool } from '../../../../support/own-tool.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

// test/oracle/tools.full.test.ts compares the output with Apache Kafka's tools.

const broker = await startBroker({ schemaRegistry: true })
t.teardown(() => broker.close())

type Overrides = Parameters<typeof runOwnTool>[2]
const run = (command: string, overrides?: Overrides) => {
  const [tool, ...args] = command.split(' ')
  return runOwnTool(tool!, [...args, '--bootstrap-server', broker.bootstrapServers], overrides)
}

t.test('the producer keeps the order of lines, and reports each rejected record', async (t) => {
  await run('topics --create --topic small --partitions 5 --config max.message.bytes=200')
  const stdin = `a\nb\n${'x'.repeat(300)}\nc\n`
  t.match(await run('console-producer --topic small', { stdin }), {
    code: 1,
    stderr: /^Error when sending message to topic small: [^\n]*\n$/,
  })
  t.match(await run('console-consumer --topic small --from-beginning --max-messages 3'), {
    code: 0,
    stdout: /^a\nb\nc\n$/,
  })
})

t.test(
  'the producer stores a mark, fragments of JSON and invalid UTF-8 as Kafka does',
  async (t) => {
    const lines = ['\xef\xbb\xbf{', '  "city": "K\xf6ln"', '}']
    t.match(await run('console-producer --topic bytes', { stdin: lines.join('\n') }), { code: 0 })
    const records = await broker.topic('bytes').records()
    t.strictSame(
      records.map(({ valueBytes }) => valueBytes),
      ['\ufeff{', '  "city": "K\ufffdln"', '}'].map((line) => Buffer.from(line)),
    )
  },
)

t.test('unsupported options and properties are rejected or reported by name', async (t) => {
  for (const [command, name] of [
    ['console-producer --topic t --producer-property transactional.id=x', 'transactional.id'],
    ['console-producer --topic t --producer-property partitioner.class=a.B', 'partitioner.class'],
    ['console-producer --topic t --line-reader a.B', '--line-reader'],
    ['console-consumer --topic t --formatter a.B', '--formatter'],
    ['console-consumer --topic t --property key.deserializer=a.B', 'key.deserializer'],
    [
      'console-consumer --topic t --consumer-property interceptor.classes=a.B',
      'interceptor.classes',
    ],
    [
      'console-consumer --topic t --consumer-property security.protocol=SSL --consumer-property ssl.provider=x',
      'ssl.provider',
    ],
    ['acls --list --authorizer-properties zookeeper.connect=z', '--authorizer-properties'],
  ] as const) {
    t.match(await run(command), { code: 1, stderr: new RegExp(`${name} .*not supported by samsa`) })
  }
  const tuning = '--timeout 5 --producer-property linger.ms=7 --property parse.keys=true'
  const { code, stderr } = await run(`console-producer --topic t ${tuning}`)
  t.equal(code, 0)
  t.match(stderr, /--timeout has no effect.*\n.*no effect: linger\.ms\n.*no effect: parse\.keys\n$/)
  t.match(await run('topics --delete --topic a --topic b'), {
    code: 1,
    stderr: /multiple arguments/,
  })
  t.match(await run('consumer-groups --delete --group g --dry-run'), { code: 1 })
})

t.test('isolation.level hides aborted records', async (t) => {
  await run('topics --create --topic txn')
  const kafka = new Kafka({ ...broker.clients.kafkajs(), logLevel: logLevel.NOTHING })
  const producer = kafka.producer({
    transactionalId: 't',
    createPartitioner: Partitioners.DefaultPartitioner,
  })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'txn', messages: [{ value: 'aborted' }] })
  await transaction.abort()
  await producer.disconnect()
  await run('console-producer --topic txn', { stdin: 'plain\n' })
  const first =
    'console-consumer --topic txn --max-messages 1 --consumer-property auto.offset.reset=earliest'
  t.equal((await run(first)).stdout, 'aborted\n')
  t.equal(
    (await run(`${first} --consumer-property isolation.level=read_committed`)).stdout,
    'plain\n',
  )
})

t.test('a group commits only what was written, also after a signal', async (t) => {
  await broker.topic('work').produce({ value: 'a' }, { value: 'b' })
  const consumer = 'console-consumer --topic work --group g --from-beginning'
  t.match(await run(consumer, { write: async () => false }), { code: 0 })
  let stop = (_: number): void => {}
  let written = ''
  const running = run(consumer, {
    onStopSignal: (listener) => {
      stop = listener
    },
    write: async (bytes) => {
      written += bytes
      if (written === 'a\nb\n') stop(143)
      return true
    },
  })
  t.match(await running, { code: 143, stderr: /Processed a total of 2 messages/ })
  t.match(await run('consumer-groups --describe --group g'), {
    stdout: /work +0 +2 +2 +0 /,
    stderr: /has no active members/,
  })
})

t.test('the tools authenticate with properties or a JAAS file', async (t) => {
  const secured = await startBroker({ users: { app: 'app-secret' } })
  t.teardown(() => secured.close())
  const login =
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="app" password="app-secret";'
  const sasl = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN']
  const servers = ['--bootstrap-server', secured.bootstrapServers]
  const properties = [...sasl, `sasl.jaas.config=${login}`].flatMap((each) => [
    '--producer-property',
    each,
  ])
  t.match(
    await runOwnTool('console-producer', [...servers, '--topic=t', ...properties], { stdin: 'x' }),
    { code: 0, stderr: /^$/ },
  )
  const directory = temporaryDirectory(t)
  const [config, jaas] = [join(directory, 'client.properties'), join(directory, 'jaas.conf')]
  writeFileSync(config, sasl.join('\n'))
  const environment = { KAFKA_OPTS: `-Xmx1g -Djava.security.auth.login.config=${jaas}` }
  const list = () =>
    runOwnTool('topics', [...servers, '--list', '--command-config', config], { environment })
  t.match(await list(), { code: 1, stderr: /jaas\.conf: no such file/ })
  writeFileSync(jaas, `KafkaServer { ${login} };`)
  t.match(await list(), { code: 1, stderr: /Could not find a 'KafkaClient' entry/ })
  writeFileSync(jaas, `KafkaClient { ${login} };`)
  t.strictSame(await list(), { code: 0, stdout: 't\n', stderr: '' })
})

t.test('addresses may have a listener name or no host', async (t) => {
  const address = broker.bootstrapServers
  for (const each of [`PLAINTEXT://${address},`, address.slice(address.lastIndexOf(':'))]) {
    t.match(await runOwnTool('cluster', ['cluster-id', '-b', each]), {
      code: 0,
      stdout: /^Cluster ID: \S{22}\n$/,
    })
  }
})

t.test('every tool has --help and --version', async (t) => {
  const flat = [
    'acls',
    'topics',
    'configs',
    'consumer-groups',
    'console-producer',
    'console-consumer',
    'get-offsets',
    'broker-api-versions',
  ]
  for (const tool of [...flat, 'cluster', 'features', 'metadata-quorum', 'storage']) {
    t.match(await runOwnTool(`${tool}.sh`, ['--version']), { code: 0, stdout: /^4\.3\.1\n$/ })
    const { code, stdout, stderr } = await runOwnTool(tool, ['--help'])
    t.equal(code, flat.includes(tool) ? 1 : 0)
    t.match(flat.includes(tool) ? stderr : stdout, containing(`usage: kafka-${tool}`))
  }
  const args = [
    'kafka.tools.GetOffsetShell',
    '--broker-list',
    broker.bootstrapServers,
    '--topic=work',
  ]
  t.match(await runOwnTool('run-class', args), { code: 0, stdout: 'work:0:2\n' })
})

t.test("the root logger's level changes at run time", async (t) => {
  const messages: string[] = []
  const log = (_: object, message: string) => void messages.push(message)
  const logging = await startBroker({ logger: { debug: log, info: log, warn: log, error: log } })
  t.teardown(() => logging.close())
  const servers = ['--bootstrap-server', logging.bootstrapServers]
  const loggers = (...args: string[]) =>
    runOwnTool('configs', [...servers, '--broker-logger=1', ...args])
  const create = (topic: string) => runOwnTool('topics', [...servers, '--create', '--topic', topic])
  t.match(await loggers('--alter', '--add-config', 'root=ERROR'), { code: 0 })
  t.match(await loggers('--describe'), {
    stdout: containing('  root=ERROR sensitive=false synonyms={}\n'),
  })
  t.match(await loggers('--alter', '--add-config', 'root=loud'), {
    code: 1,
    stderr: /Valid log levels are DEBUG, ERROR, FATAL, INFO, TRACE, WARN/,
  })
  t.match(await loggers('--alter', '--delete-config', 'root'), {
    code: 1,
    stderr: /is not allowed/,
  })
  messages.length = 0
  await create('quiet')
  t.strictSame(messages, [])
  await loggers('--alter', '--add-config', 'root=DEBUG')
  await create('loud')
  await until(() => messages.length > 0, 'a log message')
})

t.test('the schema tools register, serialize and decode', async (t) => {
  for (const [format, schema, value] of [
    ['avro', '["null","long"]', '{"long":9223372036854775807}'],
    ['protobuf', 'syntax="proto3";message\tM{string\ta=1;}', '{"a":"b"}'],
    ['json-schema', '{"type":"object"}', '{"a":1.50}'],
  ]) {
    const common = `--topic ${format} --property schema.registry.url=${broker.schemaRegistry!.url}`
    const schemas = `--property value.schema=${schema} --property key.schema=${schema}`
    const line = `${value}\t${value}\n`
    const producer = `${format}-console-producer ${common} ${schemas} --property parse.key=true`
    t.match(await run(producer, { stdin: `${line}${value}\ttrue\n` }), {
      code: 1,
      stderr: /^\S+ line 2: /,
    })
    await broker.topic(format!).produce({ value: Buffer.from('plain') })
    const consumer = `${format}-console-consumer ${common} --from-beginning --max-messages 2 --property print.key=true`
    t.match(await run(consumer), { code: 1, stdout: line, stderr: /offset 1: Unknown magic byte/ })
  }
})

t.test(
  'kafka-delete-records and kafka-leader-election print the lines of Kafka 4.3.1',
  async (t) => {
    await broker.seed({ topics: { d: { partitions: 2, records: [{ value: 'a' }] } } })
    const file = join(temporaryDirectory(t), 'partitions.json')
    const partitions = [-1, 2 ** 63].map((offset, partition) => ({ topic: 'd', partition, offset }))
    writeFileSync(file, JSON.stringify({ partitions }))
    t.match(
      await runOwnTool('delete-records', [
        '--offset-json-file',
        file,
        '--bootstrap-server',
        broker.bootstrapServers,
      ]),
      {
        code: 0,
        stdout:
          /completed:\npartition: d-0\tlow_watermark: 1\npartition: d-1\terror: \S+OffsetOutOfRangeException: The requested/,
      },
    )
    const elect = (selection: string) =>
      run(`leader-election --election-type preferred ${selection}`)
    t.match(await elect('--all-topic-partitions'), { code: 0, stdout: '' })
    t.match(await elect('--topic d --partition 0'), {
      code: 0,
      stdout: 'Valid replica already elected for partitions d-0\n',
    })
    t.match(await elect('--topic no --partition 1'), {
      code: 1,
      stdout: /partition: no-1: \S+ No such topic as no\n$/,
    })
  },
)

t.test(
  'kafka-server-start runs samsa start, and a missing tool names its equivalent',
  async (t) => {
    for (const tool of ['kafka-server-start.sh', 'kafka-run-class -name server kafka.Kafka']) {
      const args = serverStartArguments(
        `tool ${tool} a.properties --override node.id=7`.split(' '),
      )!
      t.equal(args.join(' '), 'start --no-project --config a.properties --set node.id=7')
      const start = await parseCommandLine(args)
      t.match(
        start.kind === 'start' && (await kafkaReadyLines(start.args)).join(),
        /nodeId=7\] Kafka Server started/,
      )
    }
    t.match(await run('run-class kafka.tools.DumpLogSegments'), { code: 1, stderr: /samsa decode/ })
  },
)
