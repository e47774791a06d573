import type { JournalEntry } from '../../journal-entry.ts'
import type { HasFault } from './evidence.ts'

/** Selects the entries of an API, and of a failure if there is one. */
export const entriesOf = (
  entries: readonly JournalEntry[],
  ...[api, failure]: Parameters<HasFault>
): readonly JournalEntry[] =>
  entries.filter(
    (entry) =>
      entry.api === api &&
      (failure === undefined ||
        ((entry.clientId ?? '') === failure.clientId &&
          (failure.error === undefined || entry.errors.some((each) => each === failure.error)))),
  )

export const isInjected = ({ faults }: JournalEntry): boolean => faults.length > 0
