import type { Script } from '../support/script.ts'
import { aclRules } from './acl-rules.ts'
import { acls } from './acls.ts'
import { apiVersions } from './api-versions.ts'
import { authorization } from './authorization.ts'
import { authorizationChanges } from './authorization-changes.ts'
import { autoCreation } from './auto-creation.ts'
import { brokerConfigurations } from './broker-configs.ts'
import { clientMistakes } from './client-mistakes.ts'
import { clientQuotas } from './client-quotas.ts'
import { clientTelemetry, unwantedTelemetry } from './client-telemetry.ts'
import { compressed } from './compressed.ts'
import { configEdges } from './config-edges.ts'
import { configs } from './configs.ts'
import { consumerGroups } from './consumer-groups.ts'
import { consumerMigration } from './consumer-migration.ts'
import { consumerOffsets } from './consumer-offsets.ts'
import { consumerPolicies } from './consumer-policies.ts'
import { consumerRebalances } from './consumer-rebalances.ts'
import { consumerStatic } from './consumer-static.ts'
import { controllerAuthorization } from './controller-authorization.ts'
import { coordinatorTopics } from './coordinator-topics.ts'
import {
  anonymousDelegationTokens,
  delegationTokens,
  noDelegationTokens,
} from './delegation-tokens.ts'
import { elections } from './elections.ts'
import { exactlyOnce } from './exactly-once.ts'
import { featureLevels } from './feature-levels.ts'
import { features } from './features.ts'
import { fetch } from './fetch.ts'
import { groupEdges } from './group-edges.ts'
import { groups } from './groups.ts'
import { latestLevels } from './latest-levels.ts'
import { limits } from './limits.ts'
import { listOffsets } from './list-offsets.ts'
import { logDirectories } from './log-directories.ts'
import { logEdges } from './log-edges.ts'
import { metadata } from './metadata.ts'
import { offsets } from './offsets.ts'
import { produce } from './produce.ts'
import { protocolRules } from './protocol-rules.ts'
import { raftJoining } from './raft-joining.ts'
import { raftVoters } from './raft-voters.ts'
import { reassignments } from './reassignments.ts'
import { rebalances } from './rebalances.ts'
import { refusedAppends } from './refused-appends.ts'
import { restricted, tooFewBrokers } from './restricted.ts'
import { sasl } from './sasl.ts'
import { saslLogin, saslReauthentication } from './sasl-login.ts'
import { scramUsers } from './scram-users.ts'
import { shareAcknowledge } from './share-acknowledge.ts'
import { shareDeadLetters } from './share-dead-letters.ts'
import { shareEdges } from './share-edges.ts'
import { shareFetch } from './share-fetch.ts'
import { shareGroups } from './share-groups.ts'
import { shareHistories } from './share-histories.ts'
import { shareLogs } from './share-logs.ts'
import { shareMembers } from './share-members.ts'
import { shareOffsets } from './share-offsets.ts'
import { shareOtherGroups } from './share-other-groups.ts'
import { shareState } from './share-state.ts'
import { shareSwitchedOff } from './share-switched-off.ts'
import { storedConfigs } from './stored-configs.ts'
import { streamsGroups } from './streams-groups.ts'
import { streamsHistories } from './streams-histories.ts'
import { streamsStatic } from './streams-static.ts'
import { streamsTopologies } from './streams-topologies.ts'
import { replicationRule, topicRules } from './topic-rules.ts'
import { topics } from './topics.ts'
import { transactionAdmin } from './transaction-admin.ts'
import { transactionMarkers } from './transaction-markers.ts'
import { transactionOffsets } from './transaction-offsets.ts'
import { transactionTimeouts } from './transaction-timeouts.ts'
import { transactionalEdges } from './transactional-edges.ts'
import { transactionalProduce } from './transactional-produce.ts'
import { transactions } from './transactions.ts'

/** All scripts that compare samsa with Apache Kafka. */
export const scripts: readonly Script[] = [
  apiVersions,
  metadata,
  autoCreation,
  topics,
  topicRules,
  replicationRule,
  reassignments,
  logDirectories,
  configs,
  brokerConfigurations,
  storedConfigs,
  acls,
  aclRules,
  clientQuotas,
  elections,
  features,
  featureLevels,
  latestLevels,
  limits,
  raftVoters,
  raftJoining,
  restricted,
  sasl,
  saslLogin,
  saslReauthentication,
  scramUsers,
  clientTelemetry,
  unwantedTelemetry,
  delegationTokens,
  noDelegationTokens,
  anonymousDelegationTokens,
  tooFewBrokers,
  produce,
  compressed,
  fetch,
  listOffsets,
  protocolRules,
  groups,
  rebalances,
  offsets,
  transactions,
  transactionalProduce,
  transactionalEdges,
  transactionOffsets,
  transactionMarkers,
  transactionAdmin,
  transactionTimeouts,
  exactlyOnce,
  consumerGroups,
  consumerRebalances,
  consumerStatic,
  consumerOffsets,
  consumerMigration,
  ...consumerPolicies,
  refusedAppends,
  coordinatorTopics,
  shareState,
  shareGroups,
  shareFetch,
  streamsGroups,
  streamsTopologies,
  streamsHistories,
  streamsStatic,
  shareAcknowledge,
  shareLogs,
  shareMembers,
  shareOffsets,
  shareOtherGroups,
  shareSwitchedOff,
  shareHistories,
  shareDeadLetters,
  shareEdges,
  clientMistakes,
  groupEdges,
  logEdges,
  configEdges,
  authorization,
  authorizationChanges,
  controllerAuthorization,
]

/** Returns the named scripts, or all if `names` is empty. */
export function scriptsNamed(names: readonly string[]): readonly Script[] {
  const unknown = names.find((name) => !scripts.some((script) => script.name === name))
  if (unknown !== undefined) throw new Error(`unknown script ${unknown}`)
  return scripts.filter((script) => names.length === 0 || names.includes(script.name))
}
