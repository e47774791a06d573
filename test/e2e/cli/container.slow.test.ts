import { t } from '#tap'
import { freePorts } from '../../support/ports.ts'
import { run } from '../../support/run.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const IMAGE = 'docker/image/usr/local'
const SIGTERM_EXIT_CODE = 143

t.test(
  'brokers of ZooKeeper mode with an authorizer form a cluster from a list of voters',
  async (t) => {
    const ports = await freePorts(6)
    const voters = [1, 2, 3].map((id) => `${id}@127.0.0.1:${ports[id + 2]}`).join(',')
    const start = (id: number) =>
      new Samsa(t, temporaryDirectory(t), ['--container', '--no-console', '--data-dir', '.'], {
        KAFKA_BROKER_ID: String(id),
        KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
        KAFKA_LISTENERS: `PLAINTEXT://127.0.0.1:${ports[id - 1]},CONTROLLER://127.0.0.1:${ports[id + 2]}`,
        KAFKA_CONTROLLER_QUORUM_VOTERS: voters,
        KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
        KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true',
        SAMSA_CONTROLLER_PASSWORD: 'secret',
        KAFKA_CREATE_TOPICS: 'orders:2:3,state:1:1',
      })
    const brokers = [start(1), start(2)]
    for (const broker of brokers) await broker.ready()
    t.match(brokers[0]!.stderr, /topic orders will be created when the cluster has enough brokers/)
    brokers.push(start(3))
    await until(async () => {
      const describe = ['--bootstrap-server', `127.0.0.1:${ports[0]}`, '--describe']
      const tool = new Samsa(t, '.', ['tool', 'kafka-topics', ...describe])
      await tool.ended()
      return /Topic: orders\t.*PartitionCount: 2\tReplicationFactor: 3/.test(tool.stdout)
    }, 'the topic with three replicas')
    await brokers[2]!.ready()
    for (const broker of brokers) t.equal(await broker.kill('SIGTERM'), SIGTERM_EXIT_CODE)
    t.match(brokers[2]!.stderr, /Controlled shutdown timed out after 4000 ms/)
  },
)

const runSourced = (file: string, script: string, env: Readonly<Record<string, string>>) =>
  run('bash', ['-ec', `. ${IMAGE}/lib/samsa/${file}; ${script}`], { env })

t.test("in a broker's container, --zookeeper refers to that broker", async (t) => {
  const script = `replace_zookeeper_option -b --list --zookeeper zk:2181; echo "\${arguments[@]}"`
  const replaced = async (env: Readonly<Record<string, string>>) =>
    (await runSourced('zookeeper-option.sh', script, env)).stdout.trim()
  const broker = { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181', KAFKA_ADVERTISED_HOST_NAME: 'kafka' }
  t.match(await runSourced('zookeeper-option.sh', script, { KAFKA_ZOOKEEPER_CONNECT: 'ignored' }), {
    code: 1,
    stderr: /Replace --zookeeper with -b/,
  })
  t.equal(await replaced(broker), '--list -b localhost:9092')
  const listeners = {
    KAFKA_ADVERTISED_LISTENERS: 'OUT://host:1,IN://kafka:2',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:SASL_PLAINTEXT, IN:PLAINTEXT',
  }
  t.equal(await replaced({ ...broker, ...listeners }), '--list -b localhost:2')
})

t.test('SCRAM users for ZooKeeper are converted to --add-scram values', async (t) => {
  const converted = (configs: string) =>
    runSourced(
      'zookeeper-option.sh',
      `scram_users --zookeeper zk --alter --add-config '${configs}' --entity-name=a`,
      {},
    )
  t.match(
    await converted('SCRAM-SHA-256=[iterations=8192,password=b],SCRAM-SHA-512=[password=c]'),
    {
      code: 0,
      stdout:
        'SCRAM-SHA-256=[name=a,iterations=8192,password=b]\nSCRAM-SHA-512=[name=a,password=c]\n',
    },
  )
  const explain = `explain_scram_users 'SCRAM-SHA-256=[name=a,password=b]'`
  const { stdout } = await runSourced('zookeeper-option.sh', explain, {})
  t.match(stdout, /SAMSA_SCRAM_USERS='SCRAM-SHA-256=\[name=a,password=PASSWORD\]'/)
  t.equal((await converted('SCRAM-SHA-256=[password=b],producer_byte_rate=1')).code, 1)
})

t.test('variables are computed by commands', async (t) => {
  const script = 'echo "$KAFKA_BROKER_ID $KAFKA_LISTENERS"'
  const env = { BROKER_ID_COMMAND: 'echo 7', KAFKA_LISTENERS: 'A://_{HOSTNAME_COMMAND}:1' }
  const computed = (HOSTNAME_COMMAND: string) =>
    runSourced('command-variables.sh', script, { ...env, HOSTNAME_COMMAND })
  t.match(await computed('echo kafka'), { code: 0, stdout: '7 A://kafka:1\n' })
  t.match(await computed('false'), { code: 1, stderr: /Replace _{HOSTNAME_COMMAND} in KAFKA_LIST/ })
})

t.test("Bitnami's Helm chart can edit the configuration", async (t) => {
  const script = [
    '. docker/image/opt/bitnami/scripts/libkafka.sh',
    `printf 'node.id=0\\nlisteners=A://host:1' >"$KAFKA_CONF_FILE"`,
    'kafka_server_conf_set node.id 2',
    'replace_in_file "$KAFKA_CONF_FILE" host a/b',
    'cat "$KAFKA_CONF_FILE"',
  ]
  const env = { KAFKA_CONF_FILE: `${temporaryDirectory(t)}/server.properties` }
  const { stdout } = await run('bash', ['-ec', script.join('\n')], { env })
  t.equal(stdout, 'listeners=A://a/b:1\nnode.id=2\n')
})
