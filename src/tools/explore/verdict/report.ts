// Formats an exploration for people.

import { counted, formatDuration } from '../../../util/format.ts'
import { describeWarning } from '../../diagnostics/diagnosis/checks/warnings/client-warning.ts'
import type { Exploration, ExploreCaveat, ExploreFailure, ExploreTrial } from '../exploration.ts'

const OUTPUT_LINES = 40
const MAX_LINE_LENGTH = 240
const LISTED_UNTRIED = 3
/** Colour codes, which test runners print even into a pipe. */
const COLOURS = /\p{Cc}\[[\d;]*m/gu
/** Stack frames inside Node, which would displace the assertion's message. */
const RUNTIME_FRAME = /node:[\w/]+:\d+:\d+\)?$/

const REASONS = {
  flaky: 'the failure did not repeat',
  slow: 'the test gave up on a service that may only have been slow, so increase its timeouts',
  down: 'the test ended while the service was stopped; it must outlast a restart, and retry any calls to the service',
  retries: 'a client gave up a request, or the test ended first',
  latest: 'the consumer starts at the latest offset, so the test must wait until it fetches',
  setup:
    'the test also fails if the input merely arrives in two parts, or with three brokers; such trials were omitted',
  instances:
    'the records show no loss, duplicate or reordering, and the two instances may have shared a file or other state',
  faults: 'the disturbed test injects faults of its own',
  poison:
    'the service continued after the damaged record; let the test tolerate a result or a dead letter for it',
  client:
    'librdkafka hung after a failed OffsetFetch, or in send_offsets_to_transaction after a disconnect; both are known defects of that library',
} as const

const MAY_BE_LOST = '; its records are lost unless the application reports that or sends them later'

const seconds = (ms: number, digits: number): string => `${(ms / 1000).toFixed(digits)} s`

export function progressLine(trial: ExploreTrial): string {
  const { number, purpose, result, durationMs, description, serviceExits } = trial
  const exits = serviceExits > 0 ? ` (the service exited ${counted(serviceExits, 'time')})` : ''
  const prefix = purpose === 'control' || purpose === 'repeat' ? `${purpose}: ` : ''
  const columns = [`${number}`.padStart(3), result.padEnd(11), seconds(durationMs, 1).padStart(7)]
  return `${columns.join(' ')}  ${prefix}${description}${exits}`
}

/** @param replayCommands the command line that repeats each finding or, without one, the first unconfirmed failure */
export function reportLines(
  result: Exploration,
  replayCommands: readonly string[],
): readonly string[] {
  const { outcome, failure, findings, warnings, notes } = result
  return [
    headline(result),
    ...(outcome === 'broken' ? failureLines(failure!) : []),
    ...findings.flatMap((each, index) => [
      ...(index > 0 || outcome !== 'failed' ? ['', `FAILED: ${each.description}`] : []),
      '',
      `Outcome: ${each.symptom}`,
      ...(each.symptom === 'undecided'
        ? ['  The test fails, but the records in Kafka do not prove the kind of harm.']
        : []),
      ...failureLines(each),
    ]),
    ...missingLines(result),
    ...unconfirmedLines(result),
    ...crashLines(result),
    ...gapLines(result),
    ...section('Notes', notes),
    ...section('Warnings', warnings.map(describeWarning)),
    ...untriedLines(result),
    ...poisonHint(result),
    ...section('Replay', replayCommands),
  ]
}

const CAVEATS: Readonly<Record<ExploreCaveat, (result: Exploration) => string>> = {
  'missing-results': ({ missingResults }) =>
    `results are missing in ${counted(missingResults.length, 'trial')} that the test passed`,
  unconfirmed: ({ unconfirmed }) => {
    const { length } = unconfirmed.filter(({ mayBeLost }) => mayBeLost)
    const losses = length > 0 ? `, and records may be lost in ${length}` : ''
    const suspicious = unconfirmed.filter(({ isSuspicious }) => isSuspicious)
    if (suspicious.length === 0) return 'no disturbance could be judged'
    return `${counted(suspicious.length, 'trial')} failed without confirmation${losses}`
  },
  'not-reached': () => 'the test passed, but ended before the disturbance',
}

function headline(result: Exploration): string {
  const { outcome, failure, trials, durationMs, inconclusive } = result
  const scope = result.quick ? 'short set, ' : ''
  const effort = `${scope}${counted(trials.length, 'trial')} in ${formatDuration(durationMs)}`
  const last = trials.at(-1)
  if (outcome === 'interrupted') return `Interrupted after ${effort}.`
  if (outcome === 'broken') return `Cannot explore (${effort}).`
  if (failure !== null) {
    return `FAILED: ${failure.description} (failed ${counted(failure.failures, 'time')}; ${effort})`
  }
  if (inconclusive.length > 0)
    return `INCONCLUSIVE: ${inconclusive.map((each) => CAVEATS[each](result)).join('; ')} (${effort}).`
  const gaps = result.notJudged.length > 0 ? `; ${result.notJudged.length} not judged` : ''
  return last?.purpose === 'replay'
    ? `The test passed: ${last.description}`
    : `No failure found (${effort}${gaps}).`
}

