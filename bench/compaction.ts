import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Benchmark } from './benchmark.js'
import type { Contender } from './brokers.js'
import { brokersInTurns } from './in-turns.js'
import { load } from './load/load.js'
import { configureTopic, createTopic, deleteTopic } from './load/requests.js'
import { SteadyProducer } from './load/steady-producer.js'
import { cpuSeconds, residentBytes } from './process-stats.js'
import type { Figures } from './report.js'

const BYTES = 1e9
const KEYS = 1_000_000
/** So that all but a tenth can be compacted. */
const SEGMENTS = 10
const POLL_MS = 50

/** Up to where a log is clean by what both brokers write down after a cleaning, 0 for never. */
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
    'until it is compacted, s': seconds,
    'until it is compacted, s CPU': cpu,
    'producers meanwhile, p50 ms': percentile(latencies, 0.5),
    'producers meanwhile, p99 ms': percentile(latencies, 0.99),
    'producers afterwards, p99 ms': percentile(floor, 0.99),
    'MB resident': resident / 1e6,
  }
}

/** A log of 1 GB with values of 100 bytes is compacted while others produce. */
export const compaction: Benchmark = (options) => {
  const bytes = options.amount(BYTES, 20e6)
  return brokersInTurns(
    { ...options, untilWarm: true },
    // A part of it is enough to warm both up.
    (broker, round, directory) =>
      measure(broker, directory, round, round <= 0 ? bytes / 4 : bytes, options.seconds),
    {
      'log.segment.bytes': String(bytes / SEGMENTS),
      // Neither is to wait before it looks at what there is to clean.
      'log.cleaner.backoff.ms': '100',
    },
  )
}
