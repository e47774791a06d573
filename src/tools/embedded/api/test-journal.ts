import type { RequestJournal } from '../../diagnostics/journal.ts'
import type { Journal, JournalEntry, JournalFilter } from '../../diagnostics/journal-entry.ts'
import { IncompleteResultError } from '../checks/incomplete-result-error.ts'
import type { UsageChecks } from '../checks/usage-checks.ts'
import { isolateCallback } from '../checks/user-callback.ts'

type Listener = (entry: JournalEntry) => void

/** The journal of the test API, which reports misspelt filters and evicted entries. */
export class TestJournal implements Journal {
  /** One wrapper per listener, so that a listener that is added twice is called once. */
  readonly #isolated = new WeakMap<Listener, Listener>()
  private readonly journal: RequestJournal
  private readonly checks: UsageChecks

  constructor(journal: RequestJournal, checks: UsageChecks) {
    this.journal = journal
    this.checks = checks
  }

  get lastNumber(): number {
    return this.journal.lastNumber
  }

  entries(filter: JournalFilter = {}): readonly JournalEntry[] {
    const { journal, checks } = this
    checks.journalFilter(filter)
    const { api, after = 0 } = filter
    if (journal.hasEvicted(api, Math.max(after, checks.testStart ?? 0))) {
      throw new IncompleteResultError(
        `The journal is full and has evicted ${api ?? 'some'} requests. Select later requests with after, or clear the journal before the action under test`,
      )
    }
    return journal.entries(filter, (warning) => checks.warn(warning))
  }

  clear(): void {
    this.journal.clear()
  }

  listen(listener: Listener): () => void {
    const isolated = this.#isolated.getOrInsertComputed(listener, () => isolateCallback(listener))
    const remove = this.journal.listen(isolated)
    return () => {
      this.#isolated.delete(listener)
      remove()
    }
  }
}
