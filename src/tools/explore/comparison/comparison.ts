// Compares the end state of a trial with that of the undisturbed run.
import {
  type EndState,
  inTopics,
  type PartitionState,
  type Partitions,
} from '../evidence/end-state.ts'
import type { Observation } from '../trial/probe.ts'
import { referencesFor } from './references.ts'
import { compareResults } from './result-comparison.ts'
import { countIf, countsIn, describe, type Selector, sizeOf, sum } from './stored-records.ts'

/** Each list has lines of evidence. */
export interface Comparison {
  /** Whether the test supplied as much input as in the undisturbed run. False without input from Kafka. */
  readonly hasAllInput: boolean
  /** Whether results are expected, and each of the trial corresponds to one of the undisturbed run. */
  readonly isMatched: boolean
  /** Whether a result differs from those of the undisturbed run in more than its generated fields. */
  readonly hasOtherValues: boolean
  readonly hasFewerResults: boolean
  /** Whether the undisturbed run has results in Kafka. */
  readonly expectsResults: boolean
  /** Whether any topic has fewer results, even if others, such as a dead-letter topic, have more. */
  readonly hasShortTopic: boolean
  /** Whether results are missing whose input is committed or skipped, so that a restart would not write them. */
  readonly hasGap: boolean
  /** Whether a consumer started after records that it usually gets, and that can explain all missing results. */
  readonly hasStartedLate: boolean
  readonly distinctResults: number
  /** Whether the last result of each partition exists, so that the service has continued after any gap. */
  readonly hasLastResults: boolean
  readonly missing: readonly string[]
  readonly ignoredFields: readonly string[]
  readonly duplicated: readonly string[]
  readonly reordered: readonly string[]
  /** Input that is neither committed nor skipped. */
  readonly uncommitted: readonly string[]
  /** Input that the running service has not reached. */
  readonly unfetched: readonly string[]
  /** Uncommitted input that the running service has passed without receiving it. */
  readonly skipped: readonly string[]
  readonly offsets: readonly string[]
}

/** Compares the last of a broker's states. @returns undefined if it or its reference is unknown */
export function compareWithRuns(
  states: Observation['states'],
  undisturbed: readonly Observation[],
): Comparison | undefined {
  const references = referencesFor(states, undisturbed)
  return references.length > 0 ? compare(states.at(-1)!, references) : undefined
}

/** @param references the first is compared, and the others show which fields are generated */
export function compare(state: EndState, references: readonly EndState[]): Comparison {
  const reference = references[0]!
  const outputs = [...new Set([...state.outputs, ...reference.outputs])]
  const fetched = reference.inputs.filter((topic) =>
    inTopics(reference, [topic]).some(
      (each) => each.position !== undefined && each.records.length > 0,
    ),
  )
  const external = fetched.filter((topic) => !outputs.includes(topic))
  const sources = external.length > 0 ? external : fetched.slice(0, 1)
  const derived = outputs.filter((topic) => !sources.includes(topic))
  const inputCount = Math.max(0, ...sources.map((topic) => sizeOf(reference, topic)))
  const results = (derived.length > 0 ? derived : outputs).map((topic) => ({
    topic,
    ...compareResults(topic, sources, state, references),
  }))
  const lines = (name: 'missing' | 'duplicated' | 'reordered' | 'ignoredFields') =>
    results.flatMap((each) => each[name])
  const total = (each: EndState): number => sum(results.map(({ topic }) => sizeOf(each, topic)))
  const isMatched = total(reference) > 0 && results.every((each) => each.isMatched)
  const hasFewerResults = isMatched ? lines('missing').length > 0 : total(state) < total(reference)
  const missedCount = sum(
    inTopics(state, fetched).map(({ start = 0, ...at }) =>
      Math.max(0, start - (counterpart(at, reference.partitions)?.start ?? start)),
    ),
  )
  return {
    hasAllInput:
      sources.length > 0 && sources.every((each) => unsent(state, reference, each) === 0),
    isMatched,
    hasOtherValues: results.some((each) => each.hasOtherValues),
    hasFewerResults,
    expectsResults: total(reference) > 0,
    hasShortTopic: results.some(({ missingCount }) => missingCount > 0),
    hasGap: hasFewerResults && results.some((each) => isGap(each, fetched, state, reference)),
    hasStartedLate:
      missedCount > 0 &&
      results.every(
        ({ topic, missingCount }) =>
          sizeOf(reference, topic) !== inputCount || missingCount <= missedCount,
      ),
    distinctResults: sum(results.map((each) => each.distinctCount)),
    hasLastResults: isMatched && results.every((each) => each.hasLastResults),
    missing: lines('missing'),
    ignoredFields: lines('ignoredFields'),
    duplicated: isMatched ? lines('duplicated') : [],
    reordered: isMatched ? lines('reordered') : [],
    ...compareInput(state, reference, fetched),
  }
}

