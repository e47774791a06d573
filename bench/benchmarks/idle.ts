import { join } from 'node:path'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import { APACHE_KAFKA } from '../support/brokers.ts'
import { NODE_IDS } from '../support/clusters.ts'
import type { ClosedLoop } from '../support/load/closed-loop.ts'
import { load } from '../support/load/load.ts'
import { createTopic } from '../support/load/requests.ts'
import { idleTopics } from '../support/load/session-load.ts'
import { cpuSeconds } from '../support/process-stats.ts'

const TOPIC = 'busy'
const IDLE_PARTITIONS = 3000
/** Time for JIT compilation, and for the brokers to finish creating partitions. */
const JAVA_WARM_UP_SECONDS = 30
const NODE_WARM_UP_SECONDS = 10

interface Subject {
  /** The contender's name. */
  readonly name: string
  readonly label: string
  readonly port: number
  readonly pids: readonly number[]
  readonly replicationFactor: number
  run(idlePartitions: number, seconds: number): Promise<ClosedLoop>
}

/** Measures a load first without, and then with idle partitions. */
async function measure(options: BenchmarkOptions, subject: Subject): Promise<void> {
  const { rounds, seconds, amount, report } = options
  const { name, label, port, pids, replicationFactor, run } = subject
  const cpu = (): number => pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0)
  const warmUpSeconds = name === APACHE_KAFKA ? JAVA_WARM_UP_SECONDS : NODE_WARM_UP_SECONDS
  for (const idle of [0, amount(IDLE_PARTITIONS, 3)]) {
    for (const [topic, count] of idleTopics(idle)) {
      await createTopic(port, topic, count, replicationFactor)
    }
    await run(idle, amount(warmUpSeconds, 0))
    for (let round = 0; round < rounds; round++) {
      const before = cpu()
      const { requests, p50Micros } = await run(idle, seconds)
      report.add(name, {
        [`${label}, ${idle} idle: µs CPU per record`]: ((cpu() - before) * 1e6) / requests,
        [`${label}, ${idle} idle: p50 µs`]: p50Micros,
      })
    }
  }
}

async function replication(options: BenchmarkOptions): Promise<void> {
  for (const [index, start] of options.clusters.entries()) {
    const cluster = await start(join(options.directory, `cluster-${index}`), {})
    try {
      const port = cluster.ports.get(NODE_IDS[0]!)!
      await createTopic(port, TOPIC, 1, NODE_IDS.length, NODE_IDS)
      await measure(options, {
        name: cluster.name,
        label: 'replication',
        port,
        pids: [...cluster.pids.values()],
        replicationFactor: NODE_IDS.length,
        run: (_, seconds) => load(port, 'single', TOPIC, 1, 1, seconds),
      })
    } finally {
      await cluster.stop()
    }
  }
}

async function consumer(options: BenchmarkOptions): Promise<void> {
  for (const [index, start] of options.starters.entries()) {
    const { name, port, pid, stop } = await start(join(options.directory, `broker-${index}`))
    try {
      await createTopic(port, TOPIC, 1)
      await measure(options, {
        name,
        label: 'consumer',
        port,
        pids: [pid],
        replicationFactor: 1,
        run: (idle, seconds) => load(port, 'session', TOPIC, idle, seconds),
      })
    } finally {
      await stop('SIGKILL')
    }
  }
}

/** Measures how idle partitions affect the cost of replicating and of consuming single records. */
export const idlePartitions: Benchmark = async (options) => {
  for (const [part, run] of Object.entries({ replication, consumer })) {
    if ((options.only ?? part) === part) await run(options)
  }
}
