import { connections } from './rules/connections.js'
import { fetching } from './rules/fetching.js'
import { files } from './rules/files.js'
import { groups } from './rules/groups.js'
import { producing } from './rules/producing.js'
import { topics } from './rules/topics.js'
import { transactions } from './rules/transactions.js'
import type { RuleChapter } from './types.js'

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
