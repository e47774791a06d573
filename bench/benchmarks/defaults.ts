import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { spawnTool } from '../../test/support/apache-kafka/apache-kafka.ts'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import { type Contender, ENVIRONMENT, samsaWith, terminate } from '../support/brokers.ts'
import { killOnExit } from '../support/children.ts'
import { createTopic } from '../support/load/requests.ts'
import { firstPartitions, trackEndOffsets } from '../support/load/verify.ts'
import { compileGo, KAFKA_PROPERTIES } from './test.ts'

const PARTITIONS = 2
const TIMEOUT_MS = 70_000
/** Time in ms after which a client is only waiting for a timeout, so that the next one can start. */
const BUSY_MS = 1500
/** The rows that run in a JVM of their own, one scenario at a time. */
const JAVA_ROWS = ['java', 'streams']
const KAFKAJS = 'bench/benchmarks/defaults/kafkajs.mjs'

/** Runs a scenario. Its output starts with the duration in ms. */
type Scenario = (address: string, topic: string) => Promise<string>
type Peer = Pick<Contender, 'name' | 'port' | 'stop'> & { readonly isMock?: boolean }

const command =
  (program: string, ...args: string[]): Scenario =>
  async (address, topic) => {
    const running = promisify(execFile)(program, [...args, address, topic], {
      env: ENVIRONMENT,
      timeout: TIMEOUT_MS,
    })
    killOnExit(running.child)
    return running.then(
      ({ stdout }) => stdout,
      ({ killed, stdout, stderr }) =>
        killed ? `No result within ${TIMEOUT_MS} ms` : `Failed: ${stdout}${stderr}`,
    )
  }

function lineReader(child: ChildProcessWithoutNullStreams): () => Promise<string> {
  killOnExit(child).stderr.pipe(process.stderr)
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return async () => {
    const { done, value } = await lines.next()
    if (done) throw new Error(`${child.spawnfile} exited`)
    return value
  }
}

async function startMock(
  name: string,
  program: string,
  test: string,
  topics: readonly string[],
): Promise<Peer> {
  const child = spawn(program, [`-test.run=${test}`, ...topics])
  const port = Number((await lineReader(child)()).split(':').at(-1))
  return { name, port, isMock: true, stop: () => terminate(child) }
}

/** Returns a scenario's duration in ms, or undefined if it fails on a mock. */
async function measure(peer: Peer, scenario: Scenario, topic: string): Promise<number | undefined> {
  const { name, port, isMock } = peer
  if (!isMock) {
    await createTopic(port, topic, PARTITIONS)
    await trackEndOffsets(firstPartitions(port, topic, PARTITIONS))
  }
  const output = await scenario(`127.0.0.1:${port}`, topic)
  const ms = Number.parseFloat(output)
  if (ms > 0) return ms
  if (!isMock) throw new Error(`${topic} on ${name}: ${output}`)
  console.log(`${topic} on ${name}: ${output}`)
  return undefined
}

/** Runs each scenario on each peer. Round 0 is the warm-up. */
async function measureAll(
  peers: readonly Peer[],
  scenarios: ReadonlyMap<string, Scenario>,
  { rounds, amount, report }: BenchmarkOptions,
): Promise<void> {
  const results: { peer: Peer; row: string; round: number; ms: Promise<number | undefined> }[] = []
  const failedInJvm = new Set<string>()
  for (let round = amount(0, 1); round <= rounds; round++) {
    for (const [row, scenario] of scenarios) {
      for (const peer of peers) {
        const isJava = JAVA_ROWS.includes(row)
        const cell = `${row} on ${peer.name}`
        if (failedInJvm.has(cell)) continue
        const ms = measure(peer, scenario, `${row}-${round}`)
        results.push({ peer, row, round, ms })
        if (!isJava) await Promise.race([ms, sleep(BUSY_MS)])
        else if ((await ms) === undefined) failedInJvm.add(cell)
      }
    }
  }
  for (const { peer, row, round, ms } of results) {
    const figure = await ms
    if (round > 0 && figure !== undefined) report.add(peer.name, { [`${row}, s`]: figure / 1000 })
  }
}

/** Measures how long clients with default settings wait. samsa alone runs only the rows of kafkajs, kafka-go and sarama. */
export const defaultClients: Benchmark = async (options) => {
  const { directory, rounds, only, tunedKafka } = options
  const go = await compileGo(directory, tunedKafka !== undefined)
  const jvms: ChildProcessWithoutNullStreams[] = []
  const inJvm = (name: string, ...args: string[]): Scenario => {
    let java: ChildProcessWithoutNullStreams | undefined
    let read: (() => Promise<string>) | undefined
    return (address, topic) => {
      if (java === undefined) {
        java = spawnTool({ mainClass: `bench/benchmarks/defaults/${name}.java` }, args, [])
        jvms.push(java)
      }
      read ??= lineReader(java)
      java.stdin.write(`${address} ${topic}\n`)
      return read()
    }
  }
  const all: Record<string, Scenario> = {
    kafkajs: command(process.execPath, KAFKAJS, 'test'),
    'kafka-go': command(go, '-test.run=TestDefaultKafkaGo'),
    sarama: command(go, '-test.run=TestDefaultSarama'),
    ...(tunedKafka && {
      java: inJvm('DefaultClient'),
      streams: inJvm('DefaultStreams', join(directory, 'streams')),
      librdkafka: command(go, '-test.run=TestDefaultLibrdkafka'),
      'second-member': command(go, '-test.run=TestSecondMember'),
    }),
    restart: command(process.execPath, KAFKAJS, 'restart'),
  }
  const rows = Object.keys(all).filter((name) => name === (only ?? name))
  if (rows.length === 0) throw new Error(`--only must be one of ${Object.keys(all).join(', ')}`)
  const topics = rows.flatMap((row) =>
    Array.from({ length: rounds + 1 }, (_, round) => `${row}-${round}`),
  )
  const home = () => mkdtempSync(join(directory, 'broker-'))
  const peers: Peer[] = []
  try {
    peers.push(await samsaWith('samsa, fast', '--profile', 'fast')(home()))
    if (tunedKafka !== undefined) {
      peers.push(await samsaWith('samsa, test', '--profile', 'test')(home()))
      peers.push(await startMock('kfake', go, 'TestServeKfake', topics))
      peers.push(await startMock('librdkafka mock', go, 'TestServeLibrdkafka', topics))
      peers.push(await tunedKafka(home(), KAFKA_PROPERTIES))
    }
    await measureAll(peers, new Map(rows.map((row) => [row, all[row]!])), options)
  } finally {
    for (const java of jvms) java.kill()
    for (const peer of peers) await peer.stop()
  }
}
