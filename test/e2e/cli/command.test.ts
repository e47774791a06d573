import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { t } from '#tap'
import { NodeDisk } from '../../../src/env/disk/node-disk.ts'
import { bootstrapRecords } from '../../../src/metadata/bootstrap.ts'
import { encodeRecord } from '../../../src/metadata/record.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { formatMetadataDirectory } from '../../../src/raft/format.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { LOOPBACK_ADDRESSES } from '../../support/loopback.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { freePort } from '../../support/ports.ts'
import { EXIT_CODES, request, Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { CommandLine } from './command-line.ts'

t.jobs = 2

const SHUTDOWN_MARK = '.kafka_cleanshutdown'

const createTopic = (port: number, name: string) =>
  request(port, ApiKey.CreateTopics, 7, {
    topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false,
  })

async function topicNames(port: number): Promise<unknown[]> {
  const { topics } = await request(port, ApiKey.Metadata, 9, {
    topics: null,
    allowAutoTopicCreation: false,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
  })
  return (topics as { name: string }[]).map(({ name }) => name)
}

t.test('--version and --help', async (t) => {
  const directory = temporaryDirectory(t)
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
  for (const word of ['--version', 'version']) {
    const result = await samsa(t, directory, word)
    t.match(result, { stdout: `${version}\n`, stderr: '', exitCode: 0 })
  }
  for (const word of ['--help', 'help']) {
    const help = await samsa(t, directory, word)
    t.match(help, { stdout: /^Usage: samsa \[COMMAND\]/, stderr: '', exitCode: 0 })
  }
  const ofTopics = await samsa(t, directory, 'help', 'topics')
  t.match(ofTopics, { stdout: /^Usage: samsa topics/, stderr: '', exitCode: 0 })
  t.strictSame(readdirSync(directory), [])
})

t.test('a failure prints one line and exits with 1, and a usage error exits with 2', async (t) => {
  const directory = temporaryDirectory(t)
  writeFileSync(join(directory, 'bad.properties'), 'process.roles=broker\\u12')
  writeFileSync(join(directory, 'foreign.doc'), 'unrelated file')
  const usageErrors: [args: string[], line: RegExp][] = [
    [['--frobnicate'], /unknown option '--frobnicate'/],
    [['kafka-configs', '--describe'], /did you mean samsa tool kafka-configs\?/],
    [['kafka-topics.sh'], /did you mean samsa tool kafka-topics.sh\?/],
    [['halt'], /unknown command 'halt'/],
    [['topcis', 'list'], /unknown command 'topcis'; did you mean topics\? \(/],
    [['--brokers', '3', '--port', '65534'], /not enough ports from 65534/],
    [['--processes'], /--processes requires --brokers/],
    [['--broker-ports', '0'], /--broker-ports requires --brokers/],
    [['--brokers', '2', '--broker-ports', '0'], /expected 2 comma-separated ports/],
    [['--brokers', '2', '--broker-ports', '0,0', '-p', '1'], /cannot be used with --port/],
    [['--brokers', '2', '--processes', '--tls'], /--processes cannot be used with --tls/],
    [['--brokers', '2', '--add-scram', 'x'], /--brokers cannot be used with --add-scram/],
    [['--port', '-1'], /--port -1: expected a port from 0 to 65535/],
    [['--port', '65536'], /--port 65536: expected a port from 0 to 65535/],
    [['--control-port', 'x'], /--control-port x: expected a port from 0 to 65535/],
    [['--profile', 'quick'], /--profile quick: expected one of test, kafka/],
    [['--clock', 'sun'], /--clock sun: expected one of system, virtual/],
    [['--fault', 'error:Produce'], /--fault: Invalid error fault: error is required/],
    [
      ['--fault', 'mishap'],
      /--fault: Invalid fault mishap: it must be JSON or start with one of error, delay/,
    ],
    [['--set', 'x'], /--set x: expected key=value/],
    [['--log-level', 'loud'], /--log-level loud: expected one of/],
    [['--memory', '--data-dir', 'x'], /--memory cannot be used with --data-dir/],
  ]
  const failures: typeof usageErrors = [
    [
      ['--memory', '--port', '0', '--as-version', '9.9'],
      /Unknown Kafka release 9.9: it has to be one of/,
    ],
    [['--memory', '--port', '0', '--seed', 'none.yaml'], /none.yaml: no such file/],
    [
      ['--memory', '--port', '0', '--seed', 'foreign.doc'],
      /foreign.doc: the name of a seed file must end/,
    ],
    [['--config', 'none.properties'], /--config none.properties: no such file/],
    [['--config', 'bad.properties'], /--config bad.properties: Malformed/],
    [['--config', '.'], /--config .: EISDIR/],
    [['--memory', '--set', 'num.partitions=many'], /Invalid value many for configuration num.part/],
    [
      ['--memory', '--set', 'process.roles=broker'],
      /Missing required configuration "controller.listener.names"/,
    ],
    [['--memory', '--set', 'authorizer.class.name=X'], /Unsupported authorizer.class.name X/],
    [
      ['--data-dir', '.', '--port', '0'],
      /contains .* but no meta.properties, so it is not a data directory/,
    ],
    [['--data-dir', 'foreign.doc', '--port', '0'], /foreign.doc can't be used/],
  ]
  const commandLine = new CommandLine(t, directory)
  for (const [cases, expectedCode] of [
    [usageErrors, 2],
    [failures, 1],
  ] as const) {
    for (const [args, line] of cases) {
      const { stdout, stderr, exitCode } = await commandLine.run(...args)
      t.equal(exitCode, expectedCode, `${args.join(' ')}: exit code`)
      t.equal(/\(see 'samsa .*--help'\)/.test(stderr), cases === usageErrors, 'refers to the help')
      t.match(stderr, line)
      t.match(stderr, /^samsa: [^\n]+\n$/, 'one line')
      t.equal(stdout, '')
    }
  }
})

t.test(
  'the broker formats its directory, prints its address, stops cleanly and resumes',
  async (t) => {
    // The path has characters that are special in Kafka lists and properties files.
    const directory = join(temporaryDirectory(t), 'Shop, new,, #1=\\ü')
    mkdirSync(directory, { recursive: true })
    const first = new Samsa(t, directory, ['--port', '0'])
    const { host, port } = await first.ready()
    t.equal(host, 'localhost')
    await createTopic(port, 'kept')
    t.equal(await first.kill('SIGINT'), EXIT_CODES.SIGINT)
    t.match(
      first.stdout,
      /^samsa is ready at localhost:\d+, its data in samsa-data\nits console is at http:\S+\nits profile is fast\n$/,
    )
    t.equal(readdirSync(join(directory, 'samsa-data')).includes(SHUTDOWN_MARK), true)
    t.match(first.logged.at(-1), { msg: 'stopped' }, 'the log is JSON')

    const second = new Samsa(t, directory, ['start', '--port', '0'])
    const again = await second.ready()
    t.strictSame(await topicNames(again.port), ['kept'])
    await second.kill('SIGKILL')

    const third = new Samsa(t, directory, ['start', '--port', '0', '--log-level', 'silent'])
    t.strictSame(await topicNames((await third.ready()).port), ['kept'], 'after kill -9 too')
    t.equal(await third.kill('SIGTERM'), EXIT_CODES.SIGTERM)
    t.equal(third.stderr, '')
  },
)

t.test(
  'the broker survives a closed terminal, as under nohup, and a closed output pipe',
  skipOnWindows('Windows has no SIGHUP or SIGQUIT'),
  async (t) => {
    const directory = temporaryDirectory(t)
    const broker = new Samsa(t, directory, ['--port', '0'])
    const { port } = await broker.ready()
    broker.stopReading()
    for (const signal of ['SIGHUP', 'SIGQUIT'] as const) {
      process.kill(broker.pid, signal)
      // Trigger a log message while the output pipe is closed.
      await request(port, ApiKey.Metadata, 99, {}).catch(() => {})
      t.match(await request(port, ApiKey.ApiVersions, 0, {}), { errorCode: 0 }, signal)
    }
    // Ctrl-C is delivered twice: by the terminal and by npm.
    process.kill(broker.pid, 'SIGINT')
    process.kill(broker.pid, 'SIGINT')
    t.equal(await broker.ended(), 130)
    t.ok(
      readdirSync(join(directory, 'samsa-data')).includes(SHUTDOWN_MARK),
      'it has stopped cleanly',
    )
  },
)

t.test('the broker listens on both loopback addresses', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = new Samsa(t, directory, ['--memory', '--port', '0'])
  const { port } = await broker.ready()
  for (const host of LOOPBACK_ADDRESSES) {
    t.match(await request(port, ApiKey.ApiVersions, 0, {}, host), { errorCode: 0 }, host)
  }
  await broker.kill('SIGTERM')
  t.match(broker.stdout, /, its data in memory\n/)
  t.strictSame(readdirSync(directory), [], 'no files remain')
})

t.test('only one process can use a data directory at a time', async (t) => {
  const directory = temporaryDirectory(t)
  const args = ['--data-dir', 'data', '--port', '0']
  const first = new Samsa(t, directory, args)
  await first.ready()
  const second = await samsa(t, directory, ...args)
  t.equal(second.exitCode, 1)
  t.match(second.stderr, /^samsa: [^\n]*data is in use by another [^\n]*\n$/)
  await first.kill('SIGKILL')
  const third = new Samsa(t, directory, args)
  await third.ready()
  t.equal(await third.kill('SIGTERM'), EXIT_CODES.SIGTERM)
})

t.test('a port that is in use is reported', async (t) => {
  const directory = temporaryDirectory(t)
  const taken = createServer()
  await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve))
  t.teardown(() => taken.close())
  const { port } = taken.address() as { port: number }
  const broker = await samsa(t, directory, '--port', String(port))
  t.equal(broker.exitCode, 1)
  t.match(broker.stderr, new RegExp(`^samsa: cannot listen on .*: port ${port} is in use\n$`))
})

