import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { connect } from 'node:net'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../ports.ts'
import type { Teardown } from '../teardown.ts'

/**
 * Runs Apache Kafka as a combined broker and controller, and its command-line tools. The jars of each
 * release are downloaded once from Maven Central into ~/.cache/samsa-test-kafka-RELEASE.
 */

/** The release that samsa behaves like, and the one before, which must still read samsa's files. */
export const RELEASES: { readonly latest: string; readonly previous: string } = JSON.parse(
  readFileSync('test/support/apache-kafka/releases.json', 'utf8'),
)
const READY_WITHIN_MS = 120_000
const STOP_WITHIN_MS = 30_000

/** Returns the release in use: `SAMSA_TEST_KAFKA`, which the runner sets for each part, or the latest. */
export function apacheKafkaRelease(): string {
  return process.env.SAMSA_TEST_KAFKA ?? RELEASES.latest
}

/** Selects and installs a release for the rest of a test. */
export function useApacheKafka(t: Teardown, release: string): void {
  const former = apacheKafkaRelease()
  process.env.SAMSA_TEST_KAFKA = release
  t.teardown(() => {
    process.env.SAMSA_TEST_KAFKA = former
  })
  installApacheKafka()
}

/** Returns the directory of the jars. */
export function apacheKafkaHome(): string {
  return join(homedir(), '.cache', `samsa-test-kafka-${apacheKafkaRelease()}`)
}

/** Lists the required packages. */
const POM = 'test/support/apache-kafka/pom.xml'
/** Returns the path of the copy of the POM that marks a completed download. */
const installedMark = (): string => join(apacheKafkaHome(), 'done')
const isInstalled = (): boolean =>
  existsSync(installedMark()) && readFileSync(installedMark(), 'utf8') === readFileSync(POM, 'utf8')
const runs = (command: string, argument: string): boolean =>
  spawnSync(command, [argument], { stdio: 'ignore' }).status === 0

/** Returns the name of a missing prerequisite of Apache Kafka, or undefined. */
export function missingForApacheKafka(): string | undefined {
  if (!runs('java', '-version')) return 'Java 17 or later (java)'
  if (!isInstalled() && !runs('mvn', '-version')) return 'Maven (mvn)'
  return undefined
}

/** Downloads the jars unless they are installed. */
export function installApacheKafka(): void {
  if (isInstalled()) return
  const home = apacheKafkaHome()
  mkdirSync(home, { recursive: true })
  const release = `-Dkafka.version=${apacheKafkaRelease()}`
  const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${home}`, release]
  const { status } = spawnSync('mvn', ['-q', '-B', '-f', POM, ...goal], { stdio: 'inherit' })
  if (status !== 0) throw new Error(`Failed to download Apache Kafka: mvn exited with ${status}`)
  for (const name of readdirSync(home)) if (name.endsWith('.jsa')) rmSync(join(home, name))
  copyFileSync(POM, installedMark())
}

/**
 * Returns the path of the class data sharing archive for a main class, which halves the CPU time of
 * a JVM start. The first clean exit of a server or tool creates its archive.
 */
const classArchive = (mainClass: string): string => join(apacheKafkaHome(), `${mainClass}.jsa`)
const SERVER = 'kafka.Kafka'
const QUICK_START = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']
const NO_CDS_LOGGING = ['-Xlog:cds=off', '-Xlog:cds+dynamic=off']

/**
 * Returns flags for a JVM that exits before optimized code pays off. The server's archive, which
 * includes most of the client library, is the default.
 */
export function shortLivedJvmFlags(mainClass = SERVER): string[] {
  const archive = [mainClass, SERVER].map(classArchive).find((file) => existsSync(file))
  return [
    ...QUICK_START,
    ...(archive ? [`-XX:SharedArchiveFile=${archive}`, ...NO_CDS_LOGGING] : []),
  ]
}

/** Returns the flags of {@link shortLivedJvmFlags} for a JVM that writes an archive instead of using one. */
const archiveWritingFlags = (file: string): string[] => [
  ...QUICK_START,
  ...[`-XX:ArchiveClassesAtExit=${file}`, ...NO_CDS_LOGGING],
]

export function java(mainClass: string, logLevel: string, heap: string): string[] {
  return [
    `-Xmx${heap}`,
    // Without it, Java prints a warning when a codec loads its library.
    '--enable-native-access=ALL-UNNAMED',
    '-cp',
    join(apacheKafkaHome(), '*'),
    `-Dorg.slf4j.simpleLogger.defaultLogLevel=${logLevel}`,
    mainClass,
  ]
}

export interface ApacheKafkaOptions {
  /** The directory for its properties, output and data. Existing data is kept. */
  readonly directory: string
  /** The client port (default: a free port). */
  readonly port?: number
  /** The controller port (default: a free port). */
  readonly controllerPort?: number
  /** Additional server properties. */
  readonly properties?: Readonly<Record<string, string | number>>
  /** A dynamic quorum of one (KIP-853) instead of voters in the configuration. */
  readonly standalone?: boolean
  /**
   * Storage tool arguments for a dynamic quorum, such as `--no-initial-controllers`. The properties then use
   * `controller.quorum.bootstrap.servers`.
   */
  readonly quorum?: readonly string[]
  /** The release whose `metadata.version` formats a new directory, such as `3.3-IV3` (default: its own). */
  readonly release?: string
  /** The maximum Java heap (default: `1g`). */
  readonly heap?: string
  /** Arguments for `java` before the class path. */
  readonly javaOptions?: readonly string[]
  /** Uses the JVM's defaults, as benchmarks require, instead of tuning it for fast startup. */
  readonly isUntuned?: boolean
}

/** A running broker. */
export interface ApacheKafka {
  readonly port: number
  readonly bootstrapServers: string
  readonly pid: number
  readonly dataDirectory: string
  readonly process: ChildProcess
  /** Stops the broker cleanly (SIGTERM) or kills it (SIGKILL). */
  stop(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>
}

/** Starts a broker and waits until its port accepts connections. */
export async function startApacheKafka(options: ApacheKafkaOptions): Promise<ApacheKafka> {
  const launched = await launchApacheKafka(options)
  await reachable(launched)
  return launched
}

/** The port and paths of a configured broker. */
export interface ApacheKafkaConfiguration {
  readonly port: number
  readonly dataDirectory: string
  readonly propertiesFile: string
}

const quorumArguments = ({ standalone, quorum }: ApacheKafkaOptions) =>
  standalone ? ['--standalone'] : quorum

/** Writes a broker's properties without formatting or starting it. */
export async function configureApacheKafka(
  options: ApacheKafkaOptions,
): Promise<ApacheKafkaConfiguration> {
  const { directory } = options
  const [ownPort, ownControllerPort] = await freePorts(2)
  const port = options.port ?? ownPort!
  const controllerPort = options.controllerPort ?? ownControllerPort!
  const dataDirectory = join(directory, 'data')
  const propertiesFile = join(directory, 'server.properties')
  mkdirSync(directory, { recursive: true })
  const properties = {
    ...baseProperties(port, controllerPort, dataDirectory),
    ...(quorumArguments(options)
      ? { 'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}` }
      : { 'controller.quorum.voters': `1@127.0.0.1:${controllerPort}` }),
    ...options.properties,
  }
  writeFileSync(
    propertiesFile,
    Object.entries(properties)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(''),
  )
  return { port, dataDirectory, propertiesFile }
}

