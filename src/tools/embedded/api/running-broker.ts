import type {
  GroupDescription,
  GroupOffsetView,
  GroupView,
  RecordQuery,
  RecordView,
  ShareGroupView,
  ShareRecordQuery,
  ShareRecordView,
  TopicView,
  TransactionView,
} from '../../admin/views.ts'
import type { Journal, JournalEntry } from '../../diagnostics/journal-entry.ts'
import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import type { Faults } from '../faults/faults.ts'
import type { BrokerSnapshot } from '../image/snapshot.ts'
import type { BrokerClock } from '../nodes/logical-clock.ts'
import type { ProfileName } from '../options/profiles.ts'
import type { Acls, Users } from '../options/security-options.ts'
import type { GroupSeed, Seed } from '../seed/seed.ts'
import type { ClientOptions } from './client-options.ts'
import type {
  AssignmentExpectation,
  CommitExpectation,
  GroupExpectation,
  IdleOptions,
  ProcessedOptions,
  WaitOptions,
} from './expectations.ts'

/** Options of `createTopic`. Omitted options use the broker's defaults. */
export interface TopicOptions {
  /** Number of partitions. */
  readonly partitions?: number
  /** The replication factor. */
  readonly replicas?: number
  /** Kafka topic configs, such as `{ 'retention.ms': 60000 }`. */
  readonly configs?: Readonly<Record<string, string | number | boolean>>
}

/** A registered schema: a subject name for its latest version, or a specific version or Protobuf message. */
export type SchemaSelector =
  string | { readonly subject: string; readonly version?: number; readonly message?: string }

/** The schemas with which a topic handle produces (default: those of the topic's seed, or else `TOPIC-key` and `TOPIC-value`). Null selects none. */
export interface TopicSchemas {
  readonly keySchema?: SchemaSelector | null | undefined
  readonly valueSchema?: SchemaSelector | null | undefined
}

/** Options of `reset`. */
export interface ResetOptions {
  /** Keeps topics and running consumers, and deletes only records and groups without members. */
  readonly keepTopics?: boolean
  /** Also starts the brokers that are stopped or killed. */
  readonly restartBrokers?: boolean
}

/** Options of `beginTest`. */
export interface TestOptions {
  /** The reset before the test (default: `all`). `keep-topics` is `reset({ keepTopics: true })`. */
  readonly reset?: 'all' | 'keep-topics' | 'none'
  /** The test's name. Scopes with different names count as concurrent, unless one is `OUTER/INNER`. */
  readonly name?: string
  /** Overrides the broker's `failOnWarnings` for this test. */
  readonly failOnWarnings?: boolean
}

/** A test in progress. */
export interface TestScope {
  /**
   * Reverts the test's seeds, faults, client quotas, advertised address and virtual time, heals the network, and
   * starts the brokers that the test stopped. Later calls have no effect.
   * @throws Error if the reset of an overlapping scope has deleted this test's data
   */
  end(): Promise<void>
  /** Calls {@link end} at the end of an `await using` block, and reports its error as {@link RunningBrokers.close} does. */
  [Symbol.asyncDispose](): Promise<void>
}

/** A topic handle for reading and producing records. */
export interface TestedTopic extends TopicView {
  /**
   * Produces records, partitioned as by the Java client unless they specify a partition. A missing topic is
   * auto-created, as for any producer. Keys and values are serialized with the handle's {@link TopicSchemas}.
   * @param records a string is a value without a key
   * @throws TypeError, KafkaError
   */
  produce(...records: readonly (RecordSeed | string)[]): Promise<void>
}

/** A group handle for inspecting the group and committing offsets. */
export interface TestedGroup extends GroupView {
  /**
   * Commits offsets for a group without members. For a share group, sets the start offsets.
   * @param offsets by topic, then by partition; a single number applies to all partitions
   * @throws TypeError, KafkaError
   */
  commit(offsets: GroupSeed['offsets']): Promise<void>
}

