import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import type { Throughput } from '../support/load/loads.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'
import { runBrokerRounds } from '../support/rounds.ts'

const RATE_PER_SECOND = 500
const MEGABYTE = 1e6

export async function measured(
  broker: Contender,
  run: () => Promise<Throughput>,
): Promise<{ megabytesPerSecond: number; cpuMicros: number; loadCpuMicros: number }> {
  const before = cpuSeconds(broker.pid)
  const { bytes, seconds, requests, ownCpuMicros = Number.NaN } = await run()
  const cpu = cpuSeconds(broker.pid) - before
  return {
    megabytesPerSecond: bytes / MEGABYTE / seconds,
    cpuMicros: (cpu * 1e6) / requests,
    loadCpuMicros: ownCpuMicros / requests,
  }
}

async function measure(
  broker: Contender,
  round: number,
  { seconds }: BenchmarkOptions,
): Promise<Figures> {
  const timed = `timed-${round}`
  await createTopic(broker.port, timed, 1)
  const latencies = await load<number[]>(broker.port, 'latency', timed, RATE_PER_SECOND, seconds)
  await deleteTopic(broker.port, timed)

  return {
    'produce to fetch, p50 µs': latencies[Math.floor(latencies.length * 0.5)]!,
    'produce to fetch, p99 µs': latencies[Math.floor(latencies.length * 0.99)]!,
  }
}

/** Measures end-to-end latency from producer to consumer. */
export const traffic: Benchmark = (options) =>
  runBrokerRounds(options, (broker, round) => measure(broker, round, options))
