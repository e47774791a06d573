import { connections } from './rules/connections.ts'
import { fetching } from './rules/fetching.ts'
import { files } from './rules/files.ts'
import { groups } from './rules/groups.ts'
import { producing } from './rules/producing.ts'
import { topics } from './rules/topics.ts'
import { transactions } from './rules/transactions.ts'
import type { RuleChapter } from './types.ts'

/** The rules of the protocol. `test/oracle/rules` has the evidence from Apache Kafka for each. */
export const ruleChapters: readonly RuleChapter[] = [
  connections,
  topics,
  producing,
  fetching,
  groups,
  transactions,
  files,
]
