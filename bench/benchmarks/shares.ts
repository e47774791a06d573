import type { Benchmark } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import type { Throughput } from '../support/load/loads.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'
import { runBrokerRounds } from '../support/rounds.ts'

const PROPERTIES = { 'group.share.assignment.interval.ms': '0' }
const LOG_BYTES = 256 * 1024 * 1024

async function measure(broker: Contender, round: number, bytes: number): Promise<Figures> {
  const topic = `shared-${round}`
  await createTopic(broker.port, topic, 1)
  const records = await load<number>(broker.port, 'fill', topic, bytes, Date.now())
  const before = cpuSeconds(broker.pid)
  const { seconds, requests } = await load<Throughput>(broker.port, 'share', topic, records)
  const cpu = cpuSeconds(broker.pid) - before
  await deleteTopic(broker.port, topic)
  return {
    'records/s': records / seconds,
    'µs CPU per record': (cpu * 1e6) / records,
    'records per fetch': records / requests,
  }
}

/** Measures four share group members that acquire and accept the records of one partition. */
export const shares: Benchmark = (options) => {
  const bytes = options.amount(LOG_BYTES, 1024 * 1024)
  return runBrokerRounds(options, (broker, round) => measure(broker, round, bytes), PROPERTIES)
}
