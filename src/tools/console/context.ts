import type { RequestClient } from '../../client/node-client.ts'
import type { Logger } from '../../env/logger.ts'
import type { Log } from '../../storage/log/log.ts'
import type { Admin } from '../admin/admin.ts'
import type { ShareRecordQuery, ShareRecordView } from '../admin/views.ts'
import type { KnownSession } from '../capture/explain/story/fetch-sessions.ts'
import type { Recording } from '../capture/recording.ts'
import type { BrokerFinder } from '../capture/sender.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import type { HasFault } from '../diagnostics/diagnosis/evidence/evidence.ts'
import type { LocalEvidence } from '../diagnostics/diagnosis/evidence/local-group-state.ts'
import type { ClientHistory } from '../diagnostics/history/client-history.ts'
import type { Journal } from '../diagnostics/journal-entry.ts'
import type { TopicBindings } from '../record-io/schemas/topic-binding.ts'
import type { SchemaRegistry } from '../schema-registry/registry.ts'
import type { ClusterFault } from './cluster/faults.ts'
import type { LocalCluster } from './diagram/local-cluster.ts'
import type { NodeFiles } from './log-files/log-files.ts'

/**
 * The cluster that the console observes. Required members work with any Kafka; optional members need a broker
 * in this process.
 */
export interface ConsoleContext {
  /** Returns the current brokers. Do not cache the result. @throws NotRunningError, BrokerFailedError */
  readonly brokers: () => Brokers
  /** A separate connection for DescribeQuorum, which blocks later requests while there is no controller. */
  readonly quorumClient?: RequestClient
  readonly admin: Admin
  /** Returns a comma-separated list of `host:port`. */
  readonly bootstrapServers: () => string
  /** Returns the Unix time in ms used for record timestamps. */
  readonly nowMs: () => number
  /** Whether the same server also serves the control API (faults, clock, resets). */
  readonly hasControls: boolean
  /** Whether samsa has generated the brokers' certificate, which a fault can replace. */
  readonly hasCertificate?: boolean
  /** Returns whether an active fault has fired for this API. */
  readonly hasFault?: HasFault
  readonly clusterFaults?: () => readonly ClusterFault[]
  /** The nodes in this process. */
  readonly local?: LocalCluster
  /** Lazily loads the contents of `_schemas`, whichever registry wrote them. */
  readonly schemas: () => Promise<SchemaRegistry>
  /** Returns the schemas that seeds have bound to topics. */
  readonly bindings?: () => TopicBindings
  /** Returns the most current local replica of `__cluster_metadata`; undefined while no node is running. */
  readonly metadataLog?: () => Log | undefined
  /** Returns the log files of the running brokers in this process. */
  readonly logFiles?: () => readonly NodeFiles[]
  /** Capture of requests and responses. */
  readonly recording: Recording
  /** Looks up a fetch session on a broker in this process. */
  readonly fetchSession?: KnownSession
  /** Returns the histories of the clients whose requests pass through this process. */
  readonly histories: () => readonly ClientHistory[]
  readonly localEvidence?: () => LocalEvidence
  readonly journal?: Journal
  /** Starts the journal if it is off. It adds overhead to each request. */
  readonly startJournal?: () => void
  readonly shareRecords?: (
    groupId: string,
    query: ShareRecordQuery,
  ) => Promise<readonly ShareRecordView[]>
  /** Undefined if the console cannot send requests. */
  readonly findBroker?: BrokerFinder
  readonly logger: Logger
}
