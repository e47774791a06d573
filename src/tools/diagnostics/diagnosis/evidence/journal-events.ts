// Reduces journal entries to the writes, deliveries and commits of each partition.

import { fetchingReplica } from '../../../../protocol/fetch-replica.ts'
import { batchSize, HEADER_SIZE, MAGIC_V2, magic } from '../../../../protocol/records/batch.ts'
import type { FetchRequest, FetchResponse } from '../../../../protocol/schema/fetch.ts'
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../../protocol/schema/offset-commit.ts'
import type { ProduceRequest, ProduceResponse } from '../../../../protocol/schema/produce.ts'
import { changesFetchSession, hasRecords } from '../../../capture/routine.ts'
import { appliedResponse } from '../../journal.ts'
import type { JournalEntry } from '../../journal-entry.ts'

interface PartitionEvent {
  readonly entry: JournalEntry
  readonly client: string
  readonly topic: string
  /** The topic and partition, as `orders-0`. */
  readonly place: string
  /** The successful EndTxn request of its transaction, if it has one in the journal. */
  readonly end: JournalEntry | undefined
}

export interface Write extends PartitionEvent {
  readonly type: 'write'
  /** The start of the batch, including its header. */
  readonly batch: Buffer
  /** Undefined unless the batch was appended. */
  readonly baseOffset: number | undefined
  /** Whether the response to the client reported the append. */
  readonly isAcknowledged: boolean
}

export interface Delivery extends PartitionEvent {
  readonly type: 'delivery'
  /** Undefined if the request that set it is no longer in the journal. */
  readonly fetchOffset: number | undefined
  /** The offset that the connection requested next, if any. */
  nextOffset?: number
  readonly highWatermark: number
  readonly isReadCommitted: boolean
  /** The first batches, each starting with a complete header. */
  readonly batches: readonly Buffer[]
}

/** A successful commit. */
export interface Commit extends PartitionEvent {
  readonly type: 'commit'
  readonly groupId: string
  readonly offset: number
  readonly isTransactional: boolean
  /** False for a tool that sets the offsets of an empty group, or a manually assigned consumer. */
  readonly isFromMember: boolean
}

export type JournalEvent = Write | Delivery | Commit
export type TopicNameLookup = (topicId: string) => string | undefined
type Locate = (
  name: string | undefined,
  id: string | undefined,
  partition: number,
) => PartitionEvent

/** A connection's fetch offset in a partition, and the latest delivery from that offset. */
interface Position {
  readonly fetchOffset: number
  delivery?: Delivery
}

/** Returns the events in the order of their requests. A fetch counts at the time of its response. */
export function journalEvents(
  entries: readonly JournalEntry[],
  topicName: TopicNameLookup,
): readonly JournalEvent[] {
  /** An incremental fetch omits the partitions whose offset has not changed. */
  const positions = new Map<string, Position>()
  const ends = transactionEnds(entries)
  /** By connection, the deliveries whose next offset is still unknown. */
  const awaited = new Map<string, readonly Delivery[]>()
  const events = entries.flatMap((entry): readonly JournalEvent[] => {
    if (isIdleFetch(entry) && !awaited.get(entry.connection)?.length) return []
    const locate: Locate = (name, id, partition) => {
      const topic = name || (topicName(id ?? '') ?? `${id}`)
      return {
        entry,
        client: entry.clientId || '(no id)',
        topic,
        place: `${topic}-${partition}`,
        end: ends.get(entry),
      }
    }
    if (entry.api === 'Produce') return writes(entry, locate)
    if (entry.api === 'Fetch') {
      const found = deliveries(entry, locate, positions)
      const earlier = (awaited.get(entry.connection) ?? []).filter(
        ({ place, nextOffset }) =>
          nextOffset === undefined && found.every((each) => each.place !== place),
      )
      awaited.set(entry.connection, [...earlier, ...found])
      return found
    }
    return entry.api === 'OffsetCommit' || entry.api === 'TxnOffsetCommit'
      ? commits(entry, locate)
      : []
  })
  return events.sort((a, b) => timeOf(a) - timeOf(b))
}

/** Returns the names of the fetched topics by id, including deleted ones. The journal's responses have both. */
export function fetchedTopicNames(entries: readonly JournalEntry[]): ReadonlyMap<string, string> {
  const names = new Map<string, string>()
  for (const { api, response } of entries) {
    if (api !== 'Fetch') continue
    for (const { topicId, topic } of (response as FetchResponse | undefined)?.responses ?? []) {
      if (topicId && topic) names.set(topicId, topic)
    }
  }
  return names
}

const isIdleFetch = ({ api, request, response }: JournalEntry): boolean =>
  api === 'Fetch' &&
  response !== undefined &&
  !hasRecords(response) &&
  !changesFetchSession(request, response)

