// A load records which topics and groups it fills. No client can write meanwhile, so an unfinished load can be removed.

import { listed } from '../../../util/format.js'
import { groupIds } from '../../admin/inspect/groups.js'
import type { LocalBrokers } from '../../diagnostics/local-broker.js'
import { EMPTY_IMAGE, type ImageTopic } from '../image/image.js'
import { contentDirectories, LOADING_FILE } from '../nodes/content-files.js'
import type { LoadedSeed } from '../seed/loaded-seed.js'
import { hasHadRecords } from '../seed/seed-tracker.js'
import { captureTopic } from './capture.js'
import { deleteGroups } from './group-state.js'
import { type InstallTarget, install } from './install.js'

const MAX_NAMED_TOPICS = 20

interface Load {
  /** They have had no records before. */
  readonly topics: readonly string[]
  /** They did not exist before. */
  readonly groups: readonly string[]
}

/** Tests whether this process has all brokers. Clients can reach any other broker at any time. */
export const hasAllBrokers = ({ each, services }: LocalBrokers): boolean =>
  each.length === services.metadata.brokers.size

/** Runs a task that loads seeds. If it fails or the process ends, its records and groups are removed. */
export async function loadWhole<T>(
  target: InstallTarget,
  seeds: readonly LoadedSeed[],
  task: () => Promise<T>,
): Promise<T> {
  const { running } = target
  const topics = seeds.flatMap(topicsWithRecords).filter((name) => !hasHadRecords(running, name))
  if (topics.length === 0 || !hasAllBrokers(running)) return task()
  await running.waitForGroupsLoaded()
  const existing = new Set(await groupIds(running))
  const groups = seeds.flatMap(({ groups, shareGroups }) =>
    Object.keys({ ...groups, ...shareGroups }),
  )
  const load = { topics: [...new Set(topics)], groups: groups.filter((id) => !existing.has(id)) }
  const { disk, path } = contentDirectories(running)[0]!
  disk.replaceFileSync(`${path}/${LOADING_FILE}`, Buffer.from(JSON.stringify(load)))
  let result: T
  try {
    result = await task()
  } catch (error) {
    await remove(target, load).then(
      () => deleteRecord(running),
      () => target.isServing() && deleteRecord(running),
    )
    throw error
  }
  deleteRecord(running)
  return result
}

function topicsWithRecords({ topics = {}, fileDigests, clone }: LoadedSeed): string[] {
  return Object.keys(topics).filter(
    (name) => clone !== undefined || fileDigests?.has(name) || topics[name]?.records?.length,
  )
}

/** Removes what a load of an earlier run has left. @throws KafkaError or DiskError */
export async function removeUnfinishedLoad(target: InstallTarget): Promise<void> {
  const { running } = target
  for (const { disk, path } of contentDirectories(running)) {
    const content = disk.readFile(`${path}/${LOADING_FILE}`)
    if (content === undefined) continue
    const load = JSON.parse(content.toString()) as Load
    await remove(target, load)
    deleteRecord(running)
    running.services.logger.warn(
      { seed: true },
      `The last start did not finish loading ${listed(load.topics, MAX_NAMED_TOPICS)}. The loaded part was removed, and a start with the same seed loads it again`,
    )
  }
}

async function remove(target: InstallTarget, load: Load): Promise<void> {
  const { running } = target
  await running.waitForGroupsLoaded()
  const groups = (await groupIds(running)).filter((id) => load.groups.includes(id))
  await deleteGroups(running, groups, target.onRemoved)
  const topics: ImageTopic[] = []
  for (const name of load.topics) {
    if (!hasHadRecords(running, name)) continue
    topics.push({ ...(await captureTopic(running, name)), partitions: [] })
  }
  await install(target, { ...EMPTY_IMAGE, topics }, 'add')
}

function deleteRecord(running: LocalBrokers): void {
  for (const { disk, path } of contentDirectories(running)) {
    disk.remove(`${path}/${LOADING_FILE}`)
    disk.syncDirectory(path)
  }
}
