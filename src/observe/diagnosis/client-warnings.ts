// Detects risky client behaviour in the journal.
import {
  baseOffset,
  checksum,
  HEADER_SIZE,
  hasProducerId,
  isControl,
  isTransactional,
  recordsCount,
} from '../../protocol/records/batch.js'
import { counted } from '../../wire/format.js'
import type { JournalEntry } from '../journal-entry.js'
import type { ClientWarning } from './client-warning.js'
import {
  type Commit,
  type Delivery,
  type JournalEvent,
  journalEvents,
  type TopicNameLookup,
  timeOf,
  type Write,
} from './journal-events.js'

const MAX_WARNINGS_PER_KIND = 20
/** Number of deliveries of one offset that count as a loop. */
const LOOP_DELIVERIES = 5
/** Time after which a consumer that has not committed the last record probably never will, in ms. */
const SETTLED_MS = 10_000
/** Number of times that two different client ids must act in turn to count as one application. */
const MIN_ALTERNATIONS = 3

type Events = readonly JournalEvent[]
type Detector = (events: Events, entries: readonly JournalEntry[]) => Iterable<ClientWarning>

const DETECTORS: readonly Detector[] = [
  retriesWithoutIdempotence,
  offsetsOutsideTransactions,
  uncommittedReads,
  commitsOneShort,
  consumerLoops,
]

/** @param entries oldest first */
export function clientWarnings(
  entries: readonly JournalEntry[],
  topicName: TopicNameLookup,
): readonly ClientWarning[] {
  const events = journalEvents(entries, topicName)
  return DETECTORS.flatMap((detect) => {
    const found = new Map<string, ClientWarning>()
    for (const warning of detect(events, entries)) {
      if (!found.has(warning.subject)) found.set(warning.subject, warning)
      if (found.size === MAX_WARNINGS_PER_KIND) break
    }
    return [...found.values()]
  })
}

const evidenceOf = (...events: Events): ClientWarning['evidence'] =>
  events.map((each) => ({ number: each.entry.number, text: `${each.entry.api} ${textOf(each)}` }))

function textOf(event: JournalEvent): string {
  const { type, place, entry } = event
  if (type === 'commit') return `of offset ${event.offset} for ${place}`
  if (type === 'delivery') {
    const offset = event.fetchOffset ?? baseOffset(event.batches[0]!, 0)
    return `of ${place} from offset ${offset} (high watermark ${event.highWatermark})`
  }
  const records = `of ${counted(recordsCount(event.batch, 0), 'record')} to ${place}`
  if (event.baseOffset !== undefined) return `${records} at offset ${event.baseOffset}`
  return `${records} (${entry.errors.join(', ') || 'no response'})`
}

/** Compares the records without the header, because some clients renew the timestamps for a retry. */
function* retriesWithoutIdempotence(events: Events): Iterable<ClientWarning> {
  const attempts = new Map<string, Write>()
  for (const write of events) {
    if (write.type !== 'write' || hasProducerId(write.batch, 0)) continue
    const { client, topic, place, batch, entry } = write
    const key = `${place} ${client} ${batch.toString('latin1', HEADER_SIZE)}`
    const earlier = attempts.get(key)
    attempts.set(key, write)
    if (earlier === undefined || entry.request.acks === 0) continue
    // A client that times out reconnects, and never reads the successful response.
    const hasTimedOut =
      earlier.entry.connection !== entry.connection &&
      checksum(earlier.batch, 0) === checksum(batch, 0) &&
      earlier.entry.monotonicMs + (earlier.entry.durationMs ?? 0) > entry.monotonicMs
    const hasFailed = earlier.baseOffset === undefined && earlier.entry.outcome !== undefined
    if (!hasFailed && !hasTimedOut) continue
    yield {
      kind: 'retry-without-idempotence',
      subject: `${client} ${topic}`,
      message: `Client ${client} retried a write to ${topic} without idempotence, which can duplicate or reorder records. Set enable.idempotence=true.`,
      evidence: evidenceOf(earlier, write),
    }
  }
}

