import { clusterExamples } from './examples/cluster.ts'
import type { Examples } from './examples/example.ts'
import { groupExamples } from './examples/groups.ts'
import { quorumExamples } from './examples/quorum.ts'
import { recordExamples } from './examples/records.ts'
import { securityExamples } from './examples/security.ts'
import { settingExamples } from './examples/settings.ts'
import { shareGroupExamples } from './examples/share-groups.ts'
import { shareStateExamples } from './examples/share-state.ts'
import { streamsGroupExamples } from './examples/streams-groups.ts'
import { topicExamples } from './examples/topics.ts'
import { transactionExamples } from './examples/transactions.ts'

/** An example request and response for each API. */
export const examples: Examples = {
  ...recordExamples,
  ...groupExamples,
  ...transactionExamples,
  ...topicExamples,
  ...settingExamples,
  ...securityExamples,
  ...clusterExamples,
  ...quorumExamples,
  ...shareGroupExamples,
  ...shareStateExamples,
  ...streamsGroupExamples,
}
