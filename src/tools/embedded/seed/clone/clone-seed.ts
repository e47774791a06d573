import { jsonDigest } from '../digests.js'
import type { LoadedSeed } from '../loaded-seed.js'
import type { GroupSeed } from '../seed.js'
import type { SeedStorage } from '../seed-storage.js'
import type { ClonedGroup } from './description.js'
import { StoredClone } from './stored-clone.js'

const FOREVER = '9223372036854775807'
/** They cover both policies, because another seed or a broker setting can select the policy. */
const NO_CLEANUP = {
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'min.compaction.lag.ms': FOREVER,
  'max.compaction.lag.ms': FOREVER,
}

/** Verifies a clone, and describes its topics and groups as a seed. @throws TypeError */
export async function readClone(path: string, storage: SeedStorage): Promise<LoadedSeed> {
  const clone = await StoredClone.open(path, storage)
  const { topics, groups } = clone.description
  const withRecords = topics.filter(({ partitions }) => partitions.some((p) => p.endOffset > 0))
  return {
    clone,
    topics: Object.fromEntries(
      topics.map(({ name, partitions, configs }) => {
        return [name, { partitions: partitions.length, configs: { ...configs, ...NO_CLEANUP } }]
      }),
    ),
    groups: Object.fromEntries(groups.map((group) => [group.groupId, groupSeed(group)])),
    fileDigests: new Map(
      withRecords.map(({ name, partitions }) => [name, () => jsonDigest(partitions)]),
    ),
    locate: ({ message }) => `${path}: ${message}`,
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