/** A share group handle for inspecting deliveries and setting start offsets. */
export interface TestedShareGroup extends ShareGroupView {
  /**
   * Sets the start offsets of a share group without members, and discards its delivery state.
   * @param offsets by topic, then by partition; a single number applies to all partitions
   * @throws TypeError, KafkaError
   */
  setOffsets(offsets: GroupSeed['offsets']): Promise<void>
}

/** An in-process schema registry. */
export interface RunningRegistry {
  /** The value for the clients' `schema.registry.url`: `http://127.0.0.1:port`. */
  readonly url: string
}

/** The API that a single broker and a cluster have in common. */
export interface RunningBrokers {
  /** Connection options for common Kafka client libraries. */
  readonly clients: ClientOptions
  /** The value for the clients' `bootstrap.servers`: a comma-separated list of `host:port`. */
  readonly bootstrapServers: string
  readonly clusterId: string
  readonly profile: ProfileName
  /** The CA certificate (PEM) that TLS clients must trust; undefined without `tls`. */
  readonly authority: string | undefined
  /** The SASL users; undefined if authentication is disabled. */
  readonly users: Users | undefined
  /** The ACLs. Changing them requires the `acls` option. */
  readonly acls: Acls
  /** Fault injection. */
  readonly faults: Faults
  /** The most recent requests and responses. */
  readonly journal: Journal
  readonly clock: BrokerClock
  /** URL of the HTTP control API, `http://127.0.0.1:port`; undefined with `consolePort: false` and no `controlPort`. */
  readonly controlUrl: string | undefined
  /** The token that the control API requires, as `Authorization: Bearer TOKEN`; undefined if it requires none. */
  readonly controlToken: string | undefined
  /**
   * URL of the web console, `http://127.0.0.1:port/console/`; undefined if it is disabled. The console loads
   * on the first request.
   */
  readonly consoleUrl: string | undefined

  /** The Confluent-compatible schema registry; undefined unless it is enabled. */
  readonly schemaRegistry: RunningRegistry | undefined

  /**
   * Creates a topic. Resolves when clients can use it.
   * @throws TypeError, KafkaError
   */
  createTopic(name: string, options?: TopicOptions): Promise<TestedTopic>
  /** Returns a handle to a topic, which need not exist yet. */
  topic(name: string, schemas?: TopicSchemas): TestedTopic
  /** Returns a handle to a group, which need not exist yet. */
  group(groupId: string): TestedGroup
  /** Returns a handle to a share group (KIP-932). */
  shareGroup(groupId: string): TestedShareGroup
  /** Returns the names of all non-internal topics. */
  topics(): readonly string[]
  /** Returns the ids of all groups. */
  groups(): Promise<readonly string[]>
  /** Returns the transaction state of every transactional id. */
  transactions(): Promise<readonly TransactionView[]>

  /** Resolves with the topic's records when it has at least `n` (default: 1). */
  waitForMessages(
    topic: string,
    n?: number,
    options?: WaitOptions & RecordQuery,
  ): Promise<readonly RecordView[]>
  /** Resolves when the group exists and has the expected member count and state. */
  waitForGroup(groupId: string, expected?: GroupExpectation): Promise<GroupDescription>
  /** Resolves when all partitions are assigned and the members are fetching from them. The group may skip earlier records. */
  waitForAssignment(groupId: string, expected?: AssignmentExpectation): Promise<GroupDescription>
  /** Resolves with the committed offset when the group has committed the expected one. */
  waitForCommit(groupId: string, expected: CommitExpectation): Promise<GroupOffsetView>
  /**
   * Resolves when the group has committed all available records, so its lag is 0. The group and the topic
   * must exist.
   * @param topic default: all topics that the group consumes
   * @throws SkippedRecordsError if the group skipped records of the test or all seeded ones, or, without `topic`, if no group reads any of the test's input
   */
  waitForProcessed(groupId: string, topic?: string, options?: ProcessedOptions): Promise<void>
  waitForProcessed(groupId: string, options: ProcessedOptions): Promise<void>
  /**
   * Resolves when the named groups (default: every group with members) have processed all records and no
   * transaction is open, at the same moment. It cannot see work after a commit, or consumers without a group.
   * @throws SkippedRecordsError like {@link waitForProcessed}
   */
  waitForIdle(options?: IdleOptions): Promise<void>
  /**
   * Resolves with the matching records of a share group when there are at least `n` (default: 1). Example
   * queries: `{ state: 'acquired' }`, `{ deliveryCount: 2 }`.
   */
  waitForShareRecords(
    groupId: string,
    n?: number,
    options?: WaitOptions & ShareRecordQuery,
  ): Promise<readonly ShareRecordView[]>
  /**
   * Resolves with the first completed request that matches, including those already in the journal. Pass
   * `after: broker.journal.lastNumber` to exclude them.
   */
  waitForRequest(
    api: JournalEntry['api'],
    match?: (entry: JournalEntry) => boolean,
    options?: WaitOptions & { readonly after?: number },
  ): Promise<JournalEntry>

