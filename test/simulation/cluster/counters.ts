import type { Scenario } from './scenario.ts'

/** The counted events, by the part of a scenario that mainly causes them. */
const EVENTS = {
  any: ['flushes', 'truncations', 'reloaded replicas', 'ELR elections', 'sent regions'],
  churn: [
    'config changes',
    'record deletions',
    'topic deletions',
    'committed transactions',
    'aborted transactions',
    'delivered batches',
    'skipped aborted batches',
    'compactions',
    'retention deletions',
    'offset lookups',
    'late transactional writes',
  ],
  pipeline: [
    'records copied exactly once',
    'aborted copies',
    'stable offset fetches',
    'unstable offset fetches',
  ],
  groups: [
    'offset commits',
    'fenced offset commits',
    'classic assignments',
    'KIP-848 assignments',
    'KIP-848 revocations',
    'KIP-848 session timeouts',
  ],
  share: ['share acknowledgements', 'share redeliveries', 'share snapshots', 'dead letters'],
  unclean: ['unclean elections', 'losses by unclean elections'],
  admin: ['admin changes', 'described members', 'described transactions'],
  disks: [
    'directory moves',
    'offline directories',
    'I/O errors during startup',
    'exits after I/O errors',
    'replaced disks',
    'returned disks',
  ],
} as const

export const ADMIN_EVENTS: readonly string[] = EVENTS.admin
export const COUNTER_NAMES = Object.values(EVENTS).flat()

/** Returns whether a scenario has the part that causes an event or fault. */
export function canOccur(name: string, { workloads, hasSeveralDisks }: Scenario): boolean {
  const [part = 'any'] =
    Object.entries<readonly string[]>(EVENTS).find(([, names]) => names.includes(name)) ?? []
  return part === 'disks' ? hasSeveralDisks : ['any', ...workloads].includes(part)
}

/** How often each operation took effect in a run. Tests use this to prove that a run is not idle. */
export type Counters = Record<(typeof COUNTER_NAMES)[number], number>

export const newCounters = (): Counters =>
  Object.fromEntries(COUNTER_NAMES.map((name) => [name, 0])) as Counters

export function addCounts(
  totals: Record<string, number>,
  counts: Readonly<Record<string, number>>,
): void {
  for (const [name, count] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + count
}
