import { join } from 'node:path'
import { CreateTopicsRequest } from '../../src/protocol/schema/create-topics.js'
import { ageMetadataLog } from '../../test/support/storage/aged-metadata-log.js'
import { startBareListener } from '../support/baselines/start.js'
import type { Benchmark } from '../support/benchmark.js'
import type { Starter } from '../support/brokers.js'
import { call } from '../support/load/requests.js'
import { residentBytes } from '../support/process-stats.js'
import type { Figures } from '../support/report.js'

/** V8 releases startup garbage after a process has been idle for 8 s. */
const IDLE_MS = 15_000
/** The hours of metadata log that the default `metadata.max.retention.ms` retains. */
const RETAINED_HOURS = 7 * 24
const TOPICS = 1_000
/** A single start is too short to measure reliably. */
const STARTS_PER_ROUND = 4
const START = 'start to first Metadata, ms'
const STARTED = 'just started, MB resident'
const IDLE = 'idle, MB resident'

function createTopics(port: number, count: number): Promise<unknown> {
  const one = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const topics = Array.from({ length: count }, (_, index) => ({ name: `topic-${index}`, ...one }))
  return call(port, CreateTopicsRequest, 7, { topics, timeoutMs: 60_000, validateOnly: false })
}

async function memoryOf(pid: number, idleMs: number): Promise<Figures> {
  const started = residentBytes(pid) / 1e6
  await new Promise((resolve) => setTimeout(resolve, idleMs))
  return { [STARTED]: started, [IDLE]: residentBytes(pid) / 1e6 }
}

/** Measures restarts with the metadata log of a long uptime, and of 55 minutes since the last snapshot. */
async function startAged(starter: Starter, at: string, hours: number): Promise<Figures> {
  await (await starter(at)).stop()
  ageMetadataLog(join(at, 'data'), hours, 1024 * 1024)
  // This run writes the indexes and the snapshot.
  await (await starter(at)).stop()
  ageMetadataLog(join(at, 'data'), 55 / 60)
  const stopped = await starter(at)
  const resident = residentBytes(stopped.pid) / 1e6
  await stopped.stop('SIGKILL')
  const killed = await starter(at)
  await killed.stop()
  return {
    'start after a month of uptime, ms': stopped.startMs,
    'the same after kill -9, ms': killed.startMs,
    'after a month of uptime, MB resident': resident,
  }
}

/** Measures the time from launch to the first response: with an empty directory, 1,000 topics and an aged directory. */
export const start: Benchmark = async (options) => {
  const { directory, rounds, amount, report, starters, tunedKafka } = options
  // The last one is the baseline for any Node server.
  const timed = [...starters, ...(tunedKafka ? [tunedKafka] : []), startBareListener]
  const idleMs = amount(IDLE_MS, 0)
  for (let round = 0; round < rounds; round++) {
    for (let run = 0; run < amount(STARTS_PER_ROUND, 1); run++) {
      for (const [index, starter] of timed.entries()) {
        const { name, startMs, stop } = await starter(join(directory, `${index}-${round}-${run}`))
        report.add(name, { [START]: startMs })
        await stop()
      }
    }
    for (const [index, starter] of starters.entries()) {
      const at = join(directory, `${index}-${round}`)
      const empty = await starter(at)
      const memory = await memoryOf(empty.pid, idleMs)
      await createTopics(empty.port, amount(TOPICS, 10))
      await empty.stop()
      const full = await starter(at)
      report.add(full.name, {
        'start with 1,000 topics, ms': full.startMs,
        ...memory,
      })
      await full.stop()
      report.add(full.name, await startAged(starter, `${at}-aged`, amount(RETAINED_HOURS, 1)))
    }
    const bare = await startBareListener()
    report.add(bare.name, await memoryOf(bare.pid, idleMs))
    await bare.stop()
  }
}
