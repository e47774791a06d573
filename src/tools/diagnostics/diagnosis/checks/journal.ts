import { hasProducerId } from '../../../../protocol/records/index.ts'
import type { JournalEntry } from '../../journal-entry.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { journalEvents } from '../evidence/journal-events.ts'
import {
  about,
  clientSubject,
  finding,
  groupSubject,
  type SubjectFinding,
} from '../rules/finding.ts'
import type { ClientWarning } from './warnings/client-warning.ts'
import { recordWarnings } from './warnings/client-warnings.ts'
import { type Events, endOf } from './warnings/evidence.ts'

/** Converts the warnings that only the journal shows. */
export function* journalFindings(
  entries: readonly JournalEntry[],
  { history, capture }: Evidence,
): Iterable<SubjectFinding> {
  const events = journalEvents(entries, history.topicName)
  for (const warning of recordWarnings(events)) {
    if (isCorrected(warning, events)) continue
    const { kind, subject, message, evidence } = warning
    // The subject of a warning ends with a topic name, which has no spaces.
    const name = subject.slice(0, subject.lastIndexOf(' '))
    const isGroup = kind === 'offsets-outside-transaction' || kind === 'commit-one-short'
    const owner = isGroup ? groupSubject(name) : clientSubject(name)
    yield about(owner, finding(kind, message))
    for (const { number, text } of evidence) {
      const entry = entries.find((each) => each.number === number)!
      const exchange = capture.exchanges.findLast(
        ({ connection, correlationId }) =>
          connection.id === entry.connection && correlationId === entry.correlationId,
      )
      yield about(
        owner,
        finding(kind, `Journal entry ${number}: ${text}.`, { exchange: exchange?.number }),
      )
    }
  }
}

/** Whether the latest requests of a warning's client or group no longer have its cause. */
function isCorrected({ kind, subject, evidence }: ClientWarning, events: Events): boolean {
  const lastNumber = Math.max(...evidence.map(({ number }) => number))
  if (kind === 'retry-without-idempotence') {
    const write = events
      .filter((each) => each.type === 'write')
      .findLast(({ client, topic }) => `${client} ${topic}` === subject)
    return write !== undefined && hasProducerId(write.batch, 0)
  }
  const commits = events
    .filter((each) => each.type === 'commit')
    .filter(({ groupId, topic }) => `${groupId} ${topic}` === subject)
  const last = commits.at(-1)
  if (!last?.isTransactional || last.end === undefined) return false
  const sinceRestart = commits.slice(
    commits.findIndex(({ entry }) => entry.connection === last.entry.connection),
  )
  if (sinceRestart[0]!.entry.number <= lastNumber) return false
  if (kind === 'offsets-outside-transaction')
    return sinceRestart.every(({ isTransactional }) => isTransactional)
  const delivery = events
    .filter((each) => each.type === 'delivery')
    .findLast(({ place }) => place === last.place)
  return kind === 'commit-one-short' && delivery !== undefined && last.offset >= endOf(delivery)
}
