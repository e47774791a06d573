// Finds records that a producer has sent, and that are missing from their topic.

import { TRANSACTION_STATE_TOPIC } from '../../../../coordinator/transaction/transaction-config.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { ErrorCode, errorName } from '../../../../protocol/errors.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { counted, listed } from '../../../../util/format.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import { SERIES_GAP_MS } from '../../history/failures.ts'
import { NEVER } from '../../history/read-history.ts'
import type { RejectedWrite } from '../../history/rejected-writes.ts'
import { ago, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { COMMAND_CLIENT_ID, clientName, isOpen } from '../evidence/history-view.ts'
import { libraryOf } from '../evidence/libraries.ts'
import { RecentRecords, type Timestamps } from '../evidence/recent-records.ts'
import { about, finding, type SubjectFinding } from '../rules/finding.ts'
import type { RuleName } from '../rules/rules.ts'
import { CORRUPT_BATCH } from './rejection-advice.ts'

/** Time in ms without a rejection or a Metadata request after which a client has stopped retrying. */
const QUIET_MS = 5000

type MissingWrite = RejectedWrite & { readonly count: number }

/** Lists the number of records for each partition. */
function amountsText<T extends TopicPartition>(
  writes: readonly T[],
  countOf: (write: T) => number,
  { history }: Evidence,
): string {
  const sorted = writes.toSorted((a, b) => a.partition - b.partition)
  const amounts = [...Map.groupBy(sorted, (each) => history.nameOf(each))].map(([place, own]) => {
    const count = own.reduce((sum, each) => sum + countOf(each), 0)
    return `${counted(count, 'record')} for \`${place}\``
  })
  return listed(amounts)
}

function aboutTopic(
  rule: RuleName,
  name: string,
  connection: ConnectionHistory,
  text: string,
): SubjectFinding {
  const { clientId } = connection
  const facts = { library: libraryOf(connection) }
  const found = finding(rule, text, { clientId, facts, see: ['topics', name] })
  return about({ kind: 'Topic', name, groups: [] }, found)
}

export async function* discardedWrites(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const { history, nowMs } = evidence
  const recent = (await history.discardedWrites()).filter(({ atMs }) => nowMs - atMs < PROBLEM_MS)
  const byWriter = Map.groupBy(
    recent,
    ({ topic, connection }) => `${topic} ${clientName(connection)}`,
  )
  for (const writes of byWriter.values()) {
    const { topic, connection, atMs } = writes[0]!
    const amounts = amountsText(writes, ({ records }) => records, evidence)
    const text = `The broker acknowledged and discarded ${amounts} from client ${clientName(connection)} (last ${ago(evidence, atMs)}). The stored records with the same sequence numbers have other keys or values.`
    yield aboutTopic('discarded-write', topic, connection, text)
  }
}

/** Searches the whole topic, because a retry can have another batch and another partition. */
export async function* unrepeatedWrites(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const { history, histories = [], topics, brokers, nowMs } = evidence
  if (!history.isRecorded || !histories.every((each) => each.mayReadLogs())) return
  const candidates = history.rejectedWrites.filter(
    (write) =>
      !write.isRepeated &&
      nowMs - write.atMs < PROBLEM_MS &&
      write.connection.clientId !== COMMAND_CLIENT_ID &&
      (write.transactionalId ? isCommitted(write, evidence) : hasStoppedRetrying(write, evidence)),
  )
  const recent = new RecentRecords(brokers)
  for (const [topic, writes] of Map.groupBy(candidates, (each) => history.topicName(each.topic))) {
    const oldest = Math.min(...writes.map(({ timestamp }) => timestamp))
    const stored = await recent.since(oldest, topics.get(topic) ?? [])
    if (stored === undefined) continue
    for (const own of Map.groupBy(writes, ({ connection }) => clientName(connection)).values()) {
      const missing = missingRecords(own, stored)
      if (missing.length === 0) continue
      const text = describeUnrepeated(missing, evidence)
      const found = aboutTopic('write-not-repeated', topic, missing[0]!.connection, text)
      const isCorrupt = missing.every(({ errorCode }) => errorCode === ErrorCode.CORRUPT_MESSAGE)
      yield isCorrupt ? { ...found, advice: CORRUPT_BATCH } : found
    }
  }
}

/** Returns the writes whose records are missing, each with the number of those, and marks the others. */
function missingRecords(writes: readonly RejectedWrite[], stored: Timestamps): MissingWrite[] {
  const found: MissingWrite[] = []
  // A retry can combine the records of several rejected batches.
  const seen = new Set<number>()
  for (const write of writes) {
    // An earlier attempt may have been stored without a response, and with an older timestamp.
    const missing = write.fingerprints.filter(
      (each) => (stored.get(each) ?? -Infinity) < write.timestamp - SERIES_GAP_MS,
    )
    write.isRepeated = missing.length === 0
    const count = missing.filter((each) => !seen.has(each)).length
    if (count > 0) found.push({ ...write, count })
    for (const each of missing) seen.add(each)
  }
  return found
}

/** @param writes newest first */
function describeUnrepeated(writes: readonly MissingWrite[], evidence: Evidence): string {
  const { connection, transactionalId, atMs } = writes[0]!
  const errors = [...new Set(writes.map(({ errorCode }) => errorName(errorCode)))]
  const isPartial = writes.some(({ fingerprints, records }) => fingerprints.length < records)
  const amounts = amountsText(writes, ({ count }) => count, evidence)
  const commit = transactionalId ? ` \`${transactionalId}\` then committed its transaction.` : ''
  return `Produce from client ${clientName(connection)} failed with ${listed(errors)} (last ${ago(evidence, atMs)}). The topic has not received ${isPartial ? 'at least ' : ''}${amounts} since.${commit}`
}

const succeededMs = (connection: ConnectionHistory, apiKey: ApiKey): number =>
  connection.succeededMs[apiKey] ?? NEVER

function hasStoppedRetrying({ connection }: RejectedWrite, { history, nowMs }: Evidence): boolean {
  const { clientId } = connection
  const own = history.connections.filter((each) => each.clientId === clientId)
  const [last] = own.toSorted((a, b) => (b.closedMs ?? 0) - (a.closedMs ?? 0))
  // A client reconnects if the broker has closed its last connection.
  if (last?.isClosedByClient && !own.some(isOpen)) return true
  const latest = history.rejectedWrites.find((each) => each.connection.clientId === clientId)!
  // A client that waits for a leader keeps requesting metadata.
  const lookupsMs = own.map((each) => succeededMs(each, ApiKey.Metadata))
  return nowMs - Math.max(latest.atMs, ...lookupsMs) >= QUIET_MS
}

/** Whether a write's transaction was certainly committed. An abort is a correct reaction to the error. */
function isCommitted({ transactionalId, atMs }: RejectedWrite, evidence: Evidence): boolean {
  const { history } = evidence
  const own = history.connections.filter((each) => each.transactionalId === transactionalId)
  const endsMs = own.map((each) => succeededMs(each, ApiKey.EndTxn)).filter((ms) => ms > atMs)
  if (endsMs.length === 0 || !areCoordinatorsRecorded(evidence)) return false
  // A connection records only its latest requests, so a later abort also hides the commit.
  return own
    .filter(({ openedMs }) => openedMs <= Math.min(...endsMs))
    .every((each) => Math.max(each.abortedMs, succeededMs(each, ApiKey.InitProducerId)) < atMs)
}

/** Whether no broker of another process can have received an abort. */
function areCoordinatorsRecorded({ metadata, histories = [] }: Evidence): boolean {
  const { partitions = [] } =
    metadata.topics.find(({ name }) => name === TRANSACTION_STATE_TOPIC) ?? {}
  return partitions.every(({ replicaNodes }) =>
    replicaNodes.every((id) => histories.some(({ nodeId }) => nodeId === id)),
  )
}
