// @tools kafka

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { NodeDisk } from '../../src/env/disk/node-disk.ts'
import { silentLogger } from '../../src/env/logger.ts'
import { systemNetwork } from '../../src/env/net/node-network.ts'
import { systemRandom } from '../../src/env/random.ts'
import { inlineExecutor } from '../../src/env/threads/executor.ts'
import { systemClocks } from '../../src/env/time/clock.ts'
import { BrokerConfig } from '../../src/metadata/config/broker-config.ts'
import { openMetadataQuorum } from '../../src/node/metadata-quorum.ts'
import type { RaftDriver } from '../../src/raft/driver.ts'
import { openLogManager } from '../../src/storage/directories/disk-log-manager.ts'
import { DEFAULT_LOG_CONFIG } from '../../src/storage/log/log-config.ts'
import {
  configureApacheKafka,
  installApacheKafka,
  missingForApacheKafka,
  runTool,
  startApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { freePort } from '../support/ports.ts'
import { type Teardown, temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const missing = missingForApacheKafka()
/** The cluster id with which Apache Kafka's directories are formatted. */
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
const [FIRST, SECOND, BROKER] = [1, 2, 11]
/** The time within which an observer must learn of a commit. */
const PROPAGATION_TIMEOUT_MS = 20_000

async function runOrThrow(...args: Parameters<typeof runTool>): Promise<void> {
  const { code, stdout, stderr } = await runTool(...args)
  if (code !== 0) throw new Error(`${args[1].join(' ')}: ${stdout}${stderr}`)
}

/** Starts a broker's replica of the metadata log. The directory may already be formatted. */
async function observe(t: Teardown, directory: string, config: string): Promise<RaftDriver> {
  const lines = config.split('\n').map((line): [string, string] => {
    const at = line.indexOf('=')
    return [line.slice(0, at), line.slice(at + 1)]
  })
  const node = {
    disk: new NodeDisk(),
    clocks: systemClocks,
    random: systemRandom,
    logger: silentLogger,
  }
  const logs = await openLogManager({
    ...node,
    executor: inlineExecutor,
    directories: [directory],
    nodeId: BROKER,
    clusterId: CLUSTER_ID,
    defaultConfig: DEFAULT_LOG_CONFIG,
  })
  const { raft } = await openMetadataQuorum({
    ...node,
    config: new BrokerConfig(new Map(lines)),
    logs,
    network: systemNetwork,
    onFault: (error) => {
      throw error
    },
  })
  t.teardown(async () => {
    await raft.close()
    await logs.close()
  })
  return raft
}

t.test(
  'a broker follows Apache Kafka controllers while they stop and start',
  { skip: missing && `needs ${missing}`, timeout: 180_000 },
  async (t) => {
    installApacheKafka()
    const directory = temporaryDirectory(t)
    const [firstPort, secondPort] = [await freePort(), await freePort()]
    const bootstrap = `127.0.0.1:${firstPort}`
    const first = await startApacheKafka({
      directory: join(directory, 'first'),
      controllerPort: firstPort,
      standalone: true,
      heap: '400m',
    })
    t.teardown(() => first.stop('SIGKILL'))

    const config = (dataDirectory: string): string =>
      [
        'process.roles=broker',
        `node.id=${BROKER}`,
        'listeners=PLAINTEXT://127.0.0.1:9092',
        'controller.listener.names=CONTROLLER',
        `controller.quorum.bootstrap.servers=${bootstrap}`,
        `log.dirs=${dataDirectory}`,
      ].join('\n')
    const [ours, theirs] = [join(directory, 'ours'), join(directory, 'theirs')]
    const file = join(directory, 'broker.properties')
    writeFileSync(file, config(theirs))
    await runOrThrow('storage', ['format', '-t', CLUSTER_ID, '-c', file])
    const replicas = [
      await observe(t, ours, config(ours)),
      await observe(t, theirs, config(theirs)),
    ]
    const awaitReplicas = (condition: (raft: RaftDriver) => boolean, what: string) =>
      until(() => replicas.every(condition), what, PROPAGATION_TIMEOUT_MS)
    await awaitReplicas(({ highWatermark = 0 }) => highWatermark > 10, 'the log')
    for (const raft of replicas) {
      t.strictSame(raft.voters.ids(), [FIRST])
      t.equal(raft.leaderAndEpoch.leaderId, FIRST)
    }

    const joining = {
      directory: join(directory, 'second'),
      port: secondPort,
      controllerPort: secondPort,
      heap: '400m',
      properties: {
        'process.roles': 'controller',
        'node.id': SECOND,
        listeners: `CONTROLLER://127.0.0.1:${secondPort}`,
        'advertised.listeners': `CONTROLLER://127.0.0.1:${secondPort}`,
        'controller.quorum.voters': '',
        'controller.quorum.bootstrap.servers': bootstrap,
        'controller.quorum.auto.join.enable': 'true',
      },
    }
    const { propertiesFile } = await configureApacheKafka(joining)
    const format = ['format', '-t', CLUSTER_ID, '-c', propertiesFile, '--no-initial-controllers']
    await runOrThrow('storage', format)
    const second = await startApacheKafka(joining)
    t.teardown(() => second.stop('SIGKILL'))
    await awaitReplicas(({ voters }) => voters.size === 2, 'the second voter')

    const { directoryId } = replicas[0]!.voters.get(FIRST)!
    await runOrThrow('metadata-quorum', [
      '--bootstrap-controller',
      `127.0.0.1:${secondPort}`,
      'remove-controller',
      '--controller-id',
      `${FIRST}`,
      '--controller-directory-id',
      directoryId,
    ])
    await awaitReplicas(
      ({ leaderAndEpoch }) => leaderAndEpoch.leaderId === SECOND,
      'the second leader',
    )
    await awaitReplicas(({ voters }) => voters.size === 1, 'the first voter to be removed')
    const { highWatermark = 0 } = replicas[0]!
    await awaitReplicas(
      (raft) => raft.highWatermark! > highWatermark,
      'a commit by the second leader',
    )
  },
)
