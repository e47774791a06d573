import { isBare, startBareServer, startCheckingServer } from './bare-servers.js'
import type { Benchmark } from './benchmark.js'
import type { Contender } from './brokers.js'
import { brokersInTurns } from './in-turns.js'
import type { ClosedLoop } from './load/closed-loop.js'
import { load } from './load/load.js'
import { createTopic, deleteTopic } from './load/requests.js'
import { cpuSeconds } from './process-stats.js'
import type { Figures } from './report.js'

const PARTITIONS = 4
const FEW = 16
const MANY = 100

async function measured(
  broker: Contender,
  what: string,
  run: () => Promise<ClosedLoop>,
): Promise<Figures> {
  const before = cpuSeconds(broker.pid)
  const { requests, seconds, p99Micros } = await run()
  const cpu = cpuSeconds(broker.pid) - before
  return {
    [`${what}: requests/s`]: requests / seconds,
    [`${what}: µs CPU a request`]: (cpu * 1e6) / requests,
    [`${what}: p99 µs`]: p99Micros,
  }
}

async function measure(broker: Contender, round: number, seconds: number): Promise<Figures> {
  const topic = `small-${round}`
  const { port } = broker
  if (!isBare(broker)) await createTopic(port, topic, PARTITIONS)
  const records = (connections: number) =>
    measured(broker, `a record, ${connections} connections`, () =>
      load(port, 'single', topic, PARTITIONS, connections, seconds),
    )
  const figures = { ...(await records(FEW)), ...(await records(MANY)) }
  if (isBare(broker)) return figures
  const metadata = await measured(broker, `Metadata, ${FEW} connections`, () =>
    load(port, 'metadata', topic, FEW, seconds),
  )
  await deleteTopic(port, topic)
  return { ...figures, ...metadata }
}

/** Requests that carry next to nothing, from clients that wait for each answer, and the floor below them. */
export const small: Benchmark = (options) => {
  const { seconds, starters } = options
  const all = [...starters, startBareServer, startCheckingServer]
  return brokersInTurns({ ...options, starters: all, untilWarm: true }, (broker, round) =>
    measure(broker, round, seconds),
  )
}
