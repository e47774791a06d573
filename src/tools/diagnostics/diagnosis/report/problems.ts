import type { Evidence } from '../evidence/evidence.ts'
import { bySeverity, type Finding, type Subject, type SubjectFinding } from '../rules/finding.ts'
import { factsOf, targetOptionsOf } from '../rules/remedies/facts.ts'
import { writeRemedy } from '../rules/remedies/remedy.ts'
import type { Rule } from '../rules/rule.ts'
import { NOTE_ORDER, RULES, type RuleName } from '../rules/rules.ts'

export const MAX_EVIDENCE = 8

/** The findings of one rule about one subject. With the tone `info`, it is a note. */
export interface Problem extends Subject, Omit<Rule, 'absorbs' | 'remedy'> {
  /** The rule and the subject, as in `consumer-loop:group:billing`. */
  readonly id: string
  readonly rule: RuleName
  readonly remedy: string
  /** The evidence: its own findings, followed by those of its symptoms. */
  readonly findings: readonly Finding[]
}

export const isProblem = ({ tone }: Pick<Finding, 'tone'>): boolean => tone !== 'info'

/** Names a subject, as in `group billing`. */
export const subjectText = ({ kind, name }: Subject): string =>
  `${kind.toLowerCase()} ${name}`.trim()

const idOf = ({ rule, subject }: SubjectFinding): string =>
  `${rule}:${subject.kind.toLowerCase()}:${subject.name}`

/**
 * Merges findings into one entry for each fault, most severe first.
 *
 * @param evidence identifies the libraries and the cluster for the remedies
 */
export function listProblems(
  findings: readonly SubjectFinding[],
  evidence?: Evidence,
): readonly Problem[] {
  const all = [...Map.groupBy(findings, idOf)].map(([id, same]) =>
    problemOf(id, same.some(isProblem) ? same.filter(isProblem) : same, evidence),
  )
  const causes = all.filter((each) => 'absorbs' in RULES[each.rule] && !isPossiblyFixed(each))
  return all
    .filter((each) => !causes.some((cause) => explains(cause, each)))
    .map((cause) =>
      withSymptoms(
        cause,
        all.filter((each) => explains(cause, each)),
      ),
    )
    .sort(
      (a, b) =>
        bySeverity(a, b) || (isProblem(a) ? a.id.localeCompare(b.id) : rankOf(a) - rankOf(b)),
    )
}

const isPossiblyFixed = ({ rule, tone }: Problem): boolean => tone !== RULES[rule].tone

function rankOf(note: Problem): number {
  if (isPossiblyFixed(note)) return -1
  return NOTE_ORDER.includes(note.rule) ? NOTE_ORDER.indexOf(note.rule) : NOTE_ORDER.length
}

const distinct = <T>(values: readonly T[]): T[] => [...new Set(values)]

function problemOf(id: string, same: readonly SubjectFinding[], evidence?: Evidence): Problem {
  const first = same[0]!
  const { tone } = first
  // The findings can have different recorded reasons.
  const rules = same.map(({ advice }): Rule => ({ ...RULES[first.rule], ...advice }))
  const titles = distinct(rules.map((each) => each.title))
  const title = titles.length === 1 ? titles[0]! : RULES[first.rule].title
  const cause = distinct(rules.map((each) => each.cause)).join(' ')
  const targetOptions = evidence === undefined ? [] : targetOptionsOf(evidence)
  const facts = factsOf(same, evidence)
  const remedies = distinct(rules.map((each) => each.remedy))
  const remedy = distinct(remedies.map((each) => writeRemedy(each, facts, targetOptions))).join(' ')
  const groups = distinct(same.flatMap(({ subject }) => subject.groups))
  const findings = same.map(({ subject, advice, facts, ...finding }) => finding)
  return { id, rule: first.rule, tone, title, ...first.subject, groups, cause, remedy, findings }
}

function explains(cause: Problem, symptom: Problem): boolean {
  const { absorbs }: Rule = RULES[cause.rule]
  if (!absorbs?.includes(symptom.rule)) return false
  if (cause.kind === symptom.kind && cause.name === symptom.name) return true
  // A cluster fault can affect any request, but only the groups that it names.
  if (cause.kind === 'Cluster' && symptom.tone === 'bad') return true
  return cause.groups.some((groupId) => symptom.groups.includes(groupId))
}

function withSymptoms(cause: Problem, symptoms: readonly Problem[]): Problem {
  // An absorbed note adds nothing to its cause.
  const all = [cause, ...symptoms.filter(isProblem)].flatMap(({ findings }) => findings)
  const byText = new Map(all.map((each) => [each.text, each]))
  return { ...cause, findings: [...byText.values()].slice(0, MAX_EVIDENCE) }
}
