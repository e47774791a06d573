import type { Benchmark } from '../support/benchmark.js'
import type { Contender } from '../support/brokers.js'
import { load } from '../support/load/load.js'
import { createTopic, deleteTopic } from '../support/load/requests.js'
import type { Commits } from '../support/load/transaction-load.js'
import { cpuSeconds } from '../support/process-stats.js'
import type { Figures } from '../support/report.js'
import { runBrokerRounds } from '../support/rounds.js'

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
