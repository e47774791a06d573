import { createInternalTopic } from '../broker/cluster/auto-topic-creation.ts'
import { LiveMetadata } from '../broker/cluster/live-metadata.ts'
import type { OtherBrokers } from '../broker/cluster/other-brokers.ts'
import type { DynamicBrokerConfig } from '../broker/config/dynamic-broker-config.ts'
import { CoordinatorPublisher } from '../broker/coordinator-publisher.ts'
import { ConsumedTopics } from '../broker/fetch/consumed-topics.ts'
import { LeadersLatestOffsets } from '../broker/fetch/latest-offsets.ts'
import { GroupCoordinatorPublisher } from '../broker/groups/group-coordinator-publisher.ts'
import { GroupMetadataView } from '../broker/groups/group-metadata-view.ts'
import type { ReplicaManager } from '../broker/replica-manager.ts'
import { ShareCoordinators } from '../broker/share/share-coordinators.ts'
import { AddPartitionsToTxnManager } from '../broker/transactions/add-partitions-to-txn-manager.ts'
import { MarkerRouter } from '../broker/transactions/marker-router.ts'
import { TransactionCoordinators } from '../broker/transactions/transaction-coordinators.ts'
import { TransactionMarkers } from '../broker/transactions/transaction-markers.ts'
import type { ControllerChannel } from '../controller/channel.ts'
import { groupCoordinatorConfig } from '../coordinator/group/group-config.ts'
import { GroupCoordinator } from '../coordinator/group/group-coordinator.ts'
import type { SharePersister } from '../coordinator/share/persister.ts'
import { ShareCoordinator } from '../coordinator/share/share-coordinator.ts'
import {
  SHARE_STATE_TOPIC,
  shareCoordinatorConfig,
} from '../coordinator/share/share-coordinator-config.ts'
import type { ProducerIds } from '../coordinator/transaction/decisions.ts'
import {
  TRANSACTION_STATE_TOPIC,
  transactionCoordinatorConfig,
} from '../coordinator/transaction/transaction-config.ts'
import { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts'
import type { Logger } from '../env/logger.ts'
import type { Random } from '../env/random.ts'
import type { Executor } from '../env/threads/executor.ts'
import type { Clocks } from '../env/time/clock.ts'
import { SHARE_VERSION, TRANSACTION_VERSION } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataLoader } from '../metadata/loader.ts'

export interface NodeCoordinatorsOptions {
  readonly nodeId: number
  readonly clocks: Clocks
  readonly random: Random
  readonly executor: Executor
  readonly logger: Logger
  /** Creates connections to the other brokers for one purpose. */
  readonly brokersFor: (purpose: string) => OtherBrokers
  readonly config: DynamicBrokerConfig
  readonly replicas: ReplicaManager
  readonly loader: MetadataLoader
  readonly controller: ControllerChannel
  /** Not used until the controller is reachable. */
  readonly producerIds: ProducerIds
}

/** The coordinators of a node, wired to each other. */
export interface NodeCoordinators extends NodeShareStates {
  readonly groups: GroupCoordinator
  readonly consumedTopics: ConsumedTopics
  readonly transactions: TransactionCoordinator
  readonly transactionMarkers: TransactionMarkers
  readonly partitionsToTxn: AddPartitionsToTxnManager
}

function groupCoordinator(
  options: NodeCoordinatorsOptions,
  metadata: MetadataImage,
  sharePersister: () => SharePersister,
): GroupCoordinator {
  const { nodeId, clocks, random, logger, config, replicas, executor, brokersFor } = options
  const brokers = brokersFor('share-offsets')
  return new GroupCoordinator({
    clocks,
    random,
    logger,
    config: groupCoordinatorConfig(() => config.current),
    metadata: new GroupMetadataView(metadata),
    executor,
    sharePersister,
    latestOffsets: new LeadersLatestOffsets({ nodeId, metadata, replicas, brokers, logger }),
  })
}

