// Reports the recorded reasons that have a rule of their own.

import { describeReason } from '../../../../protocol/rejection.ts'
import { formatDuration } from '../../../../util/format.ts'
import { ago, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { clientName } from '../evidence/history-view.ts'
import { transactionsOverview } from '../evidence/transactions.ts'
import { about, clientSubject, finding, type SubjectFinding } from '../rules/finding.ts'
import { PERSISTENT_MS } from './failed-requests.ts'
import { resolve } from './failure-recovery.ts'

export function* repeatedPartitions(evidence: Evidence): Iterable<SubjectFinding> {
  const { histories = [], nowMs, sinceMs = Number.NEGATIVE_INFINITY } = evidence
  for (const { connection, api, topic, reason, atMs } of histories.flatMap(
    ({ failures }) => failures.dataLosses,
  )) {
    if (atMs < sinceMs || nowMs - atMs >= PROBLEM_MS) continue
    const client = clientName(connection)
    const text = `${api} from client ${client} for topic ${topic} succeeded (last ${ago(evidence, atMs)}), but ${describeReason(reason)}.`
    yield about(
      clientSubject(client),
      finding('repeated-partition', text, { clientId: connection.clientId }),
    )
  }
}

/** Finds the transactions whose pending offsets keep a consumer from starting. */
export async function* pendingOffsets(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const blocked = evidence.history.failures.flatMap((failure) => {
    const { rejection, sinceMs, lastMs } = failure
    if (rejection?.reason?.kind !== 'pending-offset') return []
    if (lastMs - sinceMs < PERSISTENT_MS || resolve(failure, evidence)) return []
    return { ...failure, topic: rejection.topic, producerId: rejection.reason.producerId }
  })
  if (blocked.length === 0) return
  const { transactions } = await transactionsOverview(evidence.brokers)
  for (const { connection, groupId = '', topic, producerId, sinceMs, lastMs } of blocked) {
    const open = transactions.find(
      (each) => each.producerId === producerId && each.state === 'Ongoing',
    )
    if (open === undefined) continue
    const name = open.transactionalId
    const text = `The transaction of \`${name}\` has a pending offset of group ${groupId} for topic ${topic}, and its timeout is ${formatDuration(open.timeoutMs)}. OffsetFetch from client ${clientName(connection)} has failed with UNSTABLE_OFFSET_COMMIT for ${formatDuration(lastMs - sinceMs)}.`
    const found = finding('blocking-transaction', text, { see: ['transactions'] })
    yield about({ kind: 'Transaction', name, groups: [groupId] }, found)
  }
}
