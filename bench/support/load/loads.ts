import { RawConnection } from './raw-connection.ts'
import { endOfFetched, fetchAllFrame, fetchFrame, produceFrame } from './requests.ts'
import { firstPartitions, trackEndOffsets } from './verify.ts'

export const RECORD_BYTES = 1024
export const RECORDS_PER_BATCH = 16
export const CONNECTIONS = 4
export const FETCH_BYTES = 1024 * 1024
/** Distance between fetch offsets, in records: slightly less than one response holds. */
const FETCH_STRIDE = 60 * RECORDS_PER_BATCH

export interface Throughput {
  readonly requests: number
  readonly bytes: number
  readonly seconds: number
  /** CPU time of the load generator, if measured. */
  readonly ownCpuMicros?: number
}

export const connectionsTo = (port: number): number[] => Array<number>(CONNECTIONS).fill(port)

/** Sends `nextFrame()` for `seconds` on one connection per port, with `inFlight` requests outstanding on each. */
export async function saturate(
  ports: readonly number[],
  inFlight: number,
  seconds: number,
  nextFrame: (connection: number) => Buffer,
  minResponseBytes = 0,
): Promise<Throughput> {
  let requests = 0
  let bytes = 0
  let incomplete = 0
  let isOver = false
  const connections: RawConnection[] = []
  let outstanding = 0
  const { promise: allCompleted, resolve: drained } = Promise.withResolvers<void>()
  for (const [index, port] of ports.entries()) {
    const connection: RawConnection = await RawConnection.open(port, (size) => {
      outstanding--
      if (size < minResponseBytes) incomplete++
      requests++
      bytes += size
      if (!isOver) {
        outstanding++
        connection.send(nextFrame(index))
      } else if (outstanding === 0) drained()
    })
    connections.push(connection)
  }
  const cpuBefore = process.cpuUsage()
  const startedNs = process.hrtime.bigint()
  setTimeout(() => {
    isOver = true
  }, seconds * 1000)
  for (const [index, connection] of connections.entries()) {
    for (let sent = 0; sent < inFlight; sent++) {
      outstanding++
      connection.send(nextFrame(index))
    }
  }
  await allCompleted
  const elapsed = Number(process.hrtime.bigint() - startedNs) / 1e9
  const { user, system } = process.cpuUsage(cpuBefore)
  for (const connection of connections) connection.close()
  if (incomplete > 0)
    throw new Error(`${incomplete} of ${requests} responses lack the requested records`)
  return { requests, bytes, seconds: elapsed, ownCpuMicros: user + system }
}

/** Produces batches of 1 KB records with one partition and five in-flight requests per connection. */
export async function produceLoad(
  port: number,
  topic: string,
  seconds: number,
  records = RECORDS_PER_BATCH,
  acks = -1,
): Promise<Throughput> {
  const frames = Array.from({ length: CONNECTIONS }, (_, partition) =>
    produceFrame(topic, partition, records, RECORD_BYTES, { acks }),
  )
  const verifyStored = await trackEndOffsets(firstPartitions(port, topic, CONNECTIONS))
  const result = await saturate(connectionsTo(port), 5, seconds, (index) => frames[index]!)
  await verifyStored(result.requests * records)
  return { ...result, bytes: result.requests * frames[0]!.length }
}

/** Like {@link produceLoad}, with one connection to each partition's leader. */
export async function replicatedLoad(
  _: number,
  topic: string,
  seconds: number,
  ...leaders: number[]
): Promise<Throughput> {
  const frames = leaders.map((_, partition) =>
    produceFrame(topic, partition, RECORDS_PER_BATCH, RECORD_BYTES),
  )
  const verifyStored = await trackEndOffsets(
    leaders.map((port, partition) => ({ port, topic, partitions: [partition] })),
  )
  const result = await saturate(leaders, 5, seconds, (index) => frames[index]!)
  await verifyStored(result.requests * RECORDS_PER_BATCH)
  return { ...result, bytes: result.requests * frames[0]!.length }
}

/** Fetches 1 MB at a time from across the topic, with two in-flight requests per connection. */
export async function fetchLoad(
  port: number,
  topic: string,
  records: number,
  seconds: number,
): Promise<Throughput> {
  const frames: Buffer[] = []
  for (let offset = 0; offset + FETCH_STRIDE <= records; offset += FETCH_STRIDE) {
    frames.push(fetchFrame(topic, 0, offset, FETCH_BYTES))
  }
  let next = 0
  return saturate(
    connectionsTo(port),
    2,
    seconds,
    () => frames[next++ % frames.length]!,
    FETCH_STRIDE * RECORD_BYTES,
  )
}

/** Runs two lagging consumers that fetch all partitions in each request. */
export function catchUpLoad(
  port: number,
  topic: string,
  partitions: number,
  seconds: number,
): Promise<Throughput> {
  const frame = fetchAllFrame(topic, partitions)
  return saturate(
    [port, port],
    1,
    seconds,
    () => frame,
    partitions * RECORDS_PER_BATCH * RECORD_BYTES,
  )
}

/**
 * Produces single records at a steady rate while a consumer long-polls for them.
 *
 * @returns sorted end-to-end latencies in microseconds
 */
export async function latencyLoad(
  port: number,
  topic: string,
  perSecond: number,
  seconds: number,
): Promise<number[]> {
  const total = perSecond * seconds
  const verifyStored = await trackEndOffsets(firstPartitions(port, topic))
  const latencies: number[] = []
  const sentNs: bigint[] = []
  const { promise: finished, resolve: done } = Promise.withResolvers<void>()
  let nextOffset = 0
  const consumer: RawConnection = await RawConnection.open(
    port,
    (_, response) => {
      const now = process.hrtime.bigint()
      const endOffset = endOfFetched(response)
      for (; nextOffset < endOffset; nextOffset++) {
        latencies.push(Number(now - sentNs[nextOffset]!) / 1000)
      }
      if (nextOffset < total) consumer.send(fetchFrame(topic, 0, nextOffset, FETCH_BYTES))
      else done()
    },
    true,
  )
  const producer = await RawConnection.open(port, () => {})
  const frame = produceFrame(topic, 0, 1, 100)
  consumer.send(fetchFrame(topic, 0, 0, FETCH_BYTES))
  const startedNs = process.hrtime.bigint()
  const timer = setInterval(() => {
    const due = Math.min(
      total,
      Math.floor((Number(process.hrtime.bigint() - startedNs) / 1e9) * perSecond),
    )
    while (sentNs.length < due) {
      sentNs.push(process.hrtime.bigint())
      producer.send(frame)
    }
    if (sentNs.length === total) clearInterval(timer)
  }, 1)
  await finished
  consumer.close()
  producer.close()
  await verifyStored(latencies.length)
  return latencies.sort((a, b) => a - b)
}
