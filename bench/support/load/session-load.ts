import { setTimeout } from 'node:timers/promises'
import { FetchRequest, type FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import { ProduceRequest } from '../../../src/protocol/schema/produce.ts'
import type { ClosedLoop } from './closed-loop.ts'
import { Connection } from './connection.ts'
import { FETCH_BYTES } from './loads.ts'
import { FETCH_VERSION, offsetAt, PRODUCE_VERSION, produceFrame } from './requests.ts'
import { topicsOf } from './spread-load.ts'

const LATEST = -1n
const RECORD_BYTES = 100
const RETRY_MS = 500

/** Returns the topics that receive no records, as pairs of name and partition count. */
export const idleTopics = (partitions: number): readonly [string, number][] =>
  partitions === 0 ? [] : topicsOf('idle', partitions)

const fetched = (topic: string, count: number, fetchOffset: number) => ({
  topic,
  partitions: Array.from({ length: count }, (_, partition) => ({
    partition,
    fetchOffset,
    partitionMaxBytes: FETCH_BYTES,
  })),
})

const hasError = ({ responses }: FetchResponse): boolean =>
  responses.some(({ partitions }) => partitions.some(({ errorCode }) => errorCode !== 0))

/** Produces one record at a time to a consumer whose fetch session also covers idle partitions. */
export async function sessionLoad(
  port: number,
  topic: string,
  idlePartitions: number,
  seconds: number,
): Promise<ClosedLoop> {
  const [consumer, producer] = await Promise.all([Connection.open(port), Connection.open(port)])
  const fetch = (more: { maxWaitMs: number; topics: ReturnType<typeof fetched>[] }, session = {}) =>
    consumer.call(FetchRequest, FETCH_VERSION, {
      ...{ minBytes: 1, maxBytes: FETCH_BYTES, forgottenTopicsData: [], sessionEpoch: 0 },
      ...more,
      ...session,
    })
  const firstOffset = await offsetAt(port, topic, LATEST)
  const idle = idleTopics(idlePartitions).map(([name, count]) => fetched(name, count, 0))
  const open = () => fetch({ maxWaitMs: 0, topics: [...idle, fetched(topic, 1, firstOffset)] })
  let opened = await open()
  // Apache Kafka lists a new partition in Metadata before it has created the log.
  while (hasError(opened as FetchResponse)) {
    await setTimeout(RETRY_MS)
    opened = await open()
  }
  const { sessionId } = opened
  const frame = produceFrame(topic, 0, 1, RECORD_BYTES)
  const latencies: number[] = []
  const startedMs = performance.now()
  while (performance.now() - startedMs < seconds * 1000) {
    const sentMs = performance.now()
    const topics = [fetched(topic, 1, firstOffset + latencies.length)]
    const [{ errorCode, responses }] = await Promise.all([
      fetch({ maxWaitMs: 10_000, topics }, { sessionId, sessionEpoch: latencies.length + 1 }),
      producer.callFrame(ProduceRequest, PRODUCE_VERSION, frame),
    ])
    if (!responses[0]?.partitions[0].records?.length)
      throw new Error(`The fetch returned no record (error code ${errorCode})`)
    latencies.push((performance.now() - sentMs) * 1000)
  }
  latencies.sort((a, b) => a - b)
  const microsAt = (share: number): number => latencies[Math.floor(latencies.length * share)]!
  return {
    requests: latencies.length,
    seconds: (performance.now() - startedMs) / 1000,
    p50Micros: microsAt(0.5),
    p99Micros: microsAt(0.99),
  }
}
