// @tools npm containers jdk maven python go
// @weight 2
// @timeout 1800

import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { type Test, t } from '#tap'
import { assertMatch, containing } from '../../support/assert-match.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { mustRun, runWithoutTap } from '../examples/package.ts'
import { checkProject, installedProject } from '../examples/project-file.ts'
import { Engine } from './engine.ts'
import { testSecuredImage } from './secured.ts'
import { testcontainers } from './testcontainers.ts'

const BUILDING_MS = 600_000
/** Testcontainers for Node accepts only version numbers as tags. */
const IMAGE = 'samsa-test:8.0.0'
const BASE = 'node:26-slim'
const OWN_BYTES_MAX = 60_000_000
/** The exit code after SIGTERM. */
const SIGTERM_EXIT_CODE = '143'

const engine = await Engine.start(t)
t.teardown(() => engine.run(['rmi', '--force', IMAGE]))
await mustRun(process.execPath, ['scripts/release.mjs', 'image', '--image', IMAGE], {
  env: engine.environment,
  timeoutMs: BUILDING_MS,
})

/** Starts a container that is removed after the test, and returns its id. */
async function startContainer(t: Test, ...args: string[]): Promise<string> {
  const id = await engine.must(['run', '--detach', ...args])
  t.teardown(() => engine.run(['rm', '--force', '--volumes', id]))
  return id
}

/** Waits until a command succeeds in the container. */
async function waitUntilHealthy(id: string, ...command: string[]): Promise<void> {
  await until(
    async () => (await engine.run(['exec', id, ...command])).code === 0,
    command.join(' '),
  )
}

const variables = (environment: Readonly<Record<string, string>>): string[] =>
  Object.entries(environment).flatMap(([name, value]) => ['--env', `${name}=${value}`])

t.test("the image passes the release's smoke test", async (t) => {
  const args = ['scripts/release/smoke.ts', 'image', IMAGE]
  const options = { env: engine.environment, timeoutMs: 120_000 }
  t.match(await runWithoutTap(process.execPath, args, options), {
    code: 0,
    stdout: /produces and consumes/,
  })
})

t.test('the image is small', async (t) => {
  const sizeOf = async (image: string) =>
    Number(await engine.must(['image', 'inspect', '--format', '{{.Size}}', image]))
  const own = (await sizeOf(IMAGE)) - (await sizeOf(BASE))
  t.ok(own < OWN_BYTES_MAX, `${own} bytes above ${BASE}`)
})

t.test('a command runs unchanged, and options go to samsa start', async (t) => {
  const runImage = (...args: string[]) => engine.must(['run', '--rm', IMAGE, ...args])
  t.equal(await runImage('bash', '-c', 'echo hello'), 'hello')
  t.equal(await runImage('samsa-health'), '', 'a container without a node is healthy')
  t.match(await runImage('--version'), /^\d+\.\d+\.\d+$/)
})

t.test("the other images' entry points and tools exist", async (t) => {
  const entryPoints = [
    '/__cacert_entrypoint.sh',
    '/entrypoint.sh',
    '/opt/bitnami/scripts/kafka/entrypoint.sh',
  ]
  const runTool = (name: string) =>
    engine.run(['run', '--rm', IMAGE, ...entryPoints, name, '--version'])
  t.match(await runTool('/opt/kafka_2.13-2.8.1/bin/kafka-reassign-partitions.sh'), {
    code: 0,
    stdout: /^4\./,
  })
  t.match(await runTool('kafka-dump-log'), { code: 1, stderr: /not supported by samsa/ })
})

t.test('the console is reachable from outside the container with the token', async (t) => {
  const id = await startContainer(t, '--publish', '127.0.0.1::9080', IMAGE)
  const [, path] = await until(
    async () => /console is at http:\/\/localhost:9080(\S+)/.exec(await engine.must(['logs', id])),
    'the address of the console',
  )
  const port = /:(\d+)$/.exec(await engine.must(['port', id, '9080/tcp']))![1]
  const url = `http://127.0.0.1:${port}`
  t.equal((await fetch(`${url}/console/`)).status, 401)
  const { status, headers } = await fetch(`${url}${path}`, { redirect: 'manual' })
  assertMatch(t, [status, headers.get('set-cookie')], [/^[23]/, /./])
})

