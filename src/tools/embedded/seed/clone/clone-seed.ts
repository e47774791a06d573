import { jsonDigest } from '../digests.js'
import type { LoadedSeed } from '../loaded-seed.js'
import type { GroupSeed } from '../seed.js'
import type { SeedStorage } from '../seed-storage.js'
import type { ClonedGroup, ClonedTopic } from './description.js'
import { StoredClone } from './stored-clone.js'

const FOREVER = '9223372036854775807'
const NO_RETENTION = { 'retention.ms': '-1', 'retention.bytes': '-1' }
const NO_COMPACTION = { 'min.compaction.lag.ms': FOREVER, 'max.compaction.lag.ms': FOREVER }

/** Verifies a clone, and describes its topics and groups as a seed. @throws TypeError */
export async function readClone(path: string, storage: SeedStorage): Promise<LoadedSeed> {
  const clone = await StoredClone.open(path, storage)
  const { topics, groups } = clone.description
  const withRecords = topics.filter(({ partitions }) => partitions.some((p) => p.endOffset > 0))
  return {
    clone,
    topics: Object.fromEntries(
      topics.map((topic) => {
        return [topic.name, { partitions: topic.partitions.length, configs: keepingConfigs(topic) }]
      }),
    ),
    groups: Object.fromEntries(groups.map((group) => [group.groupId, groupSeed(group)])),
    fileDigests: new Map(
      withRecords.map(({ name, partitions }) => [name, () => jsonDigest(partitions)]),
    ),
    locate: ({ message }) => `${path}: ${message}`,
  }
}

/** Returns the source's configs, except those by which the broker would remove the records. */
function keepingConfigs({ configs }: ClonedTopic): Record<string, string> {
  const policy = configs['cleanup.policy'] ?? 'delete'
  return {
    ...configs,
    ...(policy.includes('delete') && NO_RETENTION),
    ...(policy.includes('compact') && NO_COMPACTION),
  }
}

function groupSeed({ offsets }: ClonedGroup): GroupSeed {
  const byTopic = new Map<string, Record<number, number>>()
  for (const { topic, partition, offset } of offsets) {
    if (!byTopic.has(topic)) byTopic.set(topic, {})
    byTopic.get(topic)![partition] = offset
  }
  return { offsets: Object.fromEntries(byTopic) }
}