/** Whether more results are missing in a topic than its unfinished input can explain. */
function isGap(
  { topic, missingCount }: { readonly topic: string; readonly missingCount: number },
  fetched: readonly string[],
  state: EndState,
  reference: EndState,
): boolean {
  // The consumers of the results, such as the test's own, do not write them.
  const inputs = fetched.includes(topic) ? fetched.slice(0, fetched.indexOf(topic)) : fetched
  const { offsets, skipped, unfetched, uncommittedCount } = compareInput(state, reference, inputs)
  if (offsets.length + skipped.length === 0 || state.openTransactions.length > 0) return false
  const pending = uncommittedCount + sum(inputs.map((each) => unsent(state, reference, each)))
  const isOneToOne =
    inputs.length === 1 && sizeOf(reference, inputs[0]!) === sizeOf(reference, topic)
  if (isOneToOne && reference.hasGroups) return missingCount > pending
  return missingCount > 0 && pending + unfetched.length === 0
}

/** Returns the number of records that a topic lacks. A duplicate does not replace one. */
function unsent(state: EndState, reference: EndState, topic: string): number {
  const distinct = (each: EndState): number => countsIn(inTopics(each, [topic])).size
  const fewer = sizeOf(reference, topic) - sizeOf(state, topic)
  return Math.max(0, fewer, distinct(reference) - distinct(state))
}

function compareInput(state: EndState, reference: EndState, topics: readonly string[]) {
  const expected = inTopics(reference, topics)
  // The offset of one group says nothing about another that has not committed yet.
  const actual = inTopics(state, topics).map((each) =>
    (each.groupCount ?? 0) < (counterpart(each, expected)?.groupCount ?? 0)
      ? { ...each, committed: undefined }
      : each,
  )
  // A topic that is read as a table has no committed offsets.
  const tracked = new Set(
    [...actual, ...expected].flatMap((each) => (each.committed === undefined ? [] : each.topic)),
  )
  const consumed = actual.filter(
    ({ topic }) => reference.hasGroups && (tracked.size === 0 || tracked.has(topic)),
  )
  const isSkipped: Selector = ({ offset }, { committed = 0, received = 0, position = 0 }) =>
    offset >= Math.max(committed, received) && offset < position
  const isUnfetched: Selector = ({ offset }, { committed = 0, received = 0, position = 0 }) =>
    offset >= Math.max(committed, received, position)
  const isUncommitted: Selector = (each, at) =>
    each.offset >= (at.committed ?? 0) && !isSkipped(each, at)
  const unusual = (title: string, selects: Selector): readonly string[] =>
    describe(title, expected, selects).length > 0 ? [] : describe(title, actual, selects)
  return {
    uncommitted: describe('Not committed', consumed, isUncommitted),
    uncommittedCount: countIf(consumed, isUncommitted),
    unfetched: unusual('Not fetched', isUnfetched),
    skipped: unusual('Skipped by the consumer', isSkipped),
    offsets: consumed.flatMap(({ topic, partition, committed, records }) =>
      records
        .slice(-1)
        .map(
          ({ offset }) =>
            `Input ${topic}-${partition}: committed offset ${committed ?? 'none'}, end offset ${offset + 1}`,
        ),
    ),
  }
}

const counterpart = ({ topic, partition }: PartitionState, others: Partitions) =>
  others.find((each) => each.topic === topic && each.partition === partition)
