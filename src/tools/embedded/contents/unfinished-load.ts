// A load records where its topics end. No client can write meanwhile, so an unfinished load can be removed.

import { listed } from '../../../util/format.ts'
import { groupIds } from '../../admin/inspect/groups.ts'
import { OPEN_STATES, transactionListing } from '../../admin/inspect/transactions.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image, ImagePartition, ImageTopic } from '../image/image.ts'
import {
  allowRollback,
  type ContentDirectory,
  contentDirectories,
  LOADING_FILE,
} from '../nodes/content-files.ts'
import type { LoadedSeed } from '../seed/loaded-seed.ts'
import { hasHadRecords } from '../seed/seed-tracker.ts'
import { SEED_TRANSACTIONAL_ID } from '../seed/seed-transactions.ts'
import { capture, capturePartition, unlessOffline } from './capture.ts'
import { deleteGroups } from './group-state.ts'
import { type InstallTarget, install } from './install.ts'
import { restorePending } from './replace.ts'
import type { UndoStore } from './undo.ts'

const MAX_NAMED_TOPICS = 20

interface Load {
  /** They have had no records before. */
  readonly topics: readonly string[]
  /** The other topics, with the earlier end offset of each partition. */
  readonly ends: readonly (readonly [topic: string, offsets: readonly number[]])[]
  /** They did not exist before. */
  readonly groups: readonly string[]
}

/** Tests whether this process has all brokers. Clients can reach any other broker at any time. */
export const hasAllBrokers = ({ each, services }: LocalBrokers): boolean =>
  each.length === services.metadata.brokers.size

/** Runs a task that fills empty topics. If it fails or the process ends, its records and groups are removed. */
export async function loadWhole<T>(
  target: InstallTarget,
  seeds: readonly LoadedSeed[],
  task: () => Promise<T>,
): Promise<T> {
  const { running } = target
  const load = { ...(await describeLoad(running, seeds)), ends: [] }
  return whileRecorded(target, load, task, () => emptyTopics(target, load))
}

/** Runs a task that appends to any topic. If the process ends, the next start removes its records and groups. */
export async function appendWhole<T>(
  target: InstallTarget,
  seed: LoadedSeed,
  task: () => Promise<T>,
): Promise<T> {
  if (target.running.services.disk.isMemoryStore) return task()
  // The error of a failed task says what it has written.
  return whileRecorded(target, await describeLoad(target.running, [seed]), task, undefined)
}

async function describeLoad(running: LocalBrokers, seeds: readonly LoadedSeed[]): Promise<Load> {
  const names = [...new Set(seeds.flatMap(topicsWithRecords))]
  if (names.length === 0 || !hasAllBrokers(running)) return { topics: [], ends: [], groups: [] }
  await running.waitForGroupsLoaded()
  const existing = new Set(await groupIds(running))
  const groups = seeds.flatMap((seed) => Object.keys({ ...seed.groups, ...seed.shareGroups }))
  const filled = new Set(names.filter((name) => hasHadRecords(running, name)))
  return {
    topics: names.filter((name) => !filled.has(name)),
    ends: [...filled].map((name) => [name, endOffsets(running, name)]),
    groups: groups.filter((groupId) => !existing.has(groupId)),
  }
}

function topicsWithRecords({ topics = {}, fileDigests, clone }: LoadedSeed): string[] {
  return Object.keys(topics).filter(
    (name) => clone !== undefined || fileDigests?.has(name) || topics[name]?.records?.length,
  )
}

function endOffsets(running: LocalBrokers, topic: string): number[] {
  const { size: length } = running.services.metadata.topicsByName.get(topic)!.partitions
  // Nothing may be removed from a partition that is offline now.
  const unknown = Number.MAX_SAFE_INTEGER
  return Array.from({ length }, (_, index) => running.log(topic, index)?.logEndOffset ?? unknown)
}

async function whileRecorded<T>(
  { running, isUsable, isServing }: InstallTarget,
  load: Load,
  task: () => Promise<T>,
  remove: (() => Promise<void>) | undefined,
): Promise<T> {
  if (load.topics.length + load.ends.length === 0) return task()
  const directory = contentDirectories(running)[0]!
  const { disk, path } = directory
  allowRollback(directory)
  disk.replaceFileSync(`${path}/${LOADING_FILE}`, Buffer.from(JSON.stringify(load)))
  let result: T
  try {
    result = await task()
  } catch (error) {
    const removal = isUsable() ? remove?.() : undefined
    const isRemoved = await removal?.then(
      () => true,
      () => false,
    )
    if (isRemoved || isServing()) deleteRecord(running)
    throw error
  }
  deleteRecord(running)
  return result
}

