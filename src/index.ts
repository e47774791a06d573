export type {
  GroupDescription,
  GroupMemberView,
  GroupOffsetView,
  GroupState,
  GroupView,
  HeaderView,
  PartitionView,
  RecordQuery,
  RecordView,
  ShareGroupView,
  ShareRecordQuery,
  ShareRecordState,
  ShareRecordView,
  TopicView,
  TransactionView,
} from './admin/views.js'
export type { Logger } from './env/logger.js'
export type {
  Exploration,
  ExploreCaveat,
  ExploreDisturbance,
  ExploreDoubt,
  ExploreFailure,
  ExploreGap,
  ExploreOptions,
  ExploreSuspicion,
  ExploreSymptom,
  ExploreTrial,
} from './explore/exploration.js'
export type {
  ClientOptions,
  JavaOptions,
  KafkajsOptions,
  LibrdkafkaOptions,
  PlatformaticOptions,
} from './harness/api/client-options.js'
export type {
  AssignmentExpectation,
  CommitExpectation,
  GroupExpectation,
  IdleOptions,
  ProcessedOptions,
  WaitOptions,
} from './harness/api/expectations.js'
export type {
  ResetOptions,
  RunningBroker,
  RunningBrokers,
  RunningRegistry,
  SchemaSelector,
  TestedGroup,
  TestedShareGroup,
  TestedTopic,
  TestOptions,
  TestScope,
  TopicOptions,
  TopicSchemas,
} from './harness/api/running-broker.js'
export type { ClusterBroker, RunningCluster } from './harness/api/running-cluster.js'
export {
  SkippedRecordsError,
  TestWarningsError,
  WaitTimeoutError,
} from './harness/checks/errors.js'
export type {
  ApiSelector,
  DiskOperation,
  FaultAction,
  FaultKind,
  FaultMoment,
  FaultOptions,
  FaultSelectors,
  FaultSpec,
  FaultTriggers,
} from './harness/faults/fault-spec.js'
export type {
  EvictedMembers,
  Fault,
  Faults,
  LockedRecords,
  RedeliveredRecords,
} from './harness/faults/faults.js'
export type { BrokerClock, Duration } from './harness/nodes/logical-clock.js'
export type { ClientIdentity, SaslMechanism } from './harness/nodes/security/client-access.js'
export type {
  AclBinding,
  AclFilter,
  AclOperationName,
  AclPattern,
  AclRule,
} from './harness/options/acl-rule.js'
export type { Isolation, LinkOptions } from './harness/options/link-options.js'
export type { NeededAcls, NeededAclsQuery, NeededResource } from './harness/options/needed-acls.js'
export type { ProfileName } from './harness/options/profiles.js'
export type {
  Acls,
  SecurityOptions,
  TlsOptions,
  Users,
} from './harness/options/security-options.js'
export type {
  BrokerOptions,
  ClusterOptions,
  JournalOptions,
} from './harness/options/start-options.js'
export type { GenerateSeed } from './harness/seed/generate-seed.js'
export type { SchemaSeed, SubjectSeed } from './harness/seed/schema-seed.js'
export type {
  GroupSeed,
  Seed,
  SeededTransaction,
  TopicRecordSeed,
  TopicSeed,
} from './harness/seed/seed.js'
export type { TemplateSeed } from './harness/seed/template-seed.js'
export type { BrokerSnapshot } from './harness/snapshot/snapshot.js'
export type { ClientWarning } from './observe/diagnosis/checks/warnings/client-warning.js'
export type { HttpSelector } from './observe/http-selector.js'
export type {
  Journal,
  JournalEntry,
  JournalError,
  JournalFilter,
  JournalOutcome,
  JournalReason,
} from './observe/journal-entry.js'
export type { ApiName } from './protocol/api-keys.js'
export type { ErrorName } from './protocol/errors.js'
export { KafkaError } from './protocol/errors.js'
export type { NameSelector } from './protocol/name-matcher.js'
export type { RowOptions } from './record-io/read/row-options.js'
export type { RecordSeed } from './record-io/values/record-seed.js'
export type { SeedValue } from './record-io/values/seed-value.js'
export { explore } from './testing/explore.js'
export {
  startBroker,
  startCluster,
} from './testing/start.js'
