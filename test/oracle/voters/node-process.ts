import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  CLUSTER_ID,
  configureApacheKafka,
  launchApacheKafka,
  reachable,
  runTool,
} from '../../support/apache-kafka/apache-kafka.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import type { Teardown } from '../../support/teardown.ts'
import type { Kind } from '../support/mixed-nodes.ts'

export const HOST = '127.0.0.1'
/** A node waits for the others, which may start slowly. */
const READY_WITHIN_MS = 90_000

/** The errors that Apache Kafka also logs in a healthy cluster without samsa nodes. */
const EXPECTED_ERRORS = [
  /EventPerformanceMonitor - .* Exceptionally slow/,
  /state\.change\.logger - .* Expected partition .* to exist, but it was missing/,
  // The controller isn't the leader any more.
  /ControllerApis - .* Unexpected error handling request .*\n.*NotControllerException/,
  // A request arrives while the node is starting or stopping.
  /ControllerApis - .*\(apiKey=API_VERSIONS.*\n.*NullPointerException: .*\.(raftManager|featuresPublisher)\(\)" is null/,
  // The node has already removed the metrics that would count its response.
  /KafkaRequestHandler - .*\n.*NullPointerException: .*ErrorMeter\.getOrCreateMeter\(\)/,
]
const ERROR_LEVEL = 50

/** Returns the unexpected errors in a node's log. */
export function errorsIn({ kind, log }: NodeProcess): string[] {
  if (kind === 'samsa') {
    const lines = log().split('\n').filter(Boolean)
    return lines.filter((line) => JSON.parse(line).level >= ERROR_LEVEL)
  }
  const entries = log().split(/\n(?=\[)/)
  return entries.filter(
    (entry) => / ERROR /.test(entry) && !EXPECTED_ERRORS.some((each) => each.test(entry)),
  )
}

export type Properties = Readonly<Record<string, string | number>>

export interface NodeOptions {
  readonly id: number
  readonly kind: Kind
  readonly port: number
  /** The directory for its configuration, output and data. */
  readonly directory: string
  /** The storage tool arguments for a dynamic quorum. */
  readonly quorum?: readonly string[]
  readonly properties: Properties
}

/** A running node with one role and one listener. */
export interface NodeProcess extends NodeOptions {
  readonly dataDirectory: string
  readonly directoryId: string
  /** Returns the node's output so far. */
  log(): string
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<unknown>
}

/** Starts a node, formatting its directory first if it is new. */
export async function startNode(t: Teardown, options: NodeOptions): Promise<NodeProcess> {
  const { id, kind, port, directory } = options
  const role = options.properties['process.roles'] ?? 'controller'
  const listeners = `${role === 'broker' ? 'PLAINTEXT' : 'CONTROLLER'}://${HOST}:${port}`
  const properties = {
    'process.roles': role,
    'node.id': id,
    listeners,
    'advertised.listeners': listeners,
    'controller.listener.names': 'CONTROLLER',
    ...options.properties,
  }
  const start = kind === 'kafka' ? startKafka : startSamsa
  const running = await start(t, { ...options, properties })
  const dataDirectory = join(directory, 'data')
  const meta = readFileSync(join(dataDirectory, 'meta.properties'), 'utf8')
  const [, directoryId] = /^directory\.id=(.*)$/m.exec(meta)!
  return { ...options, ...running, dataDirectory, directoryId: directoryId! }
}

type Started = Pick<NodeProcess, 'log' | 'end'>

async function startKafka(t: Teardown, options: NodeOptions): Promise<Started> {
  const { directory, port, quorum = [], properties } = options
  const kafkaOptions = {
    directory,
    port,
    controllerPort: port,
    properties,
    ...('controller.quorum.voters' in properties ? {} : { quorum }),
    heap: '300m',
  }
  const { propertiesFile } = await configureApacheKafka(kafkaOptions)
  const format = ['format', '-t', CLUSTER_ID, '-c', propertiesFile, '--ignore-formatted']
  const formatted = await runTool('storage', [...format, ...quorum])
  if (formatted.code !== 0) throw new Error(`Apache Kafka's format: ${formatted.stderr}`)
  const kafka = await launchApacheKafka(kafkaOptions)
  t.teardown(() => kafka.stop('SIGKILL'))
  await reachable(kafka)
  return {
    log: () => readFileSync(join(directory, 'server.log'), 'utf8'),
    end: (signal) => kafka.stop(signal),
  }
}

async function startSamsa(t: Teardown, options: NodeOptions): Promise<Started> {
  const { directory, quorum = [] } = options
  mkdirSync(directory, { recursive: true })
  const properties = { ...options.properties, 'log.dirs': join(directory, 'data') }
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
  writeFileSync(join(directory, 'server.properties'), lines.join(''))
  const format = ['format', '--cluster-id', CLUSTER_ID, '--config', 'server.properties']
  const formatted = await samsa(t, directory, ...format, '--ignore-formatted', ...quorum)
  if (formatted.exitCode !== 0) throw new Error(`samsa format: ${formatted.stderr}`)
  const node = new Samsa(t, directory, ['start', '--config', 'server.properties'])
  await node.ready(READY_WITHIN_MS)
  return { log: () => node.stderr, end: (signal) => node.kill(signal) }
}
