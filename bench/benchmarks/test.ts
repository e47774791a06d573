import { execFile } from 'node:child_process'
import { copyFileSync, existsSync, mkdtempSync, symlinkSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import type { Benchmark } from '../support/benchmark.ts'
import { type Build, ENVIRONMENT, type Starter } from '../support/brokers.ts'
import { RegistryBroker } from '../support/registry-broker.ts'
import { type Figures, median } from '../support/report.ts'
import { runRounds } from '../support/rounds.ts'

const run = promisify(execFile)
const TESTS = 50
const PHASES = ['broker and topic', 'produce', 'consume', 'commit', 'cleanup']

/** In addition to a rebalance delay of 0, which every Kafka of the benchmarks has. */
export const KAFKA_PROPERTIES = {
  'offsets.topic.num.partitions': '1',
  'group.coordinator.append.linger.ms': '0',
  'controller.quorum.append.linger.ms': '0',
}

/** Runs one top-level test of the Go program. `startMs` is the startup time of an external broker. */
type Suite = (test: string, env?: NodeJS.ProcessEnv, startMs?: number) => Promise<Figures>

interface Peer {
  readonly name: string
  measure(): Promise<Figures>
}

/**
 * Compiles the Go program in `test/`. The mock brokers need a C compiler.
 *
 * @param kit the folder of the Go kit
 */
export async function compileGo(
  directory: string,
  withMocks: boolean,
  kit = 'kits/go',
): Promise<string> {
  const cwd = 'bench/benchmarks/test'
  const own = mkdtempSync(join(directory, 'go-'))
  const [program, modfile] = [join(own, 'suite'), join(own, 'go.mod')]
  for (const name of ['go.mod', 'go.sum']) copyFileSync(join(cwd, name), join(own, name))
  await run('go', ['mod', 'edit', `-replace=samsa=${resolve(kit)}`, modfile], { cwd })
  const tags = withMocks ? ['-tags', 'mocks'] : []
  await run('go', ['test', '-c', '-vet=off', `-modfile=${modfile}`, ...tags, '-o', program], {
    cwd,
  })
  return program
}

/** Returns the Go kit next to a build, if any. A later kit can use options that the build lacks. */
function kitOf({ command }: Build): string | undefined {
  const kit = resolve(command, '../../kits/go')
  return existsSync(kit) ? kit : undefined
}

function suiteOf(program: string, tests: number): Suite {
  return async (test, env, startMs = 0) => {
    const args = [`-test.run=${test}`, `-tests=${tests}`]
    const { stdout } = await run(program, args, { env: { ...ENVIRONMENT, ...env } }).catch(
      (error) => {
        throw new Error(`${test} failed: ${error.stdout}${error.stderr}`)
      },
    )
    const [first, ...later] = stdout.match(/^\[.*/gm)!.map((line): number[] => JSON.parse(line))
    const total = (phases: number[]): number => phases.reduce((sum, ms) => sum + ms)
    const phases = PHASES.map((phase, at) => [
      `later tests: ${phase}, ms`,
      median(later.map((each) => each[at]!)),
    ])
    return {
      'first test, ms': startMs + total(first!),
      'second test, ms': total(later[0]!),
      'later tests, ms': median(later.map(total)),
      ...Object.fromEntries(phases),
    }
  }
}

/** Returns a PATH on which the kits find a build as `samsa`. */
export function pathWith({ command }: Build, directory: string): string {
  const bin = mkdtempSync(join(directory, 'bin-'))
  symlinkSync(command, join(bin, 'samsa'))
  return [bin, dirname(process.execPath), process.env.PATH].join(delimiter)
}

async function measureKafka(start: Starter, suite: Suite, directory: string): Promise<Figures> {
  const broker = await start(mkdtempSync(join(directory, 'kafka-')), KAFKA_PROPERTIES)
  try {
    return await suite(
      'TestKafka',
      { BOOTSTRAP_SERVERS: `127.0.0.1:${broker.port}` },
      broker.startMs,
    )
  } finally {
    await broker.stop()
  }
}

/** Measures a broker with the kit's settings, but without resets, a journal or a capture. */
async function measurePlain(suite: Suite): Promise<Figures> {
  const startedMs = performance.now()
  const broker = await RegistryBroker.start(['--memory', '--profile', 'test', '--no-console'], {
    env: { NODE_EXTRA_CA_CERTS: undefined },
  })
  try {
    return await suite(
      'TestKafka',
      { BOOTSTRAP_SERVERS: `localhost:${broker.port}` },
      performance.now() - startedMs,
    )
  } finally {
    await broker.stop()
  }
}

/** Runs a suite of identical tests with franz-go against each broker that a test's author could choose. */
export const typicalTest: Benchmark = async (options) => {
  const { amount, builds, directory, tunedKafka } = options
  const compile = async (withMocks: boolean, kit?: string): Promise<Suite> =>
    suiteOf(await compileGo(directory, withMocks, kit), amount(TESTS, 2))
  const suite = await compile(tunedKafka !== undefined)
  const samsaPeer = async (name: string, test: string, build: Build): Promise<Peer> => {
    const PATH = pathWith(build, directory)
    const own = build === builds[0] ? suite : await compile(false, kitOf(build))
    return { name, measure: () => own(test, { PATH }) }
  }
  const peers = await Promise.all(builds.map((build) => samsaPeer(build.name, 'TestSamsa', build)))
  peers.push(await samsaPeer('samsa, isolated', 'TestIsolated', builds[0]!))
  peers.push({ name: 'samsa, plain', measure: () => measurePlain(suite) })
  if (tunedKafka !== undefined) {
    peers.push(
      { name: 'kfake', measure: () => suite('TestKfake') },
      { name: 'librdkafka mock', measure: () => suite('TestLibrdkafka') },
      { name: 'Kafka, tuned JVM', measure: () => measureKafka(tunedKafka, suite, directory) },
    )
  }
  await runRounds(peers, options, (peer) => peer.measure())
}
