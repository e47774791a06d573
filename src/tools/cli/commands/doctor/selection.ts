import { listed } from '../../../../util/format.ts'
import {
  activityLine,
  type ClientActivity,
  groupsOf,
  type Hint,
  mergeActivity,
} from '../../../diagnostics/diagnosis/activity/model.ts'
import type { ListedFailure } from '../../../diagnostics/diagnosis/checks/failed-requests.ts'
import type { Diagnosis } from '../../../diagnostics/diagnosis/report/diagnose.ts'
import { MAX_EVIDENCE, type Problem } from '../../../diagnostics/diagnosis/report/problems.ts'
import type { Finding } from '../../../diagnostics/diagnosis/rules/finding.ts'

/** The value of `--client`, `--group` or `--topic`. */
export interface Selector {
  readonly kind: 'client' | 'group' | 'topic'
  readonly name: string
}

const MAX_NAMES = 8
const HINT_NAMES = { client: 'clients', group: 'groups', topic: 'topics' } as const

export interface SelectedDiagnosis extends Diagnosis {
  /** Present with selectors. */
  readonly selection?: {
    /** A sentence for each selector that matches no client. */
    readonly unmatched: readonly string[]
    readonly omittedProblems: number
  }
}

/**
 * Returns the parts of a diagnosis that match one selector of each given kind. Cluster problems match all.
 */
export function select(diagnosis: Diagnosis, given: readonly Selector[]): SelectedDiagnosis {
  if (given.length === 0) return diagnosis
  const selectors = given.flatMap((each) => resolve(each, diagnosis))
  const kinds = [...Map.groupBy(selectors, ({ kind }) => kind).values()]
  const filter = <T>(all: readonly T[], matches: (item: T, selector: Selector) => boolean): T[] =>
    all.filter((item) => kinds.every((same) => same.some((each) => matches(item, each))))
  const activity = filter(diagnosis.activity, matchesClient)
  const isRelated = (problem: Problem, selector: Selector): boolean => {
    if (isAbout(problem, selector)) return true
    if (selector.kind === 'topic' && namesItsTopics(problem)) return false
    return activity.some((each) => affects(problem, each))
  }
  const problems = filter(diagnosis.problems, isRelated)
  const unmatched = selectors.flatMap((each) => describeUnmatched(each, diagnosis) ?? [])
  if (activity.length === 0 && unmatched.length === 0)
    unmatched.push('No recent client matches all of these options.')
  return {
    ...diagnosis,
    activity,
    problems,
    hints: filter(diagnosis.hints, matchesHint),
    notes: filter(diagnosis.notes, isRelated),
    recentFailures: filter(diagnosis.recentFailures, matchesFailure),
    selection: { unmatched, omittedProblems: diagnosis.problems.length - problems.length },
  }
}

/** Replaces a displayed name, such as `billing (aiokafka)`, with its client ids. */
function resolve(selector: Selector, { activity }: Diagnosis): readonly Selector[] {
  if (selector.kind !== 'client') return [selector]
  const lines = [...activity.map((each) => activityLine([each])), ...mergeActivity(activity)]
  const line = lines.find(({ name }) => name === selector.name)
  return line?.clients.map(({ client }) => ({ kind: 'client', name: client })) ?? [selector]
}

function describeUnmatched({ kind, name }: Selector, { activity }: Diagnosis): string | undefined {
  const known = [...new Set(activity.flatMap((each) => namesIn(each, kind)))]
  if (known.includes(name)) return undefined
  return `No recent client is known for --${kind} ${name}.${known.length > 0 ? ` Known: ${listed(known, MAX_NAMES)}.` : ''}`
}

function namesIn(activity: ClientActivity, kind: Selector['kind']): readonly string[] {
  if (kind === 'client') return [activity.client]
  return kind === 'topic' ? activity.topics : groupsOf(activity)
}

const matchesClient = (activity: ClientActivity, { kind, name }: Selector): boolean =>
  namesIn(activity, kind).includes(name)

const matchesFailure = ({ client, resource }: ListedFailure, { kind, name }: Selector): boolean =>
  kind === 'client' ? client === name : resource === `${kind} ${name}`

const matchesHint = (hint: Hint, { kind, name }: Selector): boolean =>
  hint[HINT_NAMES[kind]].includes(name) || hint.clients.length + hint.topics.length === 0

const topicOf = ({ record, see = [] }: Finding): string | undefined =>
  record?.topic ?? (see[0] === 'topics' ? see[1] : undefined)

/** Whether a problem concerns only the topics that it names. Long evidence is truncated. */
function namesItsTopics({ kind, rule, findings }: Problem): boolean {
  if (kind !== 'Group') return kind === 'Topic'
  const own = findings.filter((each) => each.rule === rule)
  return own.length > 0 && own.length < MAX_EVIDENCE && own.every(topicOf)
}

function isAbout(problem: Problem, { kind, name }: Selector): boolean {
  if (problem.kind === 'Cluster') return true
  if (problem.kind.toLowerCase() === kind && problem.name === name) return true
  if (kind === 'group') return problem.groups.includes(name)
  return problem.findings.some(
    (each) => (kind === 'client' ? each.clientId : topicOf(each)) === name,
  )
}

function affects({ kind, name, groups, tone }: Problem, client: ClientActivity): boolean {
  if (groups.includes(client.group!)) return true
  if (kind === 'Topic') return client.topics.includes(name)
  if (kind === 'Transaction') return client.transactionalId === name
  // A note about a consumer in a group has that group as its subject.
  if (tone === 'info' && client.group !== null) return false
  return kind === 'Client' && client.client === name
}
