import {
  buildBatch,
  CompressionType,
  HEADER_SIZE,
  LOG_OVERHEAD,
  updateChecksum,
} from '../../../src/protocol/records/index.ts'
import { CONNECTIONS, connectionsTo, saturate, type Throughput } from './loads.ts'
import { batchFrame } from './requests.ts'
import { firstPartitions, trackEndOffsets } from './verify.ts'

/** Number of distinct batches to rotate through, so that consecutive batches differ. */
const BATCHES = 8
const CITIES = ['Lisbon', 'Prague', 'Helsinki', 'Toronto', 'Osaka', 'Nairobi', 'Lima', 'Dhaka']
const KINDS = ['viewed', 'ordered', 'cancelled', 'paid', 'returned']

/** Returns a deterministic generator of integers in [0, below). */
function randomNumbers(seed: number): (below: number) => number {
  let state = seed
  return (below) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0
    return Math.floor((state / 2 ** 32) * below)
  }
}

/** Generates shop events of about 250 bytes, which compress to about a quarter of that. */
function* events(seed: number) {
  const random = randomNumbers(seed)
  for (let time = Date.now(); ; time += random(50)) {
    const customer = `customer-${random(100_000)}`
    const event = {
      id: Array.from({ length: 4 }, () => random(2 ** 32).toString(16)).join('-'),
      kind: KINDS[random(KINDS.length)],
      customer,
      time: new Date(time).toISOString(),
      item: { sku: `SKU-${random(5000)}`, price: random(100_000) / 100, currency: 'EUR' },
      shipTo: { city: CITIES[random(CITIES.length)], zip: String(10_000 + random(90_000)) },
    }
    yield { key: Buffer.from(customer), value: Buffer.from(JSON.stringify(event)), timestamp: time }
  }
}

/** Builds a compressed batch with about `bytes` of uncompressed records. */
function compressedBatch(compression: CompressionType, bytes: number, seed: number) {
  const records = []
  let size = 0
  for (const record of events(seed)) {
    records.push(record)
    size += record.key.length + record.value.length
    if (size >= bytes) break
  }
  const batch = buildBatch({ records, compression })
  return {
    batch: compression === CompressionType.ZSTD ? asStreamed(batch) : batch,
    size,
    count: records.length,
  }
}

/**
 * Rewrites the zstd frame header as the Java client writes it: without a content size, and with the 2 MiB
 * window of level 3.
 */
function asStreamed(batch: Buffer): Buffer {
  const descriptor = batch[HEADER_SIZE + 4]!
  const blocksAt = HEADER_SIZE + 5 + (1 << (descriptor >>> 6))
  const magic = batch.subarray(0, HEADER_SIZE + 4)
  const streamed = Buffer.concat([magic, Buffer.from([0, 11 << 3]), batch.subarray(blocksAt)])
  streamed.writeInt32BE(streamed.length - LOG_OVERHEAD, 8)
  updateChecksum(streamed, 0)
  return streamed
}

/**
 * Produces compressed batches with one partition and five in-flight requests per connection.
 *
 * @param bytes uncompressed size of a batch's records
 * @returns throughput in uncompressed bytes
 */
export async function compressedLoad(
  port: number,
  topic: string,
  seconds: number,
  compression: CompressionType,
  bytes: number,
): Promise<Throughput> {
  const batches = Array.from({ length: BATCHES }, (_, seed) =>
    compressedBatch(compression, bytes, seed),
  )
  const frames = Array.from({ length: CONNECTIONS }, (_, partition) =>
    batches.map(({ batch }) => batchFrame(topic, partition, batch)),
  )
  const verifyStored = await trackEndOffsets(firstPartitions(port, topic, CONNECTIONS))
  let records = 0
  let next = 0
  const result = await saturate(connectionsTo(port), 5, seconds, (index) => {
    records += batches[next % BATCHES]!.count
    return frames[index]![next++ % BATCHES]!
  })
  await verifyStored(records)
  const size = batches.reduce((sum, batch) => sum + batch.size, 0) / BATCHES
  return { ...result, bytes: result.requests * size }
}
