// Finds the missing, duplicated and reordered results in one topic.
import { counted, listed } from '../../../util/format.ts'
import { type EndState, inTopics, type Partitions, recordsIn } from '../evidence/end-state.ts'
import {
  copiedFields,
  countsBy,
  identifier,
  type Matching,
  matchResults,
  type Run,
} from './result-matching.ts'
import { countIf, countsIn, describe, type Selector, sizeOf } from './stored-records.ts'

const MAX_LISTED_FIELDS = 6

/** The differences between the results of a trial and the undisturbed run. Each list has lines of evidence. */
export interface ResultComparison {
  /** Whether each result of the trial corresponds to one of the undisturbed run. */
  readonly isMatched: boolean
  /** Whether a result differs in more than its generated fields. */
  readonly hasOtherValues: boolean
  /** The number of results, without duplicates. */
  readonly distinctCount: number
  /** If the results are not matched, the difference of the totals, which can be negative. */
  readonly missingCount: number
  /** Whether the last result of each partition exists. */
  readonly hasLastResults: boolean
  readonly missing: readonly string[]
  readonly duplicated: readonly string[]
  readonly reordered: readonly string[]
  readonly ignoredFields: readonly string[]
}

interface IdentifiedResults extends Matching {
  readonly topic: string
  readonly actual: Partitions
  readonly expected: Partitions
  /** Whether some results differ only in ignored fields. They can be counted, but their offsets would be a guess. */
  readonly isAmbiguous: boolean
  /** Whether each input record has a result, unlike in an aggregation. */
  readonly isPerRecord: boolean
}

type Differences = Pick<
  ResultComparison,
  'isMatched' | 'distinctCount' | 'missingCount' | 'missing' | 'duplicated' | 'reordered'
>

interface ComparisonRule {
  readonly applies: (results: IdentifiedResults) => boolean
  readonly compare: (results: IdentifiedResults) => Differences
}

/** The first rule that applies determines how precisely the results are compared. */
const COMPARISON_RULES: readonly ComparisonRule[] = [
  { applies: (results) => unknownResults(results).length > 0, compare: compareTotals },
  { applies: ({ isAmbiguous }) => isAmbiguous, compare: compareCounts },
  { applies: () => true, compare: compareOffsets },
]

/**
 * Compares the results of a trial in one topic with those of the first reference.
 * @param sources the input topics
 */
export function compareResults(
  topic: string,
  sources: readonly string[],
  state: EndState,
  references: readonly EndState[],
): ResultComparison {
  const results = identify(topic, sources, state, references)
  const { changed, generated, isPerRecord } = results
  const rule = COMPARISON_RULES.find(({ applies }) => applies(results))!
  const differences = rule.compare(results)
  const ignored = (fields: readonly string[], reason: string): readonly string[] =>
    fields.length > 0 ? [`${reason}: ${listed(fields, MAX_LISTED_FIELDS)} in ${topic}`] : []
  // Further updates of an aggregate are not duplicates.
  const isAggregate = changed.length > 0 && !isPerRecord
  return {
    ...differences,
    duplicated: isAggregate ? [] : differences.duplicated,
    hasOtherValues: !differences.isMatched || changed.length > 0,
    hasLastResults: hasLastResults(results),
    ignoredFields: [
      ...ignored(changed, 'Other values than in the undisturbed runs'),
      ...ignored(generated, 'Not compared, because undisturbed runs differ too'),
    ],
  }
}

/** Returns the results of the trial and the first reference, with hashes that match across the two. */
function identify(
  topic: string,
  sources: readonly string[],
  state: EndState,
  references: readonly EndState[],
): IdentifiedResults {
  const runOf = (each: EndState): Run => ({
    results: recordsIn(inTopics(each, [topic])),
    input: recordsIn(inTopics(each, sources.includes(topic) ? [] : sources)),
  })
  const reference = references[0]!
  const isPerRecord = sources.every((each) => sizeOf(reference, topic) >= sizeOf(reference, each))
  const trial = runOf(state)
  const undisturbed = runOf(reference)
  const matching = matchResults(
    trial.results,
    references.map((each) => runOf(each).results),
    isPerRecord,
  )
  const isAmbiguous =
    countsBy(undisturbed.results, matching.paths).size < countsIn(inTopics(reference, [topic])).size
  const copied = isAmbiguous && isPerRecord ? copiedFields(matching, trial, undisturbed) : []
  const identified = (run: EndState): Partitions => {
    const idOf = identifier(matching.paths, copied)
    return inTopics(run, [topic]).map((at) => ({
      ...at,
      records: at.records.map((each) => ({ ...each, hash: idOf(each) })),
    }))
  }
  const actual = identified(state)
  const expected = identified(reference)
  return { ...matching, topic, actual, expected, isAmbiguous, isPerRecord }
}

