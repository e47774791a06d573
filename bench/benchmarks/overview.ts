import { COMPRESSION_NAMES, CompressionType } from '../../src/protocol/records/index.ts'
import { load } from '../support/load/load.ts'
import type { Throughput } from '../support/load/loads.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { warmUpMemory } from '../support/warm-up-memory.ts'
import type { Workload } from '../support/workloads.ts'
import { measureClosedLoop } from './small.ts'
import { measured } from './traffic.ts'

const PARTITIONS = 4
const CONNECTIONS = 16
const { GZIP, SNAPPY, LZ4, ZSTD } = CompressionType

type ProduceLoad = (port: number, topic: string, seconds: number) => Promise<Throughput>

const PRODUCE_LOADS: readonly (readonly [string, ProduceLoad])[] = [
  ['produce 16 KB', (port, topic, seconds) => load(port, 'produce', topic, seconds, 16, -1)],
  ['produce 1 MB', (port, topic, seconds) => load(port, 'produce', topic, seconds, 960, -1)],
  ...[GZIP, SNAPPY, LZ4, ZSTD].map((codec): [string, ProduceLoad] => [
    `produce 16 KB, ${COMPRESSION_NAMES[codec]}`,
    (port, topic, seconds) => load(port, 'compressed', topic, seconds, codec, 16_000),
  ]),
]

/** Measures the main loads of the produce benchmarks. */
export const overview: Workload = (_, { seconds, amount, directory }) => ({
  measure: async (broker, round) => {
    const { port } = broker
    const figures: Record<string, number> = {}
    const add = async (label: string, run: () => Promise<Throughput>): Promise<void> => {
      const { megabytesPerSecond, cpuMicros } = await measured(broker, run)
      figures[`${label}: MB/s`] = megabytesPerSecond
      figures[`${label}: µs CPU per request`] = cpuMicros
    }
    for (const [index, [label, run]] of PRODUCE_LOADS.entries()) {
      const topic = `produced-${round}-${index}`
      await createTopic(port, topic, PARTITIONS)
      warmUpMemory(directory, amount(seconds, 0))
      await add(label, () => run(port, topic, seconds))
      await deleteTopic(port, topic)
    }

    const topic = `single-${round}`
    await createTopic(port, topic, PARTITIONS)
    const single = await measureClosedLoop(broker, 'single records', () =>
      load(port, 'single', topic, PARTITIONS, CONNECTIONS, seconds),
    )
    await deleteTopic(port, topic)
    return { ...figures, ...single }
  },
})
