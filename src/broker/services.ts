import type { ControllerChannel } from '../controller/channel.js'
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.js'
import type { ShareCoordinator } from '../coordinator/share/share-coordinator.js'
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.js'
import type { Disk } from '../env/disk/disk.js'
import type { Logger } from '../env/logger.js'
import type { Random } from '../env/random.js'
import type { Clocks } from '../env/time/clock.js'
import type { MetadataImage } from '../metadata/image.js'
import type { Authorizer } from '../security/authorizer.js'
import type { LogManager } from '../storage/directories/log-manager.js'
import type { DeletedTopics } from './cluster/deleted-topics.js'
import type { DynamicBrokerConfig } from './config/dynamic-broker-config.js'
import type { FetchSessionCache } from './fetch/fetch-session-cache.js'
import type { ReplicaManager } from './replica-manager.js'
import type { SchemaValidator } from './schema-validator.js'
import type { ShareCoordinators } from './share/share-coordinators.js'
import type { SharePartitions } from './share/share-partitions.js'
import type { ShareSessions } from './share/share-sessions.js'
import type { ClientTelemetry } from './telemetry/client-telemetry.js'
import type { AddPartitionsToTxnManager } from './transactions/add-partitions-to-txn-manager.js'
import type { ProducerIdManager } from './transactions/producer-id-manager.js'
import type { TransactionMarkers } from './transactions/transaction-markers.js'

/** The dependencies of a broker's request handlers. */
export interface BrokerServices {
  readonly nodeId: number
  readonly clusterId: string
  readonly clocks: Clocks
  readonly random: Random
  readonly logger: Logger
  readonly authorizer: Authorizer
  readonly config: DynamicBrokerConfig
  /** A live view of the cluster metadata. */
  readonly metadata: MetadataImage
  /** Provides `kraft.version` (KIP-853), which is not stored in metadata records. */
  readonly quorum: { readonly kraftVersion: number }
  readonly controller: ControllerChannel
  /** The disk that holds the logs. */
  readonly disk: Disk
  readonly logs: LogManager
  readonly replicas: ReplicaManager
  /** Absent unless `samsa.schema.validation.enable` is set. */
  readonly schemaValidator?: SchemaValidator | undefined
  readonly producerIds: ProducerIdManager
  readonly deletedTopics: DeletedTopics
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  /** The share coordinator on this broker. */
  readonly shareStates: ShareCoordinator
  /** Routes share state requests to the responsible coordinator on any broker. */
  readonly sharePersister: ShareCoordinators
  readonly transactionMarkers: TransactionMarkers
  readonly partitionsToTxn: AddPartitionsToTxnManager
  readonly telemetry: ClientTelemetry
  readonly fetchSessions: FetchSessionCache
  /** In-flight share group records of the partitions that this broker leads. */
  readonly shares: SharePartitions
  readonly shareSessions: ShareSessions
}
