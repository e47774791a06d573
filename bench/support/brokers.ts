import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { launchApacheKafka } from '../../test/support/apache-kafka/apache-kafka.ts'
import { freePort } from '../../test/support/ports.ts'
import { killOnExit } from './children.ts'
import { respondsToMetadata } from './load/requests.ts'

/** The `dist` folder of the samsa build under test. */
export const DIST = process.env.BENCH_DIST ?? 'dist'

/** A build of samsa: the `dist` folder of the npm package, or a single executable. */
export interface Build {
  readonly name: string
  /** The path of the `samsa` command. */
  readonly command: string
  readonly dist?: string
}

export const EARLIER = 'earlier samsa'
export const EXECUTABLE = 'executable'

const packaged = (name: string, dist: string): Build => ({
  name,
  command: resolve(dist, 'cli.cjs'),
  dist,
})

/** Returns the build under test, followed by the given ones. */
export function buildsOf(earlier?: string, executable?: string): readonly Build[] {
  return [
    packaged('samsa', DIST),
    ...(earlier === undefined ? [] : [packaged(EARLIER, earlier)]),
    ...(executable === undefined ? [] : [{ name: EXECUTABLE, command: resolve(executable) }]),
  ]
}

export const APACHE_KAFKA = 'Apache Kafka'

/** A running broker under comparison. */
export interface Contender {
  readonly name: string
  /** Time from launch to the first Metadata response. */
  readonly startMs: number
  readonly port: number
  readonly pid: number
  stop(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>
}

export type Properties = Readonly<Record<string, string>>

/** Applied to every broker, so that a round's data is deleted soon after the round. */
const PROPERTIES: Properties = { 'log.segment.delete.delay.ms': '1000' }
/** NODE_EXTRA_CA_CERTS makes Node load hundreds of certificates at startup, which is not typical. */
const { NODE_EXTRA_CA_CERTS: _, ...environment } = process.env
export const ENVIRONMENT: NodeJS.ProcessEnv = environment
/** Long enough to recover a large log. */
const READY_WITHIN_MS = 600_000

/** Starts a broker in a directory with additional settings, on a free port by default. */
export type Starter = (directory: string, more?: Properties, port?: number) => Promise<Contender>

/** Starts the CLI of a build. Existing data in the directory is kept. */
async function startSamsa(
  { name, command, dist }: Build,
  directory: string,
  more: Properties = {},
  chosenPort?: number,
  options: readonly string[] = [],
): Promise<Contender> {
  mkdirSync(directory, { recursive: true })
  const port = chosenPort ?? (await freePort())
  const settings = Object.entries({ ...PROPERTIES, ...more }).flatMap(([key, value]) => [
    '--set',
    `${key}=${value}`,
  ])
  const startedNs = process.hrtime.bigint()
  const child = spawn(
    dist === undefined ? command : process.execPath,
    [
      ...(dist === undefined ? [] : [command]),
      ...['--port', String(port), '--data-dir', join(directory, 'data'), '--log-level', 'warn'],
      // As for the other brokers. librdkafka can wait for a second if this differs from its bootstrap host.
      ...('listeners' in more ? [] : ['--host', '127.0.0.1']),
      ...settings,
      ...options,
    ],
    // A comparison with Apache Kafka needs its settings, unless the options select another profile.
    { stdio: 'ignore', env: { ...ENVIRONMENT, SAMSA_PROFILE: 'kafka' } },
  )
  return contender(name, startedNs, child, port, (signal) => terminate(child, signal))
}

/** Returns a starter that passes additional CLI options. */
export const starterOf =
  (build: Build, ...options: string[]): Starter =>
  (directory, more, port) =>
    startSamsa(build, directory, more, port, options)

/** Returns a starter for the build under test. */
export const samsaWith = (name: string, ...options: string[]): Starter =>
  starterOf(packaged(name, DIST), ...options)

/** Startup is timed from the launch of the process, so it excludes formatting the directory. */
const apacheKafka =
  (name: string, isUntuned: boolean): Starter =>
  async (directory, more, chosenPort) => {
    const launched = await launchApacheKafka({
      directory,
      isUntuned,
      properties: { ...PROPERTIES, ...more },
      ...(chosenPort !== undefined && { port: chosenPort }),
    })
    const { process: child, port, stop } = launched
    return contender(name, process.hrtime.bigint(), child, port, stop)
  }

/** Uses the tests' JVM options. The first run saves a class archive that later runs reuse. */
export const tunedKafka: Starter = apacheKafka('Kafka, tuned JVM', false)

/** Returns a starter for each build, followed by one for Apache Kafka. */
export function startersOf(builds: readonly Build[]): readonly Starter[] {
  const samsa = builds.map((build) => starterOf(build))
  return [...samsa, apacheKafka(APACHE_KAFKA, true)]
}

/** Waits until a process launched at `startedNs` responds to Metadata. */
export async function contender(
  name: string,
  startedNs: bigint,
  child: ChildProcess,
  port: number,
  stop: Contender['stop'],
): Promise<Contender> {
  killOnExit(child)
  const deadline = Date.now() + READY_WITHIN_MS
  while (!(await respondsToMetadata(port))) {
    if (child.exitCode !== null || Date.now() > deadline) {
      throw new Error(`${name} did not respond on port ${port}`)
    }
  }
  const startMs = Number(process.hrtime.bigint() - startedNs) / 1e6
  return { name, startMs, port, pid: child.pid!, stop }
}

/** Signals the process and waits for it to exit. */
export async function terminate(
  child: ChildProcess,
  signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM',
): Promise<void> {
  if (child.exitCode !== null) return
  const ended = once(child, 'exit')
  child.kill(signal)
  await ended
}
