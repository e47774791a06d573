const NAMES = [
  'config changes',
  'record deletions',
  'topic deletions',
  'committed transactions',
  'aborted transactions',
  'delivered batches',
  'skipped aborted batches',
  'compactions',
  'retention deletions',
  'flushes',
  'truncations',
  'reloaded replicas',
] as const

/** How often each operation took effect in a run. Tests use this to prove that a run is not idle. */
export type Counters = Record<(typeof NAMES)[number], number>

export const newCounters = (): Counters =>
  Object.fromEntries(NAMES.map((name) => [name, 0])) as Counters

export function addCounts(
  totals: Record<string, number>,
  counts: Readonly<Record<string, number>>,
): void {
  for (const [name, count] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + count
}
