import { readerName, type TopicReader } from './model.ts'

/** Merges the reports about one topic's readers, by group or else by client id. */
export function mergeReaders(reports: readonly TopicReader[]): readonly TopicReader[] {
  const keyOf = (reader: TopicReader): string =>
    `${reader.group === null ? 'client' : 'group'} ${readerName(reader)}`
  return [...Map.groupBy(reports, keyOf).values()].map(merge).sort(byRelevance)
}

function merge(reports: readonly TopicReader[]): TopicReader {
  const clientsOf = (some: readonly TopicReader[]) => some.flatMap(({ clients }) => clients).sort()
  const active = reports.filter(({ isActive }) => isActive)
  return {
    group: reports[0]!.group,
    // Former clients come last, because a short list omits them.
    clients: [...new Set([...clientsOf(active), ...clientsOf(reports)])],
    possibleGroups: [...new Set(reports.flatMap(({ possibleGroups }) => possibleGroups))].sort(),
    isActive: active.length > 0,
  }
}

/** Active readers come first, and groups precede other consumers. */
function byRelevance(a: TopicReader, b: TopicReader): number {
  if (a.isActive !== b.isActive) return a.isActive ? -1 : 1
  if ((a.group === null) !== (b.group === null)) return a.group === null ? 1 : -1
  return readerName(a) < readerName(b) ? -1 : 1
}
