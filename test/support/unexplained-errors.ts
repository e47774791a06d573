import type { JournalEntry } from '../../src/index.ts'

/** The errors that report the state of the cluster or a normal step of a protocol, and not a mistake of the client. */
const NOT_CAUSED_BY_CLIENT: ReadonlySet<string> = new Set([
  'CONCURRENT_TRANSACTIONS',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'LEADER_NOT_AVAILABLE',
  'MEMBER_ID_REQUIRED',
  // Another partition of the request has the reason.
  'OPERATION_NOT_ATTEMPTED',
  'REBALANCE_IN_PROGRESS',
  'REQUEST_TIMED_OUT',
])

/** Returns the errors of a request that a client has caused, and that have no complete reason. */
export function unexplainedErrors({ errors, reasons = [] }: JournalEntry): string[] {
  const complete = reasons.filter(
    ({ message }) => !/(?<!an )\bundefined\b|\[object|NaN ?$/.test(message),
  )
  return errors.filter(
    (each) => !NOT_CAUSED_BY_CLIENT.has(each) && !complete.some(({ error }) => error === each),
  )
}
