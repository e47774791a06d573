import { groupBy } from '../../../util/group-by.js'
import type { JournalEntry } from '../../journal-entry.js'
import type { ClientWarning } from '../client-warning.js'
import type { Commit, Delivery, Write } from '../journal-events.js'
import {
  contentOf,
  type Events,
  endOf,
  evidenceOf,
  groupsByClient,
  isAppended,
} from './evidence.js'

/** Finds an OffsetCommit that commits the progress of a transaction before that transaction ends. */
export function* commitsDuringTransactions(events: Events): Iterable<ClientWarning> {
  const all = events.filter((each) => each.type === 'commit')
  for (const commits of groupBy(all, ({ place, groupId }) => `${place} ${groupId}`).values()) {
    for (const [i, commit] of commits.entries()) {
      const { groupId, topic, place, offset, entry } = commit
      const pending = commits[i - 1]
      if (commit.isTransactional || !commit.isFromMember || pending?.end === undefined) continue
      const isProgress = pending.offset > (commits[i - 2]?.offset ?? Infinity)
      if (!isProgress || offset < pending.offset || pending.end.number < entry.number) continue
      yield {
        kind: 'offsets-outside-transaction',
        subject: `${groupId} ${topic}`,
        message: `Group ${groupId} committed offset ${offset} of ${place} with OffsetCommit while the transaction for those records was still open, so an abort would skip them. Commit only with sendOffsetsToTransaction.`,
        evidence: evidenceOf(pending, commit),
      }
    }
  }
}

/** Finds results that two committed transactions wrote, because their input was delivered again. */
export function* repeatedResults(
  events: Events,
  entries: readonly JournalEntry[],
): Iterable<ClientWarning> {
  const groupsOf = groupsByClient(entries)
  const commits = events.filter((each) => each.type === 'commit')
  const offsetsOf = new Map(
    [...groupBy(commits, ({ end }) => `${end?.number}`).values()].map((all) => [all[0]!.end, all]),
  )
  const lastCommits = new Map<string, Commit>()
  const results = new Map<string, Write>()
  /** For each client, its latest delivery of an offset that it had passed. */
  const repeats = new Map<string, Delivery>()
  const furthest = new Map<string, number>()
  /** Groups whose offsets were moved back, so that they repeat records on purpose. */
  const rewound = new Set<string>()
  for (const event of events) {
    const { client, place, entry } = event
    if (event.type === 'commit') {
      const key = `${place} ${event.groupId}`
      if (!event.isTransactional && !event.isFromMember && lastCommits.has(key)) rewound.add(key)
      lastCommits.set(key, event)
    } else if (event.type === 'delivery' && event.fetchOffset !== undefined) {
      const key = `${place} ${client}`
      const passed = furthest.get(key) ?? 0
      if (event.fetchOffset < passed) repeats.set(client, event)
      furthest.set(key, endOf(event))
    }
    if (!isAppended(event) || event.end?.request.committed !== true) continue
    const earlier = results.get(contentOf(event))
    results.set(contentOf(event), event)
    const again = repeats.get(client)
    const [groupId, otherGroup] = groupsOf.get(entry.clientId) ?? []
    if (earlier === undefined || again === undefined || again.entry.number < earlier.end!.number)
      continue
    const key = `${again.place} ${groupId}`
    if (groupId === undefined || otherGroup !== undefined || rewound.has(key)) continue
    // The application itself has sought back.
    if ((lastCommits.get(key)?.offset ?? 0) > again.fetchOffset!) continue
    const offsets = [earlier, event].flatMap(({ end }) => offsetsOf.get(end) ?? [])
    const subject = `${groupId} ${again.topic}`
    const observed = `Group ${groupId} received ${again.place} from offset ${again.fetchOffset} again, and committed the same results to ${place} twice.`
    const isUnchanged = ({ place, offset }: Commit) =>
      place === again.place && offset === again.fetchOffset
    if (offsets.length === 0) {
      const message = `${observed} Neither transaction includes the group's offsets, which exactly-once processing requires (sendOffsetsToTransaction).`
      yield {
        kind: 'offsets-outside-transaction',
        subject,
        message,
        evidence: evidenceOf(earlier, again, event),
      }
    } else if (offsets.length === 2 && offsets.every(isUnchanged)) {
      const message = `${observed} Both transactions commit offset ${again.fetchOffset}. A committed offset must be that of the next record to read.`
      yield {
        kind: 'commit-one-short',
        subject,
        message,
        evidence: evidenceOf(earlier, offsets[0]!, again, event, offsets[1]!),
      }
    }
  }
}
