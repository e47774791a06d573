/** Filter criteria and their descriptions. */
export const CRITERIA: Readonly<Record<string, string>> = {
  api: 'API name: Fetch, Produce, …',
  client: 'client ID (client.id)',
  topic: 'topic name',
  group: 'consumer group ID',
  error: 'error name, or * for any error',
  slower: 'latency above this number of milliseconds',
  connection: 'client port of a connection',
  broker: 'broker ID',
  is: 'routine: an empty fetch or a successful heartbeat',
}

/** Filter term that excludes replica fetches and requests to controllers. */
export const EXCLUDE_NODES =
  '-client:/^(broker-\\d+-(fetcher-|shutdown$)|raft-client-\\d+$|(broker|controller)-\\d+-to-controller$)/'

/** Adds {@link EXCLUDE_NODES}, unless the filter selects only APIs that nodes and clients do not share. */
export function excludeNodes(filter: string): string {
  const apis = /(?:^|\s)api:(\S+)/.exec(filter)?.[1]
  return apis === undefined || /\b(Fetch|ApiVersions|ListOffsets)\b/i.test(apis)
    ? `${filter} ${EXCLUDE_NODES}`
    : filter
}

/** Whether a filter explicitly selects fetches, heartbeats or routine requests. */
export const selectsRoutine = (filter: string): boolean =>
  /(^|\s)(api:\S*(Fetch|Heartbeat)|is:routine)/i.test(filter)

const MAX_SUGGESTIONS = 12

/**
 * Returns completions for the last term of a filter.
 *
 * @param known known values by criterion
 */
export function suggestionsFor(
  filter: string,
  known: Readonly<Record<string, readonly string[]>>,
): readonly Suggestion[] {
  const word = /\S*$/.exec(filter)![0]
  const [, minus, name, value] = /^(-?)([^:]*)(?::(.*))?$/.exec(word)!
  if (value === undefined) {
    return Object.entries(CRITERIA)
      .filter(([each]) => each.startsWith(name!.toLowerCase()))
      .map(([each, help]) => ({ text: `${minus}${each}:`, help }))
  }
  const typed = value.toLowerCase()
  return (known[name!] ?? [])
    .filter((each) => each.toLowerCase().includes(typed) && each !== value)
    .sort((a, b) => startsFirst(a, b, typed))
    .slice(0, MAX_SUGGESTIONS)
    .map((each) => ({ text: `${minus}${name}:${/\s/.test(each) ? `"${each}"` : each}`, help: '' }))
}

const startsFirst = (a: string, b: string, typed: string): number =>
  Number(b.toLowerCase().startsWith(typed)) - Number(a.toLowerCase().startsWith(typed))

/** Replaces the last term of the filter, and adds a space if the term is complete. */
export function applySuggestion(filter: string, { text }: Suggestion): string {
  return filter.replace(/\S*$/, text) + (text.endsWith(':') ? '' : ' ')
}

/** An autocompletion entry. */
export interface Suggestion {
  readonly text: string
  readonly help: string
}
