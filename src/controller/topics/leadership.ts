import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { isElrEnabled } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { hasOnlineDirectory } from '../../metadata/partition-record.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import { NO_LEADER, type PartitionImage, type TopicImage } from '../../metadata/topic.ts'
import { effectiveTopicConfig } from '../configs/effective-config.ts'
import type { DecisionContext } from '../decision.ts'
import { type PartitionTarget, partitionChange } from './partition-change.ts'

/** A broker state change that requires leader or ISR changes. */
export interface BrokerEvent {
  /** A broker that loses its leaderships and leaves every ISR. */
  readonly leaving?: number
  /** A broker that may lead again, although the image still shows it as fenced. */
  readonly joining?: number
  /** A broker that may have lost data, and so also leaves the ELR (KIP-966). */
  readonly lost?: number
}

/** Checks that a broker is registered, unfenced and not in controlled shutdown. */
export function isActive(image: MetadataImage, id: number): boolean {
  const broker = image.brokers.get(id)
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}

/**
 * Returns a predicate for replicas that may lead: the broker is active and the log directory is
 * online (Kafka's `LeaderAcceptor`).
 *
 * @param joining a broker that may lead although the image still shows it as fenced
 */
export function acceptableLeader(
  image: MetadataImage,
  partition: Pick<PartitionImage, 'replicas' | 'directories'>,
  joining?: number,
): (replica: number) => boolean {
  return (replica) =>
    (replica === joining || isActive(image, replica)) && isOnline(image, partition, replica)
}

/** Checks that a replica's broker is registered, and has the replica's log directory. */
function isOnline(
  image: MetadataImage,
  { replicas, directories }: Pick<PartitionImage, 'replicas' | 'directories'>,
  replica: number,
): boolean {
  const broker = image.brokers.get(replica)
  return broker !== undefined && hasOnlineDirectory(broker, directories[replicas.indexOf(replica)])
}

/** Returns the leader election rules for a topic's partitions. */
export function leadershipRules(
  { image, config }: DecisionContext,
  topic: TopicImage,
): Pick<
  PartitionTarget,
  'uncleanElection' | 'elrEnabled' | 'minIsr' | 'epochOnIsrShrink' | 'version'
> {
  const overrides = image.configs(ConfigResourceType.TOPIC, topic.name)
  const setting = (name: 'min.insync.replicas' | 'unclean.leader.election.enable') =>
    effectiveTopicConfig(name, overrides, image, config).value
  const replicas = topic.partitions.get(0)?.replicas.length ?? 1
  const versions = recordVersions(image.features)
  return {
    uncleanElection: setting('unclean.leader.election.enable')?.trim().toLowerCase() === 'true',
    elrEnabled: isElrEnabled(image.features),
    minIsr: Math.min(Number(setting('min.insync.replicas')), replicas),
    epochOnIsrShrink: versions.epochOnIsrShrink,
    version: versions.partition,
  }
}

/**
 * Returns the partition changes that follow from a broker event (Kafka's
 * `ReplicationControlManager.generateLeaderAndIsrUpdates`).
 *
 * @param isAffected selects the partitions to examine
 */
export function leadershipChanges(
  context: DecisionContext,
  event: BrokerEvent,
  isAffected: (partition: PartitionImage) => boolean,
): NewRecord[] {
  const { image } = context
  const { leaving, joining, lost } = event
  const isRemoved = (replica: number): boolean => replica === leaving || replica === lost
  const records: NewRecord[] = []
  for (const topic of image.topicsById.values()) {
    const affected = [...topic.partitions].filter(([, partition]) => isAffected(partition))
    if (affected.length === 0) continue
    const rules = leadershipRules(context, topic)
    for (const [partitionId, partition] of affected) {
      const isAcceptable = acceptableLeader(image, partition, joining)
      const record = partitionChange({
        topicId: topic.id,
        partitionId,
        partition,
        isr: partition.isr.filter((replica) => !isRemoved(replica)),
        ...(lost === undefined ? {} : { uncleanShutdown: [lost] }),
        hasLostLog: (replica) => !isOnline(image, partition, replica),
        isAcceptableLeader: (replica) => !isRemoved(replica) && isAcceptable(replica),
        ...rules,
      })
      if (record) records.push(record)
    }
  }
  return records
}

export const hasInIsr =
  (id: number) =>
  (partition: PartitionImage): boolean =>
    partition.isr.includes(id)

export const hasInElr =
  (id: number) =>
  (partition: PartitionImage): boolean =>
    partition.elr.includes(id)

export const isLeaderless = (partition: PartitionImage): boolean => partition.leader === NO_LEADER

export function leadsAnyPartition(image: MetadataImage, id: number): boolean {
  for (const topic of image.topicsById.values()) {
    for (const partition of topic.partitions.values()) if (partition.leader === id) return true
  }
  return false
}
