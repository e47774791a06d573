// @tools latest-kafka
// @weight 2
// @timeout 600

// Checks that `samsa format` and `kafka-storage.sh format` create directories that the other broker can use.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { runTool as runOwnTool } from '../../src/tools/cli/kafka-tools/run.ts'
import { runCommand } from '../../src/tools/cli/run.ts'
import {
  type ApacheKafkaOptions,
  configureApacheKafka,
  installApacheKafka,
  missingForApacheKafka,
  runTool,
  startApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { containing } from '../support/assert-match.ts'
import { freePorts } from '../support/ports.ts'
import { Samsa, samsa } from '../support/samsa-command.ts'
import { ciOrSoak } from '../support/soak.ts'
import { type Teardown, temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const missing = missingForApacheKafka()
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
const DIRECTORY_ID = 'JEXY6aqzQY-32P5TStzaFg'
const USERS = { alice: 'SCRAM-SHA-256', bob: 'SCRAM-SHA-512' } as const
const LOGIN = 'org.apache.kafka.common.security.scram.ScramLoginModule required'

type Kind = 'samsa' | 'Apache Kafka'

/** Formats directories with one implementation, and starts the other on them. */
class Nodes {
  private readonly t: Teardown
  private readonly formatter: Kind
  private readonly starter: Kind

  constructor(t: Teardown, formatter: Kind, starter: Kind) {
    this.t = t
    this.formatter = formatter
    this.starter = starter
  }

  async start(options: ApacheKafkaOptions, args: readonly string[]): Promise<string> {
    const { propertiesFile: file } = await configureApacheKafka(options)
    const all = ['--config', file, '--cluster-id', CLUSTER_ID, ...args]
    const { code, stdout, stderr } = await this.#format(options, all)
    if (code !== 0)
      throw new Error(`${this.formatter} failed to format the directory: ${stdout}${stderr}`)
    if (this.starter === 'samsa') {
      const node = new Samsa(this.t, options.directory, ['start', '--no-console', '--config', file])
      await node.ready()
    } else {
      const node = await startApacheKafka({ ...options, heap: '350m' })
      this.t.teardown(() => node.stop('SIGKILL'))
    }
    return file
  }

  async #format({ directory }: ApacheKafkaOptions, args: readonly string[]) {
    if (this.formatter === 'Apache Kafka') return runTool('storage', ['format', ...args])
    const { exitCode: code, stdout, stderr } = await samsa(this.t, directory, 'format', ...args)
    return { code, stdout, stderr }
  }
}

async function quorumTool(...args: string[]): Promise<string> {
  const lines: string[] = []
  const collect = (line: string) => void lines.push(line)
  const code = await runOwnTool('kafka-metadata-quorum', args, {
    print: collect,
    printStderr: collect,
  })
  if (code !== 0) throw new Error(lines.join('\n'))
  return lines.join('\n')
}

async function startQuorum(t: Test, nodes: Nodes, mode: 'standalone' | 'initial-controllers') {
  const directory = temporaryDirectory(t)
  const [port, sasl, controllerPort, second] = (await freePorts(4)) as [
    number,
    number,
    number,
    number,
  ]
  const quorum = { 'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}` }
  const listeners = `PLAINTEXT://127.0.0.1:${port},SASL://127.0.0.1:${sasl}`
  const jaasConfigs = Object.values(USERS).map((mechanism) => [
    `listener.name.sasl.${mechanism.toLowerCase()}.sasl.jaas.config`,
    `${LOGIN};`,
  ])
  const properties = {
    ...quorum,
    'metadata.log.dir': join(directory, 'metadata'),
    listeners: `${listeners},CONTROLLER://127.0.0.1:${controllerPort}`,
    'advertised.listeners': listeners,
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map':
      'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': Object.values(USERS).join(),
    ...Object.fromEntries(jaasConfigs),
  }
  const users = Object.entries(USERS).flatMap(([name, mechanism]) => [
    '--add-scram',
    `${mechanism}=[name=${name},password=${name}-secret]`,
  ])
  const initial = `1@127.0.0.1:${controllerPort}:${DIRECTORY_ID}`
  const args = mode === 'standalone' ? ['--standalone'] : [`--${mode}`, initial]
  const first = { directory: join(directory, '1'), port, controllerPort, properties, quorum: args }
  await nodes.start(first, [...args, ...users])
  const joining = ['--no-initial-controllers']
  const file = await nodes.start(
    {
      directory: join(directory, '2'),
      port: second,
      quorum: joining,
      properties: {
        ...quorum,
        'node.id': 2,
        'process.roles': 'controller',
        listeners: `CONTROLLER://127.0.0.1:${second}`,
        'advertised.listeners': `CONTROLLER://127.0.0.1:${second}`,
      },
    },
    joining,
  )
  return { directory, file, server: ['--bootstrap-server', `127.0.0.1:${port}`], sasl }
}

/** The first two cover both modes and both directions. */
const CASES = [
  ['standalone', 'Apache Kafka', 'samsa'],
  ['initial-controllers', 'samsa', 'Apache Kafka'],
  ['standalone', 'samsa', 'Apache Kafka'],
  ['initial-controllers', 'Apache Kafka', 'samsa'],
] as const

for (const [mode, formatter, starter] of CASES.slice(0, ciOrSoak(2, CASES.length))) {
  t.test(
    `${starter} starts on a directory that ${formatter} formatted with --${mode}`,
    { skip: missing },
    async (t) => {
      installApacheKafka()
      const nodes = new Nodes(t, formatter, starter)
      const { directory, file, server, sasl } = await startQuorum(t, nodes, mode)
      const status = () => quorumTool(...server, 'describe', '--status')
      const found = await until(
        async () => /CurrentObservers: .*"id": 2, "directoryId": "(\S{22})"/.exec(await status()),
        'the second node',
      )
      const voter = mode === 'standalone' ? '\\S{22}' : DIRECTORY_ID
      t.match(found.input, new RegExp(`ClusterId: +${CLUSTER_ID}\n`))
      t.match(found.input, new RegExp(`CurrentVoters: +\\[{"id": 1, "directoryId": "${voter}", `))

      for (const [name, mechanism] of Object.entries(USERS)) {
        const config = join(directory, `${name}.properties`)
        const jaas = `${LOGIN} username="${name}" password="${name}-secret";`
        writeFileSync(
          config,
          `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=${mechanism}\nsasl.jaas.config=${jaas}\n`,
        )
        const at = ['--bootstrap', `127.0.0.1:${sasl}`, '--command-config', config]
        await t.resolves(runCommand('topics', ['create', `of-${name}`, ...at], {}))
      }

      t.match(
        await quorumTool(...server, '--command-config', file, 'add-controller'),
        containing(
          `Added controller 2 with directory id ${found[1]} and endpoints: CONTROLLER://127.0.0.1:`,
        ),
      )
      const replication = () => quorumTool(...server, 'describe', '--replication')
      await until(async () => /^2 .*Follower/m.test(await replication()), 'the second voter')
      const removed = ['remove-controller', '-i', '2', '-d', found[1]!]
      t.equal(
        await quorumTool(...server, ...removed),
        `Removed  KRaft controller 2 with directory id ${found[1]}`,
      )
    },
  )
}
