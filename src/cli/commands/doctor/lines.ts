import type { ListedFailure } from '../../../observe/diagnosis/checks/failed-requests.js'
import type { Diagnosis } from '../../../observe/diagnosis/diagnose.js'
import { type Problem, subjectText } from '../../../observe/diagnosis/problems.js'
import { counted, formatDuration } from '../../../util/format.js'
import { tableWithNotes } from '../../terminal/table.js'
import { escapeControls } from '../../terminal/terminal.js'

/** Maximum number of notes and of failures. The JSON output has all. */
const MAX_LISTED = 20

/** Formats a diagnosis for a terminal. */
export function diagnosisLines({
  problems,
  notes,
  recentFailures,
  limitations,
}: Diagnosis): readonly string[] {
  const blocks = [
    [problems.length === 0 ? 'No problems found' : `${counted(problems.length, 'problem')} found`],
    ...problems.map(problemLines),
    section('Notes (these states may be intended):', notes, (some) => some.flatMap(noteLines)),
    section('Recent failures:', recentFailures, failureTable),
    limitations,
  ]
  return blocks
    .filter((lines) => lines.length > 0)
    .flatMap((lines, i) => (i === 0 ? lines : ['', ...lines]))
    .map((line) => escapeControls(line))
}

function section<T>(
  title: string,
  all: readonly T[],
  format: (some: readonly T[]) => readonly string[],
): readonly string[] {
  if (all.length === 0) return []
  const more =
    all.length > MAX_LISTED ? [`and ${all.length - MAX_LISTED} more; --json lists all`] : []
  return [title, ...[...format(all.slice(0, MAX_LISTED)), ...more].map((line) => `  ${line}`)]
}

const problemLines = (problem: Problem): readonly string[] => [
  `${problem.title}: ${subjectText(problem)} [${problem.rule}]`,
  `  Cause:    ${problem.cause}`,
  `  Remedy:   ${problem.remedy}`,
  ...problem.findings.map(({ text }, i) => `  ${i === 0 ? 'Evidence:' : '         '} ${text}`),
]

const noteLines = (note: Problem): readonly string[] => [
  `${subjectText(note)}: ${note.findings[0]!.text}`,
  `  ${note.remedy}`,
]

const failureTable = (failures: readonly ListedFailure[]): readonly string[] =>
  tableWithNotes(
    ['AGE', 'COUNT', 'CLIENT', 'REQUEST', 'RESOURCE', 'ERROR'],
    failures.map(({ ageMs, count, client, api, resource, error }) => [
      formatDuration(ageMs),
      count,
      client,
      api,
      resource,
      error ?? 'connection closed',
    ]),
    failures.map(({ isResolved, detail }) => (isResolved ? 'resolved' : (detail ?? ''))),
  )