function tail(output: string): readonly string[] {
  return output
    .replace(COLOURS, '')
    .replaceAll('\t', '  ')
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '' && !RUNTIME_FRAME.test(line))
    .slice(-OUTPUT_LINES)
    .map((line) => (line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}…` : line))
}

function missingLines({ missingResults }: Exploration): readonly string[] {
  return [
    ...section(
      'The test passed in these trials, although results are missing; if they are required, assert them',
      missingResults.map(({ id }) => id),
    ),
    ...section('End state of the first of these trials', missingResults[0]?.evidence ?? []),
  ]
}

/** Lists the gaps in coverage under their remedies. The longest timeout covers the shorter ones. */
function gapLines({ notJudged }: Exploration): readonly string[] {
  const groups = new Map<string, string[]>()
  const longestFirst = notJudged.toSorted((a, b) => (b.timeoutMs ?? 0) - (a.timeoutMs ?? 0))
  for (const { id, remedy, wasTried } of longestFirst) {
    const withoutTimeouts = remedy.replace(/\d/g, '')
    const lines = groups.getOrInsertComputed(withoutTimeouts, () => [`${remedy}:`])
    lines.push(`  ${id}${wasTried ? '' : ' (omitted)'}`)
  }
  return section('Not judged', [...groups.values()].flat())
}

/** Lists the suspicious failures. Shows the details of a replay, or else of the one that is most likely a loss. */
function unconfirmedLines({ outcome, unconfirmed, trials }: Exploration): readonly string[] {
  const isReplay = trials.some(({ purpose }) => purpose === 'replay')
  const suspicious = unconfirmed.filter(({ isSuspicious }) => isSuspicious)
  const shown = unconfirmed
    .filter(({ isSuspicious }) => isReplay || (isSuspicious && outcome === 'inconclusive'))
    .sort((a, b) => Number(b.mayBeLost) - Number(a.mayBeLost))
  return [
    ...section(
      'Not confirmed',
      suspicious.map(
        ({ id, reason, mayBeLost }) => `${id}: ${REASONS[reason]}${mayBeLost ? MAY_BE_LOST : ''}`,
      ),
    ),
    ...shown
      .slice(0, 1)
      .flatMap((each) => [
        ...section(`End state of ${each.id}`, each.evidence),
        ...outputLines(each),
      ]),
  ]
}

const outputLines = (trial: Pick<ExploreFailure, 'testOutput' | 'serviceOutput'>): string[] => [
  ...section('Test output', tail(trial.testOutput)),
  ...section('Service output', tail(trial.serviceOutput)),
]

/** Lists the crashes that a restart hid from the test, and shows the output of the first. */
function crashLines({ recoveredCrashes }: Exploration): readonly string[] {
  return [
    ...section(
      'The service crashed in these trials, and the test passed after its restart; handle the error or, if the exit is intended, --skip these ids',
      recoveredCrashes.map(({ id, description }) => id || description),
    ),
    ...section(
      'Service output before the first of these crashes',
      tail(recoveredCrashes[0]?.serviceOutput ?? ''),
    ),
  ]
}

function failureLines(failure: ExploreFailure): readonly string[] {
  return [
    ...section('Likely cause', [...failure.likelyCause.split(/(?<=\.) /), ...failure.evidence]),
    ...section(
      'Timeline',
      failure.timeline.map(({ atMs, event }) => `${seconds(atMs, 3).padStart(9)}  ${event}`),
    ),
    ...section(
      'Broker report',
      failure.id === '' ? failure.report.split('\n').filter(Boolean) : [],
    ),
    ...section('Broker warnings', failure.brokerWarnings),
    ...outputLines(failure),
  ]
}

function untriedLines({
  outcome,
  untried,
  trials,
  quick,
  notJudged,
}: Exploration): readonly string[] {
  if (outcome === 'broken' || trials.some(({ purpose }) => purpose === 'replay')) return []
  const hasNoFailure = outcome === 'passed' || outcome === 'inconclusive'
  if (untried.length === 0 && quick && hasNoFailure)
    return ['', 'The short set is finished. Omit --quick for the full search.']
  if (untried.length === 0)
    return hasNoFailure && notJudged.length === 0 ? ['All selected disturbances were tried.'] : []
  const pairs = untried.filter(({ id }) => id.includes('+')).length
  const count = `${counted(untried.length - pairs, 'disturbance')} and ${counted(pairs, 'pair')}`
  if (outcome === 'failed') return ['', `The search stopped here, with ${count} untried.`]
  const next = untried.slice(0, LISTED_UNTRIED).map(({ description }) => description)
  return section(`${hasNoFailure ? 'The budget' : 'That'} left ${count} untried, next`, next)
}

/** Mentions the opt-in after the search of a consumer. */
function poisonHint({ outcome, trials, untried, notes }: Exploration): readonly string[] {
  if (outcome === 'broken' || trials.some(({ purpose }) => purpose === 'replay')) return []
  const ids = [...trials, ...untried].map(({ id }) => id)
  const isMentioned =
    ids.some((id) => id.startsWith('poison')) || notes.some((each) => each.includes('poison'))
  if (isMentioned || !ids.some((id) => /:(Fetch|OffsetCommit):/.test(id))) return []
  return [
    '',
    'Records that cannot be decoded were not tried. If the service must continue after one, add --poison-records.',
  ]
}

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)]
