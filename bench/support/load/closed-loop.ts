import { RawConnection } from './raw-connection.ts'
import { leaderCount, metadataFrame, produceFrame } from './requests.ts'
import { firstPartitions, trackEndOffsets } from './verify.ts'

const RECORD_BYTES = 100
/** Latencies are discarded during this time, while V8 compiles the load generator. */
const WARM_UP_MS = 500

/** Results of clients that wait for each response before sending the next request. */
export interface ClosedLoop {
  readonly requests: number
  readonly seconds: number
  /** Request latency. */
  readonly p50Micros: number
  readonly p99Micros: number
}

/** Sends a frame on each connection, and resends it whenever the response arrives. */
async function closedLoop(
  port: number,
  frames: readonly Buffer[],
  seconds: number,
): Promise<ClosedLoop> {
  const latencies: number[] = []
  const sentMs = new Float64Array(frames.length)
  let requests = 0
  let isOver = false
  let busy = frames.length
  const { promise: finished, resolve: done } = Promise.withResolvers<void>()
  const connections: RawConnection[] = []
  const send = (index: number): void => {
    sentMs[index] = performance.now()
    connections[index]!.send(frames[index]!)
  }
  for (const index of frames.keys()) {
    const onResponse = (): void => {
      requests++
      const now = performance.now()
      if (now - startedMs > WARM_UP_MS) latencies.push(now - sentMs[index]!)
      if (!isOver) send(index)
      else if (--busy === 0) done()
    }
    connections.push(await RawConnection.open(port, onResponse))
  }
  const startedMs = performance.now()
  setTimeout(() => {
    isOver = true
  }, seconds * 1000)
  for (const index of frames.keys()) send(index)
  await finished
  const elapsed = (performance.now() - startedMs) / 1000
  for (const connection of connections) connection.close()
  latencies.sort((a, b) => a - b)
  const microsAt = (share: number) => latencies[Math.floor(latencies.length * share)]! * 1000
  return { requests, seconds: elapsed, p50Micros: microsAt(0.5), p99Micros: microsAt(0.99) }
}

/** Single records of 100 bytes with acks=-1, spread over the partitions of the topic. */
export async function singleRecords(
  port: number,
  topic: string,
  partitions: number,
  connections: number,
  seconds: number,
): Promise<ClosedLoop> {
  const frames = Array.from({ length: connections }, (_, index) =>
    produceFrame(topic, index % partitions, 1, RECORD_BYTES),
  )
  const verifyStored = await trackEndOffsets(firstPartitions(port, topic, partitions))
  const result = await closedLoop(port, frames, seconds)
  await verifyStored(result.requests)
  return result
}

/** Metadata requests for one topic. */
export async function metadataRequests(
  port: number,
  topic: string,
  connections: number,
  seconds: number,
): Promise<ClosedLoop> {
  const result = await closedLoop(
    port,
    Array<Buffer>(connections).fill(metadataFrame(topic)),
    seconds,
  )
  if ((await leaderCount(port, topic)) === 0)
    throw new Error(`Metadata lists no leader for ${topic}`)
  return result
}
