import { join } from 'node:path'
import type { Benchmark } from '../support/benchmark.ts'
import { load } from '../support/load/load.ts'
import { createTopic, leaderCount } from '../support/load/requests.ts'
import { openFiles, residentBytes } from '../support/process-stats.ts'

const TOPICS = 10
const PARTITIONS = 1000

async function timed(run: () => Promise<unknown>): Promise<number> {
  const startedNs = process.hrtime.bigint()
  await run()
  return Number(process.hrtime.bigint() - startedNs) / 1e6
}

/** Measures creating and writing to 10,000 partitions, then restarting with them. */
export const manyPartitions: Benchmark = async ({ directory, amount, report, starters }) => {
  const partitions = amount(PARTITIONS, 10)
  const topics = Array.from({ length: amount(TOPICS, 1) }, (_, index) => `many-${index}`)
  for (const [index, start] of starters.entries()) {
    const at = join(directory, String(index))
    let broker = await start(at)
    const createMs = await timed(async () => {
      for (const topic of topics) await createTopic(broker.port, topic, partitions)
    })
    const createdBytes = residentBytes(broker.pid)
    const writeMs = await timed(async () => {
      for (const topic of topics) await load(broker.port, 'each', topic, partitions)
    })
    const { name } = broker
    const figures = {
      'create 10,000 partitions, ms': createMs,
      'MB resident after creation': createdBytes / 1e6,
      'one batch per partition, ms': writeMs,
      'open files': openFiles(broker.pid),
      'MB resident after writing': residentBytes(broker.pid) / 1e6,
    }
    const stopMs = await timed(() => broker.stop())
    broker = await start(at)
    const startMs = broker.startMs
    const leadMs = await timed(async () => {
      for (const topic of topics) {
        while ((await leaderCount(broker.port, topic)) < partitions) {
          await new Promise((resolve) => setTimeout(resolve, 10))
        }
      }
    })
    report.add(name, {
      ...figures,
      'stop, ms': stopMs,
      'restart until all partitions have a leader, ms': startMs + leadMs,
      'MB resident after restart': residentBytes(broker.pid) / 1e6,
    })
    await broker.stop()
  }
}
