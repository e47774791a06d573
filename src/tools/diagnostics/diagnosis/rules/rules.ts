// Every rule of the diagnosis. The checks report findings under these names, and the console,
// `samsa doctor` and the test report present them. A name is part of problem ids, so it is stable.

import { CLUSTER_RULES } from './cluster.ts'
import { CONNECTION_RULES } from './connections.ts'
import { MEMBERSHIP_RULES } from './membership.ts'
import { PRODUCER_RULES } from './producers.ts'
import { PROGRESS_RULES } from './progress.ts'
import { REGISTRY_RULES } from './registry.ts'
import type { Rule } from './rule.ts'
import { SHARE_GROUP_RULES } from './share-groups.ts'
import { TRANSACTION_RULES } from './transactions.ts'

const DECLARED = {
  ...CLUSTER_RULES,
  ...CONNECTION_RULES,
  ...PRODUCER_RULES,
  ...TRANSACTION_RULES,
  ...MEMBERSHIP_RULES,
  ...PROGRESS_RULES,
  ...SHARE_GROUP_RULES,
  ...REGISTRY_RULES,
}

export type RuleName = keyof typeof DECLARED

/** The type also checks the names in `absorbs`. */
export const RULES: Readonly<Record<RuleName, Rule<RuleName>>> = DECLARED

/** The notes that often show a fault, most likely first. All other notes follow them. */
export const NOTE_ORDER: readonly RuleName[] = [
  'write-not-repeated',
  'commit-outside-log',
  'many-connections',
  'absent-member',
  'no-progress',
  'not-fetching',
  'retried-record',
  'left-uncommitted',
  'started-at-end',
  'fetch-min-bytes',
  'share-at-end',
  'read-uncommitted',
  'split-keys',
  'long-rebalance',
  'records-held',
  'not-committing',
  'repeated-joins',
]
