import { join } from 'node:path'
import { isBare, startBareServer } from '../support/baselines/start.ts'
import type { Benchmark } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { runRounds } from '../support/rounds.ts'
import { warmUpMemory } from '../support/warm-up-memory.ts'
import { measured } from './traffic.ts'

const PARTITIONS = 4

/** The number of 1 KB records per batch, and acks. */
const LOADS: Readonly<Record<string, readonly [number, number]>> = {
  '16 KB, acks=1': [16, 1],
  '16 KB, acks=all': [16, -1],
  '1 MB, acks=all': [960, -1],
}

/** Measures maximum produce throughput with small and large batches. */
export const produce: Benchmark = async (options) => {
  const { directory, seconds, amount, starters, only = '' } = options
  const loads = Object.entries(LOADS).filter(([name]) => name.startsWith(only))
  if (loads.length === 0) {
    throw new Error(`--only must be a prefix of one of ${Object.keys(LOADS).join('; ')}`)
  }
  const running: Contender[] = []
  try {
    for (const [index, start] of [...starters, startBareServer].entries()) {
      running.push(await start(join(directory, String(index))))
    }
    await runRounds(running, { ...options, untilWarm: true }, async (broker, round) => {
      const figures: Record<string, number> = {}
      for (const [name, [records, acks]] of loads) {
        const topic = `produced-${round}-${records}-${acks}`
        if (!isBare(broker)) await createTopic(broker.port, topic, PARTITIONS)
        warmUpMemory(directory, amount(seconds, 0))
        const { megabytesPerSecond, cpuMicros, loadCpuMicros } = await measured(broker, () =>
          load(broker.port, 'produce', topic, seconds, records, acks),
        )
        if (!isBare(broker)) await deleteTopic(broker.port, topic)
        figures[`${name}: MB/s`] = megabytesPerSecond
        figures[`${name}: µs CPU per request`] = cpuMicros
        figures[`${name}: load generator µs CPU per request`] = loadCpuMicros
      }
      return figures
    })
  } finally {
    for (const broker of running) await broker.stop()
  }
}
