// Finds mistakes of producers that cause no error response.

import { ApiKey } from '../../../../protocol/api-keys.ts'
import { formatDuration } from '../../../../util/format.ts'
import { transactionListing } from '../../../admin/inspect/transactions.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'
import { ago, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { clientName } from '../evidence/history-view.ts'
import { about, finding, type SubjectFinding } from '../rules/finding.ts'

const YEAR_MS = 365 * 24 * 3_600_000

/** Finds aborted transactions that no client has ended. */
export async function* timedOutTransactions(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const { history, brokers, nowMs, wallMs } = evidence
  const unfinished = new Map<string, number>()
  for (const [id, connections] of Map.groupBy(
    history.connections,
    (each) => each.transactionalId,
  )) {
    if (!id) continue
    const lastMs = (apiKey: number): number =>
      Math.max(...connections.map(({ succeededMs }) => succeededMs[apiKey] ?? 0))
    const writtenMs = lastMs(ApiKey.Produce)
    if (writtenMs > Math.max(lastMs(ApiKey.EndTxn), lastMs(ApiKey.InitProducerId)))
      unfinished.set(id, writtenMs)
  }
  if (unfinished.size === 0) return
  const { items } = await transactionListing(brokers)
  for (const { transactionalId: name, state, startedMs, timeoutMs } of items) {
    const writtenMs = unfinished.get(name)
    if (writtenMs === undefined || state !== 'CompleteAbort') continue
    if (wallMs - startedMs < timeoutMs || nowMs - writtenMs > timeoutMs + PROBLEM_MS) continue
    const text = `The transaction of \`${name}\` was aborted after its timeout of ${formatDuration(timeoutMs)}. Its last write was ${ago(evidence, writtenMs)}.`
    yield about(
      { kind: 'Transaction', name, groups: [] },
      finding('transaction-timed-out', text, { see: ['transactions'] }),
    )
  }
}

export function* timestampsInSeconds({
  history,
  wallMs,
  nowMs,
}: Evidence): Iterable<SubjectFinding> {
  const isInSeconds = (timestamp: number): boolean => Math.abs(timestamp * 1000 - wallMs) <= YEAR_MS
  const isCorrected = (old: ConnectionHistory, topic: string): boolean =>
    history.connections.some(
      ({ clientId, openedMs, writes }) =>
        clientId === old.clientId &&
        openedMs > (old.closedMs ?? Infinity) &&
        writes.has(topic) &&
        !isInSeconds(writes.get(topic)!.firstTimestamp),
    )
  for (const connection of history.connections) {
    for (const [topic, { firstTimestamp, lastMs }] of connection.writes) {
      if (!isInSeconds(firstTimestamp) || nowMs - lastMs > PROBLEM_MS) continue
      if (isCorrected(connection, topic)) continue
      const name = history.topicName(topic)
      const text = `Client ${clientName(connection)} wrote a record with the timestamp ${firstTimestamp} to \`${name}\`.`
      yield about(
        { kind: 'Topic', name, groups: [] },
        finding('timestamp-in-seconds', text, {
          clientId: connection.clientId,
          see: ['topics', name],
        }),
      )
    }
  }
}
