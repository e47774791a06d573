// Decides which parts of a clone a broker needs and can take, and installs them.

import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { requireResponses } from '../../admin/inspect/coordinators.ts'
import { groupIds } from '../../admin/inspect/groups.ts'
import { OPEN_STATES, transactionListing } from '../../admin/inspect/transactions.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { missingVersions, registerCopies } from '../../record-io/schemas/schema-copy.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import type { Image } from '../image/image.ts'
import { NO_CLEANUP } from '../seed/clone/clone-seed.ts'
import { clusterDirectoryOf, protectDirectory } from '../seed/data-protection.ts'
import { DeclaredState } from '../seed/declared-state.ts'
import { type ClonedSeed, locateIn } from '../seed/loaded-seed.ts'
import { SeedRecord } from '../seed/seed-record.ts'
import { hasHadRecords, openHistory, SeedTracker } from '../seed/seed-tracker.ts'
import { SEED_TRANSACTIONAL_ID } from '../seed/seed-transactions.ts'
import { activeGroups } from './group-state.ts'
import { type InstallTarget, install } from './install.ts'

const OWN_BROKER =
  'Load the clone after a reset that does not keep the topics, or start a new broker with it: with samsa up --fresh, --memory or an empty data directory'

export interface CloneTarget extends InstallTarget {
  registry(): Promise<SchemaRegistry>
}

/** Loads the topics and groups that no earlier start has loaded, and records that. @throws TypeError */
export async function loadStartupClone(target: CloneTarget, seed: ClonedSeed): Promise<void> {
  const { running } = target
  const { image } = seed.clone
  await running.waitForGroupsLoaded()
  const existing = new Set(await groupIds(running))
  const record = new SeedRecord(running)
  const loaded = loadedTopics(running, record, seed)
  const topics = image.topics.filter(({ name }) => !loaded.has(name))
  const groups = image.groups.map(({ groupId, offsets }) => ({
    groupId,
    // A group keeps its progress in the loaded topics.
    offsets: offsets.filter(({ topic }) => !existing.has(groupId) || !loaded.has(topic)),
  }))
  const tracker = new SeedTracker(running, record, [seed])
  await load(target, seed, { ...image, topics, groups }, () =>
    tracker.begin({ groups: existing, subjects: new Set() }),
  )
  tracker.finish(seed, [])
}

/** Adds a clone to a running broker, and records that. @throws TypeError */
export async function addClone(target: CloneTarget, seed: ClonedSeed): Promise<void> {
  const { running } = target
  await load(target, seed, seed.clone.image, () => {
    const record = new SeedRecord(running)
    openHistory(record, running)
    record.save()
  })
  const added = [...new DeclaredState([seed]).topics].map(([topic, { digest }]) => {
    return { topic, topicId: running.services.metadata.topicsByName.get(topic)!.id, digest }
  })
  const record = new SeedRecord(running)
  const history = openHistory(record, running)
  history.addedClones = [...(history.addedClones ?? []), ...added]
  record.save()
}

/** Returns the topics into which the broker has loaded this clone. */
function loadedTopics(running: LocalBrokers, record: SeedRecord, seed: ClonedSeed): Set<string> {
  const { metadata } = running.services
  const { topics, addedClones = [], olderTopicIds } = openHistory(record, running)
  const added = new Map(addedClones.map(({ topic, digest }) => [topic, digest]))
  const isLoaded = (name: string, digest: string | undefined): boolean => {
    if (added.has(name)) return added.get(name) === digest
    const seeded = topics.get(name)
    if (seeded !== undefined)
      return seeded.records?.digest === digest && seeded.records?.isComplete !== false
    // The library of release 0.10.0 recorded nothing but the configs of a clone.
    const configs = metadata.configs(ConfigResourceType.TOPIC, name)
    const isOlder = olderTopicIds.includes(metadata.topicsByName.get(name)!.id)
    return isOlder && Object.keys(NO_CLEANUP).every((config) => configs.has(config))
  }
  const loaded = new Set<string>()
  for (const [name, { digest }] of new DeclaredState([seed]).topics) {
    if (hasHadRecords(running, name) && isLoaded(name, digest)) loaded.add(name)
  }
  return loaded
}

/** Returns the reason why the broker cannot keep the offsets or schema ids of these parts of a clone. */
export async function findConflict(
  { running, registry }: CloneTarget,
  { clone }: ClonedSeed,
  { topics, groups }: Image = clone.image,
): Promise<string | undefined> {
  const filled = topics.find(({ name }) => hasHadRecords(running, name))
  if (filled !== undefined)
    return `topic ${filled.name} has had other records, so the clone cannot keep its offsets`
  const positioned = groups.filter(({ offsets }) => offsets.length > 0)
  const existing = new Set(await groupIds(running))
  const groupsToSet = positioned.map(({ groupId }) => groupId).filter((id) => existing.has(id))
  const [active] = await activeGroups(running, groupsToSet)
  if (active !== undefined)
    return `group ${active} has members, so the clone cannot set its offsets`
  try {
    if (clone.subjects.length > 0) await missingVersions(await registry(), clone.subjects)
    return undefined
  } catch (error) {
    if (error instanceof TypeError) return error.message
    throw error
  }
}

/** Tests whether a client has an open transaction. A capture omits its records, and a replacement would abort it. */
export async function hasClientTransaction(running: LocalBrokers): Promise<boolean> {
  return requireResponses(await transactionListing(running)).some(
    ({ state, transactionalId }) =>
      OPEN_STATES.has(state) && !transactionalId.startsWith(SEED_TRANSACTIONAL_ID),
  )
}

async function load(
  target: CloneTarget,
  seed: ClonedSeed,
  image: Image,
  beforeChange: () => void,
): Promise<void> {
  const { subjects } = seed.clone
  const conflict = await findConflict(target, seed, image)
  if (conflict !== undefined)
    throw new TypeError(locateIn(seed, { message: `${conflict}. ${OWN_BROKER}` }))
  await install(target, image, 'add', async () => {
    beforeChange()
    protectCopy(target.running)
    if (subjects.length > 0) await registerCopies(await target.registry(), subjects)
  })
}

/** Like the clone itself, its copy is only for its owner, and git ignores it. */
function protectCopy({ services, isLocalOnly }: LocalBrokers): void {
  if (services.disk.isMemoryStore) return
  for (const directory of services.config.current.logDirs) {
    protectDirectory(isLocalOnly ? directory : clusterDirectoryOf(directory), true)
  }
}
