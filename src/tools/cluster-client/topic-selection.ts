// Selects topics by name or pattern, for the commands and the console.

/** The topics of brokers, registries and MirrorMaker, and the usual names of Kafka Connect's. */
const INTERNAL_TOPIC =
  /^(__|_schemas$|_schema_encoders$|_dek_registry_keys$|_confluent|_redpanda|mm2-.*\.internal$)|\.checkpoints\.internal$|^(_|docker-)?connect-(configs|offsets|status)$/

export const hasInternalName = (name: string): boolean => INTERNAL_TOPIC.test(name)

/** Topic names cannot contain `*` or `?`. */
export const isTopicPattern = (text: string): boolean => /[*?]/.test(text)

/** Splits a list of names and patterns at its commas, which topic names cannot contain. */
export const splitTopicList = (text: string): string[] =>
  text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '')

/** Matches `*` with any text and `?` with one character. A regular expression could backtrack for too long. */
export function matchesTopicPattern(name: string, pattern: string): boolean {
  let [at, next] = [0, 0]
  let retry: { at: number; readonly next: number } | undefined
  while (at < name.length) {
    if (pattern[next] === '*') retry = { at, next: ++next }
    else if (pattern[next] === '?' || pattern[next] === name[at]) [at, next] = [at + 1, next + 1]
    else if (retry !== undefined) [at, next] = [++retry.at, retry.next]
    else return false
  }
  return /^\**$/.test(pattern.slice(next))
}

/** Tests a topic against a name or a pattern. Only its name selects an internal topic. */
export function selectsTopic(selector: string, name: string): boolean {
  if (!isTopicPattern(selector)) return name === selector
  return matchesTopicPattern(name, selector) && !hasInternalName(name)
}

export interface TopicSelection {
  /** Sorted, without duplicates. */
  readonly topics: readonly string[]
  /** The names and patterns that select no topic. */
  readonly unmatched: readonly string[]
}

export function selectTopics(
  selectors: readonly string[],
  existing: readonly string[],
): TopicSelection {
  const topics = new Set<string>()
  const unmatched: string[] = []
  for (const selector of new Set(selectors)) {
    const selected = existing.filter((name) => selectsTopic(selector, name))
    if (selected.length === 0) unmatched.push(selector)
    for (const name of selected) topics.add(name)
  }
  return { topics: [...topics].sort(), unmatched }
}
