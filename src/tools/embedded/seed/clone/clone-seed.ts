import { textOf } from '../../../../util/text.ts'
import type { ImagePartition, ImageTopic } from '../../image/image.ts'
import { storedSlices } from '../../image/stored-slices.ts'
import { jsonDigest } from '../digests.ts'
import type { LoadedSeed } from '../loaded-seed.ts'
import type { GroupSeed } from '../seed.ts'
import { pathIn, type SeedStorage } from '../seed-storage.ts'
import {
  type BatchFile,
  type CloneDescription,
  type ClonedGroup,
  type ClonedTopic,
  DESCRIPTION_FILE,
  parseDescription,
} from './description.ts'

const MAX_DESCRIPTION_MIB = 256
const FOREVER = '9223372036854775807'
/** They cover both policies, because a broker setting can select the policy. */
export const NO_CLEANUP = {
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'min.compaction.lag.ms': FOREVER,
  'max.compaction.lag.ms': FOREVER,
}

/** Opens a clone as an image, and describes its topics and groups as a seed. @throws TypeError */
export function readClone(path: string, storage: SeedStorage): LoadedSeed {
  const { topics, groups, subjects } = readDescription(path, storage)
  const imageTopics = topics.map((topic) => imageTopic(topic, path, storage))
  const withRecords = topics.filter(({ partitions }) => partitions.some((p) => p.endOffset > 0))
  return {
    clone: { image: { topics: imageTopics, groups, shareGroups: [], configs: [] }, subjects },
    topics: Object.fromEntries(
      imageTopics.map(({ name, partitionCount, configs }) => {
        return [name, { partitions: partitionCount, configs: Object.fromEntries(configs) }]
      }),
    ),
    groups: Object.fromEntries(groups.map((group) => [group.groupId, groupSeed(group)])),
    fileDigests: new Map(
      withRecords.map(({ name, partitions }) => [name, () => jsonDigest(partitions)]),
    ),
    locate: ({ message }) => `${path}: ${message}`,
  }
}

function imageTopic(topic: ClonedTopic, path: string, storage: SeedStorage): ImageTopic {
  const partitions: ImagePartition[] = []
  for (const [partition, { startOffset, endOffset, file }] of topic.partitions.entries()) {
    const slices = file === undefined ? [] : openFile(file, path, storage)
    if (endOffset > 0)
      partitions.push({ partition, logStartOffset: startOffset, endOffset, slices })
  }
  return {
    name: topic.name,
    partitionCount: topic.partitions.length,
    replicationFactor: topic.replicationFactor,
    configs: new Map(Object.entries({ ...topic.configs, ...NO_CLEANUP })),
    partitions,
  }
}

/** @throws TypeError if the file is missing */
function openFile(file: BatchFile, path: string, storage: SeedStorage): AsyncIterable<Buffer> {
  const damaged = (problem: string): TypeError => damagedError(path, `${file.name} ${problem}`)
  const chunks = storage.open(pathIn(`${path}/`, file.name))
  if (chunks === undefined) throw damaged('is missing')
  async function* read(): AsyncGenerator<Buffer> {
    try {
      yield* chunks!()
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') throw damaged('is missing')
      throw error
    }
  }
  return storedSlices({ bytes: file.bytes, crc32c: file.crc32c, read, damaged })
}

/** Reads only the description of a clone. @throws TypeError */
export function readDescription(path: string, storage: SeedStorage): CloneDescription {
  const content = storage.read(pathIn(`${path}/`, DESCRIPTION_FILE), MAX_DESCRIPTION_MIB)
  if (content === undefined) {
    throw new TypeError(
      `${path}: the directory has no ${DESCRIPTION_FILE}, so it is not a clone, or samsa clone did not finish`,
    )
  }
  try {
    return parseDescription(textOf(content))
  } catch (error) {
    const { message } = error as Error
    if (error instanceof RangeError) throw new TypeError(`${path}: ${message}`, { cause: error })
    throw damagedError(path, `${DESCRIPTION_FILE}: ${message}`)
  }
}

const damagedError = (path: string, problem: string): TypeError =>
  new TypeError(`${path}: the clone is damaged: ${problem}. Copy it again, or repeat samsa clone`)

function groupSeed({ offsets }: ClonedGroup): GroupSeed {
  const byTopic = new Map<string, Record<number, number>>()
  for (const { topic, partition, offset } of offsets) {
    byTopic.getOrInsert(topic, {})[partition] = offset
  }
  return { offsets: Object.fromEntries(byTopic) }
}
