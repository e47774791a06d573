import { spawnSync } from 'node:child_process'
import { type BacklogReader, JavaConsumer, readWithKcat } from '../support/backlog-consumers.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import { RECORD_BYTES, RECORDS_PER_BATCH } from '../support/load/loads.ts'
import { createTopic } from '../support/load/requests.ts'
import type { Figures } from '../support/report.ts'
import type { Workload } from '../support/workloads.ts'
import { fetchedBytes } from './fetch.ts'
import { measured } from './traffic.ts'

const TOPIC = 'backlog'
const PARTITIONS = 4

/** Measures real consumers that read a backlog. Smoke tests skip the one that needs Java. */
export const backlog: Workload = async (brokers, options) => {
  if (spawnSync('kcat', ['-V']).error) throw new Error('The backlog benchmark needs kcat')
  let records = 0
  for (const { port } of brokers) {
    await createTopic(port, TOPIC, PARTITIONS)
    const bytesEach = fetchedBytes(options) / PARTITIONS
    const batches = await load<number>(port, 'fill-each', TOPIC, PARTITIONS, bytesEach)
    records = batches * RECORDS_PER_BATCH
  }

  const repeat = async (broker: Contender, name: string, read: BacklogReader): Promise<Figures> => {
    const { megabytesPerSecond, cpuMicros } = await measured(broker, async () => {
      let bytes = 0
      let seconds = 0
      do {
        seconds += records / (await read(broker.port, TOPIC, records))
        bytes += records * RECORD_BYTES
      } while (seconds < options.amount(options.seconds, 0))
      return { bytes, seconds, requests: bytes / 1e6 }
    })
    return {
      [`backlog, ${name}: MB/s`]: megabytesPerSecond,
      [`backlog, ${name}: µs broker CPU per MB`]: cpuMicros,
    }
  }
  const java = options.amount(1, 0) > 0 ? new JavaConsumer() : undefined
  return {
    measure: async (broker) => ({
      ...(await repeat(broker, 'kcat', readWithKcat)),
      ...(java && (await repeat(broker, 'Java consumer', java.read))),
    }),
    close: () => java?.close(),
  }
}
