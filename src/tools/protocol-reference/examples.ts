import { clusterExamples } from './examples/cluster.js'
import type { Examples } from './examples/example.js'
import { groupExamples } from './examples/groups.js'
import { quorumExamples } from './examples/quorum.js'
import { recordExamples } from './examples/records.js'
import { securityExamples } from './examples/security.js'
import { settingExamples } from './examples/settings.js'
import { shareGroupExamples } from './examples/share-groups.js'
import { shareStateExamples } from './examples/share-state.js'
import { streamsGroupExamples } from './examples/streams-groups.js'
import { topicExamples } from './examples/topics.js'
import { transactionExamples } from './examples/transactions.js'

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
