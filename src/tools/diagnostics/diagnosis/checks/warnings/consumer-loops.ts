import { partitionName } from '../../../../../protocol/topic-partition.ts'
import { assignedPartitions, type Evidence } from '../../evidence/evidence.ts'
import { HistoryView } from '../../evidence/history-view.ts'
import type { TopicNameLookup } from '../../evidence/journal-events.ts'
import { streamsMembers } from '../../evidence/streams-partitions.ts'
import { currentPartitions, describeLoop, findLoops, type OwnedPartition } from '../loops.ts'
import type { ClientWarning } from './client-warning.ts'
import { type Events, evidenceOf } from './evidence.ts'

/** Returns undefined if the brokers are unavailable. */
export type EvidenceLookup = () => Promise<Evidence | undefined>

/** Reports each loop for as long as the journal has its repeated deliveries. */
export async function loopWarnings(
  events: Events,
  topicName: TopicNameLookup,
  lookUpEvidence: EvidenceLookup,
): Promise<readonly ClientWarning[]> {
  const deliveries = events
    .filter((each) => each.type === 'delivery')
    .filter(({ entry }) => entry.faults.length === 0)
  const byOffset = Map.groupBy(deliveries, ({ place, fetchOffset, entry }) =>
    keyOf(place, fetchOffset, entry.clientId ?? ''),
  )
  const hasRepeats = byOffset.size < deliveries.length
  const evidence = hasRepeats ? await lookUpEvidence() : undefined
  if (evidence === undefined) return []
  // The history of the evidence omits the readers of deleted topics.
  const history = new HistoryView(
    evidence.histories ?? [],
    (id) => topicName(id) ?? evidence.history.topicName(id),
    evidence.sinceMs,
  )
  return [...findLoops([...ownedPartitions(events, history, evidence)], history)].flatMap(
    (loop) => {
      const { place, offset, member } = loop
      const key = keyOf(partitionName(place), offset, member.connection.clientId)
      const [first, second, ...later] = byOffset.get(key) ?? []
      if (first === undefined || second === undefined) return []
      return {
        kind: 'consumer-loop',
        subject: `${first.client} ${first.topic}`,
        message: describeLoop(loop),
        evidence: evidenceOf(first, second, ...later.slice(-1)),
      }
    },
  )
}

const keyOf = (place: string, offset: number | undefined, clientId: string): string =>
  `${place} ${offset} ${clientId}`

/** Uses the journal's last commit if a partition is deleted, or its leader or the coordinator is down. */
function* ownedPartitions(
  events: Events,
  history: HistoryView,
  evidence: Evidence,
): Iterable<OwnedPartition> {
  const current = new Map(
    currentPartitions(evidence, history).map((place) => [
      `${partitionName(place)} ${place.group.groupId}`,
      place,
    ]),
  )
  const commits = new Map(
    events
      .filter((each) => each.type === 'commit')
      .map((each) => [`${each.place} ${each.groupId}`, each.offset]),
  )
  for (const [groupId, members] of [...history.members, ...streamsMembers(history)]) {
    for (const place of assignedPartitions(members, history)) {
      const key = `${partitionName(place)} ${groupId}`
      yield current.get(key) ?? { ...place, committed: commits.get(key) ?? null, lag: null }
    }
  }
}
