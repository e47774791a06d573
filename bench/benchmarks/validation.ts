import { join } from 'node:path'
import { buildBatch, CompressionType } from '../../src/protocol/records/index.ts'
import { framed } from '../../src/tools/schema-registry/decoding/framing.ts'
import { freePorts } from '../../test/support/ports.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { CONNECTIONS, connectionsTo, saturate } from '../support/load/loads.ts'
import { batchFrame, createTopic, deleteTopic } from '../support/load/requests.ts'
import { firstPartitions, trackEndOffsets } from '../support/load/verify.ts'
import { cpuSeconds } from '../support/process-stats.ts'
import { RegistryBroker } from '../support/registry-broker.ts'
import type { Figures } from '../support/report.ts'
import { runRounds } from '../support/rounds.ts'

/** Each batch has 16 KB of values. */
const LOADS = [
  { name: '16 records', count: 16, compression: CompressionType.NONE },
  { name: '160 records', count: 160, compression: CompressionType.NONE },
  { name: '160 records, lz4', count: 160, compression: CompressionType.LZ4 },
] as const
const BATCH_BYTES = 16_000
const IN_FLIGHT = 5
/** The id of the only schema. */
const SCHEMA_ID = 1

const VARIANTS = [
  { name: 'id check', isValidated: true },
  { name: 'no validation', isValidated: false },
] as const

/** Measures the CPU time per produced batch with and without the schema id check, on one broker. */
export const validation: Benchmark = async (options) => {
  const port = (await freePorts(1))[0]!
  const broker = await RegistryBroker.start([
    ...['--port', `${port}`, '--data-dir', join(options.directory, 'data')],
    '--schema-registry=0',
  ])
  const measure = async (isValidated: boolean, round: number): Promise<Figures> => {
    const figures: Record<string, number> = {}
    for (const [index, { name, count, compression }] of LOADS.entries()) {
      const topic = `validation-${isValidated}-${index}-${round}`
      await broker.register(`${topic}-value`, '"bytes"')
      await createTopic(port, topic, CONNECTIONS, 1, undefined, {
        'confluent.value.schema.validation': String(isValidated),
        'file.delete.delay.ms': '0',
      })
      const value = framed(SCHEMA_ID, Buffer.alloc(BATCH_BYTES / count, 'samsa '))
      const records = Array.from({ length: count }, () => ({ value }))
      const batch = buildBatch({ records, compression, timestamp: Date.now() })
      const ports = connectionsTo(port)
      const frames = ports.map((_, partition) => batchFrame(topic, partition, batch))
      const verifyStored = await trackEndOffsets(firstPartitions(port, topic, CONNECTIONS))
      const before = cpuSeconds(broker.pid)
      const { requests } = await saturate(ports, IN_FLIGHT, options.seconds, (at) => frames[at]!)
      figures[`${name}: µs CPU per batch`] = ((cpuSeconds(broker.pid) - before) * 1e6) / requests
      await verifyStored(requests * count)
      await deleteTopic(port, topic)
    }
    return figures
  }
  try {
    await runRounds(VARIANTS, options, ({ isValidated }, round) => measure(isValidated, round))
  } finally {
    await broker.stop()
  }
}
