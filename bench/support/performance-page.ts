// The generated sections of the performance page. Each is between `<!-- begin NAME -->` and `<!-- end NAME -->`.

export const PERFORMANCE_PAGE = 'docs/performance.md'

/** The benchmarks that have a table on the page, in the order in which the summary runs them. */
export const PAGE_BENCHMARKS = [
  'start',
  'first',
  'commands',
  'defaults',
  'test',
  'isolated',
  'data',
  'throughput',
  'groups',
] as const
export type PageBenchmark = (typeof PAGE_BENCHMARKS)[number]

/** The section with the versions, the date and the machine of each table. */
export const CONDITIONS = 'conditions'
export const PAGE_SECTIONS: readonly string[] = [CONDITIONS, ...PAGE_BENCHMARKS]

const MARKER = /<!--\s*(?:begin|end)\b.*?-->/g
const SECTION = /<!-- begin (\S+) -->(.*?)<!-- end \1 -->/gs
/** A line of the conditions: the tables of one run, and its description. */
const RUN = /^> - (`.+?`): (.+)$/gm

const beginMarker = (name: string): string => `<!-- begin ${name} -->`
const endMarker = (name: string): string => `<!-- end ${name} -->`

/** @throws Error if a marker is unknown, duplicate, missing or out of order */
export function checkMarkers(page: string, names: readonly string[]): void {
  const found: readonly string[] = page.match(MARKER) ?? []
  const expected = names.flatMap((name) => [beginMarker(name), endMarker(name)])
  for (const [index, marker] of found.entries()) {
    if (!expected.includes(marker)) {
      throw new Error(`${PERFORMANCE_PAGE} has the unknown marker ${marker}`)
    }
    if (found.indexOf(marker) < index) {
      throw new Error(`${PERFORMANCE_PAGE} has the duplicate marker ${marker}`)
    }
  }
  for (const marker of expected) {
    if (!found.includes(marker)) throw new Error(`${PERFORMANCE_PAGE} lacks the marker ${marker}`)
  }
  for (const name of names) {
    const [begin, end] = [beginMarker(name), endMarker(name)]
    if (found.indexOf(end) !== found.indexOf(begin) + 1) {
      throw new Error(`${PERFORMANCE_PAGE} must have ${end} as the next marker after ${begin}`)
    }
  }
}

/** Returns the text of each section, by name. */
export function readSections(page: string): ReadonlyMap<string, string> {
  return new Map([...page.matchAll(SECTION)].map(([, name, text]) => [name!, text!.trim()]))
}

/** @throws Error unless the page has exactly the given sections */
export function replaceSections(page: string, sections: ReadonlyMap<string, string>): string {
  checkMarkers(page, [...sections.keys()])
  return page.replace(SECTION, (_, name: string) =>
    [beginMarker(name), sections.get(name), endMarker(name)].join('\n\n'),
  )
}

/** Returns the conditions of each table, by name. */
function readConditions(section: string): Map<string, string> {
  const conditions = new Map<string, string>()
  for (const [, names, text] of section.matchAll(RUN)) {
    for (const name of names!.replaceAll('`', '').split(', ')) conditions.set(name, text!)
  }
  return conditions
}

/** Formats one line for each run. */
function formatConditions(conditions: ReadonlyMap<string, string>): string {
  const runs = new Map<string, string[]>()
  for (const name of PAGE_BENCHMARKS) {
    const text = conditions.get(name)
    if (text !== undefined) runs.getOrInsert(text, []).push(`\`${name}\``)
  }
  return [...runs].map(([text, names]) => `> - ${names.join(', ')}: ${text}`).join('\n')
}

/** Replaces the given tables and their conditions. The other tables keep theirs. */
export function replaceTables(
  page: string,
  tables: ReadonlyMap<string, string>,
  conditions: string,
): string {
  const sections = new Map([...readSections(page), ...tables])
  const byTable = readConditions(sections.get(CONDITIONS) ?? '')
  for (const name of tables.keys()) byTable.set(name, conditions)
  return replaceSections(page, sections.set(CONDITIONS, formatConditions(byTable)))
}

/**
 * Returns the reason why a summary must not replace the page's figures, if there is one.
 * @param overrides the options and variables of the run, each of which departs from the page's method
 * @param names the benchmarks of the run
 * @param tables the tables of the benchmarks that succeeded, by name
 */
export function updateObstacle(
  overrides: readonly string[],
  names: readonly string[],
  tables: ReadonlyMap<string, string>,
): string | undefined {
  if (overrides.length > 0) return `the run used ${overrides.join(', ')}`
  const missing = names.filter((name) => !tables.has(name))
  if (missing.length > 0) return `there is no result for ${missing.join(', ')}`
  return undefined
}
