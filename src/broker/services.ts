import type { ControllerChannel } from '../controller/channel.ts'
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts'
import type { ShareCoordinator } from '../coordinator/share/share-coordinator.ts'
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts'
import type { Disk } from '../env/disk/disk.ts'
import type { Logger } from '../env/logger.ts'
import type { Random } from '../env/random.ts'
import type { Clocks } from '../env/time/clock.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Authorizer } from '../security/authorizer.ts'
import type { LogManager } from '../storage/directories/log-manager.ts'
import type { DeletedTopics } from './cluster/deleted-topics.ts'
import type { DynamicBrokerConfig } from './config/dynamic-broker-config.ts'
import type { ConsumedTopics } from './fetch/consumed-topics.ts'
import type { FetchSessionCache } from './fetch/fetch-session-cache.ts'
import type { ReplicaManager } from './replica-manager.ts'
import type { SchemaValidator } from './schema-validator.ts'
import type { ShareCoordinators } from './share/share-coordinators.ts'
import type { SharePartitions } from './share/share-partitions.ts'
import type { ShareSessions } from './share/share-sessions.ts'
import type { ClientTelemetry } from './telemetry/client-telemetry.ts'
import type { AddPartitionsToTxnManager } from './transactions/add-partitions-to-txn-manager.ts'
import type { ProducerIdManager } from './transactions/producer-id-manager.ts'
import type { TransactionMarkers } from './transactions/transaction-markers.ts'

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
  readonly consumedTopics: ConsumedTopics
  /** In-flight share group records of the partitions that this broker leads. */
  readonly shares: SharePartitions
  readonly shareSessions: ShareSessions
}
