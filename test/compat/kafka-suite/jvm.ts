// Builds the Java adapter, and runs test methods in a JVM.
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { MAIN } from '../../support/samsa-command.ts'
import { readLines, SUITE } from './results.ts'

/** `shared` runs all samsa nodes in one process, `processes` each in its own, and `kafka` Apache Kafka. */
export const BROKERS = ['shared', 'processes', 'kafka'] as const

export interface JvmOptions {
  readonly broker: (typeof BROKERS)[number]
  readonly threads: number
  readonly maxParameterSets?: number | undefined
  /** Whether the tests get their own network namespace. Some of them use fixed ports. */
  readonly isolated: boolean
  readonly logDirectory: string
}

/** The invocations of one test method. */
export interface Report {
  readonly method: string
  readonly passed: number
  readonly omittedSets: number
  /** The stack trace of each failure. */
  readonly failures: readonly string[]
}

export const CACHE = process.env.SAMSA_TEST_KAFKA_SUITE!

const JARS = join(CACHE, '*')
const TEST_JAR = /^kafka(_2\.13|-tools|-server|-storage|-\w+-integration-tests)-[\d.]+-test\.jar$/
const NODE_HOST = fileURLToPath(new URL('node-host.ts', import.meta.url))
/** The tests mostly wait, so the optimizing compiler and a parallel collector cost more than they save. */
const JVM_FLAGS = ['-XX:TieredStopAtLevel=1', '-XX:ReservedCodeCacheSize=256m', '-XX:+UseSerialGC']
/** Verifying the SASL tests would load the libraries of a Kerberos server, which they do not use. */
const NO_VERIFICATION = ['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote']
/** The time without a report after which a JVM is considered to hang. */
const SILENCE_TIMEOUT_MS = 60 * 60_000

/** Compiles the adapter and patches Kafka's classes, unless the cache has them. Returns their directory. */
function buildAdapter(): string {
  const sources = readdirSync(join(SUITE, 'adapter')).map((name) => join(SUITE, 'adapter', name))
  const hash = createHash('sha256')
  for (const file of [...sources, join(SUITE, 'pom.xml')]) hash.update(readFileSync(file))
  const directory = join(CACHE, `adapter-${hash.digest('hex').slice(0, 16)}`)
  if (existsSync(join(directory, 'done'))) return directory
  const flags = JVM_FLAGS.map((flag) => `-J${flag}`)
  execFileSync('javac', [...flags, '-proc:none', '-cp', JARS, '-d', directory, ...sources])
  runTool(directory, 'Patcher', [directory])
  writeFileSync(join(directory, 'done'), '')
  return directory
}

function runTool(adapter: string, name: string, args: readonly string[]): string {
  const command = [...JVM_FLAGS, '-cp', adapter + delimiter + JARS, `adapter.${name}`, ...args]
  return execFileSync('java', command, { encoding: 'utf8' })
}

/** Returns `class#method` for every test in Kafka's jars that starts a cluster. */
export function discoverMethods(): string[] {
  const adapter = buildAdapter()
  const inventory = join(adapter, 'inventory.txt')
  if (!existsSync(inventory)) {
    const jars = readdirSync(CACHE)
      .filter((name) => TEST_JAR.test(name))
      .map((name) => join(CACHE, name))
    writeFileSync(inventory, runTool(adapter, 'Inventory', jars))
  }
  return [...new Set(readLines(inventory))].sort()
}

/** Returns a command prefix for a network that has only loopback, and a temporary directory in memory. */
function isolation(temporary: string): string[] {
  const setup =
    'mount -t tmpfs tmp "$0" && ip link set lo up && ip address add 127.0.0.2/8 dev lo && exec "$@"'
  const user = process.getuid?.() === 0 ? [] : ['--map-root-user']
  const args = [...user, '--net', '--mount', 'sh', '-c', setup, temporary]
  const { status, error, stderr } = spawnSync('unshare', [...args, 'true'])
  if (status === 0) return ['unshare', ...args]
  throw new Error(
    `Cannot create a network namespace: ${String(error ?? stderr).trim()}. This needs Linux, unshare, ip, ` +
      'and root or unprivileged user namespaces. Otherwise, use `npm run kafka-suite -- --no-isolation`.',
  )
}

function runnerCommand(
  { broker, threads, maxParameterSets }: JvmOptions,
  temporary: string,
): string[] {
  const adapter = buildAdapter()
  const patches = broker === 'kafka' ? ['harnesses'] : ['harnesses', 'servers']
  const classPath = [...patches.map((name) => join(adapter, name)), adapter, JARS].join(delimiter)
  const properties = Object.entries({
    'java.io.tmpdir': temporary,
    'log4j2.configurationFile': resolve(SUITE, 'log4j2.properties'),
    'suite.node': process.execPath,
    'suite.command': MAIN,
    'suite.nodeHost': broker === 'shared' ? NODE_HOST : undefined,
    'suite.threads': threads,
    'suite.maxParameterSets': maxParameterSets,
    'suite.metadataDelayMs': broker === 'shared' ? 200 : 600,
  }).flatMap(([name, value]) => (value === undefined ? [] : `-D${name}=${value}`))
  return [
    'java',
    ...JVM_FLAGS,
    ...NO_VERIFICATION,
    '-ea',
    '-Xms1g',
    '-Xmx3g',
    '-cp',
    classPath,
    ...properties,
    'adapter.Runner',
  ]
}

/** Runs methods in one JVM, which may exit before it has reported all of them. */
export async function* runJvm(
  methods: readonly string[],
  options: JvmOptions,
): AsyncGenerator<Report> {
  const { isolated, logDirectory } = options
  const temporary = mkdtempSync(join(tmpdir(), 'kafka-suite-'))
  try {
    const [command, ...args] = [
      ...(isolated ? isolation(temporary) : []),
      ...runnerCommand(options, temporary),
    ]
    const jvm = spawn(command!, args, {
      cwd: logDirectory,
      env: { ...process.env, XDG_STATE_HOME: temporary },
    })
    const closed = once(jvm, 'close')
    const watchdog = setTimeout(() => jvm.kill('SIGKILL'), SILENCE_TIMEOUT_MS).unref()
    const log = (text: Buffer | string) => appendFileSync(join(logDirectory, 'nodes.log'), text)
    jvm.stderr.on('data', log)
    jvm.stdin.on('error', (error) => log(`${error}\n`)).write(`${methods.join('\n')}\n\n`)
    for await (const line of createInterface(jvm.stdout)) {
      watchdog.refresh()
      if (line.startsWith('{')) yield JSON.parse(line)
      else log(`${line}\n`)
    }
    await closed
    clearTimeout(watchdog)
  } finally {
    rmSync(temporary, { recursive: true, force: true, maxRetries: 3 })
  }
}
