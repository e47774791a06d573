import { ErrorCode, type ErrorName, isRetriableCode } from '../../../protocol/errors.ts'
import type { Journal, JournalError } from '../../diagnostics/journal-entry.ts'
import type { Doubt } from './doubts.ts'

/** The time in ms within which the usual clients retry a write. */
const RETRY_MS = 1500

/**
 * Finds the writes that a fault has just rejected, and whose retry would now succeed. A handler that does not await
 * its send commits before that retry.
 *
 * @param nowMs the pacing clock's monotonic time
 */
export function pendingRetries(
  journal: Journal,
  activeFaults: readonly { readonly id: number }[],
  nowMs: number,
): readonly Doubt[] {
  const recent = journal
    .entries({ api: 'Produce' })
    .filter((each) => nowMs - each.monotonicMs < RETRY_MS)
  const latest = new Map(recent.map((entry) => [entry.clientId, entry]))
  return [...latest.values()]
    .filter(
      ({ faults }) => faults.length > 0 && !activeFaults.some(({ id }) => faults.includes(id)),
    )
    .filter(({ errors, outcome }) => errors.some(isRetriable) || outcome === 'disconnected')
    .map(({ clientId }) => {
      const text = `A fault has just failed a write of ${clientId}, which may still retry it`
      return { text, canEnd: true, level: 'notices' }
    })
}

const isRetriable = (name: JournalError): boolean =>
  Object.hasOwn(ErrorCode, name) && isRetriableCode(ErrorCode[name as ErrorName])