function consumedTopicsOf(
  { nodeId, brokersFor }: NodeCoordinatorsOptions,
  metadata: MetadataImage,
  { partitions }: GroupCoordinator,
): ConsumedTopics {
  const brokers = brokersFor('consumed-topics')
  return new ConsumedTopics({ nodeId, metadata, groups: partitions, brokers })
}

/** Creates the coordinators and subscribes them to leadership changes. The replica manager must be subscribed first. */
export function startCoordinators(options: NodeCoordinatorsOptions): NodeCoordinators {
  const { nodeId, clocks, logger, config, replicas, loader, producerIds, brokersFor } = options
  const metadata = new LiveMetadata(() => loader.image)
  const groups = groupCoordinator(options, metadata, () => shareStates.sharePersister)
  const clock = clocks.logical
  const transactionMarkers = new TransactionMarkers({
    replicas,
    groups: groups.partitions,
    clock,
    timeoutMs: config.current.get('request.timeout.ms'),
    logger,
  })
  const transactions = new TransactionCoordinator({
    clocks,
    logger,
    config: transactionCoordinatorConfig(config.current),
    producerIds,
    markers: new MarkerRouter({
      nodeId,
      metadata,
      brokers: brokersFor('txn-marker-sender'),
      own: transactionMarkers,
      logger,
    }),
    transactionVersion: () => metadata.features.get(TRANSACTION_VERSION) ?? 0,
  })
  const partitionsToTxn = new AddPartitionsToTxnManager({
    coordinators: new TransactionCoordinators({
      nodeId,
      metadata,
      own: transactions,
      brokers: brokersFor('add-partitions-to-txn-manager'),
      logger,
    }),
    isEnabled: () => config.current.get('transaction.partition.verification.enable'),
  })
  loader.install(
    new GroupCoordinatorPublisher({
      nodeId,
      replicas,
      groups: groups.partitions,
      partitionsToTxn,
      logger,
    }),
  )
  // Installed after the group coordinator, because completing prepared transactions may write markers to it.
  loader.install(
    new CoordinatorPublisher({
      nodeId,
      topic: TRANSACTION_STATE_TOPIC,
      coordinator: transactions,
      acks: -1,
      replicas,
      partitionsToTxn,
      logger,
    }),
  )
  const shareStates = startShareStates(options, metadata, partitionsToTxn)
  const consumedTopics = consumedTopicsOf(options, metadata, groups)
  return {
    groups,
    consumedTopics,
    transactions,
    transactionMarkers,
    partitionsToTxn,
    ...shareStates,
  }
}

/** This node's share coordinator, and the persister that reaches the share coordinators of all nodes. */
interface NodeShareStates {
  readonly shareStates: ShareCoordinator
  readonly sharePersister: ShareCoordinators
}

function startShareStates(
  options: NodeCoordinatorsOptions,
  metadata: MetadataImage,
  partitionsToTxn: AddPartitionsToTxnManager,
): NodeShareStates {
  const { nodeId, clocks, logger, config, replicas, loader, brokersFor } = options
  const shareStates = new ShareCoordinator({
    clocks,
    logger,
    config: shareCoordinatorConfig(config.current),
    partitionCountOf: (topicId) => metadata.topicsById.get(topicId)?.partitions.size,
    isEnabled: () => (metadata.features.get(SHARE_VERSION) ?? 0) > 0,
  })
  const sharePersister = new ShareCoordinators({
    nodeId,
    metadata,
    own: shareStates,
    brokers: brokersFor('share-persister'),
    createTopic: () => createInternalTopic(options, SHARE_STATE_TOPIC),
    clock: clocks.pacing,
    logger,
  })
  const topic = SHARE_STATE_TOPIC
  const elected = { nodeId, topic, coordinator: shareStates, acks: 1 }
  loader.install(new CoordinatorPublisher({ ...elected, replicas, partitionsToTxn, logger }))
  return { shareStates, sharePersister }
}
