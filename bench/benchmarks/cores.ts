import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { childProcesses } from '../../test/support/child-processes.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { DIST } from '../support/brokers.ts'
import { killOnExit } from '../support/children.ts'
import { load } from '../support/load/load.ts'
import { RECORDS_PER_BATCH, type Throughput } from '../support/load/loads.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { cpuSeconds, residentBytes } from '../support/process-stats.ts'
import { runRounds } from '../support/rounds.ts'

/** Per load generator. */
const CONNECTIONS = 16

interface Cluster {
  readonly name: string
  readonly child: ChildProcess
  /** Indexed by broker id, which starts at 0. */
  readonly ports: readonly number[]
}

async function start(name: string, directory: string, brokers: number): Promise<Cluster> {
  const args = ['--brokers', `${brokers}`, '--processes', '--port', '0', '--log-level', 'warn']
  const child = killOnExit(
    spawn(process.execPath, [join(DIST, 'cli.cjs'), ...args, '--data-dir', directory], {
      stdio: ['ignore', 'pipe', 'inherit'],
    }),
  )
  const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string]
  return { name, child, ports: [...line.matchAll(/:(\d+)/g)].map(([, port]) => Number(port)) }
}

/** Each load generator has its own topic, and leaders are assigned round-robin. */
async function produce({ child, ports }: Cluster, name: string, loads: number, seconds: number) {
  const topics = Array.from({ length: loads }, (_, index) => {
    const leader = index % ports.length
    return { name: `${name}-${index}`, leader, port: ports[leader]! }
  })
  // The topic name that the `spread` load derives.
  const ofLoad = (topic: string): string => `${topic}-0`
  for (const { name, leader, port } of topics) await createTopic(port, ofLoad(name), 1, 1, [leader])
  const pids = [child.pid!, ...childProcesses(child.pid!)]
  const cpu = () => pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0)
  const before = cpu()
  const sent = await Promise.all(
    topics.map(({ name, port }) =>
      load<Throughput>(port, 'spread', name, seconds, 1, CONNECTIONS, RECORDS_PER_BATCH),
    ),
  )
  const used = cpu() - before
  for (const { name, port } of topics) await deleteTopic(port, ofLoad(name))
  const requests = sent.reduce((sum, { requests }) => sum + requests, 0)
  return {
    'batches/s': sent.reduce((sum, { requests, seconds }) => sum + requests / seconds, 0),
    'µs CPU per batch': (used * 1e6) / requests,
    'MB resident': pids.reduce((sum, pid) => sum + residentBytes(pid), 0) / 1e6,
  }
}

/** Compares one broker per core with a single broker. */
export const cores: Benchmark = async (options) => {
  const { directory, seconds } = options
  const count = availableParallelism()
  const clusters: Cluster[] = []
  try {
    clusters.push(await start(`${count} brokers`, join(directory, 'many'), count))
    clusters.push(await start('one broker', join(directory, 'one'), 1))
    await runRounds(clusters, options, (cluster, round) =>
      produce(cluster, `produced-${round}`, count, seconds),
    )
  } finally {
    for (const { child } of clusters) {
      const ended = once(child, 'exit')
      child.kill()
      await ended
    }
  }
}
