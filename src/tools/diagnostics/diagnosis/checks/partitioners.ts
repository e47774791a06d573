import { yieldToEventLoop } from '../../../../env/time/scheduler.ts'
import { crc32 } from '../../../../env/zlib.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { batchesOf, isControl, recordsOf } from '../../../../protocol/records/index.ts'
import { listed } from '../../../../util/format.ts'
import { fetchPartition } from '../../../cluster-client/consumer/fetch.ts'
import { partitionForKey } from '../../../cluster-client/partitioner.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import { type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { clientName } from '../evidence/history-view.ts'
import { type Library, libraryOf } from '../evidence/libraries.ts'
import type { PartitionState } from '../evidence/topic-state.ts'
import {
  about,
  type Finding,
  finding,
  possiblyFixed,
  type SubjectFinding,
} from '../rules/finding.ts'
import { MURMUR2_PARTITIONERS } from '../rules/remedies/producers.ts'

/** Limits of the sample: partitions in all topics, and records and bytes in each partition. */
const MAX_PARTITIONS = 100
const MAX_RECORDS = 100
const MAX_BYTES = 64 * 1024
const MAX_EXPANDED_BYTES = 1024 * 1024
/** Fewer keys could match two hash functions by chance. */
const MIN_SPLIT_KEYS = 3
/** The error in ms of converting a record timestamp to a monotonic time. */
const CLOCK_TOLERANCE_MS = 5

interface Writer {
  readonly connection: ConnectionHistory
  readonly lastMs: number
}

interface SampledKey {
  readonly key: string
  readonly timestamp: number
}

/** The default hash functions that differ from Java's. */
const OTHER_HASHES: Readonly<Record<string, (key: Buffer) => number>> = {
  'CRC-32 (librdkafka)': (key) => crc32(key),
  'FNV-1a (Sarama, kafka-go)': (key) =>
    Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0)),
}

/** Samples the latest keys of the topics that several producers have written recently. */
export async function splitKeys(evidence: Evidence): Promise<readonly SubjectFinding[]> {
  const { history, topics, nowMs } = evidence
  if (!history.isRecorded) return []
  const writes = history.connections.flatMap((connection) =>
    [...connection.writes]
      .filter(([, { lastMs }]) => nowMs - lastMs < PROBLEM_MS)
      .map(([topic, { lastMs }]) => ({ topic: history.topicName(topic), connection, lastMs })),
  )
  const found: SubjectFinding[] = []
  let remaining = MAX_PARTITIONS
  for (const [topic, writers] of Map.groupBy(writes, (each) => each.topic)) {
    const partitions = topics.get(topic) ?? []
    if (writers.length < 2 || partitions.length < 2 || partitions.length > remaining) continue
    remaining -= partitions.length
    const places = new Map<string, Set<number>>()
    let misplacedAt = 0
    for (const place of partitions) {
      for (const { key, timestamp } of await latestKeys(place, evidence)) {
        if (partitionForKey(Buffer.from(key, 'latin1'), partitions.length) !== place.partition)
          misplacedAt = Math.max(misplacedAt, timestamp)
        places.getOrInsertComputed(key, () => new Set()).add(place.partition)
      }
      await yieldToEventLoop()
    }
    const clients = new Set(writers.map(({ connection }) => clientName(connection)))
    const result = explain(places, partitions, [...clients])
    if (result === undefined) continue
    const split = about(
      { kind: 'Topic', name: topic, groups: [] },
      { ...result, facts: { library: otherLibrary(writers) } },
    )
    const isFixed =
      result.rule === 'mixed-partitioners' &&
      hasRestarted(writers, nowMs - (evidence.wallMs - misplacedAt))
    found.push(
      isFixed ? possiblyFixed(split, 'Since a producer restarted, all keys match murmur2.') : split,
    )
  }
  return found
}

/** Returns the only library among the writers whose default is not murmur2. */
function otherLibrary(writers: readonly Writer[]): Library | undefined {
  const libraries = new Set(writers.flatMap(({ connection }) => libraryOf(connection) ?? []))
  const others = [...libraries].filter((library) => library in MURMUR2_PARTITIONERS)
  return others.length === 1 ? others[0] : undefined
}

/** Whether the producer of a record, given by its monotonic time, has written again after a restart. */
function hasRestarted(writers: readonly Writer[], createdMs: number): boolean {
  const [author] = writers
    .filter(({ lastMs }) => lastMs >= createdMs - CLOCK_TOLERANCE_MS)
    .sort((a, b) => a.lastMs - b.lastMs)
  if (author === undefined) return false
  const { clientId, closedMs = Infinity } = author.connection
  return writers.some(
    ({ connection }) => connection.clientId === clientId && connection.openedMs > closedMs,
  )
}

/** @param places the partitions of each key */
function explain(
  places: ReadonlyMap<string, ReadonlySet<number>>,
  partitions: readonly PartitionState[],
  clients: readonly string[],
): Finding | undefined {
  const split = [...places.values()].filter(({ size }) => size > 1).length
  if (split < MIN_SPLIT_KEYS) return undefined
  const { topic } = partitions[0]!
  const match = Object.entries(OTHER_HASHES).find(([, hash]) =>
    [...places].every(([text, actual]) => {
      const key = Buffer.from(text, 'latin1')
      const expected = [partitionForKey(key, partitions.length), hash(key) % partitions.length]
      return [...actual].every((partition) => expected.includes(partition))
    }),
  )
  const text = `${split} of ${places.size} recent keys of \`${topic}\` are in more than one partition. It was written by ${listed(clients)}.`
  const links = { see: ['topics', topic] }
  if (match === undefined) return finding('split-keys', text, links)
  return finding(
    'mixed-partitioners',
    `${text} The partitions match murmur2 (Java, kafkajs) and ${match[0]}.`,
    links,
  )
}

/** Whether the latest records in the largest partition of a topic have keys. */
export async function hasKeys(topic: string, evidence: Evidence): Promise<boolean> {
  const sizeOf = (each: PartitionState): number => each.highWatermark - each.logStartOffset
  const [largest] = evidence.topics.get(topic)?.toSorted((a, b) => sizeOf(b) - sizeOf(a)) ?? []
  return largest !== undefined && (await latestKeys(largest, evidence)).length > 0
}

async function latestKeys(
  place: PartitionState,
  { brokers }: Evidence,
): Promise<readonly SampledKey[]> {
  const { topic, partition, logStartOffset, highWatermark } = place
  const from = Math.max(logStartOffset, highWatermark - MAX_RECORDS)
  const keys: SampledKey[] = []
  try {
    const { records } = await fetchPartition(
      brokers.leader(topic, partition),
      { topic, partition, offset: from },
      { isolation: 'read_uncommitted', maxBytes: MAX_BYTES },
    )
    if (records === null || records.length > MAX_BYTES) return []
    const batches = [...batchesOf(records)].filter((at) => !isControl(records, at))
    for (const at of batches) {
      for (const { key, offset, timestamp } of recordsOf(
        records,
        at,
        Math.floor(MAX_EXPANDED_BYTES / batches.length),
      )) {
        if (key?.length && offset >= from)
          keys.push({ key: key.toString('latin1'), timestamp: Number(timestamp) })
      }
    }
  } catch (error) {
    // The sample omits batches that are deleted, corrupt or too large.
    if (!(error instanceof KafkaError)) throw error
  }
  return keys
}