t.test('a directory of another node or cluster is rejected', async (t) => {
  const directory = temporaryDirectory(t)
  for (const data of ['a', 'b']) {
    const broker = new Samsa(t, directory, ['--data-dir', data, '--port', '0'])
    await broker.ready()
    await broker.kill('SIGTERM')
  }
  const otherNode = await samsa(
    t,
    directory,
    ...['--data-dir', 'a', '--port', '0', '--set', 'node.id=7'],
  )
  t.match(otherNode, {
    exitCode: 1,
    stderr:
      /^samsa: .*a belongs to node 1, but this is node 7\. Use this node's own directory, or correct node\.id\.\n$/,
  })
  const dirs = `log.dirs=${join(directory, 'a')},${join(directory, 'b')}`
  const otherCluster = await samsa(t, directory, '--data-dir', 'a', '--port', '0', '--set', dirs)
  t.match(otherCluster, { exitCode: 1, stderr: /^samsa: .*b belongs to the cluster [^\n]+\n$/ })
})

t.test('the node id is read from the data directory', async (t) => {
  const directory = temporaryDirectory(t)
  const args = ['--data-dir', 'data', '--port', '0']
  const first = new Samsa(t, directory, [...args, '--set', 'node.id=7'])
  await first.ready()
  await first.kill('SIGTERM')
  const second = new Samsa(t, directory, args)
  const { port } = await second.ready()
  const cluster = await request(port, ApiKey.DescribeCluster, 1, {
    includeClusterAuthorizedOperations: false,
    endpointType: 1,
  })
  assertMatch(t, cluster, { brokers: [{ brokerId: 7 }] })
  await second.kill('SIGTERM')
})

