import { sendersOf } from '../../../journal.ts'
import type { JournalEntry } from '../../../journal-entry.ts'
import type { Commit, Delivery, JournalEvent, Write } from '../../evidence/journal-events.ts'
import type { ClientWarning } from './client-warning.ts'
import { contentOf, type Events, endOf, evidenceOf, isAppended } from './evidence.ts'

/** Finds an OffsetCommit that commits the progress of a transaction before that transaction ends. */
export function* commitsDuringTransactions(events: Events): Iterable<ClientWarning> {
  const all = events.filter((each) => each.type === 'commit')
  for (const commits of Map.groupBy(all, ({ place, groupId }) => `${place} ${groupId}`).values()) {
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
export function* repeatedResults(events: Events): Iterable<ClientWarning> {
  const commits = events.filter((each) => each.type === 'commit')
  const commitsByEnd = Map.groupBy(commits, ({ end }) => end?.number)
  const progress = new ConsumerProgress()
  const results = new Map<string, Write>()
  for (const event of events) {
    progress.add(event)
    if (!isAppended(event) || event.end?.request.committed !== true) continue
    const first = results.get(contentOf(event))
    results.set(contentOf(event), event)
    if (first === undefined) continue
    const redelivery = progress.redeliverySince(event.client, first.end!)
    if (redelivery === undefined) continue
    const [groupId, otherGroup] = sendersOf(redelivery.entry).groupIds
    if (groupId === undefined || otherGroup !== undefined) continue
    if (progress.isDeliberate(redelivery, groupId)) continue
    const offsets = [first, event].flatMap(({ end }) => commitsByEnd.get(end!.number) ?? [])
    yield* explainRepetition({ groupId, first, redelivery, second: event, offsets })
  }
}

/** Tracks deliveries and commits in journal order, to find records that are delivered again. */
class ConsumerProgress {
  /** By partition and group. */
  readonly #lastCommits = new Map<string, Commit>()
  /** The partitions and groups whose offsets a tool has changed. */
  readonly #rewound = new Set<string>()
  /** The offset after the last delivery, by partition, client and possible groups. */
  readonly #positions = new Map<string, number>()
  /** For each client, its latest delivery of an offset that it had passed. */
  readonly #redeliveries = new Map<string, Delivery>()

  add(event: JournalEvent): void {
    if (event.type === 'commit') this.#addCommit(event)
    if (event.type === 'delivery') this.#addDelivery(event)
  }

  redeliverySince(client: string, since: JournalEntry): Delivery | undefined {
    const latest = this.#redeliveries.get(client)
    return latest !== undefined && latest.entry.number >= since.number ? latest : undefined
  }

  /** Returns whether a tool has reset the group's offset, or the application has sought before it. */
  isDeliberate({ place, fetchOffset }: Delivery, groupId: string): boolean {
    const key = `${place} ${groupId}`
    const committed = this.#lastCommits.get(key)?.offset ?? 0
    return this.#rewound.has(key) || committed > fetchOffset!
  }

  #addCommit(commit: Commit): void {
    const key = `${commit.place} ${commit.groupId}`
    const isFromTool = !commit.isTransactional && !commit.isFromMember
    if (isFromTool && this.#lastCommits.has(key)) this.#rewound.add(key)
    this.#lastCommits.set(key, commit)
  }

  #addDelivery(delivery: Delivery): void {
    const { place, client, fetchOffset } = delivery
    if (fetchOffset === undefined) return
    const key = `${place} ${client} ${sendersOf(delivery.entry).groupIds}`
    if (fetchOffset < (this.#positions.get(key) ?? 0)) this.#redeliveries.set(client, delivery)
    this.#positions.set(key, endOf(delivery))
  }
}

/** Two committed writes of the same records, with a redelivery between them. */
interface Repetition {
  readonly groupId: string
  readonly first: Write
  readonly redelivery: Delivery
  readonly second: Write
  /** The offsets that the two transactions committed. */
  readonly offsets: readonly Commit[]
}

/** Yields a warning if the transactions' offsets explain the repetition. */
function* explainRepetition(repetition: Repetition): Iterable<ClientWarning> {
  const { groupId, first, redelivery, second, offsets } = repetition
  const { topic, place, fetchOffset } = redelivery
  const subject = `${groupId} ${topic}`
  const observed = `Group ${groupId} received ${place} from offset ${fetchOffset} again, and committed the same results to ${second.place} twice.`
  const isUnchanged = (commit: Commit): boolean =>
    commit.place === place && commit.offset === fetchOffset
  if (offsets.length === 0) {
    yield {
      kind: 'offsets-outside-transaction',
      subject,
      message: `${observed} Neither transaction includes the group's offsets, which exactly-once processing requires (sendOffsetsToTransaction).`,
      evidence: evidenceOf(first, redelivery, second),
    }
  } else if (offsets.length === 2 && offsets.every(isUnchanged)) {
    yield {
      kind: 'commit-one-short',
      subject,
      message: `${observed} Both transactions commit offset ${fetchOffset}. A committed offset must be that of the next record to read.`,
      evidence: evidenceOf(first, offsets[0]!, redelivery, second, offsets[1]!),
    }
  }
}
