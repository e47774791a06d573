import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { CreateTopicsRequest } from '../../src/protocol/schema/create-topics.ts'
import { ageMetadataLog } from '../../test/support/storage/aged-metadata-log.ts'
import type { Benchmark } from '../support/benchmark.ts'
import type { Starter } from '../support/brokers.ts'
import { call } from '../support/load/requests.ts'
import { residentBytes } from '../support/process-stats.ts'
import type { Figures } from '../support/report.ts'

/** V8 releases startup garbage after a process has been idle for 8 s. */
const IDLE_MS = 15_000
/** The hours of metadata log that the default `metadata.max.retention.ms` retains. */
const RETAINED_HOURS = 7 * 24
const TOPICS = 1_000

function createTopics(port: number, count: number): Promise<unknown> {
  const one = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const topics = Array.from({ length: count }, (_, index) => ({ name: `topic-${index}`, ...one }))
  return call(port, CreateTopicsRequest, 7, { topics, timeoutMs: 60_000, validateOnly: false })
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

/** Measures idle memory, and restarts with 1,000 topics and with an aged directory. */
export const restart: Benchmark = async ({ directory, rounds, amount, report, starters }) => {
  for (let round = 0; round < rounds; round++) {
    for (const [index, starter] of starters.entries()) {
      const at = join(directory, `${index}-${round}`)
      const empty = await starter(at)
      await sleep(amount(IDLE_MS, 0))
      report.add(empty.name, { 'idle, MB resident': residentBytes(empty.pid) / 1e6 })
      await createTopics(empty.port, amount(TOPICS, 10))
      await empty.stop()
      const full = await starter(at)
      report.add(full.name, { 'start with 1,000 topics, ms': full.startMs })
      await full.stop()
      report.add(full.name, await startAged(starter, `${at}-aged`, amount(RETAINED_HOURS, 1)))
    }
  }
}
