import { join } from 'node:path'
import { COMPRESSION_NAMES, CompressionType } from '../../src/protocol/records/index.ts'
import { startBareServer } from '../support/baselines/start.ts'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import type { Contender } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import type { Figures } from '../support/report.ts'
import { runRounds } from '../support/rounds.ts'
import { measured } from './traffic.ts'

/** Uncompressed size of a batch's records. */
const BATCH_BYTES = [
  ['16 KB', 16_000],
  ['100 KB', 100_000],
] as const
/** Recompression cases: the producer's codec and the topic's codec. */
const RECOMPRESSIONS = [
  [CompressionType.LZ4, CompressionType.GZIP],
  [CompressionType.GZIP, CompressionType.SNAPPY],
  [CompressionType.ZSTD, CompressionType.LZ4],
  [CompressionType.SNAPPY, CompressionType.ZSTD],
] as const

/** Prepares a broker to store batches with this compression, and returns a cleanup function. */
type Prepare = (broker: Contender, topic: string, type: CompressionType) => Promise<() => unknown>

const withTopic: Prepare = async ({ port }, topic, type) => {
  const settings = { 'compression.type': COMPRESSION_NAMES[type] }
  await createTopic(port, topic, 4, 1, undefined, settings)
  return () => deleteTopic(port, topic)
}

/** Runs one round for each codec, with and without recompression. */
async function measure(
  broker: Contender,
  prepare: Prepare,
  round: number,
  { seconds, amount, only }: BenchmarkOptions,
): Promise<Figures> {
  const figures: Record<string, number> = {}
  const { NONE, ...kept } = CompressionType
  const pairs = [...Object.values(kept).map((codec) => [codec, codec] as const), ...RECOMPRESSIONS]
  for (const [given, wanted] of pairs) {
    if (only !== undefined && only !== COMPRESSION_NAMES[given]) continue
    const from = COMPRESSION_NAMES[given]
    const to = COMPRESSION_NAMES[wanted]
    for (const [size, bytes] of BATCH_BYTES.slice(0, amount(BATCH_BYTES.length, 1))) {
      const topic = `${from}-${to}-${bytes}-${round}`
      const end = await prepare(broker, topic, wanted)
      const { megabytesPerSecond, cpuMicros } = await measured(broker, () =>
        load(broker.port, 'compressed', topic, seconds, given, bytes),
      )
      await end()
      const name = `${given === wanted ? from : `${from} to ${to}`}, ${size}`
      figures[`${name}: MB/s`] = megabytesPerSecond
      figures[`${name}: µs CPU per request`] = cpuMicros
    }
  }
  return figures
}

/** Measures producing compressed batches, which the broker validates and may recompress. */
export const codecs: Benchmark = async (options) => {
  const { directory, starters } = options
  const running: Contender[] = []
  try {
    for (const [index, start] of starters.entries()) {
      running.push(await start(join(directory, String(index))))
    }
    const bare = await startBareServer(join(directory, 'bare'))
    running.push(bare)
    const withoutTopic: Prepare = async (_, __, type) => {
      bare.compressAs(type)
      return () => {}
    }
    await runRounds(running, { ...options, untilWarm: true }, (broker, round) =>
      measure(broker, broker === bare ? withoutTopic : withTopic, round, options),
    )
  } finally {
    for (const broker of running) await broker.stop()
  }
}
