import { buildBatch } from '../../../src/protocol/records/index.ts'
import { FETCH_BYTES, RECORD_BYTES, RECORDS_PER_BATCH, type Throughput } from './loads.ts'
import { RawConnection } from './raw-connection.ts'
import { batchFrame, endOfFetched, fetchFrame, produceFrame } from './requests.ts'
import { firstPartitions, trackEndOffsets } from './verify.ts'

const IN_FLIGHT = 5
const KEYED_VALUE_BYTES = 100
/** Fills the Java producer's default batch size of 16 KB. */
const KEYED_RECORDS_PER_BATCH = 130
/** Batches per second of record timestamps. */
export const BATCHES_PER_SECOND = 1000

/** Sends `count` pipelined frames on one connection, and verifies that their records are stored. */
async function sendAll(
  { port, topic, partitions = 1 }: { port: number; topic: string; partitions?: number },
  recordsPerFrame: number,
  count: number,
  frameAt: (index: number) => Buffer,
): Promise<void> {
  const verifyStored = await trackEndOffsets(firstPartitions(port, topic, partitions))
  let sent = 0
  let completed = 0
  const { promise: finished, resolve: done } = Promise.withResolvers<void>()
  const connection: RawConnection = await RawConnection.open(port, () => {
    if (++completed === count) done()
    else if (sent < count) connection.send(frameAt(sent++))
  })
  while (sent < Math.min(IN_FLIGHT, count)) connection.send(frameAt(sent++))
  await finished
  connection.close()
  await verifyStored(count * recordsPerFrame)
}

/**
 * Writes about `bytes` to partition 0 and returns the record count. Timestamps start at `firstMs` and advance
 * by one second every {@link BATCHES_PER_SECOND} batches.
 */
export async function fill(
  port: number,
  topic: string,
  bytes: number,
  firstMs: number,
): Promise<number> {
  const frameOf = (second: number): Buffer =>
    produceFrame(topic, 0, RECORDS_PER_BATCH, RECORD_BYTES, {
      timestamp: firstMs + second * 1000,
    })
  let frame = frameOf(0)
  const batches = Math.ceil(bytes / frame.length)
  await sendAll({ port, topic }, RECORDS_PER_BATCH, batches, (index) => {
    if (index % BATCHES_PER_SECOND === 0) frame = frameOf(index / BATCHES_PER_SECOND)
    return frame
  })
  return batches * RECORDS_PER_BATCH
}

/** Writes about `bytes` to each partition and returns the batch count. */
export async function fillEach(
  port: number,
  topic: string,
  partitions: number,
  bytes: number,
): Promise<number> {
  const frames = Array.from({ length: partitions }, (_, partition) =>
    produceFrame(topic, partition, RECORDS_PER_BATCH, RECORD_BYTES),
  )
  const batches = partitions * Math.ceil(bytes / frames[0]!.length)
  await sendAll(
    { port, topic, partitions },
    RECORDS_PER_BATCH,
    batches,
    (index) => frames[index % partitions]!,
  )
  return batches
}

/**
 * Writes about `bytes` of 100-byte values to partition 0 and returns the record count. Keys repeat in a
 * deterministic order.
 */
export async function fillKeyed(
  port: number,
  topic: string,
  bytes: number,
  keys: number,
): Promise<number> {
  const value = Buffer.alloc(KEYED_VALUE_BYTES, 'samsa ')
  let seed = 1
  const nextKey = (): Buffer => {
    // The linear congruential generator from Numerical Recipes.
    seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0
    return Buffer.from(`key-${seed % keys}`)
  }
  const batches = Math.ceil(bytes / (KEYED_RECORDS_PER_BATCH * KEYED_VALUE_BYTES))
  await sendAll({ port, topic }, KEYED_RECORDS_PER_BATCH, batches, () => {
    const records = Array.from({ length: KEYED_RECORDS_PER_BATCH }, () => ({
      key: nextKey(),
      value,
    }))
    return batchFrame(topic, 0, buildBatch({ records, timestamp: Date.now() }))
  })
  return batches * KEYED_RECORDS_PER_BATCH
}

/** Writes `count` batches with timestamps one second apart. With a short `segment.ms`, each rolls a segment. */
export async function fillSegments(port: number, topic: string, count: number): Promise<number> {
  const firstMs = Date.now() - count * 1000
  await sendAll({ port, topic }, 1, count, (index) => {
    const records = [{ key: Buffer.from(`key-${index % 10}`), value: Buffer.alloc(RECORD_BYTES) }]
    return batchFrame(topic, 0, buildBatch({ records, timestamp: firstMs + index * 1000 }))
  })
  return count
}

/** Writes a batch to each partition. */
export async function writeEach(port: number, topic: string, partitions: number): Promise<number> {
  await sendAll({ port, topic, partitions }, 1, partitions, (index) =>
    produceFrame(topic, index, 1, RECORD_BYTES),
  )
  return partitions
}

/** Reads partition 0 from its start to its end, as one consumer would. */
export async function scan(port: number, topic: string, records: number): Promise<Throughput> {
  let requests = 0
  let bytes = 0
  let offset = 0
  const { promise: finished, resolve: done } = Promise.withResolvers<void>()
  const startedNs = process.hrtime.bigint()
  const connection: RawConnection = await RawConnection.open(
    port,
    (size, response) => {
      requests++
      bytes += size
      offset = Math.max(offset, endOfFetched(response))
      if (offset < records) connection.send(fetchFrame(topic, 0, offset, FETCH_BYTES))
      else done()
    },
    true,
  )
  connection.send(fetchFrame(topic, 0, 0, FETCH_BYTES))
  await finished
  connection.close()
  return { requests, bytes, seconds: Number(process.hrtime.bigint() - startedNs) / 1e9 }
}
