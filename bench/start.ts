import { join } from 'node:path'
import { CreateTopicsRequest } from '../src/protocol/schema/create-topics.js'
import { startBareListener } from './bare-servers.js'
import type { Benchmark } from './benchmark.js'
import { ask } from './load/requests.js'
import { residentBytes } from './process-stats.js'
import type { Figures } from './report.js'

/** V8 gives back what a start has left when a process has been quiet for 8 s. */
const IDLE_MS = 15_000
const TOPICS = 1_000
/** A single start of a tenth of a second says more of the machine's moment than of the program. */
const STARTS_A_ROUND = 4
const START = 'start to first Metadata, ms'
const STARTED = 'just started, MB resident'
const IDLE = 'idle, MB resident'

function createTopics(port: number, count: number): Promise<unknown> {
  const one = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const topics = Array.from({ length: count }, (_, index) => ({ name: `topic-${index}`, ...one }))
  return ask(port, CreateTopicsRequest, 7, { topics, timeoutMs: 60_000, validateOnly: false })
}

async function memoryOf(pid: number, idleMs: number): Promise<Figures> {
  const started = residentBytes(pid) / 1e6
  await new Promise((resolve) => setTimeout(resolve, idleMs))
  return { [STARTED]: started, [IDLE]: residentBytes(pid) / 1e6 }
}

/** From a cold process to the first answer, in an empty directory and in one with 1,000 topics. */
export const start: Benchmark = async (options) => {
  const { directory, rounds, amount, report, starters, tunedKafka } = options
  // The last is what a start takes at the least with Node.
  const timed = [...starters, ...(tunedKafka ? [tunedKafka] : []), startBareListener]
  const idleMs = amount(IDLE_MS, 0)
  for (let round = 0; round < rounds; round++) {
    for (let turn = 0; turn < amount(STARTS_A_ROUND, 1); turn++) {
      for (const [index, starter] of timed.entries()) {
        const { name, startMs, stop } = await starter(join(directory, `${index}-${round}-${turn}`))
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
        'the same with 1,000 topics, ms': full.startMs,
        ...memory,
      })
      await full.stop()
    }
    const bare = await startBareListener()
    report.add(bare.name, await memoryOf(bare.pid, idleMs))
    await bare.stop()
  }
}
