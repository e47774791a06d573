import type { Benchmark } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import type { Commits } from '../support/load/transaction-load.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'
import { runBrokerRounds } from '../support/rounds.ts'

const PRODUCERS = 20

async function measure(broker: Contender, round: number, seconds: number): Promise<Figures> {
  const topic = `committed-${round}`
  await createTopic(broker.port, topic, PRODUCERS)
  const before = cpuSeconds(broker.pid)
  const run = await load<Commits>(broker.port, 'transactions', topic, PRODUCERS, seconds)
  const cpu = cpuSeconds(broker.pid) - before
  await deleteTopic(broker.port, topic)
  return {
    'commits/s': run.commits / run.seconds,
    'µs CPU per commit': (cpu * 1e6) / run.commits,
  }
}

/** Measures twenty producers that commit transactions of ten records. */
export const transactions: Benchmark = (options) =>
  runBrokerRounds({ ...options, untilWarm: true }, (broker, round) =>
    measure(broker, round, options.seconds),
  )