/** Finds a consumer that fetches, has a transaction write the result, and then commits by itself. */
function* offsetsOutsideTransactions(events: Events): Iterable<ClientWarning> {
  const warning = ({ groupId, topic }: Commit, ...evidence: Events): ClientWarning => ({
    kind: 'offsets-outside-transaction',
    subject: `${groupId} ${topic}`,
    message: `Group ${groupId} commits its offsets for ${topic} outside the transaction, so a crash can repeat or lose records. Use only sendOffsetsToTransaction, and set enable.auto.commit=false.`,
    evidence: evidenceOf(...evidence),
  })
  const withOffsets = new Set(
    events.map(({ type, entry }) => type === 'commit' && entry.request.transactionalId),
  )
  const lastCommits = new Map<string, Commit>()
  const inTransaction = new Map<string, Commit>()
  const firstDeliveries = new Map<string, Delivery>()
  const alternations = new Map<string, number>()
  const written = new Set<string>()
  let write: Write | undefined
  for (const event of events) {
    const consumer = `${event.topic} ${event.client}`
    if (event.type === 'delivery' && !firstDeliveries.has(consumer))
      firstDeliveries.set(consumer, event)
    if (event.type === 'write' && event.transactionalId !== null) {
      written.add(`${event.topic} ${event.transactionalId}`)
      if (!withOffsets.has(event.transactionalId)) write = event
    }
    if (event.type !== 'commit' || !(event.isTransactional || event.isFromMember)) continue
    const key = `${event.place} ${event.groupId}`
    const previous = lastCommits.get(key)
    lastCommits.set(key, event)
    if (event.isTransactional) inTransaction.set(key, event)
    if (event.isTransactional) continue
    if (inTransaction.has(key)) yield warning(event, inTransaction.get(key)!, event)
    const delivery = firstDeliveries.get(consumer)
    if (write === undefined || delivery === undefined || previous?.offset === event.offset) continue
    const isInTurn =
      timeOf(write) >= timeOf(delivery) && write.entry.number > (previous?.entry.number ?? 0)
    if (!isInTurn || written.has(`${event.topic} ${write.transactionalId}`)) {
      alternations.set(key, -Infinity)
      continue
    }
    const count = (alternations.get(key) ?? 0) + 1
    alternations.set(key, count)
    if (count >= (write.client === event.client ? 1 : MIN_ALTERNATIONS)) {
      yield warning(event, delivery, write, event)
    }
  }
}

function* uncommittedReads(events: Events): Iterable<ClientWarning> {
  const lastWrites = new Map<string, Write>()
  for (const event of events) {
    if (event.type === 'write' && event.transactionalId !== null) lastWrites.set(event.place, event)
    if (event.type !== 'delivery' || event.isReadCommitted || event.topic.startsWith('__')) continue
    const { client, topic, place, batches } = event
    const write = lastWrites.get(place)
    const isWritten = (write?.baseOffset ?? -1) >= baseOffset(batches[0]!, 0)
    if (!isWritten && !batches.some((batch) => isTransactional(batch, 0))) continue
    yield {
      kind: 'read-uncommitted',
      subject: `${client} ${topic}`,
      message: `Client ${client} reads transactional records from ${topic} with read_uncommitted, so it also receives aborted ones. Set isolation.level=read_committed.`,
      evidence: evidenceOf(...(isWritten ? [write!] : []), event),
    }
  }
}

/**
 * Finds a group that stops one before the end of a partition and never reaches it. One such commit is
 * normal while the last record is being processed, and so is stopping at a transaction marker.
 */
