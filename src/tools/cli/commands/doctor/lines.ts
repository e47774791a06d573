import { counted, formatDuration, listed } from '../../../../util/format.ts'
import {
  type ActivityLine,
  activityLine,
  type ClientActivity,
  mergeActivity,
} from '../../../diagnostics/diagnosis/activity/model.ts'
import type { ListedFailure } from '../../../diagnostics/diagnosis/checks/failed-requests.ts'
import type { Diagnosis } from '../../../diagnostics/diagnosis/report/diagnose.ts'
import { type Problem, subjectText } from '../../../diagnostics/diagnosis/report/problems.ts'
import { type Paint, plain } from '../../terminal/paint.ts'
import { tableWithNotes } from '../../terminal/table.ts'
import { escapeControls } from '../../terminal/terminal.ts'
import { padEnd, textWidth } from '../../terminal/text-width.ts'
import type { SelectedDiagnosis } from './selection.ts'

/** The default limits of the sections. Problems have none. */
const MAX_CLIENTS = 10
const MAX_NOTES = 4
const MAX_FAILURES = 5
/** The places among the clients that are kept for those with records, which often explain the others. */
const MIN_ACTIVE_CLIENTS = 3
/** A longer name gets its own line. */
const MAX_NAME_WIDTH = 26
const INDENT = '  '
/** A word, which includes the spaces within backticks, so that a command can be copied. */
const WORD = /(?:`[^`]*`|[^ ])+/g

export interface Layout {
  /** Whether to list everything, without merging. */
  readonly isComplete?: boolean
  /** The number of columns (default: unlimited). */
  readonly width?: number
  readonly paint?: Paint
}

type Lines = readonly string[]

export function diagnosisLines(diagnosis: SelectedDiagnosis, layout: Layout = {}): Lines {
  const { problems, activity, hints, notes, recentFailures } = diagnosis
  const { paint = plain } = layout
  const blocks = [
    headlinesOf(diagnosis)
      .flatMap((text) => paragraph('', text, layout))
      .map(paint.title),
    ...problems.map((each) => problemLines(each, layout)),
    section('Recent clients:', clientLines(activity, layout), layout),
    hints.flatMap(({ text }) => paragraph('', text, layout)),
    section('Notes (these states may be intended):', noteLines(notes, layout), layout),
    section('Recent failures:', failureLines(recentFailures, layout), layout),
    paragraph('', footerOf(diagnosis), layout).map(paint.faint),
  ]
  return blocks
    .filter((lines) => lines.length > 0)
    .flatMap((lines, i) => (i === 0 ? lines : ['', ...lines]))
}

function headlinesOf({ problems, selection }: SelectedDiagnosis): Lines {
  const found = `${problems.length === 0 ? 'No problems' : counted(problems.length, 'problem')} found`
  if (selection === undefined) return [found]
  const { unmatched, omittedProblems } = selection
  const omitted = omittedProblems > 0 ? `, which omits ${counted(omittedProblems, 'problem')}` : ''
  return [...unmatched, `${found} in the selection${omitted}`]
}

/** Wraps a text after a label, and aligns the further lines with the first. */
function paragraph(label: string, text: string, { width = Infinity }: Layout): Lines {
  const margin = textWidth(label)
  const lines: string[] = []
  for (const word of escapeControls(text).match(WORD) ?? []) {
    const longer = `${lines.at(-1)} ${word}`
    if (lines.length > 0 && margin + textWidth(longer) <= width) lines[lines.length - 1] = longer
    else lines.push(word)
  }
  return lines.map((line, i) => (i === 0 ? label : ' '.repeat(margin)) + line)
}

const section = (title: string, lines: Lines, { paint = plain }: Layout): Lines =>
  lines.length === 0 ? [] : [paint.title(title), ...lines]

const moreLines = (count: number, layout: Layout): Lines =>
  count > 0
    ? paragraph(INDENT, `and ${count} more; use --all, --client, --group or --topic`, layout)
    : []

function problemLines(problem: Problem, layout: Layout): Lines {
  const { title, rule, cause, remedy, findings } = problem
  const { paint = plain } = layout
  return [
    ...paragraph('', `${title}: ${subjectText(problem)} [${rule}]`, layout).map(paint.bad),
    ...paragraph('  Cause:    ', cause, layout),
    ...paragraph('  Remedy:   ', remedy, layout),
    ...findings.flatMap(({ text }, i) =>
      paragraph(i === 0 ? '  Evidence: ' : '            ', text, layout),
    ),
  ]
}

function clientLines(activity: readonly ClientActivity[], layout: Layout): Lines {
  const { isComplete, width = Infinity } = layout
  const shown = isComplete ? activity.map((each) => activityLine([each])) : firstClients(activity)
  const widths = shown.map(({ name }) => textWidth(escapeControls(name)))
  const column = Math.max(
    0,
    ...widths.filter((each) => each <= Math.min(MAX_NAME_WIDTH, width / 4)),
  )
  const labelOf = (name: string): string => INDENT + padEnd(name, column) + INDENT
  const lines = shown.flatMap(({ name, text, state, clients }, i) => {
    const isLong = widths[i]! > column
    const details = isComplete ? clients[0]!.details : []
    return [
      ...(isLong ? paragraph(INDENT, name, layout) : []),
      ...paragraph(labelOf(isLong ? '' : escapeControls(name)), `${text} [${state}]`, layout),
      ...details.flatMap((line) => paragraph(`${labelOf('')}- `, line, layout)),
    ]
  })
  return [
    ...lines,
    ...moreLines(activity.length - shown.flatMap(({ clients }) => clients).length, layout),
  ]
}

function firstClients(activity: readonly ClientActivity[]): readonly ActivityLine[] {
  const all = mergeActivity(activity)
  const reserved = all.filter(({ clients }) => clients[0]!.records).slice(0, MIN_ACTIVE_CLIENTS)
  const chosen = [...new Set([...reserved, ...all])].slice(0, MAX_CLIENTS)
  return all.filter((each) => chosen.includes(each))
}

/** Merges the notes of each rule, and shows the first as an example. */
function noteLines(notes: readonly Problem[], layout: Layout): Lines {
  const { isComplete, paint = plain } = layout
  const shown = isComplete
    ? notes.map((each) => [each])
    : [...Map.groupBy(notes, ({ rule }) => rule).values()].slice(0, MAX_NOTES)
  const lines = shown.flatMap((same) => {
    const { title, rule, cause, findings, remedy } = same[0]!
    const example = same.length > 1 ? `For ${subjectText(same[0]!)}: ` : ''
    const texts = isComplete
      ? [cause, ...findings.map(({ text }) => text)]
      : [example + findings[0]!.text]
    return [
      ...paragraph(INDENT, `${title}: ${listed(same.map(subjectText))} [${rule}]`, layout).map(
        paint.title,
      ),
      ...[...texts, remedy].flatMap((text) => paragraph(INDENT + INDENT, text, layout)),
    ]
  })
  return [...lines, ...moreLines(notes.length - shown.flat().length, layout)]
}

function failureLines(all: readonly ListedFailure[], layout: Layout): Lines {
  if (all.length === 0) return []
  const { isComplete, width = Infinity } = layout
  const failures = isComplete ? all : all.slice(0, MAX_FAILURES)
  const notes = failures.map(({ isResolved, detail }) => (isResolved ? 'resolved' : (detail ?? '')))
  const rows = failures.map(({ ageMs, count, client, api, resource, error }) => [
    formatDuration(ageMs),
    count,
    client,
    api,
    resource,
    error ?? 'connection closed',
  ])
  const header = ['AGE', 'COUNT', 'CLIENT', 'REQUEST', 'RESOURCE', 'ERROR']
  const table = tableWithNotes(header, rows, notes).map((line) => INDENT + escapeControls(line))
  const more = moreLines(all.length - failures.length, layout)
  if (table.every((line) => textWidth(line) <= width)) return [...table, ...more]
  const list = rows.flatMap(([age, count, ...cells], i) => {
    const text = [...cells, notes[i]].filter(Boolean).join(', ')
    return paragraph(
      `${INDENT}- `,
      `${text} (${counted(Number(count), 'time')}, ${age} ago)`,
      layout,
    )
  })
  return [...list, ...more]
}

function footerOf({ checked, limitations }: Diagnosis): string {
  if (checked === null) return limitations.join(' ')
  const { brokers, topics, groups } = checked
  const counts = [counted(brokers, 'broker'), counted(topics, 'topic'), counted(groups, 'group')]
  return [`Checked ${listed(counts)}.`, ...limitations].join(' ')
}
