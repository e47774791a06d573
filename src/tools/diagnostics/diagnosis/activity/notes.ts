// The notes that need to know which connections belong to a consumer.

import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed } from '../../../../util/format.ts'
import { NEVER } from '../../history/read-history.ts'
import { PROBLEM_MS } from '../evidence/evidence.ts'
import { COMMAND_CLIENT_ID, clientName } from '../evidence/history-view.ts'
import {
  about,
  clientSubject,
  finding,
  groupSubject,
  type SubjectFinding,
} from '../rules/finding.ts'
import type { RuleName } from '../rules/rules.ts'
import { LONG_WAIT_MS } from './consumer-sentence.ts'
import type { ActivityContext, ObservedClient } from './context.ts'
import type { PartitionRead } from './partition-reads.ts'
import { namesOf, offsetsText, skippedRange } from './topic-clauses.ts'

export async function consumerNotes(context: ActivityContext): Promise<readonly SubjectFinding[]> {
  const consumers = context.clients.filter(
    ({ run, reads }) => reads.length > 0 && run.first.clientId !== COMMAND_CLIENT_ID,
  )
  const notes: SubjectFinding[] = []
  for (const same of Map.groupBy(
    consumers,
    ({ run }) => run.groupId ?? `\n${run.first.clientId}`,
  ).values()) {
    // A later run shows whether the remedy was applied.
    const fetchedLater = new Set<string>()
    const receivedLater = new Set<string>()
    for (const client of same) {
      const { run, reads } = client
      const without = (names: ReadonlySet<string>): readonly PartitionRead[] =>
        reads.filter((each) => run.isConnected || !names.has(partitionName(each)))
      notes.push(...startedAtEnd(client, without(receivedLater), context))
      notes.push(...heldFetches(client, without(fetchedLater)))
      for (const read of reads) {
        fetchedLater.add(partitionName(read))
        if (read.received > 0) receivedLater.add(partitionName(read))
      }
      await context.budget.spend(reads.length)
    }
  }
  return notes
}

function* startedAtEnd(
  client: ObservedClient,
  reads: readonly PartitionRead[],
  { groups, evidence }: ActivityContext,
): Iterable<SubjectFinding> {
  const { run } = client
  if (evidence.nowMs - run.openedMs > PROBLEM_MS) return
  const candidates = reads.filter(hasSkippedAll)
  if (candidates.length === 0) return
  const { partitions = [] } = groups.get(run.groupId!) ?? {}
  const committed = new Map(partitions.map((each) => [partitionName(each), each.committed]))
  // A lower offset shows that the group has been reset.
  const skipped = candidates.filter(
    (each) => (committed.get(partitionName(each)) ?? each.startOffset) >= each.startOffset,
  )
  for (const own of Map.groupBy(skipped, ({ topic }) => topic).values()) {
    const offsets = offsetsText(own, ({ startOffset }) => startOffset)
    const text = `started at the end of ${namesOf(own)} (${offsets}), and has received no records there.`
    const note = noteAbout(client, own, 'started-at-end', text)
    yield { ...note, facts: { ...note.facts, unreadPartitions: own } }
  }
}

function hasSkippedAll(read: PartitionRead): boolean {
  const { startKind, received, outOfRangeOffset, groupOffset } = read
  if (read.isSplit) return false
  if (received > 0 || outOfRangeOffset !== NEVER || (groupOffset?.fetched ?? NEVER) >= 0)
    return false
  const { from, to } = skippedRange(read)
  return startKind === 'end' && to > from
}

function* heldFetches(
  client: ObservedClient,
  reads: readonly PartitionRead[],
): Iterable<SubjectFinding> {
  const held = reads.filter(
    ({ last: { connection } }) =>
      connection.heldFetches > 0 && connection.maxWaitMs >= LONG_WAIT_MS,
  )
  if (held.length === 0) return
  const { minBytes, maxWaitMs, heldFetches } = held[0]!.last.connection
  const topics = listed([...new Set(held.map(({ topic }) => topic))])
  const text = `requests at least ${minBytes} bytes, so the broker held available records of ${topics} for up to ${formatDuration(maxWaitMs)} in ${counted(heldFetches, 'fetch', 'fetches')}.`
  yield noteAbout(client, held, 'fetch-min-bytes', text)
}

/** @param predicate the sentence without its subject */
function noteAbout(
  { run, library }: ObservedClient,
  reads: readonly PartitionRead[],
  rule: RuleName,
  predicate: string,
): SubjectFinding {
  const name = clientName(run.first)
  const facts = { library, topics: [...new Set(reads.map(({ topic }) => topic))] }
  const subject = run.groupId === undefined ? clientSubject(name) : groupSubject(run.groupId)
  const client =
    run.isConnected && run.members.length > 0
      ? { members: run.members.map(({ memberId }) => memberId) }
      : { clientId: run.first.clientId }
  return about(subject, finding(rule, `${name} ${predicate}`, { ...client, facts }))
}
