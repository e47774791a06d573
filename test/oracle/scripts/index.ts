import type { Script } from '../support/script.js'
import { aclRules } from './acl-rules.js'
import { acls } from './acls.js'
import { apiVersions } from './api-versions.js'
import { authorization } from './authorization.js'
import { authorizationChanges } from './authorization-changes.js'
import { autoCreation } from './auto-creation.js'
import { brokerConfigurations } from './broker-configs.js'
import { clientQuotas } from './client-quotas.js'
import { clientTelemetry, unwantedTelemetry } from './client-telemetry.js'
import { compressed } from './compressed.js'
import { configEdges } from './config-edges.js'
import { configs } from './configs.js'
import { consumerGroups } from './consumer-groups.js'
import { consumerMigration } from './consumer-migration.js'
import { consumerOffsets } from './consumer-offsets.js'
import { consumerPolicies } from './consumer-policies.js'
import { consumerRebalances } from './consumer-rebalances.js'
import { consumerStatic } from './consumer-static.js'
import { controllerAuthorization } from './controller-authorization.js'
import { coordinatorTopics } from './coordinator-topics.js'
import {
  anonymousDelegationTokens,
  delegationTokens,
  noDelegationTokens,
} from './delegation-tokens.js'
import { elections } from './elections.js'
import { exactlyOnce } from './exactly-once.js'
import { featureLevels } from './feature-levels.js'
import { features } from './features.js'
import { fetch } from './fetch.js'
import { groupEdges } from './group-edges.js'
import { groups } from './groups.js'
import { latestLevels } from './latest-levels.js'
import { limits } from './limits.js'
import { listOffsets } from './list-offsets.js'
import { logDirectories } from './log-directories.js'
import { logEdges } from './log-edges.js'
import { metadata } from './metadata.js'
import { offsets } from './offsets.js'
import { produce } from './produce.js'
import { protocolRules } from './protocol-rules.js'
import { raftJoining } from './raft-joining.js'
import { raftVoters } from './raft-voters.js'
import { reassignments } from './reassignments.js'
import { rebalances } from './rebalances.js'
import { refusedAppends } from './refused-appends.js'
import { restricted, tooFewBrokers } from './restricted.js'
import { sasl } from './sasl.js'
import { saslLogin, saslReauthentication } from './sasl-login.js'
import { scramUsers } from './scram-users.js'
import { shareAcknowledge } from './share-acknowledge.js'
import { shareDeadLetters } from './share-dead-letters.js'
import { shareEdges } from './share-edges.js'
import { shareFetch } from './share-fetch.js'
import { shareGroups } from './share-groups.js'
import { shareHistories } from './share-histories.js'
import { shareLogs } from './share-logs.js'
import { shareMembers } from './share-members.js'
import { shareOffsets } from './share-offsets.js'
import { shareOtherGroups } from './share-other-groups.js'
import { shareState } from './share-state.js'
import { shareSwitchedOff } from './share-switched-off.js'
import { storedConfigs } from './stored-configs.js'
import { streamsGroups } from './streams-groups.js'
import { streamsHistories } from './streams-histories.js'
import { streamsStatic } from './streams-static.js'
import { streamsTopologies } from './streams-topologies.js'
import { replicationRule, topicRules } from './topic-rules.js'
import { topics } from './topics.js'
import { transactionAdmin } from './transaction-admin.js'
import { transactionMarkers } from './transaction-markers.js'
import { transactionOffsets } from './transaction-offsets.js'
import { transactionTimeouts } from './transaction-timeouts.js'
import { transactionalEdges } from './transactional-edges.js'
import { transactionalProduce } from './transactional-produce.js'
import { transactions } from './transactions.js'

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
