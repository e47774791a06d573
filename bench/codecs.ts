import { join } from 'node:path'
import { COMPRESSION_NAMES, CompressionType } from '../src/protocol/records/index.js'
import { startBareServer } from './bare-servers.js'
import type { Benchmark, BenchmarkOptions } from './benchmark.js'
import type { Contender } from './brokers.js'
import { inTurns } from './in-turns.js'
import { load } from './load/load.js'
import { createTopic, deleteTopic } from './load/requests.js'
import type { Figures } from './report.js'
import { measured } from './traffic.js'

/** Bytes of a batch's records before they are compressed. */
const BATCH_BYTES = [
  ['16 KB', 16_000],
  ['100 KB', 100_000],
] as const
/** To which codec a topic changes each: what a producer has, and what the topic wants. */
const CHANGES = [
  [CompressionType.LZ4, CompressionType.GZIP],
  [CompressionType.GZIP, CompressionType.SNAPPY],
  [CompressionType.ZSTD, CompressionType.LZ4],
  [CompressionType.SNAPPY, CompressionType.ZSTD],
] as const

/** Has a broker ready for batches that it is to have in this compression. @returns what ends it */
type Prepare = (broker: Contender, topic: string, type: CompressionType) => Promise<() => unknown>

const withTopic: Prepare = async ({ port }, topic, type) => {
  const settings = { 'compression.type': COMPRESSION_NAMES[type] }
  await createTopic(port, topic, 4, 1, undefined, settings)
  return () => deleteTopic(port, topic)
}

/** One round: batches of each codec, for topics that keep it, and for topics that have another. */
async function measure(
  broker: Contender,
  prepare: Prepare,
  round: number,
  { seconds, amount, only }: BenchmarkOptions,
): Promise<Figures> {
  const figures: Record<string, number> = {}
  const { NONE, ...kept } = CompressionType
  const pairs = [...Object.values(kept).map((codec) => [codec, codec] as const), ...CHANGES]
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
      figures[`${name}: µs CPU a request`] = cpuMicros
    }
  }
  return figures
}

/** Producing compressed batches, which a broker looks into, and compresses anew where a topic wants it. */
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
    await inTurns(running, { ...options, untilWarm: true }, (broker, round) =>
      measure(broker, broker === bare ? withoutTopic : withTopic, round, options),
    )
  } finally {
    for (const broker of running) await broker.stop()
  }
}