t.test("the example's Compose service has the content of its project file", async (t) => {
  const folder = await installedProject(t)
  chmodSync(folder, 0o755)
  const {
    image: _,
    ports,
    volumes,
    ...others
  } = parse(readFileSync(join(folder, 'compose.yaml'), 'utf8')).services.kafka
  t.strictSame(others, {}, 'this test translates the whole service')
  const id = await startContainer(
    t,
    ...ports.map((port: string) => `--publish=${port}`),
    ...volumes.map((volume: string) => `--volume=${folder}/${volume}`),
    IMAGE,
  )
  await waitUntilHealthy(id, 'samsa-health')
  await checkProject(t, folder, 'running')
})

t.test('SAMSA_PROFILE and SAMSA_AS_VERSION select the profile and the release', async (t) => {
  const id = await startContainer(
    t,
    ...variables({ SAMSA_PROFILE: 'fast', SAMSA_AS_VERSION: '3.9' }),
    IMAGE,
  )
  const describe = ['--bootstrap-server', 'localhost:9092', '--describe', '--all', '--broker', '1']
  await waitUntilHealthy(id, 'kafka-configs', ...describe)
  const configs = await engine.must(['exec', id, 'kafka-configs', ...describe])
  t.match(configs, containing('group.consumer.heartbeat.interval.ms=400'))
  t.match(configs, containing('inter.broker.protocol.version=3.9-IV0'))
})

const REGISTRIES: Readonly<Record<string, readonly string[]>> = {
  'an option': [IMAGE, '--schema-registry'],
  'the variables of its own image': [
    ...variables({
      SCHEMA_REGISTRY_HOST_NAME: 'schema-registry',
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092',
    }),
    IMAGE,
  ],
}

for (const [by, args] of Object.entries(REGISTRIES)) {
  t.test(
    `a schema registry enabled by ${by} is reachable from outside the container`,
    async (t) => {
      const id = await startContainer(t, '--publish', '127.0.0.1::8081', ...args)
      await waitUntilHealthy(id, 'nc', '-z', 'localhost', '8081')
      const port = /:(\d+)$/.exec(await engine.must(['port', id, '8081/tcp']))![1]
      t.strictSame(await (await fetch(`http://127.0.0.1:${port}/subjects`)).json(), [])
    },
  )
}

/** Typical Compose variables and health checks for each image. */
const COMPOSE_SETUPS: Readonly<
  Record<string, readonly [Record<string, string>, readonly string[]]>
> = {
  'apache/kafka': [
    {
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_LISTENERS: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
    },
    ['/opt/kafka/bin/kafka-broker-api-versions.sh', '--bootstrap-server', 'localhost:9092'],
  ],
  'confluentinc/cp-kafka with ZooKeeper': [
    {
      KAFKA_BROKER_ID: '1',
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
    },
    ['cub', 'kafka-ready', '-b', 'localhost:29092', '1', '5'],
  ],
  'bitnami/kafka': [
    {
      KAFKA_CFG_NODE_ID: '0',
      KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
      KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@localhost:9093',
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    },
    ['kafka-topics.sh', '--bootstrap-server', 'localhost:9092', '--list'],
  ],
  'wurstmeister/kafka': [
    { KAFKA_ADVERTISED_HOST_NAME: 'localhost', KAFKA_CREATE_TOPICS: 'orders:2:1' },
    ['nc', '-z', 'localhost', '9092'],
  ],
}

for (const [image, [environment, check]] of Object.entries(COMPOSE_SETUPS)) {
  t.test(`the environment variables and health check of ${image} work`, async (t) => {
    const id = await startContainer(t, ...variables(environment), IMAGE)
    await waitUntilHealthy(id, ...check)
    const servers = ['--bootstrap-server', 'localhost:9092']
    const create = ['--create', '--if-not-exists', '--topic', 'orders', '--partitions', '2']
    await engine.must(['exec', id, 'kafka-topics', ...servers, ...create])
    const description = await engine.must(['exec', id, 'kafka-topics.sh', ...servers, '--describe'])
    t.match(description, /Topic: orders\t.*\tPartitionCount: 2\t/)
  })
}