function unknownResults({ actual, expected }: IdentifiedResults): readonly string[] {
  const known = countsIn(expected)
  return describe('Not in the undisturbed run', actual, ({ hash }) => !known.has(hash))
}

function compareTotals(results: IdentifiedResults): Differences {
  const { topic, actual, expected } = results
  const actualTotal = recordsIn(actual).length
  const expectedTotal = recordsIn(expected).length
  return {
    isMatched: false,
    distinctCount: countsIn(actual).size,
    missingCount: expectedTotal - actualTotal,
    missing: [
      `Results in ${topic}: ${actualTotal}, and ${expectedTotal} in the undisturbed run`,
      ...unknownResults(results),
    ],
    duplicated: [],
    reordered: [],
  }
}

function compareCounts({ topic, actual, expected }: IdentifiedResults): Differences {
  const missingCount = countIf(expected, exceeding(actual))
  const summary = (title: string, count: number): readonly string[] =>
    count > 0 ? [`${title}: ${counted(count, 'record')} in ${topic}`] : []
  return {
    isMatched: true,
    distinctCount: recordsIn(expected).length - missingCount,
    missingCount,
    missing: summary('Missing', missingCount),
    duplicated: summary('Duplicated', countIf(actual, exceeding(expected))),
    reordered: [],
  }
}

function compareOffsets(results: IdentifiedResults): Differences {
  const { actual, expected } = results
  const reordered = (title: string, hasKey: boolean): readonly string[] => {
    const isOvertaken = overtaken(expected)
    return describe(
      title,
      actual,
      (each, at) => isOvertaken(each, at) && (each.key !== null) === hasKey,
    )
  }
  return {
    ...compareCounts(results),
    missing: describe(
      'Missing, with the offsets of the undisturbed run',
      expected,
      exceeding(actual),
    ),
    duplicated: describe('Duplicated', actual, exceeding(expected)),
    reordered: [
      ...reordered('Written after a later record with the same key', true),
      ...reordered('Written after a later record', false),
    ],
  }
}

function hasLastResults({ actual, expected }: IdentifiedResults): boolean {
  const actualCounts = countsIn(actual)
  const expectedCounts = countsIn(expected)
  const lastResults = expected.flatMap(({ records }) => records.slice(-1))
  return lastResults.every(({ hash }) => (actualCounts.get(hash) ?? 0) >= expectedCounts.get(hash)!)
}

/** Selects the occurrences of each record that exceed its number in another run. The selector serves one pass. */
function exceeding(other: Partitions): Selector {
  const unpaired = new Map(countsIn(other))
  return ({ hash }) => {
    const count = unpaired.get(hash) ?? 0
    if (count === 0) return true
    unpaired.set(hash, count - 1)
    return false
  }
}

/** Selects first occurrences that follow a record which they precede in the undisturbed run. */
function overtaken(expected: Partitions): Selector {
  const counts = countsIn(expected)
  const places = new Map<string, { readonly partition: number; readonly offset: number }>()
  for (const { partition, records } of expected) {
    for (const { hash, offset } of records) {
      if (counts.get(hash) === 1) places.set(hash, { partition, offset })
    }
  }
  const highestOffsets = new Map<string, number>()
  return ({ hash, key }, { partition }) => {
    const place = places.get(hash)
    if (place?.partition !== partition) return false
    places.delete(hash)
    const sequence = `${partition}/${key}`
    if (place.offset < (highestOffsets.get(sequence) ?? 0)) return true
    highestOffsets.set(sequence, place.offset)
    return false
  }
}
