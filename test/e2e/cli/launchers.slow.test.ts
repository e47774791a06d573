// Starts the image's broker with the variables that other projects' launchers set, and free ports.

import { t } from '#tap'
import { freePorts } from '../../support/ports.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { CommandLine } from './command-line.ts'

interface Launcher {
  /** The names omit `KAFKA_`. The first port is that of the clients. */
  readonly variables: (ports: readonly number[]) => Readonly<Record<string, string>>
  /** The log line that it waits for. */
  readonly awaited?: RegExp
}

const zooKeeperMode = ([client, broker]: readonly number[]) => ({
  LISTENERS: `PLAINTEXT://127.0.0.1:${client},BROKER://127.0.0.1:${broker}`,
  ADVERTISED_LISTENERS: `PLAINTEXT://127.0.0.1:${client},BROKER://127.0.0.1:${broker}`,
  LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  INTER_BROKER_LISTENER_NAME: 'BROKER',
  OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
  GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
})
const kraftMode = (ports: readonly number[]) => ({
  ...zooKeeperMode(ports),
  LISTENERS: `${zooKeeperMode(ports).LISTENERS},CONTROLLER://127.0.0.1:${ports[2]}`,
  PROCESS_ROLES: 'broker,controller',
  CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  CONTROLLER_QUORUM_VOTERS: `1@localhost:${ports[2]}`,
})
const trailingComma = (ports: readonly number[]) => ({
  ADVERTISED_LISTENERS: `${zooKeeperMode(ports).ADVERTISED_LISTENERS},`,
})

const LAUNCHERS: Readonly<Record<string, Launcher>> = {
  'Testcontainers for .NET': {
    variables: (ports) => ({ ...kraftMode(ports), ...trailingComma(ports), NODE_ID: '1' }),
    awaited: /Transitioning from RECOVERY to RUNNING/,
  },
  'Testcontainers for .NET with ZooKeeper': {
    variables: (ports) => ({
      ...zooKeeperMode(ports),
      ...trailingComma(ports),
      BROKER_ID: '1',
      ZOOKEEPER_CONNECT: 'localhost:2181',
    }),
    awaited: /\[KafkaServer id=\d+\] started/,
  },
  'Testcontainers for Rust': {
    variables: (ports) => ({ ...kraftMode(ports), BROKER_ID: '1' }),
    awaited: /Kafka Server started/,
  },
  'Quarkus Dev Services': {
    variables: (ports) => ({
      ...kraftMode(ports),
      NODE_ID: '1',
      OFFSETS_TOPIC_NUM_PARTITIONS: '1',
      TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '1',
      TRANSACTION_STATE_LOG_MIN_ISR: '1',
      SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: '1',
      LOG_FLUSH_INTERVAL_MESSAGES: '9223372036854775807',
      GROUP_COORDINATOR_REBALANCE_PROTOCOLS: 'classic,consumer,share',
      UNSTABLE_API_VERSIONS_ENABLE: 'true',
    }),
    awaited: /Transitioning from RECOVERY to RUNNING/,
  },
  '.NET Aspire': {
    variables: ([host, plain, controller, internal]) => ({
      LISTENERS: `PLAINTEXT://localhost:${plain},CONTROLLER://localhost:${controller},PLAINTEXT_HOST://127.0.0.1:${host},PLAINTEXT_INTERNAL://127.0.0.1:${internal}`,
      ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${plain},PLAINTEXT_HOST://localhost:${host},PLAINTEXT_INTERNAL://kafka:${internal}`,
      LISTENER_SECURITY_PROTOCOL_MAP:
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,PLAINTEXT_INTERNAL:PLAINTEXT',
    }),
  },
  'a Compose file that publishes port 9093': {
    variables: ([port, published]) => ({
      LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT',
      LISTENERS: `PLAINTEXT://:${port},HOST://:${published}`,
      ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${port},HOST://localhost:9093`,
    }),
  },
}

const directory = temporaryDirectory(t)
const state = { XDG_STATE_HOME: directory }
const commands = new CommandLine(t, directory, state)

for (const [name, { variables, awaited }] of Object.entries(LAUNCHERS)) {
  t.test(`the variables of ${name} start a broker that serves a group`, async (t) => {
    const ports = await freePorts(4)
    const prefixed = Object.entries(variables(ports)).map(([key, value]) => [`KAFKA_${key}`, value])
    const broker = new Samsa(t, directory, ['start', '--container', '--memory', '--no-console'], {
      ...state,
      ...Object.fromEntries(prefixed),
    })
    await broker.ready()
    if (awaited) await until(() => awaited.test(broker.stdout), `${awaited}`)
    t.notMatch(broker.stderr, /belongs to a controller listener/)
    const address = `127.0.0.1:${ports[0]}`
    t.match(await commands.run('produce', 'orders', 'first', '-b', address), { exitCode: 0 })
    const options = '--topic orders --group billing --from-beginning --max-messages 1'.split(' ')
    const tool = ['tool', 'kafka-console-consumer', '--bootstrap-server', address]
    const consumer = new Samsa(t, directory, [...tool, ...options], state)
    await consumer.ended()
    t.equal(consumer.stdout, 'first\n')
  })
}
