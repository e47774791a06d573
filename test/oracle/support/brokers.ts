import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RunningBroker } from '../../../src/index.ts'
import {
  bootstrapLevels,
  defaultVersion,
  versionOfText,
} from '../../../src/metadata/metadata-versions.ts'
import { installApacheKafka, startApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import {
  javaAgent,
  TELEMETRY_RECEIVER,
  telemetryReceiver,
} from '../../support/apache-kafka/telemetry-receiver.ts'
import { freePorts } from '../../support/ports.ts'
import type { Exchange } from '../../support/requests/session.ts'
import { readRecording } from './recordings.ts'
import { runScript } from './run-script.ts'
import type { Script } from './script.ts'

/** Runs a script against a fresh broker and returns the exchanges. */
export type ScriptRunner = (script: Script) => Promise<Exchange[]>

/** The configuration of both brokers, in addition to a script's own. */
const CONFIG = { 'group.initial.rebalance.delay.ms': '0' }

/** Runs a script against an in-process, in-memory samsa. */
export const samsa: ScriptRunner = (script) => runOnSamsa(script, () => {})

/** @param onStart receives the broker before the script runs */
export async function runOnSamsa(
  script: Script,
  onStart: (broker: RunningBroker) => void,
): Promise<Exchange[]> {
  // Import lazily, so that the other brokers can be used while samsa is broken.
  const { startWithKafkaDefaults } = await import('../../support/kafka-defaults.ts')
  const controller = script.isForController ? await withController() : undefined
  const config = { ...CONFIG, ...script.config, ...controller?.config }
  const directory = script.formattedFor && (await mkdtemp(join(tmpdir(), 'oracle-')))
  if (directory) await format(directory, script.formattedFor)
  const broker = await startWithKafkaDefaults({ config, ...(directory && { directory }) })
  try {
    onStart(broker)
    return await runScript(script, controller?.address ?? broker.bootstrapServers)
  } finally {
    await broker.close()
    if (directory) await rm(directory, { recursive: true, force: true })
  }
}

/** Formats a directory in this process, which saves starting a JVM for Kafka's storage tool. */
async function format(logDirectory: string, version = defaultVersion.name): Promise<void> {
  const { NodeDisk } = await import('../../../src/env/disk/node-disk.ts')
  const { bootstrapRecords } = await import('../../../src/metadata/bootstrap.ts')
  const { encodeRecord } = await import('../../../src/metadata/record.ts')
  const { formatMetadataDirectory } = await import('../../../src/raft/format.ts')
  await mkdir(logDirectory, { recursive: true })
  const levels = bootstrapLevels(versionOfText(version))
  const bootstrap = bootstrapRecords(levels).map(encodeRecord)
  formatMetadataDirectory(new NodeDisk(), { logDirectory, bootstrap, nowMs: Date.now() })
  const lines = ['version=1', 'cluster.id=c2Ftc2EtdGVzdC1jbHVzdA', 'node.id=1', '']
  await writeFile(join(logDirectory, 'meta.properties'), lines.join('\n'))
}

/** Runs a script against a new Apache Kafka. */
export const apacheKafka: ScriptRunner = (script) =>
  withApacheKafka(
    script.config,
    (bootstrap, controller) => runScript(script, script.isForController ? controller : bootstrap),
    script,
  )

/** Returns the configuration that opens a controller port, which a single samsa node does not need. */
async function withController() {
  const [port, controllerPort] = await freePorts(2)
  const address = `127.0.0.1:${controllerPort}`
  const config = {
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://${address}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${address}`,
  }
  return { address, config }
}

/** Starts Apache Kafka in a temporary directory, and removes both after `use`. */
export async function withApacheKafka<T>(
  config: Script['config'],
  use: (bootstrap: string, controller: string) => Promise<T>,
  { receivesTelemetry, formattedFor }: Pick<Script, 'receivesTelemetry' | 'formattedFor'> = {},
): Promise<T> {
  installApacheKafka()
  const directory = await mkdtemp(join(tmpdir(), 'oracle-'))
  const properties: Record<string, string> = { ...CONFIG, ...config }
  const { 'log.dirs': paths } = properties
  if (paths !== undefined) {
    const inside = paths.split(',').map((path) => join(directory, path))
    properties['log.dirs'] = inside.join()
  } else await format(join(directory, 'data'), formattedFor)
  if (receivesTelemetry) properties['metric.reporters'] = TELEMETRY_RECEIVER
  const javaOptions = receivesTelemetry ? [telemetryReceiver(directory)] : []
  if (properties['samsa.topic.rules'] !== undefined) {
    javaOptions.push(javaAgent(directory, 'test/support/apache-kafka/TopicPolicies.java'))
    properties['create.topic.policy.class.name'] = 'TopicPolicies'
    properties['alter.config.policy.class.name'] = 'TopicPolicies'
  }
  const [port, controllerPort] = await freePorts(2)
  const options = {
    directory,
    port: port!,
    controllerPort: controllerPort!,
    properties,
    release: formattedFor ?? defaultVersion.name,
  }
  const kafka = await startApacheKafka({ ...options, heap: '512m', javaOptions })
  try {
    return await use(kafka.bootstrapServers, `127.0.0.1:${controllerPort}`)
  } finally {
    await kafka.stop('SIGKILL')
    await rm(directory, { recursive: true, force: true })
  }
}

/** Returns the responses of Apache Kafka that `record.ts` recorded. */
export const recordings: ScriptRunner = async (script) => readRecording(script.name)

/** Selects `samsa`, `apache-kafka`, `recordings`, or a fresh broker by its address. */
export function scriptRunnerOf(name: string): ScriptRunner {
  if (name === 'samsa') return samsa
  if (name === 'apache-kafka') return apacheKafka
  if (name === 'recordings') return recordings
  if (/:\d+$/.test(name)) return (script) => runScript(script, name)
  throw new Error(`${name}: neither samsa, apache-kafka, recordings nor HOST:PORT`)
}
