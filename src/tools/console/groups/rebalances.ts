import type { Capture } from '../../capture/capture.ts'
import { groupExchanges } from '../../diagnostics/diagnosis/evidence/group-exchanges.ts'
import type { Rebalance } from '../../diagnostics/diagnosis/evidence/rebalance.ts'
import { classicRebalances } from './classic-rebalances.ts'
import { consumerRebalances } from './consumer-rebalances.ts'

/** Limits the response size. Older rebalances are rarely needed. */
const MAX_REBALANCES = 50

/**
 * Reconstructs a group's rebalances from captured exchanges, newest first. A group can have members of both
 * protocols during a migration.
 *
 * @param topics topic names by ID
 */
export function rebalancesOf(
  { exchanges, gaps, evictions }: Pick<Capture, 'exchanges' | 'gaps' | 'evictions'>,
  groupId: string,
  topics: ReadonlyMap<string, string>,
): readonly Rebalance[] {
  const captured = groupExchanges(exchanges, groupId)
  // The group can change in a gap, so each period between gaps is reconstructed separately.
  const ends = [...gaps.map(({ after }) => after), Infinity]
  return ends
    .map((end, i) =>
      captured.filter(({ exchange }) => exchange > (ends[i - 1] ?? 0) && exchange <= end),
    )
    .flatMap((period) => [
      ...classicRebalances(period),
      ...consumerRebalances(period, topics, evictions.routineUntilMs),
    ])
    .sort((a, b) => b.startedMs - a.startedMs || b.id - a.id)
    .slice(0, MAX_REBALANCES)
}
