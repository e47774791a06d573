// The view of the latest value of each key. The browser holds their offsets, so the server retains nothing.

import { isControl } from '../../../protocol/records/index.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { LatestRecords } from '../../cluster-client/consumer/latest-records.ts'
import { knownTopic, noLeaderError } from '../../cluster-client/metadata.ts'
import { badRequest } from '../../http/http-error.ts'
import { mapOf, type Of, object, text } from '../../http/schema.ts'
import { type Limits, readable } from './positions.ts'

const MAX_KEYS = 100_000
const ADVICE = 'Select one partition, or use samsa records --latest-per-key'

/** The offsets of each partition are separated by commas, because a request body allows too few numbers. */
export const ListedRecords = object({ topicId: text(), offsets: mapOf(text()) })
export type ListedRecords = Of<typeof ListedRecords>

export interface LatestValues {
  readonly only: ListedRecords
  readonly keyCount: number
  /** Whether some records could not be read. The warnings name them. */
  readonly hasGaps: boolean
  readonly warnings: readonly string[]
}

/** Reads the partitions as a `read_committed` consumer does. @throws KafkaError */
export async function latestValues(
  brokers: Brokers,
  topic: string,
  partitions: readonly number[],
  limits: Limits,
  signal: AbortSignal,
): Promise<LatestValues> {
  const { topicId } = await knownTopic(brokers, topic)
  const { readers } = await readable(brokers, topic, partitions, limits)
  const offline = partitions.find((each) => !readers.some(({ partition }) => partition === each))
  if (offline !== undefined) throw noLeaderError(topic, offline)
  const latest = new LatestRecords(topic, MAX_KEYS, ADVICE)
  const warnings: string[] = []
  for (const reader of readers) {
    const { start, stable, end } = reader.bounds
    await reader.read(start, stable, Number.POSITIVE_INFINITY, (stored) => {
      const { partition, batch, at, record, transaction } = stored
      if (!isControl(batch, at) && transaction !== 'aborted') latest.add(partition, record)
      return !signal.aborted
    })
    if (reader.warning !== undefined) warnings.push(reader.warning)
    if (stable < end) {
      warnings.push(
        `The values of ${topic}-${reader.partition} end at offset ${stable}, where a transaction is open`,
      )
    }
  }
  const lists = [...latest.offsets()]
  return {
    only: {
      topicId,
      offsets: Object.fromEntries(lists.map(([partition, each]) => [partition, each.join()])),
    },
    keyCount: lists.reduce((sum, [, offsets]) => sum + offsets.length, 0),
    hasGaps: warnings.length > 0,
    warnings: [...warnings, ...latest.warnings()],
  }
}

/** Returns the offsets by partition. @throws HttpError if they belong to a deleted topic, or KafkaError */
export async function listedOffsets(
  brokers: Brokers,
  topic: string,
  { topicId, offsets }: ListedRecords,
): Promise<Map<number, Set<number>>> {
  if (Object.keys(offsets).length > 0 && (await knownTopic(brokers, topic)).topicId !== topicId) {
    throw badRequest(
      `Topic ${topic} was created again after its latest values were found. Select Refresh`,
    )
  }
  const lists = Object.entries(offsets).map(([partition, text]) => {
    return [Number(partition), new Set(text.split(',', MAX_KEYS).map(Number))] as const
  })
  return new Map(lists)
}