/** Removes what a load of an earlier run has left. @throws KafkaError or DiskError */
export async function removeUnfinishedLoad(target: InstallTarget, undo: UndoStore): Promise<void> {
  const { running } = target
  const [load] = contentDirectories(running).flatMap((directory) => readLoad(directory) ?? [])
  if (load === undefined) return
  await emptyTopics(target, load)
  const result = (await truncateTopics(target, load, undo))
    ? 'The loaded part was removed, so the same seed can be loaded again'
    : 'A part of its records remains, because the disk is full or a partition is offline'
  deleteRecord(running)
  const names = listed([...load.topics, ...load.ends.map(([name]) => name)], MAX_NAMED_TOPICS)
  const message = `The last run did not finish loading ${names}. ${result}`
  running.services.logger.warn({ seed: true }, message)
}

/** @throws TypeError if the file is damaged */
function readLoad({ disk, path }: ContentDirectory): Load | undefined {
  const file = `${path}/${LOADING_FILE}`
  const content = disk.readFile(file)
  if (content === undefined) return undefined
  try {
    const { topics, ends, groups } = JSON.parse(content.toString()) as Load
    return { topics: [...topics], ends: [...ends], groups: [...groups] }
  } catch (cause) {
    throw new TypeError(
      `Cannot remove the records of an interrupted seed: ${file} is corrupt. To start with the data as it is, which can have a part of that seed, delete that file`,
      { cause },
    )
  }
}

async function emptyTopics(target: InstallTarget, load: Load): Promise<void> {
  const { running } = target
  await running.waitForGroupsLoaded()
  await abortSeededTransactions(target, load)
  const created = (await groupIds(running)).filter((id) => load.groups.includes(id))
  await deleteGroups(running, created, target.onRemoved)
  const names = load.topics.filter((name) => hasHadRecords(running, name))
  const current = await capture(running, names, target.hold)
  const isEmptied = ({ topic }: { readonly topic: string }): boolean => names.includes(topic)
  const image: Image = {
    topics: current.topics.map((topic) => ({ ...topic, partitions: [] })),
    // The deletion of a topic also deletes the offsets of the other groups in it.
    groups: current.groups.map((each) => ({ ...each, offsets: each.offsets.filter(isEmptied) })),
    shareGroups: current.shareGroups.map((each) => {
      return { ...each, partitions: each.partitions.filter(isEmptied) }
    }),
    configs: [],
  }
  await install(target, image, 'add')
}

/** Their markers would otherwise arrive later, and take the offsets of the next load. */
async function abortSeededTransactions(target: InstallTarget, load: Load): Promise<void> {
  const names = new Set([...load.topics, ...load.ends.map(([name]) => name)])
  const { items } = await transactionListing(target.running)
  for (const { transactionalId, state, partitions } of items) {
    const isSeeded = transactionalId.startsWith(SEED_TRANSACTIONAL_ID)
    if (isSeeded && OPEN_STATES.has(state) && partitions.some(({ topic }) => names.has(topic)))
      await target.fenceProducer(transactionalId)
  }
}

/** Installs a copy of all contents without the appended records. @returns false if that copy is impossible */
async function truncateTopics(
  target: InstallTarget,
  load: Load,
  undo: UndoStore,
): Promise<boolean> {
  const { running } = target
  const hasGrown = ([name, offsets]: Load['ends'][number]): boolean =>
    offsets.some((offset, index) => (running.log(name, index)?.logEndOffset ?? 0) > offset)
  const ends = new Map(load.ends.filter(hasGrown))
  if (ends.size === 0) return true
  const current = await capture(running, target.topics(), target.hold).catch(unlessOffline)
  if (current === undefined) return false
  const topics: ImageTopic[] = []
  for (const topic of current.topics) {
    const partitions: ImagePartition[] = []
    for (const whole of topic.partitions) {
      const end = ends.get(topic.name)?.[whole.partition] ?? whole.endOffset
      const log = running.log(topic.name, whole.partition)!
      partitions.push(end < whole.endOffset ? await capturePartition(log, end) : whole)
    }
    topics.push({ ...topic, partitions })
  }
  return (await undo.stage({ ...current, topics }, 0)) && restorePending(target, undo)
}

function deleteRecord(running: LocalBrokers): void {
  for (const { disk, path } of contentDirectories(running)) {
    disk.remove(`${path}/${LOADING_FILE}`)
    disk.syncDirectory(path)
  }
}
