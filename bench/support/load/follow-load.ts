import { FETCH_BYTES, RECORD_BYTES, RECORDS_PER_BATCH, type Throughput } from './loads.ts'
import { RawConnection } from './raw-connection.ts'
import { batchOf, fetchFrame, produceFrame } from './requests.ts'
import { firstPartitions, trackEndOffsets } from './verify.ts'

const FOLLOWERS = 10
const IN_FLIGHT = 5
/** How far the producer may be ahead of the slowest consumer. */
const MAX_LEAD_BATCHES = 64

/**
 * Runs one producer (batches of 16 records of 1 KB) and ten independent consumers that tail the log. A
 * consumer's position is derived from the size of its responses.
 */
export async function followLoad(
  port: number,
  topic: string,
  seconds: number,
): Promise<Throughput> {
  const verifyStored = await trackEndOffsets(firstPartitions(port, topic))
  const frame = produceFrame(topic, 0, RECORDS_PER_BATCH, RECORD_BYTES)
  const batchBytes = batchOf(RECORDS_PER_BATCH, RECORD_BYTES).length
  const readBatches = Array<number>(FOLLOWERS).fill(0)
  let sentBatches = 0
  let ackedBatches = 0
  let requests = 0
  let bytes = 0
  let isOver = false
  const { promise: finished, resolve: done } = Promise.withResolvers<void>()
  const produce = (): void => {
    const mayBeSent = Math.min(
      ackedBatches + IN_FLIGHT,
      Math.min(...readBatches) + MAX_LEAD_BATCHES,
    )
    while (!isOver && sentBatches < mayBeSent) {
      producer.send(frame)
      sentBatches++
    }
    if (isOver && readBatches.every((read) => read === sentBatches)) done()
  }
  const producer: RawConnection = await RawConnection.open(port, () => {
    ackedBatches++
    produce()
  })
  const followers: RawConnection[] = []
  for (let index = 0; index < FOLLOWERS; index++) {
    const fetchNext = (): void =>
      follower.send(fetchFrame(topic, 0, readBatches[index]! * RECORDS_PER_BATCH, FETCH_BYTES))
    const follower: RawConnection = await RawConnection.open(port, (size) => {
      requests++
      bytes += size
      readBatches[index]! += Math.floor(size / batchBytes)
      fetchNext()
      produce()
    })
    followers.push(follower)
    fetchNext()
  }
  const startedNs = process.hrtime.bigint()
  setTimeout(() => {
    isOver = true
  }, seconds * 1000)
  produce()
  await finished
  const elapsed = Number(process.hrtime.bigint() - startedNs) / 1e9
  for (const connection of [producer, ...followers]) connection.close()
  await verifyStored(sentBatches * RECORDS_PER_BATCH)
  return { requests, bytes, seconds: elapsed }
}
