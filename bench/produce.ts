import { join } from 'node:path'
import { isBare, startBareServer, startCheckingServer } from './bare-servers.js'
import type { Benchmark } from './benchmark.js'
import type { Contender } from './brokers.js'
import { inTurns } from './in-turns.js'
import { load } from './load/load.js'
import { createTopic, deleteTopic } from './load/requests.js'
import { measured } from './traffic.js'
import { warmUpMemory } from './warm-up-memory.js'

const PARTITIONS = 4

/** Records of 1 KB in a batch, and acks. */
const LOADS: Readonly<Record<string, readonly [number, number]>> = {
  '16 KB, acks=1': [16, 1],
  '16 KB, acks=all': [16, -1],
  '1 MB, acks=all': [960, -1],
}

/** Small and large batches, as many as each broker takes, and the floor below them. */
export const produce: Benchmark = async (options) => {
  const { directory, seconds, amount, starters, only = '' } = options
  const loads = Object.entries(LOADS).filter(([name]) => name.startsWith(only))
  if (loads.length === 0) {
    throw new Error(`--only takes the beginning of one of ${Object.keys(LOADS).join('; ')}`)
  }
  const running: Contender[] = []
  try {
    for (const [index, start] of [...starters, startBareServer, startCheckingServer].entries()) {
      running.push(await start(join(directory, String(index))))
    }
    await inTurns(running, { ...options, untilWarm: true }, async (broker, round) => {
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
        figures[`${name}: µs CPU a request`] = cpuMicros
        figures[`${name}: the same in the load generator`] = loadCpuMicros
      }
      return figures
    })
  } finally {
    for (const broker of running) await broker.stop()
  }
}
