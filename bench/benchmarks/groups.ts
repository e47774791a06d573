import { join } from 'node:path'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import { APACHE_KAFKA, type Contender } from '../support/brokers.ts'
import type { GroupCosts } from '../support/load/group-load.ts'
import { load } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { residentBytes } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'
import { runRounds } from '../support/rounds.ts'

const GROUPS = 1000
const MEMBERS = 3
/** Divides evenly among two or three members. */
const PARTITIONS = MEMBERS * (MEMBERS - 1)

/** Disable rebalance delays, so that only work is measured. */
const PROPERTIES = {
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.assignment.interval.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
}

/** Sizes of single groups whose members all join concurrently. */
const LARGE = { consumer: [500, 1000], streams: [500] } as const

type Part = (broker: Contender, round: number, options: BenchmarkOptions) => Promise<Figures>

const groupsOf =
  (protocol: 'classic' | 'consumer' | 'streams'): Part =>
  async (broker, round, { seconds, amount }) => {
    const topic = `groups-${protocol}-${round}`
    await createTopic(broker.port, topic, PARTITIONS)
    const numbers = [broker.pid, amount(GROUPS, 5), MEMBERS, seconds]
    const costs = await load<GroupCosts>(broker.port, protocol, topic, ...numbers)
    await deleteTopic(broker.port, topic)
    const figures: Record<string, number> = {}
    for (const [key, what] of [
      ['start', 'all members join'],
      ['leave', 'one member per group leaves'],
      ['join', 'one member per group joins'],
    ] as const) {
      figures[`${protocol}: ${what}, until stable, ms`] = costs[key].ms
      figures[`${protocol}: ${what}, ms CPU`] = costs[key].cpuMs
    }
    figures[`${protocol}: µs CPU per heartbeat`] = costs.heartbeatCpuMicros
    figures[`${protocol}: all members join, ms client CPU`] = costs.start.membersCpuMs
    return figures
  }

const largeGroupOf =
  (protocol: keyof typeof LARGE): Part =>
  async (broker, round, { seconds, amount }) => {
    const figures: Record<string, number> = {}
    for (const size of LARGE[protocol]) {
      const members = amount(size, 10)
      const topic = `large-${protocol}-${size}-${round}`
      await createTopic(broker.port, topic, 2 * members)
      const numbers = [broker.pid, members, 2 * members, seconds]
      const costs = await load<GroupCosts>(broker.port, `large-${protocol}`, topic, ...numbers)
      await deleteTopic(broker.port, topic)
      const name = `${protocol}, ${size} members`
      figures[`${name}: until stable, ms`] = costs.start.ms
      figures[`${name}: until stable, ms CPU`] = costs.start.cpuMs
      figures[`${name}: µs CPU per heartbeat`] = costs.heartbeatCpuMicros
    }
    return figures
  }

/** Keyed by the value of `--only`. */
const parts: Readonly<Record<string, Part>> = {
  classic: groupsOf('classic'),
  consumer: groupsOf('consumer'),
  streams: groupsOf('streams'),
  'large-consumer': largeGroupOf('consumer'),
  'large-streams': largeGroupOf('streams'),
}

/** Measures forming, rebalancing and heartbeats for 1,000 groups of three, then for large groups. */
export const groups: Benchmark = async (options) => {
  const { directory, starters, only } = options
  const chosen = only === undefined ? Object.values(parts) : [parts[only]]
  if (chosen.includes(undefined)) {
    throw new Error(`--only must be one of ${Object.keys(parts).join(', ')}`)
  }
  const running: Contender[] = []
  try {
    for (const [index, start] of starters.entries()) {
      running.push(await start(join(directory, String(index)), PROPERTIES))
    }
    // A round has little work for each protocol, so samsa too speeds up for more than a minute.
    const warmUp = { untilWarm: true, hasEqualWarmUp: true }
    await runRounds(running, { ...options, ...warmUp }, async (broker, round) => {
      const figures: Record<string, number> = {}
      for (const part of chosen) {
        try {
          Object.assign(figures, await part!(broker, round, options))
        } catch (error) {
          // Kafka sometimes responds with UNKNOWN_SERVER_ERROR while a large streams group forms.
          if (broker.name !== APACHE_KAFKA || !/heartbeat: -1 /.test(String(error))) throw error
          console.log(`${broker.name} has failed in round ${round}, which lacks those figures`)
        }
      }
      return { ...figures, 'MB resident': residentBytes(broker.pid) / 1e6 }
    })
  } finally {
    for (const broker of running) await broker.stop()
  }
}
