import { saturate, type Throughput } from './loads.ts'
import { produceFrame } from './requests.ts'
import { firstPartitions, trackEndOffsets } from './verify.ts'

const RECORD_BYTES = 1000
/** One request may create at most 10,000 metadata records, including the topic's own. */
const PARTITIONS_PER_TOPIC = 1000

/** Splits a partition count into topics, as pairs of name and partition count. */
export function topicsOf(name: string, partitions: number): readonly [string, number][] {
  const perTopic = Math.min(partitions, PARTITIONS_PER_TOPIC)
  const count = Math.ceil(partitions / perTopic)
  return Array.from({ length: count }, (_, index) => [`${name}-${index}`, perTopic])
}

/** Produces batches of 1 KB records round-robin across partitions, with one in-flight request per connection. */
export async function spreadLoad(
  port: number,
  name: string,
  seconds: number,
  partitions: number,
  connections: number,
  records: number,
): Promise<Throughput> {
  const frames = topicsOf(name, partitions).flatMap(([topic, count]) =>
    Array.from({ length: count }, (_, index) => produceFrame(topic, index, records, RECORD_BYTES)),
  )
  let next = 0
  const ports = Array<number>(connections).fill(port)
  const verifyStored = await trackEndOffsets(
    topicsOf(name, partitions).flatMap(([topic, count]) => firstPartitions(port, topic, count)),
  )
  const result = await saturate(ports, 1, seconds, () => frames[next++ % frames.length]!)
  await verifyStored(result.requests * records)
  return result
}
