import { RESTORE_CLIENT_ID } from '../../../controller/channel.ts'
import { Admin } from '../../admin/admin.ts'
import { requireResponses } from '../../admin/inspect/coordinators.ts'
import { groupIds } from '../../admin/inspect/groups.ts'
import { OPEN_STATES, transactionListing } from '../../admin/inspect/transactions.ts'
import type { GroupDescription } from '../../admin/views.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'
import type { Image, ImageTopic } from '../image/image.ts'
import type { CleanupSettings } from '../seed/cleanup-defaults.ts'
import type { CleanupHold } from '../seed/cleanup-hold.ts'
import { cleanupSettings, stricterSettings, UNKNOWN_LIMIT } from '../seed/cleanup-settings.ts'
import { hasHadRecords, installSeedRecord } from '../seed/seed-tracker.ts'
import { requireLeaders, resourceConfigs } from './capture.ts'
import { activeGroups, deleteGroups, writeGroups } from './group-state.ts'
import { writeRecords } from './partition-copy.ts'
import { shiftToLogEnds } from './shift-offsets.ts'
import { replicationFactorOf, verify } from './verify.ts'

/**
 * - `replace` deletes all topics, groups and dynamic configs.
 * - `keep-topics` keeps topics, configs, schemas and groups with members, so that consumers continue without a
 *   rebalance. It deletes the records, and appends those of the image at new offsets.
 * - `add` replaces only the image's own topics.
 */
export type InstallMode = 'replace' | 'keep-topics' | 'add'

export interface InstallTarget {
  readonly running: LocalBrokers
  /** Undefined unless the data directory has holds. */
  readonly hold: CleanupHold | undefined
  /** Returns the names of all non-internal topics. */
  topics(): readonly string[]
  /** Aborts a transaction. */
  fenceProducer(transactionalId: string): Promise<unknown>
  /** Reports the removal of a group's members. */
  onRemoved(group: GroupDescription): void
  /** Tests whether the brokers run, and have not failed. */
  isUsable(): boolean
  /** Tests whether clients can write once the current change has ended. */
  isServing(): boolean
}

/**
 * Verifies an image, and then installs it by rolling forward: topics and groups are recreated, and the metadata
 * log and the coordinator logs only grow. Call this while no client request is in flight.
 *
 * @param beforeChange runs after the verification, and receives the size of the image's records
 * @throws TypeError or KafkaError. Nothing has changed unless `beforeChange` has completed
 */
export async function install(
  target: InstallTarget,
  image: Image,
  mode: InstallMode,
  beforeChange: (bytes: number) => Promise<void> | void = () => {},
): Promise<void> {
  const { running } = target
  if (mode === 'keep-topics') requireLeaders(running, target.topics())
  await beforeChange(await verify(running, image, mode === 'add' ? [] : target.topics()))
  const content = await PREPARATIONS[mode](target, image)
  await writeRecords(running, content)
  await writeGroups(running, content)
  if (mode !== 'add') installSeedRecord(running, image, mode === 'keep-topics')
}

/** Each deletes what its mode replaces, creates the topics, and returns the content to write to them. */
const PREPARATIONS = { replace: clearAll, 'keep-topics': clearGroups, add: clearOwnTopics }

async function clearAll(target: InstallTarget, image: Image): Promise<Image> {
  const { running } = target
  await abortTransactions(target)
  await deleteGroups(running, await groupIds(running), target.onRemoved)
  await new Admin(() => running).deleteTopics(target.topics())
  await replaceConfigs(running, image)
  await recreateTopics(target, image.topics)
  return image
}

async function clearGroups(target: InstallTarget, image: Image): Promise<Image> {
  const { running } = target
  const { topicsByName } = running.services.metadata
  await abortTransactions(target)
  const existing = await groupIds(running)
  const active = await activeGroups(running, existing)
  const isIdle = (groupId: string): boolean => !active.has(groupId)
  await deleteGroups(running, existing.filter(isIdle), target.onRemoved)
  // Serializers cache schema ids.
  const keepsSchemas = topicsByName.has(SCHEMAS_TOPIC)
  const isTooSmall = ({ name, partitionCount }: ImageTopic): boolean =>
    (topicsByName.get(name)?.partitions.size ?? 0) < partitionCount
  await recreateTopics(target, image.topics.filter(isTooSmall))
  const groups = image.groups.filter(({ groupId }) => isIdle(groupId))
  const shareGroups = image.shareGroups.filter(({ groupId }) => isIdle(groupId))
  const names = target.topics().filter((name) => name !== SCHEMAS_TOPIC || !keepsSchemas)
  return shiftToLogEnds(running, { ...image, groups, shareGroups }, names)
}

/** Keeps an unused topic that fits, because some clients do not accept a new topic id. */
async function clearOwnTopics(target: InstallTarget, image: Image): Promise<Image> {
  const { running } = target
  const others: ImageTopic[] = []
  for (const topic of image.topics) {
    const count = running.services.metadata.topicsByName.get(topic.name)?.partitions.size
    if (count !== topic.partitionCount || hasHadRecords(running, topic.name)) others.push(topic)
    else await new Admin(() => running).setTopicConfigs(topic.name, keepingConfigs(running, topic))
  }
  await recreateTopics(target, others)
  return image
}

async function abortTransactions({ running, fenceProducer }: InstallTarget): Promise<void> {
  await running.waitForGroupsLoaded()
  for (const { state, transactionalId } of requireResponses(await transactionListing(running))) {
    if (OPEN_STATES.has(state)) await fenceProducer(transactionalId)
  }
}

async function replaceConfigs(running: LocalBrokers, { configs: wanted }: Image): Promise<void> {
  const admin = new Admin(() => running)
  for (const { type, name, configs } of resourceConfigs(running.services.metadata)) {
    const kept = wanted.find((each) => each.type === type && each.name === name)?.configs
    const remove = [...configs.keys()].filter((key) => kept?.has(key) !== true)
    await admin.changeConfigs(type, name, new Map(), remove)
  }
  for (const { type, name, configs } of wanted) {
    const current = running.services.metadata.configs(type, name)
    const changed = [...configs].filter(([key, value]) => current.get(key) !== value)
    await admin.changeConfigs(type, name, new Map(changed))
  }
}

async function recreateTopics(
  { running, hold }: InstallTarget,
  topics: readonly ImageTopic[],
): Promise<void> {
  const admin = new Admin(() => running)
  const { topicsByName } = running.services.metadata
  await admin.deleteTopics(topics.map(({ name }) => name).filter((name) => topicsByName.has(name)))
  await admin.createTopics(
    topics.map((topic) => ({
      name: topic.name,
      partitions: topic.partitionCount,
      replicationFactor: replicationFactorOf(running, topic),
      configs: hold === undefined ? keepingConfigs(running, topic) : topic.configs,
    })),
    running.client.withClientId(RESTORE_CLIENT_ID),
  )
  hold?.adopt(running, topics)
}

/** Returns a topic's configs, and those that keep this broker's defaults from deleting its records. */
function keepingConfigs({ services }: LocalBrokers, topic: ImageTopic): Map<string, string> {
  const configs = new Map(topic.configs)
  for (const earlier of (topic.keptUnder ?? []) as readonly CleanupSettings[]) {
    // The policy decides which limits apply, so a changed one needs a second pass.
    for (let pass = 0; pass < 2; pass++) {
      for (const name of stricterSettings(earlier, cleanupSettings(services, configs))) {
        if (name === 'log.cleaner.enable') continue
        configs.set(name, earlier[name] === UNKNOWN_LIMIT ? '-1' : earlier[name])
      }
    }
  }
  return configs
}
