export type { Logger } from './env/logger.js'
export type { ApiName } from './protocol/api-keys.js'
export type { ErrorName } from './protocol/errors.js'
export { KafkaError } from './protocol/errors.js'
export type { NameSelector } from './protocol/name-matcher.js'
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
} from './tools/admin/views.js'
export type { ClientWarning } from './tools/diagnostics/diagnosis/checks/warnings/client-warning.js'
export type { HttpSelector } from './tools/diagnostics/http-selector.js'
export type {
  Journal,
  JournalEntry,
  JournalError,
  JournalFilter,
  JournalOutcome,
  JournalReason,
} from './tools/diagnostics/journal-entry.js'
export type {
  ClientOptions,
  JavaOptions,
  KafkajsOptions,
  LibrdkafkaOptions,
  PlatformaticOptions,
} from './tools/embedded/api/client-options.js'
export type {
  AssignmentExpectation,
  CommitExpectation,
  GroupExpectation,
  IdleOptions,
  ProcessedOptions,
  WaitOptions,
} from './tools/embedded/api/expectations.js'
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
} from './tools/embedded/api/running-broker.js'
export type { ClusterBroker, RunningCluster } from './tools/embedded/api/running-cluster.js'
export {
  SkippedRecordsError,
  TestWarningsError,
  WaitTimeoutError,
} from './tools/embedded/checks/errors.js'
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
} from './tools/embedded/faults/fault-spec.js'
export type {
  EvictedMembers,
  Fault,
  Faults,
  LockedRecords,
  RedeliveredRecords,
} from './tools/embedded/faults/faults.js'
export type { BrokerSnapshot } from './tools/embedded/image/snapshot.js'
export type { BrokerClock, Duration } from './tools/embedded/nodes/logical-clock.js'
export type {
  ClientIdentity,
  SaslMechanism,
} from './tools/embedded/nodes/security/client-access.js'
export type {
  AclBinding,
  AclFilter,
  AclOperationName,
  AclPattern,
  AclRule,
} from './tools/embedded/options/acl-rule.js'
export type { Isolation, LinkOptions } from './tools/embedded/options/link-options.js'
export type {
  NeededAcls,
  NeededAclsQuery,
  NeededResource,
} from './tools/embedded/options/needed-acls.js'
export type { ProfileName } from './tools/embedded/options/profiles.js'
export type {
  Acls,
  SecurityOptions,
  TlsOptions,
  Users,
} from './tools/embedded/options/security-options.js'
export type {
  BrokerOptions,
  ClusterOptions,
  JournalOptions,
} from './tools/embedded/options/start-options.js'
export type { GenerateSeed } from './tools/embedded/seed/generate-seed.js'
export type { SchemaSeed, SubjectSeed } from './tools/embedded/seed/schema-seed.js'
export type {
  GroupSeed,
  Seed,
  SeededTransaction,
  TopicRecordSeed,
  TopicSeed,
} from './tools/embedded/seed/seed.js'
export type { TemplateSeed } from './tools/embedded/seed/template-seed.js'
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
} from './tools/explore/exploration.js'
export { explore } from './tools/library/explore.js'
export {
  startBroker,
  startCluster,
} from './tools/library/start.js'
export type { RowOptions } from './tools/record-io/read/row-options.js'
export type { RecordSeed } from './tools/record-io/values/record-seed.js'
export type { SeedValue } from './tools/record-io/values/seed-value.js'