t.test(
  'a pod advertises its canonical name, and passes the probes of the other images',
  async (t) => {
    const folder = temporaryDirectory(t)
    const name = 'kafka-0.kafka.default.svc.cluster.local'
    writeFileSync(join(folder, 'hosts'), `127.0.0.1 localhost\n127.0.0.2 ${name} kafka-0\n`)
    mkdirSync(join(folder, 'empty'))
    const id = await startContainer(
      t,
      ...['--network=none', '--hostname=kafka-0', '-v', `${folder}/hosts:/etc/hosts`],
      ...['-v', `${folder}/empty:/etc/kafka`, '-v', `${folder}/empty:/kafka:ro`],
      ...variables({ KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092', KAFKA_LOG_DIRS: '/var/log/kafka' }),
      IMAGE,
      '--schema-registry',
    )
    await waitUntilHealthy(id, 'samsa-health')
    t.match(await engine.must(['image', 'inspect', IMAGE]), /"CMD",\s*"samsa-health"/)
    const probes = [
      'pgrep -f ^kafka.Kafka',
      'curl -fs localhost:8081/subjects',
      'wget -q --spider http://127.0.0.1:8081/subjects',
      'nc localhost 9092 </dev/null',
      'netstat -ltn | grep :9092',
      'ss -ltn | grep :9092',
      'touch /opt/kafka/kafka-logs /home/appuser/file',
      'kafka-broker-api-versions --bootstrap-server localhost:9092',
    ]
    t.match(
      await engine.must(['exec', id, 'sh', '-ec', probes.join('\n')]),
      containing(`${name}:9092`),
    )
    t.match((await engine.run(['logs', id])).stderr, /NOT stored in the volume at \/kafka/)
  },
)

t.test('a broker that is started by scripts receives the stop signal', async (t) => {
  const script = join(temporaryDirectory(t), 'start')
  const steps = ['source bash-config', 'configure', 'ensure', 'launch']
  writeFileSync(
    script,
    steps.map((step) => step.replace(/\S+$/, '/etc/confluent/docker/$&')).join('\n'),
  )
  const shell = ['--entrypoint', 'sh', IMAGE, '-c', 'true; bash /start']
  const id = await startContainer(t, '-v', `${script}:/start`, ...shell)
  await waitUntilHealthy(id, 'kafka-topics', '--bootstrap-server', 'localhost:9092', '--list')
  await engine.must(['stop', id])
  t.equal(await engine.must(['inspect', '--format', '{{.State.ExitCode}}', id]), SIGTERM_EXIT_CODE)
})

t.test('a mounted configuration is used, and a volume outlives its container', async (t) => {
  const folder = temporaryDirectory(t)
  const [config, data] = [join(folder, 'config'), join(folder, 'data')]
  for (const path of [config, data]) mkdirSync(path, { mode: 0o777 })
  const lines = ['process.roles=broker,controller', 'num.partitions=3', 'log.dirs=/data']
  writeFileSync(join(config, 'server.properties'), lines.join('\n'))
  await engine.must([
    'run',
    '--rm',
    '--user=0',
    '-v',
    `${data}:/data`,
    IMAGE,
    'chown',
    '1000',
    '/data',
  ])
  const mounts = ['-v', `${config}:/mnt/shared/config`, '-v', `${data}:/data`]
  const topics = ['kafka-topics', '--bootstrap-server', 'localhost:9092']
  const first = await startContainer(t, ...mounts, IMAGE)
  await waitUntilHealthy(first, ...topics, '--create', '--if-not-exists', '--topic', 'orders')
  await engine.must(['stop', first])
  const second = await startContainer(t, ...mounts, IMAGE)
  await waitUntilHealthy(second, ...topics, '--list')
  t.match(await engine.must(['exec', second, ...topics, '--describe']), /PartitionCount: 3/)
})

testSecuredImage(t, engine, IMAGE)
testcontainers(t, engine, IMAGE)

t.test('a node is formatted from its configuration, and the quorum tools work', async (t) => {
  const lines = [
    'process.roles=broker,controller',
    'controller.quorum.bootstrap.servers=localhost:9093',
    'listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
    'log.dirs=/tmp/data',
  ]
  const config = join(temporaryDirectory(t), 'server.properties')
  writeFileSync(config, lines.join('\n'))
  const format = 'kafka-storage.sh format --standalone -t own-cluster -c /server.properties'
  const script = `${format} && exec kafka-server-start.sh /server.properties`
  const id = await startContainer(
    t,
    '-v',
    `${config}:/server.properties`,
    IMAGE,
    'bash',
    '-c',
    script,
  )
  const server = ['--bootstrap-server', 'localhost:9092']
  await waitUntilHealthy(id, 'kafka-features', ...server, 'describe')
  const status = ['kafka-metadata-quorum.sh', ...server, 'describe', '--status']
  t.match(await engine.must(['exec', id, ...status]), /^ClusterId: +own-cluster\n/)
})
