import { setTimeout as sleep } from 'node:timers/promises'
import {
  ListOffsetsRequest,
  type ListOffsetsResponse,
} from '../../../src/protocol/schema/list-offsets.ts'
import { errorsIn } from '../../../src/tools/cluster-client/response-errors.ts'
import { call } from './requests.ts'

/** A baseline server has no offsets. */
const IS_BASELINE = process.env.BENCH_BASELINE === '1'
/** Apache Kafka lists a new partition in Metadata before its leader has created the log. */
const LEADER_TIMEOUT_MS = 120_000
const METADATA_TIMEOUT_MS = 2000

/** Partitions that a load writes to, with the port of their leader. */
export interface Target {
  readonly port: number
  readonly topic: string
  readonly partitions: readonly number[]
}

export const firstPartitions = (port: number, topic: string, count = 1): Target[] => [
  { port, topic, partitions: [...Array(count).keys()] },
]

async function sumEndOffsets({ port, topic, partitions }: Target): Promise<number> {
  const latest = partitions.map((partitionIndex) => ({ partitionIndex, timestamp: -1n }))
  const request = { replicaId: -1, topics: [{ name: topic, partitions: latest }] }
  for (const startedMs = performance.now(); ; await sleep(100)) {
    const response = (await call(port, ListOffsetsRequest, 7, request)) as ListOffsetsResponse
    const [error] = errorsIn(response)
    if (error === undefined)
      return response.topics[0]!.partitions.reduce((sum, { offset }) => sum + offset, 0)
    const timeoutMs =
      error === 'UNKNOWN_TOPIC_OR_PARTITION' ? METADATA_TIMEOUT_MS : LEADER_TIMEOUT_MS
    if (performance.now() - startedMs > timeoutMs)
      throw new Error(`Cannot list the end offsets of ${topic}: ${error}`)
  }
}

/** Throws unless the end offsets have advanced by exactly this number of records. */
export type VerifyStored = (records: number) => Promise<void>

/** Waits for the partitions' leaders, and records their end offsets before a load. */
export async function trackEndOffsets(targets: readonly Target[]): Promise<VerifyStored> {
  if (IS_BASELINE) return async () => {}
  const total = async () => (await Promise.all(targets.map(sumEndOffsets))).reduce((a, b) => a + b)
  const before = await total()
  return async (records) => {
    const stored = (await total()) - before
    if (stored !== records)
      throw new Error(
        `The load counted ${records} records for ${targets[0]!.topic}, but the broker stored ${stored}`,
      )
  }
}