/** Writes a broker's properties, and formats its directory unless that is already done. */
export async function formatApacheKafka(
  options: ApacheKafkaOptions,
): Promise<ApacheKafkaConfiguration> {
  const configuration = await configureApacheKafka(options)
  const { dataDirectory, propertiesFile } = configuration
  const release = options.release === undefined ? [] : ['--release-version', options.release]
  const [logDirectory] = String(options.properties?.['log.dirs'] ?? dataDirectory).split(',')
  format(propertiesFile, logDirectory!, [...(quorumArguments(options) ?? []), ...release])
  return configuration
}

/** Starts a broker without waiting for it to be ready. */
export async function launchApacheKafka(options: ApacheKafkaOptions): Promise<ApacheKafka> {
  const { directory, heap = '1g', isUntuned } = options
  const { port, dataDirectory, propertiesFile } = await formatApacheKafka(options)
  const output = openSync(join(directory, 'server.log'), 'a')
  const archive = classArchive(SERVER)
  // A JVM with an agent cannot write an archive.
  const hasAgent = options.javaOptions?.some((option) => option.startsWith('-javaagent'))
  const writesArchive = !isUntuned && !hasAgent && !existsSync(archive)
  const newArchive = writesArchive ? join(directory, 'classes.jsa') : undefined
  const child = spawn(
    'java',
    [
      ...(isUntuned ? [] : newArchive ? archiveWritingFlags(newArchive) : shortLivedJvmFlags()),
      ...(options.javaOptions ?? []),
      ...java(SERVER, 'warn', heap),
      propertiesFile,
    ],
    { stdio: ['ignore', output, output] },
  )
  closeSync(output)
  return {
    port,
    bootstrapServers: `127.0.0.1:${port}`,
    pid: child.pid!,
    dataDirectory,
    process: child,
    stop: async (signal = 'SIGTERM') => {
      await stop(child, signal)
      // A killed JVM writes no archive.
      if (newArchive && child.exitCode !== null) keepClassArchive(newArchive, archive)
    },
  }
}

/** Installs the archive atomically, because other JVMs may be starting. */
function keepClassArchive(file: string, archive: string): void {
  if (!existsSync(file)) return
  const temporary = `${archive}.${process.pid}`
  copyFileSync(file, temporary)
  renameSync(temporary, archive)
}

