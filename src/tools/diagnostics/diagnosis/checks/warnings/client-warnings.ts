// Detects harm in the journal. A setting or a pattern that a correct client can have is not reported.

import type { JournalEntry } from '../../../journal-entry.ts'
import {
  fetchedTopicNames,
  journalEvents,
  type TopicNameLookup,
} from '../../evidence/journal-events.ts'
import { abortedReads } from './aborted-reads.ts'
import type { ClientWarning } from './client-warning.ts'
import { type EvidenceLookup, loopWarnings } from './consumer-loops.ts'
import type { Events } from './evidence.ts'
import { retriesWithoutIdempotence } from './retries.ts'
import { commitsDuringTransactions, repeatedResults } from './transaction-offsets.ts'

const MAX_WARNINGS_PER_DETECTOR = 20

type Detector = (events: Events) => Iterable<ClientWarning>

const DETECTORS: readonly Detector[] = [
  retriesWithoutIdempotence,
  commitsDuringTransactions,
  repeatedResults,
  abortedReads,
]

/** @param entries oldest first */
export async function clientWarnings(
  entries: readonly JournalEntry[],
  topicName: TopicNameLookup,
  lookUpEvidence: EvidenceLookup,
): Promise<readonly ClientWarning[]> {
  const fetched = fetchedTopicNames(entries)
  const nameOf: TopicNameLookup = (id) => topicName(id) ?? fetched.get(id)
  const events = journalEvents(entries, nameOf)
  const loops = await loopWarnings(events, nameOf, lookUpEvidence)
  return [...recordWarnings(events), ...distinct([loops])]
}

/** Returns the warnings about duplicated and aborted records, which only the journal shows. */
export const recordWarnings = (events: Events): readonly ClientWarning[] =>
  distinct(DETECTORS.map((detect) => detect(events)))

/** Selects the first warning of each kind and subject. */
function distinct(byDetector: readonly Iterable<ClientWarning>[]): readonly ClientWarning[] {
  const found = new Map<string, ClientWarning>()
  for (const warnings of byDetector) {
    const limit = found.size + MAX_WARNINGS_PER_DETECTOR
    for (const warning of warnings) {
      const key = `${warning.kind} ${warning.subject}`
      found.getOrInsert(key, warning)
      if (found.size === limit) break
    }
  }
  return [...found.values()]
}