t.test('unknown feature levels are rejected', async (t) => {
  const directory = temporaryDirectory(t)
  const data = join(directory, 'data')
  mkdirSync(data)
  const levels = new Map([['metadata.version', 99]])
  const bootstrap = bootstrapRecords(levels).map(encodeRecord)
  formatMetadataDirectory(new NodeDisk(), { logDirectory: data, bootstrap, nowMs: Date.now() })
  const lines = ['version=1', 'cluster.id=MkU3OEVBNTcwNTJENDM2Qg', 'node.id=1']
  writeFileSync(join(data, 'meta.properties'), `${lines.join('\n')}\n`)
  const broker = await samsa(
    t,
    directory,
    ...['--data-dir', 'data', '--port', '0', '--log-level', 'silent'],
  )
  t.equal(broker.exitCode, 1)
  t.match(
    broker.stderr,
    /^samsa: [^\n]*metadata.version has level 99; levels \d+ to \d+ are supported[^\n]*\n$/,
  )
})

t.test('a Kafka configuration file is read, and the command line overrides it', async (t) => {
  const directory = temporaryDirectory(t)
  const controllerPort = await freePort()
  const lines = [
    'process.roles=broker,controller',
    'node.id=3',
    `controller.quorum.bootstrap.servers=localhost:${controllerPort}`,
    `listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:${controllerPort}`,
    `advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:${controllerPort}`,
    'controller.listener.names=CONTROLLER',
    'inter.broker.listener.name=PLAINTEXT',
    `log.dirs=${join(directory, 'never').replaceAll('\\', '/')}`,
    'num.network.threads=3',
    'num.io.threads=9',
    'num.partition=2',
    'offsets.topic.replication.factor=1',
    'transaction.state.log.replication.factor=1',
  ]
  writeFileSync(join(directory, 'server.properties'), lines.join('\n'))
  const args = ['--config', 'server.properties', '--data-dir', 'data', '--port', '0']
  const first = new Samsa(t, directory, [...args, '--set', 'num.partitions=4'])
  const { port } = await first.ready()
  await request(port, ApiKey.Metadata, 9, {
    topics: [{ name: 'auto-created' }],
    allowAutoTopicCreation: true,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
  })
  t.strictSame(await topicNames(port), ['auto-created'])
  await first.kill('SIGTERM')
  const warnings = first.logged.filter(({ level }) => level === 40).map(({ msg }) => msg)
  t.strictSame(warnings, [
    'Unknown configuration: num.partition (did you mean num.partitions?)',
    'samsa does not act on: num.io.threads',
  ])
  t.strictSame(readdirSync(directory).sort(), ['data', 'server.properties'])
  const files = readdirSync(join(directory, 'data'))
  t.ok(files.includes('bootstrap.checkpoint') && files.includes('meta.properties'))
  const quorum = readdirSync(join(directory, 'data/__cluster_metadata-0'))
  t.ok(quorum.includes('00000000000000000000-0000000000.checkpoint'), 'the quorum is dynamic')
  const second = new Samsa(t, directory, args)
  t.strictSame(await topicNames((await second.ready()).port), ['auto-created'])
  await second.kill('SIGTERM')
})