function baseProperties(
  port: number,
  controllerPort: number,
  data: string,
): Record<string, string> {
  return {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}`,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'log.dirs': data,
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'group.initial.rebalance.delay.ms': '0',
  }
}

export const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'

function format(propertiesFile: string, dataDirectory: string, flags: readonly string[]): void {
  if (existsSync(join(dataDirectory, 'meta.properties'))) return
  const result = spawnSync(
    'java',
    [
      ...shortLivedJvmFlags(),
      ...java('kafka.tools.StorageTool', 'error', '256m'),
      ...['format', '-t', CLUSTER_ID, '-c', propertiesFile, ...flags],
    ],
    { encoding: 'utf8' },
  )
  if (result.status !== 0) throw new Error(`the storage tool failed: ${result.stderr}`)
}

/** Waits until a launched broker accepts connections, and kills it on timeout. */
export async function reachable({ port, process: child, ...rest }: ApacheKafka): Promise<void> {
  const deadline = Date.now() + READY_WITHIN_MS
  const logged = () => readFileSync(join(rest.dataDirectory, '..', 'server.log'), 'utf8')
  while (Date.now() < deadline) {
    if (child.exitCode !== null) {
      throw new Error(`Apache Kafka exited: ${logged().slice(-2000)}`)
    }
    const socket = connect(port, '127.0.0.1')
    const connected = await new Promise((resolve) => {
      socket.once('connect', () => resolve(true)).once('error', () => resolve(false))
    })
    socket.destroy()
    if (connected) return
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  child.kill('SIGKILL')
  throw new Error(`Apache Kafka is not listening on port ${port}: ${logged().slice(-2000)}`)
}

async function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const ended = once(child, 'exit')
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_WITHIN_MS)
  child.kill(signal)
  await ended
  clearTimeout(timer)
}

/** Main classes of the command-line tools, under the names of their scripts. */
export const tools = {
  acls: 'org.apache.kafka.tools.AclCommand',
  'api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  'client-metrics': 'org.apache.kafka.tools.ClientMetricsCommand',
  cluster: 'org.apache.kafka.tools.ClusterTool',
  configs: 'kafka.admin.ConfigCommand',
  'console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
  'consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'consumer-perf-test': 'org.apache.kafka.tools.ConsumerPerformance',
  'delegation-tokens': 'org.apache.kafka.tools.DelegationTokenCommand',
  'delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'dump-log': 'org.apache.kafka.tools.DumpLogSegments',
  features: 'org.apache.kafka.tools.FeatureCommand',
  'get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  groups: 'org.apache.kafka.tools.GroupsCommand',
  'leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'metadata-shell': 'org.apache.kafka.shell.MetadataShell',
  'producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'share-consumer-perf-test': 'org.apache.kafka.tools.ShareConsumerPerformance',
  'share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  storage: 'kafka.tools.StorageTool',
  'streams-application-reset': 'org.apache.kafka.tools.StreamsResetter',
  'streams-groups': 'org.apache.kafka.tools.streams.StreamsGroupCommand',
  topics: 'org.apache.kafka.tools.TopicCommand',
  transactions: 'org.apache.kafka.tools.TransactionsCommand',
  'verifiable-consumer': 'org.apache.kafka.tools.VerifiableConsumer',
  'verifiable-producer': 'org.apache.kafka.tools.VerifiableProducer',
  'verifiable-share-consumer': 'org.apache.kafka.tools.VerifiableShareConsumer',
} as const
export type Tool = keyof typeof tools

export interface ToolResult {
  /** The exit code, or null after a signal. */
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

const mainClassOf = (tool: Tool | { readonly mainClass: string }): string =>
  typeof tool === 'string' ? tools[tool] : tool.mainClass

/** Starts a tool, or any main class of the jars, with its three streams as pipes. */
export function spawnTool(
  tool: Tool | { readonly mainClass: string },
  args: readonly string[],
  flags = shortLivedJvmFlags(mainClassOf(tool)),
) {
  return spawn('java', [...flags, ...java(mainClassOf(tool), 'warn', '512m'), ...args])
}

/** Runs a tool until it exits. Sends SIGINT after `timeoutMs`, if that is set. */
export async function runTool(
  tool: Tool | { readonly mainClass: string },
  args: readonly string[],
  options: { readonly input?: string | Buffer; readonly timeoutMs?: number } = {},
): Promise<ToolResult> {
  const archive = classArchive(mainClassOf(tool))
  const newArchive = existsSync(archive) ? undefined : `${archive}.${randomUUID()}`
  const child = spawnTool(tool, args, newArchive ? archiveWritingFlags(newArchive) : undefined)
  const timer = options.timeoutMs && setTimeout(() => child.kill('SIGINT'), options.timeoutMs)
  let stdout = ''
  let stderr = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
  })
  child.stdin.on('error', () => {})
  child.stdin.end(options.input)
  const [code] = (await once(child, 'close')) as [number | null]
  if (timer) clearTimeout(timer)
  if (newArchive && existsSync(newArchive)) {
    if (code === 0) renameSync(newArchive, archive)
    else rmSync(newArchive)
  }
  return { code, stdout, stderr }
}
