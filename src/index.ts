export type { Logger } from './env/logger.ts'
export type { ApiName } from './protocol/api-keys.ts'
export type { ErrorName } from './protocol/errors.ts'
export { KafkaError } from './protocol/errors.ts'
export type { NameSelector } from './protocol/name-matcher.ts'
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
} from './tools/admin/views.ts'
export type { ClientWarning } from './tools/diagnostics/diagnosis/checks/warnings/client-warning.ts'
export type { HttpSelector } from './tools/diagnostics/http-selector.ts'
export type {
  Journal,
  JournalEntry,
  JournalError,
  JournalFilter,
  JournalOutcome,
  JournalReason,
} from './tools/diagnostics/journal-entry.ts'
export type {
  ClientOptions,
  JavaOptions,
  KafkajsOptions,
  LibrdkafkaOptions,
  PlatformaticOptions,
} from './tools/embedded/api/client-options.ts'
export type {
  AssignmentExpectation,
  CommitExpectation,
  GroupExpectation,
  IdleOptions,
  ProcessedOptions,
  WaitOptions,
} from './tools/embedded/api/expectations.ts'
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
} from './tools/embedded/api/running-broker.ts'
export type { ClusterBroker, RunningCluster } from './tools/embedded/api/running-cluster.ts'
export {
  SkippedRecordsError,
  TestWarningsError,
  WaitTimeoutError,
} from './tools/embedded/checks/errors.ts'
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
} from './tools/embedded/faults/fault-spec.ts'
export type {
  EvictedMembers,
  Fault,
  Faults,
  LockedRecords,
  RedeliveredRecords,
} from './tools/embedded/faults/faults.ts'
export type { BrokerSnapshot } from './tools/embedded/image/snapshot.ts'
export type { BrokerClock, Duration } from './tools/embedded/nodes/logical-clock.ts'
export type {
  ClientIdentity,
  SaslMechanism,
} from './tools/embedded/nodes/security/client-access.ts'
export type {
  AclBinding,
  AclFilter,
  AclOperationName,
  AclPattern,
  AclRule,
} from './tools/embedded/options/acl-rule.ts'
export type { Isolation, LinkOptions } from './tools/embedded/options/link-options.ts'
export type {
  NeededAcls,
  NeededAclsQuery,
  NeededResource,
} from './tools/embedded/options/needed-acls.ts'
export type { ProfileName } from './tools/embedded/options/profiles.ts'
export type {
  Acls,
  SecurityOptions,
  TlsOptions,
  Users,
} from './tools/embedded/options/security-options.ts'
export type {
  BrokerOptions,
  ClusterOptions,
  JournalOptions,
} from './tools/embedded/options/start-options.ts'
export type { GenerateSeed } from './tools/embedded/seed/generate-seed.ts'
export type { SchemaSeed, SubjectSeed } from './tools/embedded/seed/schema-seed.ts'
export type {
  GroupSeed,
  Seed,
  SeededTransaction,
  TopicRecordSeed,
  TopicSeed,
} from './tools/embedded/seed/seed.ts'
export type { SeedSchema } from './tools/embedded/seed/seed-bindings.ts'
export type { TemplateSeed } from './tools/embedded/seed/template-seed.ts'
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
} from './tools/explore/exploration.ts'
export { explore } from './tools/library/explore.ts'
export {
  startBroker,
  startCluster,
} from './tools/library/start.ts'
export type { RowOptions } from './tools/record-io/read/row-options.ts'
export type { RecordSeed } from './tools/record-io/values/record-seed.ts'
export type { SeedValue } from './tools/record-io/values/seed-value.ts'
