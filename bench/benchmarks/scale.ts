import { join } from 'node:path'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import type { Throughput } from '../support/load/loads.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { topicsOf } from '../support/load/spread-load.ts'
import { runRounds, warmUp } from '../support/rounds.ts'
import { warmUpMemory } from '../support/warm-up-memory.ts'
import { measured } from './traffic.ts'

/** Allows 10 MB batches plus overhead. */
const PROPERTIES = { 'message.max.bytes': '11000000' }

const DELETED_MS = 1500

/** One point on a scaling axis. */
interface Size {
  readonly name: string
  readonly partitions: number
  readonly connections: number
  /** Number of 1 KB records per batch. */
  readonly records: number
}

const SIZES: readonly Size[] = [
  ...[1, 10, 100, 1000].map((connections) => ({
    name: connections === 1 ? '1 connection' : `${connections} connections`,
    ...{ partitions: 10, connections, records: 1 },
  })),
  ...[1, 10, 100, 1000, 10_000].map((records) => ({
    name: records < 1000 ? `batches of ${records} KB` : `batches of ${records / 1000} MB`,
    ...{ partitions: 4, connections: 4, records },
  })),
  // These run last, because a broker with many partitions stops slowly.
  ...[10, 100, 1000, 10_000].map((partitions) => ({
    name: `${partitions} partitions`,
    ...{ partitions, connections: 10, records: 1 },
  })),
]

const idOf = ({ name }: Size): string => name.replaceAll(' ', '-')

async function createTopics({ port }: Contender, size: Size): Promise<void> {
  for (const [topic, count] of topicsOf(idOf(size), size.partitions)) {
    await createTopic(port, topic, count)
    // A partition's first batch opens its files.
    await load(port, 'each', topic, count)
  }
}

async function produce(broker: Contender, size: Size, seconds: number): Promise<number> {
  const { partitions, connections, records } = size
  const { cpuMicros } = await measured(broker, () =>
    load<Throughput>(broker.port, 'spread', idOf(size), seconds, partitions, connections, records),
  )
  return cpuMicros
}

/** Deletes the topic afterwards. Otherwise the kernel would flush gigabytes during later measurements. */
async function produceLargeBatches(
  broker: Contender,
  size: Size,
  { directory, seconds }: BenchmarkOptions,
): Promise<number> {
  await createTopics(broker, size)
  warmUpMemory(directory, seconds)
  const micros = await produce(broker, size, seconds)
  for (const [topic] of topicsOf(idOf(size), size.partitions)) await deleteTopic(broker.port, topic)
  // Wait for the delayed file deletion, which also uses CPU.
  await new Promise((resolve) => setTimeout(resolve, DELETED_MS))
  return micros
}

/** Measures CPU time per request in microseconds as partitions, connections and batch size grow. */
export const scale: Benchmark = async (options) => {
  const { directory, seconds, amount, starters } = options
  const running: Contender[] = []
  const sizes = SIZES.filter(({ name }) => amount(1, 0) === 1 || name.startsWith('10 '))
  try {
    for (const [index, start] of starters.entries()) {
      running.push(await start(join(directory, String(index)), PROPERTIES))
    }
    const small = { name: 'warm up', partitions: 10, connections: 10, records: 1 }
    for (const broker of running) await createTopics(broker, small)
    await warmUp(running, { amount, untilWarm: true }, (broker) => produce(broker, small, seconds))
    for (const size of sizes) {
      const isLarge = size.records > 1
      if (!isLarge) for (const broker of running) await createTopics(broker, size)
      await runRounds(running, options, async (broker) => ({
        [size.name]: await (isLarge
          ? produceLargeBatches(broker, size, options)
          : produce(broker, size, seconds)),
      }))
    }
  } finally {
    await Promise.all(running.map((each) => each.stop()))
  }
}
