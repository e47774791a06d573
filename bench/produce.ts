import { closeSync, openSync, unlinkSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { isBare, startBareServer, startCheckingServer } from './bare-servers.js'
import type { Benchmark } from './benchmark.js'
import type { Contender } from './brokers.js'
import { inTurns } from './in-turns.js'
import { load } from './load/load.js'
import { createTopic, deleteTopic } from './load/requests.js'
import { measured } from './traffic.js'

/** For each load: Java's compiler needs some time. */
const WARM_UP_SECONDS = 5
const PARTITIONS = 4
/** More than anybody writes here. */
const WRITTEN_MEGABYTES_A_SECOND = 1000

/** Records of 1 KB in a batch, and acks. */
const LOADS: Readonly<Record<string, readonly [number, number]>> = {
  '16 KB, acks=1': [16, 1],
  '16 KB, acks=all': [16, -1],
  '1 MB, acks=all': [960, -1],
}

/**
 * Writes so much and deletes it. A virtual machine may have given memory back that was free for some
 * seconds, and whoever writes first then pays for it: up to a millisecond of processor time a megabyte.
 */
function warmUpMemory(directory: string, megabytes: number): void {
  const path = join(directory, 'warm-up')
  const file = openSync(path, 'w')
  const bytes = Buffer.alloc(1024 * 1024)
  for (let written = 0; written < megabytes; written++) writeSync(file, bytes)
  closeSync(file)
  unlinkSync(path)
}

/** Small and large batches, as many as each broker takes, and the floor below them. */
export const produce: Benchmark = async (options) => {
  const { directory, seconds, amount, starters } = options
  const warmUpSeconds = amount(WARM_UP_SECONDS, 0)
  const running: Contender[] = []
  try {
    for (const [index, start] of [...starters, startBareServer, startCheckingServer].entries()) {
      running.push(await start(join(directory, String(index))))
    }
    await inTurns(running, options, async (broker, round) => {
      const figures: Record<string, number> = {}
      for (const [name, [records, acks]] of Object.entries(LOADS)) {
        const topic = `produced-${round}-${records}-${acks}`
        if (!isBare(broker)) await createTopic(broker.port, topic, PARTITIONS)
        warmUpMemory(directory, amount(WRITTEN_MEGABYTES_A_SECOND * seconds, 1))
        const duration = round === 0 ? Math.max(seconds, warmUpSeconds) : seconds
        const { megabytesPerSecond, cpuMicros, loadCpuMicros } = await measured(broker, () =>
          load(broker.port, 'produce', topic, duration, records, acks),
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
