/**
 * The tone of each rule's findings:
 * - `bad`: an error response, a missing response or a fault in the cluster.
 * - `warn`: records are held back or were skipped.
 * - `info`: a state that also occurs in normal operation.
 */
export const FINDING_TONES = {
  'no-leader': 'bad',
  'failed-request': 'bad',
  'no-response': 'bad',
  'hanging-transaction': 'bad',
  'inconsistent-protocol': 'warn',
  'disconnected-member': 'warn',
  'session-expired': 'warn',
  'long-rebalance': 'warn',
  'missing-topic': 'warn',
  'offset-deleted': 'warn',
  'delivery-limit': 'warn',
  'consumer-loop': 'warn',
  'no-progress': 'warn',
  'growing-lag': 'warn',
  'blocking-transaction': 'warn',
  'no-members': 'info',
  rebalancing: 'info',
  'repeated-joins': 'info',
  'not-fetching': 'info',
  'shared-client-id': 'info',
  'open-transaction': 'info',
  'no-assignment': 'info',
  'no-committed-offset': 'info',
  'skewed-partitions': 'info',
  'empty-topic': 'info',
  'records-deleted': 'info',
  'records-elsewhere': 'info',
  'only-aborted': 'info',
  'started-at-end': 'info',
  'at-end': 'info',
  'committed-to-end': 'info',
  'fetched-uncommitted': 'info',
  'records-held': 'info',
  'all-acquired': 'info',
  'share-at-end': 'info',
} as const

export type FindingRule = keyof typeof FINDING_TONES

/** An observation about a client or a group. It names a cause only if the evidence proves it. */
export interface Finding {
  readonly rule: FindingRule
  readonly tone: (typeof FINDING_TONES)[FindingRule]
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
}

export const finding = (
  rule: FindingRule,
  text: string,
  links: Omit<Finding, 'rule' | 'tone' | 'text'> = {},
): Finding => ({ rule, tone: FINDING_TONES[rule], text, ...links })

const SEVERITY = { bad: 0, warn: 1, info: 2 }

/** Sorts the most severe findings first. */
export const bySeverity = (a: Finding, b: Finding): number => SEVERITY[a.tone] - SEVERITY[b.tone]