  /**
   * Shuts down cleanly and starts again on the same port, with the same data. Connections are closed; faults
   * and the journal are kept.
   */
  restart(): Promise<void>

  /**
   * Adds a seed to the existing data. Later calls to {@link reset} restore the resulting state.
   * @param seed a seed, or the path of a seed file
   * @throws TypeError or KafkaError if the seed cannot be applied
   */
  seed(seed: Seed | string): Promise<void>
  /**
   * Restores the seeded state, or an empty one, in milliseconds and while clients stay connected. Topics and
   * groups are recreated and transactions are aborted. Faults are stopped, connections that they were holding
   * are closed, the journal is cleared, and a virtual clock returns to the time of the last seed or the start.
   * In a cluster, the network is healed and paused brokers resume. Stopped brokers stay stopped by default.
   * @throws TestWarningsError after the reset, if it has removed a fault that never fired
   */
  reset(options?: ResetOptions): Promise<void>
  /**
   * Resets the broker and starts a test scope, as the kits do for each test. Scopes can be nested.
   * @throws Error if the reset would delete the data of a concurrent test, or has removed a fault that never fired
   */
  beginTest(options?: TestOptions): Promise<TestScope>
  /**
   * Explains a failed test in a few lines of text: pending waits, the error responses since the last {@link reset},
   * each group's state and lag, open transactions, topics that were never read, and faults that never fired.
   */
  report(): Promise<string>
  /**
   * Restores the state before the last {@link reset} or {@link restore}. The current state is saved in its
   * place, so a second call brings it back. Requires a `directory` or a `controlPort`; otherwise take a
   * {@link snapshot} first.
   * @throws Error if there is nothing to undo
   */
  undoReset(): Promise<void>
  /** Captures the current state. The snapshot can be restored after a restart, or on another broker. */
  snapshot(): Promise<BrokerSnapshot>
  /** Like {@link reset}, but restores a snapshot and keeps the faults and the journal. */
  restore(snapshot: BrokerSnapshot): Promise<void>
  /**
   * Completes the requests in flight, then releases all resources. Later calls have no effect.
   * @throws TestWarningsError afterwards, if a fault never fired. In a test of node:test, Vitest or Jest, it resolves
   * and passes that error to the runner instead, so that the test's own error stays visible.
   */
  close(): Promise<void>
  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void>
}

/** A single broker in this process, as returned by {@link startBroker}. */
export interface RunningBroker extends RunningBrokers {
  readonly nodeId: number

  /** Shuts the broker down cleanly until {@link start}. Its data, faults and journal are kept. */
  stop(): Promise<void>
  /** Starts the broker again after {@link stop}, on the same port. */
  start(): Promise<void>

  /**
   * Advertises `address` (`host:port`) to clients, such as a forwarded port. Null restores the default:
   * `advertised.listeners` if it is set, or else the address that each client connected to.
   * @throws TypeError if the address is invalid
   */
  advertise(address: string | null): void
}
