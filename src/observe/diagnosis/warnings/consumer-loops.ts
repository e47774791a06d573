import { isControl } from '../../../protocol/records/index.js'
import { groupBy } from '../../../util/group-by.js'
import type { JournalEntry } from '../../journal-entry.js'
import type { ClientWarning } from '../client-warning.js'
import { type Events, evidenceOf, groupsByClient } from './evidence.js'

/** Number of deliveries of one offset that count as a loop. */
const LOOP_DELIVERIES = 5

/** A rebalance of an existing member. The numbers are those of its SyncGroup requests. */
interface Rejoin {
  readonly clientId: string | null
  readonly first: number
  readonly number: number
}

function rejoinsIn(entries: readonly JournalEntry[]): readonly Rejoin[] {
  const syncs = entries.filter(({ api }) => api === 'SyncGroup')
  return [...groupBy(syncs, ({ request }) => `${request.memberId}`).values()].flatMap(
    ([first, ...later]) =>
      later.map(({ clientId, number }) => ({ clientId, first: first!.number, number })),
  )
}

/** Whether a rebalance interrupted a member between two fetches, which makes it fetch again. */
const isInterrupted = (rejoins: readonly Rejoin[], from: JournalEntry, to: JournalEntry): boolean =>
  rejoins.some(
    ({ clientId, first, number }) =>
      clientId === from.clientId &&
      first < from.number &&
      from.number < number &&
      number < to.number,
  )

/** Finds a group that repeatedly receives a record and does not commit it. */
export function* consumerLoops(
  events: Events,
  entries: readonly JournalEntry[],
): Iterable<ClientWarning> {
  const groupsOf = groupsByClient(entries)
  const rejoins = rejoinsIn(entries)
  const committed = new Map<string, number>()
  for (const each of events) {
    if (each.type === 'commit') committed.set(`${each.place} ${each.groupId}`, each.offset)
  }
  const deliveries = events
    .filter((each) => each.type === 'delivery')
    .filter(({ entry }) => groupsOf.has(entry.clientId) && entry.faults.length === 0)
    .filter(
      ({ batches, hasAborted }) => !hasAborted && batches.some((batch) => !isControl(batch, 0)),
    )
  const latest = new Map(deliveries.map((each) => [`${each.place} ${each.client}`, each]))
  for (const same of groupBy(
    deliveries,
    (each) => `${each.place} ${each.fetchOffset} ${each.client}`,
  ).values()) {
    const last = same.at(-1)!
    const { client, topic, place, fetchOffset, entry } = last
    const groups = groupsOf.get(entry.clientId)!
    const attempts = same.filter(
      (each, i) => i === 0 || !isInterrupted(rejoins, same[i - 1]!.entry, each.entry),
    )
    if (fetchOffset === undefined || attempts.length - (groups.size - 1) < LOOP_DELIVERIES) continue
    const offsets = [...groups].flatMap((groupId) => committed.get(`${place} ${groupId}`) ?? [])
    // A consumer that never commits reads its partitions again after each start.
    const isStuck =
      offsets.length > 0
        ? offsets.every((offset) => offset === fetchOffset)
        : latest.get(`${place} ${client}`) === last &&
          same.every(({ nextOffset = 0 }) => nextOffset <= fetchOffset)
    if (!isStuck) continue
    yield {
      kind: 'consumer-loop',
      subject: `${client} ${topic}`,
      message: `Client ${client} fetched offset ${fetchOffset} of ${place} ${same.length} times, and its group has not committed a later offset.`,
      evidence: evidenceOf(same[0]!, same[1]!, last),
    }
  }
}
