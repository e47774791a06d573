import type { RemedyFacts } from './remedies/remedy.ts'
import type { Rule } from './rule.ts'
import { RULES, type RuleName } from './rules.ts'

/** An observation about a client or a group. It names a cause only if the evidence proves it. */
export interface Finding {
  readonly rule: RuleName
  readonly tone: Rule['tone']
  /** Complete sentences. */
  readonly text: string
  /** Number of a captured exchange that shows it. */
  readonly exchange?: number | undefined
  /** Path segments of a related console page. */
  readonly see?: readonly string[]
  /** The record at which consumers have stopped. */
  readonly record?: { readonly topic: string; readonly partition: number; readonly offset: number }
  /** Ids of the affected members; all members by default. */
  readonly members?: readonly string[]
  /** The affected client, if its member id has changed. */
  readonly clientId?: string
  /** The time in ms since a past incident that the group coordinator has recorded. */
  readonly ageMs?: number
  /** The values for the remedy that the subject and the other fields do not imply. */
  readonly facts?: RemedyFacts
}

export const finding = (
  rule: RuleName,
  text: string,
  links: Omit<Finding, 'rule' | 'tone' | 'text'> = {},
): Finding => ({ rule, tone: RULES[rule].tone, text, ...links })

/** The object that a problem is about. */
export interface Subject {
  readonly kind: 'Cluster' | 'Topic' | 'Transaction' | 'Group' | 'Client'
  /** Empty for the cluster. */
  readonly name: string
  /** Ids of the affected groups. */
  readonly groups: readonly string[]
}

export interface SubjectFinding extends Finding {
  readonly subject: Subject
  /** Replaces the general texts of the rule. */
  readonly advice?: Partial<Pick<Rule, 'title' | 'cause' | 'remedy'>> | undefined
}

export const about = (subject: Subject, found: Finding): SubjectFinding => ({ ...found, subject })
export const CLUSTER: Subject = { kind: 'Cluster', name: '', groups: [] }
export const groupSubject = (name: string): Subject => ({ kind: 'Group', name, groups: [name] })
export const clientSubject = (name: string): Subject => ({ kind: 'Client', name, groups: [] })

/** Turns the finding of a problem into a note, because later requests suggest, but do not prove, its end. */
export const possiblyFixed = (found: SubjectFinding, reason: string): SubjectFinding => ({
  ...found,
  tone: 'info',
  text: `${found.text} ${reason}`,
  advice: { ...found.advice, title: `${RULES[found.rule].title} (possibly fixed)` },
})

const SEVERITY = { bad: 0, warn: 1, info: 2 }

/** Sorts the most severe findings first. */
export const bySeverity = (a: Pick<Rule, 'tone'>, b: Pick<Rule, 'tone'>): number =>
  SEVERITY[a.tone] - SEVERITY[b.tone]
