import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Benchmark } from '../support/benchmark.ts'
import { DIST } from '../support/brokers.ts'
import { killOnExit } from '../support/children.ts'
import { NODE_IDS } from '../support/clusters.ts'
import { load } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { runRounds } from '../support/rounds.ts'

const RATE_PER_SECOND = 500

/** Measures the end-to-end latency that a tap adds in front of a three-node Apache Kafka cluster. */
export const tapped: Benchmark = async (options) => {
  const { directory, seconds, clusters } = options
  const cluster = await clusters.at(-1)!(join(directory, 'tapped'), {})
  // The tap's first port forwards to the upstream broker, so that broker must lead the partition.
  const port = cluster.ports.get(NODE_IDS[0]!)!
  const args = ['tap', '--upstream', `127.0.0.1:${port}`, '--json']
  const tap = killOnExit(
    spawn(process.execPath, [join(DIST, 'cli.cjs'), ...args], {
      stdio: ['ignore', 'pipe', 'ignore'],
    }),
  )
  try {
    const ways = [
      { name: 'through the tap', by: await portOf(tap) },
      { name: 'directly', by: port },
    ]
    await runRounds(ways, options, async ({ by }, round) => {
      const topic = `timed-${round}-${by}`
      await createTopic(port, topic, 1, NODE_IDS.length, NODE_IDS)
      const latencies = await load<number[]>(by, 'latency', topic, RATE_PER_SECOND, seconds)
      await deleteTopic(port, topic)
      return {
        'produce to fetch, p50 µs': latencies[Math.floor(latencies.length * 0.5)]!,
        'produce to fetch, p99 µs': latencies[Math.floor(latencies.length * 0.99)]!,
      }
    })
  } finally {
    const ended = once(tap, 'exit')
    tap.kill('SIGTERM')
    await ended
    await cluster.stop()
  }
}

async function portOf({ stdout }: ChildProcess): Promise<number> {
  const [line] = await once(createInterface({ input: stdout! }), 'line')
  const { bootstrap } = JSON.parse(line) as { readonly bootstrap: string }
  return Number(bootstrap.split(':').at(-1))
}
