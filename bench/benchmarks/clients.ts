import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { spawnTool } from '../../test/support/apache-kafka/apache-kafka.ts'
import { killOnExit } from '../support/children.ts'
import { load } from '../support/load/load.ts'
import { RECORD_BYTES, type Throughput } from '../support/load/loads.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { firstPartitions, trackEndOffsets } from '../support/load/verify.ts'
import type { Workload } from '../support/workloads.ts'
import { measured } from './traffic.ts'

const PARTITIONS = 4
const KAFKAJS_RECORDS = 200_000
const JAVA_RECORDS = 500_000

/** Runs `kafka-producer-perf-test` with the producer's and the JVM's defaults. */
async function producerPerfTest(port: number, topic: string, records: number): Promise<Throughput> {
  const args = [
    ...['--bootstrap-server', `127.0.0.1:${port}`, '--topic', topic, '--throughput', '-1'],
    ...['--num-records', String(records), '--record-size', String(RECORD_BYTES)],
  ]
  const child = spawnTool('producer-perf-test', args, [])
  killOnExit(child)
  const [stdout, stderr] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ])
  const perSecond = new RegExp(`^${records} records sent, ([\\d.]+) .*99\\.9th`, 'm').exec(
    stdout,
  )?.[1]
  if (perSecond === undefined) throw new Error(`kafka-producer-perf-test failed: ${stderr}`)
  return { requests: records, bytes: records * RECORD_BYTES, seconds: records / Number(perSecond) }
}

/** Measures real clients, which use more CPU than the broker. Smoke tests skip the one that needs Java. */
export const realClients: Workload = (_, options) => {
  const records = options.amount(KAFKAJS_RECORDS, 1000)
  const javaRecords = options.amount(JAVA_RECORDS, 0)
  return {
    measure: async (broker, round) => {
      const { port } = broker
      const topic = `clients-${round}`
      const figures: Record<string, number> = {}
      const add = async (label: string, run: () => Promise<Throughput>): Promise<void> => {
        const { megabytesPerSecond, cpuMicros } = await measured(broker, run)
        figures[`${label}: MB/s`] = megabytesPerSecond
        figures[`${label}: µs broker CPU per record`] = cpuMicros
      }
      await createTopic(port, topic, PARTITIONS)
      const verifyStored = await trackEndOffsets(firstPartitions(port, topic, PARTITIONS))
      await add('kafkajs producer', () => load(port, 'kafkajs-produce', topic, records))
      await add('kafkajs consumer', () => load(port, 'kafkajs-consume', topic, records))
      if (javaRecords > 0) {
        await add('kafka-producer-perf-test', () => producerPerfTest(port, topic, javaRecords))
      }
      await verifyStored(records + javaRecords)
      await deleteTopic(port, topic)
      return figures
    },
  }
}
