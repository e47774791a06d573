import { join } from 'node:path'
import { isBare, startBareLog } from '../support/baselines/start.ts'
import type { BenchmarkOptions } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import type { Throughput } from '../support/load/loads.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import type { Figures } from '../support/report.ts'
import type { Workload } from '../support/workloads.ts'
import { measured } from './traffic.ts'

const FETCHED_BYTES = 512 * 1024 * 1024
const TOPIC = 'fetched'
const WIDE_TOPIC = 'wide'
const WIDE_PARTITIONS = 50
const WIDE_PARTITION_BYTES = 2 * 1024 * 1024

/** Size of the log to fetch from. */
export const fetchedBytes = ({ amount }: BenchmarkOptions): number =>
  amount(FETCHED_BYTES, 4 * 1024 * 1024)

/** Creates a topic whose partitions each hold more than one fetch returns. */
async function createWide({ port }: Contender, bytesEach: number): Promise<void> {
  await createTopic(port, WIDE_TOPIC, WIDE_PARTITIONS)
  await load(port, 'fill-each', WIDE_TOPIC, WIDE_PARTITIONS, bytesEach)
}

async function catchUp(broker: Contender, seconds: number): Promise<Figures> {
  const { megabytesPerSecond, cpuMicros } = await measured(broker, async () => {
    const read = await load<Throughput>(
      broker.port,
      'catch-up',
      WIDE_TOPIC,
      WIDE_PARTITIONS,
      seconds,
    )
    return { ...read, requests: read.bytes / 1e6 }
  })
  return {
    '50 partitions per request, MB/s': megabytesPerSecond,
    '50 partitions per request, µs CPU per MB': cpuMicros,
  }
}

async function measure(
  broker: Contender,
  records: number,
  round: number,
  seconds: number,
): Promise<Figures> {
  const slices = await measured(broker, () => load(broker.port, 'fetch', TOPIC, records, seconds))

  const followed = `followed-${round}`
  if (!isBare(broker)) await createTopic(broker.port, followed, 1)
  let megabytes = 0
  const followers = await measured(broker, async () => {
    const read = await load<Throughput>(broker.port, 'follow', followed, seconds)
    megabytes = read.bytes / 1e6
    return { ...read, requests: megabytes }
  })
  if (!isBare(broker)) await deleteTopic(broker.port, followed)

  return {
    '1 MB fetches, MB/s': slices.megabytesPerSecond,
    '1 MB fetches, µs CPU per request': slices.cpuMicros,
    'ten tailing consumers, MB/s': followers.megabytesPerSecond,
    'ten tailing consumers, µs CPU per MB': followers.cpuMicros,
    ...(!isBare(broker) && (await catchUp(broker, seconds))),
  }
}

/** Measures reading from the page cache and tailing a producer with ten consumers. */
export const fetching: Workload = async (brokers, options) => {
  const { directory, seconds, amount } = options
  const fill = ({ port }: Contender): Promise<number> =>
    load(port, 'fill', TOPIC, fetchedBytes(options), Date.now())
  for (const broker of brokers) {
    await createTopic(broker.port, TOPIC, 1)
    await createWide(broker, amount(WIDE_PARTITION_BYTES, 1))
    await fill(broker)
  }
  const baseline = await startBareLog(join(directory, 'bare-log'))
  const records = await fill(baseline)
  return {
    baseline,
    measure: (broker, round) => measure(broker, records, round, seconds),
    close: () => baseline.stop(),
  }
}
