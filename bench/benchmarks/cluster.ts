import { join } from 'node:path'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import { type Cluster, NODE_IDS } from '../support/clusters.ts'
import { load } from '../support/load/load.ts'
import type { Throughput } from '../support/load/loads.ts'
import {
  activeController,
  createTopic,
  deleteTopic,
  isAcknowledged,
  partitionOf,
} from '../support/load/requests.ts'
import { cpuSeconds, residentBytes } from '../support/process-stats.ts'

const REPLICAS = NODE_IDS.length
const SESSION_TIMEOUT_MS = 3000
const HEARTBEAT_INTERVAL_MS = 100
const FETCH_TIMEOUT_MS = 2000
/** Time for the JVM to finish JIT compilation. */
const WARM_UP_SECONDS = 30
const TOPICS = 10
const PARTITIONS = 1000

const PROPERTIES = {
  'min.insync.replicas': 2,
  'broker.session.timeout.ms': SESSION_TIMEOUT_MS,
  'broker.heartbeat.interval.ms': HEARTBEAT_INTERVAL_MS,
  'controller.quorum.fetch.timeout.ms': FETCH_TIMEOUT_MS,
  'log.segment.delete.delay.ms': 1000,
}

async function msUntil(condition: () => Promise<boolean>): Promise<number> {
  const startedNs = process.hrtime.bigint()
  while (!(await condition())) await new Promise((resolve) => setTimeout(resolve, 1))
  return Number(process.hrtime.bigint() - startedNs) / 1e6
}

const portsExcept = (cluster: Cluster, id: number): number[] =>
  [...cluster.ports].filter(([each]) => each !== id).map(([, port]) => port)

const cpuOf = (cluster: Cluster): number =>
  [...cluster.pids.values()].reduce((sum, pid) => sum + cpuSeconds(pid), 0)

/** Each broker leads one partition and has its own producer connection. */
async function produce(cluster: Cluster, topic: string, seconds: number) {
  const [first, ...others] = [...cluster.ports.values()]
  await createTopic(first!, topic, NODE_IDS.length, REPLICAS)
  const leaders = await Promise.all(NODE_IDS.map((_, index) => partitionOf(first!, topic, index)))
  const ports = leaders.map(({ leaderId }) => cluster.ports.get(leaderId)!)
  const before = cpuOf(cluster)
  const args = [seconds, ...ports]
  const {
    bytes,
    requests,
    seconds: took,
  } = await load<Throughput>(first!, 'replicated', topic, ...args)
  const cpu = cpuOf(cluster) - before
  await deleteTopic(others[0]!, topic)
  return {
    'acks=all, MB/s': bytes / 1e6 / took,
    'acks=all, µs CPU per request': (cpu * 1e6) / requests,
  }
}

/** Restarts a killed node and waits until it rejoins the ISR. */
async function restartAndCatchUp(cluster: Cluster, id: number, topic: string): Promise<void> {
  await cluster.start(id)
  const port = cluster.ports.get(id)!
  await msUntil(async () => (await partitionOf(port, topic, 0)).isrNodes.length === REPLICAS)
}

/** Time from killing a leader that is not the active controller to the first acknowledged write. */
async function leaderFailover(cluster: Cluster, topic: string): Promise<number> {
  const [port] = cluster.ports.values()
  const controller = await activeController(port!)
  const leader = NODE_IDS.find((id) => id !== controller)!
  await createTopic(port!, topic, 1, REPLICAS, [leader, ...NODE_IDS.filter((id) => id !== leader)])
  const [survivor] = portsExcept(cluster, leader)
  await cluster.kill(leader)
  const ms = await msUntil(async () => {
    const { leaderId } = await partitionOf(survivor!, topic, 0)
    return (
      leaderId > 0 && leaderId !== leader && isAcknowledged(cluster.ports.get(leaderId)!, topic)
    )
  })
  await restartAndCatchUp(cluster, leader, topic)
  return ms - (SESSION_TIMEOUT_MS - HEARTBEAT_INTERVAL_MS)
}

/** Time from killing the active controller to the first successful topic creation. */
async function controllerFailover(cluster: Cluster, topic: string): Promise<number> {
  const [port] = cluster.ports.values()
  const controller = await activeController(port!)
  const [survivor] = portsExcept(cluster, controller)
  // This write restarts the other voters' fetch timeouts.
  await createTopic(port!, topic, 1, REPLICAS)
  await cluster.kill(controller)
  const ms = await msUntil(async () => {
    await createTopic(survivor!, `${topic}-after`, 1, 1)
    return true
  })
  await restartAndCatchUp(cluster, controller, topic)
  return ms - FETCH_TIMEOUT_MS
}

async function manyPartitions(cluster: Cluster, topics: number, partitions: number) {
  const [port] = cluster.ports.values()
  const startedNs = process.hrtime.bigint()
  for (let index = 0; index < topics; index++) {
    await createTopic(port!, `many-${index}`, partitions, REPLICAS)
  }
  const ms = Number(process.hrtime.bigint() - startedNs) / 1e6
  const resident = [...cluster.pids.values()].reduce((sum, pid) => sum + residentBytes(pid), 0)
  for (let index = 0; index < topics; index++) await deleteTopic(port!, `many-${index}`)
  return {
    'create 10,000 partitions, ms': ms,
    'MB resident after creation': resident / 1e6,
  }
}

/** Measures replicated writes, failover and many partitions on three nodes. */
export const cluster: Benchmark = async (options: BenchmarkOptions) => {
  const { directory, rounds, seconds, amount, report, clusters } = options
  for (const [number, start] of clusters.entries()) {
    const nodes = await start(join(directory, `${number}`), PROPERTIES)
    try {
      await produce(nodes, 'warm-up', amount(WARM_UP_SECONDS, 0))
      for (let index = 0; index < rounds; index++) {
        report.add(nodes.name, await produce(nodes, `produced-${index}`, seconds))
      }
      report.add(nodes.name, await manyPartitions(nodes, amount(TOPICS, 1), amount(PARTITIONS, 3)))
      // Restarted nodes are cold, so failover runs last.
      for (let index = 0; index < rounds; index++) {
        report.add(nodes.name, {
          'leader failover, ms': await leaderFailover(nodes, `failover-${index}`),
          'controller failover, ms': await controllerFailover(nodes, `control-${index}`),
        })
      }
    } finally {
      await nodes.stop()
    }
  }
}