function* commitsOneShort(
  events: Events,
  entries: readonly JournalEntry[],
): Iterable<ClientWarning> {
  const endMs = entries.at(-1)?.monotonicMs ?? 0
  const leftMs = new Map<unknown, number>()
  for (const { api, request, monotonicMs } of entries) {
    if (api === 'LeaveGroup' || request.memberEpoch === -1) leftMs.set(request.groupId, monotonicMs)
  }
  for (const own of groupBy(events, ({ place }) => place)) {
    const deliveries = own.filter((each) => each.type === 'delivery')
    const hasMarkers =
      own.some((each) => each.type === 'write' && each.transactionalId !== null) ||
      deliveries.some(({ batches }) =>
        batches.some((b) => isTransactional(b, 0) || isControl(b, 0)),
      )
    if (hasMarkers) continue
    const byEnd = new Map(deliveries.map((each) => [each.highWatermark, each]))
    const byStart = new Map(deliveries.map((each) => [`${each.fetchOffset} ${each.client}`, each]))
    const all = own.filter((each) => each.type === 'commit')
    for (const commits of groupBy(all, ({ groupId }) => groupId)) {
      const last = commits.findLast((each, i) => each.offset !== commits[i - 1]?.offset)!
      const { groupId, topic, offset, client } = last
      const delivery = byEnd.get(offset + 1)
      if (delivery === undefined || !(last.isFromMember || last.isTransactional)) continue
      const again = byStart.get(`${offset} ${client}`)
      // The group has reached the end before, so it commits correctly.
      if (commits.some((each) => byEnd.has(each.offset) && !byEnd.has(each.offset + 1))) continue
      const isFetchedAgain = again !== undefined && timeOf(again) > timeOf(last)
      const hasStopped =
        endMs - timeOf(last) >= SETTLED_MS || (leftMs.get(groupId) ?? 0) >= timeOf(last)
      if (!isFetchedAgain && !hasStopped) continue
      yield {
        kind: 'commit-one-short',
        subject: `${groupId} ${topic}`,
        message: `Group ${groupId} stops one short of the end of ${topic}, so it gets the last record again after each restart. Commit the offset of the next record: the processed offset plus 1.`,
        evidence: evidenceOf(
          delivery,
          last,
          ...(isFetchedAgain && again !== delivery ? [again] : []),
        ),
      }
    }
  }
}

function* consumerLoops(events: Events, entries: readonly JournalEntry[]): Iterable<ClientWarning> {
  const groupsOf = new Map<string | null, Set<unknown>>()
  for (const { api, clientId, request } of entries) {
    if (api !== 'JoinGroup' && api !== 'ConsumerGroupHeartbeat') continue
    groupsOf.set(clientId, (groupsOf.get(clientId) ?? new Set()).add(request.groupId))
  }
  const lastCommits = new Map<string, Commit>()
  for (const each of events) {
    if (each.type === 'commit') lastCommits.set(`${each.place} ${each.client}`, each)
  }
  // Separate runs of a tool share a client id, but neither a group nor a connection.
  const readerOf = ({ entry, client }: Delivery) =>
    groupsOf.has(entry.clientId) ? client : entry.connection
  const deliveries = events.filter((each) => each.type === 'delivery')
  const furthest = new Map<string, Delivery>(
    deliveries.map((each) => [`${each.place} ${readerOf(each)}`, each]),
  )
  for (const same of groupBy(
    deliveries,
    (each) => `${each.place} ${each.fetchOffset} ${readerOf(each)}`,
  )) {
    const last = same.at(-1)!
    const { client, topic, place, fetchOffset, entry } = last
    const otherGroups = (groupsOf.get(entry.clientId)?.size ?? 1) - 1
    if (fetchOffset === undefined || same.length - otherGroups < LOOP_DELIVERIES) continue
    const commit = lastCommits.get(`${place} ${client}`)
    const latest = furthest.get(`${place} ${readerOf(last)}`)!
    if (commit === undefined ? latest !== last : commit.offset > fetchOffset) continue
    yield {
      kind: 'consumer-loop',
      subject: `${client} ${topic}`,
      message: `Client ${client} fetched offset ${fetchOffset} of ${place} ${same.length} times without getting past it. It probably fails on a record there: fix the handler, or send the record to a dead-letter topic.`,
      evidence: evidenceOf(same[0]!, same[1]!, last),
    }
  }
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Iterable<readonly T[]> {
  const groups = new Map<string, T[]>()
  for (const item of items) {
    const key = keyOf(item)
    if (groups.has(key)) groups.get(key)!.push(item)
    else groups.set(key, [item])
  }
  return groups.values()
}
