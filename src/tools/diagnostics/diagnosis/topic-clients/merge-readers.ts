import { readerName, type TopicReader } from './model.ts'

/** Merges the reports about one topic's readers, by group or else by client id. */
export function mergeReaders(reports: readonly TopicReader[]): readonly TopicReader[] {
  const merged = new Map<string, TopicReader>()
  for (const reader of reports) {
    const key = `${reader.group === null ? 'client' : 'group'} ${readerName(reader)}`
    const known = merged.get(key) ?? reader
    merged.set(key, {
      group: reader.group,
      clients: union(known.clients, reader.clients),
      possibleGroups: union(known.possibleGroups, reader.possibleGroups),
      isActive: known.isActive || reader.isActive,
    })
  }
  return [...merged.values()].sort(byRelevance)
}

const union = (a: readonly string[], b: readonly string[]): readonly string[] =>
  [...new Set([...a, ...b])].sort()

/** Active readers come first, and groups precede other consumers. */
function byRelevance(a: TopicReader, b: TopicReader): number {
  if (a.isActive !== b.isActive) return a.isActive ? -1 : 1
  if ((a.group === null) !== (b.group === null)) return a.group === null ? 1 : -1
  return readerName(a) < readerName(b) ? -1 : 1
}
