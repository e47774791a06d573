// Explains a failed trial.
import { counted, formatDuration, listed } from '../../../util/format.ts'
import type { Step } from '../evidence/traffic.ts'
import type { ExploreFailure } from '../exploration.ts'
import { describePlan, planId } from '../planning/plan.ts'
import type { TrialRecord } from '../trial/trial.ts'
import type { TimedEvent } from '../trial/trial-clock.ts'
import type { Assessment } from './assessment.ts'
import { causeOf } from './causes.ts'

/** Number of timeline events before and after each disturbance, and at the end. */
const EVENTS_BEFORE = 3
const EVENTS_AFTER = 6
const LAST_EVENTS = 2
const MAX_LATE_WRITES = 5
const MIN_SHOWN_DELAY_MS = 1000
const MAX_EVIDENCE_LINES = 20

export function explainFailure(assessment: Assessment, failures: number): ExploreFailure {
  const { trial, symptom } = assessment
  return {
    ...explainBroken(trial, causeOf(assessment)),
    id: planId(trial.fired),
    description: describePlan(trial.fired),
    symptom,
    evidence: evidenceOf(assessment),
    failures,
  }
}

/** Explains why an undisturbed run cannot be explored. */
export function explainBroken(
  trial: TrialRecord,
  likelyCause = causeWithoutDisturbance(trial),
): ExploreFailure {
  const { testOutput, serviceOutput, report, brokerWarnings } = trial
  return {
    id: '',
    description: describePlan([]),
    symptom: 'undecided',
    likelyCause,
    evidence: [],
    timeline: timelineOf(trial),
    report,
    brokerWarnings,
    testOutput,
    serviceOutput,
    failures: 1,
  }
}

function causeWithoutDisturbance({
  status,
  firstRequestMs,
  states,
  hasRefusedClient,
  brokerWarnings,
  behaviours,
  crashOutput,
}: TrialRecord): string {
  if (hasRefusedClient && brokerWarnings.length > 0) {
    return 'The broker closed a connection, for the reason in its warnings. Use --set to change broker settings.'
  }
  if (firstRequestMs === undefined && crashOutput !== undefined) {
    return 'The service exited with an error before it connected to the broker. See its output. If it cannot connect, make it read KAFKA_BOOTSTRAP_SERVERS, or use --port 9092 for a fixed address.'
  }
  if (firstRequestMs === undefined) {
    return "The application did not connect to the broker. It must start, and read the address from KAFKA_BOOTSTRAP_SERVERS. For a variable of its own, use --run 'BROKERS=$KAFKA_BOOTSTRAP_SERVERS COMMAND'. For a fixed address, use --port 9092."
  }
  const passed = states
    .at(-1)
    ?.partitions.find(
      ({ records, position = 0, received, committed = position }) =>
        received === undefined &&
        committed === position &&
        position > (records.at(-1)?.offset ?? Infinity) &&
        !behaviours.has('earliest'),
    )
  if (passed !== undefined && !states.at(-1)!.inputs.includes(passed.topic)) {
    return `The consumer started at offset ${passed.position} of ${passed.topic}-${passed.partition}, after the existing records, as it does with auto.offset.reset=latest. Give its group offsets in the seed: groups: { GROUP: { offsets: { ${passed.topic}: 0 } } }.`
  }
  if (status === 0)
    return 'The application neither produced nor received records, so there is nothing to disturb.'
  if (status === undefined)
    return 'The test did not finish in time. Fix it, or increase the timeout.'
  return 'The test fails without any disturbance. It must pass every time, whatever an earlier run has left behind.'
}

export function evidenceOf({
  trial,
  comparison,
  symptom,
  lastCommit,
}: Assessment): readonly string[] {
  const { duplicates, redelivered, stops, aftermath, brokerCount } = trial
  const records = (counts: ReadonlyMap<string, number>, event: string) =>
    [...counts].map(([topic, count]) => `${event} ${topic}: ${counted(count, 'record')}`)
  const exits = stops.filter(({ status }) => status !== undefined).length
  const open = trial.states.at(-1)?.openTransactions ?? []
  const lists = ['missing', 'duplicated', 'reordered', 'skipped', 'unfetched', 'offsets'] as const
  return [
    lists.flatMap((name) => comparison?.[name] ?? []).slice(0, MAX_EVIDENCE_LINES),
    comparison?.ignoredFields ?? [],
    records(redelivered, 'Fetched again from'),
    comparison?.isMatched
      ? []
      : records(duplicates, 'Written again, with the same key and value, to'),
    symptom === 'stuck'
      ? `No progress for ${formatDuration(aftermath!.quietMs)} after the disturbance had ended`
      : [],
    symptom === 'undecided' && lastCommit?.mayBeEarly
      ? `The service stopped ${formatDuration(lastCommit.ageMs)} after it had received the last record that it committed`
      : [],
    exits > 0 ? `The service exited by itself ${counted(exits, 'time')}` : [],
    open.length > 0 ? `Open transactions: ${listed(open)}` : [],
    brokerCount > 1
      ? `The test used ${brokerCount} separate brokers, and this report shows one. Only a loss is identified, unless you explore a single test`
      : [],
  ].flat()
}

function eventOf({ atMs, text, problem = 'no response', respondedMs = atMs }: Step): TimedEvent {
  if (problem === '') return { atMs, event: text }
  const heldMs = respondedMs - atMs
  const delay = heldMs > MIN_SHOWN_DELAY_MS ? ` after ${formatDuration(heldMs)}` : ''
  return { atMs, event: `${text} (${problem})${delay}` }
}

function timelineOf({ steps: data, setupSteps, events }: TrialRecord): readonly TimedEvent[] {
  const setup = setupSteps.filter(({ problem }) => data.length === 0 || problem !== '')
  const steps = [...data, ...setup].map(eventOf)
  const all = [...steps, ...events].sort((a, b) => a.atMs - b.atMs)
  const marks = all.flatMap(({ kind }, index) => (kind === 'disturbance' ? index : []))
  const lateWrites = all.filter(({ kind }) => kind === 'late-write').slice(0, MAX_LATE_WRITES)
  const isShown = (index: number): boolean =>
    lateWrites.includes(all[index]!) ||
    index >= all.length - LAST_EVENTS ||
    (marks.length > 0 ? marks : [0]).some(
      (mark) => index >= mark - EVENTS_BEFORE && index <= mark + EVENTS_AFTER,
    )
  return all.flatMap(({ atMs, event }, index) => {
    if (isShown(index)) return { atMs, event }
    return index > 0 && isShown(index - 1) ? { atMs, event: '…' } : []
  })
}
