import { ConfigResourceType } from '../../metadata/config/resource.js'
import type { MetadataImage } from '../../metadata/image.js'
import { Admin, type TopicToCreate } from '../../observe/admin/admin.js'
import { type Assignment, reassign } from '../../observe/admin/reassignments.js'
import type { Running } from '../../observe/running-server.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'

/** Tests whether an existing topic has its declared partitions, replicas and configs. */
export function matchesDeclaration(metadata: MetadataImage, topic: TopicToCreate): boolean {
  const { name, partitions, replicationFactor } = topic
  const existing = [...(metadata.topicsByName.get(name)?.partitions.values() ?? [])]
  const configs = metadata.configs(ConfigResourceType.TOPIC, name)
  return (
    existing.length === partitions &&
    existing.every(({ replicas }) => replicas.length === (replicationFactor ?? replicas.length)) &&
    [...topic.configs].every(([key, value]) => configs.get(key) === value)
  )
}

/**
 * Adds the declared configs, partitions and replicas that an existing topic lacks. It removes nothing.
 *
 * @throws KafkaError INVALID_REPLICATION_FACTOR while the cluster has too few brokers
 */
export async function adjustTopic(running: Running, topic: TopicToCreate): Promise<void> {
  const { name, partitions = 1 } = topic
  const { metadata } = running.services
  const admin = new Admin(() => running)
  const configs = metadata.configs(ConfigResourceType.TOPIC, name)
  await admin.setTopicConfigs(
    name,
    new Map([...topic.configs].filter(([key]) => !configs.has(key))),
  )
  const count = (): number => metadata.topicsByName.get(name)?.partitions.size ?? 0
  if (count() < partitions) await admin.createPartitions(name, partitions)
  // The local metadata can lag behind the controller's response.
  if (count() < partitions) throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const assignments = expandedAssignments(metadata, topic)
  if (assignments.length > 0) await reassign(running, assignments)
}

/** The result is deterministic, because several brokers may declare the same topic. */
function expandedAssignments(
  { brokers, topicsByName }: MetadataImage,
  { name, replicationFactor = 1 }: TopicToCreate,
): Assignment[] {
  const ids = [...brokers.keys()].sort((a, b) => a - b)
  return [...topicsByName.get(name)!.partitions].flatMap(([partition, { replicas }]) => {
    if (replicas.length >= replicationFactor) return []
    if (ids.length < replicationFactor) throw new KafkaError(ErrorCode.INVALID_REPLICATION_FACTOR)
    const rotated = ids.map((_, at) => ids[(at + partition) % ids.length]!)
    const all = [...new Set([...replicas, ...rotated])]
    return { topic: name, partition, replicas: all.slice(0, replicationFactor) }
  })
}