const timeOf = ({ type, entry }: JournalEvent): number =>
  entry.monotonicMs + (type === 'delivery' ? (entry.durationMs ?? 0) : 0)

/** Maps the requests of each transaction to its successful EndTxn request. */
function transactionEnds(
  entries: readonly JournalEntry[],
): ReadonlyMap<JournalEntry, JournalEntry> {
  const ends = new Map<JournalEntry, JournalEntry>()
  const next = new Map<unknown, JournalEntry>()
  for (const entry of entries.toReversed()) {
    const { transactionalId: id } = entry.request
    if (entry.api === 'InitProducerId') next.delete(id)
    else if (entry.api === 'EndTxn' && appliedResponse(entry)?.errorCode === 0) next.set(id, entry)
    else if (next.has(id)) ends.set(entry, next.get(id)!)
  }
  return ends
}

function baseOffsetsIn(
  response: JournalEntry['response'],
  locate: Locate,
): ReadonlyMap<string, number> {
  const offsets = new Map<string, number>()
  for (const each of (response as ProduceResponse | undefined)?.responses ?? []) {
    for (const { index, errorCode, baseOffset } of each.partitionResponses) {
      if (!errorCode) offsets.set(locate(each.name, each.topicId, index).place, baseOffset)
    }
  }
  return offsets
}

function writes(entry: JournalEntry, locate: Locate): readonly Write[] {
  const appended = baseOffsetsIn(appliedResponse(entry), locate)
  const acknowledged = baseOffsetsIn(entry.response, locate)
  return (entry.request as ProduceRequest).topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.flatMap(({ index, records }) => {
      const [batch] = batchesIn(records)
      if (batch === undefined) return []
      const at = locate(name, topicId, index)
      const isAcknowledged = acknowledged.has(at.place)
      return { type: 'write', ...at, batch, baseOffset: appended.get(at.place), isAcknowledged }
    }),
  )
}

function deliveries(
  { request, response, connection }: JournalEntry,
  locate: Locate,
  positions: Map<string, Position>,
): readonly Delivery[] {
  const fetch = request as FetchRequest
  if (fetchingReplica(fetch) >= 0) return []
  for (const { topic, topicId, partitions } of fetch.topics) {
    for (const { partition, fetchOffset } of partitions) {
      const key = `${connection} ${locate(topic, topicId, partition).place}`
      const { delivery } = positions.get(key) ?? {}
      if (delivery !== undefined) delivery.nextOffset = fetchOffset
      positions.set(key, { fetchOffset })
    }
  }
  const isReadCommitted = fetch.isolationLevel === 1
  return ((response as FetchResponse | undefined)?.responses ?? []).flatMap((each) =>
    each.partitions.flatMap(({ partitionIndex, highWatermark, records }) => {
      const batches = batchesIn(records)
      if (batches.length === 0) return []
      const at = locate(each.topic, each.topicId, partitionIndex)
      const position = positions.get(`${connection} ${at.place}`)
      const { fetchOffset } = position ?? {}
      const delivery: Delivery = {
        type: 'delivery',
        ...at,
        fetchOffset,
        highWatermark,
        isReadCommitted,
        batches,
      }
      if (position !== undefined) position.delivery = delivery
      return delivery
    }),
  )
}

function commits({ api, request, response }: JournalEntry, locate: Locate): readonly Commit[] {
  const { groupId, memberId, topics } = request as OffsetCommitRequest
  const accepted = new Set(
    ((response as OffsetCommitResponse | undefined)?.topics ?? []).flatMap((topic) =>
      topic.partitions
        .filter(({ errorCode }) => !errorCode)
        .map(({ partitionIndex }) => locate(topic.name, topic.topicId, partitionIndex).place),
    ),
  )
  const common = { groupId, isTransactional: api === 'TxnOffsetCommit', isFromMember: !!memberId }
  return topics.flatMap(({ name, topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex, committedOffset }) => {
      const at = locate(name, topicId, partitionIndex)
      if (!accepted.has(at.place)) return []
      return { type: 'commit', ...at, ...common, offset: Number(committedOffset) }
    }),
  )
}

/** The journal retains only the start of the records, so the last batch may be incomplete. */
function batchesIn(records: Buffer | null | undefined): readonly Buffer[] {
  const batches: Buffer[] = []
  let rest = records ?? Buffer.alloc(0)
  while (rest.length >= HEADER_SIZE && magic(rest, 0) === MAGIC_V2) {
    batches.push(rest)
    rest = rest.subarray(Math.max(HEADER_SIZE, batchSize(rest, 0)))
  }
  return batches
}
