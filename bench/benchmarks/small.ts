import { isBare, startBareServer } from '../support/baselines/start.ts'
import type { Benchmark } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import type { ClosedLoop } from '../support/load/closed-loop.ts'
import { load } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'
import { runBrokerRounds } from '../support/rounds.ts'

const PARTITIONS = 4
const FEW = 16
const MANY = 100

export async function measureClosedLoop(
  broker: Contender,
  what: string,
  run: () => Promise<ClosedLoop>,
): Promise<Figures> {
  const before = cpuSeconds(broker.pid)
  const { requests, seconds, p99Micros } = await run()
  const cpu = cpuSeconds(broker.pid) - before
  return {
    [`${what}: requests/s`]: requests / seconds,
    [`${what}: µs CPU per request`]: (cpu * 1e6) / requests,
    [`${what}: p99 µs`]: p99Micros,
  }
}

async function measure(broker: Contender, round: number, seconds: number): Promise<Figures> {
  const topic = `small-${round}`
  const { port } = broker
  if (!isBare(broker)) await createTopic(port, topic, PARTITIONS)
  const records = (connections: number) =>
    measureClosedLoop(broker, `single records, ${connections} connections`, () =>
      load(port, 'single', topic, PARTITIONS, connections, seconds),
    )
  const figures = { ...(await records(FEW)), ...(await records(MANY)) }
  if (isBare(broker)) return figures
  const metadata = await measureClosedLoop(broker, `Metadata, ${FEW} connections`, () =>
    load(port, 'metadata', topic, FEW, seconds),
  )
  await deleteTopic(port, topic)
  return { ...figures, ...metadata }
}

/** Measures small requests from clients that wait for each response. */
export const small: Benchmark = (options) => {
  const { seconds, starters } = options
  const all = [...starters, startBareServer]
  return runBrokerRounds({ ...options, starters: all, untilWarm: true }, (broker, round) =>
    measure(broker, round, seconds),
  )
}
