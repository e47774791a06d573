import { join } from 'node:path'
import { isBare, startBareLog } from './bare-servers.js'
import type { Benchmark, BenchmarkOptions } from './benchmark.js'
import type { Contender } from './brokers.js'
import { inTurns } from './in-turns.js'
import { load } from './load/load.js'
import type { Throughput } from './load/loads.js'
import { createTopic, deleteTopic } from './load/requests.js'
import type { Figures } from './report.js'
import { measured } from './traffic.js'

const FETCHED_BYTES = 512 * 1024 * 1024
const TOPIC = 'fetched'
/** Java compiles for so long. */
const WARM_UP_SECONDS = 10

/** How much is written to be fetched. */
export const fetchedBytes = ({ amount }: BenchmarkOptions): number =>
  amount(FETCHED_BYTES, 4 * 1024 * 1024)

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
    'slices of 1 MB, MB/s': slices.megabytesPerSecond,
    'slices of 1 MB, µs CPU a request': slices.cpuMicros,
    'ten followers, MB/s': followers.megabytesPerSecond,
    'ten followers, µs CPU a MB': followers.cpuMicros,
  }
}

/** Reading a log that is in the page cache, following a producer with ten consumers, and the floor below both. */
export const fetching: Benchmark = async (options) => {
  const { directory, seconds, amount, starters } = options
  const running: Contender[] = []
  const records = new Map<Contender, number>()
  try {
    for (const [index, start] of [...starters, startBareLog].entries()) {
      const broker = await start(join(directory, String(index)))
      running.push(broker)
      if (!isBare(broker)) await createTopic(broker.port, TOPIC, 1)
      records.set(broker, await load(broker.port, 'fill', TOPIC, fetchedBytes(options), Date.now()))
    }
    await inTurns(running, options, (broker, round) =>
      measure(
        broker,
        records.get(broker)!,
        round,
        round === 0 ? amount(WARM_UP_SECONDS, 0) : seconds,
      ),
    )
  } finally {
    for (const broker of running) await broker.stop()
  }
}
