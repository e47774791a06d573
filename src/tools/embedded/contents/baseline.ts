import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'
import { EMPTY_IMAGE, groupIdsOf, type Image } from '../image/image.ts'
import type { BrokerSnapshot } from '../image/snapshot.ts'
import { isClone, type LoadedSeed } from '../seed/loaded-seed.ts'
import type { RecordRun } from '../seed/seed-transactions.ts'
import { captureTopic, resourceConfigs } from './capture.ts'
import { RestoreError } from './restore-error.ts'

/** The limit on the stored records that a broker with a data directory keeps in memory for its resets. */
export const MAX_BASELINE_BYTES = 256 * 1024 * 1024

const TOO_LARGE = `Cannot reset: at the last seed, the broker had more than ${MAX_BASELINE_BYTES / 2 ** 20} MiB of records, which is too much to copy. Nothing was deleted. Pass that seed at startup instead`

export interface SeededImage<I extends Image = Image> {
  readonly image: I
  /** The seeded open transactions. An image cannot contain them, so they are written after it. */
  readonly open: readonly RecordRun[]
}

/** @param keepsSchemas whether the records must have the schema ids of the broker's registry */
export type ImageSource = (keepsSchemas: boolean) => Promise<SeededImage>

/** The state that a reset restores: the state after the last seed. */
export interface Baseline {
  readonly contents: ImageSource
  /** All seeds of the contents; undefined if clients have added to them. */
  readonly seeds: readonly LoadedSeed[] | undefined
  /** The logical time of the last seed. */
  readonly timeMs: number
  /** The topics and groups of the contents. */
  readonly topics: ReadonlySet<string>
  readonly groups: ReadonlySet<string>
  readonly clonedTopics: ReadonlySet<string>
  /** Names of the topics that seeds have created. */
  readonly createdTopics: ReadonlySet<string>
  /** The schemas that seeds have bound to topics. */
  readonly bindings: TopicBindings
  /** The open transactions that seeds have started on this broker. */
  readonly open: readonly RecordRun[]
}

/** Loads seeds into a temporary broker that starts with the given image, and returns the result. */
export type ScratchLoader = (
  seeds: readonly LoadedSeed[],
  initial: Image,
) => Promise<SeededImage<BrokerSnapshot>>

export const offlineAtSeed: ImageSource = () =>
  Promise.reject(
    new TypeError(
      'a partition was offline at the last seed. Start all brokers, and load a seed again',
    ),
  )

export const tooLarge: ImageSource = () =>
  Promise.reject(new RestoreError('TOO_MUCH_TO_KEEP', TOO_LARGE))

/** Returns the contents of a new broker with these seeds. It loads them on first use. */
export function imageOfSeeds(
  running: () => LocalBrokers,
  seeds: readonly LoadedSeed[],
  loadInScratch: ScratchLoader,
): ImageSource {
  const configs = resourceConfigs(running().services.metadata).filter(
    ({ type }) => type !== ConfigResourceType.GROUP,
  )
  // A clone's records stay in its files.
  const cloned = seeds.filter(isClone).flatMap(({ clone }) => clone.image.topics)
  const partitions = new Map(cloned.map(({ name, partitions }) => [name, partitions]))
  let cached: { schemasId: string | undefined; contents: SeededImage } | undefined
  return async (keepsSchemas) => {
    const schemas = running().services.metadata.topicsByName.get(SCHEMAS_TOPIC)
    const schemasId = keepsSchemas ? schemas?.id : undefined
    if (cached !== undefined && cached.schemasId === schemasId) return cached.contents
    const kept = schemasId === undefined ? [] : [await captureTopic(running(), SCHEMAS_TOPIC)]
    const initial = { ...EMPTY_IMAGE, topics: kept }
    const { image, open } = await loadInScratch(seeds.map(withoutClonedRecords), initial)
    const topics = image.topics.map((topic) => {
      return { ...topic, partitions: partitions.get(topic.name) ?? topic.partitions }
    })
    const groupConfigs = image.configs.filter(({ type }) => type === ConfigResourceType.GROUP)
    const contents = { image: { ...image, topics, configs: [...configs, ...groupConfigs] }, open }
    if (image.bytes <= MAX_BASELINE_BYTES) cached = { schemasId, contents }
    return contents
  }
}

function withoutClonedRecords(seed: LoadedSeed): LoadedSeed {
  if (!isClone(seed)) return seed
  const { image, subjects } = seed.clone
  const topics = image.topics.map((topic) => ({ ...topic, partitions: [] }))
  return { ...seed, clone: { image: { ...image, topics }, subjects } }
}

export function namesOf(image: Image): Pick<Baseline, 'topics' | 'groups'> {
  const topics = new Set(image.topics.map(({ name }) => name))
  return { topics, groups: new Set(groupIdsOf(image)) }
}
