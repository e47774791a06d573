import type { Logger } from '../../../env/logger.ts'
import type { HttpHandler } from '../../../env/net/http.ts'
import type { Admin } from '../../admin/admin.ts'
import type { Listing } from '../../admin/inspect/coordinators.ts'
import type { TransactionView } from '../../admin/views.ts'
import type { Recording } from '../../capture/recording.ts'
import type { TestReport } from '../../diagnostics/diagnosis/report/test-report.ts'
import type { ShareDeliveries } from '../../diagnostics/inspect/share-deliveries.ts'
import type { RequestJournal } from '../../diagnostics/journal.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { BrokerMetrics } from '../../diagnostics/metrics/broker-metrics.ts'
import type { HttpError } from '../../http/http-error.ts'
import type { TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import type { ContentNames, DataLossOptions, RestoreResult } from '../api/broker-content.ts'
import type { CommandRequests } from '../api/command-requests.ts'
import type { IsolatedBrokers } from '../api/isolated-brokers.ts'
import type { ProcessingWaits } from '../api/processing-waits.ts'
import type { ResetOptions, RunningBrokers, TopicSchemas } from '../api/running-broker.ts'
import type { RunningCluster } from '../api/running-cluster.ts'
import type { TestGroup, TestShareGroup } from '../api/test-groups.ts'
import type { TestScopes } from '../api/test-scopes.ts'
import type { TestTopic } from '../api/test-topic.ts'
import type { UsageChecks } from '../checks/usage-checks.ts'
import type { ClusterParts } from '../cluster/cluster-parts.ts'
import type { Removal } from '../contents/replace.ts'
import type { BrokerSnapshot } from '../image/snapshot.ts'
import type { BrokerNode } from '../nodes/broker-node.ts'
import type { LoadedSeed } from '../seed/loaded-seed.ts'

/** The controlled broker or cluster, with the internals that the control API and the console need. */
export interface ControlContext {
  readonly broker: Omit<RunningBrokers, 'topic' | 'group' | 'shareGroup'> & {
    topic(name: string, schemas?: TopicSchemas): TestTopic
    group(groupId: string): TestGroup
    shareGroup(groupId: string): TestShareGroup
  }
  /** Like the broker's methods, but they report their warnings and what they removed. */
  readonly content: {
    seed(seed: LoadedSeed): Promise<readonly string[]>
    reset(
      options: ResetOptions & DataLossOptions & { readonly checkFaults?: boolean },
    ): Promise<RestoreResult & { readonly warnings: readonly string[] }>
    /** @throws RestoreError */
    undo(options: DataLossOptions): Promise<RestoreResult>
    restore(snapshot: BrokerSnapshot, options: DataLossOptions): Promise<RestoreResult>
    preview(snapshot?: BrokerSnapshot): Promise<Removal>
    baselineNames(): Promise<ContentNames>
  }
  /** False for a developer's broker. */
  readonly isForTests: boolean
  /** Like the broker's methods, but they also return what is missing. */
  readonly listings: {
    groups(): Promise<Listing<string>>
    transactions(): Promise<Listing<TransactionView>>
  }
  /** The retained requests. Unlike the broker's journal, it never reports evictions as errors. */
  readonly journal: RequestJournal
  readonly checks: UsageChecks
  readonly tests: TestScopes
  /** Runs the checks of a test's end. @throws TestWarningsError */
  readonly checkTests: () => Promise<readonly string[]>
  readonly processing: ProcessingWaits
  readonly isolated: Omit<IsolatedBrokers, 'onStart'>
  readonly report: () => Promise<TestReport>
  /**
   * Call it on each use, because a restart replaces the result.
   * @throws NotRunningError, BrokerFailedError
   */
  readonly running: () => LocalBrokers
  /** Like {@link running}, but omits the failed brokers as long as another one works. */
  readonly working: () => LocalBrokers
  readonly admin: Admin
  readonly commands: CommandRequests
  readonly nodes: readonly BrokerNode[]
  /** Returns a node's metrics. Collection starts with the first call. */
  readonly metricsOf: (node: BrokerNode) => BrokerMetrics
  /** Only for a standalone broker. @throws TypeError if the address is invalid */
  readonly advertise?: (address: string | null) => void
  /** Only for a cluster. */
  readonly cluster?: RunningCluster
  /** Only for a cluster. */
  readonly clusterParts?: ClusterParts
  readonly recording: Recording
  /** Starts the journal and the metrics, whose interceptors add overhead to each request. */
  readonly observe: () => void
  /** Starts the request journal if it is off. It adds overhead to each request. */
  readonly record: () => void
  /** Returns the registry of the schemas in `_schemas`. */
  readonly schemas: () => Promise<SchemaRegistry>
  /** Returns the schemas that seeds have bound to topics. */
  readonly bindings: () => TopicBindings
  /** The delivery state of share group records. */
  readonly deliveries: ShareDeliveries
  /** The logical time, used for record timestamps. */
  readonly nowMs: () => number
  readonly logger: Logger
}

/**
 * Creates the handler of the web console, which is served on the control port.
 *
 * @param toHttpError maps the errors of the context to HTTP errors
 */
export type ConsoleFactory = (
  context: ControlContext,
  toHttpError: (error: unknown) => HttpError | undefined,
) => HttpHandler

/** Loads the console on its first HTTP request. The entry points inject it. */
export type ConsoleLoader = () => Promise<ConsoleFactory>
