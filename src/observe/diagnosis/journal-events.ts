// Reduces journal entries to the writes, deliveries and commits of each partition.
import { fetchingReplica } from '../../protocol/fetch-replica.js'
import { batchSize, HEADER_SIZE, MAGIC_V2, magic } from '../../protocol/records/batch.js'
import type { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.js'
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../protocol/schema/offset-commit.js'
import type { ProduceRequest, ProduceResponse } from '../../protocol/schema/produce.js'
import type { JournalEntry } from '../journal-entry.js'

interface PartitionEvent {
  readonly entry: JournalEntry
  readonly client: string
  readonly topic: string
  /** The topic and partition, as `orders-0`. */
  readonly place: string
}

export interface Write extends PartitionEvent {
  readonly type: 'write'
  /** The start of the batch, including its header. */
  readonly batch: Buffer
  readonly transactionalId: string | null
  /** Undefined unless the response has no error. */
  readonly baseOffset: number | undefined
}

export interface Delivery extends PartitionEvent {
  readonly type: 'delivery'
  /** Undefined if the request that set it is no longer in the journal. */
  readonly fetchOffset: number | undefined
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

/** Returns the events in the order of their requests. A fetch counts at the time of its response. */
export function journalEvents(
  entries: readonly JournalEntry[],
  topicName: TopicNameLookup,
): readonly JournalEvent[] {
  /** An incremental fetch omits the partitions whose offset has not changed. */
  const positions = new Map<string, number>()
  const events = entries.flatMap((entry): readonly JournalEvent[] => {
    const locate: Locate = (name, id, partition) => {
      const topic = name || (topicName(id ?? '') ?? `${id}`)
      return { entry, client: entry.clientId || '(no id)', topic, place: `${topic}-${partition}` }
    }
    if (entry.api === 'Produce') return writes(entry, locate)
    if (entry.api === 'Fetch') return deliveries(entry, locate, positions)
    return entry.api === 'OffsetCommit' || entry.api === 'TxnOffsetCommit'
      ? commits(entry, locate)
      : []
  })
  return events.sort((a, b) => timeOf(a) - timeOf(b))
}

export const timeOf = ({ type, entry }: JournalEvent): number =>
  entry.monotonicMs + (type === 'delivery' ? (entry.durationMs ?? 0) : 0)

function writes({ request, response }: JournalEntry, locate: Locate): readonly Write[] {
  const { topicData, transactionalId } = request as ProduceRequest
  const offsets = new Map<string, number>()
  for (const each of (response as ProduceResponse | undefined)?.responses ?? []) {
    for (const { index, errorCode, baseOffset } of each.partitionResponses) {
      if (!errorCode) offsets.set(locate(each.name, each.topicId, index).place, baseOffset)
    }
  }
  return topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.flatMap(({ index, records }) => {
      const [batch] = batchesIn(records)
      if (batch === undefined) return []
      const at = locate(name, topicId, index)
      return { type: 'write', ...at, batch, transactionalId, baseOffset: offsets.get(at.place) }
    }),
  )
}

function deliveries(
  { request, response, connection }: JournalEntry,
  locate: Locate,
  positions: Map<string, number>,
): readonly Delivery[] {
  const fetch = request as FetchRequest
  if (fetchingReplica(fetch) >= 0) return []
  for (const { topic, topicId, partitions } of fetch.topics) {
    for (const { partition, fetchOffset } of partitions) {
      positions.set(`${connection} ${locate(topic, topicId, partition).place}`, fetchOffset)
    }
  }
  const isReadCommitted = fetch.isolationLevel === 1
  return ((response as FetchResponse | undefined)?.responses ?? []).flatMap((each) =>
    each.partitions.flatMap(({ partitionIndex, highWatermark, records }) => {
      const batches = batchesIn(records)
      if (batches.length === 0) return []
      const at = locate(each.topic, each.topicId, partitionIndex)
      const fetchOffset = positions.get(`${connection} ${at.place}`)
      return { type: 'delivery', ...at, fetchOffset, highWatermark, isReadCommitted, batches }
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
