import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Benchmark } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import { configureTopic, createTopic, deleteTopic } from '../support/load/requests.ts'
import { SteadyProducer } from '../support/load/steady-producer.ts'
import { cpuSeconds, residentBytes } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'
import { runBrokerRounds } from '../support/rounds.ts'

const BYTES = 1e9
const KEYS = 1_000_000
/** Only the active segment, a tenth of the log, cannot be compacted. */
const SEGMENTS = 10
const POLL_MS = 50

/** Returns the offset in the cleaner checkpoint, or 0 if the log has never been cleaned. */
function cleanedTo(directory: string, topic: string): number {
  const file = join(directory, 'cleaner-offset-checkpoint')
  if (!existsSync(file)) return 0
  const line = readFileSync(file, 'utf8')
    .split('\n')
    .find((each) => each.startsWith(`${topic} 0 `))
  return Number(line?.split(' ')[2] ?? 0)
}

/** Waits until a log has been cleaned for the first time. */
export async function untilCompacted(directory: string, topic: string): Promise<void> {
  while (cleanedTo(directory, topic) === 0) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
}

const percentile = (sorted: readonly number[], share: number): number =>
  sorted[Math.floor(sorted.length * share)]!

async function measure(
  broker: Contender,
  directory: string,
  round: number,
  bytes: number,
  quietSeconds: number,
): Promise<Figures> {
  const { port, pid } = broker
  const [topic, other] = [`compacted-${round}`, `beside-${round}`]
  await createTopic(port, topic, 1)
  await createTopic(port, other, 1)
  await load(port, 'fill-keyed', topic, bytes, KEYS)

  const producer = await SteadyProducer.start(port, other)
  const cpuBefore = cpuSeconds(pid)
  const startedMs = performance.now()
  await configureTopic(port, topic, 'cleanup.policy', 'compact')
  let resident = 0
  while (cleanedTo(join(directory, 'data'), topic) === 0) {
    resident = Math.max(resident, residentBytes(pid))
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
  const seconds = (performance.now() - startedMs) / 1000
  const cpu = cpuSeconds(pid) - cpuBefore
  const latencies = await producer.stop()
  const undisturbed = await SteadyProducer.start(port, other)
  await new Promise((resolve) => setTimeout(resolve, quietSeconds * 1000))
  const floor = await undisturbed.stop()
  await deleteTopic(port, topic)
  await deleteTopic(port, other)
  return {
    'compaction time, s': seconds,
    'compaction time, s CPU': cpu,
    'produce latency during compaction, p50 ms': percentile(latencies, 0.5),
    'produce latency during compaction, p99 ms': percentile(latencies, 0.99),
    'produce latency afterwards, p99 ms': percentile(floor, 0.99),
    'MB resident': resident / 1e6,
  }
}

/** Measures compacting a 1 GB log of 100-byte values while a producer writes to another topic. */
export const compaction: Benchmark = (options) => {
  const bytes = options.amount(BYTES, 20e6)
  return runBrokerRounds(
    { ...options, untilWarm: true },
    // A smaller log is enough for warm-up.
    (broker, round, directory) =>
      measure(broker, directory, round, round <= 0 ? bytes / 4 : bytes, options.seconds),
    {
      'log.segment.bytes': String(bytes / SEGMENTS),
      // Keep the cleaner's backoff out of the measurement.
      'log.cleaner.backoff.ms': '100',
    },
  )
}
