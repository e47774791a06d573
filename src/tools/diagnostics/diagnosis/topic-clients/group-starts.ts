// Finds the groups that started after the beginning of a partition, and so never received its earlier records.

import { WorkBudget } from '../../../../env/time/scheduler.ts'
import type { GroupStart } from '../../../admin/inspect/topic-groups.ts'
import { NEVER } from '../../history/read-history.ts'
import { clientRuns } from '../activity/client-runs.ts'
import type { HistoryView } from '../evidence/history-view.ts'

/** The number of partitions that are examined before the event loop continues. */
const UNITS_PER_SLICE = 2000

/** Returns the lowest fetched offset of each group that had no offset in the partition when it first read it. */
export async function groupStarts(history: HistoryView): Promise<GroupStart[]> {
  const budget = new WorkBudget(UNITS_PER_SLICE)
  const starts = new Map<string, GroupStart>()
  const newGroups = new Set<string>()
  for (const run of await clientRuns(history, budget)) {
    for (const { read } of run.readers) {
      if (read.succeededMs === NEVER) continue
      const place = { topic: history.topicName(read.topic), partition: read.partition }
      if (history.isCreatedAfter(place, read.succeededMs)) continue
      const name = history.nameOf(read)
      // A fetch that may be the group's can only lower its start.
      for (const group of run.groupId === undefined ? run.possibleGroups : [run.groupId]) {
        const key = `${name} ${group}`
        const offset = Math.min(read.lowestFetchOffset, starts.get(key)?.offset ?? Infinity)
        starts.set(key, { ...place, group, offset })
        if (group === run.groupId && run.offsets.get(name)?.fetched === NEVER) newGroups.add(key)
      }
    }
    await budget.spend(1 + run.readers.length)
  }
  return [...newGroups].map((key) => starts.get(key)!).filter(({ offset }) => offset > 0)
}
